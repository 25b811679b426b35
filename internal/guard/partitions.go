package guard

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/handlers"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/paths"
)

// InOrder reports whether the messages about one entity come to the handler of a way in the
// order in which they were published: a partition of a log keeps it, and what comes a
// second time is followed by all that came after it. Not where several goroutines handle
// messages of a partition, or where the module publishes without a key.
func (w *Finder) InOrder(way *paths.Way) bool {
	return w.fromLog(&way.Handler) && !spawns(way) && !w.sideBySide(way.Path[0].Func) && !w.keyless()
}

// fromLog: the broker is a log with partitions.
func (w *Finder) fromLog(h *handlers.Handler) bool {
	if h.Broker == "watermill" {
		return w.transport() == "kafka"
	}
	return slices.Contains([]string{"kafka", "kinesis", "eventhubs"}, h.Broker)
}

// watermill is how the packages of its transports begin.
const watermill = "github.com/ThreeDotsLabs/watermill-"

// transport is the broker that watermill receives from; "" where there are several, or none
// is known.
func (w *Finder) transport() string {
	found := ""
	for _, s := range w.prog.IR.Order {
		for _, n := range w.prog.IR.Funcs[s].Nodes {
			if n == nil || w.prog.IR.Funcs[s].Test || !strings.HasPrefix(n.Static, watermill) || !strings.HasSuffix(n.Static, ".NewSubscriber") {
				continue
			}
			name, _, _ := strings.Cut(strings.TrimPrefix(n.Static, watermill), "/")
			if found != "" && found != name {
				return ""
			}
			found = name
		}
	}
	return found
}

// spawns: on the way a goroutine is started, so that the next message doesn't wait for it.
func spawns(way *paths.Way) bool {
	return slices.ContainsFunc(way.Path, func(l paths.Level) bool { return isSpawn(l.Node) })
}

func isSpawn(n *ir.Node) bool {
	return n.Kind == ir.NodeGo || n.Kind == ir.NodeCall && n.Entry == nil && (strings.HasSuffix(n.Text, ".Go") || strings.HasSuffix(n.Text, ".Submit"))
}

// sideBySide: several goroutines that a loop starts run a function, and share what they
// receive from.
func (w *Finder) sideBySide(f *ir.Func) bool {
	seen := map[string]bool{}
	work := []*ir.Func{f}
	for len(work) > 0 && len(seen) < 40 {
		f := work[0]
		work = work[1:]
		if seen[f.Symbol] {
			continue
		}
		seen[f.Symbol] = true
		for _, c := range w.starters(f) {
			if c.Node.InLoop && isSpawn(c.Node) && !w.apiece(c, f) {
				return true
			}
			work = append(work, c.Func)
		}
	}
	return false
}

// starters are all calls of a function, and those that are given the literal that it is.
func (w *Finder) starters(f *ir.Func) []paths.Level {
	var out []paths.Level
	if parent := w.prog.IR.Funcs[f.Parent]; parent != nil {
		for _, n := range parent.Nodes {
			if n != nil && n.Kind <= ir.NodeDefer && paths.Gives(n, f.Symbol) {
				out = append(out, paths.Level{Func: parent, Node: n})
			}
		}
	}
	for _, c := range append(w.from.Callers(f), w.from.Others(f)...) {
		out = append(out, paths.Level(c))
	}
	return out
}

// apiece: each goroutine gets, or makes, something of its own to receive from.
func (w *Finder) apiece(c paths.Level, f *ir.Func) bool {
	made := func(v *ir.Value) bool {
		return v != nil && v.Kind == ir.ValueCall && v.Class != catalog.Message && v.Type != "Context" &&
			v.Index < len(c.Func.Nodes) && c.Func.Nodes[v.Index] != nil && c.Func.Nodes[v.Index].InLoop
	}
	for _, a := range c.Node.Args {
		if made(a) || a != nil && a.Kind == ir.ValueClosure && slices.ContainsFunc(a.Of, made) {
			return true
		}
	}
	return w.consumes(f, 4)
}

// consumes: a function makes a consumer, itself or through what it calls.
func (w *Finder) consumes(f *ir.Func, depth int) bool {
	return slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool {
		switch {
		case n == nil || n.Kind > ir.NodeDefer:
			return false
		case n.Entry != nil:
			return n.Entry.Kind == catalog.Consumer
		}
		return depth > 0 && slices.ContainsFunc(w.Below(f, n), func(g *ir.Func) bool { return w.consumes(g, depth-1) })
	})
}

// keyless: the module publishes to a log, and gives none of its messages a key that others
// about the same thing have too.
func (w *Finder) keyless() bool {
	published := false
	for _, s := range w.prog.IR.Order {
		f := w.prog.IR.Funcs[s]
		for _, n := range f.Nodes {
			if n == nil || f.Test || n.Entry == nil || n.Entry.Kind != catalog.Publish || n.Entry.Broker != "kafka" {
				continue
			}
			from := ir.Sources(0)
			for _, o := range n.From {
				from |= w.from.Of(f, o.Field("Key"))
			}
			if from&^(ir.FromConst|ir.FromFresh) != 0 {
				return false
			}
			published = true
		}
	}
	return published
}
