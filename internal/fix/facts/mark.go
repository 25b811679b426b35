package facts

import (
	"go/ast"
	"math"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// A Mark is the write that changes the answer of a handler's duplicate check: the insert of a
// record, or the update of a status.
type Mark struct {
	*guard.Mark
	// Check and Call are the calls in the handler that lead to the lookup and to the write.
	Check, Call *edit.Site
	// Statement runs the write. It is nil if it cannot be edited, or also runs for other calls.
	Statement *edit.Site
	// Handle is the argument of Call through which a helper writes, if that is all it does. Otherwise it is nil.
	Handle ast.Expr
	// Table is nil if the migrations do not describe it.
	Table *sqltext.Table
}

// MarkOf returns the mark whose check or call a finding cites, or nil.
func MarkOf(p *edit.Package, f *finding.Finding) *Mark {
	at := p.CallAt(f.Pos)
	if at == nil || at.Body() == nil {
		return nil
	}
	if runner := TxRunner(at); runner != nil {
		at = runner
	}
	fn := funcOf(at)
	if fn == nil {
		return nil
	}
	isCited := func(c ir.Call) bool { return c.Node.Pos.Start() == f.Pos || c.Node.Pos.Start() == f.Flow[0].Pos }
	for _, found := range Of(p).guards().MarksIn(fn) {
		m := &Mark{Mark: found, Table: Of(p).Table(found.Written.TableID())}
		var below []ir.Call
		m.Check, _ = lastCallIn(at, m.Lookup)
		m.Call, below = lastCallIn(at, m.Write)
		if m.Check == nil || m.Call == nil || !slices.ContainsFunc(slices.Concat(m.Lookup, m.Write), isCited) {
			continue
		}
		if !slices.ContainsFunc(below, Of(p).mayRunOtherwise) {
			m.Statement = p.CallAt(m.Write[len(m.Write)-1].Node.Pos.Start())
		}
		if len(below) == 1 && Of(p).prog.Outcomes.PropagatesError(below[0].Func, below[0].Node) {
			if i := Of(p).handleParam(below[0]) - ir.Btoi(m.Write[len(m.Write)-2].Node.Recv); 0 <= i && i < len(m.Call.Call.Args) {
				m.Handle = m.Call.Call.Args[i]
			}
		}
		return m
	}
	return nil
}

// TxRunner returns the call that runs the function of s as the callback of a transaction, or nil.
func TxRunner(s *edit.Site) *edit.Site {
	if call, ok := s.Enclosing(s.Function()).Around[1].(*ast.CallExpr); ok && call.Fun != s.Function() && RunsTransaction(s.Package, call) {
		return s.Enclosing(call)
	}
	return nil
}

// funcOf returns the analyzed function around s, or nil.
func funcOf(s *edit.Site) *ir.Func {
	for call := range edit.Own[*ast.CallExpr](s.Body()) {
		if calls := Of(s.Package).callsEndingAt(s.Fset.Position(call.End())); len(calls) > 0 {
			return calls[0].Func
		}
	}
	return nil
}

// lastCallIn returns the last call of path in the text of the function of s, or nil, and the calls below it.
func lastCallIn(s *edit.Site, path []ir.Call) (*edit.Site, []ir.Call) {
	for i, c := range slices.Backward(path) {
		if at := s.CallAt(c.Node.Pos.Start()); at != nil && edit.Encloses(s.Function(), at.Call) {
			return at, path[i+1:]
		}
	}
	return nil, nil
}

// mayRunOtherwise reports whether c is in a loop, or in a function that is called from several places.
func (p *Program) mayRunOtherwise(c ir.Call) bool {
	callers := map[*ir.Node]bool{}
	for _, caller := range slices.Concat(p.from.Callers(c.Func), p.from.NonHandlerCallers(c.Func)) {
		if !caller.Func.Synthetic || len(p.from.Callers(caller.Func)) > 0 {
			callers[caller.Node] = true
		}
	}
	return c.Node.InLoop || c.Func.Parent == "" && len(callers) > 1 || !p.IsWhole()
}

// handleParam returns the parameter through which a statement runs, counting a receiver. It returns -1
// if there is none, or if the function has other effects.
func (p *Program) handleParam(statement ir.Call) int {
	others := slices.DeleteFunc(statement.Func.CallSites(), func(c ir.Call) bool { return c == statement })
	if len(statement.Node.Effects) != 1 || p.reachable(others) != 0 {
		return -1
	}
	if handle := statement.Node.Effects[0].Handle.Unwrap(); handle != nil && handle.Kind == ir.ValueParam {
		return handle.Index
	}
	return -1
}

// IgnoresDuplicates reports whether m is an insert that succeeds although its row exists.
func (m *Mark) IgnoresDuplicates() bool { return guard.IsClaimingInsert(m.Written) }

// KeyWidth returns the length of the longest text that each part of the key is known or presumed to take.
func (m *Mark) KeyWidth() int {
	width := math.MaxInt
	for _, column := range m.Key {
		if m.Table != nil && m.Table.Defs[column].Precision > 0 {
			width = min(width, m.Table.Defs[column].Precision)
		}
	}
	return width
}

// MayBeRefused reports whether the insert m may fail for a message however often it is tried.
func (m *Mark) MayBeRefused() bool {
	isMissing := func(column string) bool {
		def := m.Table.Defs[column]
		isSet := slices.ContainsFunc(m.Written.Statement.Set, func(c sqltext.Column) bool { return c.Name == column })
		return def.NotNull && def.Default == "" && !def.Generated && !isSet
	}
	lacksColumn := m.Table != nil && m.Written.Statement != nil && slices.ContainsFunc(m.Table.Columns, isMissing)
	isChecked := m.Table != nil && m.Table.Checked
	return m.StoresData || m.KeyWidth() < math.MaxInt || lacksColumn || isChecked
}

// MayHaveRules reports whether the table of m may have a foreign key or a trigger.
func (m *Mark) MayHaveRules() bool {
	return slices.ContainsFunc(Of(m.Call.Package).possibleTables(m.Written.TableID()), func(t *sqltext.Table) bool {
		return len(t.ForeignKeys)+len(t.Triggers) > 0
	})
}

// IsIndependentOf reports whether the insert m and some work in its function may run in either order. A
// foreign key needs a row that the work may add, and its shared lock may deadlock with the work.
func (m *Mark) IsIndependentOf(work ast.Node) bool {
	if m.MayHaveRules() {
		return false
	}
	actions, err := actionsIn(m.Call, work)
	mayNotice := func(a action) bool { return Of(m.Call.Package).mayUseTableOf(a, action{effect: m.Written}) }
	return err == nil && !slices.ContainsFunc(actions, mayNotice)
}

// UniqueKeys returns the known keys on which the insert m may conflict, without those that it generates.
func (m *Mark) UniqueKeys() (keys [][]string) {
	q := Of(m.Call.Package)
	isFresh := func(part ir.FieldLineage) bool { return q.from.At(m.Write, part.Of).Has(ir.FromNondeterministic) }
	for _, key := range q.prog.Store.KeyValues(m.Written) {
		if !slices.ContainsFunc(key, isFresh) {
			keys = append(keys, slicex.Map(key, func(part ir.FieldLineage) string { return part.Name }))
		}
	}
	return keys
}

// ColumnOf returns the column that the check has loaded into the variable or field x, or "".
// isVerbatim reports whether x is known to hold the value as it is stored.
func (m *Mark) ColumnOf(x ast.Expr) (column string, isVerbatim bool) {
	s := m.Check
	root := s.Var(edit.Root(x))
	if root == nil || ssax.HasMember(s.Info.TypeOf(x), "Value") { // the constant is not what is stored
		return "", false
	}
	values := origin.Assignments(s.Module, root)
	if field, ok := x.(*ast.SelectorExpr); ok {
		// The update may be given the address of the row too.
		values = slices.DeleteFunc(slices.Clone(values), func(o origin.Origin) bool { return o.Out && edit.Encloses(m.Call.Call, o.Expr) })
		sets := origin.Assignments(s.Module, s.Var(field.Sel))
		isLoaded := slices.ContainsFunc(slices.Concat(values, sets), func(o origin.Origin) bool { return o.Expr == s.Call })
		i := slices.IndexFunc(m.Table.Columns, func(c string) bool { return heuristic.Normalize(c) == heuristic.Normalize(field.Sel.Name) })
		isChanged := func(o origin.Origin) bool {
			return !o.Out && o.Expr != nil && s.Call.End() < o.Expr.Pos() && o.Expr.Pos() < x.Pos()
		}
		if !isLoaded || len(values) > 1 || i < 0 || slices.ContainsFunc(sets, isChanged) {
			return "", false
		}
		column, values = m.Table.Columns[i], sets
	} else if query := m.Read.Statement; query != nil && len(values) == 1 && values[0].Expr == s.Call {
		if len(query.Origins) == 1 {
			column = query.Origins[0]
		} else if values[0].Out && len(query.Origins) == len(s.Call.Args) {
			column = query.Origins[values[0].Index]
		}
	}
	isSelected := m.Read.Statement == nil || slices.Contains(m.Read.Statement.Origins, column) && len(m.Read.Statement.Operands) == 0
	return column, isSelected && !slices.ContainsFunc(values, func(o origin.Origin) bool { return !o.Out }) && !ssax.HasMember(s.Info.TypeOf(x), "Scan")
}
