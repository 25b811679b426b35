// Package match finds the sites of one revision in another, by what they do rather than by
// their names and positions.
package match

import (
	"cmp"
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// A Site is a result with its counterpart in the other revision.
type Site struct {
	*verdict.Result
	index int
	isOld bool
	// Home is the qualified name of the declared function that contains the site.
	Home string
	// objects are the known tables and topics.
	objects []string
	// unnamed reports whether an entry point of the site is a closure, or is missing from the other revision.
	unnamed bool
	// vacated reports whether its entry points do not make its writes there.
	vacated bool
	// orphaned reports whether its own function is missing there.
	orphaned bool
	Other    *Site
	// Twin is a finding that reports the same bug there, under another rule or at another call.
	Twin *Site
}

// newSites describes the sites of the revision with the inventory own.
func newSites(list []verdict.Result, own, other Inventory) []*Site {
	sites := make([]*Site, len(list))
	for i := range list {
		r := &list[i]
		s := &Site{Result: r, index: i, Home: Function(r.Package, r.Function)}
		for _, o := range withObjects(r.Footprint.Operations) {
			s.objects = append(s.objects, o.Object)
		}
		entries := r.Footprint.Entries
		s.unnamed = slices.ContainsFunc(entries, other.mayRename)
		s.vacated = own.WritesFrom(entries, s) && !other.WritesFrom(entries, s)
		s.orphaned = !other.Has(s.Home)
		sites[i] = s
	}
	return sites
}

// Function returns the name that a footprint has for a function or one of its closures.
func Function(pkg, name string) string { return pkg + "." + ir.DeclaredName(name) }

func (s *Site) IsFinding() bool { return s.Verdict == verdict.Unsafe && !s.Suppressed }

// A test compares a site of the old revision with one of the new.
type test func(old, now *Site) bool

// A round pairs the remaining sites of one group that pass all its tests.
type round struct {
	groupOf func(*Site) group
	tests   []test
}

type group struct{ rule, function string }

func inFunction(s *Site) group { return group{s.Rule, s.Home} }
func anywhere(s *Site) group   { return group{rule: s.Rule} }

// rounds go from the strongest evidence to the weakest. Each site is paired once, so the
// second copy of a finding remains without a counterpart.
var rounds = []round{
	// The call is untouched. Of two like calls that span several lines, a diff may keep the first line of either.
	{inFunction, []test{sameVerdict, sameWords, sameLine, sameOperations}},
	{inFunction, []test{sameVerdict, sameWords, sameEffects}},
	// The line is untouched.
	{inFunction, []test{sameVerdict, sameCall, sameLine, sameOperations}},
	// The call is untouched, and a setting accepts it now. A like call that is added must not take its place.
	{inFunction, []test{isAccepted, sameWords, sameLine}},
	// The function was edited, or a variable or callee renamed.
	{inFunction, []test{sameVerdict, sameCall, sameEffects}},
	{inFunction, []test{sameVerdict, sameEffects}},
	// The call was broken in place, which the repair of a similar one must not excuse.
	{inFunction, []test{wasSafe, sameCall, sameEffects, hasObjects}},
	// The statement has other columns. If it was repaired, a bug in another column is not the old one.
	{inFunction, []test{sameVerdict, sameOperations, sharesColumn}},
	{inFunction, []test{isRepair, sameOperations, sharesColumn}},
	{inFunction, []test{sameVerdict, sameOperations}},
	// The line is untouched, and only its callees do something else.
	{inFunction, []test{sameBug, sameCall, sameLine}},
	// The function has moved to another package.
	{anywhere, []test{sameBug, bothOrphaned, sameName, sameCall, sameLine}},
	// The function was split above the line.
	{anywhere, []test{sameVerdict, sameEffects, SameFlow, sameLine}},
	// The code was extracted, inlined or moved.
	{anywhere, []test{sameVerdict, sameEffects, SameFlow}},
	// Its entry point was renamed or moved.
	{anywhere, []test{sameVerdict, sameEffects, bothUnnamed}},
	{anywhere, []test{sameVerdict, sameOperations, SameFlow}},
	{anywhere, []test{sameVerdict, sameOperations, bothUnnamed, sameCall}},
	// The work has gone to another entry point, as when a handler is split.
	{anywhere, []test{sameVerdict, sameEffects, bothVacated}},
	// The bug has another category, as after a partial repair.
	{inFunction, []test{sameBug, sameCall, sameOperations}},
	// The verdict has changed.
	{inFunction, []test{sameCall, sameOperations, hasObjects}},
	// The site does more or less than it did, or its table or topic can no longer be read.
	{anywhere, []test{sameVerdict, SameFlow, mayShareObject}},
	// The table or topic was renamed.
	{inFunction, []test{sameVerdict, sameCall}},
	// The table was renamed, and the call extracted or inlined.
	{anywhere, []test{sameVerdict, sameCall, SameCode, bothVacated}},
	// The function has a new name, and also does more or less than it did.
	{anywhere, []test{sameBug, bothOrphaned, sameCall, sameLine}},
	{anywhere, []test{sameBug, bothOrphaned, sameCall, SharesObject}},
	// The bug has another category, and is reported at another call.
	{anywhere, []test{sameBug, SameCode, mayShareObject}},
	// Both the code and its verdict have changed.
	{anywhere, []test{sameKind, SameFlow, SharesObject}},
	{anywhere, []test{sameKind, sameOperations, hasObjects, bothUnnamed}},
	{inFunction, []test{sameCall, mayShareObject}},
}

func sameVerdict(old, now *Site) bool {
	return old.Verdict == now.Verdict && old.Category == now.Category && old.Suppressed == now.Suppressed
}

// sameBug reports whether two sites of one rule are findings with the same harm.
func sameBug(old, now *Site) bool {
	switch old.Rule {
	case rulename.Requirements, rulename.OutboxRelay, finding.DirectiveRule: // their categories are unrelated
		return old.IsFinding() && sameVerdict(old, now)
	}
	return old.IsFinding() && now.IsFinding() && !failsInNewWay(old, now)
}

// failsInNewWay reports whether the finding now has a failure that old could not have. A partial
// repair that adds one is a new bug.
func failsInNewWay(old, now *Site) bool {
	switch {
	case now.acksFirst() && now.Rule == old.Rule: // a crash loses the message too
		return !old.acksFirst()
	case now.publishesFirst() && now.Rule == old.Rule: // the event may describe a change that is never stored
		return !old.publishesFirst()
	case now.Category == category.OutboxUncommitted: // the change is lost, and not only its event
		return old.Category != category.OutboxUncommitted
	case now.Category == category.MarkBeforeEffect: // the message may be lost, and not only applied twice
		return old.Category != category.MarkBeforeEffect && old.Category != category.VolatileStore
	}
	return false
}

// publishesFirst reports whether s may send an event before its change is durable.
func (s *Site) publishesFirst() bool {
	return s.Category == category.InsideTx || s.Category == category.BeforeWrite
}

// acksFirst reports whether s may acknowledge unfinished work, so that even a crash loses the message.
func (s *Site) acksFirst() bool {
	return s.Category == category.AutoAck || s.Category == category.BeforeEffect || s.Category == category.OutOfOrder
}

func sameLine(old, now *Site) bool { return now.IsOnLine(old.Site) }

func (s *Site) IsOnLine(pos token.Position) bool {
	return s.Site.Filename == pos.Filename && s.Site.Line == pos.Line
}

func sameEffects(old, now *Site) bool {
	return slices.Equal(old.Footprint.Effects, now.Footprint.Effects)
}

func sameWords(old, now *Site) bool {
	return len(old.Footprint.Words) > 0 && slices.Equal(old.Footprint.Words, now.Footprint.Words)
}

// distance counts the words that only one of the calls has.
func distance(old, now *Site) int {
	was, is := old.Footprint.Words, now.Footprint.Words
	return len(was) + len(is) - 2*slicex.Count(was, func(word string) bool { return slices.Contains(is, word) })
}

func sameCall(old, now *Site) bool { return old.Callee == now.Callee }
func sameName(old, now *Site) bool { return old.Function == now.Function }
func sameKind(old, now *Site) bool { return old.Kind == now.Kind }
func sameOperations(old, now *Site) bool {
	return slices.Equal(old.Footprint.Operations, now.Footprint.Operations)
}
func SharesObject(old, now *Site) bool {
	return slices.ContainsFunc(old.objects, now.hasObject)
}

func (s *Site) hasObject(name string) bool {
	return slices.ContainsFunc(s.objects, func(own string) bool { return own == name || s.Kind != verdict.Publish && sameTable(own, name) })
}

func bothUnnamed(old, now *Site) bool  { return old.unnamed && now.unnamed }
func bothVacated(old, now *Site) bool  { return old.vacated && now.vacated }
func bothOrphaned(old, now *Site) bool { return old.orphaned && now.orphaned }
func wasSafe(old, _ *Site) bool        { return old.Verdict == verdict.Safe }
func hasObjects(old, _ *Site) bool     { return len(old.objects) > 0 }

// isAccepted reports whether a finding is gone because of a comment, setting or answer.
func isAccepted(old, now *Site) bool {
	isDeclared := func(why verdict.Reason) bool { return why.IsSafe() && why.Code.Basis() == verdict.Annotation }
	return old.IsFinding() && (now.Suppressed || slices.ContainsFunc(now.Reasons, isDeclared))
}

func isRepair(old, now *Site) bool { return old.IsFinding() && now.Verdict == verdict.Safe }
func sharesColumn(old, now *Site) bool {
	return slices.ContainsFunc(old.Footprint.Columns, func(was string) bool { // one may be the field of a row type
		return slices.ContainsFunc(now.Footprint.Columns, func(is string) bool { return catalog.SameName(was, is) })
	})
}
func mayShareObject(old, now *Site) bool {
	return len(old.objects) == 0 || len(now.objects) == 0 || SharesObject(old, now)
}

// SameFlow reports whether the sites run for the same message or request.
func SameFlow(old, now *Site) bool {
	return SameCode(old, now) || intersect(old.Footprint.Entries, now.Footprint.Entries)
}

// SameCode reports whether the sites are in one function, or in a function and its helper.
func SameCode(old, now *Site) bool {
	extracted := slices.Contains(now.Footprint.Callers, old.Home)
	inlined := slices.Contains(old.Footprint.Callers, now.Home)
	return old.Home == now.Home || extracted || inlined
}

func intersect[T comparable](a, b []T) bool {
	return slices.ContainsFunc(a, func(x T) bool { return slices.Contains(b, x) })
}

// pair pairs the sites that pass the tests of r, the most similar calls first.
func (r round) pair(old, now []*Site) {
	free := map[group][]*Site{}
	for _, n := range now {
		if n.Other == nil {
			free[r.groupOf(n)] = append(free[r.groupOf(n)], n)
		}
	}
	type candidate struct {
		old, now *Site
		distance int
	}
	var candidates []candidate
	for _, o := range old {
		if o.Other != nil {
			continue
		}
		for _, n := range free[r.groupOf(o)] {
			if !slices.ContainsFunc(r.tests, func(passes test) bool { return !passes(o, n) }) {
				candidates = append(candidates, candidate{o, n, distance(o, n)})
			}
		}
	}
	slices.SortStableFunc(candidates, func(a, b candidate) int { return a.distance - b.distance })
	for _, c := range candidates {
		if c.old.Other == nil && c.now.Other == nil {
			c.old.Other, c.now.Other = c.now, c.old
		}
	}
}

// A Pairing relates the sites of two revisions.
type Pairing struct {
	Old, Now []*Site
	Work     Inventories
}

// Pair pairs the sites of two revisions. Of several equal sites it prefers the one on the
// same line, so the lines of old should be numbered as in the new revision.
func Pair(old, now []verdict.Result, inv Inventories) Pairing {
	p := Pairing{newSites(old, inv.Old, inv.Now), newSites(now, inv.Now, inv.Old), inv}
	for _, s := range p.Old {
		s.isOld = true
	}
	for _, r := range rounds {
		r.pair(p.Old, p.Now)
	}
	joinShared(p.Old, p.Now)
	joinShared(p.Now, p.Old)
	joinRules(p.Old, p.Now)
	p.joinRemnants()
	return p
}

// SameHarm reports whether two rules may describe one fault.
func SameHarm(a, b string) bool {
	are := func(x, y string) bool { return a == x && b == y || a == y && b == x }
	return a == b || are(rulename.CheckThenAct, rulename.MissingInbox) || are(rulename.EarlyAck, rulename.OutboxRelay)
}

// joinRules finds the old twin of each new finding whose bug another rule has reported.
func joinRules(old, now []*Site) {
	for _, n := range now {
		isBroken := n.Other != nil && n.Other.Verdict == verdict.Safe && !IsVacuous(n.Other.Reasons[0])
		if !n.IsFinding() || n.Persists() || isBroken {
			continue
		}
		for _, o := range old {
			if o.IsFinding() && o.Rule != n.Rule && isTwin(o, n) {
				o.Twin, n.Twin = n, o
			}
		}
	}
}

// isTwin reports whether findings of two rules are about one bug.
func isTwin(old, now *Site) bool {
	// Until its table is recognized as an outbox, a relay that marks too early is an ordinary publisher.
	isRelay := func(a, b *Site) bool {
		return a.Category == category.MarkBeforeConfirm && !a.InPublisher && b.Rule == rulename.PublishOutsideTx
	}
	switch {
	case old.Persists() && losesSameEvent(old.Other, now):
		return true
	case !SameHarm(old.Rule, now.Rule) && !isRelay(old, now) && !isRelay(now, old):
		return false
	case failsInNewWay(old, now):
		return false
	case old.isLosslessRelay() || now.isLosslessRelay(): // the other finding is about a lost message
		return false
	case old.Persists(): // both rules report it now
		return old.Other.Site == now.Site || SameCode(old.Other, now) && intersect(old.Other.Calls, now.Calls)
	case old.Kind == verdict.Publish || now.Kind == verdict.Publish: // the table may have a new name
		return SameCode(old, now) && (sameCall(old, now) || SharesObject(old, now))
	}
	return (SameFlow(old, now) || bothUnnamed(old, now)) && SharesObject(old, now)
}

// isLosslessRelay reports whether s is a relay that only doubles or reorders its events.
func (s *Site) isLosslessRelay() bool {
	return s.Category == category.NotLocked || s.Category == category.LockEndsEarly || s.Category == category.Overtaking
}

// losesSameEvent reports whether two findings of one revision say that the same publish may be lost.
func losesSameEvent(known, added *Site) bool {
	switch {
	case added.Category == category.DualWrite: // a repair of the acknowledgement would have the publish repeated
		hasOtherCaller := len(added.Footprint.Entries) > 1
		return known.Category == category.OnFailure && sameLine(known, added) && !hasOtherCaller
	case added.Category == category.MarkBeforeEffect: // an existing check has the first half for its mark
		return known.Category == category.DualWrite && added.Other != nil && sameOperations(known, added) &&
			slices.ContainsFunc(added.Calls, known.IsOnLine)
	}
	return false
}

// joinRemnants finds the losses that remain of an old one after a partial repair. They are reported
// at other calls: a manual acknowledgement may still follow a failure, and a new dead letter may fail too.
func (p Pairing) joinRemnants() {
	for _, o := range p.Old {
		isUnchanged := o.Other != nil && sameVerdict(o, o.Other)
		if o.Rule != rulename.EarlyAck || !o.IsFinding() || isUnchanged || !p.Work.KeepWork(o) {
			continue
		}
		for _, n := range p.Now {
			if n.Rule == o.Rule && sameBug(o, n) && !n.Persists() && isRemnant(o, n) {
				o.Twin, n.Twin = n, o
			}
		}
	}
}

// isRemnant reports whether now loses only messages that old has lost too.
func isRemnant(old, now *Site) bool {
	if old.acksFirst() {
		return SameFlow(old, now) || slices.ContainsFunc(old.Calls, now.IsOnLine)
	}
	isNewPublish := now.Other == nil && slices.Equal(now.Footprint.Work, []verdict.Operation{{Verb: "publish"}})
	return isNewPublish && SameFlow(old, now)
}

// AddsCheck reports whether the new finding i is about a faulty duplicate check that has replaced
// no protection. The writes behind it are then no less safe than they were.
func (p Pairing) AddsCheck(i int) bool {
	check := p.Now[i]
	losesWork := check.Category == category.MarkBeforeEffect
	if check.Rule != rulename.CheckThenAct || losesWork {
		return false
	}
	var existing []string // the tables that the flow has written before
	for _, o := range p.Old {
		if !SameHarm(o.Rule, check.Rule) || !SameFlow(o, check) {
			continue
		}
		wasProtection := o.Rule == rulename.CheckThenAct || o.Verdict == verdict.Safe
		isIntactCheck := o.Rule == rulename.CheckThenAct && o.IsUntouched() && !sameCall(o, check)
		if wasProtection && !o.Persists() && !isIntactCheck {
			return false
		}
		if o.Rule == rulename.MissingInbox && o.Verdict == verdict.Unknown {
			existing = append(existing, o.objects...)
		}
	}
	return intersect(existing, check.objects)
}

// IsRevealed reports whether the new finding i is an untouched write that had no guard before either, and
// is reported because the repair of another write to its table shows that the order matters.
func (p Pairing) IsRevealed(i int) bool {
	now, old := p.Now[i], p.Now[i].Other
	if now.Rule != rulename.AssignState || old == nil || old.Verdict != verdict.Unknown {
		return false
	}
	mayBeGuard := func(why verdict.Reason) bool {
		return !slices.Contains([]verdict.Code{verdict.OwnProgress, verdict.StableValueName, verdict.ContestedValue}, why.Code)
	}
	isRepaired := func(o *Site) bool {
		return o.Rule == now.Rule && o.IsFinding() && !o.Persists() && SharesObject(o, now)
	}
	return old.IsUntouched() && sameEffects(old, now) && !slices.ContainsFunc(old.Reasons, mayBeGuard) && slices.ContainsFunc(p.Old, isRepaired)
}

// IsUntouched reports whether the lines of an old site and of its calls are all still there.
func (s *Site) IsUntouched() bool {
	return s.Site.Line > 0 && !slices.ContainsFunc(s.Calls, func(pos token.Position) bool { return pos.Line == 0 })
}

// joinShared pairs a finding in a shared helper with the findings that stand for it in the
// other revision, where each caller has the code itself.
func joinShared(helpers, callers []*Site) {
	for _, h := range helpers {
		if !h.IsFinding() || !h.Persists() {
			continue
		}
		covered := []string{h.Other.Home}
		for _, c := range callers {
			isCaller := slices.Contains(h.Footprint.Callers, c.Home) && !slices.Contains(covered, c.Home)
			keepsCall := h.Home == h.Other.Home && slices.Contains(h.Other.Footprint.Callers, c.Home)
			if !isCaller || keepsCall || c.Persists() {
				continue
			}
			isSameEvent := h.isOld && h.Kind == verdict.Publish && sameBug(h, c) && mayIntersect(h.topics(), c.topics())
			isSameWork := mayShareObject(h, c) || sameCall(h, c) && bothVacated(h, c) // their tables may have been merged too
			if c.Rule == h.Rule && (sameVerdict(h, c) || isSameEvent) && isSameWork {
				c.Other, covered = h, append(covered, c.Home)
			}
		}
	}
}

// Persists reports whether s has the same verdict in the other revision, in whichever category.
func (s *Site) Persists() bool {
	switch {
	case s.Other == nil:
		return false
	case sameVerdict(s, s.Other):
		return true
	case s.isOld:
		return sameBug(s, s.Other)
	}
	return sameBug(s.Other, s)
}

// Origin returns the index of the old site that is the new site i and has its verdict, or -1.
func (p Pairing) Origin(i int) int {
	switch s := p.Now[i]; {
	case s.Persists():
		return s.Other.index
	case s.Twin != nil:
		return s.Twin.index
	}
	return -1
}

// WasCut reports whether a limit left the new site i undecided in the old revision.
func (p Pairing) WasCut(i int) bool {
	old := p.Now[i].Other
	return old != nil && slices.ContainsFunc(old.Reasons, func(why verdict.Reason) bool { return why.Code == verdict.LimitReached })
}

// WasSafe reports whether the new site i was safe in the old revision.
func (p Pairing) WasSafe(i int) bool {
	old := p.Now[i].Other
	return old != nil && old.Verdict == verdict.Safe
}

// WasProtected reports whether the new site i was safe in the old revision, although it had something to lose.
func (p Pairing) WasProtected(i int) bool {
	return p.WasSafe(i) && slices.ContainsFunc(p.Now[i].Other.Reasons, func(why verdict.Reason) bool { return !IsVacuous(why) })
}

// All yields each new site after its counterpart in the old revision, which may be nil.
func (p Pairing) All(yield func(old, now *verdict.Result) bool) {
	for _, s := range p.Now {
		if !yield(cmp.Or(s.Other, &Site{}).Result, s.Result) {
			return
		}
	}
}
