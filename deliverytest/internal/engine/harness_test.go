//go:build go1.25

// testing/synctest needs the timers of Go 1.23, and go.mod names an older version.
//go:debug asynctimerchan=0

package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// The tests of this package run whole services under the engine, as a user's test does. The
// database, the broker and the operating system are fakes, and testing/synctest provides the
// clock. A timeout of 20 seconds therefore takes about a millisecond. synctest also fails a
// test that leaves a goroutine behind.

// An event credits an account, or sets its status.
type event struct {
	ID      string `json:"id"`
	Cents   int    `json:"cents"`
	Status  string `json:"status"`
	Version int    `json:"version"`
}

func (e event) String() string {
	return fmt.Sprintf(`{"id": %q, "cents": %d, "status": %q, "version": %d}`, e.ID, e.Cents, e.Status, e.Version)
}

// events holds the messages of each test, in the order in which they happened.
var events = []event{{"e1", 100, "open", 1}, {"e2", 30, "frozen", 2}, {"e3", 5, "closed", 3}}

// An app is one process of a service.
type app struct {
	*Process
	machine *fakeMachine
	// alive ends when the process crashes.
	alive  context.Context
	db     db
	broker brokerClient
	// memory is lost in a crash.
	memory map[string]bool
	// child is set for a program.
	child *fakeChild
	// port is the port on which a program takes requests, or 0.
	port int
	// apiAddr is the address of the stubbed HTTP API, if the service has one.
	apiAddr string
}

// sleep reports whether the process is still alive after d.
func (a *app) sleep(d time.Duration) bool { return !closesWithin(a.alive.Done(), d) }

// A handler handles one message or request.
type handler func(a *app, e event) error

// A service is the code under test.
type service struct {
	// handle is the handler of an in-process test. If main is set too, handle gives the program its work.
	handle handler
	// relay, if set, is one round of the relay of an in-process test.
	relay func(*app) error
	// main is the program of an end-to-end test.
	main func(*app)
	// isServer is true if main takes requests on app.port. Otherwise the broker delivers the messages.
	isServer bool
	// onHangUp, if set, is called when the caller of a server hangs up. That caller then does not wait for
	// the response.
	onHangUp func(*app)
	// fixedPort, if set, is the port of a server. Otherwise each process gets a free port.
	fixedPort int
	// broker, if set, gives the service a broker.
	broker *brokerConfig
	// start, if set, is called in Start, before the program is run.
	start func(*app) error
}

// A testCase is one test of a service, with its verdict.
type testCase struct {
	name string
	service
	// method is the method that the test calls. The default is Messages.
	method plan.Method
	// messages is the number of events to send. The default is 1.
	messages int
	// configure, if set, changes the options of the test.
	configure func(*Spec)
	// accept holds the arguments of the test's calls of Accept.
	accept []string
	// only, if set, is a pattern for the names of the scenarios to run.
	only string
	// faults, if set, replaces the planned scenarios by one that injects these faults in order.
	faults []fault.Fault
	// records adds to the output what the test would say if it recorded its golden file.
	records bool

	// fails holds the argument of each Accept that the test must suggest, and so names each
	// cause of its failures. The test must pass if fails and stops are both empty.
	fails []string
	// stops is a pattern for an error that ends the test, and that no Accept can cover.
	stops string
	// says, if set, is a pattern for the test's whole output.
	says string
	// omits, if set, is a pattern that the test's output must not match.
	omits string
}

// A verdict is what a test has reported.
type verdict struct {
	// scenarios counts the scenarios that have been judged.
	scenarios int
	// failures holds the report of each cause of failures.
	failures []string
	// err is the error that has ended the test, if any.
	err error
	// notes holds the lines of the test's log.
	notes []string
	// previews holds the failures that the test has shown before its scenarios were judged, and has not
	// withdrawn.
	previews []string
	// withdrawn counts the failures that the test has shown, and has then withdrawn.
	withdrawn int
}

func (v verdict) String() string {
	return strings.Join(slices.Concat(v.notes, v.failures, []string{fmt.Sprint(v.err)}), "\n")
}

var (
	suggestion    = regexp.MustCompile(`\.Accept\("(.*?)", "REASON"\)`)
	startOfReport = regexp.MustCompile(`^Failure \d+:`)
)

// runCases runs each case in its own bubble, and checks its verdict. A case that fails must pass once
// each suggested Accept is pasted.
func runCases(t *testing.T, cases []testCase) {
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) { c.check(t, c.run()) })
			if c.fails == nil || slices.Contains(c.fails, "no Accept") || c.stops != "" {
				return
			}
			pasted := c
			pasted.accept = slices.Concat(c.accept, c.fails)
			pasted.fails = nil
			pasted.says = ""
			synctest.Test(t, func(t *testing.T) { pasted.check(t, pasted.run()) })
		})
	}
}

func (c testCase) check(t *testing.T, v verdict) {
	var causes []string
	for _, failure := range v.failures {
		cause := "no Accept"
		if m := suggestion.FindStringSubmatch(failure); m != nil {
			cause = m[1]
		}
		causes = append(causes, cause)
	}
	matches := func(pattern, text string) bool { return regexp.MustCompile("(?s)" + pattern).MatchString(text) }
	switch {
	case c.stops != "" && (v.err == nil || !matches(c.stops, v.err.Error())):
		t.Errorf("want an error that matches %q, got:\n%s", c.stops, v)
	case c.stops == "" && (v.err != nil || v.scenarios == 0):
		t.Errorf("the test ends after %d scenarios:\n%s", v.scenarios, v)
	case !slices.Equal(causes, c.fails):
		t.Errorf("got the failures %q, want %q:\n%s", causes, c.fails, v)
	case len(v.previews) > min(1, len(v.failures)) && v.err == nil:
		t.Errorf("the test has shown the failures %q early:\n%s", v.previews, v)
	case !matches(c.says, v.String()):
		t.Errorf("the output does not match %q:\n%s", c.says, v)
	case c.omits != "" && matches(c.omits, v.String()):
		t.Errorf("the output matches %q:\n%s", c.omits, v)
	}
}

// run does what the root package does for a user's test, apart from the golden file.
func (c testCase) run() (v verdict) {
	m := newFakeMachine()
	spec := c.spec(m)
	spec.OnFailure = func(summary string) { v.previews = append(v.previews, summary) }
	spec.OnRestart = func() {
		v.withdrawn += len(v.previews)
		v.previews = nil
	}
	test := newTest(spec, m, newPool())
	defer func() {
		v.notes = append(v.notes, test.Notes()...)
		if err := errors.Join(v.err, test.Close()); err != nil {
			v.err = errors.New(test.Secrets.Printable(err.Error()))
		}
	}()
	scenarios, notes, err := test.Explore()
	if err != nil {
		return verdict{err: err}
	}
	v.notes = notes
	if c.faults != nil {
		scenarios = []*plan.Scenario{{
			Kind: c.faults[len(c.faults)-1].Kind, Script: plan.Redeliver, Messages: []int{0}, Faults: c.faults,
		}}
		test.executeAhead(scenarios)
	}
	j := test.NewJudge(nil)
	selected := regexp.MustCompile(c.only)
	for _, scenario := range scenarios {
		if !selected.MatchString(scenario.Name()) {
			continue
		}
		v.scenarios++
		switch decided := j.Decide(scenario, test.Outcomes(scenario), scenario.Name()); decided.Status {
		case judge.Aborted:
			return verdict{err: errors.New(decided.Text)}
		case judge.Passed, judge.Skipped:
			v.notes = append(v.notes, decided.Text)
		}
	}
	v.notes = append(v.notes, j.Tolerated(), j.Untested())
	for _, text := range j.Reports() {
		if startOfReport.MatchString(text) {
			v.failures = append(v.failures, test.Secrets.Printable(text))
		} else {
			v.notes = append(v.notes, test.Secrets.Printable(text))
		}
	}
	if c.records {
		v.notes = append(v.notes, test.Doubts()...)
	}
	v.err = errors.Join(append(j.Unneeded(), test.Finish())...)
	return v
}

func (c testCase) spec(m *fakeMachine) *Spec {
	spec := &Spec{
		Method:        cmp.Or(c.method, plan.Messages),
		Database:      databaseBackend,
		IsPartial:     c.only != "" || c.faults != nil,
		OnBuild:       func(_, _ string) {},
		Secrets:       new(state.Secrets),
		OnPlan:        func(_, _ int) {},
		LooksLikeWord: regexp.MustCompile(`^[a-z]+$`).MatchString,
		IsInCode:      func(text string) bool { return strings.Contains("charges transfers links retry aa ab", text) },
	}
	for _, e := range events[:cmp.Or(c.messages, 1)] {
		spec.Messages = append(spec.Messages, e.String())
	}
	spec.Shown = spec.Messages
	for _, what := range c.accept {
		spec.Accepted = append(spec.Accepted, judge.Acceptance{What: what, Reason: "the test knows"})
	}
	spec.Setup = func(p *Process) error {
		client, addr := p.Attach(databaseBackend)
		_, err := openDB(p.ctx, m, client, addr).insert("accounts", row{ID: "ann", Status: "new"})
		return err
	}
	var broker *op.Backend
	if c.broker != nil {
		broker = c.broker.backend()
	}
	spec.Start = func(p *Process) (Handler, error) { return c.startProcess(m, p, broker) }
	if c.configure != nil {
		c.configure(spec)
	}
	return spec
}

// startProcess is the Start function of a user's test.
func (s service) startProcess(m *fakeMachine, p *Process, broker *op.Backend) (Handler, error) {
	a := &app{Process: p, machine: m, alive: p.ctx, memory: map[string]bool{}}
	client, addr := p.Attach(databaseBackend)
	a.db = openDB(p.ctx, m, client, addr)
	if broker != nil {
		client, addr := p.Attach(broker)
		a.broker.proxy, _ = client.(*brokerProxy)
		a.broker.dial = func(onClose func()) *pipe { return m.dial(p.ctx, addr, onClose) }
	}
	if s.start != nil {
		if err := s.start(a); err != nil {
			return nil, err
		}
	}
	if s.relay != nil {
		p.Relay(func(context.Context) error { return s.relay(a) })
	}
	send := func(_ context.Context, i int) error { return s.handle(a, events[i]) }
	if s.main == nil {
		return send, nil
	}
	if s.handle == nil {
		send = func(_ context.Context, i int) error { return p.Send(a.broker.proxy.delivery(events[i])) }
	}
	if s.isServer {
		a.port = s.fixedPort
		if a.port == 0 {
			a.port = p.FreePort()
		}
		send = func(ctx context.Context, i int) error {
			serve := m.server(a.port)
			switch {
			case serve == nil:
				return errCut
			case s.onHangUp == nil:
				return serve(events[i])
			}
			response := make(chan error, 1)
			go func() { response <- serve(events[i]) }()
			select {
			case err := <-response:
				return err
			case <-ctx.Done():
				s.onHangUp(a)
				return ctx.Err()
			}
		}
	}
	path := m.install(func(c *fakeChild) {
		a.child = c
		a.alive = c.alive
		s.main(a)
	})
	return send, p.Run(Command{Path: path, Port: a.port})
}
