package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/paths"
	"github.com/deliverylint/deliverylint/internal/store"
	"github.com/deliverylint/deliverylint/internal/valueflow"
)

// Stored is a column that some code sets in a row that is there already.
type Stored struct {
	Set valueflow.Assignment
	// Way is that of a delivery, nil in code that handles none.
	Way *paths.Way
	// owners are the table, and the type whose field is set; pkg is the package of the
	// statement.
	owners []string
	pkg    string
}

// Differs: another constant is stored than an assignment stores.
func (x *Stored) Differs(set *valueflow.Assignment) bool {
	return slices.ContainsFunc(x.Set.Consts, func(c string) bool { return !slices.Contains(set.Consts, c) })
}

// collectStored is what the program stores, by the plain name of the column.
func (w *Finder) collectStored() map[string][]Stored {
	out := map[string][]Stored{}
	w.EachWrite(func(f *ir.Func, n *ir.Node, e *ir.Effect) {
		for _, way := range w.To(f, n) {
			storedOn(way, e, &way, out)
			for _, other := range w.Aside(&way, len(way.Path)-1) {
				storedOn(other, e, nil, out)
			}
		}
	})
	w.VisitWrites(false, func(f *ir.Func, n *ir.Node, e *ir.Effect) {
		storedOn(paths.Way{Path: []paths.Level{{Func: f, Node: n}}, From: w.from}, e, nil, out)
	})
	return out
}

func storedOn(way paths.Way, e *ir.Effect, delivery *paths.Way, out map[string][]Stored) {
	es, level, data := way.Statements(e)
	for i := range es {
		o := store.Overwrites(&es[i], data)
		if o == nil {
			continue
		}
		for j := range o.Sets {
			set := o.Sets[j]
			key := heuristic.PlainName(set.Name)
			out[key] = append(out[key], Stored{set, delivery, ownersOf(es[i].Table, &set), way.Path[level].Func.Package})
		}
	}
}

func ownersOf(table string, set *valueflow.Assignment) []string {
	out := []string{heuristic.EntityNamed(table)}
	if set.At != nil && set.At.Owner != "" {
		out = append(out, heuristic.EntityNamed(set.At.Owner))
	}
	return out
}

// Rivals are the places that set a column of the row that a statement sets it in, itself among
// them; home is the package of the statement.
func (w *Finder) Rivals(home, table string, set *valueflow.Assignment) []Stored {
	owners := ownersOf(table, set)
	return slices.DeleteFunc(slices.Clone(w.stored()[heuristic.PlainName(set.Name)]), func(x Stored) bool {
		return !paths.OneService(home, x.pkg) || !slices.ContainsFunc(x.owners, func(s string) bool { return slices.Contains(owners, s) })
	})
}

// Settled says that no older message can come after what a column has: messages come in their
// order, and no other code sets it. "" where that isn't so.
func (w *Finder) Settled(way *paths.Way, home, table string, set *valueflow.Assignment) string {
	if _, ok := w.prog.Handlers.Declared(way.Handler.Symbol); ok { // who else stores what is not known here
		if way.Handler.Ordered {
			return "a comment says that messages come in their order"
		}
		return ""
	}
	constant := set.From == ir.FromConst && len(set.Consts) > 0
	if !w.InOrder(way) || slices.ContainsFunc(w.Rivals(home, table, set), func(x Stored) bool {
		return (x.Way == nil || !OneChannel(x.Way, way)) && (!constant || x.Differs(set))
	}) {
		return ""
	}
	return "messages come in their order, and no other code sets " + set.Name
}

// SettledBelow reports whether a function stores something of a delivery, and all of it is
// settled.
func (w *Finder) SettledBelow(f *ir.Func) bool {
	some, all := false, true
	w.EachWrite(func(g *ir.Func, n *ir.Node, e *ir.Effect) {
		for _, way := range w.To(g, n) {
			if !all || !paths.OnPath(way.Path, f) {
				continue
			}
			es, level, data := way.Statements(e)
			for i := range es {
				if o := store.Overwrites(&es[i], data); o != nil {
					some = true
					all = all && !slices.ContainsFunc(o.Sets, func(set valueflow.Assignment) bool {
						return w.Settled(&way, way.Path[level].Func.Package, es[i].Table, &set) == ""
					})
				}
			}
		}
	})
	return some && all
}
