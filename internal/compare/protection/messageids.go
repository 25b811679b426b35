package protection

import (
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file finds the publishes whose copies a broker can no longer drop:
//
//	js.Publish(ctx, subject, body, jetstream.WithMsgID(rand.Text())) // was order.ID

// A MessageID describes the ID by which a broker drops the copies of a publish.
type MessageID struct {
	Kind idKind
	// Via holds the functions through which it passes.
	Via []Call
}

// An idKind says whether a repeated publish has the same ID.
type idKind uint8

const (
	unknownID idKind = iota
	stableID
	randomID
	noID
)

// A setID is an ID that the last function of path sets.
type setID struct {
	path []ir.Call
	ir.IDValue
}

// messageIDOf computes [KeyFacts.MessageID] for the publish o.
func (b *builder) messageIDOf(o *occurrence) MessageID {
	at := last(o.path)
	if at.Func.MessageIDAt(at.Node.ID) == nil {
		return MessageID{}
	}
	entry := b.entryOf(at.Node)
	if entry == nil || !catalog.MessageIDPackages.Has(entry.Symbol.Package) { // a declared publisher may set an ID itself
		return MessageID{}
	}
	switch ids, isComplete := b.idsAt(o.path, at.Node.ID); {
	case len(ids) == 0 && isComplete && !catalog.ContentDeduplicators.Has(entry.Broker):
		return MessageID{Kind: noID}
	case len(ids) == 1:
		origins := b.values.OriginsAt(ids[0].path, ids[0].Of)
		kind := b.kindOf(ids[0], origins)
		if kind == randomID && (!isComplete || b.storesID(ids[0])) { // it may be a fallback, or name a new row
			kind = unknownID
		}
		return MessageID{kind, b.appendPlaces(nil, origins.Funcs)}
	}
	return MessageID{}
}

// idsAt returns the IDs that reach a node of the last function of path, and whether there can be no others.
func (x *extractor) idsAt(path []ir.Call, node int) (ids []setID, isComplete bool) {
	f, callers := last(path).Func, path[:len(path)-1]
	sources := f.MessageIDAt(node)
	if sources == nil {
		return nil, false
	}
	isComplete = !sources.IsOpen
	include := func(more []setID, isAll bool) { ids, isComplete = append(ids, more...), isComplete && isAll }
	for _, value := range sources.Values {
		ids = append(ids, setID{path, value})
	}
	for _, id := range sources.Helpers {
		call := ir.Call{Func: f, Node: f.Node(id)}
		if helper := x.IR.Funcs[call.Node.Static]; helper == nil || isActive(path, helper) {
			isComplete = false
		} else {
			include(x.idsAt(slices.Concat(callers, []ir.Call{call, {Func: helper, Node: new(ir.Node)}}), ir.OfResults))
		}
	}
	switch {
	case !sources.FromCaller:
	case len(callers) == 0, !x.passesArguments(last(callers), f), node == ir.OfResults: // what a helper passes on is not followed
		isComplete = false
	default:
		include(x.idsAt(callers, last(callers).Node.ID))
	}
	return ids, isComplete
}

// passesArguments reports whether call runs f with its own arguments, as opposed to handing f to a library.
func (x *extractor) passesArguments(call ir.Call, f *ir.Func) bool {
	return call.Node.Static == f.Symbol || x.Calls.MayCall(call.Func, call.Node, f.Symbol)
}

// kindOf classifies an ID with the given origins. The clock yields a stable one if it names a period.
func (x *extractor) kindOf(id setID, origins valueflow.Origins) idKind {
	passesThrough := func(match func(*ir.Node) bool) bool {
		return slices.ContainsFunc(origins.Funcs, func(f *ir.Func) bool { return f.Any(match) })
	}
	roundsTime := passesThrough(isTimeRounding)
	if !origins.IsGenerated {
		if roundsTime || len(origins.Fields) > 0 || x.isMadeOfInputs(id) {
			return stableID
		}
		return unknownID // it may come from a generator that the catalog lacks
	}
	generators := x.IR.Lookup(x.values.NondeterminismAt(id.path, id.Of)...)
	hasRandom := slices.ContainsFunc(generators, func(f *ir.Func) bool { return f.Any(isRandom) })
	mayBePeriod := slices.ContainsFunc(generators, func(f *ir.Func) bool { return f.Any(readsClock) }) && passesThrough(mayCoarsenTime)
	hasOtherPart := len(origins.Fields) > 0 || origins.IsPartial || roundsTime
	switch {
	case !hasRandom && mayBePeriod && roundsTime:
		return stableID
	case !hasRandom, mayBePeriod:
		return unknownID
	case hasOtherPart && !id.IsGenerated: // the random value may be a fallback, or only share a struct or map with the ID
		return unknownID
	case origins.IsPartial, hasOtherPart && passesThrough(x.mayChooseArgument): // a library may use it only as a default
		return unknownID
	}
	return randomID
}

// mayChooseArgument reports whether n calls a generic function of a library, which may return one of its arguments as cmp.Or does.
func (x *extractor) mayChooseArgument(n *ir.Node) bool {
	return n.Static != ir.WithoutTypeArgs(n.Static) && x.IR.Funcs[n.Static] == nil
}

// isMadeOfInputs reports whether an ID comes only from constants and from what its entry point is given, such as a request.
func (x *extractor) isMadeOfInputs(id setID) bool {
	inputs := x.values.InputsAt(id.path, id.Of)
	hasInput := len(inputs.Params) > 0 || inputs.Rest.Has(ir.FromMessage)
	isOfReceiver := func(r ir.LineageRef) bool { return r.Index == 0 && id.path[0].Func.Method }
	return hasInput && inputs.Rest&^(ir.FromConst|ir.FromMessage|ir.FromJobID) == 0 && !slices.ContainsFunc(inputs.Params, isOfReceiver)
}

// storesID reports whether a write may store the random value of an ID. Each run then announces another row.
func (b *builder) storesID(id setID) bool {
	generators := b.values.NondeterminismAt(id.path, id.Of)
	isShared := func(symbol string) bool { return slices.Contains(generators, symbol) }
	return slices.ContainsFunc(b.steps, func(o *occurrence) bool {
		return o.effect != nil && o.Role.writes() && slices.ContainsFunc(last(o.data).Node.ArgLineage, func(arg *ir.Lineage) bool {
			return slices.ContainsFunc(b.values.NondeterminismAt(o.data, arg), isShared)
		})
	})
}

func isTimeRounding(n *ir.Node) bool {
	method, isOfTime := strings.CutPrefix(n.Static, "(time.Time).")
	return isOfTime && catalog.TimeRounders.Has(method)
}

// mayCoarsenTime reports whether n may give the same result for nearby times, as Format does.
func mayCoarsenTime(n *ir.Node) bool {
	method, isOfTime := strings.CutPrefix(n.Static, "(time.Time).")
	return isOfTime && method != "UTC" && method != "UnixNano"
}

func readsClock(n *ir.Node) bool { return n.Static == "time.Now" }

// isRandom reports whether n returns another value in each call, as the clock does only in nanoseconds.
func isRandom(n *ir.Node) bool {
	dot := strings.LastIndexByte(n.Static, '.')
	if dot < 0 {
		return false
	}
	pkg, name := n.Static[:dot], n.Static[dot+1:]
	if n.Recv { // (*pkg.Type).Method
		pkg = strings.TrimLeft(pkg[:max(0, strings.LastIndexByte(pkg, '.'))], "(*")
	}
	if pkg == "time" {
		return name == "UnixNano"
	}
	return ssax.IsGenerator(pkg, name)
}

// compareMessageID reports a publish whose stable ID is now random or gone.
func (c *comparison) compareMessageID(was, is *Step) {
	if was.MessageID.Kind != stableID || was.Target != is.Target {
		return
	}
	l := Loss{
		Rule: rulename.MissingInbox, Before: fmt.Sprintf("%s had a stable ID", is), Harm: "the broker cannot drop a copy",
		Related: is.MessageID.Via, Former: was.MessageID.Via, Clue: "id",
	}
	switch is.MessageID.Kind {
	case randomID:
		l.After = "it is random"
	case noID:
		l.After = "it has none"
	default:
		return
	}
	mayBeOldPublish := func(s *Step) bool { return s.Target == was.Target && s.MessageID.Kind == stableID }
	if !c.gainsClaim() && !c.gains(mayBeOldPublish) { // a claim may keep the publish from being repeated
		c.report(is, l)
	}
}
