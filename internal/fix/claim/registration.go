package claim

import (
	"go/ast"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
)

// isRegisteredOnce reports whether s runs once in each call of a handler method that a
// dispatcher calls, and the module passes the only value of its type to one place.
//
// The call graph connects such a method to every subscription that uses the dispatcher.
// But the method gets nothing except the message, so a second call with the same ID can
// only repeat the first.
func isRegisteredOnce(s *edit.Site) bool {
	handler := receiverType(s)
	if handler == nil || !s.Module.Complete {
		return false
	}
	for seen := map[ast.Node]bool{}; !seen[s.Function()]; {
		seen[s.Function()] = true
		callers, exclusive := facts.HandlerCalls(s)
		switch {
		case receiverType(s) != handler || !takesOneValue(s.Signature()):
			return false
		case !exclusive:
			return !slices.ContainsFunc(callers, func(c *edit.Site) bool { return receiverType(c) == handler }) &&
				isUsedOnce(onlyValue(s.Module, handler), map[ast.Node]bool{})
		case len(callers) != 1 || callers[0].Innermost() != callers[0].Function():
			return false
		}
		s = callers[0]
	}
	return false
}

// receiverType returns the type whose method contains s, or nil.
func receiverType(s *edit.Site) *types.TypeName {
	if sig := s.Signature(); sig != nil && sig.Recv() != nil {
		return edit.NameOf(sig.Recv().Type())
	}
	return nil
}

// takesOneValue reports whether sig has one parameter apart from a context.
func takesOneValue(sig *types.Signature) bool {
	params := sig.Params()
	return params.Len() == 1 || params.Len() == 2 && edit.IsContext(params.At(0).Type())
}

// onlyValue returns the module's only composite literal or new of type t, or nil.
func onlyValue(m *edit.Module, t *types.TypeName) *edit.Site {
	var found []*edit.Site
	for _, p := range m.Packages {
		for x, tv := range p.Info.Types {
			_, isLiteral := x.(*ast.CompositeLit)
			call, _ := x.(*ast.CallExpr)
			if (isLiteral || call != nil && p.Info.Types[call.Fun].IsBuiltin()) && edit.NameOf(tv.Type) == t {
				found = append(found, siteOf(p, x))
			}
		}
	}
	if len(found) != 1 {
		return nil
	}
	return found[0]
}

// siteOf returns the site of n, or nil if its file cannot be edited.
func siteOf(p *edit.Package, n ast.Node) *edit.Site {
	if file := p.File(p.Fset.Position(n.Pos()).Filename); file != nil {
		return file.Enclosing(n)
	}
	return nil
}

// isUsedOnce follows the value at s, and any value that wraps it, through results and local
// variables. It reports whether that leads to a single call, which presumably registers it.
func isUsedOnce(s *edit.Site, seen map[ast.Node]bool) bool {
	if s == nil || seen[s.Around[0]] || s.Innermost() != s.Function() {
		return false
	}
	seen[s.Around[0]] = true
	decl, ok := s.Function().(*ast.FuncDecl)
	if !ok || origin.Uses(s.Module, s.Info.Defs[decl.Name]) > 1 {
		return false
	}
	for _, n := range s.Around {
		switch n := n.(type) {
		case *ast.ExprStmt:
			return true
		case *ast.ReturnStmt:
			calls := origin.CallsOf(s.Module, s.Info.Defs[decl.Name].(*types.Func))
			return s.ReturnsError() || len(calls) == 1 && isUsedOnce(siteOf(calls[0].Pkg, calls[0].Expr), seen)
		case *ast.AssignStmt:
			name, _ := n.Lhs[0].(*ast.Ident)
			v, _ := s.Info.ObjectOf(name).(*types.Var)
			return len(n.Rhs) == 1 && v != nil && (edit.IsError(v.Type()) || isUsedOnce(onlyUse(s, v), seen))
		case ast.Stmt:
			return false
		}
	}
	return false
}

// onlyUse returns the only use of v, or nil unless that is in the function of s.
func onlyUse(s *edit.Site, v *types.Var) *edit.Site {
	for id := range edit.All[*ast.Ident](s.Body()) {
		if s.Info.Uses[id] == v && origin.Uses(s.Module, v) == 1 {
			return s.Enclosing(id)
		}
	}
	return nil
}
