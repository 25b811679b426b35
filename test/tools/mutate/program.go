package main

import (
	"context"
	"go/ast"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/cache"
	"github.com/deliverylint/deliverylint/internal/front/load"
)

// A program is the typed syntax of a service, with a rough call graph.
type program struct {
	clone      clone
	loaded     *load.Result
	sources    contents
	sqlFiles   []string
	functions  []*function
	named      map[string][]*function
	literals   map[*ast.FuncLit]*function
	calls      map[*ast.CallExpr]*call
	values     map[types.Object][]ast.Expr // what is assigned to each variable and constant
	uses       map[types.Object][]*ast.Ident
	objects    map[*ast.Ident]types.Object
	candidates []candidate
}

// A function is a declared function or a literal.
type function struct {
	*program
	pkg       *load.Package
	file      *ast.File
	decl      *ast.FuncDecl // for a literal, the declaration around it
	literal   *ast.FuncLit  // or nil
	outer     *function     // nil unless it is a literal
	body      *ast.BlockStmt
	signature *types.Signature
	ownCalls  []*call // without those in literals
	callers   []*function
	passedTo  *call // a call that has the function as an argument
	isValue   bool  // whether it is used other than by a call
	effects   effects
	roles
}

// A call is a call expression and its possible targets in the program.
type call struct {
	*ast.CallExpr
	in      *function
	callees []*function // including the literals among its arguments
	direct  effects     // if it calls a library
}

var testDouble = regexp.MustCompile(`(?i)mock|fake|memory|inmem|testutil|(^|/)(tests?|e2e|examples?|scripts)/`)

func loadProgram(c clone, cacheDir string) (*program, error) {
	summaries := cache.Open(cacheDir)
	defer summaries.Close()
	cmd := c.Command("go")
	loaded, err := load.Load(context.Background(), load.Config{Dir: cmd.Dir, Env: cmd.Env, Patterns: []string{"./..."}, Cache: summaries})
	if err != nil {
		return nil, err
	}
	p := &program{
		clone: c, loaded: loaded, sources: contents{},
		named:    map[string][]*function{},
		literals: map[*ast.FuncLit]*function{},
		calls:    map[*ast.CallExpr]*call{},
		values:   map[types.Object][]ast.Expr{},
		uses:     map[types.Object][]*ast.Ident{},
		objects:  map[*ast.Ident]types.Object{},
	}
	for _, pkg := range filter(loaded.Packages, func(pkg *load.Package) bool { return pkg.Target }) {
		for _, file := range pkg.Files {
			name := p.span(file).File
			if p.sources[name], err = c.read(name); err != nil {
				return nil, err
			}
			p.indexNames(pkg.Info, file)
			if !testDouble.MatchString(name) && !(ast.IsGenerated(file) && p.isEnt(pkg.Path)) {
				p.addFunctions(pkg, file)
			}
		}
	}
	p.link()
	p.propagateEffects()
	p.assignRoles()
	return p, p.readSQLFiles()
}

func (p *program) readSQLFiles() error {
	names, err := git(p.clone.Checkout, "ls-files", "-z", "*.sql")
	p.sqlFiles = strings.FieldsFunc(names, func(r rune) bool { return r == 0 })
	for _, name := range p.sqlFiles {
		p.sources[name], _ = p.clone.read(name) // a dangling link declares no key
	}
	return err
}

func (p *program) indexNames(info *types.Info, file *ast.File) {
	assign := func(name ast.Expr, i int, values []ast.Expr) {
		if id, ok := name.(*ast.Ident); ok && len(values) > 0 && info.ObjectOf(id) != nil {
			p.values[info.ObjectOf(id)] = append(p.values[info.ObjectOf(id)], values[min(i, len(values)-1)])
		}
	}
	for n := range ast.Preorder(file) {
		switch n := n.(type) {
		case *ast.Ident:
			p.objects[n] = info.ObjectOf(n)
			if obj := info.Uses[n]; obj != nil {
				p.uses[obj] = append(p.uses[obj], n)
			}
		case *ast.AssignStmt:
			for i, name := range n.Lhs {
				assign(name, i, n.Rhs)
			}
		case *ast.ValueSpec:
			for i, name := range n.Names {
				assign(name, i, n.Values)
			}
		}
	}
}

func (p *program) addFunctions(pkg *load.Package, file *ast.File) {
	for _, decl := range file.Decls {
		if decl, ok := decl.(*ast.FuncDecl); ok && decl.Body != nil && p.objects[decl.Name] != nil {
			f := &function{program: p, pkg: pkg, file: file, decl: decl, body: decl.Body, signature: p.objects[decl.Name].Type().(*types.Signature)}
			p.named[decl.Name.Name] = append(p.named[decl.Name.Name], f)
			p.add(f)
		}
	}
}

func (p *program) add(f *function) {
	p.functions = append(p.functions, f)
	for _, expr := range find[*ast.CallExpr](f.body) {
		p.calls[expr] = &call{CallExpr: expr, in: f}
		f.ownCalls = append(f.ownCalls, p.calls[expr])
	}
	for _, lit := range find[*ast.FuncLit](f.body) {
		p.literals[lit] = &function{
			program: p, pkg: f.pkg, file: f.file, decl: f.decl, literal: lit, outer: f,
			body: lit.Body, signature: f.typeOf(lit).(*types.Signature), isValue: true,
		}
		p.add(p.literals[lit])
	}
}

// link builds the call graph.
func (p *program) link() {
	called := map[*ast.Ident]bool{}
	for _, f := range p.functions {
		for _, c := range f.ownCalls {
			called[lastName(c.Fun)] = true
			c.callees, c.direct = p.resolve(c.Fun), c.libraryEffects()
			for _, arg := range c.Args {
				for _, g := range p.resolve(arg) {
					g.passedTo = c
					if g.literal != nil {
						c.callees = append(c.callees, g)
					}
				}
			}
		}
	}
	for id := range p.objects {
		if !called[id] {
			for _, g := range p.resolve(id) {
				g.isValue = g.isValue || id != g.decl.Name
			}
		}
	}
	for _, f := range p.functions {
		for _, c := range f.ownCalls {
			if c.callees == nil {
				c.callees = c.callbacks()
			}
			for _, g := range c.callees {
				if !slices.Contains(g.callers, f) {
					g.callers = append(g.callers, f)
				}
			}
		}
	}
}

// resolve returns the function that e denotes, or the implementations of an interface method.
func (p *program) resolve(e ast.Expr) []*function {
	if values := p.values[p.objects[lastName(e)]]; len(values) == 1 {
		e = values[0]
	}
	if lit, ok := e.(*ast.FuncLit); ok && p.literals[lit] != nil {
		return []*function{p.literals[lit]}
	}
	fn, ok := p.objects[lastName(e)].(*types.Func)
	if !ok {
		return nil
	}
	var targets []*function
	for _, g := range p.named[fn.Name()] {
		if p.objects[g.decl.Name] == fn.Origin() || g.implements(fn) {
			targets = append(targets, g)
		}
	}
	return targets
}

func (f *function) implements(method *types.Func) bool {
	have, want := f.signature.Recv(), method.Signature().Recv()
	if have == nil || want == nil {
		return false
	}
	iface, ok := want.Type().Underlying().(*types.Interface)
	return ok && types.Implements(types.NewPointer(deref(have.Type())), iface)
}

// callbacks returns the function values that a call of a variable may reach. Except in an inbox, it
// omits callbacks that take no data and the bodies of transactions, which would link unrelated code.
func (c *call) callbacks() []*function {
	f := c.in
	v, ok := f.objects[lastName(c.Fun)].(*types.Var)
	takesData := slices.ContainsFunc(c.Args, func(arg ast.Expr) bool { return !isContext(f.typeOf(arg)) && !isTx(f.typeOf(arg)) })
	isInbox := slices.ContainsFunc(f.ownCalls, func(c *call) bool { return c.direct == claims })
	isGeneral := !takesData || txRunnerName.MatchString(f.decl.Name.Name)
	if !ok || isGeneral && !isInbox {
		return nil
	}
	return filter(f.functions, func(g *function) bool { return g.isValue && types.Identical(g.signature, v.Type().Underlying()) })
}

// isDead reports whether nothing refers to f.
func (f *function) isDead() bool {
	if f.outer != nil {
		return f.outer.isDead()
	}
	return f.callers == nil && !f.isValue && !f.consumes && f.decl.Name.Name != "main"
}

func (p *program) between(start, end token.Pos) span {
	file := p.loaded.Fset.File(start)
	name := strings.TrimPrefix(file.Name(), p.clone.Checkout+string(filepath.Separator))
	return span{filepath.ToSlash(name), file.Offset(start), file.Offset(end)}
}

func (p *program) span(n ast.Node) span   { return p.between(n.Pos(), n.End()) }
func (p *program) textAt(s span) string   { return string(p.sources[s.File][s.Start:s.End]) }
func (p *program) text(n ast.Node) string { return p.textAt(p.span(n)) }
