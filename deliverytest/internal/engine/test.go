// Package engine makes the runs of a test: it starts processes, gives them their messages and
// their turns, injects the fault, and waits. What to try and what it means is decided below it.
//
// One mutex guards a run, since its processes share the turn. A comment says if a caller must hold it.
package engine

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// A Spec is what the user has said. The engine knows the messages by their index.
type Spec struct {
	Method plan.Method
	// Setup may be nil.
	Setup func(*Process) error
	Start func(*Process) (Handler, error)
	// Messages holds the text of each.
	Messages            []string
	Ignore, DeadLetters []string
	StopAt              []string
	Timeout             time.Duration
	Attempts            int
	// Database is the product that a program gets at its usual port, even if Start has not asked for it.
	Database *op.Backend
	// Password is replaced in all that the code under test prints or returns. It may be empty.
	Password string
	// OnBuild is told the binary of each program, and the directory of its module if it was built.
	OnBuild func(binary, root string)
	// OnPlan is told the number of trials before the first is played.
	OnPlan func(scenarios int)
	// IsWord is that of [op.Host].
	IsWord func(text string) bool
	// MustPublish is set if an earlier execution of the test has published something.
	MustPublish bool
	// IsPartial is set if only some outcomes will be asked for, so that no trial is played ahead.
	IsPartial bool
}

// Ignores is the [state.Filter] for Ignore.
func (s *Spec) Ignores(source, field string) bool { return state.Patterns(s.Ignore)(source, field) }

// A Test makes the runs for one Spec. Only one goroutine may use it.
type Test struct {
	*Spec
	machine machine
	pool    *pool
	traffic traffic
	// secrets holds those of all runs.
	secrets      secrets
	template     *template
	placeholders *state.Placeholders
	faultFreeRun
	findings
	// first is the run of the reference. ended is its end, and learned the start of the latest run that it was compared with.
	first             *run
	ended, comparedAt time.Time
	// outdated is set to a run whose late work has shown the reference to be incomplete.
	outdated *atomic.Pointer[run]
	// kept holds the runs that stay open until the end of the test.
	kept []*run
	// others holds the result of each other order of messages that was tried, and isOrdered the topics whose order is known to be fixed.
	otherOrders map[string][]state.Snapshot
	isOrdered   map[string]bool
	inboxes     func() []string
	// isRelayIdle reports whether the relay of a function has done nothing in any run so far.
	isRelayIdle bool
	schedule
}

// New returns a test that has made no run yet. It must be closed.
func New(spec *Spec) *Test { return newTest(spec, new(localMachine), sharedPool) }

func newTest(spec *Spec, m machine, p *pool) *Test {
	t := &Test{
		Spec:        spec,
		machine:     m,
		pool:        p,
		outdated:    new(atomic.Pointer[run]),
		otherOrders: map[string][]state.Snapshot{},
		isOrdered:   map[string]bool{},
	}
	t.share = capacity / functionRuns
	t.inboxes = sync.OnceValue(t.findInboxes)
	t.oneRun = newChanMutex()
	return t
}

// Explore makes the reference, and starts to play the trials that it returns. The notes are for the log of the test.
func (t *Test) Explore() (scenarios []*plan.Scenario, notes []string, err error) {
	t.template, err = t.newTemplate()
	if err != nil {
		return nil, nil, err
	}
	t.findings = t.template.findings
	if t.profile != nil {
		return t.exploreProgram()
	}
	return t.planScenarios(t.makeFaultFreeRunOfFunction)
}

// maxScenarios is a limit at which a test takes minutes, since each run delivers the earlier messages again.
const maxScenarios = 3000

// begin makes a reference with the given function, and starts to play its trials.
func (t *Test) planScenarios(makeFaultFreeRun func() error) (scenarios []*plan.Scenario, notes []string, err error) {
	t.placeholders = state.NewPlaceholders(t.template.rows, strings.Join(t.Messages, "\n"))
	t.faultFreeRun = faultFreeRun{}
	if err := makeFaultFreeRun(); err != nil {
		return nil, nil, err
	}
	t.FixedPort = t.fixedPort
	scenarios, notes = plan.Scenarios(t.Method, &t.FaultFreeRun)
	if len(scenarios) > maxScenarios {
		return nil, nil, fmt.Errorf("these messages need %d scenarios, and a test may have %d. Divide them among several tests; two for each handler are mostly enough",
			len(scenarios), maxScenarios)
	}
	t.OnPlan(len(scenarios))
	t.executeAhead(scenarios)
	return scenarios, append(notes, t.unusedSubscriptions), nil
}

// FinalState returns the undisturbed result.
func (t *Test) FinalState() state.Snapshot { return t.snapshots[len(t.Messages)] }

// Recorder returns what compares a result with a recorded file.
func (t *Test) Recorder() state.Recorder {
	return state.Recorder{
		Placeholders: t.placeholders,
		Seed:         t.template.rows,
		Ignored:      t.Ignores,
		Hide:         t.first.unknownSecrets().hide,
	}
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
	r.stopAll()
	if r.err() != nil {
		return r.explain(r.err())
	}
	if t.isRelayIdle && !t.IsPartial {
		return r.explain(errIdleRelay)
	}
	if r.outdated.Load() != r {
		return nil
	}
	now, err := r.snapshot()
	if err != nil || len(r.diff(t.FinalState(), now)) == 0 { // as after a heartbeat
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
	return t.machine.close()
}
