package assignstatefix

import (
	"cmp"
	"errors"
	"fmt"
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file guards a row that the function has loaded, by a return before it is changed:
//
//	if e.Version < order.Version {
//		return nil
//	}
//	order.Status, order.Version = e.Status, e.Version

// A loadedRow is a variable that holds the row of a write.
type loadedRow struct {
	*edit.Site
	root *ast.Ident
	// entity has the written field. It is root, or a field of it.
	entity ast.Expr
	// block starts with the first statement that changes the row, and rest continues it to the end of the function.
	block, rest []ast.Stmt
}

var errNotLoaded = errors.New("the guard would have to test the stored row in Go, but this function does not read it from the database")

// loadedRow returns the row whose field w assigns, or whose key it passes to a call.
func (w *write) loadedRow() (*loadedRow, error) {
	s := w.Site
	list, i := s.Block()
	if list == nil {
		return nil, errNotLoaded
	}
	r := &loadedRow{Site: s}
	if !w.isField() {
		r.entity = w.keyOwner()
	} else if field, _ := fieldAssignment(list[i]); field != nil && isLoaded(s, s.Var(edit.Root(field))) {
		r.entity = field.X
	}
	if r.entity == nil {
		return nil, errNotLoaded
	}
	r.root = edit.Root(r.entity)
	first := slices.IndexFunc(list[:i], func(stmt ast.Stmt) bool { return edit.Contains(stmt, r.changes) })
	if first < 0 {
		first = i
	}
	r.block, r.rest = list[first:], slices.Concat(list[first:i+1], s.Behind())
	if slices.ContainsFunc(s.Enclosing(list[first]).Ahead(), func(stmt ast.Stmt) bool { return edit.Contains(stmt, r.changes) }) {
		return nil, errors.New(r.root.Name + " may be changed in memory before the place where a guard would return")
	}
	return r, nil
}

// keyOwner returns the loaded row whose ID the call of w is given, or nil.
func (w *write) keyOwner() ast.Expr {
	for key := range edit.Own[*ast.SelectorExpr](w.Site.Call) {
		if heuristic.PrimaryKeyColumn.Matches(key.Sel.Name) && edit.Is[*ast.Ident](key.X) && w.HoldsRow(w.Site.Var(key.X)) {
			return key.X
		}
	}
	return nil
}

// fieldAssignment returns the two sides of a statement of the form x.f = v, or nil.
func fieldAssignment(stmt ast.Node) (*ast.SelectorExpr, ast.Expr) {
	if assign, ok := stmt.(*ast.AssignStmt); ok && assign.Tok == token.ASSIGN && len(assign.Lhs) == 1 {
		if field, ok := assign.Lhs[0].(*ast.SelectorExpr); ok && edit.Plain(field) {
			return field, assign.Rhs[0]
		}
	}
	return nil, nil
}

// isLoaded reports whether v is a parameter of a callback, or gets its only value before s from a
// call that returns it with an error or takes its address.
func isLoaded(s *edit.Site, v *types.Var) bool {
	if v == nil {
		return false
	}
	if lit, ok := s.Function().(*ast.FuncLit); ok && edit.Declares(lit.Type, v) {
		return true
	}
	loads := 0
	for i, value := range origin.Assignments(s.Module, v) {
		switch call, _ := value.Call(); {
		case call != nil && value.Out && call.Pos() > s.Around[0].Pos(): // it saves the row
		case call != nil && (value.Out || s.ResultsOf(call).Len() == 2):
			loads++
		case i > 0, !edit.Is[*ast.CompositeLit](value.Expr):
			return false
		}
	}
	return loads == 1
}

// changes reports whether n itself assigns to a part of the row.
func (r *loadedRow) changes(n ast.Node) bool {
	isPart := func(x ast.Expr) bool { return !edit.Is[*ast.Ident](x) && r.UsedBehind(x, r.Var(r.root), x.Pos()) }
	switch n := n.(type) {
	case *ast.AssignStmt:
		return slices.ContainsFunc(n.Lhs, isPart)
	case *ast.IncDecStmt:
		return isPart(n.X)
	}
	return false
}

// assigned returns the value that the block assigns to the field for a column, if a guard can evaluate it too.
func (r *loadedRow) assigned(column string) facts.Operand {
	for _, stmt := range r.block {
		if field, value := fieldAssignment(stmt); field != nil && r.changes(stmt) && catalog.SameName(field.Sel.Name, column) {
			return r.operand(value)
		}
	}
	return facts.Operand{}
}

// operand returns x with an empty text unless it has the same value at the guard.
func (r *loadedRow) operand(x ast.Expr) facts.Operand {
	if !r.Sees(x, r.block[0].Pos()) || !r.Keeps(r.block, edit.Root(x)) || r.Var(edit.Root(x)) == r.Var(r.root) {
		return facts.Operand{Type: r.Info.TypeOf(x), Expr: x}
	}
	return facts.Operand{Text: r.Source(x), Type: r.Info.TypeOf(x), Expr: x}
}

// checkReplaces returns an error unless the statements always replace the same fields, whatever they hold.
func (r *loadedRow) checkReplaces(list []ast.Stmt) error {
	for n := range edit.All[ast.Stmt](&ast.BlockStmt{List: list}) {
		if !r.changes(n) {
			continue
		}
		field, value := fieldAssignment(n)
		switch {
		case field == nil, r.UsedBehind(value, r.Info.Uses[field.Sel], value.Pos()) && r.UsedBehind(value, r.Var(r.root), value.Pos()):
			return checkAbsolute(r.root.Name)
		case !slices.Contains(r.block, n):
			return errors.New("only some messages set " + r.Source(field) + ", so a newer one does not make up for a skipped one")
		}
	}
	return nil
}

// returnIfOlder is like compareVersion for a field.
func (w *write) returnIfOlder(column string, added *facts.Version) []finding.Fix {
	row, err := w.loadedRow()
	if err != nil {
		return fix.Declined(err)
	}
	field, fieldErr := w.VersionField(row.Info.TypeOf(row.entity), column)
	value, assumptions, err := w.versionValue(column, added)
	switch err = cmp.Or(err, fieldErr, row.checkReplaces(row.Body().List)); {
	case err != nil:
		return fix.Declined(err)
	case value.Text == "", !types.Identical(value.Type, field.Type()):
		return fix.Decline("the message's version is not in a variable or field with the type of " + field.Name())
	case w.Optimistic && added != nil:
		return fix.Decline("the row's version is an optimistic lock")
	}
	e, stored := row.Edits(), row.Source(row.entity)+"."+field.Name()
	if added != nil {
		list, i := row.Block()
		e.InsertAfter(list[i], stored+" = "+value.Text)
		assumptions = append(assumptions, noOtherWriter(column))
	}
	isLate := value.Text + " < " + stored
	if edit.IsTime(value.Type) {
		isLate = value.Text + ".Before(" + stored + ")"
	}
	return w.returnIf(e, row, isLate, false, versionMessage, assumptions)
}

// returnIfLater guards a loaded row by the declared states.
func (w *write) returnIfLater() []finding.Fix {
	row, rowErr := w.loadedRow()
	rules, err := w.rules()
	if err = cmp.Or(rowErr, err); err != nil {
		return fix.Declined(err)
	}
	if err := row.checkReplaces(row.rest); err != nil {
		return fix.Declined(err)
	}
	fields := edit.FieldsOf(row.Info.TypeOf(row.entity))
	i := slices.IndexFunc(fields, func(v *types.Var) bool { return catalog.SameName(v.Name(), heuristic.Unqualified(w.Column)) })
	if i < 0 {
		return fix.Declined(errNotLoaded)
	}
	stored := facts.Operand{Text: row.Source(row.entity) + "." + fields[i].Name(), Type: fields[i].Type()}
	e := row.Edits()
	var tests []string
	for _, r := range rules {
		test, err := isOneOf(e, stored, r.kept)
		if r.value != "" {
			if len(r.kept) > 1 {
				test = "(" + test + ")"
			}
			isNew, valueErr := isOneOf(e, w.newState(row, stored.Type), []string{r.value})
			test, err = isNew+" && "+test, cmp.Or(err, valueErr)
		}
		if err != nil {
			return fix.Declined(err)
		}
		tests = append(tests, test)
	}
	return w.returnIf(e, row, strings.Join(tests, " ||\n\t"), w.isObsoleteFailure(rules), stateMessage, w.stateAssumptions())
}

// newState returns the value that w assigns, or its only argument that is named and typed like a state.
func (w *write) newState(row *loadedRow, t types.Type) facts.Operand {
	if w.isField() {
		list, i := row.Block()
		_, value := fieldAssignment(list[i])
		return row.operand(value)
	}
	values := slices.DeleteFunc(slices.Clone(row.Call.Args), func(x ast.Expr) bool {
		return !types.Identical(row.Info.TypeOf(x), t) || !heuristic.StateColumn.Matches(row.Source(x))
	})
	if len(values) != 1 {
		return facts.Operand{}
	}
	return row.operand(values[0])
}

// isOneOf returns a Go comparison of x with each of the states.
func isOneOf(e *edit.Edits, x facts.Operand, states []string) (string, error) {
	if x.Text == "" {
		return "", errors.New("the new state is not in a variable or field before the row is changed")
	}
	var tests []string
	for _, state := range states {
		_, parseErr := strconv.Atoi(state)
		switch c := constantsOf(x.Type)[state]; {
		case c != nil:
			tests = append(tests, x.Text+" == "+e.Qualified(c))
		case ssax.IsString(x.Type):
			tests = append(tests, x.Text+" == "+strconv.Quote(state))
		case facts.IsOrdered(x.Type) && parseErr == nil:
			tests = append(tests, x.Text+" == "+state)
		case x.Type.Underlying() == types.Typ[types.Bool] && state == "true":
			tests = append(tests, x.Text)
		default:
			return "", fmt.Errorf("the state %q is not a value of %s", state, x.Text)
		}
	}
	return strings.Join(tests, " || "), nil
}

// constantsOf returns the constants of a named type, which may be nil, by their value.
func constantsOf(t types.Type) map[string]*types.Const {
	named, ok := types.Unalias(t).(*types.Named)
	if !ok || named.Obj().Pkg() == nil {
		return nil
	}
	constants, scope := map[string]*types.Const{}, named.Obj().Pkg().Scope()
	for _, name := range slices.Backward(scope.Names()) { // so that an exported name wins
		if c, ok := scope.Lookup(name).(*types.Const); ok && types.Identical(c.Type(), named) {
			constants[fmt.Sprint(constant.Val(c.Val()))] = c
		}
	}
	return constants
}

// returnIf returns the fix that leaves the function if test holds. Unless isFailure is set, the only
// lasting effect that this may skip is the write.
func (w *write) returnIf(e *edit.Edits, row *loadedRow, test string, isFailure bool, message string, assumptions []string) []finding.Fix {
	ret, err := rewrite.ReturnEarly(row.Site, row.rest, row.root)
	if err = cmp.Or(err, checkAbsolute(w.RelativeColumn()), w.CheckAlone(row.rest)); err != nil {
		return fix.Declined(err)
	}
	for _, call := range ret.Skipped {
		isObsolete := isFailure && !facts.EffectsOf(row.Package, call).Any(facts.Inserts|facts.Claims|facts.Adds)
		if !isObsolete && w.Through(row.Enclosing(call)) == nil {
			return fix.Decline("an early return would also skip " + row.CalleeName(call))
		}
	}
	if len(ret.Skipped) > 1 {
		names := slices.Compact(slicex.Map(ret.Skipped, row.CalleeName))
		assumptions = append(assumptions, "a failure that arrives after a success needs none of these calls: "+strings.Join(names, ", "))
	}
	if w.Optimistic || row.isLocked() || row.addGormLock(e) {
		assumptions = append(assumptions, "the row cannot change between the read and the write")
	} else {
		assumptions = append(assumptions, "two messages for one row are never handled at once, or the transaction is serializable, since the row is read without a lock")
	}
	e.InsertBefore(row.block[0], "if "+test+" "+edit.Braced(ret.Text("")))
	return w.offer(e, message, append(assumptions, ret.Assumptions...)...)
}

// isLocked reports whether the enclosing function declaration locks the rows that it reads.
func (r *loadedRow) isLocked() bool {
	decl, ok := r.TopLevel().(*ast.FuncDecl)
	return ok && facts.Of(r.Package).Locks(r.Info.Defs[decl.Name].(*types.Func))
}

// addGormLock makes a plain gorm query that loads the row in a transaction lock it, and reports whether it did.
func (r *loadedRow) addGormLock(e *edit.Edits) bool {
	for _, value := range origin.Assignments(r.Module, r.Var(r.root)) {
		call, _ := value.Call()
		if call == nil || !r.Is(call, "gorm.io/gorm", "DB", "First", "Take", "Last") {
			continue
		}
		// PostgreSQL cannot lock the rows of an outer join.
		if !edit.Mentions(call, "Joins") && !edit.Mentions(call, "Clauses") && facts.RunsInOpenTx(r.Enclosing(call)) {
			_, method := r.Method(call)
			e.Before(method.Sel, "Clauses("+e.Import("gorm.io/gorm/clause")+`.Locking{Strength: "UPDATE"}).`)
			return true
		}
	}
	return false
}
