package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/paths"
	"github.com/deliverylint/deliverylint/internal/store"
	"github.com/deliverylint/deliverylint/internal/valueflow"
	"github.com/deliverylint/deliverylint/internal/verdict"
)

// ColumnWrite is an assignment to a column of an existing row.
type ColumnWrite struct {
	Set valueflow.Assignment
	// Chain leads from a handler to the write. It is nil for non-handler code.
	Chain *paths.Chain
	// owners are the table, and the type whose field is set; pkg is the package of the
	// statement.
	owners []string
	pkg    string
}

// Differs reports whether x may store a constant that set does not.
func (x *ColumnWrite) Differs(set *valueflow.Assignment) bool {
	return slices.ContainsFunc(x.Set.Consts, func(c string) bool { return !slices.Contains(set.Consts, c) })
}

// collectColumnWrites indexes all updates of the program by normalized column name.
func (w *Finder) collectColumnWrites() map[string][]ColumnWrite {
	out := map[string][]ColumnWrite{}
	w.EachWrite(func(f *ir.Func, n *ir.Node, e *ir.Effect) {
		for _, way := range w.To(f, n) {
			addColumnWrites(way, e, &way, out)
			for _, other := range w.NonHandlerChains(&way, len(way.Path)-1) {
				addColumnWrites(other, e, nil, out)
			}
		}
	})
	w.VisitWrites(false, func(f *ir.Func, n *ir.Node, e *ir.Effect) {
		addColumnWrites(paths.Chain{Path: []paths.Frame{{Func: f, Node: n}}, Tracer: w.from}, e, nil, out)
	})
	return out
}

func addColumnWrites(way paths.Chain, e *ir.Effect, delivery *paths.Chain, out map[string][]ColumnWrite) {
	es, level, data := way.Statements(e)
	for i := range es {
		o, _ := store.StateOverwrite(&es[i], data)
		if o == nil {
			continue
		}
		for j := range o.Sets {
			set := o.Sets[j]
			key := heuristic.NormalizeColumn(set.Name)
			out[key] = append(out[key], ColumnWrite{set, delivery, ownersOf(es[i].Table, &set), way.Path[level].Func.Package})
		}
	}
}

func ownersOf(table string, set *valueflow.Assignment) []string {
	out := []string{heuristic.EntityName(table)}
	if set.At != nil && set.At.Owner != "" {
		out = append(out, heuristic.EntityName(set.At.Owner))
	}
	return out
}

// CompetingWrites returns all writes to the same column and entity as set,
// including set itself, in the service of package home.
func (w *Finder) CompetingWrites(home, table string, set *valueflow.Assignment) []ColumnWrite {
	owners := ownersOf(table, set)
	return slices.DeleteFunc(slices.Clone(w.stored()[heuristic.NormalizeColumn(set.Name)]), func(x ColumnWrite) bool {
		return !paths.SameService(home, x.pkg) || !slices.ContainsFunc(x.owners, func(s string) bool { return slices.Contains(owners, s) })
	})
}

// OrderedByBroker explains why no older message can overwrite set: messages arrive
// in order and no other code writes the column. It returns no reason otherwise.
func (w *Finder) OrderedByBroker(way *paths.Chain, home, table string, set *valueflow.Assignment) verdict.Reason {
	if _, ok := w.prog.Handlers.Declared(way.Handler.Symbol); ok { // who else stores what is not known here
		if way.Handler.Ordered {
			return verdict.DeclaredGuard.Reason()
		}
		return verdict.Reason{}
	}
	constant := set.From == ir.FromConst && len(set.Consts) > 0
	if !w.DeliveredInOrder(way) || slices.ContainsFunc(w.CompetingWrites(home, table, set), func(x ColumnWrite) bool {
		return (x.Chain == nil || !SameTopic(x.Chain, way)) && (!constant || x.Differs(set))
	}) {
		return verdict.Reason{}
	}
	return verdict.OrderedDelivery.With(set.Name)
}

// AllWritesOrdered reports whether f overwrites state for a delivery and every such
// write satisfies OrderedByBroker.
func (w *Finder) AllWritesOrdered(f *ir.Func) bool {
	some, all := false, true
	w.EachWrite(func(g *ir.Func, n *ir.Node, e *ir.Effect) {
		for _, way := range w.To(g, n) {
			if !all || !paths.OnPath(way.Path, f) {
				continue
			}
			es, level, data := way.Statements(e)
			for i := range es {
				if o, _ := store.StateOverwrite(&es[i], data); o != nil {
					some = true
					all = all && !slices.ContainsFunc(o.Sets, func(set valueflow.Assignment) bool {
						return !w.OrderedByBroker(&way, way.Path[level].Func.Package, es[i].Table, &set).IsValid()
					})
				}
			}
		}
	})
	return some && all
}
