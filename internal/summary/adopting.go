package summary

import (
	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// adopt gives the calls through an interface of the module that only a client has the
// methods of the client's meaning, where that is to receive, to settle or to verify.
func (p *Table) adopt() {
	for _, s := range p.prog.Order {
		f := p.prog.Funcs[s]
		for _, n := range f.Nodes {
			if n == nil || n.Iface == "" || n.Entry != nil || n.Kind > ir.NodeDefer {
				continue
			}
			t := p.calls.Resolve(n)
			if t.Entry == nil || len(t.Symbols) > 0 {
				continue
			}
			switch t.Entry.Kind {
			case catalog.Receive, catalog.Ack, catalog.Nack, catalog.Requeue, catalog.Verify:
				n.Entry = t.Entry
				n.Effects = []ir.Effect{*As(n, t.Entry, f)}
			}
		}
	}
}
