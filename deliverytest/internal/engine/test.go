// Package engine makes the runs of a test: it starts processes, gives them their messages and
// their turns, injects the fault, and waits. What to try and what it means is decided below it.
//
// One mutex guards a run, since its processes share the turn. A comment says if a caller must hold it.
package engine

import (
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/command"
	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/result"
)

// A Spec is what the user has said. The engine knows the messages by their index.
type Spec struct {
	Question plan.Question
	// Setup may be nil.
	Setup func(*Process) error
	Start func(*Process) (Handler, error)
	// Messages holds the text of each.
	Messages            []string
	Ignore, DeadLetters []string
	Timeout             time.Duration
	Attempts            int
	// MustPublish is set if an earlier execution of the test has published something.
	MustPublish bool
	// IsPartial is set if only some outcomes will be asked for, so that no trial is played ahead.
	IsPartial bool
}

// Ignores is the [result.Filter] for Ignore.
func (s *Spec) Ignores(source, field string) bool { return result.Patterns(s.Ignore)(source, field) }

// A Test makes the runs for one Spec. Only one goroutine may use it.
type Test struct {
	*Spec
	builder  command.Builder
	template *template
	masks    *result.Masks
	reference
	traits
	// first is the run of the reference. ended is its end, and learned the start of the latest run that it was compared with.
	first          *run
	ended, learned time.Time
	// outdated is set to a run whose late work has shown the reference to be incomplete.
	outdated *atomic.Pointer[run]
	// kept holds the runs that stay open until the end of the test.
	kept []*run
	// swapped holds, for a message, the result if it comes before its predecessor.
	swapped map[int][]result.Result
	schedule
}

// New returns a test that has made no run yet. It must be closed.
func New(spec *Spec) *Test {
	t := &Test{Spec: spec, outdated: new(atomic.Pointer[run]), swapped: map[int][]result.Result{}}
	t.share = capacity / functionRuns
	return t
}

// Explore makes the reference, and starts to play the trials that it returns. The notes are for the log of the test.
func (t *Test) Explore() (trials []*plan.Trial, notes []string, err error) {
	if t.template, err = t.newTemplate(); err != nil {
		return nil, nil, err
	}
	if t.traits = t.template.traits; t.habits != nil {
		return t.exploreProgram()
	}
	return t.begin(t.makeFunctionReference)
}

// begin makes a reference with the given function, and starts to play its trials.
func (t *Test) begin(makeReference func() error) (trials []*plan.Trial, notes []string, err error) {
	t.masks, t.reference = result.NewMasks(t.template.rows), reference{}
	if err := makeReference(); err != nil {
		return nil, nil, err
	}
	t.FixedPort = t.fixedPort
	trials, leftOut := plan.Trials(t.Question, &t.Reference)
	t.playAhead(trials)
	return trials, []string{leftOut}, nil
}

// A playing is an outcome, with what it takes to compare it again.
type playing struct {
	judge.Outcome
	got       result.Result
	allowance judge.Allowance
	hasSequel bool
	ended     time.Time
}

// play returns nil if the trial would only repeat another.
func (t *Test) play(trial *plan.Trial) *playing {
	if trial.Shorter != nil {
		if once := t.played[trial.Shorter](); once.Err == nil && !once.hasSequel {
			return nil
		}
	}
	o := new(playing)
	r, err := t.withRun(t.template, func(r *run) (err error) {
		r.fault.Fault = trial.Fault
		o.Want, err = plays[trial.Play](r, trial.Messages)
		o.got, err = r.snapshotUnless(err)
		o.allowance = r.allowance()
		return err
	})
	o.Err, o.ended, o.allowance.InboxRows = err, time.Now(), trial.Play == plan.ComeLate
	if r == nil {
		return o
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	o.Story, o.hasSequel, o.IsSwallowed, o.IsStranded = r.story, r.fault.HasSequel, r.fault.IsSwallowed(), r.watch.IsStranded
	if err == nil && r.fault.Kind != nil && !r.fault.IsHit() {
		o.Err = &judge.Problem{Kind: judge.Unreached, Text: r.fault.Missed()}
	}
	return o
}

// Outcome returns what has come of a trial, or nil if that would only repeat another.
// Before it reports a difference, it makes the further runs that may explain it.
func (t *Test) Outcome(trial *plan.Trial) (*judge.Outcome, error) {
	o := t.played[trial]()
	if o == nil {
		return nil, nil
	}
	differs := func() bool {
		if o.Err == nil {
			o.Differences = o.allowance.Differences(t.masks.Diff, o.Want, o.got)
		}
		return len(o.Differences) > 0
	}
	if !differs() {
		return &o.Outcome, nil
	}
	if j := trial.Swap; j > 0 {
		if _, isKnown := t.swapped[j]; !isKnown {
			t.swapped[j] = t.resultOf(j-1, j, j-1)
		}
		o.Want = slices.Concat(o.Want, t.swapped[j])
	}
	// A value from a coarse clock can be equal in two runs, and differ in a later one. A still later run then shows it.
	if differs() && t.learned.Before(o.ended) {
		if err := t.learn(t.template); err != nil {
			return nil, err
		}
		differs()
	}
	return &o.Outcome, nil
}

// Result returns the undisturbed result.
func (t *Test) Result() result.Result { return t.results[len(t.Messages)] }

// Record returns the recorded form of a result.
func (t *Test) Record(r result.Result) *result.File {
	return t.masks.Record(r, t.template.rows, t.Ignores, strings.Join(t.Messages, "\n"))
}

// LearnSetup runs Setup again, and masks the values that it generates. They are the same in all runs of a test, but not in the next test.
func (t *Test) LearnSetup() error {
	other, err := t.newTemplate()
	if err != nil {
		return err
	}
	time.Sleep(time.Until(t.ended.Add(time.Second))) // so that a clock in any format differs too
	return t.learn(other)
}

// Finish ends the first run, which has had the whole test to show work that it does late, and returns any such error.
func (t *Test) Finish() error {
	r := t.first
	if r.stopAll(); r.err() != nil {
		return r.explain(r.err())
	}
	if r.outdated.Load() != r {
		return nil
	}
	now, err := r.snapshot()
	if err != nil || len(r.diff(t.Result(), now)) == 0 { // as after a heartbeat
		return err
	}
	return r.explainLateWork()
}

// Close ends all runs.
func (t *Test) Close() error {
	t.isDone.Store(true)
	t.workers.Wait()
	for _, r := range t.kept {
		r.close()
	}
	return t.builder.Close()
}
