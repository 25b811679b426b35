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
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file answers whether a transaction can take one more statement at a position in the function of a site.

var (
	setsSearchPath = regexp.MustCompile(`(?is)\bset(\s+\w+)?\s+search_path\b|\bset_config\s*\(\s*'search_path'`)
	endsWithTx     = regexp.MustCompile(`(?i)\bset\s+local\b|,\s*true\s*\)`)
)

// MaySetSearchPath reports whether PostgreSQL may not look for tables in the schema public at pos.
func MaySetSearchPath(s *edit.Site, pos token.Pos) bool {
	hides := func(code []*edit.Func, isLater bool) bool {
		return slices.ContainsFunc(code, func(fn *edit.Func) bool {
			return edit.Contains(fn.Node, func(x ast.Expr) bool {
				value := fn.Info.Types[x].Value
				if value == nil || value.Kind() != constant.String {
					return false
				}
				// A later setting for the session is still there in the next transaction.
				text := constant.StringVal(value)
				return setsSearchPath.MatchString(text) && !strings.Contains(text, "public") && !(isLater && endsWithTx.MatchString(text))
			})
		})
	}
	if run := TxRunner(s); run != nil && hides(helperCode(run), false) {
		return true
	}
	return slices.ContainsFunc(s.Body().List, func(stmt ast.Stmt) bool { return hides(Below(s.File, stmt), stmt.Pos() >= pos) })
}

// UnreadQuery returns a query whose results may still occupy the transaction's connection at pos, or nil.
// A commit discards them, but another statement fails.
func UnreadQuery(s *edit.Site, pos token.Pos) *ast.CallExpr {
	for call := range edit.Own[*ast.CallExpr](s.Body()) {
		at, results := s.Enclosing(call), edit.FirstType(s.Info.TypeOf(call))
		assign, _ := at.Around[1].(*ast.AssignStmt)
		switch receiver := edit.ReceiverOf(call); {
		case call.End() > pos, !EffectsOf(s.Package, call).Any(ReadsStore | WritesStore), !holdsConnection(s.Package, results):
		case receiver != nil && Of(s.Package).Class(s.Info.TypeOf(receiver)) == catalog.Pool:
		case edit.Is[*ast.ExprStmt](at.Around[1]), assign != nil && !isConsumed(s, VariableOf(s.Package, assign.Lhs[0]), pos):
			return call
		}
	}
	return nil
}

// holdsConnection reports whether t is a driver's row, rows or batch of results.
func holdsConnection(p *edit.Package, t types.Type) bool {
	name := edit.NameOf(t)
	return name != nil && !p.Module.Declares(name) && slices.Contains([]string{"Row", "Rows", "BatchResults"}, name.Name())
}

// isConsumed reports whether the results of a query are closed or read to their end before pos.
func isConsumed(s *edit.Site, results *types.Var, pos token.Pos) bool {
	isResults := func(x ast.Expr) bool { return results != nil && s.Var(x) == results }
	isBreak := func(jump *ast.BranchStmt) bool { return jump.Tok == token.BREAK }
	return slices.ContainsFunc(slices.Collect(edit.Own[*ast.CallExpr](s.Body())), func(call *ast.CallExpr) bool {
		at := s.Enclosing(call)
		loop, _ := at.Around[1].(*ast.ForStmt)
		list, _ := at.Block()
		switch {
		case call.End() > pos, edit.Is[*ast.DeferStmt](at.Around[1]):
			return false
		case edit.FinalReturn(list) != nil && edit.Final(list).End() < pos: // that branch leaves
			return false
		case !isResults(edit.ReceiverOf(call)): // a function that is given them collects them
			return slices.ContainsFunc(call.Args, isResults) && at.Innermost() == at.Function()
		case loop != nil:
			return loop.End() <= pos && !edit.Contains(loop, isBreak)
		}
		method, _ := s.Method(call)
		return Closes(s.File, call) || !ssax.HasMember(results.Type(), "Close") && strings.HasSuffix(method.Name(), "Scan")
	})
}
