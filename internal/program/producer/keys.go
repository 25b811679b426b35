package producer

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// A Key is the ordering key of a publish on one call path.
type Key struct {
	ir.OrderingKey
	// Path leads from the call that determines the key to the publish.
	Path []ir.Call
}

// Keys returns the ordering keys of p, or nil if its library has none. A key has no
// effect if the client has the trait [catalog.IgnoresKey].
func (p *Publish) Keys() []Key {
	only := func(kind ir.OrderingKind) []Key {
		return []Key{{ir.OrderingKey{Kind: kind, Topics: p.Node.Topics()}, []ir.Call{p.Call}}}
	}
	switch {
	case p.Has(catalog.OmitsKey):
		return only(ir.OrderingMissing)
	case p.Has(catalog.CustomPartitioner), p.Spec != nil && p.Spec.HasKey() && p.Node.Client == nil:
		return only(ir.OrderingUnknown)
	case p.Spec == nil || !p.Spec.HasKey():
		return nil
	}
	var out []Key
	for _, key := range p.Node.Client.Keys {
		if path := p.pathVia(key.Via); path != nil {
			out = append(out, Key{key, path})
		}
	}
	if len(out) == 0 {
		return only(ir.OrderingUnknown)
	}
	return out
}

// KeepsTogether returns whether the messages that p sends with key about one entity reach one partition.
func (p *Publish) KeepsTogether(key Key) ir.Outcome {
	ignoring, isComplete := p.Settings(catalog.IgnoresKey)
	switch {
	case len(ignoring) > 0, key.Kind == ir.OrderingMissing, key.Kind == ir.OrderingPerMessage:
		return ir.No
	case key.Kind == ir.OrderingConstant: // it names the kind of event, and another kind has another partition
		return ir.No
	case key.Kind == ir.OrderingVariable && isComplete:
		return ir.Yes
	}
	return ir.Unknown
}

// pathVia returns the call path to p through via, or nil if the call graph has none.
func (p *Publish) pathVia(via []ir.CallSite) []ir.Call {
	prog, path := p.index.prog, []ir.Call{p.Call}
	for _, site := range via {
		f, callee := prog.IR.Funcs[site.Func], prog.IR.Outermost(path[0].Func).Symbol
		if f == nil {
			return nil
		}
		isCallee := func(symbol string) bool {
			g := prog.IR.Funcs[symbol]
			return symbol == callee || g != nil && g.Synthetic && slices.Contains(prog.Calls.Callers(callee), symbol)
		}
		i := slices.IndexFunc(f.Nodes, func(n *ir.Node) bool {
			return n != nil && n.IsCall() && n.Pos.Line == site.Line && slices.ContainsFunc(prog.Calls.PossibleCallees(f, n), isCallee)
		})
		if i < 0 {
			return nil
		}
		path = slices.Insert(path, 0, ir.Call{Func: f, Node: f.Nodes[i]})
	}
	return path
}
