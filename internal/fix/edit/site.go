package edit

import (
	"bytes"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"sort"
	"strconv"
	"strings"

	"golang.org/x/tools/go/types/typeutil"
)

// A Site is the call that a finding or one of its steps points at.
type Site struct {
	*File
	Call *ast.CallExpr
	// Around lists the call and its enclosing nodes, innermost first.
	Around []ast.Node
}

// Site returns the outermost call that starts at pos, or nil if there is none in an editable
// file.
func (p *Package) Site(pos token.Position) *Site {
	s := p.At(pos)
	if s == nil || s.Call == nil {
		return nil
	}
	return s
}

// At is like Site, but returns the outermost node at pos if no call starts there.
func (p *Package) At(pos token.Position) *Site { return p.File(pos.Filename).at(pos) }

// at is like [Package.At] for a position in f, which may be nil.
func (f *File) at(pos token.Position) *Site {
	if f == nil || pos.Line < 1 || pos.Line > f.tokens.LineCount() {
		return nil
	}
	offset := f.tokens.Offset(f.tokens.LineStart(pos.Line)) + pos.Column - 1
	if offset < 0 || offset >= f.tokens.Size() {
		return nil
	}
	at := f.tokens.Pos(offset)
	around := f.PathTo(at)
	var other *Site
	for i := len(around) - 1; i >= 0; i-- {
		if around[i].Pos() != at {
			continue
		}
		if call, ok := around[i].(*ast.CallExpr); ok {
			return &Site{f, call, around[i:]}
		}
		if other == nil {
			other = &Site{f, nil, around[i:]}
		}
	}
	return other
}

// Anywhere is like At for a position in any editable package.
func (p *Package) Anywhere(pos token.Position) *Site {
	if home := p.holding(pos.Filename); home != nil {
		return home.At(pos)
	}
	return nil
}

// Block returns the innermost statement list around the call, and the index of the statement
// that contains it.
func (s *Site) Block() (list []ast.Stmt, i int) {
	for up := 1; up < len(s.Around); up++ {
		list := Statements(s.Around[up])
		for i, stmt := range list {
			if stmt == s.Around[up-1] {
				return list, i
			}
		}
		if list != nil {
			return nil, 0
		}
	}
	return nil, 0
}

// Statements returns the statements of a block or clause, or nil for other nodes.
func Statements(n ast.Node) []ast.Stmt {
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

// InLoop reports whether the block of the call is the body of a loop.
func (s *Site) InLoop() bool {
	for up := 1; up+1 < len(s.Around); up++ {
		if Statements(s.Around[up]) != nil {
			return LoopBody(s.Around[up+1]) != nil
		}
	}
	return false
}

// Results returns the results of the enclosing function.
func (s *Site) Results() *types.Tuple {
	if sig := s.Signature(); sig != nil {
		return sig.Results()
	}
	return nil
}

// Body returns the body of the enclosing function.
func (s *Site) Body() *ast.BlockStmt {
	switch n := s.Function().(type) {
	case *ast.FuncLit:
		return n.Body
	case *ast.FuncDecl:
		return n.Body
	}
	return nil
}

// ReturnsError reports whether the only result of the enclosing function is an unnamed error.
func (s *Site) ReturnsError() bool {
	r := s.Results()
	return r != nil && r.Len() == 1 && IsError(r.At(0).Type()) && r.At(0).Name() == ""
}

// Method returns the method that a call invokes and its selector, or nil for other calls.
func (f *File) Method(call *ast.CallExpr) (*types.Func, *ast.SelectorExpr) {
	sel, ok := ast.Unparen(call.Fun).(*ast.SelectorExpr)
	if !ok {
		return nil, nil
	}
	if s := f.Info.Selections[sel]; s != nil && s.Kind() == types.MethodVal {
		fn, _ := s.Obj().(*types.Func)
		return fn, sel
	}
	return nil, nil
}

// Decl returns the declaration of the static callee, if it is in the package and has a body.
func (p *Package) Decl(call *ast.CallExpr) *ast.FuncDecl {
	fn := typeutil.StaticCallee(p.Info, call)
	if fn == nil {
		return nil
	}
	for _, f := range p.Files {
		for _, d := range f.Decls {
			decl, ok := d.(*ast.FuncDecl)
			if ok && decl.Body != nil && p.Info.Defs[decl.Name] == fn {
				return decl
			}
		}
	}
	return nil
}

// Is reports whether call invokes one of the named methods of pkg.typ or *pkg.typ.
func (f *File) Is(call *ast.CallExpr, pkg, typ string, names ...string) bool {
	fn, _ := f.Method(call)
	return fn != nil && slices.Contains(names, fn.Name()) && TypeName(fn.Signature().Recv().Type()) == pkg+"."+typ
}

// Source returns the text of a node.
func (f *File) Source(n ast.Node) string {
	return string(f.Text[f.Offset(n.Pos()):f.Offset(n.End())])
}

// Line returns the text of the line of pos, up to pos.
func (f *File) Line(pos token.Pos) string {
	at := f.Offset(pos)
	return string(f.Text[bytes.LastIndexByte(f.Text[:at], '\n')+1 : at])
}

// Indentation returns the white space that starts the line of pos.
func (f *File) Indentation(pos token.Pos) string {
	line := f.Line(pos)
	return line[:len(line)-len(strings.TrimLeft(line, " \t"))]
}

// Enclosing returns the site of a node of the file.
func (f *File) Enclosing(n ast.Node) *Site {
	path := f.PathTo(n.Pos())
	for len(path) > 1 && path[0] != n {
		path = path[1:]
	}
	call, _ := n.(*ast.CallExpr)
	return &Site{f, call, path}
}

// PathTo returns the nodes whose range includes pos, from the innermost to the file.
func (f *File) PathTo(pos token.Pos) []ast.Node {
	const usualDepth = 16
	path, decls := append(make([]ast.Node, 0, usualDepth), f.Syntax), f.Syntax.Decls
	if i := sort.Search(len(decls), func(i int) bool { return decls[i].End() > pos }); i < len(decls) {
		isComplete := false
		ast.Inspect(decls[i], func(n ast.Node) bool {
			// The walk leaves the innermost node first. Later ones may overlap it: the type of a
			// declared function includes its receiver and name.
			isComplete = isComplete || n == nil
			isInside := !isComplete && n.Pos() <= pos && pos < n.End()
			if isInside {
				path = append(path, n)
			}
			return isInside
		})
	}
	slices.Reverse(path)
	return path
}

// CallAt returns the call at a position in any editable package, or nil. For a chain of
// method calls it returns the last one.
func (p *Package) CallAt(pos token.Position) *Site { return p.Anywhere(pos).lastCall() }

// lastCall returns the last call of the chain that starts at s, or nil. s may be nil.
func (s *Site) lastCall() *Site {
	if s == nil || s.Call != nil {
		return s
	}
	var found *Site
	for i := 1; i+1 < len(s.Around); i += 2 {
		call, ok := s.Around[i+1].(*ast.CallExpr)
		if !ok || call.Fun != s.Around[i] {
			break
		}
		found = &Site{File: s.File, Call: call, Around: s.Around[i+1:]}
	}
	return found
}

// FreeName returns name, or name with a number, such that the function of s does not mention it.
func (s *Site) FreeName(name string) string {
	return UnusedName(name, func(name string) bool { return Mentions(s.Function(), name) })
}

// UnusedName returns base, or base with the first number that makes it unused.
func UnusedName(base string, isUsed func(string) bool) string {
	name := base
	for n := 2; isUsed(name); n++ {
		name = base + strconv.Itoa(n)
	}
	return name
}

// TopLevel returns the top-level declaration that contains s.
func (s *Site) TopLevel() ast.Node { return s.Around[len(s.Around)-2] }

// Vars returns the local variables and parameters in scope at a position, innermost scope
// first, and in declaration order within a scope.
func (f *File) Vars(at token.Pos) []*types.Var {
	var out []*types.Var
	for scope := f.Types.Scope().Innermost(at); scope != nil && scope.Parent() != nil && scope.Parent().Parent() != types.Universe; scope = scope.Parent() {
		var here []*types.Var
		for _, name := range scope.Names() {
			v, ok := scope.Lookup(name).(*types.Var)
			if ok && f.Object(name, at) == v {
				here = append(here, v)
			}
		}
		slices.SortFunc(here, func(a, b *types.Var) int { return int(a.Pos() - b.Pos()) })
		out = append(out, here...)
	}
	return out
}
