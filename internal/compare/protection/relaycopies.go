package protection

import (
	"reflect"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file finds the relays that ran once in their program, and now run in several goroutines:
//
//	for range 4 { go relay.Run(ctx) }            // they share the rows
//	for _, w := range workers { go w.Run(ctx) }  // not known: each may do something else

// Copies describes how often the query of a relay runs at the same time, within one program.
type Copies struct {
	// Overlap covers all copies, and Rounds only those that one loop starts.
	Overlap, Rounds overlap
	// Harm is the consequence if it overlaps, or "" if none is known.
	Harm string
	// Parameters counts the values that the query is given.
	Parameters int
}

// copiesOf computes [Step.Copies], once the poll of o is set.
func (b *builder) copiesOf(o *occurrence) Copies {
	if o.Poll == nil {
		return Copies{}
	}
	copies := Copies{Overlap: inTurn, Harm: b.harmOfCopies(o), Parameters: len(o.effect.Data.Params)}
	join := func(next overlap) {
		if copies.Overlap != atOnce && next != inTurn {
			copies.Overlap = next
		}
	}
	if spawn := lastSpawn(o.path); spawn >= 0 {
		for level := range spawn + 1 {
			join(b.overlapOfRounds(o.path[level:], spawn-level))
		}
	}
	copies.Rounds = copies.Overlap
	for _, other := range b.steps {
		if other != o && last(other.path) == last(o.path) && other.Target == o.Target {
			join(b.overlapOfStarts(o.path, other.path))
		}
	}
	if copies.Overlap == atOnce && (b.mayExcludeCopies(o.path) || b.mayAdmitOne(o.path)) {
		copies.Overlap = mayOverlap
	}
	return copies
}

// lastSpawn returns the level of the innermost call of path that starts a goroutine, or -1.
func lastSpawn(path []ir.Call) int {
	for level, c := range slices.Backward(path) {
		if guard.IsSpawn(c.Node) {
			return level
		}
	}
	return -1
}

// overlapOfRounds says whether a loop around the first call of path has several of the goroutines running that path starts at level spawn.
func (x *extractor) overlapOfRounds(path []ir.Call, spawn int) overlap {
	c := path[0]
	if !c.Node.InLoop || waitsAfter(c, true) || slices.ContainsFunc(path[1:spawn+1], func(at ir.Call) bool { return waitsAfter(at, false) }) {
		return inTurn
	}
	f := c.Func
	head := cfg.InnermostLoop(f, f.BlockOf(c.Node))
	isInLoop := func(n *ir.Node) bool { return cfg.InLoop(f, f.BlockOf(n), head) }
	skipsRound := func(d cfg.Decision) bool {
		return cfg.InLoop(f, d.Index, head) && cfg.InLoop(f, d.Succs[1-d.Side], head)
	}
	switch {
	case f.Any(func(n *ir.Node) bool { return isInLoop(n) && takesElement(n) }): // each may have a worker or table of its own
		return mayOverlap
	case slices.ContainsFunc(path[1:], func(at ir.Call) bool { return takesElement(at.Node) }): // which it may look up by its number
		return mayOverlap
	case x.mayOpenPool(c, isInLoop), x.mayOpenPoolOn(path[1:]): // or a database
		return mayOverlap
	case slices.ContainsFunc(choicesOf(c), skipsRound): // the branch may admit one
		return mayOverlap
	case slices.ContainsFunc(path[1:min(spawn+2, len(path))], mayBeSkipped): // so may a helper, or the goroutine itself
		return mayOverlap
	case f.Any(func(n *ir.Node) bool { return isInLoop(n) && n.MayWait() && !n.WaitsOnTimer }): // as for an election, which ends the last one
		return mayOverlap
	}
	return atOnce
}

// takesElement reports whether n is given an element of a list, map or channel.
func takesElement(n *ir.Node) bool {
	hasElement := func(v *ir.Value) bool { return v.Contains((*ir.Value).IsElement) }
	return hasElement(n.Dynamic) || slices.ContainsFunc(n.Args, hasElement)
}

// choicesOf returns the branches that decide whether c runs, other than the tests for an error.
func choicesOf(c ir.Call) []cfg.Decision {
	return slices.DeleteFunc(cfg.GraphOf(c.Func).Decisions(c.Node), func(d cfg.Decision) bool { return cfg.ErrorSide(c.Func, d.Index) >= 0 })
}

// mayBeSkipped reports whether the function of c may choose not to make that call at all.
func mayBeSkipped(c ir.Call) bool { return !c.Node.InLoop && len(choicesOf(c)) > 0 }

// hasChoiceBeyond reports whether a depends on a branch that b, a call in the same function, does not depend on.
func hasChoiceBeyond(a, b ir.Call) bool {
	others := choicesOf(b)
	return slices.ContainsFunc(choicesOf(a), func(d cfg.Decision) bool { return !slices.Contains(others, d) })
}

// overlapOfStarts says whether the goroutines on two paths to one query take the same rows at the same time.
func (x *extractor) overlapOfStarts(a, b []ir.Call) overlap {
	level, forks := ir.CommonPrefix(a, b)
	if !forks || lastSpawn(a) < level || lastSpawn(b) < level {
		return inTurn
	}
	first, second := a[level], b[level]
	g := cfg.GraphOf(first.Func)
	waits := func(n *ir.Node) bool { return n.MayWait() && g.Before(first.Node, n) && g.Before(n, second.Node) }
	switch pools := poolsOf(first); {
	case !g.Before(first.Node, second.Node) || first.Func.Any(waits):
		return inTurn
	case hasChoiceBeyond(first, second) && hasChoiceBeyond(second, first): // the conditions may exclude each other
		return mayOverlap
	case x.mayOpenPoolOn(a[level+1:]):
		return mayOverlap
	case slices.EqualFunc(a[level:], b[level:], hasSameOperands), len(pools) > 0 && reflect.DeepEqual(pools, poolsOf(second)):
		return atOnce
	}
	return mayOverlap
}

// hasSameOperands reports whether two calls differ at most in constants, such as the name of a worker.
func hasSameOperands(a, b ir.Call) bool {
	isSame := func(x, y *ir.Value) bool {
		switch {
		case x == nil || y == nil || x.Kind != y.Kind:
			return x == y
		case x.Kind == ir.ValueClosure:
			return reflect.DeepEqual(x.Of, y.Of)
		}
		return x.Kind == ir.ValueConst || x.Kind == ir.ValueFunc || reflect.DeepEqual(x, y)
	}
	return isSame(a.Node.Dynamic, b.Node.Dynamic) && slices.EqualFunc(a.Node.Args, b.Node.Args, isSame)
}

// poolsOf returns the database handles that c is given, also through the constructors that its function has called.
func poolsOf(c ir.Call) (pools []*ir.Value) {
	inputs := func(v *ir.Value) []*ir.Value {
		switch {
		case v == nil, v.Class == catalog.Pool:
			return nil
		case v.Kind == ir.ValueCall && c.Func.Node(v.Index) != nil:
			return c.Func.Node(v.Index).Args
		}
		return v.Of
	}
	for v := range cfg.Reachable(inputs, append(slices.Clip(c.Node.Args), c.Node.Dynamic)...) {
		if v != nil && v.Class == catalog.Pool {
			pools = append(pools, v)
		}
	}
	return pools
}

// mayOpenPoolOn reports whether a function of path may open the database that it passes on.
func (x *extractor) mayOpenPoolOn(path []ir.Call) bool {
	return slices.ContainsFunc(path, func(c ir.Call) bool { return x.mayOpenPool(c, func(*ir.Node) bool { return true }) })
}

// mayOpenPool reports whether c is given a database that one of the counted calls of its function opens or picks, also in a helper.
func (x *extractor) mayOpenPool(c ir.Call, counts func(*ir.Node) bool) bool {
	type operand struct {
		f *ir.Func
		*ir.Value
	}
	in := func(f *ir.Func, values []*ir.Value) (list []operand) {
		for _, v := range values {
			if v != nil {
				list = append(list, operand{f, v})
			}
		}
		return list
	}
	callOf := func(v operand) *ir.Node {
		if n := v.f.Node(v.Index); v.Kind == ir.ValueCall && n != nil && (v.f != c.Func || counts(n)) {
			return n
		}
		return nil
	}
	inputs := func(v operand) []operand {
		n := callOf(v)
		if n == nil {
			return in(v.f, v.Of)
		}
		list := in(v.f, n.Args)
		for _, g := range x.guards.Callees(v.f, n) {
			for ret := range g.All() {
				list = append(list, in(g, ret.Results)...)
			}
		}
		return list
	}
	opens := func(v operand) bool {
		n := callOf(v)
		if n == nil || v.Class != catalog.Pool {
			return false
		}
		isGetter := n.Recv && len(n.Args) == 1
		return !isGetter && !slices.ContainsFunc(in(v.f, n.Args), func(arg operand) bool { return arg.Class == catalog.Pool })
	}
	return cfg.Reaches(opens, inputs, in(c.Func, append(slices.Clip(c.Node.Args), c.Node.Dynamic))...)
}

// mayExcludeCopies reports whether a lock or semaphore may keep a second goroutine from the query at the end of path.
func (x *extractor) mayExcludeCopies(path []ir.Call) bool {
	for level, c := range path {
		isInCopy := level > lastSpawn(path)
		excludes := func(n *ir.Node) bool {
			switch {
			case n.Kind == ir.NodeSend && !n.ReceivesFromChannel(): // the channel may have one slot
				return isInCopy || n.InLoop
			case n.Kind != ir.NodeCall:
				return false
			case catalog.Gates.Has(n.Static), n.BoolResult && strings.Contains(n.Static, "sync/atomic."): // it may turn a copy away
				return true
			case isInCopy:
				return catalog.ProcessLocks.Has(n.Static)
			}
			return n.InLoop && catalog.MutexLocks.Has(n.Static) // the loop locks it, and each copy unlocks it
		}
		if c.Func.Any(func(n *ir.Node) bool { return excludes(n) && cfg.GraphOf(c.Func).Before(n, c.Node) }) {
			return true
		}
	}
	return x.guards.InstanceLock(path, nil).IsValid()
}

// harmOfCopies returns what happens if several goroutines run the poll o.
func (b *builder) harmOfCopies(o *occurrence) string {
	claimsRow := func(s *occurrence) bool { return s.Role == mark && s.stopsDuplicate() && precedes(o, s) }
	picksSubset := func(r Restriction) bool { return r.Kind == subset }
	switch {
	case o.Table == "" && o.effect.Statement != nil, slices.ContainsFunc(o.Poll.Restrictions, picksSubset): // each may have rows of its own
		return ""
	case o.Locks && !o.effect.SkipLocked: // the others wait
		return ""
	case !o.Locks && o.Role == read && !slices.ContainsFunc(b.steps, claimsRow):
		return "each of them sends the same rows"
	case b.relaysInOrder(o.path):
		return harmReordered
	}
	return ""
}

// copiedRelays returns a loss for each outbox whose relay has come to run in several goroutines.
func copiedRelays(old, now []Flow) (losses []Loss) {
	for _, is := range find(now, func(s *Step) bool { return s.Copies.Overlap == atOnce && s.Copies.Harm != "" && !s.Dead }) {
		before := find(old, func(s *Step) bool { return s.Poll != nil && s.Target == is.step.Target && !s.Dead })
		ranAsCopies := func(was located) bool {
			copies := was.step.Copies
			// Separate starts may each have had their own rows, whereas the rounds of one start share theirs.
			onlyStartsOverlapped := copies.Overlap == mayOverlap && copies.Rounds == inTurn
			if onlyStartsOverlapped && is.step.Copies.Rounds == atOnce {
				return false
			}
			return copies.Overlap != inTurn
		}
		if len(before) == 0 || slices.ContainsFunc(before, ranAsCopies) {
			continue
		}
		was := before[0].step
		losses = append(losses, Loss{
			Rule: rulename.OutboxRelay, Subject: is.step.String(), Path: is.calls(), Clue: "go ",
			Before: "one goroutine relayed the rows of " + is.step.Target, After: "several do", Harm: is.step.Copies.Harm,
			// A new condition may give each goroutine its own keys.
			IsNote: is.step.Opaque > was.Opaque || is.step.Copies.Parameters > was.Copies.Parameters,
		})
	}
	return losses
}
