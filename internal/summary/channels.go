package summary

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/lower"
)

// ChannelKey names the field or variable that a channel is kept in, "" where
// it is kept in neither.
func ChannelKey(v *ir.Value) string {
	for v != nil {
		switch v.Kind {
		case ir.ValueGlobal:
			return v.Name
		case ir.ValueField:
			if v.Name == "[]" || v.Name == "<-" {
				v = v.Of[0]
				continue
			}
			return v.Owner + "." + v.Name
		}
		return ""
	}
	return ""
}

// Published reports whether what is sent on a channel reaches a broker: the
// channel is a client's, or a reader of the field it is kept in publishes.
func (p *Table) Published(f *ir.Func, v *ir.Value) bool {
	if v != nil && v.Kind == ir.ValueCall && v.Index < len(f.Nodes) {
		if n := f.Nodes[v.Index]; n != nil {
			return p.returnsPublished(n, 4)
		}
	}
	return p.channels[ChannelKey(v)]
}

// Shown reports whether all who are known to read a channel have no effect.
func (p *Table) Shown(v *ir.Value) bool {
	takers := p.receivers[ChannelKey(v)]
	return len(takers) > 0 && !p.AnyReaches(takers, ir.Writes|ir.Publishes|ir.Outboxes|ir.Transacts|ir.Outside)
}

// Reads reports whether somebody is known to read what a node sends or keeps, and to
// have an effect.
func (p *Table) Reads(n *ir.Node) bool {
	readers := p.receivers
	if n.Kind == ir.NodeKeep {
		readers = p.listReaders
	}
	return slices.ContainsFunc(n.Args, func(v *ir.Value) bool {
		return p.AnyReaches(readers[ChannelKey(v)], ir.Writes|ir.Publishes|ir.Outboxes|ir.Transacts)
	})
}

func (p *Table) returnsPublished(n *ir.Node, depth int) bool {
	if n.Entry != nil {
		return n.Entry.Kind == catalog.PublishChannel
	}
	if depth == 0 {
		return false
	}
	for _, s := range p.calls.Resolve(n).Symbols {
		f := p.prog.Funcs[s]
		for _, r := range f.Returns {
			if r.Kind == ir.ValueCall && r.Index < len(f.Nodes) && p.returnsPublished(f.Nodes[r.Index], depth-1) {
				return true
			}
			if k := ChannelKey(r); k != "" && p.channels[k] {
				return true
			}
		}
	}
	return false
}

// markChannels finds the channels whose readers publish. One that doesn't look at
// what it receives is only woken up by it. It also notes who takes from each.
func (p *Table) markChannels() {
	clear(p.receivers)
	for _, s := range p.prog.Order {
		f := p.prog.Funcs[s]
		if f.Test {
			continue
		}
		p.markTakers(f)
		if !p.reach[s].Has(ir.Publishes) {
			continue
		}
		for _, n := range f.Nodes {
			if n == nil {
				continue
			}
			for _, c := range n.Taken {
				if k := ChannelKey(c); k != "" {
					p.channels[k] = true
				}
			}
		}
	}
	p.passAround()
}

// passAround forgets the channels that hold a state and no work: whoever puts a value in
// has taken it out before, but for what makes the channel.
func (p *Table) passAround() {
	takes, gives := map[string]map[string]bool{}, map[string]map[string]bool{}
	note := func(to map[string]map[string]bool, c *ir.Value, f *ir.Func) {
		if k := ChannelKey(c); k != "" && p.channels[k] {
			if to[k] == nil {
				to[k] = map[string]bool{}
			}
			to[k][p.prog.Outermost(f).Symbol] = true
		}
	}
	for _, s := range p.prog.Order {
		f := p.prog.Funcs[s]
		for _, n := range f.Nodes {
			if n == nil || f.Test {
				continue
			}
			for _, c := range n.Taken {
				note(takes, c, f)
			}
			for i := range n.Sent {
				note(gives, n.Args[i], f)
			}
		}
	}
	for k := range p.channels {
		back := 0
		for s := range gives[k] {
			if takes[k][s] {
				back++
			} else if !heuristic.StartsWith(p.prog.Funcs[s].Name, "New", "new") {
				back = -len(gives[k])
			}
		}
		if back > 0 {
			delete(p.channels, k)
		}
	}
}

// markTakers notes the channels that a function takes values from, and the lists that
// it looks at.
func (p *Table) markTakers(f *ir.Func) {
	for _, k := range f.Loads {
		p.listReaders[k] = append(p.listReaders[k], f.Symbol)
	}
	for _, n := range f.Nodes {
		if n == nil {
			continue
		}
		for _, c := range n.Taken {
			if k := ChannelKey(c); k != "" && !slices.Contains(p.receivers[k], f.Symbol) {
				p.receivers[k] = append(p.receivers[k], f.Symbol)
			}
		}
	}
}

// As is the effect of a call through an interface in a function if the callee is
// the library method of an entry; nil for one without meaning.
func As(n *ir.Node, e *catalog.Entry, f *ir.Func) *ir.Effect {
	out := &ir.Effect{
		Kind: e.Kind, Op: e.Op, Autocommit: e.Autocommit, Broker: e.Broker, Confirm: e.Confirm, Transient: e.Transient,
		Handle: n.Arg(e.Handle.Arg), Func: n.Arg(e.Func), TxParam: e.TxParam, CtxParam: e.CtxParam, Result: e.Result,
	}
	if out.Handle != nil {
		out.Class = out.Handle.Class
	}
	switch e.Kind {
	case catalog.Ignore, catalog.Consumer, catalog.Recall, catalog.Remember, catalog.Forget, catalog.Script:
		return nil
	case catalog.SQL:
		if !lower.ByMethod(out, e.Symbol.Name, "") {
			return nil
		}
	case catalog.Publish:
		out.Kind = lower.Purpose(n, e, f)
	}
	return out
}
