package recovery

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// channelRefillers returns the functions that read many rows and send on channel in
// a loop.
func (p *Index) channelRefillers(channel string) []Poller {
	var out []Poller
	for _, s := range p.prog.IR.Order {
		f := p.prog.IR.Funcs[s]
		if f.Test || !p.prog.Summary.Reach(s).Has(ir.Reads) || !f.Any(func(n *ir.Node) bool { return n.InLoop && sendsOn(n, channel) }) {
			continue
		}
		if reads := p.rowSources(f, f.Nodes); len(reads) > 0 {
			out = append(out, Poller{f, reads})
		}
	}
	return out
}

func sendsOn(n *ir.Node, channel string) bool {
	return n.Kind == ir.NodeSend && slices.Contains(sendChannels(n), channel)
}

// sendChannels returns the keys of the fields and variables holding the channels
// that n sends on.
func sendChannels(n *ir.Node) []string {
	var out []string
	for i := range n.Sent() {
		if k := summary.ChannelKey(n.Args[i]); k != "" {
			out = append(out, k)
		}
	}
	return out
}

// sameReceiver reports whether n and o are called on the same field or variable.
func sameReceiver(n *ir.Node, o *ir.Node) bool {
	return len(n.Args) > 0 && len(o.Args) > 0 && summary.ChannelKey(n.Args[0]) != "" && summary.ChannelKey(n.Args[0]) == summary.ChannelKey(o.Args[0])
}

// Refilling returns a reason if some function reads the rows of write and
// sends on the same in-process channel as send, which recovers a lost send.
func (p *Index) Refilling(w *paths.Walker, write, send paths.Witness) verdict.Reason {
	if write.Effect == nil || send.Leaf().Kind != ir.NodeSend {
		return verdict.Reason{}
	}
	var sets []valueflow.Assignment
	for _, channel := range sendChannels(send.Leaf()) {
		for _, refiller := range p.refillers.Get(channel, p.channelRefillers) {
			if sets == nil {
				sets = store.AssignedColumns(write.Effect, w.ChainFor(write.Path))
			}
			if slices.ContainsFunc(refiller.Reads, func(r Query) bool { return readsBack(r, write) && mayReturnRow(w, r, sets) }) {
				return verdict.Resent.Reason()
			}
		}
	}
	return verdict.Reason{}
}

func mayReturnRow(w *paths.Walker, r Query, sets []valueflow.Assignment) bool {
	found, _ := matchRow(w, r, sets)
	return found
}

// readsBack reports whether r reads the table of write, or uses the same store
// value if a table is unknown.
func readsBack(r Query, write paths.Witness) bool {
	tables := write.Effect.TableNames()
	if len(tables) > 0 && len(r.Effect.TableNames()) > 0 {
		return slices.ContainsFunc(r.Effect.TableNames(), func(t string) bool { return slices.Contains(tables, t) })
	}
	return slices.ContainsFunc(r.Path, func(c ir.Call) bool {
		return slices.ContainsFunc(write.Path, func(l paths.Frame) bool { return sameReceiver(l.Node, c.Node) })
	})
}
