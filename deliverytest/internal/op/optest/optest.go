// Package optest checks that a proxy obeys its gate.
package optest

import (
	"errors"
	"fmt"
	"sync"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// A Probe uses a server through the proxy at addr, with a real client.
type Probe struct {
	// Write makes one write or publish, and returns its error. Count returns how many have taken effect.
	Write func(c op.Client, addr string) error
	Count func(c op.Client, addr string) (int, error)
}

// TestProxy gives a step each verdict, before and after its effect, on a new server each time.
func TestProxy(backend *op.Backend, probe Probe) error {
	var errs []error
	for _, g := range []*gate{
		{name: "no fault", effects: 1},
		{name: "Fail before the step", before: op.Fail},
		{name: "Cut before the step", before: op.Cut},
		{name: "Fail after the step", after: op.Fail, effects: 1},
		{name: "Cut after the step", after: op.Cut, effects: 1},
	} {
		if err := g.try(backend, probe); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", g.name, err))
		}
	}
	return errors.Join(errs...)
}

// A gate gives its verdicts to the first write or publish, and cuts any that repeats it.
type gate struct {
	name          string
	before, after op.Verdict
	effects       int
	once          sync.Once
}

func (g *gate) try(backend *op.Backend, probe Probe) (err error) {
	server, err := backend.Open()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, server.Close()) }()
	var refusal error
	var effects int
	err = errors.Join(
		through(server, g, func(l *op.Link) error { refusal = probe.Write(l.Client, l.Addr()); return nil }),
		through(server, new(gate), func(l *op.Link) (err error) { effects, err = probe.Count(l.Client, l.Addr()); return err }))
	if mustSucceed := g.before == op.Pass && g.after == op.Pass; err == nil && (effects != g.effects || (refusal == nil) != mustSucceed) {
		return fmt.Errorf("the step has %d effects, and the client gets the error %v", effects, refusal)
	}
	return err
}

func through(server op.Server, g *gate, use func(*op.Link) error) error {
	l, err := op.Listen(server, g)
	if err != nil {
		return err
	}
	defer l.Close()
	defer l.Wait()
	defer l.Cut()
	return use(l)
}

func (g *gate) Before(o op.Operation) (op.Verdict, op.After) {
	if o.Kind != op.Write && o.Kind != op.Publish {
		return op.Pass, op.Unchanged
	}
	verdict := op.Cut
	g.once.Do(func() { verdict = g.before })
	return verdict, func(op.Response) op.Verdict { return g.after }
}

func (g *gate) Note(string)         {}
func (g *gate) Requeued(op.Requeue) {}
func (g *gate) Refuse(string)       {}
