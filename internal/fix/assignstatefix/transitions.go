package assignstatefix

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

const transitionMessage = "write a state only if the stored one leads to it"

// A stateOrder says which stored states of a column a message must not replace.
type stateOrder struct {
	// final holds the states that no message replaces.
	final []string
	// protected returns the states that a value must not replace, and states lists the values that
	// it knows. Both are nil if there are only final states.
	protected func(value string) []string
	states    []string
}

func declaredOrder(c catalog.Column) stateOrder {
	if len(c.Transitions) == 0 {
		return stateOrder{final: c.Final}
	}
	return stateOrder{c.Final, c.Protected, c.States()}
}

// protectedStates returns the stored states that the write must keep. It reports false
// if they depend on the message.
func protectedStates(o *finding.Overwrite, c stateOrder) ([]string, bool) {
	switch {
	case c.protected == nil:
		return c.final, true
	case !o.Open && len(o.Values) == 1:
		return c.protected(o.Values[0]), true
	}
	return nil, false
}

func stateMessage(c stateOrder) string {
	if c.protected != nil {
		return transitionMessage
	}
	return keptMessage
}

// restrictedStates returns the new states that some stored state rules out.
func restrictedStates(c stateOrder) []string {
	return slices.DeleteFunc(slices.Clone(c.states), func(value string) bool { return len(c.protected(value)) == 0 })
}

func literalStates(values ...string) []state {
	var out []state
	for _, value := range values {
		out = append(out, state{value: value})
	}
	return out
}

// guardStates makes a write follow the declared final states and transitions.
func guardStates(site *edit.Site, o *finding.Overwrite, c stateOrder, counted bool) []finding.Fix {
	if keep, ok := protectedStates(o, c); ok {
		fixes := guardFinal(site, o, keep, counted)
		if len(fix.Offered(fixes)) > 0 {
			fixes[0].Message = stateMessage(c)
		}
		return fixes
	}
	sql, update := literalSetting(site, o.Column), gormUpdateOf(site)
	switch {
	case len(restrictedStates(c)) == 0:
		return declineNothingProtected(o)
	case sql == nil && update == nil:
		return declineStatement()
	case counted:
		return declineCounted()
	case slices.ContainsFunc(slices.Concat(c.states, c.final), func(s string) bool { return !plainState.MatchString(s) }):
		return fix.Decline("a declared state of "+o.Column+" would need escaping", nextGuard)
	}
	var fixes []finding.Fix
	if sql == nil {
		fixes = update.followTransitions(o.Column, c)
	} else if fixes = sql.compare(o.Column, func(stored, value string) string { return transitionCondition(c, stored, value) }); fixes == nil {
		fixes = sql.offer(transitionMessage)
	}
	for _, value := range o.Values {
		if !slices.Contains(c.states, value) && !slices.Contains(c.final, value) {
			fixes = edit.Assuming(fixes, sqlValue(value)+", which the code writes but the settings do not list, may replace any state that is not final")
		}
	}
	return edit.Assuming(fixes, "the declared states are valid values of "+o.Column+", and a late message needs no other column of the write")
}

// transitionCondition returns the SQL condition that the stored state may become value. It
// uses value once if that is "?".
func transitionCondition(c stateOrder, stored, value string) string {
	text := "(" + stored + " IS NULL OR "
	if value != "?" { // gives the parameter the column's type in PostgreSQL
		text += stored + " = " + value + " OR "
	}
	text += "CASE " + value
	for _, s := range restrictedStates(c) {
		text += " WHEN " + sqlValue(s) + " THEN " + stored + quoted(literalStates(c.protected(s)...)).not
	}
	if len(c.final) > 0 {
		return text + " ELSE " + stored + quoted(literalStates(c.final...)).not + " END)"
	}
	return text + " ELSE TRUE END)"
}

// A lateGroup holds new states that must not replace the same stored ones.
type lateGroup struct{ values, kept []string }

func lateGroups(c stateOrder) []lateGroup {
	kept := func(value string) string { return strings.Join(c.protected(value), "\n") }
	return slicex.Map(slicex.Group(restrictedStates(c), kept), func(values []string) lateGroup {
		return lateGroup{values, c.protected(values[0])}
	})
}

// A stateField is a stored state in Go code, with the constants that name its values.
type stateField struct {
	facts.Operand
	listed []*types.Const
}

// stateFieldOf returns the state in x. Its constants are those of its type, or else those that go with one in near.
func stateFieldOf(s *edit.Site, x facts.Operand, o *finding.Overwrite, near ast.Node) stateField {
	if listed := enumConstants(s.Fset, x.Type); listed != nil {
		return stateField{x, listed}
	}
	return stateField{x, constantsNear(s, near, o)}
}

func operandOf(s *edit.Site, x ast.Expr) facts.Operand {
	return facts.Operand{Text: s.Source(x), Type: s.Info.TypeOf(x)}
}

// stateCheck returns the opening of a branch that is taken if the order rules out that value
// replaces the state in field. The branch precedes the statement first.
func stateCheck(e *edit.Edits, set *edit.Site, first ast.Stmt, field stateField, value ast.Expr, o *finding.Overwrite, c stateOrder) (string, []finding.Fix) {
	if keep, ok := protectedStates(o, c); ok {
		return finalCheck(e, field, o, keep)
	}
	if value == nil || !set.Sees(value, first.Pos()) {
		return "", fix.Decline("the new state is not in a variable or field before the entity is changed", nextGuard)
	}
	var cases []string
	for _, g := range lateGroups(c) {
		names, declined := goValues(e, field, finalStates(o, slices.Concat(g.values, g.kept), field.listed))
		if declined != nil {
			return "", declined
		}
		cases = append(cases, isOneOf(set.Source(value), names[:len(g.values)])+" && "+isOneOf(field.Text, names[len(g.values):]))
	}
	if len(cases) == 0 {
		return "", declineNothingProtected(o)
	}
	return "if " + strings.Join(cases, " ||\n\t") + " {", nil
}

// isOneOf returns a comparison of x with each of the values, as an operand of &&.
func isOneOf(x string, values []string) string {
	text := x + " == " + strings.Join(values, " || "+x+" == ")
	if len(values) > 1 {
		return "(" + text + ")"
	}
	return text
}
