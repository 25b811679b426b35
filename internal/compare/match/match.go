// Package match finds the sites of one revision in another, by what they do rather than by
// their names and positions, and says what became of the findings that are gone.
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

// A site is a result with its counterpart in the other revision.
type site struct {
	*verdict.Result
	index int
	isOld bool
	// function is the qualified name of the declared function that contains the site.
	function string
	// objects are the known tables and topics.
	objects []string
	// unnamed reports whether an entry point of the site is a closure, or is missing from the other revision.
	unnamed bool
	// vacated reports whether its entry points do not make its writes there.
	vacated bool
	// orphaned reports whether its own function is missing there.
	orphaned bool
	other    *site
	// twin is a finding that reports the same bug there, under another rule or at another call.
	twin *site
}

// newSites describes the sites of the revision with the inventory own.
func newSites(list []verdict.Result, own, other Inventory) []*site {
	sites := make([]*site, len(list))
	for i := range list {
		r := &list[i]
		s := &site{Result: r, index: i, function: Function(r.Package, r.Function)}
		for _, o := range withObjects(r.Footprint.Operations) {
			s.objects = append(s.objects, o.Object)
		}
		entries := r.Footprint.Entries
		s.unnamed = slices.ContainsFunc(entries, other.mayRename)
		s.vacated = own.writesFrom(entries, s) && !other.writesFrom(entries, s)
		s.orphaned = !other.Has(s.function)
		sites[i] = s
	}
	return sites
}

// Function returns the name that a footprint has for a function or one of its closures.
func Function(pkg, name string) string { return pkg + "." + ir.DeclaredName(name) }

func (s *site) isFinding() bool { return s.Verdict == verdict.Unsafe && !s.Suppressed }

// A test compares a site of the old revision with one of the new.
type test func(old, now *site) bool

// A round pairs the remaining sites of one group that pass all its tests.
type round struct {
	groupOf func(*site) group
	tests   []test
}

type group struct{ rule, function string }

func inFunction(s *site) group { return group{s.Rule, s.function} }
func anywhere(s *site) group   { return group{rule: s.Rule} }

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
	{anywhere, []test{sameVerdict, sameEffects, sameFlow, sameLine}},
	// The code was extracted, inlined or moved.
	{anywhere, []test{sameVerdict, sameEffects, sameFlow}},
	// Its entry point was renamed or moved.
	{anywhere, []test{sameVerdict, sameEffects, bothUnnamed}},
	{anywhere, []test{sameVerdict, sameOperations, sameFlow}},
	{anywhere, []test{sameVerdict, sameOperations, bothUnnamed, sameCall}},
	// The work has gone to another entry point, as when a handler is split.
	{anywhere, []test{sameVerdict, sameEffects, bothVacated}},
	// The bug has another category, as after a partial repair.
	{inFunction, []test{sameBug, sameCall, sameOperations}},
	// The verdict has changed.
	{inFunction, []test{sameCall, sameOperations, hasObjects}},
	// The site does more or less than it did, or its table or topic can no longer be read.
	{anywhere, []test{sameVerdict, sameFlow, mayShareObject}},
	// The table or topic was renamed.
	{inFunction, []test{sameVerdict, sameCall}},
	// The table was renamed, and the call extracted or inlined.
	{anywhere, []test{sameVerdict, sameCall, sameCode, bothVacated}},
	// The function has a new name, and also does more or less than it did.
	{anywhere, []test{sameBug, bothOrphaned, sameCall, sameLine}},
	{anywhere, []test{sameBug, bothOrphaned, sameCall, sharesObject}},
	// The bug has another category, and is reported at another call.
	{anywhere, []test{sameBug, sameCode, mayShareObject}},
	// Both the code and its verdict have changed.
	{anywhere, []test{sameKind, sameFlow, sharesObject}},
	{anywhere, []test{sameKind, sameOperations, hasObjects, bothUnnamed}},
	{inFunction, []test{sameCall, mayShareObject}},
}

func sameVerdict(old, now *site) bool {
	return old.Verdict == now.Verdict && old.Category == now.Category && old.Suppressed == now.Suppressed
}

// sameBug reports whether two sites of one rule are findings with the same harm.
func sameBug(old, now *site) bool {
	switch old.Rule {
	case rulename.Requirements, rulename.OutboxRelay, finding.DirectiveRule: // their categories are unrelated
		return old.isFinding() && sameVerdict(old, now)
	}
	return old.isFinding() && now.isFinding() && !failsInNewWay(old, now)
}

// failsInNewWay reports whether the finding now has a failure that old could not have. A partial
// repair that adds one is a new bug.
func failsInNewWay(old, now *site) bool {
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
func (s *site) publishesFirst() bool {
	return s.Category == category.InsideTx || s.Category == category.BeforeWrite
}

// acksFirst reports whether s may acknowledge unfinished work, so that even a crash loses the message.
func (s *site) acksFirst() bool {
	return s.Category == category.AutoAck || s.Category == category.BeforeEffect || s.Category == category.OutOfOrder
}

func sameLine(old, now *site) bool { return now.isOnLine(old.Site) }

func (s *site) isOnLine(pos token.Position) bool {
	return s.Site.Filename == pos.Filename && s.Site.Line == pos.Line
}

func sameEffects(old, now *site) bool {
	return slices.Equal(old.Footprint.Effects, now.Footprint.Effects)
}

func sameWords(old, now *site) bool {
	return len(old.Footprint.Words) > 0 && slices.Equal(old.Footprint.Words, now.Footprint.Words)
}

// distance counts the words that only one of the calls has.
func distance(old, now *site) int {
	was, is := old.Footprint.Words, now.Footprint.Words
	return len(was) + len(is) - 2*slicex.Count(was, func(word string) bool { return slices.Contains(is, word) })
}

func sameCall(old, now *site) bool { return old.Callee == now.Callee }
func sameName(old, now *site) bool { return old.Function == now.Function }
func sameKind(old, now *site) bool { return old.Kind == now.Kind }
func sameOperations(old, now *site) bool {
	return slices.Equal(old.Footprint.Operations, now.Footprint.Operations)
}
func sharesObject(old, now *site) bool {
	return slices.ContainsFunc(old.objects, now.hasObject)
}

func (s *site) hasObject(name string) bool {
	return slices.ContainsFunc(s.objects, func(own string) bool { return own == name || s.Kind != verdict.Publish && sameTable(own, name) })
}

func bothUnnamed(old, now *site) bool  { return old.unnamed && now.unnamed }
func bothVacated(old, now *site) bool  { return old.vacated && now.vacated }
func bothOrphaned(old, now *site) bool { return old.orphaned && now.orphaned }
func wasSafe(old, _ *site) bool        { return old.Verdict == verdict.Safe }
func hasObjects(old, _ *site) bool     { return len(old.objects) > 0 }

// isAccepted reports whether a finding is gone because of a comment, setting or answer.
func isAccepted(old, now *site) bool {
	isDeclared := func(why verdict.Reason) bool { return why.IsSafe() && why.Code.Basis() == verdict.Annotation }
	return old.isFinding() && (now.Suppressed || slices.ContainsFunc(now.Reasons, isDeclared))
}

func isRepair(old, now *site) bool { return old.isFinding() && now.Verdict == verdict.Safe }
func sharesColumn(old, now *site) bool {
	return slices.ContainsFunc(old.Footprint.Columns, func(was string) bool { // one may be the field of a row type
		return slices.ContainsFunc(now.Footprint.Columns, func(is string) bool { return catalog.SameName(was, is) })
	})
}
func mayShareObject(old, now *site) bool {
	return len(old.objects) == 0 || len(now.objects) == 0 || sharesObject(old, now)
}

// sameFlow reports whether the sites run for the same message or request.
func sameFlow(old, now *site) bool {
	return sameCode(old, now) || intersect(old.Footprint.Entries, now.Footprint.Entries)
}

// sameCode reports whether the sites are in one function, or in a function and its helper.
func sameCode(old, now *site) bool {
	extracted := slices.Contains(now.Footprint.Callers, old.function)
	inlined := slices.Contains(old.Footprint.Callers, now.function)
	return old.function == now.function || extracted || inlined
}

func intersect[T comparable](a, b []T) bool {
	return slices.ContainsFunc(a, func(x T) bool { return slices.Contains(b, x) })
}

// pair pairs the sites that pass the tests of r, the most similar calls first.
func (r round) pair(old, now []*site) {
	free := map[group][]*site{}
	for _, n := range now {
		if n.other == nil {
			free[r.groupOf(n)] = append(free[r.groupOf(n)], n)
		}
	}
	type candidate struct {
		old, now *site
		distance int
	}
	var candidates []candidate
	for _, o := range old {
		if o.other != nil {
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
		if c.old.other == nil && c.now.other == nil {
			c.old.other, c.now.other = c.now, c.old
		}
	}
}

// A Pairing relates the sites of two revisions.
type Pairing struct {
	old, now []*site
	inv      Inventories
}

// Pair pairs the sites of two revisions. Of several equal sites it prefers the one on the
// same line, so the lines of old should be numbered as in the new revision.
func Pair(old, now []verdict.Result, inv Inventories) Pairing {
	p := Pairing{newSites(old, inv.Old, inv.Now), newSites(now, inv.Now, inv.Old), inv}
	for _, s := range p.old {
		s.isOld = true
	}
	for _, r := range rounds {
		r.pair(p.old, p.now)
	}
	joinShared(p.old, p.now)
	joinShared(p.now, p.old)
	joinRules(p.old, p.now)
	p.joinRemnants()
	return p
}

// SameHarm reports whether two rules may describe one fault.
func SameHarm(a, b string) bool {
	are := func(x, y string) bool { return a == x && b == y || a == y && b == x }
	return a == b || are(rulename.CheckThenAct, rulename.MissingInbox) || are(rulename.EarlyAck, rulename.OutboxRelay)
}

// joinRules finds the old twin of each new finding whose bug another rule has reported.
func joinRules(old, now []*site) {
	for _, n := range now {
		isBroken := n.other != nil && n.other.Verdict == verdict.Safe && !isVacuous(n.other.Reasons[0])
		if !n.isFinding() || n.persists() || isBroken {
			continue
		}
		for _, o := range old {
			if o.isFinding() && o.Rule != n.Rule && isTwin(o, n) {
				o.twin, n.twin = n, o
			}
		}
	}
}

// isTwin reports whether findings of two rules are about one bug.
func isTwin(old, now *site) bool {
	// Until its table is recognized as an outbox, a relay that marks too early is an ordinary publisher.
	isRelay := func(a, b *site) bool {
		return a.Category == category.MarkBeforeConfirm && b.Rule == rulename.PublishOutsideTx
	}
	switch {
	case old.persists() && losesSameEvent(old.other, now):
		return true
	case !SameHarm(old.Rule, now.Rule) && !isRelay(old, now) && !isRelay(now, old):
		return false
	case failsInNewWay(old, now):
		return false
	case old.isLosslessRelay() || now.isLosslessRelay(): // the other finding is about a lost message
		return false
	case old.persists(): // both rules report it now
		return old.other.Site == now.Site || sameCode(old.other, now) && intersect(old.other.Calls, now.Calls)
	case old.Kind == verdict.Publish || now.Kind == verdict.Publish: // the table may have a new name
		return sameCode(old, now) && (sameCall(old, now) || sharesObject(old, now))
	}
	return (sameFlow(old, now) || bothUnnamed(old, now)) && sharesObject(old, now)
}

// isLosslessRelay reports whether s is a relay that only doubles or reorders its events.
func (s *site) isLosslessRelay() bool {
	return s.Category == category.NotLocked || s.Category == category.LockEndsEarly || s.Category == category.Overtaking
}

// losesSameEvent reports whether two findings of one revision say that the same publish may be lost.
func losesSameEvent(known, added *site) bool {
	switch {
	case added.Category == category.DualWrite: // a repair of the acknowledgement would have the publish repeated
		hasOtherCaller := len(added.Footprint.Entries) > 1
		return known.Category == category.OnFailure && sameLine(known, added) && !hasOtherCaller
	case added.Category == category.MarkBeforeEffect: // an existing check has the first half for its mark
		return known.Category == category.DualWrite && added.other != nil && sameOperations(known, added) &&
			slices.ContainsFunc(added.Calls, known.isOnLine)
	}
	return false
}

// joinRemnants finds the losses that remain of an old one after a partial repair. They are reported
// at other calls: a manual acknowledgement may still follow a failure, and a new dead letter may fail too.
func (p Pairing) joinRemnants() {
	for _, o := range p.old {
		isUnchanged := o.other != nil && sameVerdict(o, o.other)
		if o.Rule != rulename.EarlyAck || !o.isFinding() || isUnchanged || !p.inv.keepWork(o) {
			continue
		}
		for _, n := range p.now {
			if n.Rule == o.Rule && sameBug(o, n) && !n.persists() && isRemnant(o, n) {
				o.twin, n.twin = n, o
			}
		}
	}
}

// isRemnant reports whether now loses only messages that old has lost too.
func isRemnant(old, now *site) bool {
	if old.acksFirst() {
		return sameFlow(old, now) || slices.ContainsFunc(old.Calls, now.isOnLine)
	}
	isNewPublish := now.other == nil && slices.Equal(now.Footprint.Work, []verdict.Operation{{Verb: "publish"}})
	return isNewPublish && sameFlow(old, now)
}

// AddsCheck reports whether the new finding i is about a faulty duplicate check that has replaced
// no protection. The writes behind it are then no less safe than they were.
func (p Pairing) AddsCheck(i int) bool {
	check := p.now[i]
	losesWork := check.Category == category.MarkBeforeEffect
	if check.Rule != rulename.CheckThenAct || losesWork {
		return false
	}
	var existing []string // the tables that the flow has written before
	for _, o := range p.old {
		if !SameHarm(o.Rule, check.Rule) || !sameFlow(o, check) {
			continue
		}
		wasProtection := o.Rule == rulename.CheckThenAct || o.Verdict == verdict.Safe
		isIntactCheck := o.Rule == rulename.CheckThenAct && o.isUntouched() && !sameCall(o, check)
		if wasProtection && !o.persists() && !isIntactCheck {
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
	now, old := p.now[i], p.now[i].other
	if now.Rule != rulename.AssignState || old == nil || old.Verdict != verdict.Unknown {
		return false
	}
	mayBeGuard := func(why verdict.Reason) bool {
		return !slices.Contains([]verdict.Code{verdict.OwnProgress, verdict.StableValueName, verdict.ContestedValue}, why.Code)
	}
	isRepaired := func(o *site) bool {
		return o.Rule == now.Rule && o.isFinding() && !o.persists() && sharesObject(o, now)
	}
	return old.isUntouched() && sameEffects(old, now) && !slices.ContainsFunc(old.Reasons, mayBeGuard) && slices.ContainsFunc(p.old, isRepaired)
}

// isUntouched reports whether the lines of an old site and of its calls are all still there.
func (s *site) isUntouched() bool {
	return s.Site.Line > 0 && !slices.ContainsFunc(s.Calls, func(pos token.Position) bool { return pos.Line == 0 })
}

// joinShared pairs a finding in a shared helper with the findings that stand for it in the
// other revision, where each caller has the code itself.
func joinShared(helpers, callers []*site) {
	for _, h := range helpers {
		if !h.isFinding() || !h.persists() {
			continue
		}
		covered := []string{h.other.function}
		for _, c := range callers {
			isCaller := slices.Contains(h.Footprint.Callers, c.function) && !slices.Contains(covered, c.function)
			keepsCall := h.function == h.other.function && slices.Contains(h.other.Footprint.Callers, c.function)
			if !isCaller || keepsCall || c.persists() {
				continue
			}
			isSameEvent := h.isOld && h.Kind == verdict.Publish && sameBug(h, c) && mayIntersect(h.topics(), c.topics())
			isSameWork := mayShareObject(h, c) || sameCall(h, c) && bothVacated(h, c) // their tables may have been merged too
			if c.Rule == h.Rule && (sameVerdict(h, c) || isSameEvent) && isSameWork {
				c.other, covered = h, append(covered, c.function)
			}
		}
	}
}

// persists reports whether s has the same verdict in the other revision, in whichever category.
func (s *site) persists() bool {
	switch {
	case s.other == nil:
		return false
	case sameVerdict(s, s.other):
		return true
	case s.isOld:
		return sameBug(s, s.other)
	}
	return sameBug(s.other, s)
}

// Origin returns the index of the old site that is the new site i and has its verdict, or -1.
func (p Pairing) Origin(i int) int {
	switch s := p.now[i]; {
	case s.persists():
		return s.other.index
	case s.twin != nil:
		return s.twin.index
	}
	return -1
}

// WasCut reports whether a limit left the new site i undecided in the old revision.
func (p Pairing) WasCut(i int) bool {
	old := p.now[i].other
	return old != nil && slices.ContainsFunc(old.Reasons, func(why verdict.Reason) bool { return why.Code == verdict.LimitReached })
}

// WasSafe reports whether the new site i was safe in the old revision.
func (p Pairing) WasSafe(i int) bool {
	old := p.now[i].other
	return old != nil && old.Verdict == verdict.Safe
}

// WasProtected reports whether the new site i was safe in the old revision, although it had something to lose.
func (p Pairing) WasProtected(i int) bool {
	return p.WasSafe(i) && slices.ContainsFunc(p.now[i].other.Reasons, func(why verdict.Reason) bool { return !isVacuous(why) })
}

// All yields each new site after its counterpart in the old revision, which may be nil.
func (p Pairing) All(yield func(old, now *verdict.Result) bool) {
	for _, s := range p.now {
		if !yield(cmp.Or(s.other, &site{}).Result, s.Result) {
			return
		}
	}
}
