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
)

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
		if maySkip && requestedEffect(w.Path[len(w.Path)-1]) && c.carriesMessage(paths.Witness{Path: w.Path[i+1:]}) {
			return verdict.OptionalStep.With(at.Node.Text + " may not run its function").At(at.Node.Pos.Start())
		}
	}
	return verdict.Reason{}
}

// A keyScope says which messages have the same key for a library that runs one task for each key at a time.
type keyScope int

const (
	untracedKey keyScope = iota
	ownKey               // only duplicates, or messages with the same work
	sharedKey            // also messages that write other data
)

// flightKey returns the scope of the key with which the call w.Path[i] runs the work w.
func (c *checker) flightKey(w paths.Witness, i int) keyScope {
	flight := w.Path[i].Node
	if len(flight.ArgLineage) < 2 {
		return untracedKey
	}
	key := c.tracer.InputsAt(w.Path[i:i+1], flight.ArgLineage[1])
	if len(key.Params) == 0 || key.Rest&^ir.FromConst != 0 {
		return untracedKey
	}
	scope := ownKey
	for _, part := range key.Params {
		name := heuristic.Unqualified(cmp.Or(part.Field, w.Path[i].Func.Params[part.Index].Name))
		if heuristic.MessageIDColumn.Matches(name) {
			return ownKey
		}
		if part.Field == "" || heuristic.NormalizeColumn(name) == "id" { // it may identify the message
			scope = untracedKey
		}
	}
	for _, operand := range w.Leaf().ArgLineage {
		for _, written := range c.tracer.InputsAt(w.Path[i:], operand).Params {
			isOtherField := written.Index == key.Params[0].Index && written.Field != "" && !slices.Contains(key.Params, written)
			if isOtherField && scope == ownKey {
				return sharedKey
			}
		}
	}
	return scope
}

// reportSharedFlights reports the writes that a library skips while it runs that of another message:
//
//	flights.Do(e.Account, func() (any, error) { return nil, setStatus(e.Account, e.Status) })
func (c *checker) reportSharedFlights(subjects []paths.Witness) {
	for _, w := range subjects {
		i := slices.IndexFunc(w.Path, func(at ir.Call) bool { return at.Node.Callback().Skips == catalog.SkipsSameKey })
		if i < 0 || !isWrite(w) || c.judged[w.Path[i].Node] || c.flightKey(w, i) != sharedKey {
			continue
		}
		s := step{checker: c, Call: w.Path[i], path: w.Path[:i+1], failure: w, write: paths.Witness{Path: w.Path[i:], Effect: w.Effect}}
		testsSharing := slices.ContainsFunc(s.Func.Blocks, func(b ir.Block) bool { return b.If != nil && b.If.Key == s.Node.BoolKey() })
		if testsSharing || !c.tracer.Of(s.Func, s.Node.ArgLineage[1]).Has(ir.FromMessage) || sideStep(s).IsValid() || s.accepted().IsValid() {
			continue
		}
		c.judged[s.Node], c.hasCandidate[s.handler()] = true, true
		message := fmt.Sprintf("%s skips %s while it runs for another message with the same key: the message is acked and its write is lost",
			check.CallName(s.Node), check.Cite(w.Path[i+1].Node, s.Node))
		f := check.NewFinding(s.Call, Name, onFailure, message,
			check.Step(s.Node, "returns the result of another message"), check.Crash(s.handler().Pos, "the handler still reports success"))
		f.Remedy = "use the ID of the message as the key, or a lock in place of the shared call"
		c.pass.Report(s.site(), f)
	}
}
