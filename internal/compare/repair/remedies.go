package repair

import (
	"cmp"
	"fmt"
	"go/token"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/compare/changes"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/obligation"
)

// This file says what to do about a repair that is not proven.

// nextStep returns the instruction for r, which ends with the given test.
func (r *repair) nextStep(test string) string {
	if r.needsReview {
		review := "check by hand that " + obligation.Unmet(r.finding.Rule, r.finding.Category)
		if r.old.Category == category.LockEndsEarly {
			review += " (the check can prove that if all three stand in the function that begins the transaction, or directly in its callback)"
		}
		return review + "; if so, keep the code and test it: " + test
	}
	return r.change() + "; if that would make right code worse, keep the code and test it: " + test
}

// change returns the change that may prove r. Another finding comes first, since no edit of r itself gets past it.
func (r *repair) change() string {
	switch others := r.blockingFindings(); {
	case len(others) == 1:
		return "first fix the other finding that blocks this one, " + others[0]
	case len(others) > 1:
		return "first fix the other findings that block this one, " + strings.Join(others, " and ")
	case r.remedy != "":
		return r.remedy
	}
	return "make the code show that " + obligation.Unmet(r.finding.Rule, r.finding.Category)
}

// blockingFindings returns the name and place of each finding that keeps r from being proven.
func (r *repair) blockingFindings() (list []string) {
	blockers := slices.Concat(r.blockers, r.faultsOfRelay())
	for _, f := range r.Now.Findings {
		isBlocker := func(s *verdict.Result) bool { return s.Rule == f.Rule && s.Site == f.Pos }
		if slices.ContainsFunc(blockers, isBlocker) && !finding.IsWithheld(f) {
			list = slicex.AppendNew(list, fmt.Sprintf("%s at %s:%d", f.Name(), r.Show(f.Pos.Filename), f.Pos.Line))
		}
	}
	return list
}

// faultsOfRelay returns the sends whose rows are marked too early, if r is in doubt because of their relay.
// The reason for such a doubt points at the function of the relay.
func (r *repair) faultsOfRelay() (sends []*verdict.Result) {
	if !r.Code.DoubtsRelay() {
		return nil
	}
	isInRelay := func(pos token.Position) bool {
		return pos.Filename == r.doubtful.Filename && slices.ContainsFunc(r.Now.Bodies[pos.Filename], func(body changes.Place) bool {
			return body.Has(pos.Line) && body.Has(r.doubtful.Line)
		})
	}
	for _, s := range r.Pairs.Now {
		if s.Category == category.MarkBeforeConfirm && (isInRelay(s.Site) || slices.ContainsFunc(s.Calls, isInRelay)) {
			sends = append(sends, s.Result)
		}
	}
	return sends
}

// remedyOf returns the change that may settle the site s, which is not safe, or "".
func remedyOf(s *verdict.Result) string {
	if s.Verdict == verdict.Unsafe {
		return category.Of(s.Category).Advice
	}
	return remedyFor(s.Rule, s.Reasons[0])
}

// remedyFor returns the change that may remove a doubt of a rule, or "".
func remedyFor(rule string, why verdict.Reason) string {
	if remedy := cmp.Or(recovery.RemedyFor(why), guard.RemedyFor(why), remedies[why.Code]); remedy != "" {
		return remedy
	}
	if why.Code == verdict.RelayUnresolved && why.Detail != "" {
		return "correct the code that sends the stored rows, where " + why.Detail
	}
	return why.Change(rule)
}

// remedies holds the changes for the doubts whose usual advice is to accept the site, which repairs nothing.
var remedies = map[verdict.Code]string{
	// To return the error of an optional step would make each retry repeat the work before it.
	verdict.ErrorIgnored:     handleIfNeeded,
	verdict.OptionalStep:     handleIfNeeded,
	verdict.ErrorPath:        "move that call off the path that follows another failure",
	verdict.TriggerOnly:      "give the handler the message as a parameter, and take the values of the write from it",
	verdict.PollerUnresolved: "let the poller select each row that this write leaves, and send the same message for it",
	verdict.ConfirmedLater:   "wait for the broker's answer in the function that publishes, and return its error",
	verdict.StoredCopy:       "return the error of the publish",
	verdict.AtMostOnce:       "use a consumer that redelivers a message whose handler fails",
	verdict.AckOption:        "turn off the option that acknowledges early",
	verdict.Rejected:         "requeue the failed message, or declare its dead-letter queue in the code",
	verdict.FileWrite:        "write the file and test its error before the acknowledgement",
	verdict.ValueUnresolved:  "take that key or value directly from a field of the message",
	verdict.DuplicateEvent:   "store the event only if the message is new, in the transaction that records it",
	verdict.GuardName:        guardInWrite,
	verdict.PossibleGuard:    guardInWrite,
	verdict.ContestedValue:   guardInWrite,
	verdict.CheckPurpose:     "recognize a duplicate by a unique key from the message, in the transaction of the work",
	verdict.PossibleLock:     "lock the rows with FOR UPDATE SKIP LOCKED until they are marked",
	verdict.ConditionalRetry: "count the attempts, and set the message aside after the last",
}

const (
	startRelay     = "start the relay in a program of the module, and keep it running until that program ends"
	handleIfNeeded = "if the message needs that step, return its error and make the work before it idempotent, but leave an optional step, such as a write to a cache, as it is"
	guardInWrite   = "put the test into the write itself, as a unique key from the message or a condition on the version or status that it sets"
)
