package checkthenact

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file reports the claims that fail within one function. Either the row count is not read, so
// that a duplicate goes on to the work:
//
//	db.Exec("INSERT INTO inbox ... ON CONFLICT DO NOTHING"); credit(account)
//
// or the code tolerates the conflict of a plain insert, and goes on to use the transaction that the
// conflict has aborted. No doubt excuses either.

// The bits of claimRule.
const (
	// resultIgnored means that a claim succeeded and its row count is not read.
	resultIgnored paths.Bits = 1 << iota
	// txAborted means that an insert conflicted in this transaction.
	txAborted
)

// claimRule is the state machine for the claims of one function whose result is
// ignored or whose conflict aborts the transaction.
type claimRule struct {
	f *ir.Func
	*checker
	claims  map[*ir.Node]bool
	inserts map[*ir.Node]bool
}

// checkClaims reports the claims in f that do not stop a duplicate.
func (c *checker) checkClaims(f *ir.Func) {
	r := claimRule{f: f, checker: c, claims: map[*ir.Node]bool{}, inserts: map[*ir.Node]bool{}}
	for n := range f.All() {
		if n.Kind != ir.NodeCall || len(n.Effects) != 1 {
			continue
		}
		switch e := &n.Effects[0]; {
		case c.checks.IsIgnoredClaim(f, n, e):
			r.claims[n] = true
		case n.Entry != nil && n.Entry.AbortsTxOnError() && e.Op == catalog.Insert && c.checks.TestsErrorKind(f, n) && !c.rowsStopConflict(f, n):
			r.inserts[n] = true
		}
	}
	if len(r.claims)+len(r.inserts) == 0 {
		return
	}
	for _, s := range c.pass.NewWalker(r).WalkFunc(f.Symbol) {
		c.pass.Report(check.CandidateSite(verdict.DuplicateCheck, &s), claimFinding(&s))
	}
}

// rowsStopConflict reports whether the rows of an insert repeat its error, and f then runs no further statement:
//
//	rows, err := tx.Query(ctx, insert); if errors.Is(err, context.Canceled) { return err }
//	id, err := pgx.CollectOneRow(rows, scan); if err != nil { return err }
func (c *checker) rowsStopConflict(f *ir.Func, insert *ir.Node) bool {
	if !insert.Mode().ErrorInRows {
		return false
	}
	after := c.p.Outcomes.After([]ir.Call{{Func: f, Node: insert}}, outcome.Conflicts)
	return !slices.ContainsFunc(f.CallSites(), func(at ir.Call) bool {
		isStatement := at.Node != insert && summary.CallReaches(c.p.Summary, at.Node, ir.Reads|ir.Writes|ir.WritesOutbox)
		return isStatement && after.Runs([]ir.Call{at}) != outcome.Never
	})
}

// Options implements [paths.Rule].
func (r claimRule) Options() paths.Options {
	return paths.Options{Watch: r.f}
}

// Handle implements [paths.Rule].
func (r claimRule) Handle(p *paths.Path, ev paths.Event) {
	switch ev.Kind {
	case paths.Applied:
		if ev.Tx >= 0 && p.Txs[ev.Tx].Has(txAborted) {
			p.Pair(claimIgnored+"/aborted", ev.Tx, txAborted, true)
		}
		e := ev.Effect
		switch {
		case r.claims[ev.Node]:
			p.Set(resultIgnored)
		case e.Kind == catalog.SideEffect, e.Kind == catalog.Write && !e.IsAuxiliary() && isNonIdempotent(e):
			p.Pair(claimIgnored, -1, resultIgnored, true)
		case e.Kind == catalog.Write && r.alwaysRepeats(ev): // such as a sum that Go code computes
			p.Pair(claimIgnored, -1, resultIgnored, true)
		}
	case paths.Failed:
		if s := ev.Effect.Statement; ev.Tx >= 0 && r.inserts[ev.Node] && s != nil && s.Verb == sqltext.VerbInsert {
			p.SetTx(ev.Tx, txAborted) // the insert has conflicted
		}
	case paths.AfterCall:
		if r.callsUnseenHandler(r.f, ev.Node) {
			p.Pair(claimIgnored, -1, resultIgnored, true)
		}
	}
}
