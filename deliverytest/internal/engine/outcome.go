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

// This file plays a trial. Before it reports a difference, it makes the further runs that may explain it.

// A execution is an outcome, with what it takes to compare it again.
type execution struct {
	judge.Outcome
	got       state.Snapshot
	tolerance *judge.Tolerance
	// fault is as the run has left it, and hasRelayed reports whether the relay of a function has done anything.
	faults     fault.State
	hasRelayed bool
	ended      time.Time
}

// execute returns nil if the trial would only repeat another.
func (t *Test) execute(scenario *plan.Scenario, share int) *execution {
	if scenario.Shorter != nil {
		if once := t.executions[scenario.Shorter](); once.Err == nil && !once.faults.Last().HasLaterOperation {
			return nil
		}
	}
	o := new(execution)
	from := t.template
	if scenario.Script == plan.FirstRequest { // the template has what the first start has stored
		from = &template{rows: from.rows}
	}
	r, err := t.withRun(from, share, func(r *run) (err error) {
		r.faults.Add(scenario.Faults...)
		o.Want, err = scripts[scenario.Script](r, scenario.Messages)
		o.got, err = r.snapshotUnless(err)
		o.tolerance = r.tolerance()
		return err
	})
	if o.Err, o.ended = err, time.Now(); r == nil {
		return o
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	o.Trace, o.faults, o.hasRelayed, o.IsSwallowed, o.IsStranded = r.trace, r.faults.Clone(), r.hasRelayed, r.faults.IsSwallowed(), r.watch.IsStranded
	switch {
	case err != nil, !r.faults.IsPending():
	case r.faults.Last().IsOptional:
		o.LacksOperation = !r.faults.Last().Operation.IsZero()
	default:
		o.Err = &judge.Problem{Kind: judge.Unreached, Text: r.faults.Missed()}
	}
	return o
}

// Outcome returns what has come of a trial, or nil if that would only repeat another.
func (t *Test) Outcome(scenario *plan.Scenario) (*judge.Outcome, error) {
	o := t.executions[scenario]()
	if o == nil {
		return nil, nil
	}
	if o.Err == nil && o.faults.HasEndedByTime() {
		o = t.executeAlone(scenario)
	}
	if t.isRelayIdle = t.isRelayIdle && !o.hasRelayed; o.Err != nil {
		return &o.Outcome, nil
	}
	differs := func() bool {
		o.Differences, o.Tolerated = o.tolerance.Differences(t.placeholders.Diff, o.Want, o.got)
		return len(o.Differences) > 0
	}
	if j := scenario.Swap; j > 0 && differs() {
		o.Want = slices.Concat(o.Want, t.finalStateOf(j-1, j, j-1))
	}
	if scenario.Script == plan.OutOfOrder && differs() {
		o.tolerance.Inboxes = t.inboxes()
	}
	// A value from a coarse clock can be equal in two runs, and differ in a later one. A still later run then shows it.
	if differs() && t.learned.Before(o.ended) {
		if err := t.learn(t.template); err != nil {
			return nil, err
		}
		differs()
	}
	switch first := scenario.Messages[0]; {
	case len(o.Differences) == 0 && scenario.KeepsOrder():
		o.Differences = t.reordered(scenario, o)
	case len(o.Differences) > 0 && t.Method == plan.Messages && scenario.Script == plan.Race && first > 0 && first == scenario.Swap && t.isReply(first):
		o.Differences, o.Tolerated = nil, []string{"a race in which " + t.Method.NameOf(first) + " comes first, since it is a reply to what its predecessor sends"}
	}
	return &o.Outcome, nil
}

// isReply reports whether message i cannot come before its predecessor: that publishes something, and without it, i has no effect.
func (t *Test) isReply(i int) bool {
	changes := func(from, to state.Snapshot, is func(source string) bool) bool {
		return slices.ContainsFunc(t.first.diff(from, to), func(d state.Difference) bool { return is(d.Source) })
	}
	return changes(t.snapshots[i-1], t.snapshots[i], func(source string) bool { return !state.IsTable(source) || state.IsOutbox(source) }) &&
		!slices.ContainsFunc(t.finalStateOf(i-1, i), func(alone state.Snapshot) bool {
			return changes(t.snapshots[i-1], alone, func(source string) bool { return !state.IsInbox(source) })
		})
}

// findInboxes returns the tables that are named like an inbox, and at which the duplicate of the first message stops.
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

// reordered returns the topics whose order the fault of a trial changes. A service may also send
// in a random order, so the trial must show the same again, and further undisturbed runs must not.
func (t *Test) reordered(scenario *plan.Scenario, o *execution) []state.Difference {
	const repeats = 3
	compare := func(got state.Snapshot) []state.Difference {
		ignored := state.Patterns(o.tolerance.Ignored)
		return t.placeholders.Reordered(t.FinalState().Without(ignored), got.Without(ignored))
	}
	found := compare(o.got)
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
			if slices.ContainsFunc(compare(got), func(other state.Difference) bool { return other.Source == d.Source }) != (i < repeats) {
				t.placeholders.Unorder(d.Source)
				o.Tolerated = append(o.Tolerated, d.Name+", which differs without a fault too")
				break
			}
		}
	}
	return compare(o.got)
}
