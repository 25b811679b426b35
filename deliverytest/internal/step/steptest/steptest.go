// Package steptest checks that a proxy obeys its gate.
package steptest

import (
	"errors"
	"fmt"
	"sync"

	"github.com/deliverylint/deliverylint/deliverytest/internal/step"
)

// A Probe uses a server through the proxy at addr, with a real client.
type Probe struct {
	// Write makes one write or publish, and returns its error. Count returns how many have taken effect.
	Write func(c step.Client, addr string) error
	Count func(c step.Client, addr string) (int, error)
}

// TestProxy gives a step each verdict, before and after its effect, on a new server each time.
func TestProxy(product *step.Product, probe Probe) error {
	var errs []error
	for _, g := range []*gate{
		{name: "no fault", effects: 1},
		{name: "Fail before the step", before: step.Fail},
		{name: "Cut before the step", before: step.Cut},
		{name: "Fail after the step", after: step.Fail, effects: 1},
		{name: "Cut after the step", after: step.Cut, effects: 1},
	} {
		if err := g.try(product, probe); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", g.name, err))
		}
	}
	return errors.Join(errs...)
}

// A gate gives its verdicts to the first write or publish, and cuts any that repeats it.
type gate struct {
	name          string
	before, after step.Verdict
	effects       int
	once          sync.Once
}

func (g *gate) try(product *step.Product, probe Probe) (err error) {
	server, err := product.Open()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, server.Close()) }()
	var refusal error
	var effects int
	err = errors.Join(
		through(server, g, func(l *step.Link) error { refusal = probe.Write(l.Client, l.Addr()); return nil }),
		through(server, new(gate), func(l *step.Link) (err error) { effects, err = probe.Count(l.Client, l.Addr()); return err }))
	if mustSucceed := g.before == step.Pass && g.after == step.Pass; err == nil && (effects != g.effects || (refusal == nil) != mustSucceed) {
		return fmt.Errorf("the step has %d effects, and the client gets the error %v", effects, refusal)
	}
	return err
}

func through(server step.Server, g *gate, use func(*step.Link) error) error {
	l, err := step.Listen(server, g)
	if err != nil {
		return err
	}
	defer l.Close()
	defer l.Wait()
	defer l.Cut()
	return use(l)
}

func (g *gate) Before(s step.Step) (step.Verdict, step.After) {
	if s.Kind != step.Write && s.Kind != step.Publish {
		return step.Pass, step.Unchanged
	}
	verdict := step.Cut
	g.once.Do(func() { verdict = g.before })
	return verdict, func(step.Answer) step.Verdict { return g.after }
}

func (g *gate) Note(string)           {}
func (g *gate) Requeued(step.Requeue) {}
func (g *gate) Refuse(string)         {}
