package lower

import (
	"cmp"
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/front/compile"
	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/libraries"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/directive"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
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
	// Sibling reports whether it is in a module of the same project that the patterns do not name.
	// Shared reports whether such a module is read as part of the one being analyzed.
	Sibling, Shared bool
	// Generated is the set of generated files.
	Generated map[string]bool
	// Dropped is the set of identifiers used by code that the loader had to discard.
	Dropped map[string]bool
	// Broken holds the functions whose bodies it discarded.
	Broken map[*ast.FuncDecl]bool
}

// A Lowerer translates SSA functions to the IR on demand: linking enqueues further
// functions as it discovers them. It is not safe for concurrent use.
type Lowerer struct {
	Catalog     *catalog.Catalog
	SSA         *ssa.Program
	Units       []*Unit
	Annotations *Annotations
	// Libraries describes the dependencies that no catalog file lists. It may be nil.
	Libraries *libraries.Index
	// Ifaces holds the interface methods called so far, keyed by "interface.method".
	Ifaces map[string]ssax.IfaceMethod
	// ImportsImplement reports whether an import, or another module, may implement an interface.
	// It is nil if the whole module is analyzed.
	ImportsImplement func(types.Type) bool
	// Omitted holds the functions on which a later stage has panicked. They get empty bodies.
	Omitted crash.Omissions

	programIndex
	abstract *abstractIndex
	declared []*ssa.Function
	queue    []*ssa.Function
	siblings map[string]bool // see Unit.Sibling
	seen     map[*ssa.Function]bool
	queues   memo.Map[*types.Package, bool] // cache of isUnknownQueue
	observer Observer
	// besideOtherStore caches findBesideOtherStore.
	besideOtherStore func() map[string]bool
	out              *ir.Program
	// jobTypes caches isJob.
	jobTypes memo.Map[types.Type, bool]
}

// A programIndex answers the questions that do not depend on the function being
// lowered. Apart from its caches, it does not change while bodies are built.
type programIndex struct {
	syntax      *syntaxIndex
	annotations *Annotations
	entries     *entryResolver
	types       *typeInfo
	inits       globalInits
	symbols     memo.Map[*ssa.Function, string]
	// interfaceNames caches interfaceName.
	interfaceNames memo.Map[types.Type, string]
	// plainValues holds one Value for each constant and untraced type.
	plainValues memo.Map[plainValue, *ir.Value]
	defs        *defs.Index
	wiring      *wiring
	compiler    *compile.Compiler
	statements  *statementIndex
	fedChannels []*ssa.MakeChan // see findFedChannels
}

// symbolOf is [ssax.FuncSymbol].
func (ix *programIndex) symbolOf(fn *ssa.Function) string {
	return memo.Get(&ix.symbols, fn, ssax.FuncSymbol)
}

// An Observer collects facts from the SSA form while it is being lowered.
type Observer interface {
	// Scan is called for each function just before it is lowered.
	Scan(fn *ssa.Function)
	// Register is called with the values that a call passes to a library as
	// message handlers. The key identifies the call.
	Register(key string, values ...ssa.Value)
	// Assign is called with the functions that a library runs for the call that key identifies.
	Assign(key string, values ...ssa.Value)
	// CallValue is called with each function value that is called, and its translation.
	CallValue(v ssa.Value, lowered *ir.Value)
	// ShareBinary reports whether two packages may be linked into one executable.
	ShareBinary(a, b *types.Package) bool
}

// New builds the SSA form of units and returns a Lowerer for it. The map all
// holds every loaded package, with or without function bodies; it is nil when
// a driver analyzes one package at a time.
//
// A unit on which the SSA builder panics is left out and recorded in the
// program's Failures. Building then starts over, because a panic leaves the
// SSA program unusable.
func New(fset *token.FileSet, units []*Unit, all map[string]*types.Package, cat *catalog.Catalog) *Lowerer {
	cat = cat.WithRowTypes(rowTypes(units))
	out := ir.NewProgram()
	syntax := newSyntaxIndex(fset, out.Files)
	p := &Lowerer{
		Catalog:     cat,
		Units:       units,
		Annotations: newAnnotations(syntax, cat),
		Ifaces:      map[string]ssax.IfaceMethod{},
		programIndex: programIndex{
			syntax:  syntax,
			entries: &entryResolver{cat: cat, byText: map[*ssa.CallCommon]*catalog.Entry{}},
			types:   newTypeInfo(cat, units),
			inits:   globalInits{},
		},
		seen:     map[*ssa.Function]bool{},
		siblings: map[string]bool{},
		out:      out,
	}
	p.statements, p.entries.analyzed = p.newStatementIndex(), p.types.analyzed
	p.annotations, p.entries.annotations = p.Annotations, p.Annotations
	p.besideOtherStore = sync.OnceValue(p.findBesideOtherStore)
	p.wiring = &wiring{p.Annotations, map[*ssa.CallCommon]*ssa.CallCommon{}}
	p.entries.unknownReceive, p.types.isUnknownMessage = p.unknownReceive, p.isUnknownMessage
	p.abstract, p.entries.shapeOf = newAbstractIndex(p), p.shapeOf
	p.entries.mirroredSubscription = p.mirroredSubscription
	p.compiler = &compile.Compiler{Inits: p.inits, Analyzed: p.types.analyzed}
	p.out.Catalog = cat
	p.out.Whole = all != nil
	p.out.OutboxFuncs = configuredOutboxWriters(cat)
	skip := map[*Unit]bool{}
	for bad, msg := p.create(all, skip); bad != nil; bad, msg = p.create(all, skip) {
		skip[bad] = true
		p.failUnit(bad, msg)
	}
	for _, u := range units {
		p.inUnit(u, p.indexSyntax)
		p.inUnit(u, p.recordBroken)
		if u.Target {
			p.out.Targets[u.Path] = true
		}
		if u.Target || u.Own {
			p.out.Own[u.Path] = true
			p.recordDrivers(u.Types)
		}
		if u.Shared {
			p.out.Shared[u.Path] = true
		}
		p.siblings[u.Path] = u.Sibling
		maps.Copy(p.out.Generated, u.Generated)
	}
	p.declared = p.findDeclared()
	p.out.Failures = append(p.out.Failures, p.Annotations.failures...)
	if p.out.Whole { // another package may set the ID, or register a client
		p.findUnsetIDs()
		p.out.Outboxes = generatedOutboxes(units, p.Annotations.wiredOutboxes())
	}
	return p
}

// Program returns the program that lw builds.
func (lw *Lowerer) Program() *ir.Program { return lw.out }

// Run lowers the functions declared in the units and all that they reach
// statically. The observer also sees functions enqueued after Run returns.
func (lw *Lowerer) Run(o Observer) {
	lw.observer = o
	for _, fn := range lw.declared {
		if !lw.out.Whole && lw.InTest(fn.Pos()) { // per-package drivers supply the tests too
			lw.seen[fn] = true
		}
	}
	lw.findEnvelopes()
	for _, fn := range lw.declared {
		lw.inits.collect(fn)
		lw.Enqueue(fn)
	}
	lw.defs = defs.NewIndex(lw.queue, lw.types.analyzed, func(c *ssa.CallCommon) bool { return lw.entries.of(c) != nil || lw.entries.mirroredPublish(c) != nil }, o.ShareBinary, lw.IsTestDouble)
	for _, fn := range lw.queue {
		lw.inFunc(fn, lw.indexStatements)
		lw.inFunc(fn, lw.findFedChannels)
		if lw.out.Whole { // otherwise an importer may assign another function
			lw.inFunc(fn, lw.bindLibraryFuncs)
		}
	}
	lw.Drain()
}

// Enqueue schedules fn for lowering, unless it has no body or is already scheduled.
func (lw *Lowerer) Enqueue(fn *ssa.Function) {
	if !lw.needsLowering(fn) {
		return
	}
	lw.seen[fn] = true
	if lw.wiring.role(fn) == directive.RoleClient || lw.wiring.role(fn.Parent()) == directive.RoleClient {
		return // its calls are lowered as calls of the client
	}
	if fn.Parent() != nil && lw.Annotations.isDescribedByStatements(ssax.Outermost(fn)) {
		return
	}
	lw.wiring.unwrap(fn)
	lw.queue = append(lw.queue, fn)
}

func (lw *Lowerer) needsLowering(fn *ssa.Function) bool {
	return fn != nil && !lw.seen[fn] && len(fn.Blocks) > 0 && unitFunc(fn) == nil
}

// indexSyntax records the information about u that SSA does not retain: call
// syntax, annotations and DDL literals.
func (lw *Lowerer) indexSyntax(u *Unit) {
	lw.Annotations.read(u)
	inMigration := lw.recordMigrations(u)
	for _, f := range u.Files {
		lw.recordEntTables(u.Info, f)
		ast.Inspect(f, func(n ast.Node) bool {
			if lit, ok := n.(*ast.BasicLit); ok && !inMigration[lit] {
				lw.recordDDL(lit)
				if catalog.EnablesFoundRows(lit.Value) {
					lw.out.FoundRows[u.Types.Path()] = true
				}
			}
			lw.syntax.add(n)
			return true
		})
	}
}

// recordBroken adds the functions of u that have type errors to the program's Broken.
func (lw *Lowerer) recordBroken(u *Unit) {
	for decl := range u.Broken {
		if obj, ok := u.Info.Defs[decl.Name].(*types.Func); ok && lw.SSA.FuncValue(obj) != nil {
			lw.out.Broken[ssax.FuncSymbol(lw.SSA.FuncValue(obj))] = true
		}
	}
}

// recordDDL records l if it creates or alters a table, or something that a table uses.
func (lw *Lowerer) recordDDL(l *ast.BasicLit) {
	if l.Kind != token.STRING || len(l.Value) < len("create table a") {
		return
	}
	if !strings.Contains(l.Value, " ") { // as in most literals
		return
	}
	if !sqltext.MayDefineSchema(l.Value) {
		return
	}
	if text, err := strconv.Unquote(l.Value); err == nil && !lw.out.Limits.Exceeds(limit.DDLBytes, len(l.Value), "") {
		lw.out.DDL = append(lw.out.DDL, text)
	}
}

// RecordInterfaceCall records that method m is called through interface t and
// returns the name of t.
func (lw *Lowerer) RecordInterfaceCall(t types.Type, m *types.Func) string {
	name := interfaceName(t)
	lw.addInterfaceMethod(name, t, m)
	return name
}

func interfaceName(t types.Type) string { return types.TypeString(types.Unalias(t), nil) }

func (lw *Lowerer) addInterfaceMethod(name string, t types.Type, m *types.Func) {
	key := name + "." + m.Name()
	if _, ok := lw.Ifaces[key]; !ok {
		lw.Ifaces[key] = ssax.IfaceMethod{Typ: t, Method: m}
	}
}

// AllDeclared returns the functions of the units with their function literals, in source order.
func (lw *Lowerer) AllDeclared() []*ssa.Function { return lw.declared }

func (lw *Lowerer) findDeclared() (fns []*ssa.Function) {
	for _, u := range lw.Units {
		if pkg := lw.SSA.Package(u.Types); pkg != nil {
			for _, fn := range lw.declaredIn(pkg) {
				fns = append(fns, withClosures(fn)...)
			}
		}
	}
	return fns
}

// DeclaredTypes returns the package-level types of the units, except interfaces.
func (lw *Lowerer) DeclaredTypes() (list []*types.Named) {
	for _, u := range lw.Units {
		for _, name := range u.Types.Scope().Names() {
			obj := u.Types.Scope().Lookup(name)
			if n, ok := obj.Type().(*types.Named); ok && n.Obj() == obj && !types.IsInterface(n) {
				list = append(list, n)
			}
		}
	}
	return list
}

// declaredIn returns the functions and methods that pkg declares, in source order.
func (lw *Lowerer) declaredIn(pkg *ssa.Package) []*ssa.Function {
	var fns []*ssa.Function
	for _, m := range pkg.Members {
		switch m := m.(type) {
		case *ssa.Function:
			fns = append(fns, m)
		case *ssa.Type:
			fns = append(fns, lw.methods(m.Type())...)
		}
	}
	slices.SortFunc(fns, func(a, b *ssa.Function) int {
		if a.Pos() != b.Pos() {
			return cmp.Compare(a.Pos(), b.Pos())
		}
		return strings.Compare(ssax.FuncSymbol(a), ssax.FuncSymbol(b))
	})
	return fns
}

func (lw *Lowerer) methods(t types.Type) []*ssa.Function {
	n, ok := types.Unalias(t).(*types.Named)
	if !ok {
		return nil
	}
	var out []*ssa.Function
	for m := range n.Methods() {
		if fn := lw.SSA.FuncValue(m); fn != nil {
			out = append(out, fn)
		}
	}
	return out
}

// SoleFunc returns the only function that v can be in any call of its function, or nil.
func (lw *Lowerer) SoleFunc(v ssa.Value) *ssa.Function {
	return lw.defs.NewTracer(func() {}).SoleFunc(defs.InAnyCall(v))
}

// SymbolOf is like [ssax.FuncSymbol], but caches its result.
func (lw *Lowerer) SymbolOf(fn *ssa.Function) string { return lw.symbolOf(fn) }

// IsAnalyzed reports whether pkg is one of the units.
func (lw *Lowerer) IsAnalyzed(pkg *types.Package) bool { return lw.types.analyzed[pkg] }

// ClassOf returns the catalog class of t, or "" if it has none.
func (lw *Lowerer) ClassOf(t types.Type) catalog.Class { return lw.types.Of(t) }

// InTest reports whether pos is in a test file.
func (lw *Lowerer) InTest(pos token.Pos) bool { return lw.syntax.inTest(pos) }

// Release frees the SSA form and its indexes. Nothing can be lowered afterwards.
func (lw *Lowerer) Release() {
	lw.SSA, lw.queue, lw.seen, lw.observer, lw.Libraries = nil, nil, nil, nil, nil
	lw.abstract, lw.declared = nil, nil
	*lw.syntax = syntaxIndex{fset: lw.syntax.fset}
	lw.programIndex = programIndex{syntax: lw.syntax}
}
