package protection

import (
	"slices"

	"github.com/deliverylint/deliverylint/analyzers/effectunkeyed"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file records the harm that retrying a failed step may do. A change that returns an error
// which was dropped before no longer loses the message, but the retry may apply other work twice:
//
//	addPoints(user)        // succeeds, and runs again in each retry
//	return saveReceipt(id) // fails
//
// The retry may also never end; see hazards_stalls.go and hazards_spins.go. [Retry] reads the results.

// Hazards describes the harm that may come of retrying a step.
type Hazards struct {
	// Redone holds the indices in Flow.Steps of the steps that take effect although this step
	// fails, and that may take effect again in the retry.
	Redone []int
	// Poison names a permanent error that the consumer keeps retrying, which blocks its
	// partition. It is "" if none is known.
	Poison string
	// IsEndless reports whether the consumer of a partition retries the step without a limit,
	// whatever the error is.
	IsEndless bool
	// Spins says whether each failure is retried at once, and whether without a limit.
	Spins spin
	// SkipsBatch reports whether the consumer sets the failed message aside, and then reads on
	// without having handled the rest of its batch.
	SkipsBatch bool
	// HasTemporaryQueue reports whether the broker deletes the queue of the message if the consumer crashes.
	HasTemporaryQueue bool
}

// setHazards sets the hazards of each step. It needs the sequels of all steps.
func (b *builder) setHazards() {
	cumulative := b.cumulativeSteps()
	for _, o := range b.steps {
		if o.Handled && o.Role.isEffect() {
			o.SkipsBatch, o.HasTemporaryQueue = b.skipsBatch(o), b.hasTemporaryQueue(o)
		}
		if !o.mayFailUnacked() {
			continue
		}
		for _, i := range cumulative {
			if b.redoes(o, b.steps[i]) {
				o.Redone = append(o.Redone, i)
			}
		}
		if len(o.Redone) > 0 && b.isAckedRead(o) {
			o.Redone = nil
		}
		b.setStall(o)
		o.Spins = b.spinOf(o)
	}
}

// isAckedRead reports whether o is a read after whose failure the message is always acknowledged, so
// that it causes no redelivery. For other steps, their sequels show that.
func (x *extractor) isAckedRead(o *occurrence) bool {
	path := x.fromHandler(o.path)
	return o.Role == read && path != nil && x.messages.Of(paths.Witness{Path: path}, outcome.Fails).Acked == outcome.Always
}

// mayFailUnacked reports whether a failure of o may leave the message unacknowledged, and so lead to a retry.
func (o *occurrence) mayFailUnacked() bool {
	isHandlerWork := o.Handled && o.Role != reject
	return isHandlerWork && o.ackOnFailure() != runs
}

// cumulativeSteps returns the indices of the steps of handlers that may do harm if they run twice.
// Writes to logs and caches do not count.
func (b *builder) cumulativeSteps() (indices []int) {
	for i, o := range b.steps {
		if o.Handled && !o.Auxiliary && b.mayAddUp(o) {
			indices = append(indices, i)
		}
	}
	return indices
}

// mayAddUp reports whether a second run of o may add to the effect of the first, as an increment
// or a payment without an idempotency key does. It disregards duplicate checks, which the rule
// missinginbox judges. A publish does not count, because its consumers must expect duplicates anyway.
func (x *extractor) mayAddUp(o *occurrence) bool {
	switch o.Role {
	case work:
		return slices.ContainsFunc(x.unkeyed(), func(path []ir.Call) bool {
			start := len(o.path) - len(path) // the flow may begin above the handler
			return start >= 0 && slices.Equal(path, o.path[start:])
		})
	case change:
		repeat, why := x.Store.RepeatOf(o.effect, &paths.Chain{Path: o.data, Tracer: x.values})
		if repeat != nil { // such as SET n = n + 1
			return true
		}
		return !why.IsSafe() && o.isPlainInsert() // no key is known to prevent a second row
	}
	return false
}

// isPlainInsert reports whether o is an insert without a clause such as ON CONFLICT.
func (o *occurrence) isPlainInsert() bool {
	return o.effect != nil && o.effect.Op == catalog.Insert && o.Conflict == sqltext.ConflictNone
}

// findUnkeyed returns the call paths to the external calls that a redelivery repeats without an
// idempotency key. It runs the rule effectunkeyed itself, because that rule is off by default.
func (x *extractor) findUnkeyed() (found [][]ir.Call) {
	pass := check.NewPass(effectunkeyed.Name, x.Result)
	pass.Observe = func(s check.Site, why verdict.Reason) {
		if why.Code == verdict.Finding && len(s.Calls) > 0 {
			found = append(found, s.Calls)
		}
	}
	effectunkeyed.Run(pass)
	return found
}

// redoes reports whether the step done may take effect twice: in an attempt in which the step
// failed returns an error, and again in the next attempt.
func (x *extractor) redoes(failed, done *occurrence) bool {
	level, _ := ir.CommonPrefix(failed.path, done.path)
	switch {
	case done == failed, done.Tx > 0 && done.Tx == failed.Tx: // only the work for earlier items can remain
		return x.keepsEarlierItems(failed)
	case level < x.unitOf(failed.path): // the steps belong to different consumers
		return false
	case precedes(failed, done): // as in: err := failed(); done(); return err
		return x.fateOf(failed, outcome.Fails, done) == runs && x.followsSuccess(failed, done)
	case !precedes(done, failed): // the steps are on different branches
		return false
	case !x.followsSuccess(done, failed): // failed runs only if done took no effect
		return false
	}
	// done runs first, so the retry repeats it, unless an endless loop retries only the later step:
	//
	//	done()
	//	for failed() != nil { time.Sleep(delay) }
	after := x.Outcomes.After(failed.path[level:], outcome.Fails)
	return !loopsForever(after) || after.Runs(done.path[level:]) != outcome.Never
}

// keepsEarlierItems reports whether one delivery runs o for several items, and a failure for one of them
// leaves the work for the earlier ones in place, so that the retry repeats it:
//
//	for _, line := range order.Lines {
//		if err := reserve(line); err != nil { return err }
//	}
func (x *extractor) keepsEarlierItems(o *occurrence) bool {
	path := o.path
	for level, c := range slices.Backward(path) {
		if x.Summary.Reach(c.Func.Symbol).Has(ir.Receives) { // the loops of a consumer may be over messages
			return false
		}
		switch {
		case !c.Node.InLoop:
		case o.Tx > 0 && !hasTxPerRound(path[level:]): // the failure rolls back all rounds of this loop
		case x.Outcomes.After(path[level:], outcome.Succeeds).TakesNextItem():
			return !loopsForever(x.Outcomes.After(path[level:], outcome.Fails))
		}
	}
	return false
}

// hasTxPerRound reports whether a transaction begins or commits in a loop of the first function of path,
// or in one of its other functions. Each round of that loop is then assumed to have its own.
func hasTxPerRound(path []ir.Call) bool {
	boundsTx := func(e *ir.Effect) bool {
		return e.Kind == catalog.Begin || e.Kind == catalog.Commit || e.Kind == catalog.RunInTx
	}
	for level, at := range path {
		for n := range at.Func.All() {
			if isPerRound := level > 0 || n.InLoop; isPerRound && n.HasEffect(boundsTx) {
				return true
			}
		}
	}
	return false
}

// loopsForever reports whether some path repeats the failing call without a limit. It concludes this
// from a path that repeats the call and one that never returns, so it also holds for a bounded loop
// after which the process exits.
func loopsForever(after *outcome.Result) bool {
	neverReturns := func(e outcome.Ending) bool { return e.How == outcome.Exits }
	return after.Repeats() && slices.ContainsFunc(after.Endings(), neverReturns)
}
