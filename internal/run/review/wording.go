package review

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/impact"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// mainOperation returns the operation that the failure of s is about, or nil.
func (s *subject) mainOperation() *operation {
	wanted := (*operation).isWrite
	if concernOf(s.Rule) == LostPublish {
		wanted = func(o *operation) bool { return o.verb == verbPublish || o.verb == verbEnqueue }
	}
	for i := range s.ops {
		if wanted(&s.ops[i]) {
			return &s.ops[i]
		}
	}
	return nil
}

// predicate returns a verb phrase such as "adds to accounts.balance". Of the parts of a
// write, it names the one that matters to the rule.
func (o *operation) predicate(rule string) string {
	if o == nil {
		return "has an effect"
	}
	table := cmp.Or(o.object, "a table")
	switch {
	case o.verb == verbPublish:
		return "publishes" + prefixed(" to ", o.object)
	case o.verb == verbEnqueue:
		return "enqueues a message"
	case concernOf(rule) == Order && len(o.sets) > 0:
		return "sets " + columnList(o.object, o.sets)
	case slices.Contains(o.adds, "$inc"): // adds holds MongoDB's operators
		return "applies $inc to " + table
	case o.verb == verbInsert: // it changes no existing row, even if a value is a sum
		return "inserts into " + table
	case len(o.adds) > 0:
		return o.delta + " " + columnList(o.object, o.adds)
	case o.verb == verbDelete:
		return "deletes from " + table
	case len(o.sets) > 0:
		return "sets " + columnList(o.object, o.sets)
	}
	return "writes to " + table
}

// deltaVerb returns a verb for the assignments of s, which may be nil, that compute a column from its old value.
func deltaVerb(s *sqltext.Statement) string {
	if s == nil {
		return "adjusts"
	}
	var verbs []string
	for _, c := range slices.Concat(s.Set, s.ConflictSet) {
		switch {
		case c.From != sqltext.FromDelta:
		case c.Scales:
			verbs = append(verbs, "scales")
		case c.Subtracts:
			verbs = append(verbs, "subtracts from")
		default:
			verbs = append(verbs, "adds to")
		}
	}
	if len(slices.Compact(verbs)) != 1 {
		return "adjusts"
	}
	return verbs[0]
}

func columnList(table string, columns []string) string {
	switch {
	case len(columns) > 1:
		return abbreviate(columns) + prefixed(" in ", table)
	case table == "":
		return columns[0]
	}
	return table + "." + columns[0]
}

func abbreviate(list []string) string {
	const shown = 3
	if len(list) > shown+1 {
		return fmt.Sprintf("%s and %d more", strings.Join(list[:shown], ", "), len(list)-shown)
	}
	return strings.Join(list, ", ")
}

// reason returns the first reason of s that has one of the codes.
func (s *subject) reason(codes ...verdict.Code) verdict.Reason {
	if i := slices.IndexFunc(s.Reasons, func(r verdict.Reason) bool { return slices.Contains(codes, r.Code) }); i >= 0 {
		return s.Reasons[i]
	}
	return verdict.Reason{}
}

// suspectedGuard returns the reason that points at a check which may protect s.
func (s *subject) suspectedGuard() verdict.Reason {
	return s.reason(verdict.UnlockedGuard, verdict.PossibleGuard, verdict.DedupeName, verdict.GuardName)
}

// failure states what goes wrong if s is a bug, in the form of a finding's message.
func (s *subject) failure() string {
	if s.finding != nil {
		return s.finding.Message
	}
	does := s.Callee + " " + s.mainOperation().predicate(s.Rule)
	switch s.Rule {
	case rulename.MissingInbox:
		return does + ": a redelivery applies it again"
	case rulename.CheckThenAct:
		return s.Callee + " checks for a duplicate: two deliveries at once, or a crash before the record, apply the effect twice"
	case rulename.AssignState:
		return does + ": an out-of-order message overwrites a newer state"
	case rulename.PublishOutsideTx:
		return does + " outside the transaction of a write: a crash in between keeps one without the other"
	}
	return s.lostMessage()
}

func (s *subject) lostMessage() string {
	step := s.reason(verdict.ErrorIgnored, verdict.OptionalStep)
	switch {
	case s.reason(verdict.Rejected).IsValid():
		return "the message is rejected at " + s.Callee + " after a failure: without a dead-letter queue, it is lost"
	case s.reason(verdict.AtMostOnce, verdict.AckOption, verdict.AckModeUnresolved).IsValid():
		return s.Callee + " gets no redelivery if it fails or the process crashes: the message is lost"
	case step.Code == verdict.ErrorIgnored && step.Detail != "":
		return "the handler continues after " + step.Detail + " fails: the message is acknowledged without that effect"
	}
	return "a step at " + s.Callee + " can fail without a redelivery: the message is acknowledged without that effect"
}

// verdictQuestion ends each question. It names "fine" first, because the reply "yes" means that.
const verdictQuestion = "Is the code fine, is it a bug, or do you accept the risk?"

// doubt returns the question about s, whose answer covers the named calls. It must ask about the
// failure itself: a site that one suspected protection misses may have another, or need none.
func (r *Run) doubt(s *subject, calls string) string { return r.risk(s, calls) + " " + verdictQuestion }

// risk returns the sentences that say what may go wrong at the named calls, and what may prevent it.
func (r *Run) risk(s *subject, calls string) string {
	switch concernOf(s.Rule) {
	case LostPublish, LostMessage:
		return s.loss(calls) + s.lossHint()
	case Order:
		return "An older message may reach " + calls + " after a newer one." + r.guardHint(s)
	case Duplicate:
		if s.Rule == rulename.CheckThenAct {
			return "The deduplication check around " + calls + " may let a message be applied twice, or never."
		}
		return "A redelivery may run " + calls + " twice." + cmp.Or(r.guardHint(s), s.keyHint())
	}
	if s.finding != nil && s.finding.Category == category.CannotVerify {
		return calls + " could not be checked, so it may break a requirement in your settings."
	}
	if _, harm, ok := strings.Cut(s.failure(), ": "); ok {
		return "The risk at " + calls + " is that " + harm + "."
	}
	return "The failure that is described above may happen at " + calls + "."
}

// loss returns a sentence that says what is lost at the named calls.
func (s *subject) loss(calls string) string {
	switch isEvent := concernOf(s.Rule) == LostPublish; {
	case isEvent && s.finding != nil && isPremature(s.finding):
		return calls + " may send an event for a change that is never stored."
	case isEvent:
		return "The event that is sent by " + calls + " may be lost."
	case s.finding == nil: // the site is a step or a handler, and the rest of the work may be done
		return "After a failure or crash, the work of " + calls + " may never be done."
	}
	return "A message may be lost at " + calls + "."
}

// lossHint names the fact that kept the rule from deciding about a loss, or returns "".
func (s *subject) lossHint() string {
	switch {
	case s.reason(verdict.AckModeUnresolved).IsValid():
		return " The code is fine if the broker redelivers the message."
	case s.reason(verdict.Rejected).IsValid():
		return " The code is fine if a dead-letter queue keeps the message."
	case s.reason(verdict.UnrelatedWrite).IsValid():
		return " The code is fine if the event is unrelated to the write."
	}
	return ""
}

// guardHint names the check that may protect s, or returns "".
func (r *Run) guardHint(s *subject) string {
	switch guard := s.suspectedGuard(); {
	case !guard.Pos.IsValid():
		return ""
	case guard.Code == verdict.UnlockedGuard:
		return " Two deliveries at once may both pass " + r.describeCheck(guard) + "."
	default:
		return " The code is fine if " + r.describeCheck(guard) + " prevents this."
	}
}

// keyHint says when a unique key would protect the insert at s, or returns "".
func (s *subject) keyHint() string {
	o := s.mainOperation()
	onlyAddsRow := o != nil && (o.verb == verbInsert || o.verb == verbUpsert) && len(o.adds) == 0
	if onlyAddsRow && s.reason(verdict.SchemaUnresolved, verdict.ValueUnresolved, verdict.ColumnsUnresolved).IsValid() {
		return " The code is fine if a unique key gets the same value in each delivery."
	}
	return ""
}

// callNames lists the calls of the sites. The site of a lost message may be a whole handler, so
// the step that can fail replaces it.
func (r *Run) callNames(list []*subject) string {
	var calls []string
	for _, s := range list {
		if name := cmp.Or(r.callName(s.reason(verdict.ErrorIgnored, verdict.OptionalStep)), r.callbackPublisher(s), s.Callee); !slices.Contains(calls, name) {
			calls = append(calls, name)
		}
	}
	return abbreviate(calls)
}

// callbackPublisher returns the function that sends the event of s if s calls a parameter, whose
// name says nothing about the event. Otherwise it returns "".
func (r *Run) callbackPublisher(s *subject) string {
	callsParameter := func(c ir.Call) bool { return c.Node.Text == s.Callee && c.Node.CallsParameter() }
	if concernOf(s.Rule) != LostPublish || !slices.ContainsFunc(r.code().callsAt(s.Site), callsParameter) {
		return ""
	}
	return finding.ShortSymbol(r.publisherOf(s))
}

// isPremature reports whether f is about an event that precedes its change.
func isPremature(f *finding.Finding) bool {
	return f.Category == category.InsideTx || f.Category == category.BeforeWrite
}

// delivery describes how the messages of h are acknowledged and redelivered.
func delivery(h *handlers.Handler) string {
	ack := map[string]string{
		ir.AckReturn:   "returning without an error acknowledges the message",
		ir.AckExplicit: "the code acknowledges each message",
		ir.AckAuto:     "the client acknowledges whatever the result",
		ir.AckOffset:   "committing an offset acknowledges all earlier messages",
		ir.AckResponse: "a 2xx response acknowledges the message",
		ir.AckNone:     "the broker keeps no position",
	}[h.Ack]
	if ack == "" {
		return "how its messages are acknowledged and redelivered is not known"
	}
	return ack + "; redelivered " + impact.Redelivery(h)
}
