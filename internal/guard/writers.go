package guard

import (
	"slices"
	"sync"

	"github.com/deliverylint/deliverylint/internal/callgraph"
	"github.com/deliverylint/deliverylint/internal/catalog"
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

// Overwrite is like [store.StateOverwrite], but a declared role overrides the name
// of the table.
func (fd *Finder) Overwrite(e *ir.Effect, chain *paths.Chain) (*store.Overwrite, verdict.Reason) {
	if role := fd.prog.Summary.DeclaredTable(e).Role; role == catalog.RoleState || role == catalog.RoleCDC {
		if o := store.AnyOverwrite(e, chain); o != nil {
			return o, verdict.Reason{}
		}
	}
	return store.StateOverwrite(e, chain)
}

// A writeIndex holds the writes of a module.
type writeIndex struct {
	all  []indexedWrite
	rows map[string][]rowWrite // by entity name
}

// An indexedWrite is one statement on one call chain.
type indexedWrite struct {
	// entity is the entity name of the statement's table, or "" if it has no statement.
	entity string
	// columns traces the written values on first use, which is expensive.
	columns func() []ColumnWrite
}

func (fd *Finder) indexWrites() *writeIndex {
	out := &writeIndex{rows: map[string][]rowWrite{}}
	fd.VisitWrites(true, func(f *ir.Func, n *ir.Node, e *ir.Effect) {
		for _, chain := range fd.To(f, n) {
			fd.indexWrite(out, chain, e, &chain)
			for _, other := range fd.NonHandlerChains(&chain, len(chain.Path)-1) {
				fd.indexWrite(out, other, e, nil)
			}
		}
	})
	fd.VisitWrites(false, func(f *ir.Func, n *ir.Node, e *ir.Effect) {
		fd.indexWrite(out, paths.Chain{Path: []paths.Frame{{Func: f, Node: n}}, Tracer: fd.tracer}, e, nil)
	})
	return out
}

func (fd *Finder) indexWrite(ix *writeIndex, chain paths.Chain, e *ir.Effect, delivery *paths.Chain) {
	es, level, data := chain.Statements(e)
	for i := range es {
		e, entity := &es[i], heuristic.EntityName(es[i].Table)
		if delivery != nil {
			ix.rows[entity] = append(ix.rows[entity], rowWrite{data, e})
		}
		if e.Statement == nil {
			entity = ""
		}
		ix.all = append(ix.all, indexedWrite{entity, sync.OnceValue(func() (columns []ColumnWrite) {
			if o, _ := fd.Overwrite(e, data); o != nil {
				for _, set := range o.Sets {
					columns = append(columns, ColumnWrite{set, delivery, ownersOf(e.Table, &set), chain.Path[level].Func.Package})
				}
			}
			return columns
		})})
	}
}

func ownersOf(table string, set *valueflow.Assignment) []string {
	out := []string{heuristic.EntityName(table)}
	if set.At != nil && set.At.Owner != "" {
		out = append(out, heuristic.EntityName(set.At.Owner))
	}
	return out
}

// SharesStore reports whether a table name may denote the same table in packages a
// and b: they are linked into one program, or their programs share a package that
// opens or accesses a database.
func (fd *Finder) SharesStore(a, b string) bool {
	x, y := fd.prog.Calls.BinariesOf(a), fd.prog.Calls.BinariesOf(b)
	return paths.SameService(a, b) && (x.Intersects(y) || slices.ContainsFunc(fd.storeUsers(), func(users callgraph.BinarySet) bool {
		return users.Intersects(x) && users.Intersects(y)
	}))
}

// findStoreUsers returns the sets of programs that link a database package of the module.
func (fd *Finder) findStoreUsers() []callgraph.BinarySet {
	var out []callgraph.BinarySet
	isPool := func(v *ir.Value) bool { return v != nil && v.Class == catalog.Pool }
	for _, s := range fd.prog.IR.Order {
		f := fd.prog.IR.Funcs[s]
		users := fd.prog.Calls.BinariesOf(f.Package)
		if f.Test || !fd.prog.IR.Own[f.Package] || users == callgraph.AllBinaries || slices.Contains(out, users) {
			continue
		}
		if slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool {
			return n != nil && (n.HasEffect(paths.IsWrite) || slices.ContainsFunc(n.Args, isPool) || slices.ContainsFunc(n.Results, isPool))
		}) {
			out = append(out, users)
		}
	}
	return out
}

// CompetingWrites returns all writes to the same column and entity as set,
// including set itself, in the store of package home.
func (fd *Finder) CompetingWrites(home, table string, set *valueflow.Assignment) []ColumnWrite {
	owners, column := ownersOf(table, set), heuristic.NormalizeColumn(set.Name)
	isOwner := func(entity string) bool { return slices.Contains(owners, entity) }
	var out []ColumnWrite
	for _, w := range fd.writes().all {
		if table != "" && w.entity != "" && !isOwner(w.entity) {
			continue
		}
		for _, x := range w.columns() {
			if slices.ContainsFunc(x.owners, isOwner) && heuristic.NormalizeColumn(x.Set.Name) == column && fd.SharesStore(home, x.pkg) {
				out = append(out, x)
			}
		}
	}
	return out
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
	order := fd.DeliveryOrder(chain)
	if !order.IsValid() || slices.ContainsFunc(fd.CompetingWrites(home, table, set), func(x ColumnWrite) bool {
		return (x.Chain == nil || !SameTopic(x.Chain, chain)) && (!constant || x.Differs(set))
	}) {
		return verdict.Reason{}
	}
	return order
}

// AllWritesOrdered reports whether f overwrites state for a delivery and every such
// write satisfies OrderedByBroker.
func (fd *Finder) AllWritesOrdered(f *ir.Func) bool {
	some, all := false, true
	fd.VisitWrites(true, func(g *ir.Func, n *ir.Node, e *ir.Effect) {
		for _, chain := range fd.To(g, n) {
			if !all || !paths.OnPath(chain.Path, f) {
				continue
			}
			es, level, data := chain.Statements(e)
			for i := range es {
				if o, _ := fd.Overwrite(&es[i], data); o != nil {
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
