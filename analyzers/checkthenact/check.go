package checkthenact

import (
	"go/token"
	"maps"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/engine"
	"github.com/deliverylint/deliverylint/internal/finding"
	"github.com/deliverylint/deliverylint/internal/guard"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/paths"
	"github.com/deliverylint/deliverylint/internal/sqltext"
	"github.com/deliverylint/deliverylint/internal/valueflow"
)

// Check walks a whole program and returns what it finds in the target packages.
// Unless it is nil, capped is called with the functions that were given up on.
func Check(p *engine.Result, capped func(symbol string)) []finding.Finding {
	c := newChecker(p)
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
	for _, symbol := range slices.Sorted(maps.Keys(c.given)) {
		if capped != nil {
			capped(symbol)
		}
	}
	finding.Sort(c.out)
	return c.out
}

func newChecker(p *engine.Result) *checker {
	return &checker{p: p, d: guard.NewChecks(p.Program), prov: valueflow.NewTracer(p.Values), ways: guard.NewFinder(p.Program), given: map[string]bool{}, told: map[token.Position]bool{}}
}

type checker struct {
	p     *engine.Result
	d     *guard.Checks
	prov  *valueflow.Tracer
	ways  *guard.Finder
	given map[string]bool
	told  map[token.Position]bool
	out   []finding.Finding
}

// gate walks what handlers do behind one gate.
func (c *checker) gate(g *guard.Check) {
	if !g.Keyed || !single(c.rule(g).stores) || !c.records(g) || wards(g) {
		return
	}
	for _, root := range c.roots(g) {
		for _, t := range c.from(g, root) {
			c.report(tell(c.p, g, t.Candidate, t.category))
		}
	}
}

// from are the stories of a gate and one root.
func (c *checker) from(g *guard.Check, root string) []told {
	r := c.rule(g)
	for {
		w := paths.NewWalker(c.p.Program, r)
		out := c.best(g, w.WalkFunc(root), r.loose)
		for _, symbol := range w.Capped() {
			c.given[symbol] = true
		}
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
	return len(set) > 0 && len(set) <= 5 && !slices.ContainsFunc(set, func(col sqltext.Column) bool { return !marks(col.Name) })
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

// named: the store or the function that asks it says what it is for.
func named(g *guard.Check) bool {
	names := []string{g.Func.Package, g.Func.Name, g.Node.Text}
	for _, t := range slices.Concat(g.Lookups, g.Claims) {
		names = append(names, t.Names...)
	}
	return slices.ContainsFunc(names, func(n string) bool {
		n = strings.ReplaceAll(strings.ToLower(n), "_", "")
		for _, word := range []string{"idempot", "dedup", "inbox", "processedmessage", "processedevent"} {
			if strings.Contains(n, word) {
				return true
			}
		}
		return false
	})
}

// wards: by its names the gate keeps off who asks too often, or shows again what somebody
// else has signed. What it turns away is refused, and not taken for done.
func wards(g *guard.Check) bool {
	names := []string{g.Func.Name, g.Node.Text}
	for _, t := range slices.Concat(g.Lookups, g.Claims) {
		names = append(names, t.Names...)
	}
	return slices.ContainsFunc(names, func(n string) bool {
		n = strings.ReplaceAll(strings.ToLower(n), "_", "")
		return slices.ContainsFunc([]string{"nonce", "ratelimit", "limiter", "cooldown", "throttl", "captcha"}, func(w string) bool { return strings.Contains(n, w) })
	})
}

// best are the stories to tell: of one gate and root the first of a kind, and of
// records that come too late the last, which is the one that counts.
func (c *checker) best(g *guard.Check, stories []paths.Candidate, loose bool) []told {
	var out []told
	for i := range stories {
		t := told{&stories[i], c.category(g, &stories[i])}
		if t.category == "" || loose && t.Category != stateBefore || t.Category == stateBefore && (loose || meant(t.Candidate)) && !c.replaced(t.Candidate, stories) {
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

func (c *checker) report(f *finding.Finding) {
	if f != nil && !c.told[f.Pos] {
		c.told[f.Pos] = true
		c.out = append(c.out, *f)
	}
}

// category is what a story is told as, "" for nothing.
func (c *checker) category(g *guard.Check, s *paths.Candidate) string {
	store := slices.Concat(g.Lookups, g.Claims)[0]
	gone := c.touches(g, func(t *guard.Access) bool { return t.Op == ir.KeyDelete || t.Op == ir.KeyScript })
	later := c.touches(g, func(t *guard.Access) bool { return !t.External && t.Op == ir.KeySet })
	rec := s.Second
	if s.Category == markBefore || s.Category == stateBefore {
		rec = s.First
	}
	switch {
	case s.Category == stateAfter:
		return ""
	case s.Category == stateBefore:
		if c.shuts(g, s) {
			return markBefore
		}
		return ""
	case s.Category != checkOutside && !c.record(g, within(g, rec)),
		s.Category == markBefore && !c.dedicated(g), s.Category == recordOutside && !c.dedicated(g) && !ofEntity(g, s), s.Category == checkOutside && !c.flag(g),
		answers(g.Func) && !named(g):
		return ""
	case onlyAsks(acts(s)), s.Category != checkOutside && !c.alone(g), s.Category == recordOutside && guard.MailName(s.First).OK():
		return ""
	case store.Memory && gone:
		return "" // it keeps what is being handled
	case store.Memory:
		return volatile
	case s.Category == markBefore && (gone || later || lease(g, s)):
		return ""
	case s.Category == recordOutside && store.External && s.First.Effect != nil && stored(s.First.Effect) && s.Second.Effect == nil:
		return volatile
	}
	return s.Category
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
