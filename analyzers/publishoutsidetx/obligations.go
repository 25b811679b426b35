package publishoutsidetx

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file decides the obligations of an outbox: the row and the change share one transaction,
// it commits, and a failure to store the row aborts it.

// maybeApart is the category of a row and a change whose transactions have yet to be compared.
// A candidate keeps it if that fails, and is then unknown.
const maybeApart = "maybe-apart"

// isObligation reports whether s is about an outbox row rather than a publish.
func isObligation(s *paths.Candidate) bool {
	return slices.Contains([]string{outsideTx, maybeApart, uncommitted, errorIgnored}, s.Category)
}

// refine decides a suspicion. It reports false if the obligation holds, or no run has both events.
func (c *checker) refine(s paths.Candidate) (paths.Candidate, bool) {
	if s.MixesCallbacks() {
		return s, false
	}
	switch s.Category {
	case outsideTx, maybeApart:
		return c.compareTransactions(s)
	case errorIgnored:
		depth := c.droppingCall(s.First)
		s.First = s.First.ReportedAt(depth)
		return s, depth >= 0
	case uncommitted:
		for i, at := range s.First.Path {
			if c.isSite(at) && (i == 0 || at.Func.Parent != "") {
				s.First = s.First.ReportedAt(i)
			}
		}
		return s, c.txEnds.Missing(s.First.Path[0])
	}
	return s, true
}

// compareTransactions judges a row and a change by the callers of their function, which the walk
// that paired them may not have seen.
func (c *checker) compareTransactions(s paths.Candidate) (paths.Candidate, bool) {
	txs := paths.TransactionsOf(c.prog.Program)
	first, second := txs.Feasible(s.First.Path), txs.Feasible(s.Second.Path)
	isFeasible := len(first) == len(s.First.Path) && len(second) == len(s.Second.Path)
	switch sharing := txs.Share(first, second); {
	case sharing == paths.Together:
		return s, false
	case !isFeasible && (sharing != paths.Apart || slices.Equal(first, second)): // nor do other branches of the two calls part them
		return s, false
	case s.Category == outsideTx:
	case isRow(s.First) && !announces(s.First, s.Second):
		return s, false
	case sharing == paths.Apart:
		s.Category = outsideTx
	default: // the unknown site is the row
		s.AtFirst = isRow(s.First)
	}
	return s, true
}

// isUnusedFallback reports whether o stores a row on a branch that no caller takes.
func (c *checker) isUnusedFallback(o paths.Observation) bool {
	return isRow(o.Witness) && o.Reason.Code == verdict.NoPriorWrite && len(paths.TransactionsOf(c.prog.Program).Feasible(o.Path)) < len(o.Path)
}

// isRow reports whether w stores an outbox row.
func isRow(w paths.Witness) bool { return w.Effect != nil && w.Effect.Kind == catalog.OutboxWrite }

// rowOf returns the half of an obligation that stores the row.
func rowOf(s *paths.Candidate) paths.Witness {
	if isRow(s.First) {
		return s.First
	}
	return s.Second
}

// announces reports whether a row may describe a later change: they are passed common data, and
// the function waits for the change. A row that a helper stores only after a failure is a fallback.
func announces(row, change paths.Witness) bool {
	if change.Async() || cfg.OnErrorPath(row.Path[1:]) {
		return false
	}
	a, b := row.Node(), change.Node()
	return len(a.Origins) == 0 || len(b.Origins) == 0 || a.SharesOrigin(b)
}

// untracedHandle applies if the transactions of a row and a change could not be compared.
func untracedHandle(s candidate) verdict.Reason {
	if s.Category != maybeApart {
		return verdict.Reason{}
	}
	change := s.Other().ReportedFrame().Node
	return verdict.HandleUnresolved.With(change.Text).At(change.Pos.Start())
}

// repeatedJob applies if a redelivery repeats a change and the job that follows it. Nothing makes
// up for the other obligations.
func repeatedJob(s candidate) verdict.Reason {
	if s.Category != outsideTx {
		return verdict.Reason{}
	}
	return recovered(s)
}

// droppingCall returns the depth of the call on the way to row whose failure its function
// discards or only logs, or -1.
func (c *checker) droppingCall(row paths.Witness) int {
	if row.Leaf().Intercept != nil { // a failure of the generated outbox fails its unit
		return -1
	}
	// In PostgreSQL a failed statement aborts the transaction by itself. Other steps of a helper do not.
	abortsItself := c.prog.AbortsTxOnError(row.Leaf(), row.Effect)
	for i, at := range slices.Backward(row.Path) {
		if dropsError(at) && !abortsItself {
			return i
		}
		abortsItself = abortsItself && !at.Func.Any(func(n *ir.Node) bool { return n.ID < at.Node.ID && n.ErrEscapes && len(n.Effects) == 0 })
	}
	return -1
}

// dropsError reports whether a function carries on after any failure of the call.
func dropsError(at paths.Frame) bool {
	switch f, n := at.Func, at.Node; {
	case n.Kind != ir.NodeCall:
		return false
	case n.ErrIgnored:
		return true
	case n.ErrEscapes, len(cfg.RetryBlocks(f, n)) > 0, cfg.PropagatesOtherErrors(f, n):
		return false
	default:
		return cfg.ContinuesAfterError(f, n) || succeedsWithout(f, n)
	}
}
