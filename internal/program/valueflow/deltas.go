package valueflow

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// DeltasAt returns the deltas of stored fields that o depends on at the end of path.
// The caller must not modify them.
func (tr *Tracer) DeltasAt(path []ir.Call, o *ir.Lineage) []*ir.Delta {
	v := tr.traceAt(path, o, allCallers)
	if !v.addsToStored() {
		return nil
	}
	return memo.Get(&tr.deltaLists, v, func(v *flow) []*ir.Delta { return tr.deltasOf(v, limit.StoredFlows) })
}

// HasDeltaAt reports whether [Tracer.DeltasAt] has a result. It is much cheaper for a value
// that depends on most of a large program, since one of the nearest flows then has a delta.
func (tr *Tracer) HasDeltaAt(path []ir.Call, o *ir.Lineage) bool {
	v := tr.traceAt(path, o, allCallers)
	if !v.addsToStored() {
		return false
	}
	return memo.Get(&tr.nearbyDeltas, v, tr.hasNearbyDelta) || len(tr.DeltasAt(path, o)) > 0
}

// hasNearbyDelta reports whether one of the flows nearest to v has a delta of a stored field.
func (tr *Tracer) hasNearbyDelta(v *flow) bool {
	hasOwn := func(part *flow) bool { return len(memo.Get(&tr.sums, part, tr.sumsIn).ofStored) > 0 }
	return slices.ContainsFunc(tr.partsWithSums(v, limit.NearbyFlows), hasOwn) || len(tr.deltasOf(v, limit.NearbyFlows)) > 0
}

// SumsAt returns the nearest sums and differences that o depends on, whether or not an operand is stored data.
func (tr *Tracer) SumsAt(path []ir.Call, o *ir.Lineage) (out []*ir.Delta) {
	tr.graph.visitNearest(limit.NearbyFlows, func(v *flow) bool { return v.hasDelta }, func(v *flow) {
		if v.delta != nil && !slices.Contains(out, v.delta) {
			out = append(out, v.delta)
		}
	}, tr.traceAt(path, o, allCallers))
	return out
}

// ScalingAt returns the changes of unit that o has undergone since the first function of path was called.
func (tr *Tracer) ScalingAt(path []ir.Call, o *ir.Lineage) ir.Scaling {
	return tr.traceAt(path, o, withinChain).scaling
}

// addsToStored reports whether v depends on both a delta and stored data.
func (v *flow) addsToStored() bool { return v.hasDelta && v.sources.Has(ir.FromStored) }

// partsWithSums returns v and those of its parts that may add to stored data and have no open input.
func (tr *Tracer) partsWithSums(v *flow, bound limit.Limit) (resolved []*flow) {
	tr.graph.visitNearest(bound, (*flow).addsToStored, func(part *flow) {
		if part.hasDelta && part.reach == allCallers {
			resolved = append(resolved, part)
		}
	}, v)
	return resolved
}

func (tr *Tracer) deltasOf(v *flow, bound limit.Limit) []*ir.Delta {
	resolved := tr.partsWithSums(v, bound)
	var out []*ir.Delta
	seen := map[*ir.Delta]bool{}
	operands := make([][]*flow, len(resolved))
	for i, part := range resolved {
		s := memo.Get(&tr.sums, part, tr.sumsIn)
		operands[i] = s.operands
		for _, d := range s.ofStored {
			if !seen[d] {
				seen[d], out = true, append(out, d)
			}
		}
	}
	tr.graph.eachRead(bound, func(read *markedRead) {
		if read.Field != "" && (read.column == read || read.column.mark != read.mark) {
			read.column.mark = read.mark
			out = append(out, read.column.indirect)
		}
	}, slices.Concat(operands...)...)
	return slices.Clip(out)
}

// sums holds the deltas whose base is stored, and the other operands of all deltas.
type sums struct {
	ofStored []*ir.Delta
	operands []*flow
}

// sumsIn examines the deltas in the summaries that v applies, once for every call of
// their functions. In deeply nested calls, the operands are traced over all callers.
func (tr *Tracer) sumsIn(v *flow) (out sums) {
	type use struct {
		v    *flow
		call *ir.Node
	}
	seen := map[use]bool{}
	var visit func(v *flow, base *frame, depth int)
	visit = func(v *flow, base *frame, depth int) {
		for _, p := range v.parts {
			if p.c == nil || !p.hasDelta {
				continue
			}
			c, inner := p.c.scope, (*frame)(nil) // without inputs, callers do not matter
			key := use{v: p.flow}
			depth := depth + ir.Btoi(p.c.base.caller != nil)
			if len(p.inputs) > 0 && depth <= limit.CallChainContext.Max() {
				c, inner = p.c.below(base), p.c.base.below(base)
				key.call = inner.node
			}
			if seen[key] {
				continue
			}
			seen[key] = true
			if d := p.delta; d != nil {
				if !slices.Contains(out.ofStored, d) && tr.addsToStoredField(c, d) {
					out.ofStored = append(out.ofStored, d)
				}
				if !d.Others.IsEmpty() {
					out.operands = append(out.operands, tr.trace(c, d.Others, allCallers))
				}
			}
			visit(p.flow, inner, depth)
		}
	}
	visit(v, nil, 0)
	return out
}

// addsToStoredField reports whether d, a delta in frame c, builds on a field of stored data.
// It is not enough that another field of the struct was loaded:
//
//	row := Row{ID: loaded.ID, N: 1}; row.N++
func (tr *Tracer) addsToStoredField(c *frame, d *ir.Delta) bool {
	if d.Base == nil || !tr.query(c, d.Base).Has(ir.FromStored) {
		return false
	}
	operands := tr.query(c, d.All)
	return operands.Has(ir.FromStored) || operands.Has(ir.FromUnknown)
}

// below returns fr with its outermost frame replaced by base, unless that is nil.
func (fr *frame) below(base *frame) *frame {
	switch {
	case base == nil:
		return fr
	case fr.caller == nil:
		return base
	}
	return &frame{f: fr.f, node: fr.node, caller: fr.caller.below(base)}
}
