package paths

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// evalChoice returns the most specific alternative of v. A transaction that competes with a
// pool is only a guess, unless the code prefers it whenever there is one.
func (w *Walker) evalChoice(act *activation, s *State, v *ir.Value) value {
	var best, pooled value
	var source *ir.Value // of best
	var fns []value
	open := false
	for _, x := range v.Of {
		if w.bindsNil(act, s, x) {
			continue
		}
		a := w.eval(act, s, x)
		switch {
		case a.kind == closure:
			fns = append(fns, a)
		case a.isPool() && pooled.kind != assumedPool:
			pooled = value{kind: a.kind}
		case !a.isInformative():
			open = open || x.Kind == ir.ValueCtxValue || x.Kind == ir.ValueCall || x.AdmitsTx()
		}
		if moreSpecific(a, best) || a.hasTx() && !best.hasTx() {
			best, source = a, x
		}
	}
	switch {
	case best.isPool() && open:
		return value{} // the open transaction if there is one, else the pool
	case best.isPool():
		return pooled
	case best.kind == closure && len(fns) > 1:
		return newValue(oneOf, "", nil, fns)
	case best.from == older: // the other alternatives need not be
		best.from = traced
	case best.kind != txHandle, !pooled.known():
	case w.mayPassOverTx(act.f):
		best.from = guessed
	case testsHandle(act.f):
	case source.Kind == ir.ValueCall && mayDiscardTx(act.f, act.f.Node(source.Index), v):
		return pooled
	case source.Kind == ir.ValueParam, source.Kind == ir.ValueFree:
		best.from = guessed
	}
	return best
}

// mayPassOverTx reports whether another condition of f leads to the code for a missing transaction:
//
//	h := s.db; if tx, ok := ctx.Value(key).(*sql.Tx); ok && s.joins { h = tx }
func (w *Walker) mayPassOverTx(f *ir.Func) bool {
	seeksTx := func(test *ir.Predicate) bool {
		call := f.CallOf(test.Key)
		return test.Handle.AdmitsTx() || call != nil && test.Key.Bool && w.anyCallee(call, w.choosesHandle)
	}
	for _, b := range f.Blocks {
		if b.If.SideWith(ir.No) < 0 || !seeksTx(b.If) {
			continue
		}
		fallback := b.Succs[b.If.SideWith(ir.No)]
		for _, from := range f.Blocks[fallback].Preds {
			other := &f.Blocks[from]
			isUnwired := slices.Contains(w.slice(f).unwired, cfg.Edge{Block: from, Side: slices.Index(other.Succs, fallback)})
			if other.If != nil && !seeksTx(other.If) && !isContext(other.If.Handle) && !isUnwired {
				return true
			}
		}
	}
	return false
}

// mayDiscardTx reports whether choice may be a pool although begin has started a transaction:
//
//	tx := db.Begin(); h := tx; if fast { h = db }
//
// That requires begin to precede every use. It is not known for a captured variable, whose
// alternatives include its former values.
func mayDiscardTx(f *ir.Func, begin *ir.Node, choice *ir.Value) bool {
	isCell := func(v *ir.Value) bool { return v.Kind == ir.ValueCell && v.HoldsCall(begin.ID) }
	hasCell := func(v *ir.Value) bool { return v.Contains(isCell) }
	captures := func(n *ir.Node) bool { return hasCell(n.Dynamic) || slices.ContainsFunc(n.Args, hasCell) }
	if begin == nil || !isBegin(begin) || f.Any(captures) {
		return false
	}
	g := cfg.GraphOf(f)
	return f.Any(func(n *ir.Node) bool {
		return n != begin && slices.Contains(n.Args, choice) && g.Dominates(g.BlockOf(begin), g.BlockOf(n))
	})
}

// bindsNil reports whether v is the result of a call such as tx.Stmt(stmt) on a nil handle.
// That call would panic, so the path has not made it.
func (w *Walker) bindsNil(act *activation, s *State, v *ir.Value) bool {
	call := act.f.Node(v.Index)
	if v.Kind != ir.ValueCall || call == nil {
		return false
	}
	return call.HasEffect(func(e *ir.Effect) bool {
		h := e.Handle.Unwrap()
		return e.Kind == catalog.Bind && h != nil && h.Kind == ir.ValueParam && w.eval(act, s, h).kind == nilHandle
	})
}
