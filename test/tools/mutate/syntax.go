package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"
)

// find returns the nodes of type T in root, without entering function literals.
func find[T ast.Node](root ast.Node) (found []T) {
	ast.Inspect(root, func(n ast.Node) bool {
		if t, ok := n.(T); ok {
			found = append(found, t)
		}
		return !is[*ast.FuncLit](n)
	})
	return found
}

func is[T ast.Node](n ast.Node) bool {
	_, ok := n.(T)
	return ok
}

func contains(n ast.Node, pos token.Pos) bool { return n.Pos() <= pos && pos < n.End() }

// lastName returns the name that e ends in, ignoring type arguments, or nil.
func lastName(e ast.Expr) *ast.Ident {
	switch e := e.(type) {
	case *ast.Ident:
		return e
	case *ast.SelectorExpr:
		return e.Sel
	case *ast.IndexExpr:
		return lastName(e.X)
	}
	return nil
}

func (c *call) name() string { return lastName(c.Fun).String() }

// exit returns the return, continue or break that ends b, or nil.
func exit(b *ast.BlockStmt) ast.Stmt {
	if n := len(b.List); n > 0 && (is[*ast.ReturnStmt](b.List[n-1]) || is[*ast.BranchStmt](b.List[n-1])) {
		return b.List[n-1]
	}
	return nil
}

// precedes reports whether b is below a, and no branch around a excludes it.
func (f *function) precedes(a, b ast.Node) bool {
	return a.End() <= b.Pos() && !slices.ContainsFunc(find[ast.Stmt](f.body), func(stmt ast.Stmt) bool {
		switch stmt := stmt.(type) {
		case *ast.IfStmt:
			leavesBody := contains(stmt.Body, a.Pos()) && !contains(stmt.Body, b.Pos())
			return leavesBody && (exit(stmt.Body) != nil || contains(stmt, b.Pos()))
		case *ast.SwitchStmt:
			hasBoth := func(clause ast.Stmt) bool { return contains(clause, a.Pos()) && contains(clause, b.Pos()) }
			return hasBoth(stmt.Body) && !slices.ContainsFunc(stmt.Body.List, hasBoth)
		}
		return false
	})
}

// definition returns the last value that is assigned to id's variable above it, or nil.
func (p *program) definition(id *ast.Ident) ast.Expr {
	obj := p.objects[id]
	for _, value := range slices.Backward(p.values[obj]) {
		if obj.Parent() == obj.Pkg().Scope() || value.End() <= id.Pos() {
			return value
		}
	}
	return nil
}

// withDefinitions returns n and the definitions of the names in it.
func (p *program) withDefinitions(n ast.Node) []ast.Node {
	nodes := []ast.Node{n}
	for _, id := range find[*ast.Ident](n) {
		if value := p.definition(id); value != nil {
			nodes = append(nodes, value)
		}
	}
	return nodes
}

// A step is a statement that makes a call, together with the test of the call's error.
type step struct {
	*call
	stmt  ast.Stmt
	check *ast.IfStmt // "if err != nil", which may be stmt itself, or nil
}

func (f *function) steps() (steps []step) {
	for _, n := range find[ast.Stmt](f.body) {
		list := statementsOf(n)
		for i, stmt := range list {
			s := step{call: f.callOf(stmt), stmt: stmt, check: f.errorCheck(stmt)}
			if is[*ast.AssignStmt](stmt) {
				s.check = f.leadingCheck(list[i+1:])
			}
			if s.call != nil {
				steps = append(steps, s)
			}
		}
	}
	slices.SortFunc(steps, func(a, b step) int { return int(a.Pos() - b.Pos()) })
	return steps
}

// leadingCheck returns the error check that list begins with, apart from calls such as cancel().
func (f *function) leadingCheck(list []ast.Stmt) *ast.IfStmt {
	for _, stmt := range list {
		if f.callOf(stmt) == nil {
			return f.errorCheck(stmt)
		}
		if !is[*ast.ExprStmt](stmt) || f.effectsOf(stmt) != 0 {
			break
		}
	}
	return nil
}

func statementsOf(n ast.Stmt) []ast.Stmt {
	switch n := n.(type) {
	case *ast.BlockStmt:
		return n.List
	case *ast.CaseClause:
		return n.Body
	case *ast.CommClause:
		return n.Body
	}
	return nil
}

// callOf returns the call whose result n discards, assigns or returns, or nil.
func (f *function) callOf(n ast.Node) *call {
	switch n := n.(type) {
	case *ast.CallExpr:
		return f.calls[n]
	case *ast.SelectorExpr: // gorm's Error field
		return f.callOf(n.X)
	case *ast.ExprStmt:
		return f.callOf(n.X)
	case *ast.AssignStmt:
		return f.callOf(n.Rhs[0])
	case *ast.IfStmt:
		return f.callOf(n.Init)
	case *ast.ReturnStmt:
		if len(n.Results) > 0 {
			return f.callOf(n.Results[len(n.Results)-1])
		}
	}
	return nil
}

func (f *function) errorCheck(stmt ast.Stmt) *ast.IfStmt {
	if check, ok := stmt.(*ast.IfStmt); ok {
		if cond, ok := check.Cond.(*ast.BinaryExpr); ok && cond.Op == token.NEQ && isError(f.typeOf(cond.X)) {
			return check
		}
	}
	return nil
}

func (s step) does(e effects) bool { return s.in.effectsOf(s.CallExpr).has(e) }

func (s step) extent() span {
	if s.check != nil {
		return s.in.between(s.stmt.Pos(), s.check.End())
	}
	return s.in.span(s.stmt)
}

// hasResult reports whether s stores anything but an error.
func (s step) hasResult() bool {
	assign, ok := s.stmt.(*ast.AssignStmt)
	return s.name() == "Scan" || ok && s.in.text(assign.Lhs[0]) != "_" && !isError(s.in.typeOf(assign.Lhs[0]))
}

// remove deletes s. If it is a return statement, that reports success instead.
func (s step) remove() edit {
	if ret, ok := s.stmt.(*ast.ReturnStmt); ok {
		return s.in.span(ret.Results[len(ret.Results)-1]).replace("nil")
	}
	return s.extent().remove()
}

// returnedError returns the error that the function returns if s fails, or nil.
func (s step) returnedError() ast.Expr {
	last := s.stmt
	if s.check != nil {
		last = exit(s.check.Body)
	}
	if ret, ok := last.(*ast.ReturnStmt); ok && len(ret.Results) > 0 && isError(s.in.typeOf(ret.Results[len(ret.Results)-1])) {
		return ret.Results[len(ret.Results)-1]
	}
	return nil
}

// logError returns a statement that prints the error which s checks.
func (s step) logError() string {
	return "fmt.Println(" + s.in.text(s.check.Cond.(*ast.BinaryExpr).X) + ")\n"
}

// orReturn returns a statement for f that makes a call and returns if it fails.
func (f *function) orReturn(call string) string {
	var results []string
	for v := range f.signature.Results().Variables() {
		switch {
		case isError(v.Type()):
			results = append(results, "err")
		case types.AssignableTo(types.Typ[types.UntypedNil], v.Type()):
			results = append(results, "nil")
		default:
			results = append(results, "*new("+f.typeText(v.Type())+")")
		}
	}
	return "if err := " + call + "; err != nil {\nreturn " + strings.Join(results, ", ") + "\n}\n"
}

func (f *function) typeOf(e ast.Expr) types.Type {
	if t := f.pkg.Info.TypeOf(e); t != nil {
		return t
	}
	return types.Typ[types.Invalid]
}

// typeText spells t as f's file would.
func (f *function) typeText(t types.Type) string {
	return types.TypeString(t, func(pkg *types.Package) string {
		for _, spec := range f.file.Imports {
			if name := f.pkg.Info.PkgNameOf(spec); name != nil && name.Imported() == pkg {
				return name.Name()
			}
		}
		return types.RelativeTo(f.pkg.Types)(pkg)
	})
}

func deref(t types.Type) types.Type {
	if ptr, ok := types.Unalias(t).(*types.Pointer); ok {
		t = ptr.Elem()
	}
	return types.Unalias(t)
}

// typeName returns the path and name of the named type that t is or points to, or "".
func typeName(t types.Type) string {
	if named, ok := deref(t).(*types.Named); ok && named.Obj().Pkg() != nil {
		return named.Obj().Pkg().Path() + "." + named.Obj().Name()
	}
	return ""
}

func isError(t types.Type) bool   { return t == types.Universe.Lookup("error").Type() }
func isContext(t types.Type) bool { return contextType.MatchString(typeName(t)) }
func isTx(t types.Type) bool      { return txType.MatchString(typeName(t)) }
