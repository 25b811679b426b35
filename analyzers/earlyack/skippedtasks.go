package earlyack

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/settlement"
)

// This file checks the work in a task, a function that is passed to a library, if the library may skip
// the task and still report success. sync.Once does so, and so does singleflight:
//
//	flights.Do(e.Account, func() (any, error) { return nil, setStatus(e.Account, e.Status) })
//
// Such a call of Do is a flight. While it runs, a call with the same key gets its result, and runs no
// task. That is harmless for a duplicate, but here it loses a second status for the same account.

// flightKeyArg is the index of the key among the arguments of a flight. The receiver comes first.
const flightKeyArg = 1

// unrunTask returns a reason if the work w is in a task that a library may skip without telling its caller.
func (c *checker) unrunTask(w paths.Witness) verdict.Reason {
	for i, at := range w.Path {
		var maySkip bool
		switch at.Node.Callback().Skips {
		case catalog.SkipsSameKey:
			maySkip = c.flightKey(w, i) != ownKey
		case catalog.SkipsAfterFirst, catalog.SkipsSometimes:
			maySkip = true
		}
		if maySkip && settlement.RequestedEffect(w.Path[len(w.Path)-1]) && c.carriesMessage(paths.Witness{Path: w.Path[i+1:]}) {
			return verdict.OptionalStep.With(at.Node.Text + " may not run its function").At(at.Node.Pos.Start()).Observed()
		}
	}
	return verdict.Reason{}
}

// A keyScope says which messages have the same key for a flight.
type keyScope int

const (
	untracedKey keyScope = iota // not known
	ownKey                      // only duplicates, or messages with the same work
	sharedKey                   // also messages that write other data
)

// flightKey returns the scope of the key of the flight w.Path[level], whose task does the work w.
func (c *checker) flightKey(w paths.Witness, level int) keyScope {
	flight := w.Path[level]
	if len(flight.Node.ArgLineage) <= flightKeyArg {
		return untracedKey
	}
	key := c.tracer.InputsAt(w.Path[level:level+1], flight.Node.ArgLineage[flightKeyArg])
	if len(key.Params) == 0 || key.Rest&^ir.FromConst != 0 {
		return untracedKey // only a key that is built from parameters, and perhaps constants, is understood
	}

	// A key that contains the ID of the message is shared only by duplicates.
	scope := ownKey
	for _, part := range key.Params {
		name := heuristic.Unqualified(cmp.Or(part.Field, flight.Func.Params[part.Index].Name))
		if heuristic.MessageIDColumn.Matches(name) {
			return ownKey
		}
		if part.Field == "" || heuristic.NormalizeColumn(name) == "id" { // it may identify the message
			scope = untracedKey
		}
	}
	if scope == untracedKey {
		return scope
	}
	return c.scopeByWork(w, level, key.Params)
}

// scopeByWork is flightKey for a key that is made of the given fields, none of which is an ID.
// Such a key is too wide if the work uses another field of the same message.
func (c *checker) scopeByWork(w paths.Witness, level int, key []ir.LineageRef) keyScope {
	scope := ownKey
	writer := w.Path[len(w.Path)-1].Func
	isFromMessage := func(field ir.LineageRef) bool {
		return c.tracer.Of(w.Path[level].Func, &ir.Lineage{Refs: []ir.LineageRef{field}}).Has(ir.FromMessage)
	}
	for _, operand := range w.Leaf().ArgLineage {
		for _, written := range c.tracer.InputsAt(w.Path[level:], operand).Params {
			sharesParam := func(part ir.LineageRef) bool { return part.Index == written.Index }
			switch {
			case slices.Contains(key, written):
			case !slices.ContainsFunc(key, sharesParam): // another parameter, which the key may or may not determine
				if c.tracer.Of(writer, operand).Has(ir.FromMessage) {
					scope = untracedKey
				}
			case written.Field == "": // it is stored whole, and may or may not have other fields
				scope = untracedKey
			case !isFromMessage(written): // such as a setting of the receiver
				scope = untracedKey
			default:
				return sharedKey
			}
		}
	}
	return scope
}

// reportSharedFlights reports the writes among subjects that a flight skips while it runs for another message.
func (c *checker) reportSharedFlights(subjects []paths.Witness) {
	isFlight := func(at ir.Call) bool { return at.Node.Callback().Skips == catalog.SkipsSameKey }
	for _, w := range subjects {
		level := slices.IndexFunc(w.Path, isFlight)
		if level < 0 || !isWrite(w) {
			continue
		}
		if c.judged[w.Path[level].Node] || c.flightKey(w, level) != sharedKey {
			continue
		}
		flight := step{
			checker: c,
			Call:    w.Path[level],
			path:    w.Path[:level+1],
			failure: w,
			write:   paths.Witness{Path: w.Path[level:], Effect: w.Effect},
		}
		if !c.excusesFlight(flight) {
			c.reportFlight(flight, w.Path[level+1].Node)
		}
	}
}

// excusesFlight reports whether there is a reason not to report a flight with a shared key.
func (c *checker) excusesFlight(flight step) bool {
	testsShared := func(b ir.Block) bool { return b.If != nil && b.If.Key == flight.Node.BoolKey() }
	key := flight.Node.ArgLineage[flightKeyArg]
	return slices.ContainsFunc(flight.Func.Blocks, testsShared) || // the code asks if the result was shared
		!c.tracer.Of(flight.Func, key).Has(ir.FromMessage) || // the key is not taken from the message
		sideStep(flight).IsValid() || // the write is not the main work
		flight.accepted().IsValid() // the user has accepted its loss
}

// reportFlight reports that flight may skip the call work in its task.
func (c *checker) reportFlight(flight step, work *ir.Node) {
	c.judged[flight.Node], c.hasCandidate[flight.handler()] = true, true
	text := fmt.Sprintf("%s skips %s while it runs for another message with the same key: "+
		"the message is acked and its write is lost", check.CallName(flight.Node), check.Cite(work, flight.Node))
	f := check.NewFinding(flight.Call, Name, onFailure, text,
		check.Step(flight.Node, "returns the result of another message"),
		check.Crash(flight.handler().Pos, "the handler still reports success"))
	f.Remedy = "use the ID of the message as the key, or a lock in place of the shared call"
	c.pass.Report(flight.site(), f)
}
