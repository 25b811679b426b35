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
	// Target reports whether findings are reported for the package. Own reports whether
	// it belongs to the module being analyzed.
	Target, Own bool
	// Generated is the set of generated files.
	Generated map[string]bool
	// Dropped is the set of identifiers used by code that the loader had to discard.
	Dropped map[string]bool
}

// A Lowerer translates SSA functions to the IR on demand: linking enqueues further
// functions as it discovers them.
type Lowerer struct {
	Catalog *catalog.Catalog
	Classes *ssax.Classifier
	fset    *token.FileSet
	SSA     *ssa.Program
	Units   []*Unit

	calls        map[token.Pos]*ast.CallExpr // by left parenthesis, or by defer or go
	sends        map[token.Pos]*ast.SendStmt // by arrow
	autoAckCalls map[token.Pos]bool          // calls that an option for acks decides, by left parenthesis
	queue        []*ssa.Function
	seen         map[*ssa.Function]bool
	Ifaces       map[string]IfaceMethod
	inits        map[*ssa.Global][]ssa.Value
	// funcAnnotations holds the annotations on how a function is invoked, by the
	// position of its name.
	funcAnnotations map[token.Pos][]directive.Directive
	// CalleeAnnotations holds the effect annotations of functions, methods and fields,
	// by key.
	CalleeAnnotations map[string][]directive.Directive
	// clientMethods caches the catalog entries of interface methods that mirror a
	// client method.
	clientMethods map[*types.Func]*catalog.Entry
	// modelMethods caches the entries synthesized for sqlboiler methods.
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
		Catalog:           cat,
		Classes:           ssax.NewClassifier(cat),
		fset:              fset,
		Units:             units,
		calls:             map[token.Pos]*ast.CallExpr{},
		sends:             map[token.Pos]*ast.SendStmt{},
		autoAckCalls:      map[token.Pos]bool{},
		seen:              map[*ssa.Function]bool{},
		Ifaces:            map[string]IfaceMethod{},
		inits:             map[*ssa.Global][]ssa.Value{},
		funcAnnotations:   map[token.Pos][]directive.Directive{},
		CalleeAnnotations: map[string][]directive.Directive{},
		clientMethods:     map[*types.Func]*catalog.Entry{},
		modelMethods:      map[*types.Func]*catalog.Entry{},
		out:               ir.NewProgram(),
	}
	p.out.Catalog = cat
	p.out.Whole = all != nil
	p.out.OutboxFuncs = configuredOutboxWriters(cat)
	p.out.OutboxConfigured = len(cat.Outbox().Tables)+len(cat.Outbox().Functions) > 0
	skip := map[*Unit]bool{}
	for bad, msg := p.create(all, skip); bad != nil; bad, msg = p.create(all, skip) {
		skip[bad] = true
		p.out.Failures = append(p.out.Failures, ir.Failure{Package: bad.Path, Message: msg})
	}
	for _, u := range units {
		p.indexSyntax(u)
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
	p.findEnvelopes()
	p.enqueueAll()
	p.Drain()
}

type IfaceMethod struct {
	Typ    types.Type
	Method *types.Func
}

// Enqueue schedules fn for lowering, unless it has no body or is already scheduled.
func (p *Lowerer) Enqueue(fn *ssa.Function) {
	if fn == nil || p.seen[fn] || len(fn.Blocks) == 0 {
		return
	}
	p.seen[fn] = true
	p.queue = append(p.queue, fn)
}

// Drain lowers the scheduled functions and those that they refer to.
func (p *Lowerer) Drain() {
	for len(p.queue) > 0 {
		fn := p.queue[0]
		p.queue = p.queue[1:]
		p.observer.Scan(fn)
		f := p.function(fn)
		p.out.Add(f)
	}
}

// indexSyntax records the information about u that SSA does not retain: call
// syntax, annotations and DDL literals.
func (p *Lowerer) indexSyntax(u *Unit) {
	p.readAnnotations(u)
	for _, f := range u.Files {
		ast.Inspect(f, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.BasicLit:
				p.recordDDL(n)
			case *ast.IfStmt:
				p.recordAutoAckCalls(n)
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

// recordDDL records l if it creates or alters a table or unique index.
func (p *Lowerer) recordDDL(l *ast.BasicLit) {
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

// position returns the source range of the call, statement or function at pos. A
// call in a multi-line chain starts at its own method name.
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

// calleeText returns the source text of the callee, shortened to its last two
// names.
func (p *Lowerer) calleeText(pos token.Pos, c *ssa.CallCommon) string {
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

// sendText describes the send statement at pos.
func (p *Lowerer) sendText(pos token.Pos) string {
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

// RecordInterfaceCall records that method m is called through interface t and
// returns the name of t.
func (p *Lowerer) RecordInterfaceCall(t types.Type, m *types.Func) string {
	key := types.TypeString(types.Unalias(t), nil)
	if _, ok := p.Ifaces[key+"."+m.Name()]; !ok {
		p.Ifaces[key+"."+m.Name()] = IfaceMethod{t, m}
	}
	return key
}

// initializer returns the value that package initialization assigns to g, or nil
// unless there is exactly one.
func (p *Lowerer) initializer(g *ssa.Global) ssa.Value {
	if vs := p.inits[g]; len(vs) == 1 {
		return vs[0]
	}
	return nil
}

// driverMethod returns the catalog entry for a method of the driver type with the
// given qualified name, or nil.
func (p *Lowerer) driverMethod(as, method string) *catalog.Entry {
	i := strings.LastIndexByte(as, '.')
	if e, ok := p.Catalog.Function(catalog.Symbol{Package: as[:i], Type: as[i+1:], Name: method}); ok {
		return &e
	}
	return nil
}

// enqueueAll schedules every function of the units, in source order.
func (p *Lowerer) enqueueAll() {
	for _, u := range p.Units {
		pkg := p.SSA.Package(u.Types)
		if pkg == nil {
			continue
		}
		p.collectInits(pkg)
		for _, fn := range p.DeclaredIn(pkg) {
			for _, f := range WithClosures(fn) {
				p.Enqueue(f)
			}
		}
	}
}

// DeclaredIn returns the functions and methods that pkg declares, in source order.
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
		return ssax.FuncSymbol(fns[i]) < ssax.FuncSymbol(fns[j])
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

// IsAnalyzed reports whether pkg is one of the units.
func (p *Lowerer) IsAnalyzed(pkg *types.Package) bool {
	for _, u := range p.Units {
		if u.Types == pkg {
			return true
		}
	}
	return false
}

// isRecord reports whether t is a struct declared in the analyzed code, or a
// pointer to or slice of one.
func (p *Lowerer) isRecord(t types.Type) bool {
	n := ssax.NamedOf(t)
	if n == nil || n.Obj().Pkg() == nil || !p.IsAnalyzed(n.Obj().Pkg()) {
		return false
	}
	_, ok := n.Underlying().(*types.Struct)
	return ok
}

// maxSchemaFile is the size limit of a DDL string in Go code.
const maxSchemaFile = 1 << 20
