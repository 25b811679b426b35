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

// This file implements the network isolation of a program. It tells package sandbox where each
// address that a command dials or listens on really leads, and ends the run if a command dials an
// address that the test has not provided.

// traffic holds what all runs of a test have learned about the network addresses that its program
// uses. It is safe for concurrent use.
type traffic struct {
	// ownPorts has a key for each port on which the program has asked to listen.
	ownPorts sync.Map
	// notes has a key for each line that [Test.Notes] returns.
	notes sync.Map
}

// Notes returns sorted lines for the test's log. Each line names an address that the program has
// dialed although the test has not configured it, and says where the connection was led.
func (t *Test) Notes() (notes []string) {
	t.traffic.notes.Range(func(note, _ any) bool {
		notes = append(notes, note.(string))
		return true
	})
	slices.Sort(notes)
	return notes
}

// A sandboxOwner tells the sandbox of one executable which ports to listen on, and hears of the
// connections that it refuses. Each executable has its own owner because it would have its own
// machine in production, so two commands may listen on the same port.
type sandboxOwner struct {
	// Process is the instance of the service that the sandboxed executable is a part of.
	*Process
	// listening maps each port on which the executable has asked to listen to the real port that it
	// has got. It is guarded by run.mu.
	listening map[int]int
}

// newNetwork returns the isolated network for the command c, with the routes of c. The network must
// be closed when the command has ended.
func (p *Process) newNetwork(c Command) (*sandbox.Network, error) {
	h := &sandboxOwner{Process: p, listening: map[int]int{}}
	policy := &sandbox.Policy{Settings: slices.Concat(c.Env, c.Args), Own: h.resolveOwn, Usual: p.resolveUsual}
	for from, to := range c.Routes {
		route, err := p.route(from, to)
		if err != nil {
			return nil, fmt.Errorf("the route from %q: %w", from, err)
		}
		policy.Routes = append(policy.Routes, route)
	}
	policy.Routes = p.withTLSRoutes(policy.Routes)
	return sandbox.NewNetwork(policy, h)
}

// withTLSRoutes adjusts the routes that lead to a server with a second proxy for TLS; see
// [op.Backend.TLS]. If such a route covers the port for TLS, that port leads to the second proxy. The
// caller must not hold run.mu.
func (p *Process) withTLSRoutes(routes []sandbox.Route) []sandbox.Route {
	var added []sandbox.Route
	for i, route := range routes {
		for _, l := range p.linksTo(func(l *link) bool { return l.Addr() == route.To && l.backend.TLS != nil }) {
			_, route.To = p.Attach(l.backend.TLS)
			switch port := l.backend.TLS.Port; route.From.Port {
			case port:
				routes[i] = route
			case 0:
				route.From.Port = port
				added = append(added, route)
			}
		}
	}
	// The first route for an address counts, so one that the test has declared keeps its precedence.
	return append(routes, added...)
}

// route converts one entry of [Command.Routes] to a route of the sandbox, which leads connections
// for the address from to the address to. It returns an error if either address is not valid. The
// caller must not hold run.mu.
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

// standIn returns the address of the proxy of l, for a client that is redirected there from another
// server of the same kind, such as a hard-coded database host. If the proxy is an [op.StandIn], it
// is first told to accept the other server's user and database name.
func (l *link) standIn() string {
	if s, ok := l.Client.(op.StandIn); ok {
		s.StandIn()
	}
	return l.Addr()
}

// resolveOwn returns the real address for a dialed address a that belongs to the test or to the
// program: a stubbed HTTP API, a proxy of the process, or a port of one of the program's
// executables. For any other address it returns "". The caller must not hold run.mu.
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

// resolveUsual returns the address of the proxy for the kind of server that is usually at a, such
// as PostgreSQL for the port 5432. It returns "" if process p has no such proxy. The proxy for the
// test's database is started on demand; a broker has a proxy only if the test's Start function has
// asked for the broker's address. The caller must not hold run.mu.
func (p *Process) resolveUsual(a sandbox.Address) string {
	if p.run.Database.Port == a.Port {
		p.Attach(p.run.Database)
	}
	found := p.linksTo(func(l *link) bool { return l.backend.StandsFor(a.Host, a.Port) })
	if len(found) == 0 {
		return ""
	}
	p.run.traffic.notes.Store(fmt.Sprintf("%s leads to %s of the run", a, found[0].backend.Name), true)
	return found[0].standIn()
}

// Addr returns the real address at which the test can connect to the given port of the program in
// process p. The sandbox moves each port of the program to a free port, so that runs can go in
// parallel.
func (p *Process) Addr(port int) string {
	if port < 1 || port > 65535 {
		p.Refuse(fmt.Sprintf("the port %d is not valid", port))
	}
	return command.Address(p.portOf(port))
}

// portOf returns the real port to which the given port of the program is moved. It reserves a free
// port the first time that it is called for a port. The caller must not hold run.mu.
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

// Listen implements [sandbox.Owner]. It returns the real port on which the executable must listen
// when its code asks for the given port. The port 0 asks for any free port.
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
	case earlier != 0:
		// The executable has listened on this port before, and gets the same real port.
		mapped = earlier
	case isTaken:
		// Another executable of the program has the port, as when the consumer and the relay both
		// serve their metrics on it.
		mapped = h.FreePort()
	}
	r.locked(func() { h.listening[port] = mapped })
	return mapped
}

// Refused implements [sandbox.Owner]. It is called when the sandbox has refused a connection to the
// address a, and ends the run unless a is for telemetry. A starting program may dial one of its own
// ports before it listens there, so a local port that is refused during the start is only recorded.
// [run.checkRefused] checks that port before the first message.
func (h *sandboxOwner) Refused(a sandbox.Address, d sandbox.Decision) {
	r := h.run
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case h.hasEnded() && a.Port == r.Database.Port:
		// The dial was refused only because the process had been killed and could no longer get a
		// proxy for the database. That is no error.
	case d == sandbox.Silence:
		r.traffic.notes.Store(fmt.Sprintf("%s is taken for telemetry, and is refused", a), true)
	case !a.IsLocal():
		r.giveUpLocked(judge.Misuse, sandbox.Refusal(a, r.lacksDatabase()))
	case h.work == nil || h.Phase == idle.Starting:
		if !slices.Contains(r.refused, a) {
			r.refused = append(r.refused, a)
		}
	default:
		r.refused = []sandbox.Address{a}
		r.checkRefused()
	}
}

// lacksDatabase reports whether the test has set up a database to which no process of its program
// has connected. The caller holds run.mu.
func (r *run) lacksDatabase() bool {
	isUsed := func(l *link) bool { return l.backend == r.Database && !isUnused(l) }
	hasConnected := func(p *Process) bool { return len(p.commands) > 0 && slices.ContainsFunc(p.links, isUsed) }
	return r.Setup != nil && !slices.ContainsFunc(r.processes, hasConnected)
}

// refusedPortText returns the error message for the first local port that the program has dialed in
// vain, and on which the program itself has never listened. It returns "" if there is no such port.
// The caller holds run.mu.
func (r *run) refusedPortText() string {
	for _, a := range r.refused {
		if _, isOwn := r.traffic.ownPorts.Load(a.Port); !isOwn {
			return sandbox.Refusal(a, r.lacksDatabase())
		}
	}
	return ""
}

// checkRefused ends the run if the program has dialed a local port that belongs neither to the test
// nor to the program itself. The caller holds run.mu.
func (r *run) checkRefused() {
	if text := r.refusedPortText(); text != "" {
		r.refused = nil
		r.giveUpLocked(judge.Misuse, text)
	}
}
