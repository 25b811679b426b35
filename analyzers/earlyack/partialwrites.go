package earlyack

import (
	"fmt"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/settlement"
)

// This file checks the batches of DynamoDB, which return no error if only some of their writes fail:
//
//	_, err := db.BatchWriteItem(ctx, in) // the result lists the UnprocessedItems

// isBatchWrite reports whether e is a write whose result lists the items that failed. e may be nil.
func isBatchWrite(e *ir.Effect) bool {
	return e != nil && e.Kind == catalog.Write && e.Data.Request.Failures != ""
}

// isUncheckedBatch reports whether e is a batch write whose list of failed items is never read.
func isUncheckedBatch(e *ir.Effect) bool {
	return isBatchWrite(e) && e.Data.Request.FailuresUse == ir.ResultUnused
}

// afterPartialWrite returns what becomes of the message if a part of the batch w fails.
func (c *checker) afterPartialWrite(w paths.Witness) settlement.Settlement {
	return c.messages.Evaluate(settlement.Scenario{Path: c.messages.FromSettler(w.Path), Outcome: outcome.Rejected})
}

// doubtPartialWrite returns a reason unless the message is shown to survive a partial failure of the batch w.
func (c *checker) doubtPartialWrite(w paths.Witness) verdict.Reason {
	if c.afterPartialWrite(w).Lost == outcome.Never {
		return verdict.Reason{}
	}
	return verdict.ErrorUnfollowed.With(w.Leaf().Text).At(w.Leaf().Pos.Start())
}

// reportPartialWrites reports the batches that are the work of a message, and whose failed writes nothing reads.
func (c *checker) reportPartialWrites() {
	batches := c.pass.NewProbe(func(at ir.Call) bool { return at.Node.HasEffect(isUncheckedBatch) })
	for f := range c.p.IR.All() {
		h, isHandler := c.p.Handlers.HandlerFor(f.Symbol)
		switch {
		case !isHandler, !batches.Within(f):
			continue
		case !c.messages.CanBeRedelivered(f, h): // an error would not bring the message back
			continue
		case c.declaredLoss(f).IsValid(), c.isTrigger(f): // the loss is accepted, or the next run makes up for it
			continue
		}
		for _, w := range c.subjectsOf(f) {
			switch {
			case !isUncheckedBatch(w.Effect), !isWrite(w):
			case c.settlementOf(w).Lost == outcome.Always: // its error is dropped too, which is assessed on its own
			case c.afterPartialWrite(w).IsLoss():
				c.hasCandidate[f] = true
				c.reportPartialWrite(w)
			}
		}
	}
}

// reportPartialWrite reports the batch w, unless the user has accepted its failure.
func (c *checker) reportPartialWrite(w paths.Witness) {
	at, field := w.Path[len(w.Path)-1], w.Effect.Data.Request.Failures
	site := check.Site{Kind: verdict.Ack, At: at, Calls: w.Path}
	if why := c.acceptedCall(at); why.IsValid() {
		c.pass.Add(site, why)
		return
	}
	const format = "%s may fail in part, and the message is acked without a test of %s: those writes are lost"
	f := check.NewFinding(at, Name, onFailure, fmt.Sprintf(format, check.CallName(at.Node), field),
		check.Step(at.Node, "returns no error, and lists the failed writes in "+field),
		check.Crash(at.Node.Pos, "the message is not delivered again"))
	f.Remedy = "test " + field + ", and repeat the failed writes or return an error"
	c.pass.Report(site, f)
}
