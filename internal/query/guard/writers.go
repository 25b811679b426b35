package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/front/callgraph"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// A writeFinder answers which other statements write a column or a row.
type writeFinder struct {
	*code
	partitions *partitionFinder
	// Indexes of the whole module, built on first use.
	writes     func() *writeIndex
	storeUsers func() []callgraph.BinarySet
}

// ColumnWrite is an assignment to a column of an existing row.
type ColumnWrite struct {
	Set valueflow.Assignment
	// Chain leads from a handler to the write. It is nil for non-handler code.
	Chain *paths.Chain
	write *indexedWrite
}

// Statement returns the library call that makes the write.
func (x *ColumnWrite) Statement() ir.Call { return x.write.data.Path[len(x.write.data.Path)-1] }

// Site returns the call by which a finding would refer to the write.
func (x *ColumnWrite) Site() ir.Call { return x.write.data.Site(len(x.write.data.Path) - 1) }

// IsGuarded reports whether x depends on a comparison of the stored state or version.
func (fd *Finder) IsGuarded(x *ColumnWrite) bool {
	return memo.Get(&fd.guardedWrites, x.write, func(w *indexedWrite) bool {
		o := store.AnyOverwrite(w.effect, w.data)
		if o == nil {
			return false
		}
		code := fd.OrderingGuard(w.data, o, w.table).Code
		return code == verdict.ConditionalWrite || code == verdict.StoredStateCheck || code == verdict.UnlockedGuard
	})
}

// Differs reports whether x may store a constant that set does not.
func (x *ColumnWrite) Differs(set *valueflow.Assignment) bool {
	return slices.ContainsFunc(x.Set.Consts, func(c string) bool { return !slices.Contains(set.Consts, c) })
}

// Overwrite is like [store.StateOverwrite], but a declared role overrides the name
// of the table.
func (fd *writeFinder) Overwrite(e *ir.Effect, chain *paths.Chain) (*store.Overwrite, verdict.Reason) {
	if role := fd.prog.Summary.DeclaredTable(e).Role; role == catalog.RoleState || role == catalog.RoleCDC {
		if o := store.AnyOverwrite(e, chain); o != nil {
			return o, verdict.Reason{}
		}
	}
	return store.StateOverwrite(e, chain)
}

// A writeIndex holds the writes of a module.
type writeIndex struct {
	all       []*indexedWrite
	byService paths.ServiceIndex            // indices into all
	byEntity  map[string]paths.ServiceIndex // likewise; "" for writes without a statement
	competing memo.Map[columnKey, []ColumnWrite]
	rows      map[string]paths.ServiceIndex // like byEntity, by the service of the handler
}

// to returns the writes in the service of home that may change one of the entities, or
// all of them if there are no entities, in their original order.
func (ix *writeIndex) to(home string, entities []string) []*indexedWrite {
	indices := ix.byEntity[""].Near(home)
	if len(entities) == 0 {
		indices = ix.byService.Near(home)
	}
	for _, entity := range entities {
		indices = append(indices, ix.byEntity[entity].Near(home)...)
	}
	slices.Sort(indices)
	var out []*indexedWrite
	for _, i := range slices.Compact(indices) {
		out = append(out, ix.all[i])
	}
	return out
}

// An indexedWrite is one statement on one call chain.
type indexedWrite struct {
	effect         *ir.Effect
	table          ir.TableID
	data, delivery *paths.Chain
	pkg            string
	// overwrites caches the traced assignments, by column for a wide statement.
	overwrites memo.Map[string, []valueflow.Assignment]
	// states caches what its condition requires of each column.
	states memo.Map[string, stateTests]
}

// A columnKey identifies a column of a table or type in the store of a package.
type columnKey struct {
	table               ir.TableID
	home, owner, column string
}

// assignments returns the assignments of w, or at least those to a normalized column.
func (fd *writeFinder) assignments(w *indexedWrite, column string) []valueflow.Assignment {
	if s := w.effect.Statement; s == nil || s.Verb != sqltext.VerbUpdate || len(s.Set) <= limit.WideStatement.Max() {
		column = ""
	}
	return memo.Get(&w.overwrites, column, func(string) []valueflow.Assignment {
		e := *w.effect
		if column != "" {
			e.Statement = new(*e.Statement)
			e.Statement.Set = slices.DeleteFunc(slices.Clone(e.Statement.Set), func(c sqltext.Column) bool {
				return heuristic.NormalizeColumn(c.Name) != column && !heuristic.DocumentColumn.Matches(c.Name)
			})
		}
		if o := store.AnyOverwrite(&e, w.data); o != nil {
			return o.Sets
		}
		return nil
	})
}

func (fd *writeFinder) indexWrites() *writeIndex {
	out := &writeIndex{byEntity: map[string]paths.ServiceIndex{}, rows: map[string]paths.ServiceIndex{}}
	addForAnyCaller := func(f *ir.Func, n *ir.Node, e *ir.Effect) {
		fd.indexWrite(out, paths.Chain{Path: []ir.Call{{Func: f, Node: n}}, Tracer: fd.tracer}, e, nil)
	}
	fd.VisitWrites(true, func(f *ir.Func, n *ir.Node, e *ir.Effect) {
		var others [][]ir.Call // as with handlers, the nearest calls distinguish chains
		chains, exceeded := fd.Search(f, n)
		if exceeded != 0 { // it still competes with other writes, and nothing is known to order it
			addForAnyCaller(f, n, e)
		}
		for _, chain := range chains {
			fd.indexWrite(out, chain, e, &chain)
			for other := range fd.NonHandlerChains(&chain, len(chain.Path)-1) {
				nearest := other.Path[max(len(other.Path)-limit.CallChainContext.Max(), 0):]
				if !slices.ContainsFunc(others, func(path []ir.Call) bool { return slices.Equal(path, nearest) }) {
					others = append(others, nearest)
					fd.indexWrite(out, other, e, nil)
				}
				if len(nearest) < len(other.Path) {
					break // the remaining chains end in the same calls
				}
			}
		}
	})
	fd.VisitWrites(false, addForAnyCaller)
	return out
}

func (fd *writeFinder) indexWrite(ix *writeIndex, chain paths.Chain, e *ir.Effect, delivery *paths.Chain) {
	es, level, data := chain.Statements(e)
	for i := range es {
		e, table, pkg := &es[i], es[i].TableID(), chain.Path[level].Func.Package
		for _, key := range table.Keys() {
			if delivery != nil {
				rows := ix.rows[key]
				rows.Add(data.Path[0].Func.Package, len(ix.all))
				ix.rows[key] = rows
			}
			if e.Statement == nil {
				key = ""
			}
			ofEntity := ix.byEntity[key]
			ofEntity.Add(pkg, len(ix.all))
			ix.byEntity[key] = ofEntity
		}
		ix.byService.Add(pkg, len(ix.all))
		ix.all = append(ix.all, &indexedWrite{effect: e, table: table, data: data, delivery: delivery, pkg: pkg})
	}
}

// ownersOf returns the table, and the same with the type whose field is set as the guess.
func ownersOf(table ir.TableID, set *valueflow.Assignment) []ir.TableID {
	out := []ir.TableID{table}
	if set.At != nil && set.At.Owner != "" {
		out = append(out, ir.NewTableID(table.Name, set.At.Owner))
	}
	return out
}

// SharesStore reports whether a table name may denote the same table in packages a
// and b: they are linked into one program, or their programs share a package that
// opens or accesses a database.
func (fd *writeFinder) SharesStore(a, b string) bool {
	x, y := fd.prog.Calls.BinariesOf(a), fd.prog.Calls.BinariesOf(b)
	return paths.SameService(a, b) && (x.Intersects(y) || slices.ContainsFunc(fd.storeUsers(), func(users callgraph.BinarySet) bool {
		return users.Intersects(x) && users.Intersects(y)
	}))
}

// findStoreUsers returns the sets of programs that link a database package of the module.
func (fd *writeFinder) findStoreUsers() []callgraph.BinarySet {
	var out []callgraph.BinarySet
	isPool := func(v *ir.Value) bool { return v != nil && v.Class == catalog.Pool }
	for f := range fd.prog.IR.All() {
		users := fd.prog.Calls.BinariesOf(f.Package)
		if !fd.prog.IR.Own[f.Package] || users == callgraph.AllBinaries || slices.Contains(out, users) {
			continue
		}
		if f.Any(func(n *ir.Node) bool {
			return n.HasEffect(paths.IsWrite) || slices.ContainsFunc(n.Args, isPool) || slices.ContainsFunc(n.Results, isPool)
		}) {
			out = append(out, users)
		}
	}
	return out
}

// CompetingWrites returns all writes to the same column and entity as set,
// including set itself, in the store of package home.
func (fd *writeFinder) CompetingWrites(home string, table ir.TableID, set *valueflow.Assignment) []ColumnWrite {
	owners, column := ownersOf(table, set), heuristic.NormalizeColumn(set.Name)
	isOwner := func(other ir.TableID) bool {
		bothUnknown := table.Key() == "" && other.Key() == ""
		return bothUnknown || slices.ContainsFunc(owners, other.IsLikely)
	}
	return memo.Get(&fd.writes().competing, columnKey{table, home, owners[len(owners)-1].Guess, column}, func(columnKey) (out []ColumnWrite) {
		var entities []string
		if table.Key() != "" {
			entities = append(table.Keys(), owners[len(owners)-1].Keys()...)
		}
		for _, w := range fd.writes().to(home, entities) {
			if !fd.SharesStore(home, w.pkg) {
				continue
			}
			for _, x := range fd.assignments(w, column) {
				if heuristic.NormalizeColumn(x.Name) == column && slices.ContainsFunc(ownersOf(w.table, &x), isOwner) {
					out = append(out, ColumnWrite{x, w.delivery, w})
				}
			}
		}
		return out
	})
}

// IsIncremented reports whether a write in the store of package home adds to a column. CompetingWrites omits those.
func (fd *writeFinder) IsIncremented(home string, table ir.TableID, column string) bool {
	return slices.ContainsFunc(fd.writes().to(home, table.Keys()), func(w *indexedWrite) bool {
		return w.table.IsLikely(table) && slices.Contains(store.IncrementedColumns(w.effect), column) && fd.SharesStore(home, w.pkg)
	})
}

// OrderedByBroker explains why no older message can overwrite set: messages arrive
// in order and no other code writes the column. It returns no reason otherwise.
func (fd *writeFinder) OrderedByBroker(chain *paths.Chain, home string, table ir.TableID, set *valueflow.Assignment) verdict.Reason {
	if _, ok := fd.prog.Handlers.Declared(chain.Handler.Symbol); ok { // per-package analysis cannot see other writers
		if chain.Handler.Ordered {
			return verdict.DeclaredGuard.Reason()
		}
		return verdict.Reason{}
	}
	order := fd.partitions.DeliveryOrder(chain)
	if !order.IsValid() || fd.hasUnorderedWriter(chain, home, table, set) {
		return verdict.Reason{}
	}
	return order
}

// HeedsOrder reports whether OrderedByBroker would excuse set if the topics of the chain were declared ordered.
func (fd *writeFinder) HeedsOrder(chain *paths.Chain, home string, table ir.TableID, set *valueflow.Assignment) bool {
	_, isDeclared := fd.prog.Handlers.Declared(chain.Handler.Symbol)
	return !isDeclared && !fd.partitions.LosesOrder(chain) && !fd.hasUnorderedWriter(chain, home, table, set)
}

// hasUnorderedWriter reports whether code that the order of the chain's topic does not bind writes the column of set.
func (fd *writeFinder) hasUnorderedWriter(chain *paths.Chain, home string, table ir.TableID, set *valueflow.Assignment) bool {
	constant := set.From == ir.FromConst && len(set.Consts) > 0
	return slices.ContainsFunc(fd.CompetingWrites(home, table, set), func(x ColumnWrite) bool {
		isUnordered := x.Chain == nil || !SameTopic(x.Chain, chain)
		return isUnordered && (!constant || x.Differs(set)) // the same constant may be stored in any order
	})
}

// AllWritesOrdered reports whether f overwrites state for a delivery and every such
// write satisfies OrderedByBroker.
func (fd *writeFinder) AllWritesOrdered(f *ir.Func) bool {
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
						return !fd.OrderedByBroker(&chain, chain.Path[level].Func.Package, es[i].TableID(), &set).IsValid()
					})
				}
			}
		}
	})
	return some && all
}
