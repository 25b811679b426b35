package recovery

import (
	"iter"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/handlers"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// OnlyShown reports whether the module takes messages of a broker that keeps them for
// nobody, and nothing that takes them does what is known to last: it hands them on to people
// who look, on a channel, through a websocket or to who has asked, or forgets what it
// remembers.
func (p *Index) OnlyShown(broker string) bool {
	found := false
	for _, known := range []iter.Seq2[string, handlers.Handler]{p.prog.Handlers.AllRoots(), p.prog.Handlers.AllDispatched(), p.prog.Handlers.AllDelegates(), p.prog.Handlers.AllViewers()} {
		for s, h := range known {
			f := p.prog.IR.Funcs[s]
			if h.Broker != broker || h.Ack != "" && h.Ack != ir.AckAuto || f == nil || f.Test {
				continue
			}
			shows, keeps := p.shows(f)
			if keeps {
				return false
			}
			found = found || shows
		}
	}
	return found
}

// OnlyShows reports whether all that the module publishes is only shown, so that the rows of
// its outbox tell of nothing else.
func (p *Index) OnlyShows() bool {
	found, other := false, false
	p.prog.Summary.EachEffect(func(e *ir.Effect) {
		if e.Kind == catalog.Publish {
			found = true
			other = other || !Passing(e) || !p.OnlyShown(e.Broker)
		}
	})
	return found && !other
}

// Passing: the broker keeps the message for nobody.
func Passing(e *ir.Effect) bool { return e.Transient || e.Broker == "nats" && e.Confirm == "none" }

// Forgets: the broker keeps the message for nobody, and no stream of NATS does, as far as the
// module tells.
func (p *Index) Forgets(e *ir.Effect) bool { return e.Transient || Passing(e) && !p.streams() }

func (p *Index) usesStreams() bool {
	for _, f := range p.prog.IR.Funcs {
		if slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool {
			return n != nil && strings.Contains(n.Static, "nats-io/nats.go") && strings.Contains(strings.ToLower(n.Static), "jetstream")
		}) {
			return true
		}
	}
	return false
}

// shows reports whether a function, or what it calls, hands on what it is given or changes
// what the process remembers, and whether something may keep it.
func (p *Index) shows(f *ir.Func) (shows, keeps bool) {
	const lasts = ir.Writes | ir.Publishes | ir.Outboxes | ir.Transacts | ir.Outside | ir.Storing
	if p.prog.Summary.Reach(f.Symbol)&lasts != 0 || p.prog.Summary.AnyReaches(p.prog.Handlers.Dynamic(f), lasts) {
		return false, true
	}
	sends := p.prog.Handlers.Serves(f) || p.prog.Summary.Reach(f.Symbol).Has(ir.Remembering)
	keeps = !p.visitShown(f, 4, map[string]bool{}, &sends)
	return sends, keeps
}

// visitShown reports whether a function, and what it calls, hands what it is given to nobody
// who may keep it.
func (p *Index) visitShown(f *ir.Func, depth int, seen map[string]bool, sends *bool) bool {
	if f == nil || depth == 0 || seen[f.Symbol] {
		return true
	}
	seen[f.Symbol] = true
	for _, n := range f.Nodes {
		if n == nil {
			continue
		}
		if (n.Kind == ir.NodeSend || len(n.Sent) > 0) && p.prog.Summary.Reads(n) {
			return false
		}
		*sends = *sends || n.Kind == ir.NodeSend || len(n.Sent) > 0 || heuristic.HasAny(strings.ToLower(n.Static), "websocket", "melody", "socketio", "socket.io")
		if n.Kind > ir.NodeDefer || n.Entry != nil {
			continue
		}
		below := p.prog.Calls.RunsAny(f, n)
		if len(below) == 0 && heuristic.MayKeep(n.Static) {
			return false
		}
		for _, s := range below {
			if !p.visitShown(p.prog.IR.Funcs[s], depth-1, seen, sends) {
				return false
			}
		}
	}
	return true
}
