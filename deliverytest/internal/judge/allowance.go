package judge

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/result"
	"github.com/deliverylint/deliverylint/deliverytest/internal/step"
)

// This file says how the result of right code may differ from the undisturbed one.

// A Relay is what a run knows about the relay of its service.
type Relay struct {
	// IsConcurrent is set for a program. The test runs the relay of a function only between the calls of its handler.
	IsConcurrent bool
	// Steps holds its undisturbed steps, and the statements that a program makes while it is idle.
	Steps []step.Step
	// ReadsOutbox reports whether it may find work after a fault.
	ReadsOutbox bool
	// WasAtRest reports whether it had nothing in its hands when its process crashed.
	WasAtRest bool
	// In a race, HasLapsed reports whether the transaction of a paused relay has ended before
	// that could go on, and HasRivalPublished whether the second process has sent anything.
	HasLapsed, HasRivalPublished bool
}

// maySendTwice reports whether f can leave a right relay in doubt about what it has sent to a topic.
func (r Relay) maySendTwice(f *fault.State, topic string) bool {
	publishes := slices.ContainsFunc(r.Steps, step.Is(step.Publish))
	sendsThere := slices.ContainsFunc(r.Steps, func(s step.Step) bool { return s.Message.Topic == topic })
	switch {
	case !f.IsHit() && !f.HasFailedFirst, r.WasAtRest:
		return false
	case r.IsConcurrent && publishes && !sendsThere:
		return false
	case f.IsInjected() && f.IsInRelay: // the fault may have come between a publish and its mark
		return true
	case f.Kind == fault.LateAnswer && sendsThere: // a handler has left to the relay what it took for unsent
		return true
	case !r.IsConcurrent:
		return false
	case !f.IsInRelay: // a relay may be at any point when the handler meets a fault or is paused; a loop that sends nothing is none
		return publishes || r.ReadsOutbox
	case r.HasLapsed: // the paused relay has given up its claim, so that its rival may take the row
		return true
	default: // if the rival has sent nothing, the paused relay has given up waiting and sent the copy itself
		return !r.HasRivalPublished
	}
}

// Uses reports whether a statement of r is about a table, and has the given text.
func (r Relay) Uses(table, text string) bool {
	return slices.ContainsFunc(r.Steps, func(s step.Step) bool {
		_, own := s.VerbAndTable()
		isSame := strings.EqualFold(strings.TrimPrefix(own, "public."), table) || own != "" && strings.HasSuffix(table, "."+own)
		return isSame && strings.Contains(strings.ToLower(s.Name+s.Shape), strings.ToLower(text))
	})
}

// An Allowance knows what has happened in a run.
type Allowance struct {
	Fault fault.State
	Relay Relay
	// Reference holds the results of the undisturbed run, and Ignored the patterns that the test leaves out.
	Reference []result.Result
	Ignored   []string
	// HasDeadLetter reports whether the service has kept a message as one, and HasAged whether stored times have passed.
	HasDeadLetter, HasAged bool
	// HasLostConfirmation reports whether a real broker has stored a message, and its client has not heard so.
	HasLostConfirmation bool
	// Inboxes lists the tables in which a message that is to change nothing may still be recorded.
	Inboxes []string
}

// hasFailed reports whether a step may have failed. That is so in a race too, since one of a program that is paused may time out.
func (a *Allowance) hasFailed() bool {
	return a.Fault.IsInjected() || a.Fault.IsHit() && a.Relay.IsConcurrent
}

// isUsual reports whether the undisturbed run writes a field, or with an empty one a source.
func (a *Allowance) isUsual(source, field string) bool {
	return slices.ContainsFunc(a.Reference, func(r result.Result) bool { return r.Writes(source, field) })
}

// Differences returns what keeps got from being the nearest of the results in want, and what it has excused. diff compares two results.
func (a *Allowance) Differences(diff func(want, got result.Result) []result.Difference, want []result.Result, got result.Result) (fewest []result.Difference, excuses []string) {
	got = got.Without(result.Patterns(a.Ignored))
	var attempts []string
	isAttempts := func(source, field string) bool {
		if !a.hasFailed() || !result.IsAttempts(source, field) || a.isUsual(source, field) {
			return false
		}
		if got.Writes(source, field) {
			attempts = addNew(attempts, strings.TrimSuffix(source+"."+field, ".")+", which only a fault writes")
		}
		return true
	}
	for i, right := range want {
		var own []string
		harms := slices.DeleteFunc(diff(right.Without(result.Patterns(a.Ignored), isAttempts), got.Without(isAttempts)), func(d result.Difference) bool {
			why := a.excuse(d)
			if why != "" {
				own = addNew(own, d.Name+", "+why)
			}
			return why != ""
		})
		// Of a row without its event, or an event without its row, it is the event that others notice.
		isClearer := len(harms) == len(fewest) && len(harms) > 0 && !result.IsTable(harms[0].Source) && result.IsTable(fewest[0].Source)
		if i == 0 || len(harms) < len(fewest) || isClearer {
			fewest, excuses = harms, own
		}
	}
	slices.Sort(attempts)
	return fewest, append(excuses, attempts...)
}

// excuse returns why d is no harm, or "".
func (a *Allowance) excuse(d result.Difference) string {
	isRelays := func(text string) bool { return a.hasFailed() && a.Relay.Uses(d.Source, text) }
	switch column, _, _ := strings.Cut(d.Field, "."); {
	case d.Kind == result.Copy && d.HasID && a.Relay.maySendTwice(&a.Fault, strings.TrimPrefix(d.Source, result.Topic)):
		return "which a relay sends with the same ID"
	case d.Kind == result.Copy && d.HasNamedID && a.HasLostConfirmation:
		return "which a client sends again with the same ID"
	case a.Fault.Kind == fault.Unreadable && (d.Kind == result.Extra || d.Kind == result.Copy && !a.isUsual(d.Source, "")):
		return "which an unreadable message has left"
	case d.Kind == result.Missing && a.Fault.IsInjected() && a.Fault.IsInRelay && a.HasDeadLetter:
		return "for which the relay has kept a dead letter"
	case d.Kind == result.Missing && a.HasAged && a.Relay.Uses(d.Source, "DELETE "):
		return "which a loop has deleted when time had passed"
	case d.Expires && a.hasFailed() && !a.isUsual(d.Source, ""): // such as a lock that was not released
		return "which only a fault leaves, and which expires"
	case d.Kind == result.Extra && slices.Contains(a.Inboxes, d.Source):
		return "which stops a duplicate"
	case d.Kind == result.Changed && d.IsDelay() && isRelays(""):
		return "which is a relay's lease or backoff"
	case d.Kind == result.Changed && result.IsAttempts(d.Source, column) && d.Excess() >= 0 && isRelays(column),
		d.Kind == result.Extra && result.IsAttempts(d.Source, "") && isRelays("INSERT "):
		return "which counts a relay's attempts"
	}
	return ""
}
