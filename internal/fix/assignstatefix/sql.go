package assignstatefix

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

const (
	keptMessage = "leave a row alone that is in a final state"
	nextGuard   = "add a condition on the stored version or state to the write"
)

// fixStatement adds a guard to the statement or filter of a write.
func fixStatement(p *edit.Package, f *finding.Finding, table catalog.Table) []finding.Fix {
	o := f.Overwrite
	site := callAt(p, o.Calls[0])
	if site == nil || site.Call == nil || site.Body() == nil {
		return fix.Decline("the statement is in generated code or outside the analyzed packages", nextGuard)
	}
	if f.Category == category.ArrivalTime {
		return fixArrival(site, o)
	}
	fixes := guardStatement(site, o, table)
	if !catalog.SameName(table.Name, o.Table) {
		fixes = edit.Assuming(fixes, "the default table settings apply to this table")
	}
	return fixes
}

func guardStatement(site *edit.Site, o *finding.Overwrite, table catalog.Table) []finding.Fix {
	column := table.Column(o.Column)
	if column.Increasing {
		return keepGreater(site, o.Column)
	}
	if o.Shared {
		return declineShared()
	}
	counted := usesRowCount(site.Package, o.Calls) || usesResult(site)
	var fixes []finding.Fix
	if table.Version != "" {
		fixes = guardVersion(site, o, table.Version, counted)
	}
	if len(fix.Offered(fixes)) == 0 && column.HasStates() {
		fixes = guardStates(site, o, declaredOrder(column), counted)
	}
	if !facts.Of(site.Package).IsWhole() {
		return edit.Assuming(fixes, "other packages run the statement only to handle messages")
	}
	return fixes
}

// usesResult reports whether the code keeps a result of the call other than its error.
func usesResult(s *edit.Site) bool {
	switch parent := s.Around[1].(type) {
	case *ast.ExprStmt:
		return false
	case *ast.SelectorExpr:
		return !edit.IsError(s.Info.TypeOf(parent))
	case *ast.AssignStmt:
		if s.Source(parent.Lhs[0]) == "_" {
			return false
		}
	}
	return !edit.IsError(s.Info.TypeOf(s.Call))
}

func declineCounted() []finding.Fix {
	return fix.Decline("the code uses the number of changed rows, so a late message would look like a missing row", nextGuard+", and tell the two cases apart")
}

// orNull extends a condition on a column to rows where the column is NULL.
func orNull(column, condition string) string {
	return "(" + column + " IS NULL OR " + column + condition + ")"
}

// plainState matches values that need no escaping in SQL, Go or a format string.
var plainState = regexp.MustCompile(`^[\pL\pN_ ./-]+$`)

// guardFinal makes a write skip rows in a final state.
func guardFinal(site *edit.Site, o *finding.Overwrite, final []string, counted bool) []finding.Fix {
	keep := finalStates(o, final, argumentEnum(site, o))
	if len(keep) == 0 {
		return declineNothingProtected(o)
	}
	var assumptions []string
	if len(o.Sets) > 1 {
		assumptions = append(assumptions, "no other column of the write needs to change once "+o.Column+" is final")
	}
	for _, s := range keep {
		if !plainState.MatchString(s.value) {
			return fix.Decline("the final state "+strconv.Quote(s.value)+" would need escaping", nextGuard)
		}
		if s.constant == nil && !slices.Contains(o.Known, s.value) {
			assumptions = append(assumptions, strconv.Quote(s.value)+" is a valid value of "+o.Column)
		}
	}
	sql, list := literalSetting(site, o.Column), quoted(keep)
	switch {
	// Other databases than PostgreSQL may count only the rows that change.
	case counted && (sql == nil || !strings.Contains(sql.text, "$1")):
		return declineCounted()
	case sql == nil:
		return edit.Assuming(guardBuilder(site, o.Column, keep), assumptions...)
	}
	in, ok := sqltext.AndWhere(sql.text, func(table string) string { return orNull(column(table, o.Column), list.not) })
	if counted {
		if in, ok = sqltext.KeepWhere(sql.text, o.Column, o.Column+list.is, heuristic.ModificationTime.Matches); !ok {
			return declineCounted()
		}
	}
	if !ok {
		return declineStatement()
	}
	return edit.Assuming(sql.amend(in, keptMessage), assumptions...)
}

// isOrderedArgument reports whether a column is set from an integer or a time.Time.
func isOrderedArgument(site *edit.Site, s *sqltext.Statement, column string) bool {
	args := site.Call.Args
	text := slices.IndexFunc(args, func(x ast.Expr) bool { return ssax.IsString(site.Info.TypeOf(x)) })
	return slices.ContainsFunc(s.Set, func(c sqltext.Column) bool {
		if c.Name != column || c.Param == 0 || text+c.Param >= len(args) {
			return false
		}
		t := site.Info.TypeOf(args[text+c.Param])
		return edit.IsTime(t) || isInteger(t)
	})
}

// updatesOf returns the assignments that a statement makes to an existing row.
func updatesOf(s *sqltext.Statement) []sqltext.Column {
	if s.Verb == sqltext.VerbInsert {
		return s.ConflictSet
	}
	return s.Set
}

func updatedColumns(s *sqltext.Statement) []string {
	var names []string
	for _, c := range updatesOf(s) {
		names = append(names, c.Name)
	}
	slices.Sort(names)
	return names
}

// keepGreater makes a statement keep a stored value that is greater than the new one.
func keepGreater(site *edit.Site, column string) []finding.Fix {
	if sql := literalSetting(site, column); sql != nil && sql.placeholder(column) != "" {
		if in, ok := sqltext.KeepWhere(sql.text, column, column+" > "+sql.placeholder(column), heuristic.ModificationTime.Matches); ok {
			return sql.amend(in, "keep the greater value")
		}
	}
	return fix.Decline("the write is not an UPDATE that sets only "+column+", from a numbered or named placeholder", nextGuard)
}

// argumentEnum returns the constants of the one enumeration type that the call uses for the
// written values, or nil.
func argumentEnum(site *edit.Site, o *finding.Overwrite) []*types.Const {
	var found []*types.Const
	var of types.Type
	for x := range edit.All[ast.Expr](site.Call) {
		t := site.Info.TypeOf(x)
		if t == nil || of != nil && types.Identical(t, of) {
			continue
		}
		if list := enumConstants(site.Fset, t); list != nil && includesAll(list, o.Values) {
			if of != nil {
				return nil
			}
			found, of = list, t
		}
	}
	return found
}

// includesAll reports whether each value is that of one of the constants.
func includesAll(list []*types.Const, values []string) bool {
	all := statesOf(list)
	return !slices.ContainsFunc(values, func(v string) bool {
		return !slices.ContainsFunc(all, func(s state) bool { return s.value == v })
	})
}

// setsColumn reports whether text is a single statement that sets the column.
func setsColumn(text, column string) bool {
	all := sqltext.ParseText(text)
	if len(all) != 1 {
		return false
	}
	return slices.ContainsFunc(append(all[0].Set, all[0].ConflictSet...), func(c sqltext.Column) bool {
		return c.Name == strings.ToLower(column)
	})
}

func column(table, name string) string {
	if table == "" {
		return name
	}
	return table + "." + name
}

// A membership holds the SQL conditions that a column is, or is not, one of several values.
type membership struct{ is, not string }

// quoted returns the SQL conditions for a list of states. Databases convert a quoted
// number to the type of the column.
func quoted(keep []state) membership {
	var list []string
	for _, s := range keep {
		list = append(list, sqlValue(s.value))
	}
	if len(list) == 1 {
		return membership{" = " + list[0], " <> " + list[0]}
	}
	text := " IN (" + strings.Join(list, ", ") + ")"
	return membership{text, " NOT" + text}
}

func sqlValue(state string) string {
	if state == "true" || state == "false" {
		return state
	}
	return "'" + state + "'"
}

// callAt returns the call at a position. In a chain over several lines, the position is that
// of the method name.
func callAt(p *edit.Package, pos token.Position) *edit.Site {
	s := p.Anywhere(pos)
	if s == nil || s.Call != nil || len(s.Around) < 3 {
		return s
	}
	sel, ok := s.Around[1].(*ast.SelectorExpr)
	call, called := s.Around[2].(*ast.CallExpr)
	if !ok || !called || call.Fun != ast.Expr(sel) {
		return nil
	}
	return &edit.Site{File: s.File, Call: call, Around: s.Around[2:]}
}

// sqlLiteralOf returns the only SQL literal that a call is given, directly, through another
// call or by name, or nil.
func sqlLiteralOf(s *edit.Site) *ast.BasicLit {
	var found *ast.BasicLit
	several := false
	add := func(lit *ast.BasicLit) {
		if lit != nil && lit.Kind == token.STRING && strings.ContainsAny(lit.Value, " \n") {
			several = several || found != nil && found != lit
			found = lit
		}
	}
	for _, a := range s.Call.Args {
		if t := s.Info.TypeOf(a); t == nil || !ssax.IsString(t) {
			continue
		}
		if call, ok := ast.Unparen(a).(*ast.CallExpr); ok {
			for _, inner := range call.Args {
				add(literalOf(s, inner))
			}
			continue
		}
		add(literalOf(s, a))
	}
	if several {
		return nil
	}
	return found
}

// literalOf returns the literal that x is, or that initializes an unexported name which only x
// uses.
func literalOf(s *edit.Site, x ast.Expr) *ast.BasicLit {
	switch x := ast.Unparen(x).(type) {
	case *ast.BasicLit:
		return x
	case *ast.Ident:
		obj := s.Info.Uses[x]
		if obj == nil || obj.Exported() || hasOtherUses(s, obj) {
			return nil
		}
		return initialLiteral(s, obj)
	}
	return nil
}

// hasOtherUses reports whether obj is used other than exactly once.
func hasOtherUses(s *edit.Site, obj types.Object) bool {
	n := 0
	for _, other := range s.Info.Uses {
		if other == obj {
			n++
		}
	}
	return n != 1
}

// initialLiteral returns the literal that initializes obj in the file of s, or nil.
func initialLiteral(s *edit.Site, obj types.Object) *ast.BasicLit {
	var found *ast.BasicLit
	ast.Inspect(s.Syntax, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.ValueSpec:
			for i, name := range n.Names {
				if s.Info.Defs[name] == obj && len(n.Values) == len(n.Names) {
					found, _ = n.Values[i].(*ast.BasicLit)
				}
			}
		case *ast.AssignStmt:
			if len(n.Lhs) == 1 && len(n.Rhs) == 1 && n.Tok == token.DEFINE {
				if id, ok := n.Lhs[0].(*ast.Ident); ok && s.Info.Defs[id] == obj {
					found, _ = n.Rhs[0].(*ast.BasicLit)
				}
			}
		}
		return found == nil
	})
	return found
}

// usesRowCount reports whether a function on the way to the library may test how many rows
// were changed.
func usesRowCount(p *edit.Package, calls []token.Position) bool {
	for _, pos := range calls {
		site := callAt(p, pos)
		if site == nil || site.Body() == nil {
			return true
		}
		if site.Call != nil && !usesResult(site) {
			continue // a count in that function belongs to another statement
		}
		for _, name := range []string{"RowsAffected", "MatchedCount", "ModifiedCount", "ErrNoRows", "ErrNoDocuments"} {
			if edit.Mentions(site.Body(), name) {
				return true
			}
		}
	}
	return false
}
