package assignstatefix

import (
	"go/ast"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// guardBuilder adds the condition on final states to a gorm chain or a MongoDB filter.
func guardBuilder(site *edit.Site, name string, keep []state) []finding.Fix {
	for _, guard := range []func(*edit.Site, string, []state) []finding.Fix{guardGorm, guardMongo} {
		if fixes := guard(site, name, keep); fixes != nil {
			return fixes
		}
	}
	return declineStatement()
}

// chainOf returns the methods of a chain of calls, last first.
func chainOf(x ast.Expr) []*ast.SelectorExpr {
	var out []*ast.SelectorExpr
	for {
		call, ok := ast.Unparen(x).(*ast.CallExpr)
		if !ok {
			return out
		}
		sel, ok := ast.Unparen(call.Fun).(*ast.SelectorExpr)
		if !ok {
			return out
		}
		out = append(out, sel)
		x = sel.X
	}
}

// guardGorm adds a Where on the state to a gorm update that has one already.
func guardGorm(site *edit.Site, name string, keep []state) []finding.Fix {
	if !isGuardable(site) || !containsString(site.Call, name) {
		return nil
	}
	e := site.Edits()
	return addWhere(e, site, keptMessage, name, orNull(name, " NOT IN ?"), sliceLiteral(e, keep))
}

func hasCall(chain []*ast.SelectorExpr, name string) bool {
	return slices.ContainsFunc(chain, func(method *ast.SelectorExpr) bool { return method.Sel.Name == name })
}

// containsString reports whether x contains a string literal with the given value.
func containsString(x ast.Expr, name string) bool {
	return edit.Contains(x, func(lit *ast.BasicLit) bool {
		text, err := strconv.Unquote(lit.Value)
		return err == nil && text == name
	})
}

// addWhere returns the fix that inserts a condition on a column before the last call of a gorm
// chain, on its own line if that call is.
func addWhere(e *edit.Edits, site *edit.Site, message, column, condition, value string) []finding.Fix {
	last, dot := chainOf(site.Call)[0], "."
	if site.Fset.Position(last.Sel.Pos()).Line > site.Fset.Position(last.X.End()).Line {
		dot = ".\n" + site.Indentation(last.Sel.Pos())
	}
	e.Behind(last.X, dot+"Where("+strconv.Quote(condition)+", "+value+")")
	return e.Unsafe(message, "the column is named "+column+", and the model's hooks may run for a row that is skipped")
}

// sliceLiteral returns a Go slice literal of the states, using their constants if they have
// any.
func sliceLiteral(e *edit.Edits, keep []state) string {
	var list []string
	typ := "string"
	for _, s := range keep {
		if _, err := strconv.Atoi(s.value); s.constant == nil && (err == nil || s.value == "true" || s.value == "false") {
			typ, list = "any", append(list, s.value)
			continue
		}
		if s.constant == nil {
			list = append(list, strconv.Quote(s.value))
			continue
		}
		named := edit.NameOf(s.constant.Type())
		typ = e.Qualified(named)
		list = append(list, e.Qualified(s.constant))
	}
	return "[]" + typ + "{" + strings.Join(list, ", ") + "}"
}

// guardMongo adds the condition to the filter of a MongoDB update. An update with options may
// be an upsert, and is left alone.
func guardMongo(site *edit.Site, name string, keep []state) []finding.Fix {
	if !isMongo(site) || len(site.Call.Args) != 3 {
		return nil
	}
	lit, ok := ast.Unparen(site.Call.Args[1]).(*ast.CompositeLit)
	if !ok || len(lit.Elts) == 0 || containsString(lit, name) {
		return nil
	}
	typ, ok := lit.Type.(*ast.SelectorExpr)
	if !ok || !edit.Plain(typ) {
		return nil
	}
	e := site.Edits()
	list := sliceLiteral(e, keep)
	last := lit.Elts[len(lit.Elts)-1]
	glue := ", "
	if site.Fset.Position(lit.Rbrace).Line > site.Fset.Position(last.End()).Line {
		glue = ",\n" + site.Indentation(last.Pos())
	}
	switch inner, is := last.(*ast.CompositeLit); {
	case typ.Sel.Name == "M" && !is:
		e.Behind(last, glue+strconv.Quote(name)+": "+site.Source(typ.X)+`.M{"$nin": `+list+"}")
	case typ.Sel.Name == "D" && is && keyed(inner):
		e.Behind(last, glue+"{Key: "+strconv.Quote(name)+", Value: "+site.Source(typ.X)+`.D{{Key: "$nin", Value: `+list+"}}}")
	case typ.Sel.Name == "D" && is:
		e.Behind(last, glue+"{"+strconv.Quote(name)+", "+site.Source(typ.X)+`.D{{"$nin", `+list+"}}}")
	default:
		return nil
	}
	return e.Unsafe(keptMessage, "the states are stored in "+name+" with the types that the filter uses")
}

func keyed(lit *ast.CompositeLit) bool {
	return len(lit.Elts) > 0 && edit.Is[*ast.KeyValueExpr](lit.Elts[0])
}

// isMongo reports whether the call is UpdateOne or UpdateMany of a MongoDB collection.
func isMongo(site *edit.Site) bool {
	for _, pkg := range []string{"go.mongodb.org/mongo-driver/mongo", "go.mongodb.org/mongo-driver/v2/mongo"} {
		if site.Is(site.Call, pkg, "Collection", "UpdateOne", "UpdateMany") {
			return true
		}
	}
	return false
}
