package edit

import (
	"go/ast"
	"go/types"
	"iter"
	"slices"
)

// Is reports whether n has type N.
func Is[N ast.Node](n ast.Node) bool {
	_, ok := n.(N)
	return ok
}

// All yields the nodes of type N in root, in source order.
func All[N ast.Node](root ast.Node) iter.Seq[N] { return nodes[N](root, true) }

// Own is like [All], but does not enter function literals.
func Own[N ast.Node](root ast.Node) iter.Seq[N] { return nodes[N](root, false) }

func nodes[N ast.Node](root ast.Node, enterLiterals bool) iter.Seq[N] {
	return func(yield func(N) bool) {
		more := true
		ast.Inspect(root, func(n ast.Node) bool {
			if n, ok := n.(N); ok && more {
				more = yield(n)
			}
			return more && (enterLiterals || !Is[*ast.FuncLit](n))
		})
	}
}

// Contains reports whether a node of type N in root satisfies match.
func Contains[N ast.Node](root ast.Node, match func(N) bool) bool {
	for n := range All[N](root) {
		if match(n) {
			return true
		}
	}
	return false
}

// Var returns the variable or field that n uses if it is an identifier, or nil.
func (p *Package) Var(n ast.Node) *types.Var {
	id, ok := n.(*ast.Ident)
	if !ok {
		return nil
	}
	v, _ := p.Info.Uses[id].(*types.Var)
	return v
}

// VarsIn yields the uses of variables and fields in root.
func (p *Package) VarsIn(root ast.Node) iter.Seq2[*ast.Ident, *types.Var] {
	return func(yield func(*ast.Ident, *types.Var) bool) {
		for id := range All[*ast.Ident](root) {
			if v := p.Var(id); v != nil && !yield(id, v) {
				return
			}
		}
	}
}

// UsesVar reports whether root uses a variable or field that satisfies match.
func (p *Package) UsesVar(root ast.Node, match func(*types.Var) bool) bool {
	return Contains(root, func(id *ast.Ident) bool { return p.Var(id) != nil && match(p.Var(id)) })
}

// Declares reports whether obj, which may be nil, is declared within n.
func Declares(n ast.Node, obj types.Object) bool {
	return obj != nil && n.Pos() <= obj.Pos() && obj.Pos() < n.End()
}

// SpanOf returns the range of a list that is not empty.
func SpanOf[N ast.Node](list []N) Span { return Span{list[0].Pos(), list[len(list)-1].End()} }

// Final returns the last node of list, or nil if it is empty.
func Final[N ast.Node](list []N) (last N) {
	if len(list) > 0 {
		last = list[len(list)-1]
	}
	return last
}

// FinalReturn returns the last statement of list if it is a return, and nil otherwise.
func FinalReturn(list []ast.Stmt) *ast.ReturnStmt {
	ret, _ := Final(list).(*ast.ReturnStmt)
	return ret
}

// IndexOf returns the index of the statement that contains n, or -1.
func IndexOf(list []ast.Stmt, n ast.Node) int {
	return slices.IndexFunc(list, func(s ast.Stmt) bool { return Encloses(s, n) })
}

// CallOf returns the call that makes up the statement s, or nil.
func CallOf(s ast.Node) (call *ast.CallExpr) {
	if stmt, ok := s.(*ast.ExprStmt); ok {
		call, _ = stmt.X.(*ast.CallExpr)
	}
	return call
}

// AllBlank reports whether each expression is the blank identifier.
func AllBlank(list ...ast.Expr) bool {
	return !slices.ContainsFunc(list, func(x ast.Expr) bool { return types.ExprString(x) != "_" })
}

// ResultsOf returns the results of a call. A nil tuple is empty.
func (p *Package) ResultsOf(call *ast.CallExpr) *types.Tuple {
	t := p.Info.TypeOf(call.Fun)
	if t == nil {
		return nil
	}
	if sig, ok := t.Underlying().(*types.Signature); ok {
		return sig.Results()
	}
	return nil
}

// Encloses reports whether inner lies within outer.
func Encloses(outer, inner ast.Node) bool {
	return outer.Pos() <= inner.Pos() && inner.End() <= outer.End()
}

// LoopBody returns the body of n if it is a loop, and nil otherwise.
func LoopBody(n ast.Node) *ast.BlockStmt {
	switch n := n.(type) {
	case *ast.ForStmt:
		return n.Body
	case *ast.RangeStmt:
		return n.Body
	}
	return nil
}

// CalleeName returns a one-line name of the called function for use in messages.
func (*File) CalleeName(call *ast.CallExpr) string { return ShortName(call.Fun) }

// ShortName spells x, or only its last name if it is selected from a call or an element.
func ShortName(x ast.Expr) string {
	if sel, ok := x.(*ast.SelectorExpr); ok && !Plain(sel) {
		return sel.Sel.Name
	}
	return types.ExprString(x)
}

// VarOf returns the variable or field that x ends in, or nil.
func (p *Package) VarOf(x ast.Expr) *types.Var {
	if sel, ok := x.(*ast.SelectorExpr); ok {
		x = sel.Sel
	}
	return p.Var(x)
}

// ReceiverOf returns x for a call x.f(), or nil.
func ReceiverOf(call *ast.CallExpr) ast.Expr {
	if sel, ok := ast.Unparen(call.Fun).(*ast.SelectorExpr); ok {
		return sel.X
	}
	return nil
}

// Targets returns what the statement n itself assigns to.
func Targets(n ast.Node) []ast.Expr {
	switch n := n.(type) {
	case *ast.AssignStmt:
		return n.Lhs
	case *ast.IncDecStmt:
		return []ast.Expr{n.X}
	case *ast.RangeStmt:
		return slices.DeleteFunc([]ast.Expr{n.Key, n.Value}, func(x ast.Expr) bool { return x == nil })
	}
	return nil
}

// Assigns reports whether a statement in root assigns to an expression that satisfies match.
func Assigns(root ast.Node, match func(ast.Expr) bool) bool {
	return Contains(root, func(s ast.Stmt) bool { return slices.ContainsFunc(Targets(s), match) })
}
