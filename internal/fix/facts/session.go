package facts

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file answers whether a transaction can take one more statement at a position in the function of a site.

var (
	setsSearchPath = regexp.MustCompile(`(?is)\bset(\s+\w+)?\s+search_path\b|\bset_config\s*\(\s*'search_path'`)
	setsRole       = regexp.MustCompile(`(?i)(^|;)\s*set(\s+\w+)?\s+(role|session\s+authorization)\b|\bset_config\s*\(\s*'role'`)
	rollsBackTo    = regexp.MustCompile(`(?i)\brollback(\s+\w+)?\s+to\b`)
	endsWithTx     = regexp.MustCompile(`(?i)\bset\s+local\b|,\s*true\s*\)`)
)

// MayHideTables reports whether PostgreSQL may not look for tables in the schema public at pos, or
// acts there in a role to which a new table is not granted.
func MayHideTables(s *edit.Site, pos token.Pos) bool {
	hides := func(code []*edit.Func, isLater bool) bool {
		return slices.ContainsFunc(code, func(fn *edit.Func) bool {
			return edit.Contains(fn.Node, func(x ast.Expr) bool {
				value := fn.Info.Types[x].Value
				if value == nil || value.Kind() != constant.String {
					return false
				}
				// A later setting for the session is still there in the next transaction.
				text := constant.StringVal(value)
				leavesPublic := setsSearchPath.MatchString(text) && !strings.Contains(text, "public")
				return (leavesPublic || setsRole.MatchString(text)) && !(isLater && endsWithTx.MatchString(text))
			})
		})
	}
	if run := TxRunner(s); run != nil && hides(helperCode(run), false) {
		return true
	}
	return slices.ContainsFunc(s.Body().List, func(stmt ast.Stmt) bool { return hides(Below(s.File, stmt), stmt.Pos() >= pos) })
}

// RollsBackInPart reports whether root itself returns to a savepoint.
func RollsBackInPart(f *edit.File, root ast.Node) bool {
	return edit.Contains(root, func(call *ast.CallExpr) bool {
		text, _ := FirstText(f.Package, call)
		return f.Is(call, "gorm.io/gorm", "DB", "RollbackTo") || rollsBackTo.MatchString(text)
	})
}

// UnreadQuery returns a query whose results may still occupy the transaction's connection at pos, or nil.
// A commit discards them, but another statement fails.
func UnreadQuery(s *edit.Site, pos token.Pos) *ast.CallExpr {
	if ret, ok := s.Around[0].(*ast.ReturnStmt); ok { // the new statement follows its operands
		pos = ret.End()
	}
	leaks := func(fn *edit.Func) bool { return unreadIn(fn.Enclosing(fn.Node), fn.Node.End()) != nil }
	for _, earlier := range OuterCalls(s.File, s.Body(), ReadsStore|WritesStore) {
		if earlier.Call.Pos() <= pos && slices.ContainsFunc(Below(s.File, earlier.Call)[1:], leaks) {
			return earlier.Call
		}
	}
	return unreadIn(s, pos)
}

// unreadIn is like UnreadQuery for the function of s alone. If pos is its end, it has returned.
func unreadIn(s *edit.Site, pos token.Pos) *ast.CallExpr {
	if !EffectsOf(s.Package, s.Function()).Any(ReadsStore | WritesStore) {
		return nil
	}
	isRead := func(v *types.Var) bool {
		isV := func(x ast.Expr) bool { return s.Var(x) == v }
		leaves := func(ret *ast.ReturnStmt) bool {
			isInScope := v.Pos() < ret.Pos() && ret.End() <= v.Parent().End()
			return isInScope && edit.LoopBody(s.Enclosing(ret).Innermost()) != nil && !ReturnsFailure(s.File, ret) && !IsFinished(s.File, v, ret.End())
		}
		switch {
		case v == nil, !edit.Declares(s.Function(), v), v.Parent() == nil, !IsCursor(v.Type()):
			return false
		case pos != s.Function().End():
		case edit.Contains(s.Body(), func(d *ast.DeferStmt) bool { return edit.Contains(d, isV) }),
			edit.Contains(s.Body(), func(ret *ast.ReturnStmt) bool { return slices.ContainsFunc(ret.Results, isV) }):
			return true
		case edit.Contains(s.Body(), leaves): // it takes only the first row
			return false
		}
		return IsFinished(s.File, v, min(pos, v.Parent().End()))
	}
	for call := range edit.Own[*ast.CallExpr](s.Body()) {
		at, results := s.Enclosing(call), edit.FirstType(s.Info.TypeOf(call))
		assign, _ := at.Around[1].(*ast.AssignStmt)
		selected, _ := at.Around[1].(*ast.SelectorExpr)
		switch receiver := edit.ReceiverOf(call); {
		case call.End() > pos, !EffectsOf(s.Package, call).Any(ReadsStore | WritesStore), !IsCursor(results):
		case receiver != nil && Of(s.Package).Class(s.Info.TypeOf(receiver)) == catalog.Pool:
		case selected != nil && selected.Sel.Name == "Err":
			return call
		case selected != nil, edit.Is[*ast.CallExpr](at.Around[1]), edit.Is[*ast.ReturnStmt](at.Around[1]): // it is read at once, or passed on
		case assign == nil, len(assign.Rhs) > 1, !isRead(origin.VariableOf(s.Package, assign.Lhs[0])):
			return call
		}
	}
	return nil
}

// IsCursor reports whether t is a result that is read from the connection on demand.
func IsCursor(t types.Type) bool {
	name := edit.NameOf(t)
	if name == nil || !slices.Contains([]string{"Rows", "Row", "BatchResults"}, name.Name()) {
		return false
	}
	return ssax.HasMember(t, "Scan") || ssax.HasMember(t, "Close")
}

// IsFinished reports whether the code between the last query of v and at reads or closes v.
func IsFinished(f *edit.File, v *types.Var, at token.Pos) (finished bool) {
	dominates := func(n ast.Node) bool {
		block := slices.IndexFunc(f.Enclosing(n).Around[1:], func(outer ast.Node) bool { return edit.Statements(outer) != nil })
		return n.End() <= at && edit.Encloses(f.Enclosing(n).Around[block+1], edit.Span{From: at, To: at})
	}
	isV := func(x ast.Expr) bool { return f.Var(x) == v }
	ast.Inspect((&edit.Site{Around: f.PathTo(v.Pos())}).TopLevel(), func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.DeferStmt:
			return false
		case *ast.AssignStmt:
			if n.End() <= at && slices.ContainsFunc(n.Lhs, isV) {
				finished = false
			}
		case *ast.ForStmt:
			if next, ok := n.Cond.(*ast.CallExpr); ok && isV(edit.ReceiverOf(next)) && !edit.Breaks(n.Body) && dominates(n) {
				finished = true
			}
		case *ast.CallExpr:
			method, _ := f.Method(n)
			isSingle := edit.NameOf(v.Type()).Name() == "Row"
			isOnCursor := method != nil && isV(edit.ReceiverOf(n))
			closes := isOnCursor && (method.Name() == "Close" || isSingle && method.Name() != "Err")
			// A function that is given the cursor, such as pgx.CollectRows, reads it.
			if (closes || slices.ContainsFunc(n.Args, isV)) && dominates(n) {
				finished = true
			}
		}
		return true
	})
	return finished
}
