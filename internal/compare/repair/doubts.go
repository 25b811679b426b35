package repair

import (
	"cmp"
	"go/token"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/compare/match"
	"github.com/deliverylint/deliverylint/internal/compare/protection"
	"github.com/deliverylint/deliverylint/internal/result/category"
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

// doubts lists the reasons to doubt a repair. Each returns a clause for the report, or "" if it has none.
var doubts = []func(*repair) string{
	(*repair).flawedSettlement,
	(*repair).flawedState,
	(*repair).writeLeftOut,
	(*repair).otherEvent,
	(*repair).relayInDoubt,
	(*repair).consumerInDoubt,
	(*repair).separateMark,
	(*repair).flawedGuard,
	(*repair).hiddenCode,
	(*repair).harmfulRetry,
}

// weighDoubts makes r not proven if one of the doubts applies, and otherwise adds its caveats to the evidence.
func (r *repair) weighDoubts() {
	list := doubts
	switch r.Status {
	case NotProven, Suppressed:
		return
	case Removed:
		list = []func(*repair) string{(*repair).hiddenCode}
	}
	for _, doubt := range list {
		if why := doubt(r); why != "" {
			r.Status, r.Evidence = NotProven, why
			return
		}
	}
	if r.Status == Repaired {
		r.Evidence = strings.Join(slices.Concat([]string{r.Evidence}, r.accepted, r.caveats()), "; ")
	}
}

// flawedSettlement doubts that a message is acknowledged and rejected as it should be.
func (r *repair) flawedSettlement() string {
	if r.old.Rule != rulename.EarlyAck || r.restsOnFlows {
		return ""
	}
	return protection.SettlementFlaw(r.Now.Flows, r.Places)
}

// flawedState doubts a guard that names a state which no row can have.
func (r *repair) flawedState() string {
	if r.old.Rule == rulename.EarlyAck {
		return ""
	}
	return cmp.Or(protection.MisspelledState(r.Base.Flows, r.Now.Flows, r.Pos), protection.UnreachedState(r.Now.Flows, r.Pos))
}

// otherEvent doubts that an outbox write replaces the old publish.
func (r *repair) otherEvent() string {
	if r.old.Rule == rulename.EarlyAck || r.old.Kind != verdict.Publish {
		return ""
	}
	if tables := writtenTables(r.old); len(tables) > 0 && protection.StoresEventWithout(r.Now.Flows, r.Pos, tables) {
		return "the event is stored in a transaction that lacks the write"
	}
	return protection.EventDifference(r.Base.Flows, r.Now.Flows, r.finding.Pos, r.Pos)
}

// writeLeftOut doubts an event that commits with some of the writes that the old publish followed, but not with all.
func (r *repair) writeLeftOut() string {
	for _, w := range r.writes {
		if len(w.Events) == 0 {
			r.doubtful = w.At
			return w.Name + " is not shown to commit with the event, so a crash after it may still lose the event"
		}
	}
	return ""
}

// separateMark doubts the repair of a handler that marked a message as done before the work.
func (r *repair) separateMark() string {
	flows := r.Now.Flows
	joinsWork := func(pos token.Position) bool { return protection.WritesTogether(flows, pos, writtenTables(r.old)) }
	switch {
	case r.old.Category != category.MarkBeforeEffect || r.old.Kind == verdict.Publish:
		return ""
	case r.KeepsCheck && (!slices.ContainsFunc(r.Places, joinsWork) || protection.ClaimsWriteOutsideTx(flows, r.Pos)):
		return "nothing shows that the mark and the work share one transaction"
	case r.Code == verdict.AtomicCheck, r.Code == verdict.Claimed: // the duplicate check itself is safe
		return ""
	}
	// A safe write is harmless to repeat, which does not show that a redelivery gets to it.
	return protection.SkippedWork(flows, r.Places)
}

// flawedGuard doubts the condition or key of a write.
func (r *repair) flawedGuard() string {
	if r.old.Rule == rulename.EarlyAck || r.old.Kind == verdict.Publish {
		return ""
	}
	for _, pos := range r.Places {
		if why := r.flawedGuardAt(pos); why != "" {
			return why
		}
	}
	return ""
}

func (r *repair) flawedGuardAt(pos token.Position) string {
	old, reason, flows := r.old, r.Code, r.Now.Flows
	if why := r.unheededGuard(pos); why != "" {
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
	if why := protection.DroppedInsert(r.Base.Flows, flows, r.finding.Pos, pos); why != "" {
		return why
	}
	if column := protection.RejectsExistingRows(r.Base.Flows, flows, r.finding.Pos, pos); column != "" {
		return "the new column " + column + " has no default, and the condition rejects each row in which it is null"
	}
	return ""
}

// hiddenCode doubts a change to a function that could not be read, which may hold the code or be its caller.
func (r *repair) hiddenCode() string {
	i := slices.IndexFunc(r.unread, func(pos token.Position) bool { return r.MayAffect(pos.Filename, r.finding.Pos.Filename) })
	if i < 0 {
		return ""
	}
	r.Fate = Fate{Pos: r.unread[i]}
	return "it is no longer found, but a function that uses C or does not compile may hide it"
}

// harmfulRetry doubts a retry that repairs a lost message, but does harm of its own.
func (r *repair) harmfulRetry() string {
	if r.old.Rule != rulename.EarlyAck {
		return ""
	}
	retry := r.Flows.RetryOf(r.finding.Pos, r.Places)
	if isAboutCrash := r.old.Category == category.AutoAck || r.old.Category == category.BeforeEffect; isAboutCrash && retry.HasTemporaryQueue() {
		return "the queue is auto-delete or exclusive, so a crash still deletes its messages"
	}
	return retry.Harm(r.lacksDuplicateGuard)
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

// isAboutDuplicates reports whether s is a site of missinginbox or checkthenact.
func isAboutDuplicates(s *verdict.Result) bool { return match.SameHarm(s.Rule, rulename.MissingInbox) }

// lacksDuplicateGuard reports whether missinginbox has found nothing that keeps a redelivery from the
// write at the end of path. A write that the user has accepted does not count.
func (r *repair) lacksDuplicateGuard(path []protection.Call) bool {
	return slices.ContainsFunc(r.Now.Sites, func(s verdict.Result) bool {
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
