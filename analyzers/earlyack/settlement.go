package earlyack

import (
	"slices"
	"strconv"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file asks package outcome what becomes of a message if one call of its handler fails.

// A settlement is what becomes of a message after a failure.
type settlement struct {
	// acked says whether the message is acknowledged, and lost whether that happens without a copy of it.
	// Only lost accounts for a shutdown, and for a failure after a success.
	acked, lost outcome.Answer
	// at leads to the call that acknowledges it. It is empty for a return from the handler.
	at []ir.Call
	// byLaterMessage reports whether only the acknowledgement of a later message covers it.
	byLaterMessage bool
	// rejected reports whether some path rejects it for good, and requeued whether some path asks for it again.
	rejected, requeued bool
	// alwaysGivesUp reports whether every path rejects it for good, by a call or a final error, without diverting it.
	alwaysGivesUp bool
	// kept reports whether the failure causes a redelivery on some path, and answered whether it
	// may cause other work. unanswered reports whether some path acknowledges without being diverted.
	kept, answered, unanswered bool
	// isOutOfReach reports whether the evaluation ran out of steps or did not get to the call, and
	// mayDependOnError whether another error may have another result.
	isOutOfReach, mayDependOnError bool
	// isHeard reports whether the code receives the broker's refusal of an asynchronous publish.
	isHeard bool
	// abandonsBatch reports whether it is the later messages of the batch that are lost.
	abandonsBatch bool
}

// isLoss reports whether the message is certainly acknowledged with nothing done about the failure.
func (s settlement) isLoss() bool {
	return s.lost == outcome.Always && !s.kept && !s.answered && !s.rejected
}

// settlementOf returns what becomes of the message if the last call of w fails.
func (c *checker) settlementOf(w paths.Witness) settlement {
	if w.Effect == precondition {
		return c.settlements.Get("declined "+pathKey(w.Path), func(string) settlement {
			return c.settle(nil, c.fromSettler(w.Path), outcome.Declined, false)
		})
	}
	return c.settlements.Get(pathKey(w.Path), func(string) settlement {
		if i := slices.IndexFunc(w.Path, runsStep); i >= 0 && i+1 < len(w.Path) {
			// The library fails the job with the error of its step, whatever the handler returns.
			if c.p.Outcomes.After(w.Path[i+1:], outcome.Fails).Succeeds() == outcome.Never {
				return settlement{acked: outcome.Never, lost: outcome.Never, requeued: true}
			}
		}
		if i := slices.IndexFunc(w.Path, c.callsInbox); i >= 0 && i+1 < len(w.Path) {
			// The generated inbox returns the error of its callback, unless the message is a duplicate.
			if c.p.Outcomes.After(w.Path[i+1:], outcome.Fails).Succeeds() == outcome.Never {
				return c.settlementOf(paths.Witness{Path: w.Path[:i+1]})
			}
		}
		// Most errors are only returned. One evaluation then covers all the calls below a caller.
		if last := len(w.Path) - 1; last > 0 {
			if s := c.settlementOf(paths.Witness{Path: w.Path[:last]}); c.holdsFor(s, w) {
				return s
			}
		}
		s := c.settle(nil, c.fromSettler(w.Path), outcome.Fails, false)
		if s.acked != outcome.Never && c.abortsOpenTx(w) { // that test is the costly one
			return c.settle(nil, c.fromSettler(w.Path), outcome.Fails, true)
		}
		return s
	})
}

func pathKey(path []ir.Call) string {
	key := make([]byte, 0, 1024) // on the stack
	for _, at := range path {
		key = strconv.AppendInt(append(append(key, at.Func.Symbol...), ' '), int64(at.Node.ID), 10)
	}
	return string(key)
}

func runsStep(at ir.Call) bool { return catalog.StepRunners.Has(at.Node.Static) }

func (c *checker) callsInbox(at ir.Call) bool {
	return guard.IsInboxDo(c.p.IR.Funcs[at.Node.Static])
}

// holdsFor reports whether s, the settlement after any error of the function that makes the last call
// of w, is also the one after a failure of that call.
func (c *checker) holdsFor(s settlement, w paths.Witness) bool {
	switch last := len(w.Path) - 1; {
	case s.isOutOfReach: // so is the longer path
		return true
	case !c.onlyReturnsError(w.Path[last-1], w.Path[last]):
		return false
	case s.acked == outcome.Never && !s.rejected:
		return true
	case s.mayDependOnError, c.abortsOpenTx(w):
		return false
	}
	return !c.p.Outcomes.After(w.Path[len(w.Path)-1:], outcome.Fails).Reacts(c.doesWork)
}

// onlyReturnsError reports whether a failure of the call at has no other result than that its caller fails.
func (c *checker) onlyReturnsError(caller, at ir.Call) bool {
	f := at.Func
	switch {
	case f.Parent != "", f.ErrResult < 0, f.BoolResult >= 0, caller.Node.Kind != ir.NodeCall:
		return false
	case !c.p.Calls.MayCall(caller.Func, caller.Node, f.Symbol), c.p.Summary.Reach(f.Symbol).Has(ir.Receives):
		return false
	case f.Any(func(n *ir.Node) bool { return n.FinalError() != "" || n.Response != ir.NoResponse }):
		return false
	}
	return c.returnedErrors.Get(at, func(at ir.Call) bool {
		after := c.p.Outcomes.After([]ir.Call{at}, outcome.Fails)
		isOther := func(e outcome.Ending) bool { return e.Err != ir.Yes || e.Answer == ir.Yes }
		other, _ := after.Ends(isOther)
		return other == outcome.Never && !after.AssignsOutside() && !after.MayEndOtherwise(isOther)
	})
}

// abortsOpenTx reports whether a failure of the write w makes a later commit fail.
func (c *checker) abortsOpenTx(w paths.Witness) bool {
	if w.Effect == nil || !paths.IsWrite(w.Effect) || !c.abortsTx(w.Leaf(), w.Effect) {
		return false
	}
	txs := paths.TransactionsOf(c.p.Program)
	return txs.MayBeOpen(w.Path) && txs.Place(w.Path) == paths.Inside
}

// fromSettler extends path upwards while its first function may tell its caller of a failure in
// another way than by an error.
func (c *checker) fromSettler(path []ir.Call) []ir.Call {
	for {
		f := path[0].Func
		h, isRoot := c.p.Handlers.Root(f.Symbol)
		onlyFails := len(f.Results) == 1 && f.ErrResult == 0
		var callers []ir.Call
		switch {
		case isRoot && isCumulative(h, h.Broker) && h.Loop == nil && h.Receive == nil: // its caller may read on
			callers = slices.DeleteFunc(slices.Clone(c.p.Calls.Edges().Callers[f]), func(at ir.Call) bool {
				return at.Node.Kind != ir.NodeCall || !at.Func.Any(receivesMessage)
			})
		case isRoot, f.Any(receivesMessage):
		case c.p.IsHandler(f) && (onlyFails || c.p.Handlers.AcksIndividually(f)):
		default:
			callers = c.guards.HandlerCallers(f)
		}
		if len(callers) == 0 || slices.Contains(path, callers[0]) {
			return path
		}
		path = slices.Concat(callers[:1], path)
	}
}
