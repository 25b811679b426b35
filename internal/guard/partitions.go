package guard

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/handlers"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/paths"
)

// DeliveredInOrder reports whether messages about one entity reach the chain's
// handler in publication order. A partitioned log guarantees that, even on replay,
// unless goroutines share a partition or the module publishes without a key.
func (w *Finder) DeliveredInOrder(way *paths.Chain) bool {
	return w.usesPartitionedLog(&way.Handler) && !crossesGoroutine(way) && !w.runsConcurrently(way.Path[0].Func) && !w.publishesWithoutKey()
}

// usesPartitionedLog reports whether the broker of h is a partitioned log.
func (w *Finder) usesPartitionedLog(h *handlers.Handler) bool {
	if h.Broker == "watermill" {
		return w.watermillTransport() == "kafka"
	}
	return slices.Contains([]string{"kafka", "kinesis", "eventhubs"}, h.Broker)
}

// watermillPrefix is the import path prefix of Watermill's transports.
const watermillPrefix = "github.com/ThreeDotsLabs/watermill-"

// watermillTransport returns the broker that Watermill subscribes to, or "" unless
// there is exactly one.
func (w *Finder) watermillTransport() string {
	found := ""
	for _, s := range w.prog.IR.Order {
		for _, n := range w.prog.IR.Funcs[s].Nodes {
			if n == nil || w.prog.IR.Funcs[s].Test || !strings.HasPrefix(n.Static, watermillPrefix) || !strings.HasSuffix(n.Static, ".NewSubscriber") {
				continue
			}
			name, _, _ := strings.Cut(strings.TrimPrefix(n.Static, watermillPrefix), "/")
			if found != "" && found != name {
				return ""
			}
			found = name
		}
	}
	return found
}

// crossesGoroutine reports whether the chain starts a goroutine, which the next
// message does not wait for.
func crossesGoroutine(way *paths.Chain) bool {
	return slices.ContainsFunc(way.Path, func(l paths.Frame) bool { return isSpawn(l.Node) })
}

func isSpawn(n *ir.Node) bool {
	return n.Kind == ir.NodeGo || n.Kind == ir.NodeCall && n.Entry == nil && (strings.HasSuffix(n.Text, ".Go") || strings.HasSuffix(n.Text, ".Submit"))
}

// runsConcurrently reports whether f runs in several goroutines that are started in
// a loop and share a consumer.
func (w *Finder) runsConcurrently(f *ir.Func) bool {
	seen := map[string]bool{}
	work := []*ir.Func{f}
	for len(work) > 0 && len(seen) < 40 {
		f := work[0]
		work = work[1:]
		if seen[f.Symbol] {
			continue
		}
		seen[f.Symbol] = true
		for _, c := range w.allCallers(f) {
			if c.Node.InLoop && isSpawn(c.Node) && !w.hasOwnConsumer(c, f) {
				return true
			}
			work = append(work, c.Func)
		}
	}
	return false
}

// allCallers returns the calls of f and, for a closure, the calls that it is passed
// to.
func (w *Finder) allCallers(f *ir.Func) []paths.Frame {
	var out []paths.Frame
	if parent := w.prog.IR.Funcs[f.Parent]; parent != nil {
		for _, n := range parent.Nodes {
			if n != nil && n.Kind <= ir.NodeDefer && paths.UsesClosure(n, f.Symbol) {
				out = append(out, paths.Frame{Func: parent, Node: n})
			}
		}
	}
	for _, c := range append(w.from.Callers(f), w.from.NonHandlerCallers(f)...) {
		out = append(out, paths.Frame(c))
	}
	return out
}

// hasOwnConsumer reports whether each goroutine started by c receives or creates
// its own consumer.
func (w *Finder) hasOwnConsumer(c paths.Frame, f *ir.Func) bool {
	made := func(v *ir.Value) bool {
		return v != nil && v.Kind == ir.ValueCall && v.Class != catalog.Message && v.Type != "Context" &&
			v.Index < len(c.Func.Nodes) && c.Func.Nodes[v.Index] != nil && c.Func.Nodes[v.Index].InLoop
	}
	for _, a := range c.Node.Args {
		if made(a) || a != nil && a.Kind == ir.ValueClosure && slices.ContainsFunc(a.Of, made) {
			return true
		}
	}
	return w.createsConsumer(f, 4)
}

// createsConsumer reports whether f or its callees create a consumer.
func (w *Finder) createsConsumer(f *ir.Func, depth int) bool {
	return slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool {
		switch {
		case n == nil || n.Kind > ir.NodeDefer:
			return false
		case n.Entry != nil:
			return n.Entry.Kind == catalog.Consumer
		}
		return depth > 0 && slices.ContainsFunc(w.Callees(f, n), func(g *ir.Func) bool { return w.createsConsumer(g, depth-1) })
	})
}

// publishesWithoutKey reports whether the module publishes to Kafka but never with
// a key that identifies an entity.
func (w *Finder) publishesWithoutKey() bool {
	published := false
	for _, s := range w.prog.IR.Order {
		f := w.prog.IR.Funcs[s]
		for _, n := range f.Nodes {
			if n == nil || f.Test || n.Entry == nil || n.Entry.Kind != catalog.Publish || n.Entry.Broker != "kafka" {
				continue
			}
			from := ir.Sources(0)
			for _, o := range n.ArgLineage {
				from |= w.from.Of(f, o.Field("Key"))
			}
			if from&^(ir.FromConst|ir.FromNondeterministic) != 0 {
				return false
			}
			published = true
		}
	}
	return published
}
