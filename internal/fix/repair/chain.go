package repair

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/finding"
)

// A call is a call of the finding with its syntax. site is nil if the module has no
// source for it, and site.Call is nil for an operation such as a return or a send.
type call struct {
	finding.Call
	site *fix.Site
}

// A chain is a list of calls, each made by the callee of the one before. It is never empty.
type chain []call

func (c chain) last() call { return c[len(c)-1] }

// split returns the callers of the call at pos, and the chain from that call to its effect.
func (p *planner) split(pos token.Position) (callers []call, rest chain) {
	for _, calls := range p.f.Chains {
		i := slices.IndexFunc(calls, func(c finding.Call) bool { return samePlace(c.Pos, pos) })
		if i < 0 {
			continue
		}
		var all []call
		for j, c := range calls {
			all = append(all, call{c, p.locate(c.Pos, c.End)})
			// What follows a statement is the inside of a wrapper of the driver.
			if j >= i && c.Table != "" {
				break
			}
		}
		return all[:i], all[i:]
	}
	c := call{finding.Call{Pos: pos, Callee: "the call", Function: p.f.Function}, p.locate(pos, nowhere)}
	if c.isCall() {
		c.Callee = calleeName(c.site.Call)
	}
	return nil, chain{c}
}

// chainAt returns the chain from the call at pos to its effect.
func (p *planner) chainAt(pos token.Position) chain {
	_, rest := p.split(pos)
	return rest
}

// handler returns how the handler of the finding settles messages, or the zero Handler.
func (p *planner) handler() finding.Handler {
	for _, c := range slices.Concat(p.f.Chains...) {
		if c.Handler != nil {
			return *c.Handler
		}
	}
	return finding.Handler{}
}

func samePlace(a, b token.Position) bool {
	return a.Line == b.Line && a.Column == b.Column && filepath.ToSlash(a.Filename) == filepath.ToSlash(b.Filename)
}

// locate returns the call at pos that ends at end, or else the innermost node at pos. Unlike
// [fix.Package.At], it also reads files that may not be edited.
func (p *planner) locate(pos, end token.Position) *fix.Site {
	name := filepath.FromSlash(pos.Filename)
	pkg := p.module.PackageOf(name)
	if pkg == nil {
		return nil
	}
	for _, syntax := range pkg.Files {
		tokens := pkg.Fset.File(syntax.FileStart)
		if tokens.Name() != name || pos.Line < 1 || pos.Line > tokens.LineCount() {
			continue
		}
		at := tokens.LineStart(pos.Line) + token.Pos(max(pos.Column-1, 0))
		file := cmp.Or(pkg.File(name), &fix.File{Package: pkg, Name: name, Syntax: syntax})
		path := file.PathTo(at)
		s := &fix.Site{File: file, Around: path}
		for i, n := range path {
			if _, isStmt := n.(ast.Stmt); isStmt {
				break
			}
			if c, ok := n.(*ast.CallExpr); ok {
				s.Call, s.Around = c, path[i:]
				if to := pkg.Fset.Position(c.End()); !end.IsValid() || to.Line == end.Line && to.Column == end.Column {
					break
				}
			}
		}
		if s.Body() == nil {
			return nil
		}
		return s
	}
	return nil
}

// isCall reports whether the syntax of the call is available.
func (c call) isCall() bool { return c.site != nil && c.site.Call != nil }

func (c call) isGenerated() bool { return c.site != nil && ast.IsGenerated(c.site.Syntax) }

// in returns the name of the declared function that makes the call.
func (c call) in() string {
	name, _, _ := strings.Cut(c.Function, "$")
	return name
}

// place describes the position of the call in the text of another step.
func (c call) place() string { return place(c.Pos) }

func place(pos token.Position) string {
	return fmt.Sprintf("%s:%d", filepath.Base(pos.Filename), pos.Line)
}

// declaration returns the position of the function that makes the call.
func (c call) declaration() token.Position {
	if c.site == nil {
		return c.Pos
	}
	return c.site.Fset.Position(c.site.Function().Pos())
}

// callee returns the called function or method, or nil.
func (c call) callee() *types.Func {
	if !c.isCall() {
		return nil
	}
	fn, _ := typeutil.Callee(c.site.Info, c.site.Call).(*types.Func)
	return fn
}

// isInside reports whether c is in a function literal within the function of outer, and
// so sees its variables.
func (c call) isInside(outer call) bool {
	return c.site != nil && outer.site != nil && fix.Encloses(outer.site.Function(), c.site.Function())
}

// handle returns the pool or transaction that a library call uses, such as r.db in
// r.db.Where(…).Delete(…), or nil.
func (c call) handle() ast.Expr {
	if !c.isCall() {
		return nil
	}
	s := c.site
	var found ast.Expr
	for x := ast.Expr(s.Call); ; {
		inner, ok := ast.Unparen(x).(*ast.CallExpr)
		if !ok {
			break
		}
		if i := slices.IndexFunc(inner.Args, func(arg ast.Expr) bool { return isHandle(s, s.Info.TypeOf(arg)) }); i >= 0 {
			return inner.Args[i]
		}
		method, sel := s.Method(inner)
		if method == nil {
			break
		}
		if x = sel.X; found == nil || isHandle(s, s.Info.TypeOf(x)) {
			found = x
		}
	}
	return found
}

func isHandle(s *fix.Site, t types.Type) bool {
	return t != nil && slices.Contains([]catalog.Class{catalog.Pool, catalog.Tx, catalog.Either}, s.Calls.Class(t))
}

// passDown adds the step that gives a value to the functions on the chain, from the callee of
// its first call to the function of its last.
func (p *planner) passDown(c chain, value string) {
	var functions []string
	shared := false
	for i, callee := range c[1:] {
		if callee.isGenerated() || c.isBypassed(i+1) {
			continue
		}
		functions = append(functions, callee.in()+" ("+place(callee.declaration())+")")
		fn := c[i].callee()
		shared = shared || fn != nil && p.module.Uses(fn) > 1
	}
	if len(functions) == 0 {
		return
	}
	text := "Pass " + value + " down to " + strings.Join(functions, " and ") + ", and change any interface that declares such a function."
	if shared {
		text += " The other callers must keep working as they do."
	}
	p.step(c[0].Pos, text, "")
}

// isBypassed reports whether the call at index i, or a later one, is in a function literal that
// sees the variables of an earlier call.
func (c chain) isBypassed(i int) bool {
	return slices.ContainsFunc(c[i:], func(later call) bool { return slices.ContainsFunc(c[:i], later.isInside) })
}
