package lower

import (
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"path/filepath"
	"sort"
	"strconv"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/directive"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// Unit is one type-checked package with its syntax.
type Unit struct {
	Path  string
	Files []*ast.File
	Types *types.Package
	Info  *types.Info
	// Target: findings are wanted here. Own: it is of the module that is linted.
	Target, Own bool
	// Generated are the files that a tool wrote.
	Generated map[string]bool
	// Dropped are the names that code says which could not be read.
	Dropped map[string]bool
}

// packageBuilder makes the graphs of all functions that the units reach.
type Lowerer struct {
	Catalog *catalog.Catalog
	Classes *ssax.Classes
	fset    *token.FileSet
	SSA     *ssa.Program
	Units   []*Unit

	calls  map[token.Pos]*ast.CallExpr // by left parenthesis, or by defer or go
	sends  map[token.Pos]*ast.SendStmt // by arrow
	opted  map[token.Pos]bool          // calls that an option for acks decides, by left parenthesis
	queue  []*ssa.Function
	seen   map[*ssa.Function]bool
	Ifaces map[string]IfaceMethod
	inits  map[*ssa.Global][]ssa.Value
	// declared is what comments say of how functions are run, by the position of their
	// name.
	declared map[token.Pos][]directive.Directive
	// Declares is what comments say of methods, fields and functions, by their keys.
	Declares map[string][]directive.Directive
	// clientMethods remembers which methods of interfaces stand for a client's.
	clientMethods map[*types.Func]*catalog.Entry
	// modelMethods remembers which methods are generated ones that write a model.
	modelMethods map[*types.Func]*catalog.Entry
	// Members lists the module's interface methods and fields that can be annotated.
	Members  []Member
	observer Observer
	out      *ir.Program
}

// An Observer collects facts from the SSA form while it is being lowered.
type Observer interface {
	// Scan is called for each function just before it is lowered.
	Scan(fn *ssa.Function)
	// Register is called with the values that a call passes to a library as
	// message handlers. The key identifies the call.
	Register(key string, values ...ssa.Value)
}

// A Member is an interface method, or a field of function or interface type.
type Member struct {
	// Key is the import path, type and name joined by dots; Name omits the path.
	Key, Name, Package string
	Pos                ir.Position
	// Annotations are the //deliverylint: comments on the member.
	Annotations []directive.Directive
}

// New builds the SSA form of units and returns a Lowerer for it. The map all
// holds every loaded package, with or without function bodies; it is nil when
// a driver analyzes one package at a time.
//
// A unit on which the SSA builder panics is left out and recorded in the
// program's Failures. Building then starts over, because a panic leaves the
// SSA program unusable.
func New(fset *token.FileSet, units []*Unit, all map[string]*types.Package, cat *catalog.Catalog) *Lowerer {
	p := &Lowerer{
		Catalog:       cat,
		Classes:       ssax.NewClasses(cat),
		fset:          fset,
		Units:         units,
		calls:         map[token.Pos]*ast.CallExpr{},
		sends:         map[token.Pos]*ast.SendStmt{},
		opted:         map[token.Pos]bool{},
		seen:          map[*ssa.Function]bool{},
		Ifaces:        map[string]IfaceMethod{},
		inits:         map[*ssa.Global][]ssa.Value{},
		declared:      map[token.Pos][]directive.Directive{},
		Declares:      map[string][]directive.Directive{},
		clientMethods: map[*types.Func]*catalog.Entry{},
		modelMethods:  map[*types.Func]*catalog.Entry{},
		out:           ir.NewProgram(),
	}
	p.out.Catalog = cat
	p.out.Whole = all != nil
	p.out.OutboxFuncs = storesOf(cat)
	p.out.OutboxConfigured = len(cat.Outbox().Tables)+len(cat.Outbox().Functions) > 0
	skip := map[*Unit]bool{}
	for bad, msg := p.create(all, skip); bad != nil; bad, msg = p.create(all, skip) {
		skip[bad] = true
		p.out.Failures = append(p.out.Failures, ir.Failure{Package: bad.Path, Message: msg})
	}
	for _, u := range units {
		p.indexCalls(u)
		if u.Target {
			p.out.Targets[u.Path] = true
		}
		if u.Target || u.Own {
			p.out.Own[u.Path] = true
		}
		maps.Copy(p.out.Generated, u.Generated)
	}
	return p
}

// Program returns the program that p builds.
func (p *Lowerer) Program() *ir.Program { return p.out }

// Run lowers the functions declared in the units and all that they reach
// statically. The observer also sees functions enqueued after Run returns.
func (p *Lowerer) Run(o Observer) {
	p.observer = o
	if !p.out.Whole {
		p.passOverTests()
	}
	p.findCarriers()
	p.roots()
	p.Drain()
}

type IfaceMethod struct {
	Typ    types.Type
	Method *types.Func
}

func (p *Lowerer) Enqueue(fn *ssa.Function) {
	if fn == nil || p.seen[fn] || len(fn.Blocks) == 0 {
		return
	}
	p.seen[fn] = true
	p.queue = append(p.queue, fn)
}

// Drain builds graphs until nothing new is reached.
func (p *Lowerer) Drain() {
	for len(p.queue) > 0 {
		fn := p.queue[0]
		p.queue = p.queue[1:]
		p.observer.Scan(fn)
		f := p.function(fn)
		p.out.Add(f)
	}
}

// indexCalls finds the call expression of a left parenthesis.
func (p *Lowerer) indexCalls(u *Unit) {
	p.readDirectives(u)
	for _, f := range u.Files {
		ast.Inspect(f, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.BasicLit:
				p.keepDDL(n)
			case *ast.IfStmt:
				p.keepOpted(n)
			case *ast.CallExpr:
				p.calls[n.Lparen] = n
			case *ast.DeferStmt:
				p.calls[n.Defer] = n.Call
			case *ast.GoStmt:
				p.calls[n.Go] = n.Call
			case *ast.SendStmt:
				p.sends[n.Arrow] = n
			}
			return true
		})
	}
}

// keepDDL keeps a text that creates tables or indexes.
func (p *Lowerer) keepDDL(l *ast.BasicLit) {
	if l.Kind != token.STRING || len(l.Value) < len("create table a") || len(l.Value) > maxSchemaFile {
		return
	}
	upper := strings.ToUpper(l.Value)
	if !strings.Contains(upper, "CREATE TABLE") && !strings.Contains(upper, "UNIQUE INDEX") && !strings.Contains(upper, "ALTER TABLE") {
		return
	}
	if text, err := strconv.Unquote(l.Value); err == nil {
		p.out.DDL = append(p.out.DDL, text)
	}
}

// position is where a call, statement or function stands. A call that is
// chained over several lines stands where its own method name does.
func (p *Lowerer) position(pos token.Pos) ir.Position {
	if !pos.IsValid() {
		return ir.Position{}
	}
	start, end := pos, pos
	if c := p.calls[pos]; c != nil {
		start, end = c.Pos(), c.End()
		if s, ok := c.Fun.(*ast.SelectorExpr); ok && p.fset.Position(start).Line != p.fset.Position(s.Sel.Pos()).Line {
			start = s.Sel.Pos()
		}
	}
	a, z := p.fset.Position(start), p.fset.Position(end)
	return ir.Position{File: filepath.ToSlash(a.Filename), Line: a.Line, Col: a.Column, EndLine: z.Line, EndCol: z.Column}
}

// text is the callee as written, at most two names long.
func (p *Lowerer) text(pos token.Pos, c *ssa.CallCommon) string {
	if e := p.calls[pos]; e != nil {
		if s := exprText(e.Fun); s != "" {
			return s
		}
	}
	if c.IsInvoke() {
		return c.Method.Name()
	}
	if fn := c.StaticCallee(); fn != nil {
		return strings.TrimSuffix(fn.Name(), "$bound")
	}
	return "func"
}

// sent is what a send does, as written.
func (p *Lowerer) sent(pos token.Pos) string {
	if s := p.sends[pos]; s != nil {
		if text := exprText(s.Chan); text != "" {
			return "send on " + text
		}
	}
	return "send on a channel"
}

func exprText(e ast.Expr) string {
	switch x := ast.Unparen(e).(type) {
	case *ast.Ident:
		return x.Name
	case *ast.SelectorExpr:
		switch base := ast.Unparen(x.X).(type) {
		case *ast.Ident:
			return base.Name + "." + x.Sel.Name
		case *ast.SelectorExpr:
			return base.Sel.Name + "." + x.Sel.Name
		}
		return x.Sel.Name
	case *ast.IndexExpr:
		return exprText(x.X)
	case *ast.IndexListExpr:
		return exprText(x.X)
	case *ast.FuncLit:
		return "func"
	}
	return ""
}

// Iface names an interface method for linking and remembers it.
func (p *Lowerer) Iface(t types.Type, m *types.Func) string {
	key := types.TypeString(types.Unalias(t), nil)
	if _, ok := p.Ifaces[key+"."+m.Name()]; !ok {
		p.Ifaces[key+"."+m.Name()] = IfaceMethod{t, m}
	}
	return key
}

// initial is the value that a variable of the package is set to, if only once.
func (p *Lowerer) initial(g *ssa.Global) ssa.Value {
	if vs := p.inits[g]; len(vs) == 1 {
		return vs[0]
	}
	return nil
}

// driverMethod is the catalog entry of a driver's method under another name of
// the receiver.
func (p *Lowerer) driverMethod(as, method string) *catalog.Entry {
	i := strings.LastIndexByte(as, '.')
	if e, ok := p.Catalog.Function(catalog.Symbol{Package: as[:i], Type: as[i+1:], Name: method}); ok {
		return &e
	}
	return nil
}

// roots queues every function of the units, in source order.
func (p *Lowerer) roots() {
	for _, u := range p.Units {
		pkg := p.SSA.Package(u.Types)
		if pkg == nil {
			continue
		}
		p.collectInits(pkg)
		for _, fn := range p.DeclaredIn(pkg) {
			for _, f := range WithLiterals(fn) {
				p.Enqueue(f)
			}
		}
	}
}

// DeclaredIn are the functions and methods that a package declares, in source order.
func (p *Lowerer) DeclaredIn(pkg *ssa.Package) []*ssa.Function {
	var fns []*ssa.Function
	for _, m := range pkg.Members {
		switch m := m.(type) {
		case *ssa.Function:
			fns = append(fns, m)
		case *ssa.Type:
			fns = append(fns, p.methods(m.Type())...)
		}
	}
	sort.Slice(fns, func(i, j int) bool {
		if fns[i].Pos() != fns[j].Pos() {
			return fns[i].Pos() < fns[j].Pos()
		}
		return ssax.SymbolOf(fns[i]) < ssax.SymbolOf(fns[j])
	})
	return fns
}

func (p *Lowerer) methods(t types.Type) []*ssa.Function {
	n, ok := types.Unalias(t).(*types.Named)
	if !ok {
		return nil
	}
	var out []*ssa.Function
	for m := range n.Methods() {
		if fn := p.SSA.FuncValue(m); fn != nil {
			out = append(out, fn)
		}
	}
	return out
}

func (p *Lowerer) collectInits(pkg *ssa.Package) {
	fn := pkg.Func("init")
	if fn == nil {
		return
	}
	for _, block := range fn.Blocks {
		for _, instr := range block.Instrs {
			if s, ok := instr.(*ssa.Store); ok {
				if g, ok := s.Addr.(*ssa.Global); ok {
					p.inits[g] = append(p.inits[g], s.Val)
				}
			}
		}
	}
}

func (p *Lowerer) Own(pkg *types.Package) bool {
	for _, u := range p.Units {
		if u.Types == pkg {
			return true
		}
	}
	return false
}

// isRecord reports whether a type is a struct of the program's own, or a pointer or a
// list of it.
func (p *Lowerer) isRecord(t types.Type) bool {
	n := ssax.NamedOf(t)
	if n == nil || n.Obj().Pkg() == nil || !p.Own(n.Obj().Pkg()) {
		return false
	}
	_, ok := n.Underlying().(*types.Struct)
	return ok
}

// maxSchemaFile is the size limit of a DDL string in Go code.
const maxSchemaFile = 1 << 20
