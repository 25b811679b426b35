// Package optest helps to test proxies and the code that handles their operations.
//
// [TestProxy] checks that a proxy carries out each decision of the engine, such as to fail a
// request. [ID] and [Name] let a table test name operations as users do.
package optest

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// A Probe tells [TestProxy] how to make one kind of write through a proxy with a real client
// library, and which faults the proxy can inject into that kind of write.
type Probe struct {
	// Write makes one SQL or Redis write, publish or HTTP write through the proxy c, which listens at
	// addr. It returns the error that the client library reports.
	Write func(c op.Client, addr string) error

	// Count returns the number of writes that have taken effect on the server. It gets a new proxy,
	// which injects no fault.
	Count func(c op.Client, addr string) (int, error)

	// Supports lists the engine's decisions, such as Hold, that the proxy carries out for the
	// write, apart from Pass, Fail and Cut, which every proxy supports. The proxy must refuse all
	// other verdicts.
	Supports []op.Verdict

	// Errors maps a fault that is injected into the write to a text that the error of Write must
	// contain, such as "429" for [op.Throttle]. Write must return an error for each listed fault,
	// even for [op.Misroute], which otherwise loses a published message silently.
	Errors map[op.Verdict]string

	// IsUnconfirmed is true if Write does not wait for a response from the server, so that the client
	// library need not notice a failure.
	IsUnconfirmed bool
}

// TestProxy checks that the proxy for a kind of server carries out or refuses every verdict, which
// is a decision of the engine such as Pass or Fail. It returns an error that describes each
// mistake.
//
// TestProxy gives each verdict of [op.Verdicts], and one value that is no verdict, first to a write
// and then to the response to a write. Each case has a new server. TestProxy checks
//
//   - whether the client gets an error;
//   - whether the write has taken effect on the server;
//   - that the proxy calls [op.RefuseVerdict] if, and only if, it does not support the verdict;
//   - that the proxy calls the write's [op.After] function once, which is optional after Cut.
func TestProxy(backend *op.Backend, probe Probe) error {
	cases, err := probe.cases()
	if err != nil {
		return err
	}
	var errs []error
	for _, c := range cases {
		if err := c.run(backend, probe); err != nil {
			errs = append(errs, fmt.Errorf("%v for the write and %v for its response: %w", c.before, c.after, err))
		}
	}
	return errors.Join(errs...)
}

// A behavior is what must happen when a proxy is told to pass a write and its response, or to
// inject a fault: whether the write takes effect, and which error the client gets.
type behavior struct {
	// effects is the number of writes that take effect on the server: 0 or 1.
	effects int

	// fails is true if a client that waits for the response gets an error.
	fails bool

	// errorText is a text that the client's error must contain. It may be empty.
	errorText string

	// refused is the name of the engine's decision that the proxy must report as unsupported, such
	// as "Hold", or "" if it must refuse nothing.
	refused string
}

// behaviors says what must happen to a write for each decision of the engine, such as Fail, if the
// proxy supports the decision and the response gets no fault.
var behaviors = map[op.Verdict]behavior{
	op.Pass:     {effects: 1},
	op.Fail:     {fails: true},
	op.Cut:      {fails: true},
	op.Hold:     {effects: 1},
	op.Lose:     {},
	op.Misroute: {},
	op.Down:     {fails: true},
	op.Deadlock: {fails: true},
	op.Throttle: {fails: true},
}

// A testCase is one case of [TestProxy]: what the proxy is told to do with a write and with its
// response, and what must happen then.
type testCase struct {
	// before is what the proxy is told to do with the write, such as Pass or Fail.
	before op.Verdict

	// after is what the proxy is told to do with the server's response to the write, such as Cut.
	after op.Verdict

	// want says whether the write must take effect on the server, and which error the client must
	// get.
	want behavior
}

// cases returns the test cases for the probe. They are derived from [op.Verdicts], so a new kind of
// fault is tried on every proxy, and must be refused until a probe lists it in Supports.
func (p Probe) cases() ([]testCase, error) {
	unknown := op.Verdict(len(op.Verdicts()))
	verdicts := append(op.Verdicts(), unknown)
	supported := append([]op.Verdict{op.Pass, op.Fail, op.Cut}, p.Supports...)

	var cases []testCase
	for _, v := range verdicts {
		want, isDefined := behaviors[v]
		switch {
		case !slices.Contains(supported, v):
			want = behavior{fails: true, refused: v.String()}
		case !isDefined:
			return nil, fmt.Errorf("optest.behaviors has no entry for the verdict %v", v)
		case p.Errors[v] != "":
			want.fails = true
			want.errorText = p.Errors[v]
		}
		cases = append(cases, testCase{v, op.Pass, want})
	}

	// A fault in the response comes too late to undo the write.
	for _, v := range verdicts {
		switch v {
		case op.Pass: // The first loop has added the case with no fault in the write or its response.
		case op.Fail, op.Cut:
			cases = append(cases, testCase{op.Pass, v, behavior{effects: 1, fails: true}})
		default:
			cases = append(cases, testCase{op.Pass, v, behavior{effects: 1, fails: true, refused: v.String()}})
		}
	}

	// The verdict Hold makes the proxy commit the write only after its response has passed. A fault
	// in the response therefore leaves the write without effect.
	if slices.Contains(supported, op.Hold) {
		cases = append(cases,
			testCase{op.Hold, op.Cut, behavior{fails: true}},
			testCase{op.Hold, unknown, behavior{fails: true, refused: unknown.String()}})
	}
	return cases, nil
}

// run makes the write of probe.Write on a new server, and returns an error unless the write behaves
// as the test case expects.
func (c testCase) run(backend *op.Backend, probe Probe) (err error) {
	server, err := backend.Open()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, server.Close()) }()

	g := &gate{before: c.before, after: c.after, done: make(chan struct{})}
	var writeErr error
	err = withLink(server, g, func(l *op.Link) error {
		writeErr = probe.Write(l.Client, l.Addr())
		// An unconfirmed write may still be on its way to the proxy.
		select {
		case <-g.done:
			return nil
		case <-time.After(30 * time.Second):
			return fmt.Errorf("the proxy has not reported the write and its response; the client's error is %v", writeErr)
		}
	})
	if err != nil {
		return err
	}
	var effects int
	err = withLink(server, &gate{done: make(chan struct{})}, func(l *op.Link) (err error) {
		effects, err = probe.Count(l.Client, l.Addr())
		return err
	})
	if err != nil {
		return err
	}

	switch want := c.want; {
	case effects != want.effects:
		return fmt.Errorf("%d writes have taken effect, want %d", effects, want.effects)
	case !want.fails && writeErr != nil:
		return fmt.Errorf("the client gets an unexpected error: %w", writeErr)
	case want.fails && writeErr == nil && !probe.IsUnconfirmed:
		return errors.New("the client gets no error")
	case !strings.Contains(fmt.Sprint(writeErr), want.errorText):
		return fmt.Errorf("the client's error is %v, want an error with the text %q", writeErr, want.errorText)
	}
	return g.check(c.want.refused)
}

// withLink calls use with a new proxy for server. It returns when the server has dealt with all
// connections of the proxy.
func withLink(server op.Server, g *gate, use func(*op.Link) error) error {
	l, err := op.Listen(server, g)
	if err != nil {
		return err
	}
	defer l.Close()
	defer l.Wait()
	defer l.Cut()
	return use(l)
}

// A gate is a fake [op.Gate], which tells a proxy which faults to inject. It returns the verdicts
// in its fields before and after, such as Fail, for the first write and for that write's response.
// It cuts the connection of each later write, so that a client library's retry cannot hide the
// fault.
type gate struct {
	// before is what the proxy is told to do with the first write, such as Pass or Fail.
	before op.Verdict

	// after is what the proxy is told to do with the response to the first write, such as Cut.
	after op.Verdict

	// done is closed when the proxy has nothing more to report about the first write.
	done chan struct{}

	// mu guards the fields below.
	mu sync.Mutex

	// writes is the number of writes that the proxy has asked about.
	writes int

	// responses is the number of times that the proxy has reported the server's response to the
	// first write.
	responses int

	// refusals holds each error message with which the proxy has ended the run, by calling Refuse.
	refusals []string
}

func (g *gate) Before(o op.Operation) (op.Verdict, op.After) {
	if o.Kind != op.Write && !o.IsOutgoing() {
		return op.Pass, op.Unchanged
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.writes++
	switch {
	case g.writes > 1:
		return op.Cut, op.Unchanged
	case g.before == op.Cut:
		close(g.done)
		return op.Cut, op.Unchanged
	}
	return g.before, func(op.Response) op.Verdict {
		g.mu.Lock()
		defer g.mu.Unlock()
		g.responses++
		if g.responses == 1 {
			close(g.done)
		}
		return g.after
	}
}

func (g *gate) Note(string)         {}
func (g *gate) Requeued(op.Requeue) {}

func (g *gate) Refuse(why string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.refusals = append(g.refusals, why)
}

// check returns an error if the proxy has reported the first write's response more than once, or
// has called Refuse wrongly. If refused names a verdict, such as "Hold", the proxy must have called
// Refuse once, to say that it does not support that verdict. If refused is empty, the proxy must
// not have called Refuse.
func (g *gate) check(refused string) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	switch {
	case g.responses > 1:
		return fmt.Errorf("the proxy has reported the response %d times", g.responses)
	case refused == "" && len(g.refusals) > 0:
		return fmt.Errorf("the proxy ends the run: %q", g.refusals)
	case refused != "" && (len(g.refusals) != 1 || !strings.Contains(g.refusals[0], "the verdict "+refused+" ")):
		return fmt.Errorf("the proxy must refuse the verdict %s once, but its refusals are %q", refused, g.refusals)
	}
	return nil
}
