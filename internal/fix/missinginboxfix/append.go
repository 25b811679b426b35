package missinginboxfix

import (
	"go/ast"
	"go/token"
	"go/types"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// fixAppend appends an ID to a list only if it is absent. The append must be the only relative
// update in the callback of the effect.
func fixAppend(effect *edit.Site) []finding.Fix {
	var sums []*ast.AssignStmt
	for _, arg := range effect.Call.Args {
		if lit, ok := arg.(*ast.FuncLit); ok {
			sums = append(sums, relativeUpdates(effect, lit)...)
		}
	}
	if len(sums) != 1 {
		return nil
	}
	s := sums[0]
	list, id := appended(effect, s)
	if id == nil || !isID(effect, id) || strings.TrimSpace(effect.Line(s.Pos())) != "" {
		return nil
	}
	e := effect.Edits()
	space := effect.Line(s.Pos())
	e.Replace(s, "if !"+e.Import("slices")+".Contains("+effect.Source(list)+", "+effect.Source(id)+") {\n"+space+"\t"+effect.Source(s)+"\n"+space+"}")
	return e.Unsafe("add the ID only if it is not in the list", effect.Source(list)+" is a set: two different messages never append the same "+effect.Source(id))
}

// relativeUpdates returns the assignments in lit that may compute a field from its old value.
func relativeUpdates(s *edit.Site, lit *ast.FuncLit) (sums []*ast.AssignStmt) {
	for assign := range edit.All[*ast.AssignStmt](lit.Body) {
		if len(assign.Lhs) != 1 || len(assign.Rhs) != 1 {
			continue
		}
		to, ok := assign.Lhs[0].(*ast.SelectorExpr)
		if ok && (assign.Tok != token.ASSIGN || strings.Contains(s.Source(assign.Rhs[0]), s.Source(to))) {
			sums = append(sums, assign)
		}
	}
	return sums
}

// appended returns the operands of an assignment of the form list = append(list, value).
func appended(s *edit.Site, assign *ast.AssignStmt) (list, value ast.Expr) {
	call, ok := assign.Rhs[0].(*ast.CallExpr)
	isAppend := ok && s.Info.Types[call.Fun].IsBuiltin() && s.Source(call.Fun) == "append"
	if !isAppend || len(call.Args) != 2 || call.Ellipsis.IsValid() {
		return nil, nil
	}
	if s.Source(call.Args[0]) != s.Source(assign.Lhs[0]) || !edit.Plain(call.Args[0]) || !edit.Plain(call.Args[1]) {
		return nil, nil
	}
	return call.Args[0], call.Args[1]
}

// isID reports whether the name or type of x suggests an identifier.
func isID(s *edit.Site, x ast.Expr) bool {
	t := s.Info.TypeOf(x)
	if t == nil || !types.Comparable(t) {
		return false
	}
	if named := edit.NameOf(t); named != nil && (named.Name() == "UUID" || strings.HasSuffix(named.Name(), "ID")) {
		return true
	}
	name := s.Source(x)
	return strings.HasSuffix(name, "ID") || strings.HasSuffix(name, "Id") || name == "id"
}
