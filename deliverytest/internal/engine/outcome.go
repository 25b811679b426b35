package engine

import (
	"slices"
	"sync"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file executes a scenario, and compares its final state with the fault-free run. Before it
// reports a difference, it makes the further runs that may explain the difference.

// An execution is the result of one run of a scenario. It keeps the final state, so that the state
// can be compared again after further runs have shown, for example, which values are generated.
type execution struct {
	// Outcome holds what package judge needs to pass or fail the scenario, such as the right final
	// states, the differences from them, and the trace.
	judge.Outcome
	// got is the final state of the run.
	got state.Snapshot
	// tolerance decides which differences in the final state are tolerated after the faults of the
	// run.
	tolerance *judge.Tolerance
	// faults holds the scenario's faults, and whether each had been injected by the end of the run.
	faults fault.State
	// hasRelayed is true if the outbox relay of an in-process test has done anything in the run.
	hasRelayed bool
	// ended is the time at which the run ended.
	ended time.Time
}

// execute makes one run for a scenario. The run takes share slots of the semaphore that limits
// parallel runs. execute returns nil, and makes no run, for an outage of a server that the service
// does not use again after the first error: the scenario in which the request fails just once has
// already tested that.
func (t *Test) execute(scenario *plan.Scenario, share int) *execution {
	if scenario.Shorter != nil {
		if shorter := t.executions[scenario.Shorter](); shorter.Err == nil && !shorter.faults.Last().HasLaterOperation {
			return nil
		}
	}
	e := new(execution)
	from := t.template
	if scenario.Script == plan.FirstRequest {
		// This scenario tests the program's very first start. It begins with empty servers, since
		// t.template already holds what the program stores as it starts.
		from = &template{rows: from.rows}
	}
	r, err := t.withRun(from, share, func(r *run) (err error) {
		r.faults.Add(scenario.Faults...)
		e.Want, err = scripts[scenario.Script](r, scenario.Messages)
		e.got, err = r.snapshotUnless(err)
		e.tolerance = r.tolerance()
		return err
	})
	e.Err = err
	e.ended = time.Now()
	if r == nil {
		return e
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	e.Trace = r.trace
	e.faults = r.faults.Clone()
	e.hasRelayed = r.hasRelayed
	e.IsSwallowed = r.faults.IsSwallowed()
	e.IsStranded = r.watch.IsStranded
	switch {
	case err != nil, !r.faults.IsPending(): // the run has its own error, or has reached all faults
	case r.faults.Last().IsOptional:
		e.LacksOperation = !r.faults.Last().Operation.IsZero()
	default:
		e.Err = &judge.Problem{Kind: judge.Unreached, Text: r.faults.Missed()}
	}
	return e
}

// Outcome waits for the run of a scenario, or makes that run, and returns how its final state
// differs from the right states. It may make further runs to rule out harmless differences. It
// returns nil if the scenario would only repeat another scenario.
func (t *Test) Outcome(scenario *plan.Scenario) (*judge.Outcome, error) {
	e := t.executions[scenario]()
	if e == nil {
		return nil, nil
	}
	if e.Err == nil && e.faults.HasEndedByTime() {
		e = t.executeAlone(scenario)
	}
	t.isRelayIdle = t.isRelayIdle && !e.hasRelayed
	if e.Err != nil {
		return &e.Outcome, nil
	}
	differs := func() bool {
		e.Differences, e.Tolerated = e.tolerance.Differences(t.placeholders.Diff, e.Want, e.got)
		return len(e.Differences) > 0
	}
	if j := scenario.Swap; j > 0 && differs() {
		e.Want = slices.Concat(e.Want, t.finalStateOf(j-1, j, j-1))
	}
	if scenario.Script == plan.OutOfOrder && differs() {
		e.tolerance.Inboxes = t.inboxes()
	}
	// A value from a coarse clock, such as the current second, can be equal in the two fault-free
	// runs and differ in a scenario. Another fault-free run, made after the scenario, shows that
	// the value is generated.
	if differs() && t.comparedAt.Before(e.ended) {
		if err := t.learn(t.template); err != nil {
			return nil, err
		}
		differs()
	}
	first := scenario.Messages[0]
	isSwappedRace := t.Method == plan.Messages && scenario.Script == plan.Race && first > 0 && first == scenario.Swap
	switch {
	case len(e.Differences) == 0 && scenario.KeepsOrder():
		e.Differences = t.reordered(scenario, e)
	case len(e.Differences) > 0 && isSwappedRace && t.isReply(first):
		e.Differences = nil
		e.Tolerated = []string{"a race in which " + t.Method.NameOf(first) + " comes first, since it is a reply to what its predecessor sends"}
	}
	return &e.Outcome, nil
}

// isReply reports whether message i seems to be a reply to something that the service sends for
// message i-1, so that message i can never come first. That is so if handling message i-1 publishes
// something, and message i has no effect without message i-1.
func (t *Test) isReply(i int) bool {
	changes := func(from, to state.Snapshot, is func(source string) bool) bool {
		return slices.ContainsFunc(t.first.diff(from, to), func(d state.Difference) bool { return is(d.Source) })
	}
	isSent := func(source string) bool { return !state.IsTable(source) || state.IsOutbox(source) }
	return changes(t.snapshots[i-1], t.snapshots[i], isSent) &&
		!slices.ContainsFunc(t.finalStateOf(i-1, i), func(alone state.Snapshot) bool {
			return changes(t.snapshots[i-1], alone, func(source string) bool { return !state.IsInbox(source) })
		})
}

// findInboxes returns the tables with which the service deduplicates messages. It delivers the
// first message twice. A table counts if it is named like an inbox, and if the second delivery uses
// the table and from then on sends nothing and writes to no other kind of table.
func (t *Test) findInboxes() (tables []string) {
	works := [2]*work{handling(0), handling(0)}
	r, _ := t.withRun(t.template, t.share, func(r *run) error {
		for _, w := range works {
			if _, err := r.system.perform(w); err != nil {
				return err
			}
		}
		return nil
	})
	if r == nil || len(works[1].Operations) >= len(works[0].Operations) {
		return nil
	}
	for _, o := range works[1].Operations {
		if table := o.Table(); state.IsInbox(table) {
			tables = append(tables, state.TableNamed(table, t.FinalState()))
		} else if o.IsOutgoing() || o.Name.Verb != "SELECT" && table != "" {
			tables = nil
		}
	}
	return tables
}

// reordered returns a difference for each topic whose messages are published in another order in
// the execution e than in the fault-free run. A service may also publish in a random order. A topic
// therefore counts only if three more runs of the scenario reorder it too, and three more
// fault-free runs do not.
func (t *Test) reordered(scenario *plan.Scenario, e *execution) []state.Difference {
	const repeats = 3
	compare := func(got state.Snapshot) []state.Difference {
		ignored := state.Patterns(e.tolerance.Ignored)
		return t.placeholders.Reordered(t.FinalState().Without(ignored), got.Without(ignored))
	}
	found := compare(e.got)
	if !slices.ContainsFunc(found, func(d state.Difference) bool { return !t.isOrdered[d.Source] }) {
		return found
	}
	var again [2 * repeats]state.Snapshot
	var all sync.WaitGroup
	for i := range again {
		all.Add(1)
		go func() {
			defer all.Done()
			if i < repeats {
				again[i] = t.execute(scenario, t.share).got
			} else {
				again[i] = slices.Concat(t.deliverInOrder(len(t.Messages))...)
			}
		}()
	}
	all.Wait()
	for _, d := range found {
		t.isOrdered[d.Source] = true
		for i, got := range again {
			isSameTopic := func(other state.Difference) bool { return other.Source == d.Source }
			isReordered := slices.ContainsFunc(compare(got), isSameTopic)
			if hasFault := i < repeats; isReordered != hasFault {
				t.placeholders.Unorder(d.Source)
				e.Tolerated = append(e.Tolerated, d.Name+", which differs without a fault too")
				break
			}
		}
	}
	return compare(e.got)
}
