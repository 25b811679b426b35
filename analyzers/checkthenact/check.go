package checkthenact

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/engine"
	"github.com/deliverylint/deliverylint/internal/guard"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/paths"
	"github.com/deliverylint/deliverylint/internal/sqltext"
	"github.com/deliverylint/deliverylint/internal/valueflow"
	"github.com/deliverylint/deliverylint/internal/verdict"
)

// Run gives a verdict to every duplicate check, and reports claims whose result is ignored.
func Run(pass *check.Pass) {
	p := pass.Prog
	c := &checker{pass: pass, p: p, d: guard.NewChecks(p.Program), prov: valueflow.NewTracer(p.Values), ways: guard.NewFinder(p.Program)}
	for _, symbol := range p.IR.Order {
		f := p.IR.Funcs[symbol]
		if f.Test || f.Synthetic || !p.IR.Own[f.Package] {
			continue
		}
		for _, g := range c.d.In(f) {
			c.gate(&g)
		}
		c.claims(f)
	}
	c.twins()
	for _, at := range c.atomic {
		if !pass.Covers(at.Node) {
			why := cmp.Or(pass.LimitWithin(at.Func), pass.LimitBefore([]paths.Frame{at}), verdict.AtomicCheck.Reason())
			pass.Add(check.Site{Kind: verdict.DuplicateCheck, At: at}, why)
		}
	}
}

type checker struct {
	pass *check.Pass
	p    *engine.Result
	d    *guard.Checks
	prov *valueflow.Tracer
	ways *guard.Finder
	// atomic holds the checks for which the walk found no candidate.
	atomic []paths.Frame
}

// gate walks the code behind one check from each handler that reaches it. A lookup
// that is never recorded is not a duplicate check, and neither is one outside handlers
// unless it is recognizable on its own.
func (c *checker) gate(g *guard.Check) {
	at := paths.Frame{Func: g.Func, Node: g.Node}
	var outcome verdict.Result
	switch limiter := heuristic.RateLimitName.Find(namesOf(g)...); {
	case !g.Keyed:
		if !c.p.Handlers.Reaches(g.Func.Symbol) || !named(g) {
			return
		}
		outcome.Add(verdict.ValueUnresolved.With("the key of the check"))
	case !single(c.rule(g).stores):
		outcome.Add(verdict.CheckPurpose.With("it reads several stores"))
	case !c.records(g):
		return
	case limiter.OK():
		outcome.Add(limiter.Reason(verdict.RateLimitName))
	default:
		for _, root := range c.roots(g) {
			outcome.Add(verdict.AtomicCheck.Reason())
			for _, v := range c.from(g, root, &outcome) {
				outcome.Add(verdict.Finding.Reason())
				c.report(g, v)
			}
		}
	}
	switch {
	case outcome.Verdict == verdict.Safe:
		c.atomic = append(c.atomic, at)
	case outcome.Verdict == verdict.Unknown && c.alone(g):
		for _, why := range outcome.Reasons {
			c.pass.Add(check.Site{Kind: verdict.DuplicateCheck, At: at}, why)
		}
	}
}

// from returns the violations behind g on the paths from root. It adds the reasons
// for the other candidates to outcome.
func (c *checker) from(g *guard.Check, root string, outcome *verdict.Result) []told {
	r := c.rule(g)
	for {
		out := c.best(g, c.pass.NewWalker(r).WalkFunc(root), r.loose, outcome)
		if r.loose || len(out) > 0 || g.Form != ir.TestsState && len(g.Claims) == 0 {
			return out
		}
		r.loose = true
	}
}

// records reports whether the function of a gate, or what it calls, tells the store
// of the delivery.
func (c *checker) records(g *guard.Check) bool {
	if len(g.Claims) > 0 {
		return true
	}
	return c.touches(g, func(t *guard.Access) bool {
		return t.Op == ir.KeySet || t.Op == ir.KeySetIfAbsent || t.Op == ir.KeyScript
	})
}

// single reports whether all touches are of one store: what asks about many things is
// no dedupe.
func single(ts []guard.Access) bool {
	return !slices.ContainsFunc(ts, func(t guard.Access) bool { return !t.SameStore(&ts[0]) })
}

// record reports whether a call in the function of a gate does nothing but tell its
// store of what the gate has asked about.
func (c *checker) record(g *guard.Check, at paths.Frame) bool {
	f, n := at.Func, at.Node
	if n == nil || n == g.Node {
		return n != nil
	}
	stores, tells := c.rule(g), false
	for _, t := range c.d.Accesses(f, n) {
		if t.Op == ir.KeyGet || t.Op == ir.KeyDelete {
			continue
		}
		if !stores.same(&t) {
			return false
		}
		tells = true
	}
	return tells && (f == g.Func && n.SharesOrigin(g.Node) || c.p.Handlers.Reaches(f.Symbol) && c.d.CallUsesMessage(f, n))
}

// within is the call of a witness in the function of a gate, or in one that it is a
// literal of; its node is nil if it is beside them.
func within(g *guard.Check, w paths.Witness) paths.Frame {
	for _, l := range slices.Backward(w.Path) {
		if l.Func == g.Func || strings.HasPrefix(g.Func.Symbol, l.Func.Symbol+"$") {
			return l
		}
	}
	return paths.Frame{}
}

// dedicated: the store is for nothing else than to tell what was handled: it is no
// database, its name says so, or its rows say nothing else.
func (c *checker) dedicated(g *guard.Check) bool {
	if g.Claims != nil && g.Claims[0].External || g.Lookups != nil && g.Lookups[0].External || named(g) {
		return true
	}
	return c.touches(g, bare) || slices.ContainsFunc(g.Claims, func(t guard.Access) bool { return bare(&t) })
}

// ofEntity: the record is in a row that is more than a record. It is one all the same
// where it is inserted, and not to keep what the effect has made, where it sets a flag
// beside another change of the database, or where it keeps what the effect has made and
// the gate asks whether that is there.
func ofEntity(g *guard.Check, s *paths.Candidate) bool {
	act, rec := within(g, s.First).Node, within(g, s.Second).Node
	if act == nil || rec == nil {
		return false
	}
	if e := s.Second.Effect; e != nil && e.SetsConstants && s.First.Effect != nil && stored(s.First.Effect) {
		return true
	}
	keeps := slices.Contains(rec.Origins, ir.Origin{Kind: 'c', Index: act.ID})
	if e := s.Second.Effect; e != nil && e.Statement != nil && e.Statement.Verb == sqltext.VerbInsert {
		return g.Form != ir.TestsState && !keeps
	}
	return g.Form == ir.TestsPresence && keeps
}

// bare: the row that is inserted has ids and times alone.
func bare(t *guard.Access) bool {
	if t.Effect == nil || t.Effect.Statement == nil || t.Effect.Statement.Verb != sqltext.VerbInsert {
		return false
	}
	set := t.Effect.Statement.Set
	return len(set) > 0 && len(set) <= 5 && !slices.ContainsFunc(set, func(col sqltext.Column) bool { return !heuristic.InboxColumn.Matches(col.Name) })
}

// answers: the function returns more than an error, so that what it looked up may be
// what it is for.
func answers(f *ir.Func) bool {
	return slices.ContainsFunc(f.Results, func(t string) bool { return t != "error" })
}

// touches reports whether the function of a gate does something to its store, beside
// what the gate itself does.
func (c *checker) touches(g *guard.Check, is func(t *guard.Access) bool) bool {
	stores := c.rule(g)
	for f := g.Func; f != nil; f = c.p.IR.Funcs[f.Parent] { // a literal's record may follow it
		for _, n := range f.Nodes {
			if n == nil || n == g.Node {
				continue
			}
			for _, t := range c.d.Accesses(f, n) {
				if is(&t) && stores.same(&t) {
					return true
				}
			}
		}
	}
	return false
}

// claimsOutside: SETNX is for nothing else.
func claimsOutside(g *guard.Check) bool {
	return slices.ContainsFunc(g.Claims, func(t guard.Access) bool { return t.Op == ir.KeySetIfAbsent && t.External && !t.Memory })
}

// named reports whether a name suggests that g checks for duplicates.
func named(g *guard.Check) bool {
	return heuristic.DuplicateCheckName.Find(append(namesOf(g), g.Func.Package)...).OK()
}

// namesOf returns the names of the function, the call and the stores of g.
func namesOf(g *guard.Check) []string {
	names := []string{g.Func.Name, g.Node.Text}
	for _, t := range slices.Concat(g.Lookups, g.Claims) {
		names = append(names, t.Names...)
	}
	return names
}

// best are the stories to tell: of one gate and root the first of a kind, and of
// records that come too late the last, which is the one that counts.
func (c *checker) best(g *guard.Check, stories []paths.Candidate, loose bool, outcome *verdict.Result) []told {
	var out []told
	for i := range stories {
		category, why := c.category(g, &stories[i])
		t := told{&stories[i], category}
		if t.category == "" || loose && t.Category != stateBefore || t.Category == stateBefore && (loose || meant(t.Candidate)) && !c.replaced(t.Candidate, stories) {
			if !loose && t.Category != stateAfter {
				outcome.Add(cmp.Or(why, verdict.CheckPurpose.With("at-most-once processing may be intended")))
			}
			continue
		}
		at := slices.IndexFunc(out, func(o told) bool { return o.category == t.category })
		switch {
		case at < 0:
			out = append(out, t)
		case t.category == recordOutside:
			out[at] = t
		}
	}
	return out
}

type told struct {
	*paths.Candidate
	category string
}

// category returns the category under which s is reported, or "" and the reason.
func (c *checker) category(g *guard.Check, s *paths.Candidate) (string, verdict.Reason) {
	store := slices.Concat(g.Lookups, g.Claims)[0]
	gone := c.touches(g, func(t *guard.Access) bool { return t.Op == ir.KeyDelete || t.Op == ir.KeyScript })
	later := c.touches(g, func(t *guard.Access) bool { return !t.External && t.Op == ir.KeySet })
	rec := s.Second
	if s.Category == markBefore || s.Category == stateBefore {
		rec = s.First
	}
	switch {
	case s.Category == stateAfter:
		return "", verdict.Reason{}
	case s.Category == stateBefore:
		if c.shuts(g, s) {
			return markBefore, verdict.Reason{}
		}
		return "", verdict.CheckPurpose.With("the state that is set may not block a redelivery")
	case s.Category != checkOutside && !c.record(g, within(g, rec)),
		s.Category == markBefore && !c.dedicated(g), s.Category == recordOutside && !c.dedicated(g) && !ofEntity(g, s), s.Category == checkOutside && !c.flag(g),
		answers(g.Func) && !named(g):
		return "", verdict.CheckPurpose.With("the store may hold more than processed messages")
	case onlyAsks(acts(s)), s.Category != checkOutside && !c.alone(g):
		return "", verdict.CheckPurpose.With("the effect may be idempotent")
	case s.Category == recordOutside && guard.MailName(s.First).OK():
		return "", guard.MailName(s.First).Reason(verdict.CheckPurpose)
	case store.Memory && gone:
		return "", verdict.CheckPurpose.With("the map appears to track messages in flight")
	case store.Memory:
		return volatile, verdict.Reason{}
	case s.Category == markBefore && (gone || later || lease(g, s)):
		return "", verdict.CheckPurpose.With("the mark expires, or is removed or replaced")
	case s.Category == recordOutside && store.External && s.First.Effect != nil && stored(s.First.Effect) && s.Second.Effect == nil:
		return volatile, verdict.Reason{}
	}
	return s.Category, verdict.Reason{}
}

// onlyAsks: what looks like an effect is an HTTP request that changes nothing, or that
// changes it to the same a second time.
func onlyAsks(w paths.Witness) bool {
	if w.Effect == nil || w.Effect.Kind != catalog.SideEffect {
		return false
	}
	for _, l := range slices.Backward(w.Path) {
		if l.Node.HTTPMethod != "" {
			return l.Node.HTTPMethod != "POST" && l.Node.HTTPMethod != "PATCH"
		}
	}
	return false
}
