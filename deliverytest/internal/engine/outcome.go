package engine

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file executes a scenario, and compares its final state with the fault-free run.

// An execution is the result of one run of a scenario. It keeps the final state, so that the state
// can be compared again after further runs have shown, for example, which values are generated.
type execution struct {
	// Outcome holds what package judge needs to pass or fail the scenario, such as the differences
	// from the right final state, and the trace.
	judge.Outcome
	// want holds the final states that would be right. For a request that has failed, the first
	// state has all effects of the request, and the second state has none.
	want []state.Snapshot
	// got is the final state of the run.
	got state.Snapshot
	// tolerance decides which differences in the final state are tolerated after the faults of the
	// run.
	tolerance *judge.Tolerance
	// faults holds the scenario's faults, and whether each had been injected by the end of the run.
	faults fault.State
	// deleted is the run's record of its deletes; see [run.deleted].
	deleted map[deletion]int
	// found holds the wrong results that the final state does not show; see [run.found].
	found []state.Difference
	// unjudged says what the run could not judge; see [run.unjudged].
	unjudged []string
	// sends holds the run's publishes and HTTP writes; see [run.sends].
	sends []op.Operation
	// placed lists the events of a scenario with partitions; see [run.placed].
	placed []placedEvent
	// hasRelayed is true if the outbox relay of an in-process test has done anything in the run.
	hasRelayed bool
	// hasExitedEarly is true if the run has ended because its program exited before any fault.
	hasExitedEarly bool
	// ended is the time at which the run ended.
	ended time.Time
}

// execute makes the runs for a scenario. Each run takes share slots of the semaphore that limits
// parallel runs. execute returns nil if the scenario needs no run; see [plan.Scenario.WhyNoRun].
func (t *Test) execute(scenario *plan.Scenario, share int) []*execution {
	switch {
	case scenario.Causes != nil:
		return t.executeVariants(scenario, share)
	case !t.needsRun(scenario):
		return nil
	}
	return slices.Concat(inParallel(1+scenario.ExtraRuns, func(int) []*execution {
		return t.executePastRareExits(scenario, share)
	})...)
}

// needsRun reports whether a run of the scenario could show more than other runs have shown. It waits
// for those runs, or makes them.
func (t *Test) needsRun(scenario *plan.Scenario) bool {
	switch {
	case scenario.Shorter != nil:
		// An outage is like a single failure if the service does not use the server again after the
		// first error, unless the service may be counting its deliveries.
		shorter := t.executions[scenario.Shorter]()[0]
		failure := shorter.faults.Last()
		mayGiveUpLater := scenario.Script == plan.Redeliver && !failure.IsInRelay && failure.MayBeCounted()
		return shorter.Err != nil || failure.HasLaterOperation || mayGiveUpLater
	case scenario.Plainer != nil:
		return slices.ContainsFunc(t.executions[scenario.Plainer](), func(e *execution) bool { return e.Err == nil })
	case scenario.Script == plan.RequestRace:
		// A request that is refused before its predecessor never gets to the operation that is paused.
		return !t.pairOf(scenario).orders[0].isRefused[0]
	}
	return true
}

// executeVariants makes a run for each write or publish on the error path of the given scenario. It
// waits for the runs that show that path, or makes them.
func (t *Test) executeVariants(scenario *plan.Scenario, share int) []*execution {
	variants := t.Variants(scenario, func(cause *plan.Scenario) (operations []op.Operation) {
		for _, e := range t.executions[cause]() {
			last := e.faults.Last()
			operations = append(operations, last.LaterOperations()...)
		}
		return operations
	})
	return slices.Concat(inParallel(len(variants), func(i int) []*execution {
		runs := t.executePastRareExits(variants[i], share)
		for _, e := range runs {
			e.Variant = variants[i]
		}
		return runs
	})...)
}

// inParallel calls f concurrently with each index below n, and returns the results in the order of
// the indexes.
func inParallel[T any](n int, f func(int) T) []T {
	results := make([]T, n)
	var all sync.WaitGroup
	for i := range n {
		all.Add(1)
		go func() {
			defer all.Done()
			results[i] = f(i)
		}()
	}
	all.Wait()
	return results
}

// executePastRareExits makes one run for a scenario, and returns its result as the last element.
//
// A program may exit by itself now and then, as after a race in its start. If the program exits
// before any fault, the scenario is therefore run again, up to three times in all. An exit that
// does not come each time is returned as the first element, with the problem [judge.RareExit]. Only
// an exit that comes each time is the result of the scenario.
func (t *Test) executePastRareExits(scenario *plan.Scenario, share int) []*execution {
	const tries = 3
	first := t.executeOnce(scenario, share)
	last := first
	for try := 1; try < tries && last.hasExitedEarly; try++ {
		last = t.executeOnce(scenario, share)
	}
	// Up to its fault, a scenario with one of these scripts does only what the fault-free runs have
	// done. So the scenario cannot have caused the exit, however often the exit comes.
	isBlameless := scenario.Script == plan.Redeliver || scenario.Script == plan.Request
	if !first.hasExitedEarly || last.hasExitedEarly && !isBlameless {
		return []*execution{first}
	}
	first.Err = &judge.Problem{Kind: judge.RareExit, Text: first.Err.Error()}
	if last.hasExitedEarly {
		return []*execution{first}
	}
	return []*execution{first, last}
}

// executeOnce makes one run for a scenario.
func (t *Test) executeOnce(scenario *plan.Scenario, share int) *execution {
	e := new(execution)
	from := t.template
	if scenario.Script == plan.FirstRequest {
		// This scenario tests the program's very first start. It begins with empty servers, since
		// t.template already holds what the program stores as it starts.
		from = &template{rows: from.rows}
	}
	pair := t.pairOf(scenario)
	if pair != nil && pair.orders[0].err != nil && pair.orders[1].err != nil {
		e.Err = fmt.Errorf("even if the two come one after the other, %w", pair.orders[0].err)
		return e
	}
	resendsTime := scenario.Plainer != nil && slices.ContainsFunc(t.executions[scenario.Plainer](), (*execution).sendsTime)
	r, err := t.withRun(from, share, func(r *run) (err error) {
		r.pair = pair
		r.resendsTime = resendsTime
		r.faults.Add(scenario.Faults...)
		e.want, err = scripts[scenario.Script](r, scenario.Messages)
		e.got, err = r.snapshotUnless(err)
		e.tolerance = r.tolerance()
		if t.hasUnusualMessage(e.got) {
			e.OwnTopics = r.ownTopics()
		}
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
	e.deleted = r.deleted
	e.found = r.found
	e.unjudged = slices.Concat(r.unjudged, r.strays)
	e.sends = r.sends
	e.placed = r.placed
	e.KeyConflicts = r.keyConflicts
	e.BeforeShifts = r.beforeShifts
	e.hasRelayed = r.hasRelayed
	e.hasExitedEarly = r.hasExitedEarly
	e.IsSwallowed = r.faults.IsSwallowed()
	e.IsInRelay = r.faults.Last().IsInRelay
	e.IsStranded = r.watch.IsStranded
	e.LacksOperation = r.faults.LacksOperation()
	if err == nil && r.faults.IsPending() && !r.faults.Last().IsOptional {
		e.Err = &judge.Problem{Kind: judge.Unreached, Text: r.faults.Missed()}
	}
	return e
}

// hasUnusualMessage reports whether got has a message on a topic to which the fault-free run has not
// published. Only the advice for such a message needs [judge.Outcome.OwnTopics].
func (t *Test) hasUnusualMessage(got state.Snapshot) bool {
	return slices.ContainsFunc(got, func(e state.Entry) bool {
		return strings.HasPrefix(e.Source, state.TopicPrefix) && !t.FinalState().Has(e.Source)
	})
}

// Outcomes waits for the runs of a scenario, or makes those runs, and returns how the final state
// of each run differs from the right states. Most scenarios have one run. The result is empty if
// the scenario would only repeat another scenario.
func (t *Test) Outcomes(scenario *plan.Scenario) (outcomes []*judge.Outcome) {
	for _, e := range t.executions[scenario]() {
		outcome := t.compare(cmp.Or(e.Variant, scenario), e)
		outcome.Variant = e.Variant
		outcomes = append(outcomes, outcome)
	}
	return outcomes
}

// Repeat runs each of the scenarios once more, in parallel, and returns their outcomes in the same
// order.
func (t *Test) Repeat(scenarios []*plan.Scenario) (outcomes []*judge.Outcome) {
	repeats := inParallel(len(scenarios), func(i int) []*execution {
		return t.executePastRareExits(scenarios[i], t.share)
	})
	for i, runs := range repeats {
		outcomes = append(outcomes, t.compare(scenarios[i], runs[len(runs)-1]))
	}
	return outcomes
}

// compare returns the outcome of e, a run of the given scenario, with the differences from the
// right final states. It may make further runs to find out which states are right.
func (t *Test) compare(scenario *plan.Scenario, e *execution) *judge.Outcome {
	if e.Err == nil && e.faults.HasEndedByTime() {
		e = t.executeAlone(scenario)
	}
	t.isRelayIdle = t.isRelayIdle && !e.hasRelayed
	if e.Err != nil {
		return &e.Outcome
	}
	var plainer []state.Difference
	if scenario.Plainer != nil {
		for _, o := range t.Outcomes(scenario.Plainer) {
			plainer = append(plainer, o.Differences...)
		}
	}
	differs := func() bool {
		t.findDifferences(e, plainer)
		return len(e.Differences) > 0
	}
	if scenario.Swap > 0 && differs() {
		e.want = slices.Concat(e.want, t.swapped(scenario))
	}
	// A value from a coarse clock, such as the current second, can be equal in the two fault-free
	// runs and differ in a scenario. Another fault-free run, made after the scenario, shows that
	// the value is generated.
	if differs() && t.comparedAt.Before(e.ended) {
		if err := t.learn(t.template); err != nil {
			// The error has the trace of the fault-free run.
			return &judge.Outcome{Err: &judge.Problem{Kind: judge.Misuse, Text: err.Error()}}
		}
		t.findDifferences(e, plainer)
	}
	return t.completeOutcome(scenario, e)
}

// findDifferences sets e.Differences and e.Tolerated from the final state of e. It leaves out the
// differences with the same name as one in plainer; see [plan.Scenario.Plainer].
func (t *Test) findDifferences(e *execution, plainer []state.Difference) {
	e.Differences, e.Tolerated = e.tolerance.Differences(t.placeholders.Diff, e.want, e.got)
	e.Differences = slices.DeleteFunc(e.Differences, func(d state.Difference) bool {
		return slices.ContainsFunc(plainer, func(other state.Difference) bool { return other.Name == d.Name })
	})
}

// completeOutcome returns the outcome of e, a run of the given scenario, after [Test.findDifferences]. It
// adds the other wrong results, such as a wrong order.
func (t *Test) completeOutcome(scenario *plan.Scenario, e *execution) *judge.Outcome {
	hasFailedRequest := t.Method == plan.Requests && len(e.want) == 2 && !scenario.IsConcurrent()
	if hasFailedRequest && len(e.Differences) > 0 {
		t.compareWithBothEnds(e)
	}
	e.Reordered = t.wrongOrder(scenario, e)
	e.Differences = slices.Concat(e.found, e.Differences)
	e.Tolerated = slices.Concat(e.Tolerated, e.unjudged)
	if scenario.Script == plan.Redeliver || scenario.Script == plan.Request {
		e.SkippedDeletes = t.skippedDeletes(scenario.Messages[0], e)
	}
	return &e.Outcome
}

// differencesFrom returns the differences between the final state of e and the one state want,
// apart from the tolerated differences.
func (t *Test) differencesFrom(want state.Snapshot, e *execution) []state.Difference {
	differences, _ := e.tolerance.Differences(t.placeholders.Diff, []state.Snapshot{want}, e.got)
	return differences
}

// compareWithBothEnds describes the wrong final state of e, in which a request has failed, by its
// differences from both right states: all effects of the request, and none.
func (t *Test) compareWithBothEnds(e *execution) {
	all, none := e.want[0], e.want[1]
	undone, done := t.differencesFrom(all, e), t.differencesFrom(none, e)
	effects := t.first.diff(none, all)
	isEffectOfRequest := func(d state.Difference) bool {
		return slices.ContainsFunc(effects, func(effect state.Difference) bool { return effect.Source == d.Source })
	}
	switch {
	case !slices.ContainsFunc(undone, state.Difference.IsLacking):
		// The request has had all its effects, and more, such as a duplicate.
		e.Differences = undone
	case !slices.ContainsFunc(done, isEffectOfRequest):
		// The request has had none of its effects, but has left something else, such as a log.
		e.Differences = done
	default:
		e.Done = done
		e.Undone = undone
	}
}

// ignoresTarget reports whether the test leaves out the table or the Redis keys of the statement o.
func (t *Test) ignoresTarget(o op.Operation) bool {
	return t.Ignores(o.Table(), "") || t.Ignores(state.KeyPrefix+o.Table(), "")
}

// A deletion identifies the deletes with one name that the service makes for one message.
type deletion struct {
	// message is the index of the test's message.
	message int
	// name is the name of the statement or command, such as "DEL balance:*".
	name op.Name
}

// skippedDeletes returns the names of the deletes that the handler makes for the given message in
// the fault-free run, but has never made in the run e, although e has all other effects of the
// message. It returns only a delete that removes nothing in the whole fault-free run, as when the
// test has not filled a cache. The final state cannot show that such a delete is lost.
func (t *Test) skippedDeletes(message int, e *execution) (names []string) {
	removed := map[op.Name]int{}
	t.first.locked(func() {
		for d, rows := range t.first.deleted {
			removed[d.name] += rows
		}
	})
	for _, o := range t.Works[message].Handler {
		rows, isDelete := removed[o.Name]
		_, wasMade := e.deleted[deletion{message, o.Name}]
		if isDelete && rows == 0 && !wasMade && o.Occurrence == 1 && !t.ignoresTarget(o) {
			names = append(names, o.Name.String())
		}
	}
	if names != nil && len(t.differencesFrom(e.want[0], e)) > 0 {
		return nil
	}
	return names
}
