package checkthenactfix

import (
	"errors"
	"go/ast"
	"go/constant"
	"go/token"
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file turns the test of a status into the condition of its update:
//
//	if order.Status != "pending" { return nil }
//	UPDATE orders SET status = 'paid' WHERE id = $1 AND status = 'pending'

// A test is a comparison with a constant that holds wherever the mark runs.
type test struct {
	operand ast.Expr
	value   constant.Value
	isEqual bool
}

// requireStatus adds the condition under which the handler gets to its update.
func (m *marker) requireStatus() error {
	isKey := func(key []string) bool {
		return !slices.ContainsFunc(key, func(column string) bool { return !slices.Contains(m.Key, column) })
	}
	switch {
	case m.Written.Op != catalog.Update:
		return errNoForm
	case m.Table == nil:
		return errors.New("the migrations do not describe the table of the status")
	case !slices.ContainsFunc(m.Table.Keys, isKey):
		return errors.New("the update of " + m.Table.Name + " may change more rows than the handler has tested")
	case !m.recordsCheckedValues() && !m.updatesLoadedRow():
		return errors.New("the update of " + m.Table.Name + " may be about another row than the handler has tested")
	}
	for _, t := range testsBefore(m.Call) {
		column, isVerbatim := m.ColumnOf(t.operand)
		next, isSet := m.Constants[column]
		// The new status must fail the test, or the code means to repeat the update.
		if !isSet || strings.EqualFold(next, textOf(t.value)) == t.isEqual {
			continue
		}
		// Without a row, the update changes none for a new message either.
		isZero := slices.Contains([]string{"", "0", "false"}, textOf(t.value))
		if showsRow := t.isEqual && isVerbatim && !isZero; !showsRow && !m.NeedsRow {
			return errors.New("the handler may also do its work if it finds no row in " + m.Table.Name)
		}
		// Unless the test is about the stored value itself, the update only excludes what it stores.
		op, value := " <> ", next
		isNotNull := m.Table.Defs[column].NotNull
		if t.isEqual && isVerbatim && isNotNull {
			op, value = " = ", textOf(t.value)
		}
		if t.value.Kind() == constant.String {
			value = "'" + value + "'"
		}
		if !plainValue.MatchString(value) || !isVerbatim && t.value.Kind() != constant.String {
			continue
		}
		condition := column + op + value
		if !isNotNull {
			condition = "(" + column + " IS NULL OR " + condition + ")"
		}
		return m.addCondition(column, condition)
	}
	return errors.New("the code does not compare the status with a constant that the update replaces")
}

// updatesLoadedRow reports whether the update is given what the check has loaded, and computes nothing from it.
func (m *marker) updatesLoadedRow() bool {
	return m.Call.UsesVar(m.Call.Call, m.isAnswer) && !m.hasComputedOperand()
}

// plainValue matches a constant that needs no escapes in any dialect.
var plainValue = regexp.MustCompile(`^'?[\w .-]+'?$`)

func textOf(v constant.Value) string {
	if v.Kind() == constant.String {
		return constant.StringVal(v)
	}
	return v.ExactString()
}

func (m *marker) addCondition(column, condition string) error {
	s := m.Statement
	update, err := rewrite.Amend(s)
	if err == nil {
		err = update.AndWhere(column, func(string) string { return condition })
	}
	if err != nil {
		return err
	}
	update.Apply(m.change.In(s.File))
	return nil
}

// testsBefore returns the tests of the if statements around s, and of earlier ones that leave.
func testsBefore(s *edit.Site) (tests []test) {
	for i, n := range s.Around[1:] {
		inner := s.Around[i]
		if branch, ok := n.(*ast.IfStmt); ok && inner == branch.Body {
			tests = append(tests, testsIn(s, branch.Cond, true)...)
		}
		for _, stmt := range edit.Statements(n) {
			if guard, ok := stmt.(*ast.IfStmt); ok && guard.End() <= inner.Pos() && edit.IsExit(edit.Final(guard.Body.List)) {
				tests = append(tests, testsIn(s, guard.Cond, false)...)
			}
		}
	}
	return tests
}

// testsIn returns what is known if cond has the given value.
func testsIn(s *edit.Site, cond ast.Expr, holds bool) []test {
	switch x := ast.Unparen(cond).(type) {
	case *ast.UnaryExpr:
		if x.Op == token.NOT {
			return testsIn(s, x.X, !holds)
		}
	case *ast.BinaryExpr:
		switch value := s.Info.Types[x.Y].Value; {
		case x.Op == token.LAND && holds, x.Op == token.LOR && !holds:
			return append(testsIn(s, x.X, holds), testsIn(s, x.Y, holds)...)
		case value != nil && (x.Op == token.EQL || x.Op == token.NEQ):
			return []test{{x.X, value, holds == (x.Op == token.EQL)}}
		}
	case *ast.Ident, *ast.SelectorExpr:
		return []test{{x, constant.MakeBool(holds), true}}
	}
	return nil
}
