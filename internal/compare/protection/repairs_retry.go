package protection

import (
	"fmt"
	"go/token"
	"slices"
)

// This file judges a change that repairs a lost message by having the failed work retried:
//
//	if err := save(m); err != nil {
//		return err // was log.Print(err)
//	}
//
// It finds that work in the new revision, and describes its [Hazards].

// A Retry holds the steps of the new revision whose failure lost the message in the old revision.
type Retry struct {
	steps []located
	// settled is the same, unless the finding was at an option such as autoAck, to which no step
	// leads. It then holds the steps that the new code acknowledges.
	settled []located
	// dropped is the result of stillDropped.
	dropped map[*Step]bool
}

// RetryOf returns the Retry for a finding at pos, a call in the old revision. It has the steps
// that this call led to or acknowledged, as far as the new revision still has them.
// acks are the sites that have taken its place.
func (ch *Change) RetryOf(pos token.Position, acks []token.Position) Retry {
	old, now := ch.old, ch.now
	r := Retry{dropped: ch.dropped()}
	for i, j := range ch.flows().forward {
		lost := stepsAckedAt(old[i:i+1], []token.Position{pos})
		if len(lost) == 0 || j < 0 {
			continue
		}
		oldFlow, newFlow := &old[i], &now[j]
		for oldStep, newStep := range matchSteps(oldFlow, newFlow).forward {
			if newStep >= 0 && slices.Contains(lost, located{flow: oldFlow, step: &oldFlow.Steps[oldStep]}) {
				r.steps = append(r.steps, located{flow: newFlow, step: &newFlow.Steps[newStep]})
			}
		}
	}
	if r.settled = r.steps; len(r.steps) == 0 {
		r.settled = stepsAckedAt(now, acks)
	}
	return r
}

// HasTemporaryQueue reports whether a crash deletes the queue, so that no acknowledgement can save its messages.
func (r Retry) HasTemporaryQueue() bool {
	return slices.ContainsFunc(r.settled, func(l located) bool { return l.step.HasTemporaryQueue })
}

// Harm describes what keeps r from being a repair and how to mend that, or returns "" twice. isUnguarded reports whether
// no duplicate check protects the database write at the end of a path.
func (r Retry) Harm(isUnguarded func(path []Call) bool) (why, remedy string) {
	for _, l := range r.steps {
		if l.step.Poison != "" {
			return fmt.Sprintf("a failure now keeps the message, but so does %s, which can hold the partition for ever",
				l.step.Poison), "set a message aside after " + l.step.Poison + ", or limit the attempts"
		}
		for _, i := range l.step.Redone {
			done := &l.flow.Steps[i]
			// An external call is in Redone only if effectunkeyed has found it unprotected.
			if done.Role == work || isUnguarded(l.flow.callsOf(done)) {
				return fmt.Sprintf("a failure of %s now keeps the message, but the next attempt repeats %s, "+
					"which is not shown to be idempotent", l.step, done), "make " + done.String() + " idempotent"
			}
		}
	}
	for _, l := range r.settled {
		switch {
		case l.step.SkipsBatch:
			return fmt.Sprintf("a failure of %s ends the loop over the batch, and the next commit covers the messages that were not handled", l.step),
				"retry the failed message in place, or stop the consumer before its next commit"
		case l.step.Spins == spins:
			return fmt.Sprintf("a message for which %s always fails is now retried at once, and no limit was found", l.step),
				"delay each retry, or limit the attempts"
		}
	}
	return "", ""
}

// Caveats returns the risks that do not keep r from being a repair. A delayed retry without a limit
// is one, as long as [Retry.Harm] knows of no error that is permanent.
func (r Retry) Caveats() (list []string) {
	if i := slices.IndexFunc(r.steps, func(l located) bool { return l.step.IsEndless }); i >= 0 {
		list = append(list, fmt.Sprintf("the retry has no limit, so a message for which %s always fails "+
			"can hold the partition for ever", r.steps[i].step))
	}
	if slices.ContainsFunc(r.settled, func(l located) bool { return l.step.Spins == maySpin }) {
		list = append(list, "the code neither delays nor limits the retry, so check that the broker does")
	}
	if i := slices.IndexFunc(r.settled, func(l located) bool { return r.dropped[l.step] }); i >= 0 {
		list = append(list, fmt.Sprintf("as before, the error of %s is dropped", r.settled[i].step))
	}
	return list
}
