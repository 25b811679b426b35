package recovery

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/paths"
	"github.com/deliverylint/deliverylint/internal/store"
	"github.com/deliverylint/deliverylint/internal/summary"
	"github.com/deliverylint/deliverylint/internal/valueflow"
)

// Refills are the functions that read many rows and send them, one after the other, on a
// channel, with what they read: at start-up, or from time to time.
func (p *Index) Refills(channel string) []Poller {
	var out []Poller
	for _, s := range p.prog.IR.Order {
		f := p.prog.IR.Funcs[s]
		if f.Test || !p.prog.Summary.Reach(s).Has(ir.Reads) || !slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool { return n != nil && n.InLoop && sendsOn(n, channel) }) {
			continue
		}
		found := Poller{Func: f}
		p.each(f, f.Nodes, manyRows, 4, func(path []ir.Call, e *ir.Effect) { found.Reads = append(found.Reads, Reading{path, e}) })
		if len(found.Reads) > 0 {
			out = append(out, found)
		}
	}
	return out
}

func sendsOn(n *ir.Node, channel string) bool {
	return n.Kind == ir.NodeSend && slices.ContainsFunc(Channels(n), func(k string) bool { return k == channel })
}

// Channels name the fields and variables in which the channels are kept that a node sends on.
func Channels(n *ir.Node) []string {
	var out []string
	for i := range n.Sent {
		if k := summary.ChannelKey(n.Args[i]); k != "" {
			out = append(out, k)
		}
	}
	return out
}

// SameStore: the two calls go through one field or variable.
func SameStore(n *ir.Node, o *ir.Node) bool {
	return len(n.Args) > 0 && len(o.Args) > 0 && summary.ChannelKey(n.Args[0]) != "" && summary.ChannelKey(n.Args[0]) == summary.ChannelKey(o.Args[0])
}

// Refilled reports whether what goes into a channel of this process is stored before, and some
// code reads the stored rows and sends them on the same channel: a row that was never sent
// is found again.
func (p *Index) Refilled(w *paths.Walker, write, send paths.Witness) bool {
	if write.Effect == nil || send.Deep().Kind != ir.NodeSend {
		return false
	}
	var sets []valueflow.Assignment
	for _, channel := range Channels(send.Deep()) {
		for _, p := range p.Refills(channel) {
			if sets == nil {
				sets = store.Stored(write.Effect, way(w, write.Path))
			}
			if slices.ContainsFunc(p.Reads, func(r Reading) bool { return readsBack(r, write) && found(w, r, sets) }) {
				return true
			}
		}
	}
	return false
}

func found(w *paths.Walker, r Reading, sets []valueflow.Assignment) bool {
	found, _ := finds(w, r, sets)
	return found
}

// readsBack: a read asks for rows of the table that was written, or goes through the
// same store where the table is not known.
func readsBack(r Reading, write paths.Witness) bool {
	tables := write.Effect.Names()
	if len(tables) > 0 && len(r.Effect.Names()) > 0 {
		return slices.ContainsFunc(r.Effect.Names(), func(t string) bool { return slices.Contains(tables, t) })
	}
	return slices.ContainsFunc(r.Path, func(c ir.Call) bool {
		return slices.ContainsFunc(write.Path, func(l paths.Level) bool { return SameStore(l.Node, c.Node) })
	})
}
