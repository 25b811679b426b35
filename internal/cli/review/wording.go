package review

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/query/paths"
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

// predicate returns a verb phrase such as "adds to accounts.balance".
func (o *operation) predicate() string {
	if o == nil {
		return "has an effect"
	}
	table := cmp.Or(o.object, "a table")
	switch {
	case o.verb == verbPublish:
		return "publishes" + prefixed(" to ", o.object)
	case o.verb == verbEnqueue:
		return "enqueues a message"
	case len(o.adds) > 0:
		return "adds to " + columnList(o.object, o.adds)
	case o.verb == verbInsert:
		return "inserts into " + table
	case o.verb == verbDelete:
		return "deletes from " + table
	case len(o.sets) > 0:
		return "sets " + columnList(o.object, o.sets)
	}
	return "writes to " + table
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
	does := s.Callee + " " + s.mainOperation().predicate()
	switch s.Rule {
	case missingInbox:
		return does + ": a redelivery applies it again"
	case checkThenAct:
		return s.Callee + " checks for a duplicate: two deliveries at once, or a crash before the record, apply the effect twice"
	case assignState:
		return does + ": a late message overwrites a newer state"
	case publishOutsideTx:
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

// doubt returns the closed question about s to which "yes" means that it is fine.
func (s *subject) doubt() string {
	guard := s.suspectedGuard()
	switch concern := concernOf(s.Rule); {
	case concern == LostPublish:
		return "Is that acceptable, or does other code make up for it?"
	case s.finding != nil && concern == Order:
		return "Do the messages arrive in order, or is an old value harmless?"
	case s.finding != nil:
		return "Is that harmless?"
	case s.reason(verdict.AckModeUnresolved).IsValid() && concern == LostMessage:
		return "Does the client redeliver after all, or is the loss acceptable?"
	case concern == LostMessage:
		return "Is that acceptable, or does other code make up for it?"
	case guard.Code == verdict.UnlockedGuard:
		return "Does the check" + at(guard) + " prevent that, even if two deliveries run at once?"
	case guard.IsValid():
		return "Does the check" + at(guard) + " prevent that?"
	case concern == Order:
		return "Does every message carry the same value, or do they arrive in order?"
	case s.reason(verdict.SchemaUnresolved, verdict.ValueUnresolved).IsValid() && s.Rule == missingInbox:
		return "Does a unique key that is the same in each delivery prevent that?"
	}
	return "Is that prevented, or harmless?"
}

func at(why verdict.Reason) string {
	if !why.Pos.IsValid() {
		return ""
	}
	return fmt.Sprintf(" at %s:%d", filepath.Base(why.Pos.Filename), why.Pos.Line)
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
	switch {
	case ack == "":
		return "how its messages are acknowledged and redelivered is not known"
	case !paths.Redelivered(h):
		return ack + "; a failed message is not redelivered"
	case h.OnError == ir.Redeliver:
		return ack + "; a failure or a crash causes a redelivery"
	}
	return ack + "; a crash causes a redelivery, but a failed message is skipped"
}
