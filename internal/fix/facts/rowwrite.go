package facts

import (
	"cmp"
	"errors"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file relates a write that a guard would skip to the other writes of its table and its handlers.

// A RowWrite overwrites a column of a row while a message is handled.
type RowWrite struct {
	*finding.Overwrite
	// Site is the call that is given the statement, or else the assignment to a field of the row.
	Site *edit.Site

	q *Program
	// own holds the write for each handler, shared for each other caller, and others the table's other writes.
	own, shared, others []tableWrite
	// anywhere holds the writes whose table is not known.
	anywhere []tableWrite
}

// A tableWrite is a write on one call chain.
type tableWrite struct {
	effect *ir.Effect
	// data is the part of chain on which the operands are traced.
	chain, data *paths.Chain
	inHandler   bool
	// sets returns what it changes in an existing row. Tracing that is costly, and most questions concern few chains.
	sets func() []valueflow.Assignment
}

// RowWriteOf returns the write of a finding that has an Overwrite.
func RowWriteOf(p *edit.Package, f *finding.Finding) (*RowWrite, error) {
	w := &RowWrite{Overwrite: new(*f.Overwrite), q: Of(p)}
	if len(w.Calls) > 0 {
		w.Site = p.QueryAt(w.Calls[0])
	} else if field := p.At(f.Pos); field != nil {
		if list, i := field.Block(); list != nil {
			w.Site = field.Enclosing(list[i])
		}
	}
	if w.Site == nil || w.Site.Body() == nil {
		return nil, errors.New("the write is in generated code, or in a package that this run may not edit (with ./... it looks there)")
	}
	if body := w.Site.Body(); len(w.Calls) == 0 {
		w.Shared = w.q.Callers(p.Fset.Position(body.Pos()), p.Fset.Position(body.End())).Others
	}
	// The finding has only a name for messages, which is enough to find its write.
	for _, x := range memo.Get(&w.q.tableWrites, ir.TableLike(w.Table), w.q.findTableWrites) {
		switch {
		case !w.isAt(x, f.Pos):
		case x.inHandler:
			w.own = append(w.own, x)
		default:
			w.shared = append(w.shared, x)
		}
	}
	if len(w.own) == 0 {
		return nil, errors.New("the calls from the handler to the write could not be followed")
	}
	for _, x := range memo.Get(&w.q.tableWrites, w.table(), w.q.findTableWrites) {
		switch {
		case w.isAt(x, f.Pos), !paths.SameService(x.chain.Path[0].Func.Package, p.Types.Path()):
		case mayTarget(x.effect, w.table()):
			w.others = append(w.others, x)
		case x.effect.KnownTable().IsUnknown() && w.sharesStore(x):
			w.anywhere = append(w.anywhere, x)
		}
	}
	return w, nil
}

// table returns the table of w.
func (w *RowWrite) table() ir.TableID { return w.own[0].effect.TableID() }

// LibraryWithoutSQL returns the library that makes w, unless that is unknown or w may be written in SQL.
func (w *RowWrite) LibraryWithoutSQL() string { return w.own[0].libraryWithoutSQL() }

func (x tableWrite) libraryWithoutSQL() string {
	if entry := x.entry(); entry != nil && !catalog.TraitsOf(entry.Library).IsSQL {
		return entry.Library
	}
	return ""
}

// entry returns the catalog's entry for the call that makes x, or nil.
func (x tableWrite) entry() *catalog.Entry { return x.chain.Path[len(x.chain.Path)-1].Node.Entry }

// isAt reports whether x runs the statement of w, or saves the field that is assigned at pos.
func (w *RowWrite) isAt(x tableWrite, pos token.Position) bool {
	if len(w.Calls) > 0 {
		return slices.ContainsFunc(x.chain.Path, func(c ir.Call) bool { return c.Node.Pos.Start() == w.Calls[0] })
	}
	return slices.ContainsFunc(x.sets(), func(set valueflow.Assignment) bool {
		return set.At != nil && set.At.Pos.File == pos.Filename && set.At.Pos.Line == pos.Line
	})
}

// findTableWrites returns the writes that may change a table, and those whose table is not known.
// A table without a name could be any, so it has only those that resemble it.
func (p *Program) findTableWrites(table ir.TableID) (all []tableWrite) {
	chains, mayBe := paths.NewChains(p.prog.Program), table.MayBe
	if table.Name.By == 0 {
		mayBe = table.Resembles
	}
	mayWrite := func(e *ir.Effect) bool { return e.Table == "" || mayBe(e.TableID()) }
	climbed := map[statementAt]bool{}
	var add func(chain paths.Chain, e *ir.Effect, inHandler bool)
	add = func(chain paths.Chain, e *ir.Effect, inHandler bool) {
		effects, _, data := chain.Statements(e)
		if len(effects) == 0 && e.SQLParam != nil {
			top := statementAt{chain.Path[0], e}
			callers := p.from.NonHandlerCallers(top.Func)
			switch {
			case inHandler, len(callers) == 0, len(p.prog.Summary.SQLParams(top.Func.Symbol)) == 0: // the text is not known
				effects = []ir.Effect{{Kind: catalog.Write, Statement: e.Statement}}
			case !climbed[top]: // each caller supplies one
				climbed[top] = true
				for _, caller := range callers {
					add(paths.Chain{Path: slices.Concat([]ir.Call{caller}, chain.Path), Tracer: p.from}, e, false)
				}
			}
		}
		for i := range effects {
			x := tableWrite{effect: &effects[i], chain: &chain, data: data, inHandler: inHandler}
			if !paths.IsWrite(x.effect) || !mayWrite(x.effect) {
				continue
			}
			x.sets = sync.OnceValue(x.findSets)
			all = append(all, x)
		}
	}
	addForAnyCaller := func(f *ir.Func, n *ir.Node, e *ir.Effect) {
		if mayWrite(e) {
			add(paths.Chain{Path: []ir.Call{{Func: f, Node: n}}, Tracer: p.from}, e, false)
		}
	}
	chains.VisitWrites(true, func(f *ir.Func, n *ir.Node, e *ir.Effect) {
		if !mayWrite(e) {
			return
		}
		found, exceeded := chains.Search(f, n)
		if exceeded != 0 {
			addForAnyCaller(f, n, e)
		}
		for _, chain := range found {
			add(chain, e, true)
			for other := range chains.NonHandlerChains(&chain, len(chain.Path)-1) {
				add(other, e, false)
			}
		}
	})
	chains.VisitWrites(false, addForAnyCaller)
	return all
}

func sameColumn(a, b string) bool {
	return heuristic.NormalizeColumn(a) == heuristic.NormalizeColumn(b)
}

func (x tableWrite) findSets() []valueflow.Assignment {
	o := store.AnyOverwrite(x.effect, x.data)
	if o == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(o.Sets), func(set valueflow.Assignment) bool { return set.Unchanged })
}

// set returns the assignment of x to a column, or nil.
func (x tableWrite) set(column string) *valueflow.Assignment {
	if i := slices.IndexFunc(x.sets(), func(set valueflow.Assignment) bool { return sameColumn(set.Name, column) }); i >= 0 {
		return &x.sets()[i]
	}
	return nil
}

// columnsBeside returns the sorted columns that x changes, other than the given one and the time of the last change.
func (x tableWrite) columnsBeside(column string) []string {
	names := slicex.Map(x.sets(), func(set valueflow.Assignment) string { return set.Name })
	if s := x.effect.Statement; s != nil {
		for _, c := range s.Updates() {
			if c.From == sqltext.FromNow || c.From == sqltext.FromDelta || c.From == sqltext.FromNull {
				names = append(names, c.Name)
			}
		}
	}
	names = slices.DeleteFunc(names, func(name string) bool {
		return sameColumn(name, column) || heuristic.ModificationTime.Matches(strings.ToLower(name))
	})
	slices.SortFunc(names, func(a, b string) int { return cmp.Compare(heuristic.NormalizeColumn(a), heuristic.NormalizeColumn(b)) })
	return slices.CompactFunc(names, sameColumn)
}

// place returns the position of x for a message.
func (x tableWrite) place() string { return placeOfCall(x.data.Path[len(x.data.Path)-1]) }

func placeOfCall(c ir.Call) string {
	return edit.Place(c.Node.Pos.Start())
}

// Changes reports whether w stores a new value in a column.
func (w *RowWrite) Changes(column string) bool {
	isColumn := func(c sqltext.Column) bool { return sameColumn(c.Name, column) }
	return slices.ContainsFunc(w.own, func(x tableWrite) bool {
		s := x.effect.Statement
		return x.set(column) != nil || len(w.Calls) > 0 && s != nil && slices.ContainsFunc(slices.Concat(s.Set, s.ConflictSet), isColumn)
	})
}

// OtherColumn returns a column that w changes besides its own and the time of the last change, or "".
func (w *RowWrite) OtherColumn() string {
	for _, x := range w.own {
		if others := slices.DeleteFunc(x.columnsBeside(w.Column), w.isOptimisticLock); len(others) > 0 {
			return others[0]
		}
	}
	return ""
}

// isOptimisticLock reports whether a column only counts the writes of the row.
func (w *RowWrite) isOptimisticLock(column string) bool {
	return w.Optimistic && heuristic.RowVersionColumn.Matches(column)
}

// UnnamedColumn stands for a column of a row that is written whole.
const UnnamedColumn = "*"

// RelativeColumn returns a column whose new value may depend on what is stored, or "". A newer
// message does not make up for such a change.
func (w *RowWrite) RelativeColumn() string {
	for _, x := range w.own {
		for _, set := range x.sets() {
			if set.MayKeep || set.From.Has(ir.FromStored) && set.From.Has(ir.FromMessage) {
				return set.Name
			}
		}
		if s := x.effect.Statement; s != nil {
			for _, c := range slices.Concat(s.Set, s.ConflictSet) {
				value := x.effect.LineageOf(c)
				if isSum := x.data.HasSum(value) || x.data.IsSum(value) && x.data.Sources(value).Has(ir.FromStored); isSum && !w.isOptimisticLock(c.Name) {
					return c.Name
				}
			}
		} else if whole := x.effect.Data.Whole; whole != nil && !w.Optimistic && x.data.HasSum(whole) {
			return UnnamedColumn
		}
	}
	return ""
}

// StatesOfOtherCallers returns what code that handles no message stores through the same write. It
// reports false unless those are constants.
func (w *RowWrite) StatesOfOtherCallers() (states []string, ok bool) {
	for _, x := range w.shared {
		set := x.set(w.Column)
		if set == nil || set.From != ir.FromConst || len(set.Consts) == 0 {
			return nil, false
		}
		states = append(states, set.Consts...)
	}
	return states, states != nil || !w.Shared
}

// StatesOfOtherWrites returns what the other updates of the table store in the column of w. It reports
// false unless those are constants.
func (w *RowWrite) StatesOfOtherWrites() (states []string, ok bool) {
	for _, x := range w.others {
		switch set := x.set(w.Column); {
		case set == nil:
		case set.From != ir.FromConst, len(set.Consts) == 0:
			return nil, false
		default:
			states = append(states, set.Consts...)
		}
	}
	return states, true
}

// CountsRows reports whether the code keeps a result of the statement other than its error.
func (w *RowWrite) CountsRows() bool {
	s := w.Site.QueryAt(w.Calls[len(w.Calls)-1])
	return s == nil || keepsResult(s)
}

// keepsResult reports whether the code keeps a result of the call of s other than its error.
func keepsResult(s *edit.Site) bool {
	switch parent := s.Around[1].(type) {
	case *ast.ExprStmt:
		return false
	case *ast.SelectorExpr:
		return !edit.IsError(s.Info.TypeOf(parent))
	case *ast.AssignStmt:
		if edit.AllBlank(parent.Lhs[0]) {
			return false
		}
	}
	return !edit.IsError(s.Info.TypeOf(s.Call))
}

// HoldsRow reports whether v, which may be nil, gets each of its values from a call that reads the table of w.
func (w *RowWrite) HoldsRow(v *types.Var) bool {
	if v == nil || edit.NameOf(v.Type()) == nil || heuristic.EntityName(edit.NameOf(v.Type()).Name()) != heuristic.EntityName(w.Table) {
		return false
	}
	readsTable := func(e *ir.Effect) bool { return e.Kind == catalog.Read && e.TableID().MustBe(w.table()) }
	isOther := func(value origin.Origin) bool {
		call, _ := value.Call()
		if call == nil || EffectsOf(value.Pkg, call)&(ReadsStore|WritesStore) != ReadsStore {
			return true
		}
		calls := w.q.withCallsBelow(w.q.callsIn(value.Pkg.Fset.Position(call.Pos()), value.Pkg.Fset.Position(call.End())))
		return !slices.ContainsFunc(calls, func(c ir.Call) bool { return c.Node.HasEffect(readsTable) })
	}
	values := origin.Assignments(w.Site.Module, v)
	return len(values) > 0 && !slices.ContainsFunc(values, isOther)
}

// Through returns the part of w that runs below the call at s, or nil if there is none.
func (w *RowWrite) Through(s *edit.Site) *RowWrite {
	calls := operationOf(s)
	bypasses := func(x tableWrite) bool {
		return !slices.ContainsFunc(x.chain.Path, func(c ir.Call) bool { return slices.Contains(calls, c) })
	}
	part := &RowWrite{Overwrite: new(*w.Overwrite), Site: s, q: w.q, others: w.others, anywhere: w.anywhere}
	part.own, part.shared = slices.DeleteFunc(slices.Clone(w.own), bypasses), slices.DeleteFunc(slices.Clone(w.shared), bypasses)
	part.Values, part.Open, part.Shared = nil, false, CallersOf(s).Others
	for _, x := range part.own {
		if set := x.set(w.Column); set != nil && set.From == ir.FromConst && len(set.Consts) > 0 {
			part.Values = append(part.Values, set.Consts...)
		} else {
			part.Open = true
		}
	}
	if len(part.own) == 0 {
		return nil
	}
	part.Values = slices.Compact(slices.Sorted(slices.Values(part.Values)))
	return part
}
