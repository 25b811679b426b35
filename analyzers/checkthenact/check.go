package checkthenact

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// Run gives a verdict to every duplicate check. It reports a check if a crash or a
// concurrent delivery can come between the check, the effect and the record of the
// message. It also reports claims that do not stop a duplicate.
func Run(pass *check.Pass) {
	p := pass.Prog
	c := &checker{pass: pass, p: p, checks: guard.NewChecks(p.Program), guards: guard.NewFinder(p.Program), reported: map[*ir.Func]bool{}, excused: map[*ir.Node]bool{}}
	for _, symbol := range p.IR.Order {
		f := p.IR.Funcs[symbol]
		if f.Test || f.Synthetic || !p.IR.Own[f.Package] {
			continue
		}
		c.checkClaims(f)
		for _, g := range c.checks.WithTentative(f) {
			if c.isDuplicateCheck(&g) {
				c.analyzeCheck(&g)
			}
		}
	}
	c.checkRacyWrites()
	c.addRemainingSites()
}

type checker struct {
	pass   *check.Pass
	p      *engine.Result
	checks *guard.Checks
	guards *guard.Finder
	// atomic holds the checks for which the walk found no candidate.
	atomic []paths.Frame
	// reported holds the functions with a check that has a finding.
	reported map[*ir.Func]bool
	// excused holds the checks that are not for duplicates, or may be atomic, according to the walk.
	excused map[*ir.Node]bool
}

// isDuplicateCheck reports whether g may filter duplicate messages. It narrows g to the
// store that records them.
func (c *checker) isDuplicateCheck(g *guard.Check) bool {
	inHandler := c.p.Handlers.Reaches(g.Func.Symbol)
	accesses := slices.Concat(g.Lookups, g.Claims)
	switch {
	case g.Tentative && (!inHandler || accesses[0].Memory): // it is probably validation
		return false
	case !g.Keyed:
		return inHandler && c.isDedupe(g)
	case !isSingleStore(accesses) && !c.narrowToRecord(g):
		return c.isDedupe(g)
	}
	// A lookup of something that is never recorded cannot detect a duplicate.
	return len(g.Claims) > 0 || c.hasAccess(g, ir.KeySet, ir.KeySetIfAbsent, ir.KeyScript)
}

// analyzeCheck walks the code behind one check from each handler that reaches it; rule.go
// has the state machine. It reports the candidates that no case in doubts.go explains.
func (c *checker) analyzeCheck(g *guard.Check) {
	var outcome verdict.Result
	if why := verdict.FirstCase(g, untracedKey, severalStores, rateLimiter); why.IsValid() {
		outcome.Add(why)
	} else {
		for roots := range c.rootGroups(g) {
			outcome.Add(verdict.AtomicCheck.Reason())
			for _, v := range c.walk(g, roots).violations(&outcome) {
				outcome.Add(verdict.Finding.Reason())
				c.report(g, v)
				c.reported[g.Func] = true
			}
		}
	}
	c.excused[g.Node] = slices.ContainsFunc(outcome.Reasons, func(why verdict.Reason) bool { return c.excusesRace(g, why) })
	switch at := (paths.Frame{Func: g.Func, Node: g.Node}); {
	case g.Tentative: // without a violation, it may be mere validation
	case outcome.Verdict == verdict.Safe:
		c.atomic = append(c.atomic, at)
	case outcome.Verdict == verdict.Unknown && c.handlesMessages(g):
		for _, why := range outcome.Reasons {
			c.pass.Add(check.Site{Kind: verdict.DuplicateCheck, At: at}, why)
		}
	}
}

// excusesRace reports whether the walk's reason not to report a check holds whatever the
// effect behind it is. The other reasons assume that the effect is harmless.
func (c *checker) excusesRace(g *guard.Check, why verdict.Reason) bool {
	switch why.Code {
	case verdict.AtomicCheck: // the walk assumes that a unique key rejects the second record
		return !slices.ContainsFunc(g.Lookups, func(x guard.Access) bool { return x.Effect != nil && c.p.Store.Schema().Table(x.Effect.Table) != nil })
	case verdict.CallerTransaction, verdict.RateLimitName, verdict.ValueUnresolved:
		return true
	}
	return false
}

// doubt returns a reason not to report s, if there is one. ok is false if s only serves
// as evidence about other candidates.
func (a *assessment) doubt(s *paths.Candidate) (why verdict.Reason, ok bool) {
	switch s.Category {
	case markBefore:
		return verdict.FirstCase(s, a.doubtPurpose, a.doubtMark), true
	case recordOutside:
		return verdict.FirstCase(s, a.doubtPurpose, repeatedMail, a.mixedStore, a.checkedEffect), true
	case stateBefore:
		return verdict.FirstCase(s, a.resumableState, a.doubtFinalState), true
	case soleGuard:
		// If the mark stops a redelivery, the write can be lost, and otherwise it can be
		// repeated. missinginbox reports the latter where the mark is known not to stop it.
		return verdict.FirstCase(s, a.doubtPurpose, a.markMayBeLock, a.passableState, a.resumableInsert, auditLog, a.checkedEffect), true
	case checkOutside, racyUpdate:
		return verdict.FirstCase(s, a.hiddenTransaction, a.harmlessRace, a.serializedDeliveries), true
	}
	return verdict.Reason{}, false
}

// doubtPurpose applies the cases in which the check and record may not deduplicate the
// effect of s outside its transaction.
func (a *assessment) doubtPurpose(s *paths.Candidate) verdict.Reason {
	return verdict.FirstCase(s, a.hiddenTransaction, a.recordOfOtherKey, a.cacheLookup, a.idempotentEffect, a.inFlightMap)
}

// doubtMark applies the cases in which a crash after the record may not lose the effect.
func (a *assessment) doubtMark(s *paths.Candidate) verdict.Reason {
	if a.store.Memory { // it is reported as a volatile store, whatever the mark means
		return verdict.Reason{}
	}
	return verdict.FirstCase(s, a.laterRecord, a.businessRow, a.releasedMark, a.expiringMark, a.resumableRecord)
}

// doubtFinalState applies the cases for a state that the handler does not replace later.
func (a *assessment) doubtFinalState(s *paths.Candidate) verdict.Reason {
	if a.isIntermediate(s.First) { // two updates would be pointless within one transaction
		return verdict.Reason{}
	}
	return verdict.FirstCase(s, a.hiddenTransaction, intendedAtMostOnce)
}

// addRemainingSites gives a verdict to the checks without a candidate. They are safe
// unless the walk left something out.
func (c *checker) addRemainingSites() {
	pass := c.pass
	disregarded := pass.NewSearch(nil, func(at paths.Frame) verdict.Reason {
		return cmp.Or(verdict.FirstCase(at, disregardedWrite), pass.UnknownWrite(at))
	})
	for _, at := range c.atomic {
		if !pass.Covers(at.Node) {
			why := cmp.Or(pass.LimitWithin(at.Func), pass.LimitBefore([]paths.Frame{at}), disregarded.Within(at.Func), verdict.AtomicCheck.Reason())
			pass.Add(check.Site{Kind: verdict.DuplicateCheck, At: at}, why)
		}
	}
	// A claim is not recognized as a check if all that it guards is disregarded.
	for at := range pass.Nodes() {
		if at.Node.HasEffect(guard.IsClaimingInsert) && c.p.Handlers.Reaches(at.Func.Symbol) && !pass.Covers(at.Node) {
			if why := disregarded.Within(at.Func); why.IsValid() {
				pass.Add(check.Site{Kind: verdict.DuplicateCheck, At: at}, why)
			}
		}
	}
}
