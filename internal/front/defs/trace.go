package defs

import (
	"go/token"
	"go/types"
	"maps"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/tools/go/ssa"
	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// A Value is an SSA value in a calling context. Values from one Tracer are comparable.
type Value struct {
	SSA ssa.Value
	// frame is the innermost call that the walk has entered, or nil.
	frame *frame
	// Shared reports whether the value was reached through a field or global, so
	// that its function may have been called from anywhere.
	Shared bool
}

type frame struct {
	call ssa.CallInstruction
	callee
	caller *frame
}

// Local returns v in the context of its own function, whose parameters are unknown.
func Local(v ssa.Value) Value { return Value{SSA: v} }

// InAnyCall returns v in a context where parameters stand for the arguments of all callers.
func InAnyCall(v ssa.Value) Value { return Value{SSA: v, Shared: true} }

// With returns x, a value of the same function as v, in the context of v.
func (v Value) With(x ssa.Value) Value {
	v.SSA = x
	return v
}

// In reports whether v belongs to the activation of fn in which the query began.
func (v Value) In(fn *ssa.Function) bool { return v == Local(v.SSA) && v.SSA.Parent() == fn }

// A Result is the answer to a query.
type Result struct {
	// Defs are the constants, allocations, operators, library calls, unassigned
	// globals and unbound parameters that the value may be.
	Defs []Value
	// Members and Methods are set by [Tracer.Contents]: the values stored in the
	// definitions, and the calls of library methods on them.
	Members []Member
	Methods []Value
	// Location is the key of the last field or global that the value was traced to.
	Location string
	// Unresolved lists the last field or global of each way that does not end in a constant.
	Unresolved []string
	// Keys are the constant strings by which the value was looked up in a map.
	Keys []string
	// Zero reports whether the value may never have been assigned.
	Zero bool
	// FromSlice reports whether the value may be a string that is converted from a slice.
	FromSlice bool
	// Incomplete reports whether there may be further definitions.
	Incomplete bool
	// Unbound reports whether the result depends on the caller; see [Tracer.Bindings].
	Unbound bool
}

// A Member is a field, map entry or element.
type Member struct {
	Field string // a dotted path, or "" for an entry or element
	Key   Value  // the key of a map entry
	Value Value
	Block *ssa.BasicBlock // where the value is stored
}

// A Tracer answers the queries of one function.
type Tracer struct {
	// Bindings holds the call by which a function is assumed to have been entered.
	Bindings map[*ssa.Function]ssa.CallInstruction

	index   *Index
	onLimit func()
	frames  map[frame]*frame
	seen    []state // of the walks in progress, outermost first
}

// NewTracer returns a Tracer that calls onLimit whenever a query is cut short.
func (ix *Index) NewTracer(onLimit func()) *Tracer {
	return &Tracer{
		Bindings: map[*ssa.Function]ssa.CallInstruction{},
		index:    ix,
		onLimit:  onLimit,
		frames:   map[frame]*frame{},
	}
}

// Trace returns the definitions of v.
func (t *Tracer) Trace(v Value) Result { return t.run(v, nil, nil) }

// TraceTo is like Trace but treats every value of fn as a definition.
func (t *Tracer) TraceTo(v Value, fn *ssa.Function) Result { return t.run(v, nil, fn) }

// Contents returns the definitions of the struct, map or slice v and their members.
func (t *Tracer) Contents(v Value) Result { return t.run(v, everyMember, nil) }

// Boxes is like Trace for an interface value, but treats each conversion to an interface as a
// definition. Its operand has the dynamic type.
func (t *Tracer) Boxes(v Value) Result {
	w := walk{Tracer: t, steps: new(0), calleeSteps: new(0), findsTypes: true}
	w.start(v, nil)
	return w.Result
}

func (t *Tracer) run(v Value, p *path, stop *ssa.Function) Result {
	w := walk{Tracer: t, stop: stop, steps: new(0), calleeSteps: new(0), findsMembers: p == everyMember}
	w.start(v, p)
	return w.Result
}

// start runs the walk from v. It may be nested in another walk of the same tracer.
func (w *walk) start(v Value, p *path) {
	w.firstSeen = len(w.seen)
	w.visit(v, p)
	w.seen = w.seen[:w.firstSeen]
}

// A path is a list of selections still to be applied to a value.
type path struct {
	field field  // zero for an element
	key   string // the constant key or index of an element, or "" for any
	rest  *path
}

// everyMember is the last step of a Contents query.
var everyMember = new(path)

// intern returns the one pointer that stands for p.
func (ix *Index) intern(p path) *path {
	return memo.Get(&ix.paths, p, func(p path) *path { return &p })
}

// intern returns the one pointer that stands for f.
func (t *Tracer) intern(f frame) *frame {
	if t.frames[f] == nil {
		t.frames[f] = new(f)
	}
	return t.frames[f]
}

type walk struct {
	*Tracer
	Result
	stop *ssa.Function
	// The states that the walk has visited start at this index of Tracer.seen.
	firstSeen int
	// steps counts the values that the walk has visited, and calleeSteps those that it has
	// visited to resolve calls.
	steps, calleeSteps *int
	// findsTypes reports whether a conversion to an interface is a definition.
	findsTypes bool
	// findsMembers reports whether the walk fills in Members and Methods.
	findsMembers bool
}

// isSpent reports whether the walk has stopped at its limit, and so visits no more values.
func (w *walk) isSpent() bool { return w.Incomplete && *w.steps > limit.DefinitionSteps.Max() }

type state struct {
	v       Value
	p       *path
	forward bool
}

// enter reports whether s is new and within the limit.
func (w *walk) enter(s state) bool {
	if w.isSpent() || w.hasSeen(s) {
		return false
	}
	if !w.spend(w.steps) {
		w.Incomplete = true
		return false
	}
	w.seen = append(w.seen, s)
	return true
}

// hasSeen searches a list, which the limit on steps keeps short enough to beat a map.
func (w *walk) hasSeen(s state) bool {
	for _, old := range w.seen[w.firstSeen:] {
		if old.p == s.p && old.v.frame == s.v.frame && old == s {
			return true
		}
	}
	return false
}

// spend counts a step and reports whether it is within the limit.
func (w *walk) spend(steps *int) bool {
	if *steps++; *steps == limit.DefinitionSteps.Max()+1 {
		w.onLimit()
	}
	return *steps <= limit.DefinitionSteps.Max()
}

// visit collects the definitions of the part of v that p selects.
func (w *walk) visit(v Value, p *path) {
	if !w.enter(state{v: v, p: p}) {
		return
	}
	if p == nil && w.stop != nil && v.In(w.stop) {
		w.define(v, p)
		return
	}
	switch x := v.SSA.(type) {
	case *ssa.MakeInterface:
		w.visitIf(!w.findsTypes || p != nil, v, x.X, p)
	case *ssa.Convert:
		_, isSlice := x.X.Type().Underlying().(*types.Slice)
		w.FromSlice = w.FromSlice || isSlice
		w.visit(v.With(x.X), p)
	case *ssa.ChangeType, *ssa.ChangeInterface, *ssa.TypeAssert:
		w.visit(v.With(ssax.FirstOperand(x)), p)
	case *ssa.Phi:
		for _, edge := range x.Edges {
			w.visit(v.With(edge), p)
		}
	case *ssa.UnOp:
		w.visitIf(x.Op == token.MUL, v, x.X, p)
	case *ssa.Slice:
		w.visitIf(p != nil && x.Low == nil, v, x.X, p)
	case *ssa.FieldAddr:
		w.selectField(v.With(x.X), x.Field, p)
	case *ssa.Field:
		w.selectField(v.With(x.X), x.Field, p)
	case *ssa.IndexAddr:
		w.selectElement(v.With(x.X), x.Index, p)
	case *ssa.Index:
		w.selectElement(v.With(x.X), x.Index, p)
	case *ssa.Lookup:
		w.selectElement(v.With(x.X), x.Index, p)
	case *ssa.Extract:
		w.extract(v, x, p)
	case *ssa.Call:
		w.result(v, x, 0, p)
	case *ssa.Parameter:
		w.parameter(v, x, p)
	case *ssa.FreeVar:
		if m, ok := w.closure(v, x.Parent()); ok {
			w.visit(m.With(m.SSA.(*ssa.MakeClosure).Bindings[slices.Index(x.Parent().FreeVars, x)]), p)
		} else {
			w.define(v, p)
		}
	case *ssa.Alloc:
		w.variable(v, x, p)
	case *ssa.Global:
		w.global(x, p)
		return
	case *ssa.MakeMap, *ssa.MakeSlice, *ssa.Const:
		if p == nil || p == everyMember {
			w.define(v, p)
		} else if _, zero := x.(*ssa.Const); zero && !ssax.IsSlice(x.Type()) { // a nil slice has no element to read
			w.Zero = true
		}
	default:
		w.define(v, p)
	}
	if p != nil && isReference(v.SSA.Type()) {
		w.stores(v, p)
	}
}

// visitIf continues at operand if v is a copy of it, and ends at v otherwise.
func (w *walk) visitIf(isCopy bool, v Value, operand ssa.Value, p *path) {
	if isCopy {
		w.visit(v.With(operand), p)
	} else {
		w.define(v, p)
	}
}

// define ends the walk at v. If p selects a field, all stores to it are used instead.
func (w *walk) define(v Value, p *path) {
	switch {
	case p == nil || p == everyMember:
		w.Defs = append(w.Defs, v)
	case w.index.owns(p.field):
		w.Zero = w.Zero || w.index.zeroed[p.field] || !slices.ContainsFunc(w.index.fields[p.field], isDirect)
		if w.index.reflected[p.field.v] || len(w.index.fields[p.field]) == 0 {
			w.Incomplete = true
			return
		}
		w.fieldStores(w.index.writers(p).all, p)
	default:
		w.Incomplete = true
	}
}

// locate records that the walk enters a field or global. Its result must be called on leaving it.
func (w *walk) locate(location string) (leave func()) {
	first, wasIncomplete := len(w.Defs), w.Incomplete
	w.Location, w.Incomplete = location, w.isSpent()
	return func() {
		isVariable := func(def Value) bool { _, ok := def.SSA.(*ssa.Const); return !ok }
		if w.Location == location && (w.Incomplete || slices.ContainsFunc(w.Defs[first:], isVariable)) {
			w.Unresolved = append(w.Unresolved, location)
		}
		w.Incomplete = w.Incomplete || wasIncomplete
	}
}

func (w *walk) selectField(v Value, index int, p *path) {
	if p == nil {
		defer w.locate(ssax.QualifiedName(v.SSA.Type()) + "." + ssax.FieldName(v.SSA.Type(), index))()
	}
	w.visit(v, w.index.intern(path{field: fieldOf(v.SSA.Type(), index), rest: p}))
}

func (w *walk) selectElement(v Value, key ssa.Value, p *path) {
	constant := w.constantKey(v.With(key))
	if name, err := strconv.Unquote(constant); err == nil {
		w.Keys = append(w.Keys, name)
	}
	w.visit(v, w.index.intern(path{key: constant, rest: p}))
}

// constantKey returns the constant that key is or is bound to, or "".
func (w *walk) constantKey(key Value) string {
	if param, ok := key.SSA.(*ssa.Parameter); ok {
		if arg, ok := w.argument(key, param); ok {
			key = arg
		} else {
			w.Unbound = w.Unbound || !key.Shared
		}
	}
	if c, ok := key.SSA.(*ssa.Const); ok && c.Value != nil {
		return c.Value.ExactString()
	}
	return ""
}

func (w *walk) extract(v Value, x *ssa.Extract, p *path) {
	switch tuple := x.Tuple.(type) {
	case *ssa.Call:
		w.result(v, tuple, x.Index, p)
	case *ssa.Next:
		if x.Index == 2 {
			w.selectElement(v.With(tuple.Iter.(*ssa.Range).X), nil, p)
		} else {
			w.define(v, p)
		}
	default: // a comma-ok form
		w.visitIf(x.Index == 0, v, tuple, p)
	}
}

// result visits a result of call, which is v or the tuple that v is taken from.
func (w *walk) result(v Value, call *ssa.Call, index int, p *path) {
	if p != nil && ssax.BuiltinName(&call.Call) == "append" {
		if p != everyMember {
			p = w.index.intern(path{rest: p.rest}) // appending shifts the indices
		}
		for _, arg := range call.Call.Args {
			w.visit(v.With(arg), p)
		}
		return
	}
	var callees []callee
	if !v.entered(call) { // recursion is not followed
		v, callees = w.calleesInAnyCall(v, &call.Call)
	}
	if len(callees) == 0 {
		if index == 0 {
			v.SSA = call
		}
		w.define(v, p)
		return
	}
	for _, c := range callees {
		for ret := range ssax.Returns(c.fn) {
			if !isPlaceholder(ret, index) {
				w.visit(w.inCallee(v, call, c, ret.Results[index]), p)
			}
		}
	}
}

// isPlaceholder reports whether a result is the zero value that accompanies an error.
func isPlaceholder(ret *ssa.Return, index int) bool {
	c, ok := ret.Results[index].(*ssa.Const)
	err := ret.Results[len(ret.Results)-1]
	return ok && ssax.IsZero(c) && ssax.IsError(err.Type()) && !ssax.IsNil(err)
}

// inCallee returns x, a value of c, in the context of call, which is made in the context of v.
func (w *walk) inCallee(v Value, call ssa.CallInstruction, c callee, x ssa.Value) Value {
	return Value{x, w.intern(frame{call, c, v.frame}), v.Shared}
}

// closure returns the expression that binds the captured variables of fn in the context of v.
func (w *walk) closure(v Value, fn *ssa.Function) (Value, bool) {
	for f := v.frame; f != nil; f = f.caller {
		if f.fn == fn && f.closure.SSA != nil {
			return f.closure, true
		}
	}
	m := w.index.closures[fn]
	return v.With(m), m != nil
}

// argument returns the argument for param if the context of v determines the call.
func (w *walk) argument(v Value, param *ssa.Parameter) (Value, bool) {
	for f := v.frame; f != nil; f = f.caller {
		if f.fn == param.Parent() {
			return Value{ArgumentOf(f.call, param), f.caller, v.Shared}, true
		}
	}
	if call := w.Bindings[param.Parent()]; call != nil && !v.Shared {
		return Local(ArgumentOf(call, param)), true
	}
	return Value{}, false
}

// ArgumentOf returns the value that call passes for a parameter of its callee.
func ArgumentOf(call ssa.CallInstruction, param *ssa.Parameter) ssa.Value {
	return ssax.OperandsOf(call.Common())[slices.Index(param.Parent().Params, param)]
}

func (w *walk) parameter(v Value, param *ssa.Parameter, p *path) {
	if arg, ok := w.argument(v, param); ok {
		w.visit(arg, p)
		return
	}
	if calls := w.callbackCalls(v, param.Parent()); len(calls) > 0 {
		for _, c := range calls {
			w.visit(c.at.With(ArgumentOf(c.call, param)), p)
		}
		return
	}
	w.Unbound = w.Unbound || !v.Shared
	wantsWhole := p == nil || p == everyMember
	if !v.Shared && wantsWhole || p != nil && w.index.owns(p.field) {
		w.define(v, p)
		return
	}
	callers := memo.Get(&w.index.callers, param.Parent(), w.index.findCallers)
	w.Incomplete = w.Incomplete || len(callers) == 0 || w.index.escaped[param.Parent()]
	for _, call := range callers {
		if w.isSpent() {
			break
		}
		w.visit(InAnyCall(ArgumentOf(call, param)), p)
	}
}

func (w *walk) variable(v Value, a *ssa.Alloc, p *path) {
	w.stores(v, p)
	if p == nil || p == everyMember {
		if !isScalar(typeutil.Dereference(a.Type())) && len(ssax.StoredValues(a)) == 0 {
			w.define(v, p)
		} else if !isInitialized(a, field{}) {
			w.Zero = true
		}
		return
	}
	w.Zero = w.Zero || !isInitialized(a, p.field)
	if a.Heap { // a pointer may refer to any struct whose address has escaped
		w.fieldStores(w.index.writers(p).indirect, p)
	}
}

// fieldStores visits the stores to p through addrs, which are addresses of its first field.
func (w *walk) fieldStores(addrs []*ssa.FieldAddr, p *path) {
	for _, addr := range addrs {
		if w.isSpent() && !w.findsMembers {
			break
		}
		w.stores(InAnyCall(addr), p.rest)
	}
}

// writers holds the addresses of the first field of a path through which the path may be
// written, and those of them that are reached through a pointer.
type writers struct{ all, indirect []*ssa.FieldAddr }

// writers leaves out the addresses that only lead to reads, of which generated code has
// thousands for one field. They would cost each query time, but no steps.
func (ix *Index) writers(p *path) writers {
	return memo.Get(&ix.writersOf, p, func(p *path) (found writers) {
		tracer, steps := ix.NewTracer(func() {}), limit.DefinitionSteps.Max()
		for _, addr := range ix.fields[p.field] {
			probe := walk{Tracer: tracer, steps: &steps} // it has no step left, so a store makes it incomplete
			probe.stores(InAnyCall(addr), p.rest)
			if !probe.Incomplete && len(probe.Members)+len(probe.Methods) == 0 {
				continue
			}
			found.all = append(found.all, addr)
			if !isDirect(addr) {
				found.indirect = append(found.indirect, addr)
			}
		}
		return found
	})
}

// isDirect reports whether addr is within a local variable or literal.
func isDirect(addr *ssa.FieldAddr) bool {
	if outer, ok := addr.X.(*ssa.FieldAddr); ok {
		return isDirect(outer)
	}
	_, ok := addr.X.(*ssa.Alloc)
	return ok
}

func (w *walk) global(g *ssa.Global, p *path) {
	if p == nil {
		defer w.locate(g.String())()
	}
	assigned, initialized := false, false
	for _, use := range w.index.globals[g] {
		if s, ok := use.(*ssa.Store); ok && s.Addr == g {
			assigned, initialized = true, initialized || runsAtStartup(s)
		}
	}
	if !assigned { // embedded, set by the linker, built in place or declared elsewhere
		w.define(InAnyCall(g), p)
	}
	w.Zero = w.Zero || assigned && !initialized
	w.stores(InAnyCall(g), p)
}

// runsAtStartup reports whether instr is in the initializer of a variable, or at the start of
// an init function.
func runsAtStartup(instr ssa.Instruction) bool {
	name := instr.Parent().Name()
	return name == "init" || strings.HasPrefix(name, "init#") && instr.Block().Index == 0
}

// stores follows the reference v forwards, and visits the values that are stored in
// the part of its referent that p selects.
func (w *walk) stores(v Value, p *path) {
	for _, use := range w.index.uses(v.SSA) {
		switch use := use.(type) {
		case *ssa.Store:
			if use.Addr == v.SSA {
				w.visit(v.With(use.Val), p)
			}
		case *ssa.FieldAddr:
			if p == everyMember {
				w.members(v.With(use), "")
			} else if p != nil && p.field == fieldOf(use.X.Type(), use.Field) {
				w.stores(v.With(use), p.rest)
			}
		case *ssa.IndexAddr:
			if p == everyMember {
				w.members(v.With(use), "")
			} else if w.selects(p, v.With(use.Index)) {
				w.stores(v.With(use), p.rest)
			}
		case *ssa.MapUpdate:
			if use.Map == v.SSA && p == everyMember {
				w.addMember(Member{Key: v.With(use.Key), Value: v.With(use.Value), Block: use.Block()})
			} else if use.Map == v.SSA && w.selects(p, v.With(use.Key)) {
				w.visit(v.With(use.Value), p.rest)
			}
		case *ssa.UnOp, *ssa.ChangeType, *ssa.Slice:
			if alias := use.(ssa.Value); p != nil && isReference(alias.Type()) {
				w.stores(v.With(alias), p)
			}
		case *ssa.MakeInterface:
			if exposesToReflection(use) && (p == nil || p.field.v == nil || p.field.v.Exported()) {
				w.Incomplete = true
			}
		case *ssa.MakeClosure:
			w.stores(v.With(ssax.CapturedAs(use, v.SSA)), p)
		case ssa.CallInstruction:
			w.calleeStores(v, use, p)
		}
	}
}

// selects reports whether the first step of p may select the element at key.
func (w *walk) selects(p *path, key Value) bool {
	if p == nil || p.field.v != nil {
		return false
	}
	k := w.constantKey(key)
	return p.key == "" || k == "" || p.key == k
}

// calleeStores visits the values that call stores through its argument v.
func (w *walk) calleeStores(v Value, call ssa.CallInstruction, p *path) {
	if p != nil && w.index.owns(p.field) {
		return // the index lists the stores to the field
	}
	c := call.Common()
	if fn, i := w.index.body(c), slices.Index(c.Args, v.SSA); fn != nil && i >= 0 {
		if param := w.inCallee(v, call, callee{fn: fn}, fn.Params[i]); !v.entered(call) && w.enter(state{param, p, true}) {
			w.stores(param, p)
		}
		return
	}
	recv, _ := ssax.ReceiverAndArgs(c)
	switch {
	case recv == v.SSA:
		if m := v.With(call.Value()); p == everyMember && call.Value() != nil && !slices.Contains(w.Methods, m) {
			w.Methods = append(w.Methods, m)
		}
	case ssax.BuiltinName(c) != "" || w.index.isLibraryCall(c):
	case slices.Contains(slices.Collect(maps.Values(w.Bindings)), call): // the walk came from its callee
	case p == nil || c.StaticCallee() == nil: // flag.BoolVar(&v, ...), or an option function
		w.Incomplete = true
	}
}

// entered reports whether the context of v already includes call.
func (v Value) entered(call ssa.CallInstruction) bool {
	f := v.frame
	for f != nil && f.call != call {
		f = f.caller
	}
	return f != nil
}

// members records the values stored at the field or element addr and in its nested fields.
func (w *walk) members(addr Value, name string) {
	if f, ok := addr.SSA.(*ssa.FieldAddr); ok {
		name = ir.JoinNonEmpty(name, ssax.FieldName(f.X.Type(), f.Field), ".")
	}
	for _, stored := range ssax.StoredValues(addr.SSA) {
		w.addMember(Member{Field: name, Value: addr.With(stored), Block: addr.SSA.(ssa.Instruction).Block()})
	}
	for _, use := range *addr.SSA.Referrers() {
		if nested, ok := use.(*ssa.FieldAddr); ok {
			w.members(addr.With(nested), name)
		}
	}
}

// addMember records m once, although a store may be reached both forwards and backwards.
func (w *walk) addMember(m Member) {
	i := slices.IndexFunc(w.Members, func(old Member) bool {
		return old.Field == m.Field && old.Key.SSA == m.Key.SSA && old.Value.SSA == m.Value.SSA
	})
	if i < 0 {
		w.Members = append(w.Members, m)
	} else if old := w.Members[i].Value; old != m.Value && m.Value.frame == nil {
		w.Members[i] = m
	} else if old != m.Value && old.frame != nil && !slices.Contains(w.Members, m) {
		w.Members = append(w.Members, m) // the same helper, called with other arguments
	}
}
