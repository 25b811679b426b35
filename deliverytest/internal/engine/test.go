package engine

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file has the API through which the root package runs a test.

// A Spec describes one test: the user's functions, messages and options. The engine refers to a
// message by its index in Messages.
type Spec struct {
	// Method is the method that the user's test has called, such as Messages or Requests. It
	// selects the scenarios.
	Method plan.Method
	// Setup fills the empty servers with the schema and the data that each run starts from. It may
	// be nil.
	Setup func(*Process) error
	// Start starts one process of the service, and returns the handler that gives the process a
	// message. It is called in each run, and again after each crash.
	Start func(*Process) (Handler, error)
	// Messages holds the values of each message as text, in the order in which the messages
	// happened; see [state.Describe].
	Messages []string
	// Shown holds each message as a trace shows it; see [state.Show].
	Shown []string
	// Ignore holds patterns for the tables, columns, topics and HTTP calls that no comparison looks
	// at.
	Ignore []string
	// DeadLetters holds patterns for the tables and topics in which the service keeps the messages
	// that it has given up on.
	DeadLetters []string
	// StopAt holds patterns for the topics whose messages must not reach the service's own
	// consumers.
	StopAt []string
	// Accepted holds the test's calls of Accept, which tolerate known failures.
	Accepted []judge.Acceptance
	// Timeout limits each call of an in-process service, and the time for which a program may make
	// no progress. If it is 0, the limit is 30 seconds for a call and 20 seconds for a program.
	Timeout time.Duration
	// Attempts is how often an operation must fail before an outage ends. If it is 0, the number is
	// 12.
	Attempts int
	// Database is the test's SQL server. A program that dials the server's default port, such as
	// 5432, gets a proxy for it, even if the Start function has not asked for its address.
	Database *op.Backend
	// Secrets holds the texts that the test must neither print nor record. The runs add what they see
	// in the service's requests. The caller must pass each text of the test through
	// [state.Secrets.Printable].
	Secrets *state.Secrets
	// OnBuild is called before each start of an executable under test, with the path of its binary.
	// root is the directory of its module, if the test has compiled the binary.
	OnBuild func(binary, root string)
	// OnPlan is called with the number of scenarios, before the first scenario is executed.
	// fixedPort is the port that lets only one scenario run at a time, or 0.
	OnPlan func(scenarios, fixedPort int)
	// OnFailure is called during [Test.Explore] with one line about the first failure of an end-to-end
	// test, while other scenarios may still be running. It is not called for each kind of failure.
	OnFailure func(summary string)
	// OnRestart is called if an end-to-end test discards its runs and begins again, because the program
	// has worked after it seemed idle. A failure that OnFailure has got then no longer counts.
	OnRestart func()
	// LooksLikeWord reports whether text, a part of a key or of a URL, has the form of a fixed word
	// and not of an ID.
	LooksLikeWord func(text string) bool
	// IsInCode reports whether text, which looks like a word, occurs in the code under test.
	IsInCode func(text string) bool
	// MustPublish is true if an earlier execution of the test has seen the service publish. A
	// fault-free run in which a program with a broker publishes nothing is then an error.
	MustPublish bool
	// IsPartial is true if the caller will ask for the outcomes of only some scenarios, as with go
	// test -run. No scenario is then executed ahead of time.
	IsPartial bool
}

// Ignores reports whether a pattern in s.Ignore matches the given field of a source, such as a
// column of a table. An empty field stands for the whole source. Ignores is a [state.Filter].
func (s *Spec) Ignores(source, field string) bool { return state.Patterns(s.Ignore)(source, field) }

// A Test makes all runs for one test of a service, which a [Spec] describes. The caller calls
// Explore, then Outcomes for each scenario, then Finish, and at last Close. Only one goroutine may
// use a Test.
type Test struct {
	// Spec holds the user's functions, messages and options.
	*Spec
	// machine provides the sockets, ports and child processes for the test's runs.
	machine machine
	// pool holds the locks and the limit on parallel runs that the test shares with the other tests
	// of the test binary.
	pool *pool
	// traffic collects the network addresses that the program has used in any run.
	traffic traffic
	// vocabulary tells the fixed words in Redis keys and URL paths from short random codes.
	vocabulary *vocabulary
	// template holds the contents of the databases after the test's setup. Each run starts from a
	// copy.
	template *template
	// placeholders knows which values the service generates, such as IDs and times, and compares
	// snapshots without them.
	placeholders *state.Placeholders
	// faultFreeRun is the record of the first fault-free run, with which each scenario is compared.
	faultFreeRun
	// findings holds what the first runs have found out about the service, such as its background
	// queries.
	findings
	// first is the first fault-free run. It stays open until the end of the test, so that it can
	// show work that a program does late.
	first *run
	// ended is the time at which the first fault-free run had handled all messages.
	ended time.Time
	// comparedAt is the time at which [Test.learn] last began an additional fault-free run, which
	// reveals generated values by differing from the first fault-free run.
	comparedAt time.Time
	// outdated points to the fault-free run whose program has worked after it seemed idle, or to
	// nil. Such late work shows that t.faultFreeRun is incomplete.
	outdated *atomic.Pointer[run]
	// kept holds the runs that stay open until [Test.Close]. The first element is the run that has
	// called Setup to fill the databases.
	kept []*run
	// otherOrders caches the results of [Test.finalStateOf]: the final state for each other order
	// of the messages that was tried.
	otherOrders map[string][]state.Snapshot
	// serialRuns caches the results of [Test.serial]. It maps two indexes of messages, as a [2]int, to a
	// function that returns their [serialRun].
	serialRuns *sync.Map
	// addedByRestart returns the result of [Test.restartBetweenMessages]. Only its first call makes
	// a run.
	addedByRestart func() []state.Difference
	// isRelayIdle is true if an in-process test has an outbox relay, and the relay has done nothing
	// in any run so far.
	isRelayIdle bool
	// schedule executes the scenarios in parallel.
	schedule
}

// New returns a test for spec that has made no run yet. The caller must call [Test.Close].
func New(spec *Spec) *Test { return newTest(spec, new(localMachine), sharedPool) }

// newTest is like [New], but uses the given machine and pool, so that the engine's own tests can
// pass fakes.
func newTest(spec *Spec, m machine, p *pool) *Test {
	t := &Test{
		Spec:        spec,
		machine:     m,
		pool:        p,
		outdated:    new(atomic.Pointer[run]),
		otherOrders: map[string][]state.Snapshot{},
		vocabulary:  &vocabulary{seen: map[*run]map[string]bool{}, codes: map[string]bool{}},
	}
	t.share = capacity / functionRuns
	t.addedByRestart = sync.OnceValue(t.restartBetweenMessages)
	t.oneRun = newChanMutex()
	return t
}

// Explore sets up the databases, makes the fault-free runs, and returns the scenarios that follow
// from these runs. It also starts to execute the scenarios in the background. The notes are lines
// for the test's log.
func (t *Test) Explore() (scenarios []*plan.Scenario, notes []string, err error) {
	t.template, err = t.newTemplate()
	if err != nil {
		return nil, nil, err
	}
	t.findings = t.template.findings
	if t.profile != nil {
		scenarios, notes, err = t.exploreProgram()
		return scenarios, notes, t.withTimerAdvice(err)
	}
	return t.planScenarios(t.makeFaultFreeRunOfFunction)
}

// maxScenarios is the most scenarios that a test may have. So many scenarios take minutes, since
// the run of each scenario delivers the earlier messages again.
const maxScenarios = 3000

// planScenarios calls makeFaultFreeRun, which must set t.faultFreeRun. It then derives the
// scenarios from that run, starts to execute them, and returns them with notes for the test's log.
func (t *Test) planScenarios(makeFaultFreeRun func() error) (scenarios []*plan.Scenario, notes []string, err error) {
	t.placeholders = state.NewPlaceholders(t.template.rows, strings.Join(t.Messages, "\n"))
	t.placeholders.UniqueKeys = t.template.uniqueKeys
	t.placeholders.IsCode = t.vocabulary.isCode
	t.faultFreeRun = faultFreeRun{}
	t.serialRuns = new(sync.Map)
	if err := makeFaultFreeRun(); errors.Is(err, errRandomCodes) {
		for _, r := range t.kept {
			r.stopAll()
		}
		return t.planScenarios(makeFaultFreeRun)
	} else if err != nil {
		return nil, nil, err
	}
	t.FixedPort = t.fixedPort
	scenarios, notes = plan.Scenarios(t.Method, &t.FaultFreeRun)
	if len(scenarios) > maxScenarios {
		return nil, nil, fmt.Errorf("these messages need %d scenarios, and a test may have %d. Divide them among several tests; two for each handler are mostly enough",
			len(scenarios), maxScenarios)
	}
	t.OnPlan(len(scenarios), t.fixedPort)
	t.executeAhead(scenarios)
	return scenarios, append(notes, t.unusedSubscriptions), nil
}

// NewJudge returns a judge for the scenarios that [Test.Explore] has returned. locate finds the
// source line of an operation, or is nil.
func (t *Test) NewJudge(locate func(text string) string) *judge.Judge {
	return &judge.Judge{
		Method:         t.Method,
		Accepted:       t.Accepted,
		AcksEarly:      t.AcksEarly,
		FaultFree:      t.FinalState().Without(t.Ignores),
		Locate:         locate,
		Repeat:         t.Repeat,
		AddedByRestart: t.addedByRestart,
	}
}

// FinalState returns the state of the first fault-free run after the last message.
func (t *Test) FinalState() state.Snapshot { return t.snapshots[len(t.Messages)] }

// Recorder returns a recorder that compares the final state with the test's golden file. The
// recorder knows the test's placeholders, ignored fields and secrets.
func (t *Test) Recorder() state.Recorder {
	return state.Recorder{
		Placeholders: t.placeholders,
		Seed:         t.template.rows,
		Ignored:      t.Ignores,
		Secrets:      t.first.recordedSecrets(),
	}
}

// LearnSetup calls Setup again and makes a fault-free run on its data, to learn placeholders for
// the values that Setup generates. Such values are equal in all runs of one test, but differ the
// next time that the test is executed, so the golden file must not hold them.
func (t *Test) LearnSetup() error {
	other, err := t.newTemplate()
	if err != nil {
		return err
	}
	// Start at least a second after the first fault-free run, so that even timestamps in whole
	// seconds differ between the two runs, and are recognized as generated.
	time.Sleep(time.Until(t.ended.Add(time.Second)))
	return t.learn(other)
}

// Finish stops the first fault-free run, which has stayed alive during all scenarios. It returns an
// error if that run has failed meanwhile, if its program has changed the final state after it
// seemed idle, or if an in-process relay has done nothing in any run.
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
	if err != nil || len(r.diff(t.FinalState(), now)) == 0 {
		// The program has worked after it was judged idle. That is harmless if the final state is
		// as it was, as after a heartbeat.
		return err
	}
	return t.withTimerAdvice(r.explainLateWork())
}

// Close waits for the scenarios that are being executed, releases the servers of all runs, and
// removes the compiled programs.
func (t *Test) Close() error {
	t.isDone.Store(true)
	t.workers.Wait()
	for _, r := range t.kept {
		r.close()
	}
	return t.machine.close()
}
