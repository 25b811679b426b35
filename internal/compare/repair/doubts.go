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

// A doubt keeps a repair from being proven. The zero value is no doubt.
type doubt struct {
	// Why is a clause for the report, and At the place to blame, if that is known.
	Why string
	At  token.Position
	// VoidsEvidence reports whether the verdicts that showed the repair mean nothing.
	VoidsEvidence bool
	// Remedy is the change that may remove it, and Blockers are the unsafe sites that cause it.
	Remedy   string
	Blockers []*verdict.Result
}

// doubtIf returns a doubt, unless why is "".
func doubtIf(why, remedy string) doubt {
	if why == "" {
		return doubt{}
	}
	return doubt{Why: why, Remedy: remedy}
}

// A question looks for one doubt about the repairs of the findings whose old sites it applies to.
type question struct {
	appliesTo func(old *verdict.Result) bool
	ask       func(*repair) doubt
}

// questions lists the reasons to doubt a repair. The report gives the first doubt.
var questions = []question{
	{isAboutAck, (*repair).flawedSettlement},
	{isAboutEffect, (*repair).flawedState},
	{always, (*repair).writeLeftOut},
	{isAboutEvent, (*repair).otherEvent},
	{ofRule(rulename.PublishOutsideTx), (*repair).relayInDoubt},
	{ofRule(rulename.PublishOutsideTx), (*repair).transientRelay},
	{ofCategory(category.MarkBeforeConfirm), (*repair).transientRelay},
	{isAboutEvent, (*repair).overtakenEvent},
	{ofCategory(category.AutoAck), (*repair).consumerInDoubt},
	{isAboutEarlyMark, (*repair).separateMark},
	{isAboutGuard, (*repair).flawedGuard},
	{always, (*repair).hiddenCode},
	{isAboutAck, (*repair).harmfulRetry},
}

func always(*verdict.Result) bool { return true }

func ofRule(name string) func(*verdict.Result) bool {
	return func(s *verdict.Result) bool { return s.Rule == name }
}

func ofCategory(name string) func(*verdict.Result) bool {
	return func(s *verdict.Result) bool { return s.Category == name }
}

// A site is about the acknowledgement of a message, or about an effect. An effect is either the
// publish of an event, or work that needs a guard.

func isAboutAck(s *verdict.Result) bool    { return s.Rule == rulename.EarlyAck }
func isAboutEffect(s *verdict.Result) bool { return !isAboutAck(s) }
func isAboutEvent(s *verdict.Result) bool  { return isAboutEffect(s) && s.Kind == verdict.Publish }
func isAboutGuard(s *verdict.Result) bool  { return isAboutEffect(s) && s.Kind != verdict.Publish }

// isAboutEarlyMark reports whether s is in a handler that marks a message as done before the work.
func isAboutEarlyMark(s *verdict.Result) bool {
	return s.Category == category.MarkBeforeEffect && s.Kind != verdict.Publish
}

// weighDoubts makes r not proven if there is a doubt about it, and otherwise adds its caveats to the evidence.
func (r *repair) weighDoubts() {
	var d doubt
	switch r.Status {
	case NotProven, Suppressed:
		return
	case Removed: // no code is left to have a flaw, unless it is hidden
		d = r.hiddenCode()
	case Repaired:
		d = r.firstDoubt()
	}
	switch {
	case d.VoidsEvidence:
		r.Fate = Fate{Status: NotProven, Evidence: d.Why, Pos: d.At, remedy: d.Remedy}
	case d.Why != "":
		r.Status, r.Evidence, r.doubtful = NotProven, d.Why, cmp.Or(d.At, r.doubtful)
		r.remedy, r.blockers = d.Remedy, d.Blockers
	case r.Status == Repaired:
		r.Evidence = strings.Join(slices.Concat([]string{r.Evidence}, r.acceptedWork(), r.caveats()), "; ")
	}
}

// firstDoubt returns the first doubt that holds both with and without the code that no program calls.
// That code is no reason for a doubt, but it may dispel one: it can show which states the existing rows have.
func (r *repair) firstDoubt() doubt {
	called := *r
	if !r.isUncalled() {
		called.flows = protection.WithoutUncalled(r.flows)
	}
	for _, q := range questions {
		if !q.appliesTo(r.old) || q.ask(r).Why == "" {
			continue
		}
		if d := q.ask(&called); d.Why != "" {
			return d
		}
	}
	return doubt{}
}

// isUncalled reports whether no program is known to call the code of r itself. If the finding matters at all,
// something unseen runs that code, such as a framework by reflection, and may run other uncalled code too.
func (r *repair) isUncalled() bool {
	return protection.IsUncalledAt(r.Base.Flows, r.finding.Pos) || protection.IsUncalledAt(r.flows, r.Pos)
}

const settleOnce = "settle each message once on every path: acknowledge it after its work, and ask for it again after a failure"

// flawedSettlement doubts that a message is acknowledged and rejected as it should be.
func (r *repair) flawedSettlement() doubt {
	if r.restsOnFlows { // its places are those of the handler's other steps
		return doubt{}
	}
	return doubtIf(protection.SettlementFlaw(r.flows, r.Places), settleOnce)
}

// flawedState doubts a guard that names a state which no row can have.
func (r *repair) flawedState() doubt {
	return doubtIf(cmp.Or(protection.MisspelledState(r.Base.Flows, r.flows, r.Pos), protection.UnreachedState(r.flows, r.Pos)),
		"compare with a state that the program stores, in the same spelling")
}

// otherEvent doubts that an outbox write replaces the old publish.
func (r *repair) otherEvent() doubt {
	if tables := writtenTables(r.old); len(tables) > 0 && protection.StoresEventWithout(r.flows, r.Pos, tables) {
		return doubt{Why: "the event is stored in a transaction that lacks the write", Remedy: "make the write in the transaction of the event"}
	}
	return doubtIf(protection.EventDifference(r.Base.Flows, r.flows, r.finding.Pos, r.Pos),
		"store an event whenever the old code published one, and have the relay send it with the same topic and body")
}

// overtakenEvent doubts an event that now waits for a relay, while its client still sends other messages at once.
func (r *repair) overtakenEvent() doubt {
	if r.Code != verdict.OutboxInTx {
		return doubt{}
	}
	name, at := protection.Overtaker(r.Base.Flows, r.flows, r.finding.Pos, r.Places)
	if name == "" {
		return doubt{}
	}
	return doubt{
		At: at, Why: name + " is still made at once, so its message may overtake the stored event",
		Remedy: "store that message in the same outbox, or declare its topic with `ordered: false` and a `reason` in the settings if no consumer relies on the order",
	}
}

// writeLeftOut doubts an event that commits with some of the writes that the old publish followed, but not with all.
func (r *repair) writeLeftOut() doubt {
	for _, w := range r.writes {
		if len(w.Events) == 0 {
			return doubt{
				At: cmp.Or(w.At, r.Pos), Why: w.Name + " is not shown to commit with the event, so a crash after it may still lose the event",
				Remedy: "run " + w.Name + " in the transaction of the event",
			}
		}
	}
	return doubt{}
}

// separateMark doubts that the mark of a message now commits with the work.
func (r *repair) separateMark() doubt {
	const joinMark = "make the write that marks the message and the writes of its work through one transaction"
	flows := r.flows
	joinsWork := func(pos token.Position) bool { return protection.WritesTogether(flows, pos, writtenTables(r.old)) }
	switch {
	case r.KeepsCheck && (!slices.ContainsFunc(r.Places, joinsWork) || protection.ClaimsWriteOutsideTx(flows, r.Pos)):
		return doubt{Why: "nothing shows that the mark and the work share one transaction", Remedy: joinMark}
	case r.Code == verdict.AtomicCheck, r.Code == verdict.Claimed: // the duplicate check itself is safe
		return doubt{}
	}
	// A safe write is harmless to repeat, which does not show that a redelivery gets to it.
	return doubtIf(protection.SkippedWork(flows, r.Places), joinMark)
}

// flawedGuard doubts the condition or key of a write.
func (r *repair) flawedGuard() doubt {
	for _, pos := range r.Places {
		if d := r.unheededGuard(pos); d.Why != "" {
			d.Remedy = "skip that call for a refused message, or suppress the finding with the comment"
			return d
		}
		if d := r.flawOfGuardAt(pos); d.Why != "" {
			return d
		}
	}
	return doubt{}
}

func (r *repair) flawOfGuardAt(pos token.Position) doubt {
	old, reason, flows := r.old, r.Code, r.flows
	if isAboutDuplicates(old) && reason != verdict.StoredStateCheck { // a check of the state relies on no key
		if why := protection.KeyFlaw(flows, pos); why != "" {
			return doubt{Why: why, Remedy: "recognize a duplicate by a key that only it repeats, and acknowledge it without an error"}
		}
		if why := protection.EmptyKey(flows, pos); why != "" {
			return doubt{Why: why, Remedy: "take the key from a part of the message that is decoded, and return an error if it is empty"}
		}
	}
	if old.Rule == rulename.AssignState {
		if why := protection.UnversionedEnd(flows, pos); why != "" {
			return doubt{Why: why, Remedy: "store the message's version or time in that update too"}
		}
		if why := protection.RetriedRejection(flows, pos); why != "" {
			return doubt{Why: why, Remedy: "acknowledge an out-of-order message, and tell it from a missing row by a query"}
		}
	}
	if why := protection.DroppedInsert(r.Base.Flows, flows, r.finding.Pos, pos); why != "" {
		return doubt{Why: why, Remedy: "keep the upsert, and put the condition on its update"}
	}
	if column := protection.RejectsExistingRows(r.Base.Flows, flows, r.finding.Pos, pos); column != "" {
		return doubt{
			Why:    "the new column " + column + " has no default, and the condition rejects each row in which it is null",
			Remedy: "give " + column + " a default, or let the condition accept null",
		}
	}
	return doubt{}
}

// hiddenCode doubts a change to a function that could not be read, which may hold the code or be its caller.
func (r *repair) hiddenCode() doubt {
	i := slices.IndexFunc(r.unread, func(pos token.Position) bool { return r.MayAffect(pos.Filename, r.finding.Pos.Filename) })
	if i < 0 {
		return doubt{}
	}
	return doubt{
		At: r.unread[i], VoidsEvidence: true, Why: "it is no longer found, but a function that uses C or does not compile may hide it",
		Remedy: "make that function compile, or move its use of C into a function of its own",
	}
}

// harmfulRetry doubts a retry that repairs a lost message, but does harm of its own.
func (r *repair) harmfulRetry() doubt {
	retry := r.Flows.RetryOf(r.finding.Pos, r.Places)
	if isAboutCrash := r.old.Category == category.AutoAck || r.old.Category == category.BeforeEffect; isAboutCrash && retry.HasTemporaryQueue() {
		return doubt{Why: "the queue is auto-delete or exclusive, so a crash still deletes its messages", Remedy: "declare the queue as durable, and neither auto-delete nor exclusive"}
	}
	var repeated []*verdict.Result
	why, remedy := retry.Harm(func(path []protection.Call) bool {
		repeated = r.unguardedWrites(path)
		return len(repeated) > 0
	})
	return doubt{Why: why, Remedy: remedy, Blockers: repeated}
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

// unguardedWrites returns the sites at which missinginbox has found nothing that keeps a redelivery from the
// write at the end of path. A write that the user has accepted does not count.
func (r *repair) unguardedWrites(path []protection.Call) (list []*verdict.Result) {
	for i, s := range r.Now.Sites {
		switch {
		case s.Rule != rulename.MissingInbox, s.Suppressed:
		case !slices.ContainsFunc(path, func(c protection.Call) bool { return c.IsOnLine(s.Site) }):
		// An unknown schema counts too: a repeated insert either adds a row or fails, and both do harm.
		case s.Verdict == verdict.Unsafe, s.Reasons[0].Code == verdict.SchemaUnresolved:
			list = append(list, &r.Now.Sites[i])
		}
	}
	return list
}
