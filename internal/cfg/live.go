package cfg

import "github.com/deliverylint/deliverylint/internal/ir"

func Used(f *ir.Func, b *ir.Block) map[ir.Key]bool {
	out := map[ir.Key]bool{}
	if b.Cond != nil {
		out[b.Cond.Key] = true
	}
	if b.ConstTest != nil {
		out[b.ConstTest.Key] = true
	}
	for _, p := range b.Phis {
		for _, s := range p.From {
			out[s.Key] = true
		}
	}
	for _, id := range b.Nodes {
		n := f.Nodes[id]
		out[n.Err.Key] = true
		out[n.Bool.Key] = true
		if n.Dynamic != nil {
			captured(n.Dynamic, out)
		}
		for _, a := range n.Args {
			captured(a, out)
		}
	}
	for _, id := range b.Nodes { // captured variables are read by closures
		if f.Nodes[id].Kind == ir.NodeStore && f.Nodes[id].Key.Kind == 'f' {
			out[f.Nodes[id].Key] = true
		}
	}
	delete(out, ir.Key{})
	return out
}

// captured marks the variables that a closure sees.
func captured(v *ir.Value, out map[ir.Key]bool) {
	if v == nil || v.Kind != ir.ValueClosure {
		return
	}
	for _, x := range v.Of {
		switch x.Kind {
		case ir.ValueCell:
			out[ir.Key{Kind: 'm', Index: x.Index}] = true
			out[ir.Key{Kind: 'm', Index: x.Index, Bool: true}] = true
		case ir.ValueFree:
			out[ir.Key{Kind: 'f', Index: x.Index}] = true
			out[ir.Key{Kind: 'f', Index: x.Index, Bool: true}] = true
		}
	}
}
