package pointsto

import (
	"cmp"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"
	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/flowmap/deployment"
	"github.com/deliverylint/deliverylint/internal/front/lower"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/model"
)

// A Module holds the analysis of each program of a module. Queries extend it, so it is
// not safe for concurrent use.
type Module struct {
	prog     *model.Program
	lowerer  *lower.Lowerer
	settings *deployment.Files

	programs []*Program
	library  *Program // for the packages that no main package imports
	funcs    map[string]*ssa.Function
	lowered  map[*ssa.Function]*ir.Func
	nodes    map[ssa.CallInstruction]*ir.Node
	creators map[*types.TypeName][]*ssa.Function
	frames   map[*ir.Func][]*Frame
	work     int
	// unrelated holds the dependencies that are treated as libraries although they were read.
	unrelated map[string]bool
}

// A Program is the analysis of one executable.
type Program struct {
	// Dir is the directory of the main package, or "" if there is none.
	Dir string

	module    *Module
	packages  map[string]bool // nil for all
	globals   map[*ssa.Global]*Object
	texts     map[Text]*Object
	instances map[*types.TypeName]*instances
	labels    map[*Object][]*Set
	work      map[*ssa.Function]int
	unknown   *Object

	queue             []func()
	defaults, guesses []fallback
}

// A fallback runs if its set is empty when no other work is left.
type fallback struct {
	set *Set
	run func()
}

// instances holds the values of a named type: those that callbacks return to a library,
// and all that the program creates.
type instances struct{ provided, created *Set }

// Analyze analyzes the main packages of a module.
func Analyze(prog *model.Program, lowerer *lower.Lowerer, settings *deployment.Files) *Module {
	m := &Module{
		prog: prog, lowerer: lowerer, settings: settings, funcs: lowerer.Functions(),
		lowered:  map[*ssa.Function]*ir.Func{},
		nodes:    map[ssa.CallInstruction]*ir.Node{},
		creators: map[*types.TypeName][]*ssa.Function{},
		frames:   map[*ir.Func][]*Frame{},
	}
	m.findUnrelated()
	var mains []*ssa.Function
	for f := range prog.IR.All() {
		fn := m.funcs[f.Symbol]
		if !m.hasBody(fn) {
			continue
		}
		if f.Symbol == f.Package+".main" && fn.Pkg.Pkg.Name() == "main" {
			mains = append(mains, fn)
		}
		for instr := range ssax.AllInstrs(fn) {
			if name := createdType(instr); name != nil && m.declares(name.Type()) {
				m.creators[name] = append(m.creators[name], fn)
			}
		}
	}
	m.library = m.newProgram()
	for _, main := range mains {
		p := m.newProgram()
		p.Dir, p.packages = filepath.Dir(m.lowered[main].Pos.File), map[string]bool{}
		for pkg := range cfg.Reachable((*types.Package).Imports, main.Pkg.Pkg) {
			p.packages[pkg.Path()] = true
		}
		p.start(main)
		m.programs = append(m.programs, p)
	}
	return m
}

// findUnrelated finds the packages of organizations that provide neither the module itself
// nor any code that publishes or receives. Web frameworks are typical.
func (m *Module) findUnrelated() {
	organization := func(pkg string) string {
		parts := strings.SplitN(pkg, "/", 3)
		return strings.Join(parts[:min(len(parts), 2)], "/")
	}
	related := map[string]bool{}
	for _, f := range m.prog.IR.Funcs {
		if m.prog.IR.Own[f.Package] || !strings.Contains(f.Package, ".") || f.Any(usesBroker) {
			related[organization(f.Package)] = true
		}
	}
	m.unrelated = map[string]bool{}
	for _, f := range m.prog.IR.Funcs {
		m.unrelated[f.Package] = !related[organization(f.Package)]
	}
}

const messaging = ir.Publishes | ir.WritesOutbox | ir.Receives

func usesBroker(n *ir.Node) bool {
	return n.Entry != nil && n.Entry.Kind == catalog.Handler || n.HasEffect(func(e *ir.Effect) bool { return ir.KindOf(e)&messaging != 0 && !e.ByName })
}

func (m *Module) newProgram() *Program {
	return &Program{
		module: m, unknown: new(Object),
		globals:   map[*ssa.Global]*Object{},
		texts:     map[Text]*Object{},
		instances: map[*types.TypeName]*instances{},
		labels:    map[*Object][]*Set{},
		work:      map[*ssa.Function]int{},
	}
}

// Common returns the SSA form of the call n in f, or nil.
func (m *Module) Common(f *ir.Func, n *ir.Node) *ssa.CallCommon {
	if fn := m.funcs[f.Symbol]; fn != nil {
		for call := range ssax.Calls(fn) {
			if m.callNode(f, call) == n {
				return call.Common()
			}
		}
	}
	return nil
}

// Frames returns the frames of f that have been found so far.
func (m *Module) Frames(f *ir.Func) []*Frame { return m.frames[f] }

// Reach gives f a frame if it has none, by assuming that its outermost callers are entry
// points, as the methods of an RPC server are.
func (m *Module) Reach(f *ir.Func) { m.reach(f, map[*ir.Func]bool{}) }

func (m *Module) reach(f *ir.Func, seen map[*ir.Func]bool) {
	if f == nil || seen[f] || len(m.frames[f]) > 0 || !m.hasBody(m.funcs[f.Symbol]) {
		return
	}
	seen[f] = true
	for _, caller := range append([]string{f.Parent}, m.prog.Calls.DirectCallers(f.Symbol)...) {
		if g := m.prog.IR.Funcs[caller]; g != nil && !g.Synthetic && !m.prog.IR.Generated[g.Pos.File] {
			m.reach(g, seen)
		}
	}
	if len(m.frames[f]) == 0 {
		for _, p := range m.programsOf(m.funcs[f.Symbol]) {
			p.start(m.funcs[f.Symbol])
		}
	}
}

// programsOf returns the programs that are most likely to run fn.
func (m *Module) programsOf(fn *ssa.Function) []*Program {
	var linking, creating []*Program
	for _, p := range m.programs {
		if p.links(fn) {
			linking = append(linking, p)
			if recv := fn.Signature.Recv(); recv != nil && p.instances[typeName(recv.Type())] != nil {
				creating = append(creating, p)
			}
		}
	}
	switch {
	case len(creating) > 0:
		return creating
	case len(linking) > 0:
		return linking
	}
	return []*Program{m.library}
}

// hasBody reports whether fn can be entered. Wrappers and instances that the call graph
// did not need get an empty IR function.
func (m *Module) hasBody(fn *ssa.Function) bool {
	if fn == nil || len(fn.Blocks) == 0 {
		return false
	}
	if m.lowered[fn] == nil {
		symbol := ssax.FuncSymbol(fn)
		m.lowered[fn] = cmp.Or(m.prog.IR.Funcs[symbol], &ir.Func{Symbol: symbol, Synthetic: true})
	}
	f := m.lowered[fn]
	return !f.Uninstantiated && (!m.unrelated[f.Package] || fn.Syntax() == nil && fn.Pkg == nil)
}

func (m *Module) isMessaging(fn *ssa.Function) bool {
	return m.prog.Summary.Reach(m.lowered[fn].Symbol)&messaging != 0
}

// declares reports whether t, or the type that it points to, is not from a dependency.
func (m *Module) declares(t types.Type) bool {
	name := typeName(t)
	return name == nil || m.prog.IR.Own[name.Pkg().Path()]
}

func (m *Module) method(t types.Type, method *types.Func) *ssa.Function {
	if sel := m.lowerer.SSA.MethodSets.MethodSet(t).Lookup(method.Pkg(), method.Name()); sel != nil {
		return m.lowerer.SSA.MethodValue(sel)
	}
	return nil
}

func (m *Module) callNode(f *ir.Func, instr ssa.CallInstruction) *ir.Node {
	if m.nodes[instr] == nil {
		pos := m.lowerer.Position(instr.Pos())
		m.nodes[instr] = &ir.Node{Pos: pos}
		for n := range f.Calls() {
			if n.Pos == pos {
				m.nodes[instr] = n
			}
		}
	}
	return m.nodes[instr]
}

func (m *Module) sendNode(f *ir.Func, pos token.Pos) *ir.Node {
	line := m.lowerer.Position(pos).Line
	for n := range f.All() {
		if n.Kind == ir.NodeSend && n.Pos.Line == line {
			return n
		}
	}
	return nil
}

func typeName(t types.Type) *types.TypeName {
	if n, ok := types.Unalias(typeutil.Dereference(t)).(*types.Named); ok && n.Obj().Pkg() != nil {
		return n.Obj()
	}
	return nil
}

// createdType returns the named struct or interface type of which instr creates a value.
func createdType(instr ssa.Instruction) *types.TypeName {
	switch v := instr.(type) {
	case *ssa.Alloc:
		if isInline(typeutil.Dereference(v.Type())) && len(ssax.StoredValues(v)) == 0 {
			return typeName(v.Type())
		}
	case *ssa.MakeInterface:
		return typeName(v.Type())
	}
	return nil
}

func (p *Program) links(fn *ssa.Function) bool {
	return p.packages == nil || p.packages[ssax.PackageOf(fn)]
}

func (p *Program) schedule(work ...func()) { p.queue = append(p.queue, work...) }

// solve runs to a fixpoint. Missing values are supplied innermost first, and before any
// callee is guessed, because the callee may depend on them.
func (p *Program) solve() {
	for {
		var next fallback
		switch last := len(p.defaults) - 1; {
		case len(p.queue) > 0:
			next.run, p.queue = p.queue[0], p.queue[1:]
		case last >= 0:
			next, p.defaults = p.defaults[last], p.defaults[:last]
		case len(p.guesses) > 0:
			next, p.guesses = p.guesses[0], p.guesses[1:]
		default:
			return
		}
		if next.set == nil || len(next.set.objects) == 0 {
			next.run()
		}
	}
}

func (p *Program) start(fn *ssa.Function) {
	if fn.Pkg != nil {
		p.enterRoot(fn.Pkg.Func("init"), nil)
	}
	p.enterRoot(fn, nil)
	p.solve()
}

func (p *Program) enterRoot(fn *ssa.Function, via *Object) {
	if p.module.hasBody(fn) && (via != nil || p.work[fn] == 0) && p.charge(fn) {
		p.newFrame(fn, via, p.injectParams(fn, p.unknown))
	}
}

// charge reports whether fn may have another frame, and counts it. The first is always allowed.
func (p *Program) charge(fn *ssa.Function) bool {
	m, allowed := p.module, limit.ContextWork.Max()
	switch {
	case fn.Synthetic == "package initializer":
		allowed = 0
	case m.isMessaging(fn) && m.work < 2*limit.ModuleContextWork.Max():
		allowed = limit.MessagingContextWork.Max()
	case m.work > limit.ModuleContextWork.Max(), m.prog.IR.Generated[m.lowered[fn].Pos.File] && !m.prog.Summary.IsRelevant(m.lowered[fn].Symbol):
		allowed = 0
	}
	if p.work[fn] > allowed {
		return false
	}
	for _, block := range fn.Blocks {
		p.work[fn] += len(block.Instrs)
		m.work += len(block.Instrs)
	}
	return true
}

func (p *Program) newFrame(fn *ssa.Function, via *Object, args []*Set) *Frame {
	m := p.module
	f := &Frame{Program: p, SSA: fn, Func: m.lowered[fn], via: via, values: map[ssa.Value]*Set{}, calls: map[ssa.CallInstruction]*Call{}}
	for i, param := range fn.Params {
		f.values[param] = args[i]
	}
	if via != nil {
		for i, s := range via.free {
			f.values[fn.FreeVars[i]] = s
		}
	}
	m.frames[f.Func] = append(m.frames[f.Func], f)
	p.schedule(f.run)
	return f
}

func (p *Program) instancesOf(name *types.TypeName) *instances {
	if p.instances[name] == nil {
		p.instances[name] = &instances{p.newSet(), p.newSet()}
	}
	return p.instances[name]
}

// provide makes the results of a callback available for injection.
func (f *Frame) provide() {
	for i := range f.SSA.Signature.Results().Len() {
		if name := typeName(f.SSA.Signature.Results().At(i).Type()); name != nil {
			f.returnTo(f.Program.instancesOf(name).provided, i)
		}
	}
}

func (p *Program) injectParams(fn *ssa.Function, otherwise *Object) []*Set {
	args := make([]*Set, len(fn.Params))
	for i, param := range fn.Params {
		args[i] = p.inject(param.Type(), otherwise)
	}
	return args
}

// inject returns the values of type t for a parameter whose argument is not visible. It
// tries the provided values, those created so far, and those that any function creates.
func (p *Program) inject(t types.Type, otherwise *Object) *Set {
	name := typeName(t)
	if name == nil || !isTracked(t) {
		return p.newSet(otherwise)
	}
	return p.lazySet(func(s *Set) {
		s.include(p.instancesOf(name).provided)
		s.orElse(func() {
			if p.module.declares(t) {
				s.include(p.instancesOf(name).created)
			}
			s.orElse(func() {
				for _, fn := range p.module.creators[name] {
					if p.links(fn) {
						p.enterRoot(fn, nil)
					}
				}
				s.orElse(func() { s.add(otherwise) })
			})
		})
	})
}

// label records that the functions and interface values in s, which has type t, are
// stored under key.
func (p *Program) label(s *Set, t types.Type, key *Set) {
	switch u := t.Underlying().(type) {
	case *types.Signature, *types.Interface:
		s.each(func(o *Object) { p.labels[o] = append(p.labels[o], key) })
	case *types.Slice:
		s.each(func(o *Object) {
			if ssax.IsFunc(u.Elem()) || types.IsInterface(u.Elem()) {
				p.label(p.member(o, selector{}), u.Elem(), key)
			}
		})
	case *types.Struct:
		for i := range u.NumFields() {
			s.each(func(o *Object) { p.label(p.member(o, fieldOf(u, i)), u.Field(i).Type(), key) })
		}
	}
}

// addRow labels the functions in a struct literal with its topic or message type.
func (p *Program) addRow(row *Object) {
	t := ssax.StructOf(row.Type)
	for i := range t.NumFields() {
		if f := fieldOf(t, i); ssax.IsString(f.typ) && (heuristic.DestinationName.Matches(f.name) || heuristic.MessageTypeName.Matches(f.name)) {
			p.label(p.newSet(row), t, p.member(row, f))
		}
	}
}

// Labels returns the keys under which a map or table holds the function or interface
// value that f was called through. It returns nil unless all are known.
func (f *Frame) Labels() []string {
	var out []string
	for _, key := range f.Program.labels[f.via] {
		texts := key.Texts()
		if len(texts) == 0 || slices.ContainsFunc(texts, Text.HasGap) {
			return nil
		}
		for _, t := range texts {
			out = append(out, t.Value)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}
