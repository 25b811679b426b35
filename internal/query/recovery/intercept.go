package recovery

import (
	"path"
	"slices"
	"strconv"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/front/callgraph"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/directive"
)

// This file checks what a wired outbox needs besides a running relay: a client for each route,
// and a call of Start before the first event. Until then, a wrapped call publishes directly.

// Wiring records which programs start a generated outbox, and which register each of its
// routes.
type Wiring struct {
	calls    *callgraph.Graph
	programs map[wiringKey]callgraph.BinarySet
	// sites holds the calls by which they do so.
	sites map[wiringKey][]ir.Call
}

type wiringKey struct {
	role          directive.Role
	outbox, route string
}

// FindWiring returns the wiring of prog.
func FindWiring(prog *ir.Program, calls *callgraph.Graph) Wiring {
	w := Wiring{calls, map[wiringKey]callgraph.BinarySet{}, map[wiringKey][]ir.Call{}}
	for f, n := range prog.Nodes() {
		if directive.RoleOf(n.Annotations()) == "" {
			continue
		}
		callee, binaries := prog.Funcs[n.Static], calls.BinariesOf(f.Package)
		if callee == nil || binaries == callgraph.AllBinaries || calls.IsUnreachable(f, false) {
			continue
		}
		key := wiringKey{role: directive.RoleOf(n.Annotations()), outbox: callee.Package}
		if route := n.Arg(0); key.role == directive.RoleRoute && route != nil && route.Kind == ir.ValueConst {
			key.route = route.Name
		}
		w.programs[key] = w.programs[key].Or(binaries)
		w.sites[key] = append(w.sites[key], ir.Call{Func: f, Node: n})
	}
	return w
}

// registrations returns the calls that may give the relay a client for the route of in.
// A route that is not constant may be any.
func (w Wiring) registrations(in *ir.Intercept) (calls []ir.Call) {
	for key, sites := range w.sites {
		if key.role == directive.RoleRoute && key.outbox == in.Package && (key.route == in.Route || key.route == "" || in.Route == "") {
			calls = append(calls, sites...)
		}
	}
	return calls
}

// lacksClient returns a reason if store is a wrapped call, and the program of no working launch registers its route in time.
func (g *generatedOutbox) lacksClient(store ir.Call, working []launch) verdict.Reason {
	in := store.Node.Intercept
	if in == nil {
		return verdict.Reason{}
	}
	servesRelay := func(use ir.Call) bool {
		return slices.ContainsFunc(g.launchesOf(use).list, func(registration launch) bool {
			isInProgram := func(l launch) bool { return g.sharesProgram(l.path[0].Func, registration.path[0].Func) }
			return slices.ContainsFunc(working, isInProgram) && !startsLate(registration).IsValid()
		})
	}
	if slices.ContainsFunc(g.wiring().registrations(in), servesRelay) {
		return verdict.Reason{}
	}
	return notRunning("no program with a relay calls the outbox's Use function for the route "+strconv.Quote(in.Route)+" before it serves", working[0].entry().Node)
}

// bypassed returns a reason if a run of some program gets to the publish at site without having called Start.
//
// It climbs from site, and abandons a path at the first function that starts the outbox in time. That is
// before its call, or also after it if the call only registers a handler or starts a goroutine.
func (g *generatedOutbox) bypassed(site ir.Call) verdict.Reason {
	type step struct {
		ir.Call
		// isLater reports whether site may run after the call has returned.
		isLater bool
	}
	starts := g.leadingTo(g.entries, func(caller ir.Call, _ *ir.Func) bool { return caller.Node.Kind != ir.NodeDefer })
	isStarted := func(at step) bool {
		graph := cfg.GraphOf(at.Func)
		return at.Func.Any(func(n *ir.Node) bool {
			return starts[n] && n != at.Node && (graph.Precedes(n, at.Node) || at.isLater && graph.Precedes(at.Node, n))
		})
	}
	callers := func(at step) (above []step) {
		if isStarted(at) {
			return nil
		}
		for _, c := range g.Graph().Callers[at.Func] {
			if g.runs(c.Func) {
				above = append(above, step{c, at.isLater || !g.runsNow(c, at.Func)})
			}
		}
		return above
	}
	for at := range cfg.Reachable(callers, step{Call: site}) {
		isRoot := len(g.Graph().Callers[at.Func]) == 0 && !at.Func.Synthetic && g.sharesProgram(at.Func, site.Func)
		if isRoot && !isStarted(at) && !g.mayStartApart(at.Func) {
			return notRunning(ir.DeclaredName(at.Func.Name)+" gets to the publish without "+path.Base(g.pkg)+".Start, so that the event is sent directly", at.Node)
		}
	}
	return verdict.Reason{}
}

// mayStartApart reports whether the program of root, in which a run begins, calls Start in another run.
// That may be an init function, a hook of a framework, or main if root is a handler.
func (g *generatedOutbox) mayStartApart(root *ir.Func) bool {
	return slices.ContainsFunc(g.entries, func(entry ir.Call) bool {
		launches := g.launchesOf(entry)
		return launches.isPartial || slices.ContainsFunc(launches.list, func(l launch) bool {
			return l.path[0].Func != root && g.sharesProgram(l.path[0].Func, root)
		})
	})
}
