package edit

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
)

// Object returns the object that name denotes at a position, or nil.
func (f *File) Object(name string, at token.Pos) types.Object {
	scope := f.Types.Scope().Innermost(at)
	if scope == nil {
		return nil
	}
	_, obj := scope.LookupParent(name, at)
	return obj
}

// Sees reports whether x is a name or selector that denotes the same variable at another
// position.
func (f *File) Sees(x ast.Expr, at token.Pos) bool {
	id := Root(x)
	return id != nil && Plain(x) && f.Object(id.Name, at) == f.Info.ObjectOf(id)
}

// UsedBehind reports whether n uses obj at or after a position.
func (f *File) UsedBehind(n ast.Node, obj types.Object, at token.Pos) bool {
	return Contains(n, func(id *ast.Ident) bool { return id.Pos() >= at && f.Info.Uses[id] == obj })
}

// isClause reports whether n is a case of a switch or select, after which the others do not run.
func isClause(n ast.Node) bool { return Is[*ast.CaseClause](n) || Is[*ast.CommClause](n) }

// Innermost returns the innermost loop or function around the call, which is the target of a
// continue or return there.
func (s *Site) Innermost() (loop ast.Node) {
	for _, n := range s.Around[1:] {
		switch n.(type) {
		case *ast.ForStmt, *ast.RangeStmt, *ast.FuncDecl, *ast.FuncLit:
			return n
		}
	}
	return nil
}

// Function returns the innermost function declaration or literal around the call.
func (s *Site) Function() ast.Node {
	for _, n := range s.Around {
		switch n.(type) {
		case *ast.FuncDecl, *ast.FuncLit:
			return n
		}
	}
	return nil
}

// Signature returns the signature of the enclosing function, or nil.
func (s *Site) Signature() *types.Signature {
	switch n := s.Function().(type) {
	case *ast.FuncLit:
		sig, _ := s.Info.TypeOf(n).(*types.Signature)
		return sig
	case *ast.FuncDecl:
		if fn, ok := s.Info.Defs[n.Name].(*types.Func); ok {
			return fn.Signature()
		}
	}
	return nil
}

// Behind returns the statements that follow the call in each enclosing list, up to the end
// of the function or loop iteration.
func (s *Site) Behind() []ast.Stmt {
	var out []ast.Stmt
	for up := 1; up < len(s.Around) && s.Around[up] != s.Innermost(); up++ {
		_, after := s.siblings(up)
		out = append(out, after...)
	}
	return out
}

// Ahead returns the statements that precede the call in each enclosing list of its function.
func (s *Site) Ahead() []ast.Stmt {
	var out []ast.Stmt
	for up := 1; up < len(s.Around) && s.Around[up] != s.Function(); up++ {
		before, _ := s.siblings(up)
		out = slices.Concat(before, out)
	}
	return out
}

// siblings returns the statements of s.Around[up] before and after the one that contains the call.
// The other clauses of a switch or select are alternatives, and do not count.
func (s *Site) siblings(up int) (before, after []ast.Stmt) {
	list := Statements(s.Around[up])
	for i, stmt := range list {
		if stmt == s.Around[up-1] && !isClause(stmt) {
			return list[:i], list[i+1:]
		}
	}
	return nil, nil
}

// IsOverwritten reports whether the first use of obj at or after a position in the function of s,
// if there is one, assigns to it.
func (s *Site) IsOverwritten(obj types.Object, at token.Pos) bool {
	for id := range All[*ast.Ident](s.Body()) {
		if id.Pos() >= at && s.Info.Uses[id] == obj {
			assign, ok := s.Enclosing(id).Around[1].(*ast.AssignStmt)
			return ok && slices.Contains(assign.Lhs, ast.Expr(id)) && !slices.ContainsFunc(assign.Rhs, func(x ast.Expr) bool { return Mentions(x, id.Name) })
		}
	}
	return true
}
