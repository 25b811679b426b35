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
func (fd *Finder) collectColumnWrites() map[string][]ColumnWrite {
	out := map[string][]ColumnWrite{}
	fd.EachWrite(func(f *ir.Func, n *ir.Node, e *ir.Effect) {
		for _, chain := range fd.To(f, n) {
			addColumnWrites(chain, e, &chain, out)
			for _, other := range fd.NonHandlerChains(&chain, len(chain.Path)-1) {
				addColumnWrites(other, e, nil, out)
			}
		}
	})
	fd.VisitWrites(false, func(f *ir.Func, n *ir.Node, e *ir.Effect) {
		addColumnWrites(paths.Chain{Path: []paths.Frame{{Func: f, Node: n}}, Tracer: fd.tracer}, e, nil, out)
	})
	return out
}

func addColumnWrites(chain paths.Chain, e *ir.Effect, delivery *paths.Chain, out map[string][]ColumnWrite) {
	es, level, data := chain.Statements(e)
	for i := range es {
		o, _ := store.StateOverwrite(&es[i], data)
		if o == nil {
			continue
		}
		for j := range o.Sets {
			set := o.Sets[j]
			key := heuristic.NormalizeColumn(set.Name)
			out[key] = append(out[key], ColumnWrite{set, delivery, ownersOf(es[i].Table, &set), chain.Path[level].Func.Package})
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
func (fd *Finder) CompetingWrites(home, table string, set *valueflow.Assignment) []ColumnWrite {
	owners := ownersOf(table, set)
	return slices.DeleteFunc(slices.Clone(fd.columnWrites()[heuristic.NormalizeColumn(set.Name)]), func(x ColumnWrite) bool {
		return !paths.SameService(home, x.pkg) || !slices.ContainsFunc(x.owners, func(s string) bool { return slices.Contains(owners, s) })
	})
}

// OrderedByBroker explains why no older message can overwrite set: messages arrive
// in order and no other code writes the column. It returns no reason otherwise.
func (fd *Finder) OrderedByBroker(chain *paths.Chain, home, table string, set *valueflow.Assignment) verdict.Reason {
	if _, ok := fd.prog.Handlers.Declared(chain.Handler.Symbol); ok { // per-package analysis cannot see other writers
		if chain.Handler.Ordered {
			return verdict.DeclaredGuard.Reason()
		}
		return verdict.Reason{}
	}
	constant := set.From == ir.FromConst && len(set.Consts) > 0
	if !fd.DeliveredInOrder(chain) || slices.ContainsFunc(fd.CompetingWrites(home, table, set), func(x ColumnWrite) bool {
		return (x.Chain == nil || !SameTopic(x.Chain, chain)) && (!constant || x.Differs(set))
	}) {
		return verdict.Reason{}
	}
	return verdict.OrderedDelivery.With(set.Name)
}

// AllWritesOrdered reports whether f overwrites state for a delivery and every such
// write satisfies OrderedByBroker.
func (fd *Finder) AllWritesOrdered(f *ir.Func) bool {
	some, all := false, true
	fd.EachWrite(func(g *ir.Func, n *ir.Node, e *ir.Effect) {
		for _, chain := range fd.To(g, n) {
			if !all || !paths.OnPath(chain.Path, f) {
				continue
			}
			es, level, data := chain.Statements(e)
			for i := range es {
				if o, _ := store.StateOverwrite(&es[i], data); o != nil {
					some = true
					all = all && !slices.ContainsFunc(o.Sets, func(set valueflow.Assignment) bool {
						return !fd.OrderedByBroker(&chain, chain.Path[level].Func.Package, es[i].Table, &set).IsValid()
					})
				}
			}
		}
	})
	return some && all
}
