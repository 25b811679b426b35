// Package assignstatefix repairs the findings of assignstate.
package assignstatefix

import (
	"go/ast"
	"go/token"
	"go/types"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// Fix guards a write against late messages. The guard compares the version column or
// the states that the settings declare for the table. Without a declaration, it proposes the
// version or time that the message has (see requireOrder), or else follows the usual order
// of the column's states (see followLifeCycle).
func Fix(p *edit.Package, f *finding.Finding) []finding.Fix {
	o := f.Overwrite
	if f.Category == category.ArrivalTime && (o == nil || len(o.Calls) == 0) {
		return fix.Decline("the time is not stored by a SQL statement", "store the event's own time from the message")
	}
	if o == nil {
		return nil
	}
	table := facts.Of(p).Catalog().Table(o.Table)
	if column := table.Column(o.Column); f.Category == category.Unguarded && table.Version == "" && !column.HasStates() && !column.Increasing {
		results := requireOrder(p, f)
		if hasVersion := results[0].Requires.Assumption != ""; !hasVersion {
			return append(followLifeCycle(p, f), results...)
		}
		return results
	}
	if len(o.Calls) > 0 {
		return fixStatement(p, f, table)
	}
	if set := p.At(f.Pos); set != nil {
		return fixField(set, f, table)
	}
	return nil
}

func declineShared() []finding.Fix {
	return fix.Decline("code that handles no message makes the same write, and a guard would block it too", "give the handlers their own write")
}

func declineNothingProtected(o *finding.Overwrite) []finding.Fix {
	return fix.Decline("the declared states of "+o.Column+" allow this write in every state", "declare a version column, or more final states or transitions")
}

// checkVersion returns the write's name for the declared version column. It declines
// unless the column holds only values from messages.
func checkVersion(p *edit.Package, o *finding.Overwrite, declared string) (string, []finding.Fix) {
	i := slices.IndexFunc(o.Copied, func(name string) bool { return catalog.SameName(name, declared) })
	if i < 0 {
		return "", fix.Decline("the write does not set "+declared+" from the message", "store the message's version in it")
	}
	return o.Copied[i], checkWriters(p, o, declared)
}

// checkWriters declines if a statement generates values for the version column.
func checkWriters(p *edit.Package, o *finding.Overwrite, declared string) []finding.Fix {
	for _, w := range facts.Of(p).Writes(o.Table) {
		for _, c := range slices.Concat(w.Set, w.ConflictSet) {
			if catalog.SameName(c.Name, declared) && (c.From == sqltext.FromNow || c.From == sqltext.FromDelta) {
				return declineLocalVersion("another statement", declared)
			}
		}
	}
	return nil
}

func declineLocalVersion(writer, column string) []finding.Fix {
	return fix.Decline(writer+" sets "+column+" from the local clock or a counter, so new messages could look outdated", "keep the message's version in a column of its own")
}

// fixField returns before a loaded entity is changed if the message is older than the
// entity or the entity is in a final state.
func fixField(set *edit.Site, f *finding.Finding, table catalog.Table) []finding.Fix {
	o := f.Overwrite
	list, i := set.Block()
	if list == nil || entityOf(list[i]) == nil || !isLoaded(set, edit.Root(entityOf(list[i]))) {
		return fix.Decline("the entity is not loaded in the function that changes it", "compare its version or state after loading it")
	}
	entity := entityOf(list[i])
	if facts.Of(set.Package).Callers(set.Fset.Position(set.Body().Pos()), set.Fset.Position(set.Body().End())).Others {
		return declineShared()
	}
	e := set.Edits()
	assumption := "a late message needs none of its changes to " + set.Source(entity) + ", and the row cannot change between the read and the write"
	isLocked := o.Optimistic || readsWithLock(set) || addGormLock(e, set, edit.Root(entity)) || isSerializable(set.Package, f)
	if !isLocked {
		assumption = "a late message needs none of its changes to " + set.Source(entity) + ", and two messages for one row are never handled at once, since it is read without a lock"
	}
	first := slices.IndexFunc(list, func(stmt ast.Stmt) bool { return setsField(set, stmt, edit.Root(entity)) })
	message, guard := "leave what is newer than the message alone", ""
	declined := fix.Decline("an increasing column is guarded only in SQL statements", nextGuard)
	if table.Version != "" {
		guard, declined = olderCheck(e, set, list[first:], entity, o, table.Version)
	}
	if column := table.Column(o.Column); declined != nil && column.HasStates() {
		assign, order := list[i].(*ast.AssignStmt), declaredOrder(column)
		message = stateMessage(order)
		guard, declined = stateCheck(e, set, list[first], stateFieldOf(set, operandOf(set, assign.Lhs[0]), o, assign), assign.Rhs[0], o, order)
	}
	if declined != nil {
		return declined
	}
	rest := slices.Concat(list[first:i+1], set.Behind())
	ret, err := rewrite.ReturnEarly(set, rest, edit.Root(entity))
	if err != nil {
		return fix.Declined(err)
	}
	if len(ret.Skipped) > 1 || len(ret.Skipped) == 1 && facts.EffectsOf(set.Package, ret.Skipped[0]).Any(facts.Publishes|facts.CallsOut) || slices.ContainsFunc(rest, accumulates) {
		return fix.Decline("an early return would skip other effects of the message too", "put only the assignments behind a check of the version or state")
	}
	e.InsertBefore(list[first], guard+strings.TrimPrefix(edit.Braced(ret.Text), "{"))
	return e.Unsafe(message, assumption, ret.Assumptions...)
}

// accumulates reports whether a statement makes a relative update such as x.Total += n.
func accumulates(stmt ast.Stmt) bool {
	assign, ok := stmt.(*ast.AssignStmt)
	return ok && (assign.Tok != token.ASSIGN && assign.Tok != token.DEFINE || edit.Mentions(assign, "append"))
}

// finalCheck returns the opening of a branch that is taken if field is in a final state.
func finalCheck(e *edit.Edits, field stateField, o *finding.Overwrite, final []string) (string, []finding.Fix) {
	if types.Identical(field.Type.Underlying(), types.Typ[types.Bool]) && slices.Equal(final, []string{"true"}) {
		return "if " + field.Text + " {", nil
	}
	names, declined := goValues(e, field, finalStates(o, final, field.listed))
	if declined != nil {
		return "", declined
	}
	switch len(names) {
	case 0:
		return "", declineNothingProtected(o)
	case 1:
		return "if " + field.Text + " == " + names[0] + " {", nil
	}
	return "switch " + field.Text + " {\ncase " + strings.Join(names, ", ") + ":", nil
}

// goValues returns states as expressions that field can be compared with.
func goValues(e *edit.Edits, field stateField, states []state) ([]string, []finding.Fix) {
	t := field.Type
	var names []string
	for _, s := range states {
		switch _, err := strconv.Atoi(s.value); {
		case s.constant != nil && types.AssignableTo(s.constant.Type(), t):
			names = append(names, e.Qualified(s.constant))
		case s.constant != nil && ssax.IsString(t):
			names = append(names, e.Type(t)+"("+e.Qualified(s.constant)+")")
		case ssax.IsString(t):
			names = append(names, strconv.Quote(s.value))
		case isInteger(t) && err == nil:
			names = append(names, s.value)
		default:
			return nil, fix.Decline("the state "+strconv.Quote(s.value)+" is not a value of "+field.Text, "declare the values as they are stored")
		}
	}
	return names, nil
}

// olderCheck returns the opening of a branch that is taken if the message's version is older
// than that of the entity. Unless the statements store that version already, it adds an assignment.
func olderCheck(e *edit.Edits, s *edit.Site, list []ast.Stmt, entity ast.Expr, o *finding.Overwrite, version string) (string, []finding.Fix) {
	field := versionField(s.Info.TypeOf(entity), version)
	switch {
	case field == nil:
		return "", fix.Decline(s.Source(entity)+" has no integer or time for "+version, "add one, and store the message's version in it")
	case isAutoUpdated(s, s.Info.TypeOf(entity), field.Name(), o.Table):
		return "", declineLocalVersion("the ORM", field.Name())
	}
	stored := s.Source(entity) + "." + field.Name()
	value, declined := copiedVersion(s, list, stored, o, version)
	if value == "" && declined == nil {
		if value, declined = uncopiedVersion(s, field, o, version); declined == nil {
			e.InsertAfter(s.Around[slices.IndexFunc(s.Around, edit.Is[ast.Stmt])].(ast.Stmt), stored+" = "+value)
		}
	}
	switch {
	case declined != nil:
		return "", declined
	case edit.IsTime(field.Type()):
		return "if " + value + ".Before(" + stored + ") {", nil
	}
	return "if " + value + " < " + stored + " {", nil
}

// versionField returns the integer or time field of an entity that a column holds, or nil.
func versionField(entity types.Type, column string) *types.Var {
	for _, field := range edit.FieldsOf(entity) {
		if catalog.SameName(field.Name(), column) && (isInteger(field.Type()) || edit.IsTime(field.Type())) {
			return field
		}
	}
	return nil
}

// copiedVersion returns the value that the statements assign to the field stored, or "" if none does.
func copiedVersion(s *edit.Site, list []ast.Stmt, stored string, o *finding.Overwrite, version string) (string, []finding.Fix) {
	for _, stmt := range list {
		assign, ok := stmt.(*ast.AssignStmt)
		if !ok || entityOf(stmt) == nil || s.Source(assign.Lhs[0]) != stored {
			continue
		}
		if !s.Sees(assign.Rhs[0], list[0].Pos()) {
			return "", fix.Decline("the block does not copy an integer or a time from the message to "+version, "store the message's version in it")
		}
		_, declined := checkVersion(s.Package, o, version)
		return s.Source(assign.Rhs[0]), declined
	}
	return "", nil
}

// uncopiedVersion returns the version of the message, if the entity's field can hold it.
func uncopiedVersion(s *edit.Site, field *types.Var, o *finding.Overwrite, version string) (string, []finding.Fix) {
	isComputed := func(value facts.Origin) bool { return value.Expr == nil || edit.Is[*ast.BinaryExpr](value.Expr) }
	switch {
	case o.Optimistic, slices.ContainsFunc(facts.Assignments(s.Module, field), isComputed):
		return "", declineLocalVersion("other code", version)
	case s.Call == nil && len(facts.Of(s.Package).Writes(o.Table)) > 0 && len(writersOf(s.Package, o.Table, version)) == 0:
		return "", fix.Decline("no statement stores "+version+" when the row changes", "store the message's version in it")
	}
	value, declined := messageVersion(s)
	if declined == nil && !types.Identical(value.Type, field.Type()) {
		declined = fix.Decline(value.Text+" and "+version+" have different types", "store the message's version in it")
	}
	if declined == nil {
		declined = checkWriters(s.Package, o, version)
	}
	return value.Text, declined
}

// isAutoUpdated reports whether an ORM replaces a field when it saves the entity. gorm,
// pop and sqlboiler do so for UpdatedAt, and gorm and xorm for tagged fields.
func isAutoUpdated(s *edit.Site, entity types.Type, field, table string) bool {
	var tag reflect.StructTag
	if name := edit.NameOf(entity); name != nil {
		if fields, ok := name.Type().Underlying().(*types.Struct); ok {
			for i := range fields.NumFields() {
				if fields.Field(i).Name() == field {
					tag = reflect.StructTag(strings.ToLower(fields.Tag(i)))
				}
			}
		}
	}
	gorm, xorm := tag.Get("gorm"), strings.Fields(tag.Get("xorm"))
	switch {
	case strings.Contains(gorm, "autoupdatetime"):
		return !strings.Contains(gorm, "autoupdatetime:false")
	case slices.Contains(xorm, "updated"), slices.Contains(xorm, "version"):
		return true
	}
	return field == "UpdatedAt" && !slices.ContainsFunc(facts.Of(s.Package).Writes(table), func(w facts.Write) bool {
		return slices.Contains(updatedColumns(w.Statement), "updated_at")
	})
}

// readsWithLock reports whether the enclosing function declaration locks the rows that it
// reads.
func readsWithLock(s *edit.Site) bool {
	for _, n := range s.Around {
		if decl, ok := n.(*ast.FuncDecl); ok {
			fn, ok := s.Info.Defs[decl.Name].(*types.Func)
			return ok && facts.Of(s.Package).Locks != nil && facts.Of(s.Package).Locks(fn)
		}
	}
	return false
}

// addGormLock makes the gorm query that loads the entity in a transaction callback lock its
// row, and reports whether the row is then locked.
func addGormLock(e *edit.Edits, s *edit.Site, entity *ast.Ident) bool {
	lit, ok := s.Function().(*ast.FuncLit)
	if !ok {
		return false
	}
	for call := range edit.All[*ast.CallExpr](lit.Body) {
		if call.Pos() > s.Around[0].Pos() || !s.Is(call, "gorm.io/gorm", "DB", "First", "Take", "Last") || !takesAddress(s, call, entity) {
			continue
		}
		if edit.Mentions(call, "Locking") {
			return true // already locked
		}
		chain := chainOf(call)
		root, ok := chain[len(chain)-1].X.(*ast.Ident)
		if ok && !hasCall(chain, "Clauses") && isGormTxParam(s, lit, root) {
			e.Behind(root, ".Clauses("+e.Import("gorm.io/gorm/clause")+`.Locking{Strength: "UPDATE"})`)
			return true
		}
	}
	return false
}

// takesAddress reports whether the address of entity is an argument of the call.
func takesAddress(s *edit.Site, call *ast.CallExpr, entity *ast.Ident) bool {
	return slices.ContainsFunc(call.Args, func(arg ast.Expr) bool {
		at, ok := arg.(*ast.UnaryExpr)
		return ok && at.Op == token.AND && s.Var(at.X) == s.Info.ObjectOf(entity)
	})
}

// isGormTxParam reports whether root is the parameter of a callback of gorm's Transaction.
func isGormTxParam(s *edit.Site, lit *ast.FuncLit, root *ast.Ident) bool {
	if !edit.Declares(lit.Type, s.Info.ObjectOf(root)) {
		return false
	}
	for _, n := range s.Around {
		if call, ok := n.(*ast.CallExpr); ok && len(call.Args) > 0 && call.Args[0] == ast.Expr(lit) {
			return s.Is(call, "gorm.io/gorm", "DB", "Transaction")
		}
	}
	return false
}

// entityOf returns x if s has the form x.f = v, and otherwise nil.
func entityOf(s ast.Stmt) ast.Expr {
	assign, ok := s.(*ast.AssignStmt)
	if !ok || assign.Tok != token.ASSIGN || len(assign.Lhs) != 1 || len(assign.Rhs) != 1 {
		return nil
	}
	to, ok := assign.Lhs[0].(*ast.SelectorExpr)
	if !ok || !edit.Plain(to) {
		return nil
	}
	return to.X
}

// isLoaded reports whether entity is a parameter of a callback, or gets its only value from a
// call that returns it with an error or takes its address.
func isLoaded(s *edit.Site, entity *ast.Ident) bool {
	obj, loads, others, at := s.Info.ObjectOf(entity), 0, 0, s.Around[0].Pos()
	if lit, ok := s.Function().(*ast.FuncLit); ok && edit.Declares(lit.Type, obj) {
		return true
	}
	is := func(x ast.Expr) bool {
		id, ok := x.(*ast.Ident)
		return ok && s.Info.ObjectOf(id) == obj
	}
	ast.Inspect(s.Body(), func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.UnaryExpr:
			if n.Op == token.AND && is(n.X) && n.Pos() < at {
				loads++
			}
		case *ast.AssignStmt:
			for _, x := range n.Lhs {
				_, call := n.Rhs[0].(*ast.CallExpr)
				_, empty := n.Rhs[0].(*ast.CompositeLit)
				switch {
				case !is(x):
				case call && len(n.Lhs) == 2 && len(n.Rhs) == 1:
					loads++
				case !empty || n.Tok != token.DEFINE:
					others++
				}
			}
		}
		return true
	})
	return loads == 1 && others == 0
}

// setsField reports whether stmt assigns to a field of the entity.
func setsField(s *edit.Site, stmt ast.Stmt, entity *ast.Ident) bool {
	assign, ok := stmt.(*ast.AssignStmt)
	return ok && slices.ContainsFunc(assign.Lhs, func(x ast.Expr) bool {
		return edit.Is[*ast.SelectorExpr](x) && s.Info.ObjectOf(edit.Root(x)) == s.Info.ObjectOf(entity)
	})
}

func isInteger(t types.Type) bool {
	b, ok := t.Underlying().(*types.Basic)
	return ok && b.Info()&types.IsInteger != 0
}
