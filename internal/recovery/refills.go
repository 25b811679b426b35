package recovery

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/summary"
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
