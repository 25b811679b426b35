package checkthenact

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/guard"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/paths"
	"github.com/deliverylint/deliverylint/internal/sqltext"
	"github.com/deliverylint/deliverylint/internal/verdict"
)

// What is remembered of claims whose answer is lost.
const (
	// unread: a claim succeeded, and nobody looks whether a row went in.
	unread paths.Bits = 1 << iota
	// violated: an insert met a row in this transaction.
	violated
)

// lost follows the inserts of one function: those of which nobody reads what they
// tell, and those that break their transaction.
type lost struct {
	f       *ir.Func
	d       *guard.Checks
	claims  map[*ir.Node]bool
	inserts map[*ir.Node]bool
}

// claims tells of claims whose answer is lost.
func (c *checker) claims(f *ir.Func) {
	r := lost{f: f, d: c.d, claims: map[*ir.Node]bool{}, inserts: map[*ir.Node]bool{}}
	for _, n := range f.Nodes {
		if n == nil || n.Kind != ir.NodeCall || len(n.Effects) != 1 {
			continue
		}
		switch e := &n.Effects[0]; {
		case e.Kind == catalog.Write && guard.IsClaimingInsert(e) && n.ResultsIgnored && c.dedupes(f, e) && !asksAfter(f, n, e.Table):
			r.claims[n] = true
		case postgres(n) && e.Op == catalog.Insert && c.d.TestsErrorKind(f, n):
			r.inserts[n] = true
		}
	}
	if len(r.claims)+len(r.inserts) == 0 {
		return
	}
	for _, s := range c.pass.NewWalker(r).WalkFunc(f.Symbol) {
		c.pass.Report(check.CandidateSite(verdict.DuplicateCheck, &s), tellClaim(&s))
	}
}

// asksAfter: the row is read again behind the claim, and tells what became of it.
func asksAfter(f *ir.Func, claim *ir.Node, table string) bool {
	return slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool {
		return n != nil && n.ID > claim.ID && slices.ContainsFunc(n.Effects, func(e ir.Effect) bool { return e.Kind == catalog.Read && e.Table == table })
	})
}

// dedupes reports whether the row of an insert does nothing but say that a message
// was handled: by its columns, and where no handler reaches it by its name too.
func (c *checker) dedupes(f *ir.Func, e *ir.Effect) bool {
	s := e.Statement
	if len(s.Set) == 0 || len(s.Set) > 5 || s.Partial {
		return false
	}
	for _, col := range s.Set {
		if !heuristic.InboxColumn.Matches(col.Name) {
			return false
		}
	}
	return heuristic.InboxTable.Matches(s.Table) || len(s.Set) <= 3 && c.p.Handlers.Reaches(f.Symbol) && c.d.DependsOnMessage(f, e.LineageOf(s.Set[0]))
}

// postgres: a failed statement aborts the transaction there.
func postgres(n *ir.Node) bool {
	return n.Entry != nil && (strings.HasPrefix(n.Entry.Library, "pgx") || n.Entry.Library == "pgconn" || n.Entry.Library == "go-pg")
}

// Apply runs one effect that succeeded.
func (r lost) Apply(p *paths.Path, ev paths.Event) {
	if ev.Tx >= 0 && p.Txs[ev.Tx].Has(violated) {
		p.Pair(claimIgnored+"/aborted", ev.Tx, violated, true)
	}
	e := ev.Effect
	switch {
	case r.claims[ev.Node]:
		p.Set(unread)
	case e.Kind == catalog.Write && !e.IsAuxiliary() && again(e), e.Kind == catalog.SideEffect:
		p.Pair(claimIgnored, -1, unread, true)
	}
}

// Failed remembers that an insert met a row.
func (r lost) Failed(p *paths.Path, ev paths.Event) {
	if ev.Tx >= 0 && r.inserts[ev.Node] && ev.Effect.Statement != nil && ev.Effect.Statement.Verb == sqltext.VerbInsert {
		p.SetTx(ev.Tx, violated)
	}
}

// After: a function that the caller gives is what it wants to have done once.
func (r lost) After(p *paths.Path, n *ir.Node) {
	if guard.CallsNext(n) && !r.d.HasEffectfulCallee(r.f, n) && !r.d.IsEffectFreeCall(r.f, n) {
		p.Pair(claimIgnored, -1, unread, true)
	}
}
