package plan

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file says in which order to start the scenarios. The order only affects how long a test takes.

// A length says what the run of a scenario mostly waits for in an end-to-end test. The constants are
// in the order in which such scenarios are started.
type length int

const (
	// backoff is the length of a run that waits for the program's own delays, as in an outage.
	backoff length = iota
	// patience is the length of a run that waits for about a quarter of the timeout, because a publish
	// hangs or a message may be sent twice.
	patience
	// pause is the length of a run that holds the program back for a second or two, or that needs
	// fault-free runs of its own first.
	pause
	// brief is the length of a run that only waits for the program's work.
	brief
	// dependent is the length of a scenario that first needs the results of other scenarios.
	dependent
)

// StartingOrder returns the scenarios in the order in which to start them. In an end-to-end test, the
// longest come first, so that the others run while those wait. The runs of an in-process test hardly
// wait, so they keep the order in which they are judged.
func (run *FaultFreeRun) StartingOrder(scenarios []*Scenario) []*Scenario {
	ordered := slices.Clone(scenarios)
	if run.IsProgram {
		slices.SortStableFunc(ordered, func(a, b *Scenario) int { return cmp.Compare(run.lengthOf(a), run.lengthOf(b)) })
	}
	return ordered
}

// lengthOf estimates the length of s in an end-to-end test.
func (run *FaultFreeRun) lengthOf(s *Scenario) length {
	switch {
	case s.Plainer != nil, s.Causes != nil:
		return dependent
	case s.Kind.Then == fault.KeepFailing, s.Kind.IsNoticedLate:
		return backoff
	case run.mayResend(s):
		return patience
	case slices.Contains([]Script{Backlog, LostBacklog, RelayBacklog, SlowRelay, Overlap, RequestRace}, s.Script):
		return pause
	}
	return brief
}

// mayResend reports whether s can make the program repeat a publish or call.
func (run *FaultFreeRun) mayResend(s *Scenario) bool {
	if len(s.Messages) == 0 {
		return false
	}
	w := run.Works[s.Messages[0]]
	firstSend := slices.IndexFunc(w.Handler, op.Operation.IsOutgoing)
	isTarget := func(o op.Operation) bool { return len(s.Faults) > 0 && o.ID() == s.Faults[len(s.Faults)-1].Operation }
	isSendAndTarget := func(o op.Operation) bool { return o.IsOutgoing() && isTarget(o) }
	switch {
	case slices.ContainsFunc(slices.Concat(w.Handler, w.Relay), isSendAndTarget) && s.Kind.Class != fault.Redelivery:
		// The program does not find out whether the send has taken effect.
		return s.Kind.Then == fault.Kill || s.Kind.IsAmbiguous()
	case firstSend < 0:
		return false
	case s.Script == Redeliver:
		// The message comes again after its handler has sent something.
		return slices.Contains(w.Acks, s.Faults[0].Operation) || slices.ContainsFunc(w.Handler[firstSend:], isTarget)
	}
	return s.Kind.Class == fault.Redelivery
}
