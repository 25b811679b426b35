package plan

import (
	"fmt"
	"go/ast"
	"go/types"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// This file spells the conditions that a plan adds to a write, in SQL and for MongoDB.

// A condition is a test of a stored column.
type condition struct {
	column     string
	comparison string // follows the column in SQL
	allowsNull bool   // the SQL test also passes for NULL
	document   string // the operand of the column in a MongoDB filter
	newValue   string // what the write must also store in the column, or ""
}

func equalTo(column, value string) condition {
	return condition{column: column, comparison: "= " + value, document: value}
}

func oneOf(column, list string) condition {
	return condition{column: column, comparison: "IN (" + list + ")", document: `bson.M{"$in": bson.A{` + list + "}}"}
}

func noneOf(column, list string) condition {
	return condition{column: column, comparison: "NOT IN (" + list + ")", document: `bson.M{"$nin": bson.A{` + list + "}}"}
}

func isNull(column string) condition {
	return condition{column: column, comparison: "IS NULL", document: "nil"}
}

// notAbove also holds for a row that has no value yet.
func notAbove(column, value string) condition {
	return condition{
		column:     column,
		comparison: "<= " + value,
		allowsNull: true,
		document:   `bson.M{"$not": bson.M{"$gt": ` + value + "}}",
	}
}

// sql returns c as an SQL expression. The column is qualified by table unless that is "".
func (c condition) sql(table string) string {
	column := when(table != "", table+".") + c.column
	if c.allowsNull {
		return fmt.Sprintf("(%s IS NULL OR %[1]s %s)", column, c.comparison)
	}
	return column + " " + c.comparison
}

// assignmentNote returns a comment line that asks for c.newValue to be stored, or "".
func (c condition) assignmentNote() string {
	return when(c.newValue != "", "\n// and also set "+c.column+" to "+c.newValue)
}

// withCondition returns the update op with c added: in its SQL text, in its library call, or else in a comment.
func (p *planner) withCondition(op *facts.Operation, c condition) string {
	if p.hasAlternative(op) {
		return "// In each statement that may make this write, require that " + c.sql("") + c.assignmentNote()
	}
	if op.SQL() != "" {
		if code, ok := c.addToSQL(op); ok {
			return code
		}
	} else if code, ok := p.addToCall(op, c); ok {
		return code
	}
	return statement(op) + "\n// on condition that, in the stored row, " + c.sql("") + c.assignmentNote()
}

// addToSQL returns the SQL text of op with c added, if it has a place for a condition.
func (c condition) addToSQL(op *facts.Operation) (code string, ok bool) {
	const marker = "new_value_" // a blank is no SQL, so it is filled in last
	body, tail := splitSQL(op)
	note := c.assignmentNote()
	if assigned, _, ok := sqltext.Assign(body, c.column, marker); ok && c.newValue != "" {
		body, note = assigned, ""
	}
	insertion, ok := sqltext.AndWhere(body, c.sql)
	if !ok {
		return "", false
	}
	return strings.ReplaceAll(insertion.Apply(body), marker, c.newValue) + tail + note, true
}

// Cautions about what a library does with a conditional write.
const (
	gormNeedsKey    = "Make sure that the row's key is not empty: with this Where, gorm would update all rows."
	gormNeedsCreate = "Save would ignore the condition. Updates inserts no row, so use Create for a new one."
	mongoMayUpsert  = "If this is an upsert, first give its key a unique index, or it adds a second document. " +
		"A duplicate key error then means that nothing matched."
)

// addToCall returns the library call of op with c added, if it knows how.
func (p *planner) addToCall(op *facts.Operation, c condition) (code string, ok bool) {
	s, method := methodCall(op)
	if method == nil || mayHaveOr(s, method.X) {
		return "", false
	}
	where := "Where(" + strconv.Quote(c.sql("")) + ")."
	addWhere := func(e *edit.Edits) { e.Before(method.Sel, where) }
	switch {
	case callsGormV2(op) && method.Sel.Name == "Save" && len(s.Call.Args) == 1:
		update := fmt.Sprintf(`%s.Model(%s).%sSelect("*").Updates(%[2]s)`, s.Source(method.X), s.Source(s.Call.Args[0]), where)
		p.caution(gormNeedsKey, gormNeedsCreate)
		return update + c.assignmentNote(), true
	case op.Library == gorm && strings.HasPrefix(method.Sel.Name, "Update"):
		hasWhere := edit.Contains(method.X, func(x *ast.SelectorExpr) bool { return x.Sel.Name == "Where" })
		p.caution(when(!hasWhere, gormNeedsKey))
		return rewritten(s, addWhere) + c.assignmentNote(), true
	case op.Library == bun:
		return rewritten(s, addWhere) + c.assignmentNote(), true
	case op.Library == mongo && len(s.Call.Args) > 2: // (ctx, filter, update, options...)
		hasOptions := len(s.Call.Args) > 3
		p.caution(when(hasOptions, mongoMayUpsert))
		return c.addToFilter(s, method) + c.assignmentNote(), true
	}
	return "", false
}

// mayHaveOr reports whether a chain of builder calls, or a value assigned to a builder in it, may have
// an alternative. A further Where would then restrict only the last one: a OR b AND c.
func mayHaveOr(s *edit.Site, chain ast.Expr) bool {
	isOr := func(x *ast.SelectorExpr) bool {
		return catalog.OrMethods.Has(x.Sel.Name) || x.Sel.Name == "WhereGroup" // bun passes its operator as an argument
	}
	hasOr := func(value origin.Origin) bool { return value.Expr != nil && edit.Contains(value.Expr, isOr) }
	holdsOr := func(id *ast.Ident) bool {
		v := s.Var(id)
		isBuilder := v != nil && types.Identical(v.Type(), s.Info.TypeOf(chain))
		return isBuilder && slices.ContainsFunc(origin.Assignments(s.Module, v), hasOr)
	}
	return edit.Contains(chain, isOr) || edit.Contains(chain, holdsOr)
}

// addToFilter returns a MongoDB update with c added to its filter.
func (c condition) addToFilter(s *edit.Site, method *ast.SelectorExpr) string {
	return rewritten(s, func(e *edit.Edits) {
		filter := s.Source(s.Call.Args[1])
		if method.Sel.Name == "UpdateByID" {
			e.Replace(method.Sel, "UpdateOne")
			filter = `bson.M{"_id": ` + filter + "}"
		}
		e.Replace(s.Call.Args[1], fmt.Sprintf(`bson.M{"$and": bson.A{%s, bson.M{%q: %s}}}`, filter, c.column, c.document))
	})
}
