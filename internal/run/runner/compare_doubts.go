package runner

import (
	"cmp"
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/compare/match"
	"github.com/deliverylint/deliverylint/internal/compare/protection"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file checks a finding that appears repaired, because its sites are now safe, for mistakes that
// its rule does not look for. For example, this condition protects the update from a late message, but
// the mail is still sent:
//
//	db.Exec(`UPDATE orders SET status = $1, version = $2 WHERE id = $3 AND version < $2`, ...)
//	sendStatusMail(order)
//
// Package protection finds the mistakes, and this file decides which of them matter for which rule.
// Throughout, old is the site of the finding in the compared revision base, and fate.Places are the
// sites that have taken its place. A doubt is a clause for the report, or "" if there is none.

// doubtRepair returns the first doubt that the sites of fate repair the finding at old.
func (res *Result) doubtRepair(base *revision, old *verdict.Result, fate match.Fate) string {
	flows := res.facts.Flows
	if old.Rule == rulename.EarlyAck {
		return protection.SettlementFlaw(flows, fate.Places)
	}
	if why := protection.MisspelledState(base.facts.Flows, flows, fate.Pos); why != "" {
		return why
	}
	if why := protection.UnreachedState(flows, fate.Pos); why != "" {
		return why
	}
	if old.Kind == verdict.Publish {
		return res.doubtOutbox(base, old, fate.Pos)
	}
	if old.Category == category.MarkBeforeEffect {
		if why := res.doubtMark(old, fate); why != "" {
			return why
		}
	}
	for _, pos := range fate.Places {
		if why := res.doubtGuard(base, old, fate.Code, pos); why != "" {
			return why
		}
	}
	return ""
}

// doubtOutbox returns a doubt that the outbox write at pos replaces the publish at old.
func (res *Result) doubtOutbox(base *revision, old *verdict.Result, pos token.Position) string {
	tables := writtenTables(old)
	if len(tables) > 0 && protection.StoresEventWithout(res.facts.Flows, pos, tables) {
		return "the event is stored in a transaction that lacks the write"
	}
	return protection.EventDifference(base.facts.Flows, res.facts.Flows, old.Site, pos)
}

// doubtMark returns a doubt about the repair of a handler that marked a message as done before the work.
func (res *Result) doubtMark(old *verdict.Result, fate match.Fate) string {
	flows := res.facts.Flows
	joinsWork := func(pos token.Position) bool { return protection.WritesTogether(flows, pos, writtenTables(old)) }
	switch {
	case fate.KeepsCheck && (!slices.ContainsFunc(fate.Places, joinsWork) || protection.ClaimsWriteOutsideTx(flows, fate.Pos)):
		return "nothing shows that the mark and the work share one transaction"
	case fate.Code == verdict.AtomicCheck, fate.Code == verdict.Claimed: // the duplicate check itself is safe
		return ""
	}
	// A safe write is harmless to repeat, which does not show that a redelivery gets to it.
	return protection.SkippedWork(flows, fate.Places)
}

// writtenTables returns the names of the tables in the work of the site s.
func writtenTables(s *verdict.Result) (tables []string) {
	for _, work := range s.Footprint.Work {
		if work.Object != "" {
			tables = append(tables, work.Object)
		}
	}
	return tables
}

// doubtGuard returns a doubt about the condition or key of the write at pos. reason is why it is safe.
func (res *Result) doubtGuard(base *revision, old *verdict.Result, reason verdict.Code, pos token.Position) string {
	flows := res.facts.Flows
	// Behind an inbox, a condition such as seats >= $2 is a rule of the business, and no duplicate check.
	restsOnClaim := isAboutDuplicates(old) && reason != verdict.ConditionalWrite && protection.FollowsClaim(flows, pos)
	if why := protection.UnheededCondition(flows, pos, res.workToSkip(old, reason)); why != "" && !restsOnClaim {
		return why
	}
	if isAboutDuplicates(old) && reason != verdict.StoredStateCheck { // a check of the state relies on no key
		if why := protection.KeyFlaw(flows, pos); why != "" {
			return why
		}
	}
	if old.Rule == rulename.AssignState {
		if why := cmp.Or(protection.UnversionedEnd(flows, pos), protection.RetriedRejection(flows, pos)); why != "" {
			return why
		}
	}
	if why := protection.DroppedInsert(base.facts.Flows, flows, old.Site, pos); why != "" {
		return why
	}
	if column := protection.RejectsExistingRows(base.facts.Flows, flows, old.Site, pos); column != "" {
		return "the new column " + column + " has no default, and the condition rejects each row in which it is null"
	}
	return ""
}

// A workFilter selects work by the calls that lead to it, and by whether it is a database write.
type workFilter func(path []protection.Call, isWrite bool) bool

// workToSkip returns a filter for the work that a repair of old must skip when its conditional
// write rejects the message.
func (res *Result) workToSkip(old *verdict.Result, reason verdict.Code) workFilter {
	return func(path []protection.Call, isWrite bool) bool {
		switch {
		case old.Rule == rulename.AssignState: // a late message must cause no work at all
			return reason == verdict.ConditionalWrite
		case isWrite: // each write has its own verdict about duplicates
			return isAboutDuplicates(old) && slices.ContainsFunc(path, res.repeatsAt)
		case old.Rule == rulename.MissingInbox: // a duplicate must not repeat a publish or an external call
			return true
		default: // the same holds if the old check guarded such work
			return old.Category == category.CheckOutsideTx && !match.OnlyWrites(old)
		}
	}
}

// isAboutDuplicates reports whether s is a site of missinginbox or checkthenact.
func isAboutDuplicates(s *verdict.Result) bool { return match.SameHarm(s.Rule, rulename.MissingInbox) }

// repeatsAt reports whether a call is reported because a redelivery repeats it.
func (res *Result) repeatsAt(c protection.Call) bool {
	return slices.ContainsFunc(res.Findings, func(f finding.Finding) bool {
		return f.Rule == rulename.MissingInbox && c.IsOnLine(f.Pos)
	})
}

// weighRetry revises the fate of a lost message that a retry has repaired. The repair is not proven
// if the retry does harm of its own. A mere risk is added to the evidence.
func (res *Result) weighRetry(c *comparison, f *finding.Finding, fate match.Fate) match.Fate {
	retry := c.change.RetryOf(f.Pos, fate.Places)
	harm := retry.Harm(res.lacksDuplicateGuard)
	if isAboutCrash := f.Category == category.AutoAck || f.Category == category.BeforeEffect; isAboutCrash && retry.HasTemporaryQueue() {
		harm = "the queue is auto-delete or exclusive, so a crash still deletes its messages"
	}
	if harm != "" {
		fate.Status, fate.Evidence = match.NotProven, harm
		return fate
	}
	for _, caveat := range retry.Caveats() {
		fate.Evidence += "; " + caveat
	}
	return fate
}

// lacksDuplicateGuard reports whether missinginbox has found nothing that keeps a redelivery from the
// write at the end of path. A write that the user has accepted does not count.
func (res *Result) lacksDuplicateGuard(path []protection.Call) bool {
	return slices.ContainsFunc(res.Sites, func(s verdict.Result) bool {
		switch {
		case s.Rule != rulename.MissingInbox, s.Suppressed:
			return false
		case !slices.ContainsFunc(path, func(c protection.Call) bool { return c.IsOnLine(s.Site) }):
			return false
		}
		// An unknown schema counts too: a repeated insert either adds a row or fails, and both do harm.
		return s.Verdict == verdict.Unsafe || s.Reasons[0].Code == verdict.SchemaUnresolved
	})
}
