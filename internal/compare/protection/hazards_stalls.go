package protection

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file finds the errors that stall a partition. A consumer that commits offsets, as with Kafka,
// makes progress when it commits the message or reads the next one. It stalls if it does neither:
//
//	for insertOrder(m) != nil { // a duplicate key fails in every attempt
//		time.Sleep(time.Second)
//	}
//	reader.CommitMessages(ctx, m)
//
// Stalling is right during an outage, but after a permanent error it blocks all later messages.

// setStall sets [Hazards.Poison] and [Hazards.IsEndless] if a failure of o stalls a partition.
func (b *builder) setStall(o *occurrence) {
	path := b.pathFromOffsetConsumer(o.path)
	if path == nil {
		return
	}
	if cfg.OnErrorPath(path) {
		// A step such as sending a dead letter fails only while its broker is down, and
		// waiting is then the only safe course.
		return
	}
	afterFailure := b.untilProgress(path, outcome.Fails)
	if !neverProgresses(afterFailure) {
		return
	}
	if b.stallsAfter(path, outcome.Succeeds) { // the failure is not what prevents progress
		return
	}
	o.IsEndless = loopsForever(afterFailure) && !afterFailure.IsExamined()
	o.Poison = b.permanentError(o, path)
}

// pathFromOffsetConsumer returns the part of path that starts in a consumer which commits offsets, or nil.
func (x *extractor) pathFromOffsetConsumer(path []ir.Call) []ir.Call {
	for level, c := range path {
		if h, ok := x.Handlers.Root(c.Func.Symbol); ok && catalog.OffsetBrokers.Has(h.Broker) {
			return path[level:]
		}
	}
	return nil
}

// permanentError describes an error that stalls the consumer and that no retry cures, or returns "".
// path leads from the consumer to o.
func (b *builder) permanentError(o *occurrence, path []ir.Call) string {
	if o.effect != nil { // a database statement
		if b.mayConflict(o) && b.stallsAfter(path, outcome.Conflicts) {
			return "a duplicate key in " + o.String()
		}
		if !o.isPlainInsert() && b.stallsAfter(path, outcome.NoRow) {
			return "a missing row in " + o.String()
		}
	}
	if b.stallsAtDecoding(path) {
		return "a message that cannot be decoded"
	}
	return ""
}

// mayConflict reports whether o is an insert that may fail for a message that was stored before.
func (b *builder) mayConflict(o *occurrence) bool {
	chain := &paths.Chain{Path: o.data, Tracer: b.values}
	return o.isPlainInsert() && b.Store.UniqueViolation(o.effect, chain).IsValid() && !b.mayStopDuplicateBefore(o)
}

// stallsAtDecoding reports whether a function on path below the consumer decodes the message,
// and a decoding error stalls the consumer.
func (x *extractor) stallsAtDecoding(path []ir.Call) bool {
	for level := 1; level < len(path); level++ {
		callers := slices.Clip(path[:level])
		for _, c := range path[level].Func.CallSites() {
			if x.decodesMessage(c) && x.stallsAfter(append(callers, c), outcome.Fails) {
				return true
			}
		}
	}
	return false
}

// decodesMessage reports whether c is a call such as json.Unmarshal(m.Value, &event).
func (x *extractor) decodesMessage(c ir.Call) bool {
	isDecoder := c.Node.ErrResult && heuristic.DecodeFunc.Matches(heuristic.Unqualified(c.Node.Text))
	return isDecoder && x.values.OfArgs(c.Func, c.Node).Has(ir.FromMessage)
}

// stallsAfter reports whether the consumer stalls if the last call of path has the given outcome.
func (x *extractor) stallsAfter(path []ir.Call, given outcome.Outcome) bool {
	return neverProgresses(x.untilProgress(path, given))
}

// untilProgress evaluates the code that follows the given outcome of the last call of path.
// An execution that makes progress ends there, with [outcome.Stops].
func (x *extractor) untilProgress(path []ir.Call, given outcome.Outcome) *outcome.Result {
	watch := func(e outcome.Event, _ outcome.Marks) (outcome.Marks, bool) {
		isProgress := e.Node.Delivery || e.Does(catalog.Receive) || e.Does(catalog.Ack)
		return 0, isProgress
	}
	return x.Outcomes.Ask(outcome.Question{Path: path, Outcome: given, Watch: watch})
}

// neverProgresses reports whether no execution in a result of untilProgress makes progress. Returning
// or exiting is no progress, because the restarted consumer reads the same message.
func neverProgresses(after *outcome.Result) bool {
	makesProgress := func(e outcome.Ending) bool { return e.How == outcome.Stops }
	return after.IsComplete() && !slices.ContainsFunc(after.Endings(), makesProgress)
}
