package assignstatefix

import (
	"go/ast"
	"go/types"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// isSerializable reports whether the entity is read and stored in a callback of a serializable
// transaction, which protects it as a lock would.
func isSerializable(p *edit.Package, f *finding.Finding) bool {
	write := callAt(p, f.Flow[len(f.Flow)-1].Pos)
	if write == nil {
		return false
	}
	lit, ok := write.Function().(*ast.FuncLit)
	if !ok {
		return false
	}
	for _, n := range write.Around {
		call, ok := n.(*ast.CallExpr)
		if ok && call.Pos() < lit.Pos() && lit.End() < call.End() {
			return requestsSerializable(call) && readsWithin(write, lit)
		}
	}
	return false
}

// requestsSerializable reports whether an argument of the call names the serializable
// isolation level.
func requestsSerializable(call *ast.CallExpr) bool {
	for _, a := range call.Args {
		if _, lit := a.(*ast.FuncLit); !lit && (edit.Mentions(a, "LevelSerializable") || edit.Mentions(a, "Serializable")) {
			return true
		}
	}
	return false
}

// readsWithin reports whether the callback passes its transaction on, and each function that
// receives it uses it.
func readsWithin(s *edit.Site, lit *ast.FuncLit) bool {
	reads, all := false, true
	for call := range edit.All[*ast.CallExpr](lit.Body) {
		for i, a := range call.Args {
			id, ok := a.(*ast.Ident)
			if !ok || !edit.Declares(lit.Type, s.Info.Uses[id]) || edit.IsContext(s.Info.TypeOf(id)) {
				continue
			}
			decl := s.Decl(call)
			reads, all = true, all && decl != nil && usesParam(s, decl, i)
		}
	}
	return reads && all
}

func usesParam(s *edit.Site, decl *ast.FuncDecl, i int) bool {
	fn, ok := s.Info.Defs[decl.Name].(*types.Func)
	if !ok || i >= fn.Signature().Params().Len() {
		return false
	}
	return s.UsedBehind(decl.Body, fn.Signature().Params().At(i), decl.Body.Pos())
}
