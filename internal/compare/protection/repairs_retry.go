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
type Retry struct{ steps []located }

// RetryOf returns the Retry for a finding at pos, a call in the old revision. It has the steps
// that this call led to or acknowledged, as far as the new revision still has them.
func RetryOf(old, now []Flow, pos token.Position) Retry {
	var r Retry
	for i, j := range matchFlows(old, now).forward {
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
	return r
}

// Harm describes what keeps r from being a repair, or returns "". isUnguarded reports whether
// no duplicate check protects the database write at the end of a path.
func (r Retry) Harm(isUnguarded func(path []Call) bool) string {
	for _, l := range r.steps {
		if l.step.Poison != "" {
			return fmt.Sprintf("the failure is now retried, but so is %s, which can hold the partition for ever",
				l.step.Poison)
		}
		for _, i := range l.step.Redone {
			done := &l.flow.Steps[i]
			// An external call is in Redone only if effectunkeyed has found it unprotected.
			if done.Role == work || isUnguarded(l.flow.callsOf(done)) {
				return fmt.Sprintf("a failure of %s is now retried, but the retry repeats %s, "+
					"which is not shown to be safe to repeat", l.step, done)
			}
		}
	}
	return ""
}

// Caveat returns a warning if r retries a step without a limit, and "" otherwise. Such a retry
// is still a repair, as long as [Retry.Harm] knows of no error that is permanent.
func (r Retry) Caveat() string {
	for _, l := range r.steps {
		if l.step.IsEndless {
			return fmt.Sprintf("the retry has no limit, so a message for which %s always fails "+
				"can hold the partition for ever", l.step)
		}
	}
	return ""
}
