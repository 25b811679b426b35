package assignstatefix

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file keeps a late message from replacing a later state, in the order that lifecycle.go assumes.

const (
	lateMessage  = "leave a row alone that is in a later state"
	unlockedRead = "two messages for one row are never handled at once, since it is read without a lock"
)

// A lateWrite is the assignment or call of a finding.
type lateWrite struct {
	*edit.Site
	// o has only the state that this site stores, if that is a constant.
	o *finding.Overwrite
	// statement runs the SQL or the ORM's update. It is nil for an assignment, and in generated code.
	statement *edit.Site
	// all describes the statement, with the states that each of its callers stores.
	all *finding.Overwrite
}

// followLifeCycle returns the smallest edit that applies, or nil.
func followLifeCycle(p *edit.Package, f *finding.Finding) []finding.Fix {
	w := &lateWrite{o: f.Overwrite, all: f.Overwrite}
	if len(w.o.Calls) > 0 {
		w.Site, w.statement = p.CallAt(f.Pos), callAt(p, w.o.Calls[0])
	} else if field := p.At(f.Pos); field != nil {
		if list, i := field.Block(); list != nil && entityOf(list[i]) != nil {
			w.Site = field.Enclosing(list[i])
		}
	}
	if w.Site == nil || w.Body() == nil {
		return nil
	}
	if own := statesIn(w.Site, w.o.Values); len(own) == 1 {
		narrowed := *w.o
		narrowed.Values, narrowed.Open = own, false
		w.o = &narrowed
	}
	for _, repair := range []func() []finding.Fix{w.widenDuplicateCheck, w.addCondition, w.returnEarly} {
		if fixes := fix.Offered(repair()); fixes != nil {
			return fixes
		}
	}
	return nil
}

// statesIn returns those of the states that the call or assignment at s has as a constant, or in its SQL.
func statesIn(s *edit.Site, states []string) []string {
	var texts []string
	for x := range edit.All[ast.Expr](s.Around[0]) {
		texts = append(texts, stringOf(s.Info.Types[x].Value))
	}
	if s.Call != nil && sqlLiteralOf(s) != nil {
		texts = append(texts, sqlLiteralOf(s).Value)
	}
	return slices.DeleteFunc(slices.Clone(states), func(state string) bool {
		return !slices.ContainsFunc(texts, func(text string) bool { return text == state || strings.Contains(text, sqlValue(state)) })
	})
}

// suitsAllCallers reports whether a guard at s is also right for code that handles no message. That
// holds if s always stores the same outcome. A general setter is also used to correct a row, and
// a state such as "processing" to start it again.
func suitsAllCallers(o *finding.Overwrite, sites ...*edit.Site) bool {
	hasState := func(s *edit.Site) bool { return s != nil && len(statesIn(s, o.Values)) == 1 }
	return isConstant(o) && !startsWork(o) && slices.ContainsFunc(sites, hasState)
}

// startsWork reports whether the write always stores a state such as "processing".
func startsWork(o *finding.Overwrite) bool {
	return isConstant(o) && heuristic.StageOf(o.Values[0]) == heuristic.StageRunning
}

// widenDuplicateCheck extends a test that skips the write for a row in the new state to the later states:
//
//	if order.Status == Paid || order.Status == Refunded { return nil }
func (w *lateWrite) widenDuplicateCheck() []finding.Fix {
	for _, s := range []*edit.Site{w.Site, w.statement} {
		if s == nil || s.Body() == nil || !isConstant(w.o) || mayRace(s) {
			continue
		}
		test := duplicateCheck(s, w.o)
		if test == nil {
			continue
		}
		field := stateFieldOf(s, operandOf(s, test.X), w.o, test)
		order, ok := assumeOrder(w.Site, w.o, enumOf(s, field))
		if !ok {
			return nil
		}
		e := s.Edits()
		names, declined := goValues(e, field, finalStates(w.o, order.protected(w.o.Values[0]), field.listed))
		if declined != nil {
			return nil
		}
		glue := " || " + field.Text + " == "
		if test.Op == token.NEQ {
			glue = " && " + field.Text + " != "
		}
		e.Behind(test, glue+strings.Join(names, glue))
		return assumingUnlocked(s, e.Unsafe(lateMessage, describeOrder(w.o, order)))
	}
	return nil
}

// enumOf returns the constants of field if they are the values of an enumeration. Other
// constants may belong to another column, and only spell the states that the code stores.
func enumOf(s *edit.Site, field stateField) []*types.Const {
	if len(field.listed) == 0 {
		return nil
	}
	return enumConstants(s.Fset, field.listed[0].Type())
}

func assumingUnlocked(s *edit.Site, fixes []finding.Fix) []finding.Fix {
	if readsWithLock(s) {
		return fixes
	}
	return edit.Assuming(fixes, unlockedRead)
}

// mayRace reports whether s is in a transaction that does not lock what it reads. Its author expects
// other writers, against which a check in Go code does not help.
func mayRace(s *edit.Site) bool {
	earlier := edit.Span{From: s.Around[len(s.Around)-2].Pos(), To: s.Around[0].Pos()}
	isInCallback := slices.ContainsFunc(s.Around[1:], func(n ast.Node) bool {
		call, ok := n.(*ast.CallExpr)
		return ok && facts.RunsTransaction(s.Package, call)
	})
	begins := func(call *ast.CallExpr) bool {
		return edit.Encloses(earlier, call) && facts.EffectsOf(s.Package, call).Any(facts.Transacts) && !facts.EffectsOf(s.Package, call).Any(facts.WritesStore)
	}
	return (isInCallback || edit.Contains(s.Body(), begins)) && !readsWithLock(s)
}

// duplicateCheck returns the comparison that skips the write at s if the row already has the new
// state, or nil.
func duplicateCheck(s *edit.Site, o *finding.Overwrite) *ast.BinaryExpr {
	var find func(cond ast.Expr, op, glue token.Token) *ast.BinaryExpr
	find = func(cond ast.Expr, op, glue token.Token) *ast.BinaryExpr {
		test, ok := ast.Unparen(cond).(*ast.BinaryExpr)
		switch {
		case !ok:
			return nil
		case test.Op == glue:
			if found := find(test.X, op, glue); found != nil {
				return found
			}
			return find(test.Y, op, glue)
		case test.Op == op && stringOf(s.Info.Types[test.Y].Value) == o.Values[0] && isStoredState(s, test.X, o):
			return test
		}
		return nil
	}
	for _, stmt := range s.Ahead() {
		check, ok := stmt.(*ast.IfStmt)
		if !ok || !edit.IsExit(edit.Final(check.Body.List)) || facts.EffectsOf(s.Package, check.Body).Any(lastingEffects) {
			continue
		}
		if test := find(check.Cond, token.EQL, token.LOR); test != nil {
			return test
		}
	}
	for _, n := range s.Around {
		if check, ok := n.(*ast.IfStmt); ok && check.Else == nil && edit.Encloses(check.Body, s.Around[0]) {
			if test := find(check.Cond, token.NEQ, token.LAND); test != nil {
				return test
			}
		}
	}
	return nil
}

const lastingEffects = facts.WritesStore | facts.Publishes | facts.CallsOut

// isStoredState reports whether x is the column of o in a loaded row, or a variable that it is scanned into.
func isStoredState(s *edit.Site, x ast.Expr, o *finding.Overwrite) bool {
	if field, ok := x.(*ast.SelectorExpr); ok {
		return catalog.SameName(field.Sel.Name, heuristic.Unqualified(o.Column)) && isLoadedFrom(s.Package, s.Var(field.X), o.Table)
	}
	v := s.Var(x)
	return v != nil && heuristic.StateColumn.Matches(v.Name()) && isLoadedFrom(s.Package, v, o.Table)
}

// isLoadedFrom reports whether v, which may be nil, gets each of its values from a call that only reads a table.
func isLoadedFrom(p *edit.Package, v *types.Var, table string) bool {
	if v == nil {
		return false
	}
	isOther := func(value facts.Origin) bool {
		call, _ := value.Call()
		if call == nil || facts.EffectsOf(value.Pkg, call)&(facts.ReadsStore|facts.WritesStore) != facts.ReadsStore {
			return true
		}
		read, _ := facts.TablesOf(value.Pkg, call)
		return !isRowType(v.Type(), table) && !slices.Contains(read, heuristic.EntityName(table))
	}
	values := facts.Assignments(p.Module, v)
	return len(values) > 0 && !slices.ContainsFunc(values, isOther)
}

// isRowType reports whether t, or what it points to, is named after a table.
func isRowType(t types.Type, table string) bool {
	return edit.NameOf(t) != nil && heuristic.EntityName(edit.NameOf(t).Name()) == heuristic.EntityName(table)
}

// addCondition guards the statement, unless the handler would go on as if the row had changed.
func (w *lateWrite) addCondition() []finding.Fix {
	s, o := w.statement, w.all
	if s == nil || s.Call == nil || s.Body() == nil || o.Shared && !suitsAllCallers(o, s) {
		return nil
	}
	order, ok := assumeOrder(w.Site, o, argumentEnum(s, o))
	if !ok || !slices.ContainsFunc(restrictedStates(order), func(value string) bool { return w.o.Open || slices.Contains(w.o.Values, value) }) {
		return nil
	}
	// The code after a write assumes that the row has changed, as when it releases the stock of a failed
	// order. Work that follows "processing" does not depend on that, and stores its own outcome.
	if !startsWork(w.o) && (hasLaterEffect(w.Site) || hasLaterEffect(s)) {
		return nil
	}
	fixes := fix.Offered(guardStates(s, o, order, usesRowCount(s.Package, o.Calls) || usesResult(s)))
	if fixes == nil {
		return nil
	}
	fixes[0].Message, fixes[0].Applicability = lateMessage, finding.Unsafe
	fixes[0].Assumptions = slices.Insert(fixes[0].Assumptions, 0, describeOrder(o, order))
	return fixes
}

// hasLaterEffect reports whether the function of s goes on to another write, a publish or a request.
func hasLaterEffect(s *edit.Site) bool {
	if list, i := s.Block(); list != nil && edit.Is[*ast.ReturnStmt](list[i]) {
		return false
	}
	for _, stmt := range s.Behind() {
		if facts.EffectsOf(s.Package, stmt).Any(lastingEffects) {
			return true
		}
		if edit.IsExit(stmt) {
			break
		}
	}
	return false
}

// returnEarly leaves the function before the write if a row that it has loaded is in a later state.
func (w *lateWrite) returnEarly() []finding.Fix {
	list, i := w.Block()
	if list == nil || mayRace(w.Site) || facts.KnownError(w.File, w.Around[0], w.Body()) != nil {
		return nil
	}
	row, stored, value := w.operands(list[i])
	if row == nil {
		return nil
	}
	body := w.Body()
	if facts.Of(w.Package).Callers(w.Fset.Position(body.Pos()), w.Fset.Position(body.End())).Others && !suitsAllCallers(w.o, w.Site, w.statement) {
		return nil
	}
	field := stateFieldOf(w.Site, stored, w.o, body)
	if field.listed == nil && w.statement != nil {
		field = stateFieldOf(w.statement, stored, w.o, w.statement.Around[0])
	}
	order, ok := assumeOrder(w.Site, w.o, enumOf(w.Site, field))
	if !ok {
		return nil
	}
	first := i
	if at := slices.IndexFunc(list[:i], func(stmt ast.Stmt) bool { return setsField(w.Site, stmt, row) }); at >= 0 {
		first = at
	}
	passesField := value != nil && w.Source(value) == stored.Text
	if passesField || w.isAssignedBefore(stored.Text, list[first]) {
		return nil // the field holds the new state, not the stored one
	}
	e := w.Edits()
	guard, declined := stateCheck(e, w.Site, list[first], field, value, w.o, order)
	if declined != nil {
		return nil
	}
	rest := slices.Concat(list[first:i+1], w.Behind())
	ret, err := rewrite.ReturnEarly(w.Site, rest, row)
	if err != nil || slices.ContainsFunc(rest, accumulates) || !w.maySkip(ret, order) {
		return nil
	}
	e.InsertBefore(list[first], guard+strings.TrimPrefix(edit.Braced(ret.Text), "{"))
	skipped := slices.Compact(slicex.Map(ret.Skipped, w.CalleeName))
	assumptions := append([]string{"a late message needs none of the calls that it then skips: " + strings.Join(skipped, ", ")}, ret.Assumptions...)
	return assumingUnlocked(w.Site, e.Unsafe(lateMessage, describeOrder(w.o, order), assumptions...))
}

// isAssignedBefore reports whether the function assigns to field somewhere above stmt.
func (w *lateWrite) isAssignedBefore(field string, stmt ast.Stmt) bool {
	return slices.ContainsFunc(w.Enclosing(stmt).Ahead(), func(earlier ast.Stmt) bool {
		return edit.Contains(earlier, func(assign *ast.AssignStmt) bool {
			return slices.ContainsFunc(assign.Lhs, func(x ast.Expr) bool { return w.Source(x) == field })
		})
	})
}

// operands returns the loaded row that stmt overwrites, its state, and the new state if that is an
// operand of stmt. The row is nil unless stmt itself selects a field of it, which shows that it exists.
func (w *lateWrite) operands(stmt ast.Stmt) (row *ast.Ident, stored facts.Operand, value ast.Expr) {
	if w.Call == nil {
		row, _ = entityOf(stmt).(*ast.Ident)
		if row == nil || !w.isRow(w.Var(row)) {
			return nil, stored, nil
		}
		assign := stmt.(*ast.AssignStmt)
		return row, operandOf(w.Site, assign.Lhs[0]), assign.Rhs[0]
	}
	for key := range edit.Own[*ast.SelectorExpr](w.Call) {
		v := w.Var(key.X)
		if v == nil || !w.isRow(v) {
			continue
		}
		for _, field := range edit.FieldsOf(v.Type()) {
			if catalog.SameName(field.Name(), heuristic.Unqualified(w.o.Column)) {
				row, stored = key.X.(*ast.Ident), facts.Operand{Text: v.Name() + "." + field.Name(), Type: field.Type()}
			}
		}
	}
	if row == nil {
		return nil, stored, nil
	}
	values := slices.DeleteFunc(slices.Clone(w.Call.Args), func(x ast.Expr) bool {
		return !edit.Plain(x) || !types.Identical(w.Info.TypeOf(x), stored.Type) || !heuristic.StateColumn.Matches(w.Source(x))
	})
	if len(values) == 1 {
		value = values[0]
	}
	return row, stored, value
}

// isRow reports whether v holds a row of the written table. For a parameter, each caller must have loaded it.
func (w *lateWrite) isRow(v *types.Var) bool {
	switch {
	case v == nil:
		return false
	case w.Call != nil && !isRowType(v.Type(), w.o.Table): // a join also reads other rows
		return false
	case v.Kind() != types.ParamVar:
		return isLoadedFrom(w.Package, v, w.o.Table)
	}
	decl, ok := w.Function().(*ast.FuncDecl)
	if !ok {
		return false
	}
	fn := w.Info.Defs[decl.Name].(*types.Func)
	i, calls := slices.Index(slices.Collect(fn.Signature().Params().Variables()), v), facts.CallsOf(w.Module, fn)
	passesOther := func(at facts.Origin) bool {
		call, _ := at.Call()
		return i >= len(call.Args) || !isLoadedFrom(at.Pkg, at.Pkg.Var(call.Args[i]), w.o.Table)
	}
	return !fn.Exported() && len(calls) > 0 && len(calls) == facts.Uses(w.Module, fn) && !slices.ContainsFunc(calls, passesOther)
}

// maySkip reports whether a late message needs none of the calls that ret skips.
func (w *lateWrite) maySkip(ret *rewrite.EarlyReturn, order stateOrder) bool {
	switch {
	case len(ret.Skipped) == 0: // a caller saves the row
		return false
	case slices.ContainsFunc(w.Ahead(), w.isLasting): // part of the late message would be applied
		return false
	case startsWork(w.o) && len(ret.Assumptions) > 0: // the other calls may be work that is wanted again
		return false
	case len(ret.Skipped) == 1 && !facts.EffectsOf(w.Package, ret.Skipped[0]).Any(facts.Publishes|facts.CallsOut):
		return true
	}
	// What follows a failure undoes the order or announces the failure, which is wrong once it is paid.
	// What follows a success, such as an entry in a ledger, is still due unless the money is returned.
	isFailure := func(state string) bool {
		return slices.Contains([]heuristic.Stage{heuristic.StageWaiting, heuristic.StageFailed, heuristic.StageExpired}, heuristic.StageOf(state))
	}
	isRefund := func(state string) bool { return heuristic.StageOf(state) == heuristic.StageRefunded }
	return !slices.ContainsFunc(lateGroups(order), func(g lateGroup) bool {
		return slicex.Count(g.values, isFailure) < len(g.values) && slicex.Count(g.kept, isRefund) < len(g.kept)
	})
}

// isLasting reports whether stmt has an effect and lets the function go on.
func (w *lateWrite) isLasting(stmt ast.Stmt) bool {
	if check, ok := stmt.(*ast.IfStmt); ok && check.Else == nil && edit.IsExit(edit.Final(check.Body.List)) {
		return facts.EffectsOf(w.Package, edit.Span{From: check.Pos(), To: check.Body.Pos()}).Any(lastingEffects)
	}
	return facts.EffectsOf(w.Package, stmt).Any(lastingEffects)
}
