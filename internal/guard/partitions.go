package guard

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/handlers"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/limit"
	"github.com/deliverylint/deliverylint/internal/paths"
)

// DeliveredInOrder reports whether messages about one entity reach the chain's
// handler in publication order. A partitioned log guarantees that, even on replay,
// unless goroutines share a partition or the module publishes without a key.
func (fd *Finder) DeliveredInOrder(chain *paths.Chain) bool {
	return fd.usesPartitionedLog(&chain.Handler) && !crossesGoroutine(chain) && !fd.runsConcurrently(chain.Path[0].Func) && !fd.publishesWithoutKey()
}

// usesPartitionedLog reports whether the broker of h is a partitioned log.
func (fd *Finder) usesPartitionedLog(h *handlers.Handler) bool {
	if h.Broker == "watermill" {
		return fd.watermillTransport() == "kafka"
	}
	return slices.Contains([]string{"kafka", "kinesis", "eventhubs"}, h.Broker)
}

// watermillPrefix is the import path prefix of Watermill's transports.
const watermillPrefix = "github.com/ThreeDotsLabs/watermill-"

// watermillTransport returns the broker that Watermill subscribes to, or "" unless
// there is exactly one.
func (fd *Finder) watermillTransport() string {
	found := ""
	for _, s := range fd.prog.IR.Order {
		for _, n := range fd.prog.IR.Funcs[s].Nodes {
			if n == nil || fd.prog.IR.Funcs[s].Test || !strings.HasPrefix(n.Static, watermillPrefix) || !strings.HasSuffix(n.Static, ".NewSubscriber") {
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
func crossesGoroutine(chain *paths.Chain) bool {
	return slices.ContainsFunc(chain.Path, func(l paths.Frame) bool { return isSpawn(l.Node) })
}

func isSpawn(n *ir.Node) bool {
	return n.Kind == ir.NodeGo || n.Kind == ir.NodeCall && n.Entry == nil && heuristic.WorkerPoolCall.Matches(n.Text)
}

// runsConcurrently reports whether f runs in several goroutines that are started in
// a loop and share a consumer.
func (fd *Finder) runsConcurrently(f *ir.Func) bool {
	for call, callee := range fd.transitiveCallers(limit.SpawnCallers, f, fd.allCallers) {
		if call.Node.InLoop && isSpawn(call.Node) && !fd.hasOwnConsumer(call, callee) {
			return true
		}
	}
	return false
}

// allCallers returns the calls of f and, for a closure, the calls that it is passed
// to.
func (fd *Finder) allCallers(f *ir.Func) []paths.Frame {
	var out []paths.Frame
	if parent := fd.prog.IR.Funcs[f.Parent]; parent != nil {
		for _, n := range parent.Nodes {
			if n != nil && n.Kind <= ir.NodeDefer && paths.UsesClosure(n, f.Symbol) {
				out = append(out, paths.Frame{Func: parent, Node: n})
			}
		}
	}
	for _, c := range append(fd.tracer.Callers(f), fd.tracer.NonHandlerCallers(f)...) {
		out = append(out, paths.Frame(c))
	}
	return out
}

// hasOwnConsumer reports whether each goroutine started by c receives or creates
// its own consumer.
func (fd *Finder) hasOwnConsumer(c paths.Frame, f *ir.Func) bool {
	createdInLoop := func(v *ir.Value) bool {
		return v != nil && v.Kind == ir.ValueCall && v.Class != catalog.Message && v.Type != "Context" &&
			v.Index < len(c.Func.Nodes) && c.Func.Nodes[v.Index] != nil && c.Func.Nodes[v.Index].InLoop
	}
	for _, a := range c.Node.Args {
		if createdInLoop(a) || a != nil && a.Kind == ir.ValueClosure && slices.ContainsFunc(a.Of, createdInLoop) {
			return true
		}
	}
	return fd.createsConsumer(f, limit.WorkerConsumerDepth.Max())
}

// createsConsumer reports whether f or its callees create a consumer.
func (fd *Finder) createsConsumer(f *ir.Func, depth int) bool {
	return slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool {
		switch {
		case n == nil || n.Kind > ir.NodeDefer:
			return false
		case n.Entry != nil:
			return n.Entry.Kind == catalog.Consumer
		}
		return slices.ContainsFunc(fd.calleesWithin(limit.WorkerConsumerDepth, depth, f, n), func(g *ir.Func) bool { return fd.createsConsumer(g, depth-1) })
	})
}

// publishesWithoutKey reports whether the module publishes to Kafka but never with
// a key that identifies an entity.
func (fd *Finder) publishesWithoutKey() bool {
	published := false
	for _, s := range fd.prog.IR.Order {
		f := fd.prog.IR.Funcs[s]
		for _, n := range f.Nodes {
			if n == nil || f.Test || n.Entry == nil || n.Entry.Kind != catalog.Publish || n.Entry.Broker != "kafka" {
				continue
			}
			from := ir.Sources(0)
			for _, o := range n.ArgLineage {
				from |= fd.tracer.Of(f, o.Field("Key"))
			}
			if from&^(ir.FromConst|ir.FromNondeterministic) != 0 {
				return false
			}
			published = true
		}
	}
	return published
}
