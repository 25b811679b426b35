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
	"github.com/deliverylint/deliverylint/internal/lower"
	"github.com/deliverylint/deliverylint/internal/paths"
	"github.com/deliverylint/deliverylint/internal/sqltext"
	"github.com/deliverylint/deliverylint/internal/valueflow"
	"github.com/deliverylint/deliverylint/internal/verdict"
)

// Run gives a verdict to every duplicate check, and reports claims whose result is ignored.
func Run(pass *check.Pass) {
	p := pass.Prog
	c := &checker{pass: pass, p: p, checks: guard.NewChecks(p.Program), tracer: valueflow.NewTracer(p.Values), guards: guard.NewFinder(p.Program)}
	for _, symbol := range p.IR.Order {
		f := p.IR.Funcs[symbol]
		if f.Test || f.Synthetic || !p.IR.Own[f.Package] {
			continue
		}
		for _, g := range c.checks.In(f) {
			c.analyzeCheck(&g)
		}
		c.checkClaims(f)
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
		if e.Kind == catalog.Write && (e.Op == catalog.Update || e.Op == lower.OutboxMark) {
			return cmp.Or(e.Auxiliary.Match, heuristic.OutboxTable.Find(e.Table)).Reason(verdict.AuxiliaryName)
		}
	}
	return verdict.Reason{}
}

type checker struct {
	pass   *check.Pass
	p      *engine.Result
	checks *guard.Checks
	tracer *valueflow.Tracer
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
	switch limiter := heuristic.RateLimitName.Find(namesOf(g)...); {
	case !g.Keyed:
		if !c.p.Handlers.Reaches(g.Func.Symbol) || !hasDedupeName(g) {
			return
		}
		outcome.Add(verdict.ValueUnresolved.With("the key of the check"))
	case !isSingleStore(c.rule(g).stores):
		if hasDedupeName(g) {
			outcome.Add(verdict.CheckPurpose.With("it reads several stores"))
		}
	case !c.records(g):
		return
	case limiter.OK():
		outcome.Add(limiter.Reason(verdict.RateLimitName))
	default:
		for _, root := range c.roots(g) {
			outcome.Add(verdict.AtomicCheck.Reason())
			for _, v := range c.violationsFrom(g, root, &outcome) {
				outcome.Add(verdict.Finding.Reason())
				c.report(g, v)
			}
		}
	}
	switch {
	case outcome.Verdict == verdict.Safe:
		c.atomic = append(c.atomic, at)
	case outcome.Verdict == verdict.Unknown && c.handlesMessages(g):
		for _, why := range outcome.Reasons {
			c.pass.Add(check.Site{Kind: verdict.DuplicateCheck, At: at}, why)
		}
	}
}

// violationsFrom returns the violations behind g on the paths from root. It adds the reasons
// for the other candidates to outcome.
func (c *checker) violationsFrom(g *guard.Check, root string, outcome *verdict.Result) []violation {
	r := c.rule(g)
	for {
		out := c.selectViolations(g, c.pass.NewWalker(r).WalkFunc(root), r.assumePool, outcome)
		if r.assumePool || len(out) > 0 || g.Form != ir.TestsState && len(g.Claims) == 0 {
			return out
		}
		r.assumePool = true
	}
}

// records reports whether the function of g or its callees record the message.
func (c *checker) records(g *guard.Check) bool {
	if len(g.Claims) > 0 {
		return true
	}
	return c.hasAccess(g, func(t *guard.Access) bool {
		return t.Op == ir.KeySet || t.Op == ir.KeySetIfAbsent || t.Op == ir.KeyScript
	})
}

// isSingleStore reports whether all accesses are to one store.
func isSingleStore(ts []guard.Access) bool {
	return !slices.ContainsFunc(ts, func(t guard.Access) bool { return !t.SameStore(&ts[0]) })
}

// onlyRecords reports whether a call does nothing but record the checked key.
func (c *checker) onlyRecords(g *guard.Check, at paths.Frame) bool {
	f, n := at.Func, at.Node
	if n == nil || n == g.Node {
		return n != nil
	}
	stores, tells := c.rule(g), false
	for _, t := range c.checks.Accesses(f, n) {
		if t.Op == ir.KeyGet || t.Op == ir.KeyDelete {
			continue
		}
		if !stores.isDedupeStore(&t) {
			return false
		}
		tells = true
	}
	return tells && (f == g.Func && n.SharesOrigin(g.Node) || c.p.Handlers.Reaches(f.Symbol) && c.checks.CallUsesMessage(f, n))
}

// callInCheckFunc returns the call of w in the function of g or an enclosing one,
// or the zero Frame.
func callInCheckFunc(g *guard.Check, w paths.Witness) paths.Frame {
	for _, l := range slices.Backward(w.Path) {
		if l.Func == g.Func || strings.HasPrefix(g.Func.Symbol, l.Func.Symbol+"$") {
			return l
		}
	}
	return paths.Frame{}
}

// isDedicatedStore reports whether the store holds only processed messages: it is
// external, named for it, or has no data columns.
func (c *checker) isDedicatedStore(g *guard.Check) bool {
	if g.Claims != nil && g.Claims[0].External || g.Lookups != nil && g.Lookups[0].External || hasDedupeName(g) {
		return true
	}
	return c.hasAccess(g, insertsOnlyKeys) || slices.ContainsFunc(g.Claims, func(t guard.Access) bool { return insertsOnlyKeys(&t) })
}

// entityIsRecord reports whether a business row serves as the record of the
// message. It does if it is inserted independently of the effect's result, is a
// flag set after another write, or stores the result whose presence is checked.
func entityIsRecord(g *guard.Check, s *paths.Candidate) bool {
	act, rec := callInCheckFunc(g, s.First).Node, callInCheckFunc(g, s.Second).Node
	if act == nil || rec == nil {
		return false
	}
	if e := s.Second.Effect; e != nil && e.SetsConstants && s.First.Effect != nil && isDatabaseEffect(s.First.Effect) {
		return true
	}
	keeps := slices.Contains(rec.Origins, ir.Origin{Kind: 'c', Index: act.ID})
	if e := s.Second.Effect; e != nil && e.Statement != nil && e.Statement.Verb == sqltext.VerbInsert {
		return g.Form != ir.TestsState && !keeps
	}
	return g.Form == ir.TestsPresence && keeps
}

// insertsOnlyKeys reports whether the inserted row has only IDs and timestamps.
func insertsOnlyKeys(t *guard.Access) bool {
	if t.Effect == nil || t.Effect.Statement == nil || t.Effect.Statement.Verb != sqltext.VerbInsert {
		return false
	}
	set := t.Effect.Statement.Set
	return len(set) > 0 && len(set) <= 5 && !slices.ContainsFunc(set, func(col sqltext.Column) bool { return !heuristic.InboxColumn.Matches(col.Name) })
}

// returnsData reports whether f returns more than an error, so its lookup may be a
// cache.
func returnsData(f *ir.Func) bool {
	return slices.ContainsFunc(f.Results, func(t string) bool { return t != "error" })
}

// hasAccess reports whether the function of g makes another matching access to its
// store.
func (c *checker) hasAccess(g *guard.Check, is func(t *guard.Access) bool) bool {
	stores := c.rule(g)
	for f := g.Func; f != nil; f = c.p.IR.Funcs[f.Parent] { // the record may follow the closure
		for _, n := range f.Nodes {
			if n == nil || n == g.Node {
				continue
			}
			for _, t := range c.checks.Accesses(f, n) {
				if is(&t) && stores.isDedupeStore(&t) {
					return true
				}
			}
		}
	}
	return false
}

// hasExternalClaim reports whether g is a claim such as SETNX.
func hasExternalClaim(g *guard.Check) bool {
	return slices.ContainsFunc(g.Claims, func(t guard.Access) bool { return t.Op == ir.KeySetIfAbsent && t.External && !t.Memory })
}

// hasDedupeName reports whether a name suggests that g checks for duplicates.
func hasDedupeName(g *guard.Check) bool {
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

// selectViolations returns the first candidate of each category, except that the
// last late record is the one reported.
func (c *checker) selectViolations(g *guard.Check, candidates []paths.Candidate, loose bool, outcome *verdict.Result) []violation {
	var out []violation
	for i := range candidates {
		category, why := c.category(g, &candidates[i])
		t := violation{&candidates[i], category}
		if t.category == "" || loose && t.Category != stateBefore || t.Category == stateBefore && (loose || mayBeAtMostOnce(t.Candidate)) && !c.isIntermediateState(t.Candidate, candidates) {
			if !loose && t.Category != stateAfter {
				outcome.Add(cmp.Or(why, verdict.CheckPurpose.With("at-most-once processing may be intended")))
			}
			continue
		}
		at := slices.IndexFunc(out, func(o violation) bool { return o.category == t.category })
		switch {
		case at < 0:
			out = append(out, t)
		case t.category == recordOutside:
			out[at] = t
		}
	}
	return out
}

type violation struct {
	*paths.Candidate
	category string
}

// category returns the category under which s is reported, or "" and the reason.
func (c *checker) category(g *guard.Check, s *paths.Candidate) (string, verdict.Reason) {
	store := slices.Concat(g.Lookups, g.Claims)[0]
	gone := c.hasAccess(g, func(t *guard.Access) bool { return t.Op == ir.KeyDelete || t.Op == ir.KeyScript })
	later := c.hasAccess(g, func(t *guard.Access) bool { return !t.External && t.Op == ir.KeySet })
	rec := s.Second
	if s.Category == markBefore || s.Category == stateBefore {
		rec = s.First
	}
	switch {
	case s.Category == stateAfter:
		return "", verdict.Reason{}
	case s.Category == stateBefore:
		if c.blocksRedelivery(g, s) {
			return markBefore, verdict.Reason{}
		}
		return "", verdict.CheckPurpose.With("the state that is set may not block a redelivery")
	case s.Category != checkOutside && !c.onlyRecords(g, callInCheckFunc(g, rec)),
		s.Category == markBefore && !c.isDedicatedStore(g), s.Category == recordOutside && !c.isDedicatedStore(g) && !entityIsRecord(g, s), s.Category == checkOutside && !c.setsFlag(g),
		returnsData(g.Func) && !hasDedupeName(g):
		return "", verdict.CheckPurpose.With("the store may hold more than processed messages")
	case isIdempotentRequest(effectOf(s)), s.Category != checkOutside && !c.handlesMessages(g):
		return "", verdict.CheckPurpose.With("the effect may be idempotent")
	case s.Category == recordOutside && guard.MailName(s.First).OK():
		return "", guard.MailName(s.First).Reason(verdict.CheckPurpose)
	case store.Memory && gone:
		return "", verdict.CheckPurpose.With("the map appears to track messages in flight")
	case store.Memory:
		return volatile, verdict.Reason{}
	case s.Category == markBefore && (gone || later || isLease(g, s)):
		return "", verdict.CheckPurpose.With("the mark expires, or is removed or replaced")
	case s.Category == recordOutside && store.External && s.First.Effect != nil && isDatabaseEffect(s.First.Effect) && s.Second.Effect == nil:
		return volatile, verdict.Reason{}
	}
	return s.Category, verdict.Reason{}
}

// isIdempotentRequest reports whether w is an HTTP request with an idempotent
// method.
func isIdempotentRequest(w paths.Witness) bool {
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
