package checkthenact

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// Run gives a verdict to every duplicate check, and reports claims whose result is ignored.
func Run(pass *check.Pass) {
	p := pass.Prog
	c := &checker{pass: pass, p: p, checks: guard.NewChecks(p.Program), guards: guard.NewFinder(p.Program)}
	for _, symbol := range p.IR.Order {
		f := p.IR.Funcs[symbol]
		if f.Test || f.Synthetic || !p.IR.Own[f.Package] {
			continue
		}
		c.checkClaims(f)
		for _, g := range c.checks.WithTentative(f) {
			if !g.Tentative || p.Handlers.Reaches(symbol) && !slices.Concat(g.Lookups, g.Claims)[0].Memory {
				c.analyzeCheck(&g)
			}
		}
	}
	c.checkRacyInserts()
	disregarded := pass.NewSearch(nil, func(at paths.Frame) verdict.Reason { return cmp.Or(disregardedWrite(at), pass.UnknownWrite(at)) })
	for _, at := range c.atomic {
		if !pass.Covers(at.Node) {
			why := cmp.Or(pass.LimitWithin(at.Func), pass.LimitBefore([]paths.Frame{at}), disregarded.Within(at.Func), verdict.AtomicCheck.Reason())
			pass.Add(check.Site{Kind: verdict.DuplicateCheck, At: at}, why)
		}
	}
	// A claim is not recognized as a check if all that it guards is disregarded.
	for at := range pass.Nodes() {
		if at.Node.HasEffect(guard.IsClaimingInsert) && p.Handlers.Reaches(at.Func.Symbol) && !pass.Covers(at.Node) {
			if why := disregarded.Within(at.Func); why.IsValid() {
				pass.Add(check.Site{Kind: verdict.DuplicateCheck, At: at}, why)
			}
		}
	}
}

// disregardedWrite returns a reason if a name keeps the walk from treating an update
// as an effect. An insert into such a table is usually the record of the message.
func disregardedWrite(at paths.Frame) verdict.Reason {
	for _, e := range at.Node.Effects {
		if e.Kind == catalog.Write && (e.Op == catalog.Update || e.Op == classify.OutboxMark) {
			return cmp.Or(e.Auxiliary.Match, heuristic.OutboxTable.Find(e.Table)).Reason(verdict.AuxiliaryName)
		}
	}
	return verdict.Reason{}
}

type checker struct {
	pass   *check.Pass
	p      *engine.Result
	checks *guard.Checks
	guards *guard.Finder
	// atomic holds the checks for which the walk found no candidate.
	atomic []paths.Frame
}

// analyzeCheck walks the code behind one check from each handler that reaches it. A lookup
// that is never recorded is not a duplicate check, and neither is one outside handlers
// unless it is recognizable on its own.
func (c *checker) analyzeCheck(g *guard.Check) {
	at := paths.Frame{Func: g.Func, Node: g.Node}
	var outcome verdict.Result
	single := isSingleStore(slices.Concat(g.Lookups, g.Claims)) || g.Keyed && c.narrowToRecord(g)
	switch limiter := heuristic.RateLimitName.Find(namesOf(g)...); {
	case !g.Keyed:
		if !c.p.Handlers.Reaches(g.Func.Symbol) || !c.isDedupe(g) {
			return
		}
		outcome.Add(verdict.ValueUnresolved.With("the key of the check"))
	case !single:
		if c.isDedupe(g) {
			outcome.Add(verdict.CheckPurpose.With("it reads several stores"))
		}
	case len(g.Claims) == 0 && !c.hasAccess(g, ir.KeySet, ir.KeySetIfAbsent, ir.KeyScript):
		return
	case limiter.OK():
		outcome.Add(limiter.Reason(verdict.RateLimitName))
	default:
		for roots := range c.rootGroups(g) {
			outcome.Add(verdict.AtomicCheck.Reason())
			for _, v := range c.walk(g, roots).violations(&outcome) {
				outcome.Add(verdict.Finding.Reason())
				c.report(g, v)
			}
		}
	}
	switch {
	case g.Tentative: // without a violation, it may be mere validation
	case outcome.Verdict == verdict.Safe:
		c.atomic = append(c.atomic, at)
	case outcome.Verdict == verdict.Unknown && c.handlesMessages(g):
		for _, why := range outcome.Reasons {
			c.pass.Add(check.Site{Kind: verdict.DuplicateCheck, At: at}, why)
		}
	}
}

// narrowToRecord drops the lookups of g in stores that its function never writes, and in
// a cache in front of the database. It reports whether one store remains.
func (c *checker) narrowToRecord(g *guard.Check) bool {
	if len(g.Claims) > 0 && !c.isDedupe(g) {
		return false // a call that reads some tables and fills another does the work itself
	}
	records := slices.DeleteFunc(append(c.otherAccesses(g), g.Claims...), func(x guard.Access) bool { return x.Op == ir.KeyGet || x.External })
	lookups := slices.DeleteFunc(slices.Clone(g.Lookups), func(x guard.Access) bool {
		return !slices.ContainsFunc(records, func(r guard.Access) bool { return r.SameStore(&x) })
	})
	if len(records) == 0 || !isSingleStore(slices.Concat(lookups, g.Claims)) || !c.p.Handlers.Reaches(g.Func.Symbol) {
		return false
	}
	g.Lookups, g.Tentative = lookups, g.Tentative || !c.isDedupe(g)
	return true
}

// isSingleStore reports whether all accesses are to one store.
func isSingleStore(ts []guard.Access) bool {
	return !slices.ContainsFunc(ts, func(t guard.Access) bool { return !t.SameStore(&ts[0]) })
}

// hasExternalClaim reports whether g is a claim such as SETNX.
func hasExternalClaim(g *guard.Check) bool {
	return slices.ContainsFunc(g.Claims, func(t guard.Access) bool { return t.Op == ir.KeySetIfAbsent && t.External && !t.Memory })
}

// isDedupe reports whether a declaration or a name says that g checks for duplicates.
func (c *checker) isDedupe(g *guard.Check) bool {
	return guard.IsDeclaredDedupe(g.Node) || slices.ContainsFunc(namesOf(g), c.p.IR.Catalog.InboxTable) ||
		heuristic.DedupeName.Find(append(namesOf(g), strings.Split(g.Func.Package, "/")...)...).OK()
}

// namesOf returns the names of the function, the call and the stores of g.
func namesOf(g *guard.Check) []string {
	names := []string{g.Func.Name, g.Node.Text}
	for _, t := range slices.Concat(g.Lookups, g.Claims) {
		names = append(names, t.Names...)
	}
	return names
}

// otherAccesses returns the accesses to the store of g in the rest of its function
// and in the enclosing ones.
func (c *checker) otherAccesses(g *guard.Check) []guard.Access {
	var out []guard.Access
	for f := g.Func; f != nil; f = c.p.IR.Funcs[f.Parent] {
		for _, n := range f.Nodes {
			if n != g.Node {
				out = append(out, c.checks.Accesses(f, n)...)
			}
		}
	}
	return slices.DeleteFunc(out, func(a guard.Access) bool { return !g.Uses(&a) })
}

// hasAccess reports whether one of the otherAccesses has one of ops.
func (c *checker) hasAccess(g *guard.Check, ops ...ir.KeyOp) bool {
	return slices.ContainsFunc(c.otherAccesses(g), func(a guard.Access) bool { return slices.Contains(ops, a.Op) })
}
