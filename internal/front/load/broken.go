package load

import (
	"errors"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/front/generated"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
)

// checkBodies type-checks a package with its function bodies. If some have errors, it
// drops those and checks again, so that the result is well-typed.
func (l *loader) checkBodies(n *node) {
	p := l.newPackage(n)
	n.pkg = p
	var hard []token.Pos
	endless := false
	l.checkInto(n, p, func(err error) {
		var te types.Error
		if !errors.As(err, &te) || strings.HasPrefix(te.Msg, "\t") { // a tab continues the error before
			return
		}
		if !te.Soft {
			hard = append(hard, te.Pos)
		} else if slices.ContainsFunc(n.files, func(f *file) bool { return f.trimmed && f.syntax.FileStart <= te.Pos && te.Pos <= f.syntax.FileEnd }) {
			return // an import that only the removed bodies used
		}
		endless = endless || isInstantiationCycle(err)
		if n.usesC(te.Pos) {
			return // what the types of C would make of it isn't known
		}
		n.errors = append(n.errors, Error{
			Pos: l.res.Fset.Position(te.Pos), Package: p.Path, Message: strings.TrimSuffix(te.Msg, ":"),
		})
	})
	for _, f := range n.files {
		for _, e := range f.errors {
			hard = append(hard, f.tokens.Pos(min(e.Pos.Offset, f.tokens.Size())))
		}
	}
	if dropBodies(p, hard) {
		l.checkInto(n, p, func(err error) { endless = endless || isInstantiationCycle(err) })
	}
	if endless { // SSA would be built for ever, here and where the package is used
		n.recordError(errors.New("an instantiation cycle"))
		n.pkg, n.types = nil, nil
		return
	}
	if n.mayBeIllTyped {
		if pos := dropIllTyped(p, hard); pos.IsValid() && len(hard) == 0 {
			l.addRootCause(n, pos)
		}
	}
	if len(hard) > 0 {
		dropUndeclared(p)
	}
	dropFakeImports(p.Types)
	n.types = p.Types
}

// isInstantiationCycle reports whether err is about generic code with infinitely many instances. The
// type checker reports only one such cycle.
func isInstantiationCycle(err error) bool {
	var te types.Error
	return errors.As(err, &te) && strings.HasPrefix(te.Msg, "instantiation cycle")
}

// usesC reports whether a position is in a file that imports "C".
func (n *node) usesC(pos token.Pos) bool {
	for _, f := range n.files {
		if f.syntax.FileStart <= pos && pos <= f.syntax.FileEnd {
			return ssax.ImportsC(f.syntax)
		}
	}
	return false
}

// addRootCause adds an error for ill-typed code whose cause is elsewhere.
func (l *loader) addRootCause(n *node, pos token.Pos) {
	if err := n.dependencyError(map[*node]bool{}); err != nil {
		n.errors = append(n.errors, Error{
			Pos:     l.res.Fset.Position(pos),
			Package: n.meta.PkgPath,
			Message: "cannot be type-checked because of " + err.Error(),
		})
	}
}

// dropFakeImports drops the packages that the type checker made up for missing
// ones and for "C": SSA doesn't know them.
func dropFakeImports(pkg *types.Package) {
	pkg.SetImports(slices.DeleteFunc(slices.Clone(pkg.Imports()), func(p *types.Package) bool { return !p.Complete() }))
}

func (l *loader) checkInto(n *node, p *Package, report func(error)) {
	p.Types = types.NewPackage(p.Path, p.Name)
	lines := n.linesWithBodies() // gives low estimates of the sizes, which spare the maps most of their growth
	p.Info = &types.Info{
		Types:        make(map[ast.Expr]types.TypeAndValue, 2*lines),
		Defs:         make(map[*ast.Ident]types.Object, lines/3),
		Uses:         make(map[*ast.Ident]types.Object, 2*lines),
		Implicits:    map[ast.Node]types.Object{},
		Instances:    map[*ast.Ident]types.Instance{},
		Scopes:       make(map[ast.Node]*types.Scope, lines/5),
		Selections:   make(map[*ast.SelectorExpr]*types.Selection, lines/5),
		FileVersions: map[*ast.File]string{},
	}
	l.runChecker(n, p.Types, p.Files, p.Info, report)
}

func (l *loader) newPackage(n *node) *Package {
	p := &Package{
		ID:        n.meta.ID,
		Path:      n.meta.PkgPath,
		Name:      n.meta.Name,
		Dir:       n.meta.Dir,
		Files:     n.syntax(),
		Imports:   sortedImports(n),
		ForTest:   n.meta.ForTest,
		Target:    n.target,
		Main:      n.main,
		Broken:    map[*ast.FuncDecl]bool{},
		Dropped:   map[string]bool{},
		Generated: map[string]bool{},
	}
	if m := n.meta.Module; m != nil {
		p.Module, p.ModuleDir = m.Path, m.Dir
	}
	for _, f := range n.files {
		if generated.ByOtherTool(f.syntax) {
			p.Generated[f.tokens.Name()] = true
		}
	}
	return p
}

// dropBodies drops the bodies of the functions that hold one of the positions.
func dropBodies(p *Package, errs []token.Pos) bool {
	if len(errs) == 0 {
		return false
	}
	dropped := false
	eachFunc(p, func(decl *ast.FuncDecl) {
		if containsAny(decl, errs) {
			p.drop(decl)
			dropped = true
		}
	})
	return dropped
}

// drop removes the body of a function, and records the identifiers that it used.
func (p *Package) drop(decl *ast.FuncDecl) {
	p.Broken[decl] = true
	if decl.Body != nil {
		ast.Inspect(decl.Body, func(n ast.Node) bool {
			if id, ok := n.(*ast.Ident); ok {
				p.Dropped[id.Name] = true
			}
			return true
		})
	}
	decl.Body = nil
}

// dropIllTyped drops the functions and package-level values in which some
// expression has no type, and returns the first such positionPrefix. Not all of those
// are reported as errors.
func dropIllTyped(p *Package, errs []token.Pos) (first token.Pos) {
	finder := invalidFinder{p.Info, map[types.Type]bool{}}
	note := func(pos token.Pos) {
		if !first.IsValid() || pos < first {
			first = pos
		}
	}
	eachFunc(p, func(decl *ast.FuncDecl) {
		if pos := finder.find(decl); pos.IsValid() {
			note(pos)
			p.drop(decl)
		}
	})
	kept := p.Info.InitOrder[:0]
	for _, init := range p.Info.InitOrder {
		pos := finder.find(init.Rhs)
		switch {
		case pos.IsValid():
			note(pos)
		case slices.ContainsFunc(init.Lhs, func(v *types.Var) bool { return finder.object(v) }):
			note(init.Rhs.Pos())
		case !containsAny(init.Rhs, errs):
			kept = append(kept, init)
		}
	}
	p.Info.InitOrder = kept
	return first
}

func eachFunc(p *Package, do func(*ast.FuncDecl)) {
	for _, f := range p.Files {
		for _, decl := range f.Decls {
			if decl, ok := decl.(*ast.FuncDecl); ok {
				do(decl)
			}
		}
	}
}

func containsAny(n ast.Node, positions []token.Pos) bool {
	return slices.ContainsFunc(positions, func(pos token.Pos) bool { return n.Pos() <= pos && pos <= n.End() })
}
