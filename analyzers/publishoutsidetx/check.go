package publishoutsidetx

import (
	"cmp"
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/finding"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
)

// Run gives a verdict to every publish and outbox write.
func Run(pass *check.Pass) {
	c := newChecker(pass)
	c.reportCandidates()
	c.addObservedSites()
	c.addUnanalyzedSites()
}

type checker struct {
	pass       *check.Pass
	prog       *engine.Result
	walker     *paths.Walker
	forwarders *recovery.Forwarders
	// candidates are the non-atomic pairs of a write and a publish. exemptions
	// holds, for each, the reason why it is not reported, if any.
	candidates []paths.Candidate
	exemptions []verdict.Reason
	// withoutOutbox holds the publishes in helpers that a violation reaches after
	// a write with no outbox row.
	withoutOutbox map[*ir.Node]verdict.Reason

	// Searches that confirm a safe verdict.
	reads, writes, inserts, callerTxs, unconfirmedOutboxes *check.Search
	hasRelay                                               func(*ir.Effect) bool
}

// newChecker walks the program and assesses the candidates.
func newChecker(pass *check.Pass) *checker {
	c := &checker{pass: pass, prog: pass.Prog, hasRelay: pass.Prog.Recovery.HasRelay}
	c.withoutOutbox = map[*ir.Node]verdict.Reason{}
	c.reads = pass.NewSearch(nil, readsRows)
	c.writes = pass.NewSearch(nil, c.possibleWrite)
	c.inserts = pass.NewSearch(nil, insertsRow)
	c.callerTxs = pass.NewSearch(c.callerTransaction, nil)
	c.unconfirmedOutboxes = pass.NewSearch(nil, c.unconfirmedOutbox)
	c.forwarders = c.prog.Recovery.Forwarders()
	c.walker, c.candidates = pass.WalkAll(rule{isSite: c.isSite, forwarders: c.forwarders})
	c.restoreTransactions()
	for i := range c.candidates {
		c.exemptions = append(c.exemptions, c.exemption(&c.candidates[i]))
	}
	return c
}

func (c *checker) reportCandidates() {
	var violations []paths.Candidate
	for i, s := range c.candidates {
		why := c.exemptions[i]
		if why.IsSafe() && why.Code != verdict.DeclaredDelivery {
			why = cmp.Or(c.pass.LimitBefore(s.Site().Path), why)
		}
		switch {
		case why.Code == verdict.UnrelatedWrite && s.Category == beforeWrite:
		// An unrelated write after a publish is normal. The publish is assessed on its own.
		case why.IsValid():
			c.pass.Add(publishSite(&s), why)
		case c.prog.IR.Own[s.ReportedFrame().Func.Package]:
			violations = append(violations, s)
			write := s.Other().ReportedFrame().Node
			for _, at := range c.otherPublishes(&s, len(s.Site().Path)-1) {
				c.withoutOutbox[at.Node] = verdict.UnrelatedWrite.With(write.Text).At(write.Pos.Start())
			}
		}
	}
	innermost := paths.Innermost(violations, c.candidates)
	inHelper := map[*ir.Node]*finding.Finding{}
	// A call has one finding: that of the first category in this order.
	for _, category := range []string{insideTx, outsideTx, afterCommit, dualWrite, beforeWrite} {
		var found []finding.Finding
		sites := map[token.Position]check.Site{}
		for _, s := range innermost {
			if s.Category == category {
				f := newFinding(&s)
				f.Publisher, f.Topic = c.destination(&s)
				f.Store = c.storeLibrary(&s)
				f.Flow = append(f.Flow, c.otherSteps(&s)...)
				at := s.Site().Path[s.Site().GoroutineDepth()]
				if inHelper[at.Node] == nil {
					first := at.Finding(Name, category)
					inHelper[at.Node] = &first
				}
				if at != s.ReportedFrame() {
					f.InHelper = inHelper[at.Node]
				}
				found, sites[f.Pos] = append(found, f), publishSite(&s)
			}
		}
		for _, f := range finding.Dedup(found) {
			c.pass.Report(sites[f.Pos], f)
		}
	}
}

func publishSite(s *paths.Candidate) check.Site {
	return check.Site{Kind: verdict.Publish, At: s.ReportedFrame(), Calls: s.Site().Path, Related: s.Other().Path}
}

// Apart holds the results that per-package drivers cannot compute themselves.
type Apart struct {
	// Mended maps each function whose lost messages are recovered to the tables that
	// pollers in other packages read. The list is empty for other kinds of recovery.
	Mended map[string][]string
	// Told holds the positions of the write and the publish of every violation.
	Told map[ir.Position]bool
}

// Judged summarizes the assessment that [Run] makes of a whole program.
func Judged(p *engine.Result) Apart {
	c := newChecker(check.NewPass(Name, p))
	out := Apart{map[string][]string{}, map[ir.Position]bool{}}
	violates := map[string]bool{}
	for i, s := range c.candidates {
		owner := p.IR.Outermost(s.Func)
		switch why := c.exemptions[i]; {
		case why.Code == verdict.Polled, why.Code == verdict.PollerUnresolved, why.Code == verdict.DeclaredPolled:
			out.Mended[owner.Symbol] = append(out.Mended[owner.Symbol], tablesPolledElsewhere(p, &s, owner.Package)...)
		case why.Code == verdict.Swept && out.Mended[owner.Symbol] == nil:
			out.Mended[owner.Symbol] = []string{}
		case !why.IsValid():
			violates[owner.Symbol] = true
			out.Told[s.First.ReportedFrame().Node.Pos] = true
			out.Told[s.Second.ReportedFrame().Node.Pos] = true
		}
	}
	for symbol, tables := range out.Mended {
		slices.Sort(tables)
		if out.Mended[symbol] = slices.Compact(tables); len(tables) == 0 && violates[symbol] {
			delete(out.Mended, symbol) // an annotation without tables would hide the violation
		}
	}
	return out
}

// tablesPolledElsewhere returns the written tables whose pollers are all outside pkg.
func tablesPolledElsewhere(p *engine.Result, s *paths.Candidate, pkg string) []string {
	var out []string
	for _, t := range s.Other().Effect.TableNames() {
		if in := p.Recovery.Pollers(t); len(in) > 0 && !slices.ContainsFunc(in, func(x recovery.Poller) bool { return x.Func.Package == pkg }) {
			out = append(out, t)
		}
	}
	return out
}
