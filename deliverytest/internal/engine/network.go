package engine

import (
	"cmp"
	"fmt"
	"net"
	"slices"
	"sync"

	"github.com/deliverylint/deliverylint/deliverytest/internal/command"
	"github.com/deliverylint/deliverylint/deliverytest/internal/idle"
	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/sandbox"
)

// This file connects the network of a closed command to its process.

// traffic holds what all runs of a test have learned about the addresses of its program.
type traffic struct {
	// ownPorts holds each port on which it has listened, and notes each line for the log of the test.
	ownPorts, notes sync.Map
}

// Notes returns lines about the addresses that the program has used without a word from the test.
func (t *Test) Notes() (notes []string) {
	t.traffic.notes.Range(func(note, _ any) bool {
		notes = append(notes, note.(string))
		return true
	})
	slices.Sort(notes)
	return notes
}

// A host is the [sandbox.Owner] of one command. In production, that has a machine of its own.
type sandboxOwner struct {
	*Process
	// listening holds the port that stands for each of its own. It is guarded by run.mu.
	listening map[int]int
}

// newNetwork returns the network for c, which p closes when it has ended.
func (p *Process) newNetwork(c Command) (*sandbox.Network, error) {
	h := &sandboxOwner{Process: p, listening: map[int]int{}}
	policy := &sandbox.Policy{Settings: slices.Concat(c.Env, c.Args), Own: h.resolveOwn, Usual: p.resolveByPort}
	for from, to := range c.Routes {
		route, err := p.route(from, to)
		if err != nil {
			return nil, fmt.Errorf("the route from %q: %w", from, err)
		}
		policy.Routes = append(policy.Routes, route)
	}
	return sandbox.NewNetwork(policy, h)
}

func (p *Process) route(from, to string) (route sandbox.Route, err error) {
	route.From, err = sandbox.Parse(from)
	if err != nil || to == "" {
		return route, err
	}
	target, err := sandbox.Parse(to)
	switch {
	case err != nil:
		return route, fmt.Errorf("its target %w", err)
	case route.From.IsPath() && to != from, target.IsPath() && to != from:
		return route, fmt.Errorf("a Unix socket can only lead to itself")
	case target.IsPath():
		return sandbox.Route{From: target, To: to}, nil
	case target.Port == 0:
		return route, fmt.Errorf("its target has no port")
	}
	addr, err := net.ResolveTCPAddr("tcp4", target.String())
	if err != nil {
		return route, err
	}
	route.To = addr.String()
	for _, l := range p.linksTo(func(l *link) bool { return l.Addr() == route.To }) {
		l.standIn()
	}
	return route, nil
}

// standIn returns the address of l, for a client that has meant another server of its kind.
func (l *link) standIn() string {
	if s, ok := l.Client.(op.StandIn); ok {
		s.StandIn()
	}
	return l.Addr()
}

// own returns the address of the handler, the proxy or the command that a stands for, or "".
func (h *sandboxOwner) resolveOwn(a sandbox.Address) string {
	for _, name := range []string{a.String(), a.Host} {
		isServed := func(l *link) bool {
			return l.backend.IsWeb && l.backend.Name == name && (name != a.Host || a.Port == 80 || a.Port == 443)
		}
		if served := h.linksTo(isServed); len(served) > 0 {
			return served[0].Addr()
		}
	}
	if !a.IsLocal() {
		return ""
	}
	if len(h.linksTo(func(l *link) bool { return l.Addr() == command.Address(a.Port) })) > 0 {
		return command.Address(a.Port)
	}
	h.run.mu.Lock()
	defer h.run.mu.Unlock()
	if port := cmp.Or(h.listening[a.Port], h.portFor[a.Port]); port != 0 {
		return command.Address(port)
	}
	return ""
}

// usual returns the address of the run's server that usually has the port of a, or "". A broker must have been asked for in Start.
func (p *Process) resolveByPort(a sandbox.Address) string {
	if p.run.Database.Port == a.Port {
		p.Attach(p.run.Database)
	}
	found := p.linksTo(func(l *link) bool { return l.backend.Port == a.Port && a.Port != 0 })
	if len(found) == 0 {
		return ""
	}
	p.run.traffic.notes.Store(fmt.Sprintf("%s leads to %s of the run", a, found[0].backend.Name), true)
	return found[0].standIn()
}

// Addr returns the address at which the test reaches a port of the program of p.
func (p *Process) Addr(port int) string {
	if port < 1 || port > 65535 {
		p.Refuse(fmt.Sprintf("the port %d is not valid", port))
	}
	return command.Address(p.portOf(port))
}

// portOf returns the port that stands for one of the program. It reserves one if there is none yet.
func (p *Process) portOf(port int) (mapped int) {
	p.run.locked(func() { mapped = p.portFor[port] })
	if mapped != 0 {
		return mapped
	}
	free := p.FreePort()
	p.run.mu.Lock()
	defer p.run.mu.Unlock()
	p.portFor[port] = cmp.Or(p.portFor[port], free)
	return p.portFor[port]
}

func (h *sandboxOwner) Listen(port int) int {
	if port == 0 {
		return h.FreePort()
	}
	r := h.run
	mapped := h.portOf(port)
	r.traffic.ownPorts.Store(port, true)
	r.mu.Lock()
	h.listeners[port] = cmp.Or(h.listeners[port], h)
	isTaken := h.listeners[port] != h
	earlier := h.listening[port]
	r.mu.Unlock()
	switch {
	case earlier != 0: // it listens there again
		mapped = earlier
	case isTaken: // by another command, as when the consumer and the relay both serve their metrics there
		mapped = h.FreePort()
	}
	r.locked(func() { h.listening[port] = mapped })
	return mapped
}

// Refused ends the run, unless a is for telemetry. A program that is starting may also call itself before it listens, so that waits for its first message.
func (h *sandboxOwner) Refused(a sandbox.Address, d sandbox.Decision) {
	r := h.run
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case h.Phase == idle.Ended && a.Port == r.Database.Port: // it was killed as it dialled, and so has got no proxy
	case d == sandbox.Silence:
		r.traffic.notes.Store(fmt.Sprintf("%s is taken for telemetry, and is refused", a), true)
	case !a.IsLocal():
		r.giveUpLocked(judge.Misuse, sandbox.Refusal(a))
	case h.work == nil || h.Phase == idle.Starting:
		if !slices.Contains(r.refused, a) {
			r.refused = append(r.refused, a)
		}
	default:
		r.refused = []sandbox.Address{a}
		r.checkRefused()
	}
}

// refusal returns the text for a local port that the program has tried to reach, and that is not its own, or "". The caller holds r.mu.
func (r *run) refusedPortText() string {
	for _, a := range r.refused {
		if _, isOwn := r.traffic.ownPorts.Load(a.Port); !isOwn {
			return sandbox.Refusal(a)
		}
	}
	return ""
}

// checkRefused ends the run if there is such a port. The caller holds r.mu.
func (r *run) checkRefused() {
	if text := r.refusedPortText(); text != "" {
		r.refused = nil
		r.giveUpLocked(judge.Misuse, text)
	}
}
