package checkthenact

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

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
	f       *ir.Func
	checks  *guard.Checks
	claims  map[*ir.Node]bool
	inserts map[*ir.Node]bool
}

// checkClaims reports the claims in f that do not stop a duplicate.
func (c *checker) checkClaims(f *ir.Func) {
	r := claimRule{f: f, checks: c.checks, claims: map[*ir.Node]bool{}, inserts: map[*ir.Node]bool{}}
	for _, n := range f.Nodes {
		if n == nil || n.Kind != ir.NodeCall || len(n.Effects) != 1 {
			continue
		}
		switch e := &n.Effects[0]; {
		case e.Kind == catalog.Write && guard.IsClaimingInsert(e) && n.ResultsIgnored && c.isInboxInsert(f, n, e) && !readsAfter(f, n, e.Table):
			r.claims[n] = true
		case isPostgres(n) && e.Op == catalog.Insert && c.checks.TestsErrorKind(f, n):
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

// readsAfter reports whether f reads the table again after the claim.
func readsAfter(f *ir.Func, claim *ir.Node, table string) bool {
	return slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool {
		return n != nil && n.ID > claim.ID && slices.ContainsFunc(n.Effects, func(e ir.Effect) bool { return e.Kind == catalog.Read && e.Table == table })
	})
}

// isInboxInsert reports whether e only records that a message was processed.
func (c *checker) isInboxInsert(f *ir.Func, n *ir.Node, e *ir.Effect) bool {
	if c.p.IR.Catalog.InboxTable(e.Table) {
		return true
	}
	if !guard.InsertsOnlyKeys(e) {
		return false
	}
	// Creating a row after other writes, or one that the function then updates, is not a claim.
	return heuristic.InboxTable.Matches(e.Table) ||
		c.p.Handlers.Reaches(f.Symbol) && c.checks.CallUsesMessage(f, n) && !slices.ContainsFunc(f.Nodes, func(m *ir.Node) bool {
			return m != nil && m != n && (m.HasEffect(func(x *ir.Effect) bool { return x.Table == e.Table && x.Op == catalog.Update }) ||
				m.Kind == ir.NodeCall && m.Pos.Line < n.Pos.Line && summary.CallReaches(c.p.Summary, m, ir.Writes))
		})
}

// isPostgres reports whether n uses a PostgreSQL driver, where a failed statement
// aborts the transaction.
func isPostgres(n *ir.Node) bool {
	return n.Entry != nil && (strings.HasPrefix(n.Entry.Library, "pgx") || n.Entry.Library == "pgconn" || n.Entry.Library == "go-pg")
}

// onApplied handles an effect that succeeded.
func (r claimRule) onApplied(p *paths.Path, ev paths.Event) {
	if ev.Tx >= 0 && p.Txs[ev.Tx].Has(txAborted) {
		p.Pair(claimIgnored+"/aborted", ev.Tx, txAborted, true)
	}
	e := ev.Effect
	switch {
	case r.claims[ev.Node]:
		p.Set(resultIgnored)
	case e.Kind == catalog.Write && !e.IsAuxiliary() && isNonIdempotent(e), e.Kind == catalog.SideEffect:
		p.Pair(claimIgnored, -1, resultIgnored, true)
	}
}

// onFailed records a conflicting insert.
func (r claimRule) onFailed(p *paths.Path, ev paths.Event) {
	if ev.Tx >= 0 && r.inserts[ev.Node] && ev.Effect.Statement != nil && ev.Effect.Statement.Verb == sqltext.VerbInsert {
		p.SetTx(ev.Tx, txAborted)
	}
}

// afterCall treats a call of the next handler as an effect.
func (r claimRule) afterCall(p *paths.Path, n *ir.Node) {
	if guard.CallsNext(n) && !r.checks.HasEffectfulCallee(r.f, n) && !r.checks.IsEffectFreeCall(r.f, n) {
		p.Pair(claimIgnored, -1, resultIgnored, true)
	}
}

// Options implements [paths.Rule].
func (r claimRule) Options() paths.Options {
	return paths.Options{Watch: r.f}
}

// Handle implements [paths.Rule].
func (r claimRule) Handle(p *paths.Path, ev paths.Event) {
	switch ev.Kind {
	case paths.Applied:
		r.onApplied(p, ev)
	case paths.Failed:
		r.onFailed(p, ev)
	case paths.AfterCall:
		r.afterCall(p, ev.Node)
	}
}
