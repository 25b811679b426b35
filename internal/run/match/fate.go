package match

import (
	"go/token"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/know/rulename"
)

// A Status says why a finding is no longer reported. The lowest needs most attention.
type Status uint8

const (
	NotProven  Status = iota // the operation remains, and is not known to be safe
	Suppressed               // a comment, setting or answer hides it
	Repaired                 // the code shows that the operation is safe
	Removed                  // the operation is gone
)

func (s Status) String() string {
	return [...]string{"not-proven", "suppressed", "repaired", "removed"}[s]
}

// A Fate is what became of a finding.
type Fate struct {
	Status Status
	// Evidence is the reason for the status, and Pos its place in the new revision, if any.
	Evidence string
	Pos      token.Position
}

// Fate returns what became of the finding at the old site i, or false if it is still reported.
func (p Pairing) Fate(i int) (Fate, bool) {
	old := p.old[i]
	if old.persists() {
		return Fate{}, false
	}
	remains := p.inv.keepWork(old)
	var fates []Fate
	for _, now := range p.successors(old, remains) {
		fates = append(fates, fateAt(now, remains))
	}
	switch {
	case len(fates) > 0:
		return slices.MinFunc(fates, func(a, b Fate) int { return int(a.Status) - int(b.Status) }), true
	case remains && !p.hasSibling(old):
		return Fate{Status: NotProven, Evidence: "the code still does this work, but the rule no longer has a site for it"}, true
	}
	evidence := old.Callee + " is gone"
	if operations := slicex.Map(old.Footprint.Operations, verdict.Operation.String); len(operations) > 0 {
		evidence = "the code is gone (" + strings.Join(operations, ", ") + ")"
	}
	return Fate{Status: Removed, Evidence: evidence}, true
}

// near returns the new sites of a rule that are in the flow of old and satisfy keep.
func (p Pairing) near(old *site, rule string, keep test) []*site {
	var list []*site
	for _, now := range p.now {
		if now.Rule != rule {
			continue
		}
		renamed := bothUnnamed(old, now) && p.inv.Now.writesFrom(now.Footprint.Entries, old)
		if (sameFlow(old, now) || renamed) && keep(old, now) {
			list = append(list, now)
		}
	}
	return list
}

// isChanged reports whether the change has added now to the flow of old, or altered its verdict.
func isChanged(old, now *site) bool { return !now.persists() || !sameFlow(old, now.other) }

// successors returns the sites that now decide what the finding at old was about.
// remains reports whether its work is still done.
func (p Pairing) successors(old *site, remains bool) []*site {
	// The two rules for duplicates pass a write to each other when a check is added or removed.
	switch old.Rule {
	case rulename.MissingInbox:
		faulty := func(old, now *site) bool {
			return now.Verdict == verdict.Unsafe && isChanged(old, now) && sharesObject(old, now)
		}
		if checks := p.near(old, rulename.CheckThenAct, faulty); len(checks) > 0 {
			return checks
		}
	case rulename.CheckThenAct:
		writes := p.near(old, rulename.MissingInbox, sharesObject)
		switch {
		case len(writes) == 0:
		case old.other == nil:
			return append(p.near(old, old.Rule, isChanged), writes...)
		case old.other.Verdict == verdict.Unknown && !slices.ContainsFunc(writes, needsCheck):
			return writes
		}
	}
	if old.other != nil {
		return []*site{old.other}
	}
	// A repair may replace the call, as an outbox write replaces a publish.
	replacements := p.near(old, old.Rule, func(old, now *site) bool {
		if old.Kind == verdict.Write && !mayShareObject(old, now) {
			return false
		}
		return isChanged(old, now) && (now.other == nil || now.persists())
	})
	if len(replacements) > 0 || !remains {
		return replacements
	}
	return p.near(old, old.Rule, takesOver)
}

// takesOver reports whether an unchanged site now covers the write at which old was reported.
func takesOver(old, now *site) bool {
	switch {
	case old.Kind != now.Kind, now.Verdict == verdict.Unsafe:
		return false
	case old.Kind == verdict.Publish: // the write has joined the transaction of its event
		return intersect(old.Footprint.Operations, now.Footprint.Operations)
	}
	return old.Kind == verdict.Ack // its failure no longer leads to an ack
}

// needsCheck reports whether a write may be repeated unless a duplicate check prevents it.
func needsCheck(write *site) bool {
	selfContained := []verdict.Code{verdict.Idempotent, verdict.UniqueKey, verdict.ConditionalWrite}
	return slices.ContainsFunc(write.Reasons, func(why verdict.Reason) bool { return !slices.Contains(selfContained, why.Code) })
}

// hasSibling reports whether another site of the flow accounts for the work that remains, as
// after the deletion of one of two publishes.
func (p Pairing) hasSibling(old *site) bool {
	if old.Kind == verdict.Ack { // a write has such a site only while its failure is mishandled
		return false
	}
	return len(p.near(old, old.Rule, func(old, now *site) bool { return intersect(old.Footprint.Work, now.Footprint.Work) })) > 0
}

// fateAt returns the fate of a finding by one of its successors.
func fateAt(now *site, remains bool) Fate {
	switch {
	case now.Suppressed:
		return Fate{Suppressed, "a comment, setting or answer hides the site", now.Site}
	case now.Verdict == verdict.Unsafe:
		return Fate{NotProven, "the code is now reported as " + now.Rule + "/" + now.Category, now.Site}
	case now.Verdict == verdict.Unknown:
		return Fate{NotProven, describe(now.Reasons[0]), now.Site}
	}
	var fate Fate
	for _, why := range now.Reasons {
		isVacuous := why.Code == verdict.NoPriorWrite || why.Code == verdict.NoEffects
		switch {
		case why.Code.Basis() == verdict.Annotation:
			return Fate{Suppressed, describe(why), now.Site}
		case fate.Status == Repaired: // the first evidence is enough
		case why.Code == verdict.NotRedelivered:
			fate = Fate{NotProven, "the consumer no longer redelivers, so a failure loses the message instead", now.Site}
		case !isVacuous:
			fate = Fate{Repaired, describe(why), now.Site}
		case remains:
			fate = Fate{NotProven, "the write remains, but the rule no longer relates it to " + now.Callee, now.Site}
		default:
			fate = Fate{Removed, describe(why), now.Site}
		}
	}
	return fate
}

func describe(why verdict.Reason) string { return why.String() + " [" + why.ID() + "]" }
