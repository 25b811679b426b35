package lower

import (
	"cmp"
	"go/types"
	"iter"
	"maps"
	"slices"
	"sync"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// An abstractIndex finds the calls for which the analyzed code supplies no callee. The call
// graph knows that too, but only after the calls have been lowered.
type abstractIndex struct {
	p          *Lowerer
	supply     func() *supply
	interfaces memo.Map[types.Type, bool]
	// fakes caches isFake, keepers findKeeper, drained findDrained, and importedKinds findImportedKinds.
	fakes         memo.Map[types.Type, bool]
	keepers       memo.Map[*types.Named, *keeper]
	drained       func() map[string]bool
	importedKinds func() map[catalog.Kind]bool
	doubles       memo.Map[*types.Named, bool] // cache of isDouble
	// outlines and shapes hold the shapes of the calls before and after inference.
	outlines, shapes memo.Map[*ssa.CallCommon, *shape]
}

// A supply lists what the analyzed code could put behind an interface or function value.
type supply struct {
	// types holds the declared and converted types under the names of their methods.
	// The generic ones are also in generic, and the others in bySignature.
	types, generic ssax.MethodIndex
	bySignature    map[ssax.MethodKey][]types.Type
	// stored holds the functions that are assigned to each field and global.
	stored map[string][]ssa.Value
	// used holds the functions that are called or passed, and invoked the names of such interface methods.
	used    map[types.Object]bool
	invoked map[string]bool
	// stubCallers holds the function that contains each call of a stub.
	stubCallers map[*ssa.CallCommon]*ssa.Function
	// sent holds the types that are sent on channels.
	sent []*types.Named
	// built holds the structs whose fields are set in a literal or local variable.
	built map[catalog.Symbol]bool
}

func newAbstractIndex(p *Lowerer) *abstractIndex {
	ix := &abstractIndex{p: p}
	ix.supply = sync.OnceValue(ix.findSupply)
	ix.drained, ix.importedKinds = sync.OnceValue(ix.findDrained), sync.OnceValue(ix.findImportedKinds)
	return ix
}

// has reports whether c calls a stub, an interface without another implementation, or a function value
// without a definition, that no annotation describes.
func (ix *abstractIndex) has(c *ssa.CallCommon) bool {
	var isAbstract bool
	switch fn := c.Value.Parent(); {
	case c.StaticCallee() != nil:
		isAbstract = ix.supply().stubCallers[c] != nil
	case fn == nil, !ix.p.out.Own[ssax.PackageOf(fn)]:
	case c.IsInvoke():
		isAbstract = memo.Get(&ix.interfaces, c.Value.Type(), ix.isUnimplemented)
	default:
		isAbstract = ix.isUndefined(c.Value)
	}
	return isAbstract && len(ix.p.Annotations.ofCallee(c)) == 0
}

// isPlaceholderAck reports whether fn, which may be nil, is named like a way to settle a message,
// but passes nothing on.
func (ix *abstractIndex) isPlaceholderAck(fn *ssa.Function) bool {
	if fn == nil {
		return false
	}
	recv := fn.Signature.Recv()
	if recv == nil || len(fn.Blocks) != 1 || !heuristic.AckMethod.Matches(fn.Name()) && !heuristic.RejectMethod.Matches(fn.Name()) {
		return false
	}
	for _, instr := range fn.Blocks[0].Instrs {
		switch instr.(type) {
		case ssa.CallInstruction, *ssa.Send, *ssa.Select:
			return false
		}
	}
	return ix.isOwn(recv.Type()) && ssax.HasMember(recv.Type(), heuristic.AckMembers...)
}

// isUndefined reports whether only other modules can supply the function v.
func (ix *abstractIndex) isUndefined(v ssa.Value) bool {
	isUnset := func(location string) bool {
		return !slices.ContainsFunc(ix.supply().stored[location], func(v ssa.Value) bool { return !ix.isUnbound(v) })
	}
	if name, owner := ssax.LoadedField(v); owner != nil {
		return ix.isOwn(owner.Type()) && isUnset(ssax.QualifiedName(owner.Type())+"."+name)
	}
	if g := ssax.LoadedGlobal(v); g != nil {
		return ix.p.out.Own[g.Pkg.Pkg.Path()] && isUnset(g.String())
	}
	return ix.isUnbound(v)
}

// isUnbound reports whether v is a parameter of a function that nothing calls.
func (ix *abstractIndex) isUnbound(v ssa.Value) bool {
	if ix.p.out.Whole {
		v = capturedValue(v)
	}
	_, isParam := v.(*ssa.Parameter)
	return isParam && ix.isUncalled(v.Parent())
}

// isUncalled reports whether f is a declared function that nothing calls or passes on.
func (ix *abstractIndex) isUncalled(f *ssa.Function) bool {
	fn, ok := f.Object().(*types.Func)
	return ok && !ix.supply().used[fn.Origin()] && (fn.Signature().Recv() == nil || !ix.supply().invoked[fn.Name()])
}

// capturedValue returns the only value that its own function stores in the captured variable
// that v is loaded from. Otherwise it returns v.
func capturedValue(v ssa.Value) ssa.Value {
	load, ok := v.(*ssa.UnOp)
	if !ok {
		return v
	}
	addr := load.X
	for fn := v.Parent(); fn.Parent() != nil; fn = fn.Parent() {
		free, _ := addr.(*ssa.FreeVar)
		for closure := range ssax.Instrs[*ssa.MakeClosure](fn.Parent()) {
			if i := slices.Index(fn.FreeVars, free); i >= 0 && closure.Fn == fn {
				addr = closure.Bindings[i]
			}
		}
	}
	return cmp.Or(soleValue(addr), v)
}

// soleValue returns the only value that its function stores in the local variable addr, or nil.
func soleValue(addr ssa.Value) ssa.Value {
	if cell, ok := addr.(*ssa.Alloc); ok {
		if stores := slices.Collect(ssax.Uses[*ssa.Store](cell)); len(stores) == 1 {
			return stores[0].Val
		}
	}
	return nil
}

func (ix *abstractIndex) isOwn(t types.Type) bool { return ix.p.out.Own[ssax.TypeSymbol(t).Package] }

func (ix *abstractIndex) isUnimplemented(t types.Type) bool {
	iface, ok := t.Underlying().(*types.Interface)
	named := ssax.NamedOf(t)
	switch {
	case !ok, iface.NumMethods() == 0, ssax.IsStdInterface(t):
		return false
	case named != nil && ssax.IsWiredOutbox(named.Obj().Pkg()): // its Tx is unused in a module that has only units
		return false
	case ix.p.ImportsImplement == nil && named != nil && !ix.isOwn(t), ix.p.ImportsImplement != nil && ix.p.ImportsImplement(t):
		return false
	}
	for candidate := range ix.implementing(t) {
		if !ix.isStubType(candidate) && !ix.printsMessages(candidate) {
			return false
		}
	}
	return true
}

// implementing yields the types that may implement the interface t, except test doubles. If either is
// generic, the names of the methods decide.
func (ix *abstractIndex) implementing(t types.Type) iter.Seq[types.Type] {
	byName := func(index ssax.MethodIndex) iter.Seq[types.Type] {
		return index.Implementing(t, func(candidate types.Type, iface *types.Interface) bool {
			lacks := func(m *types.Func) bool { return !slices.Contains(index[m.Name()], candidate) }
			return !slices.ContainsFunc(slices.Collect(iface.Methods()), lacks) && !ix.p.IsTestDouble(candidate)
		})
	}
	s, iface := ix.supply(), t.Underlying().(*types.Interface)
	if named := ssax.NamedOf(t); named != nil && named.TypeArgs() != nil {
		return byName(s.types)
	}
	// The services of a monorepo share the names of their methods, but few signatures.
	candidates := ssax.MethodIndex{}
	for m := range iface.Methods() {
		candidates[m.Name()] = s.bySignature[ssax.KeyOfMethod(m.Name(), m.Signature())]
	}
	return func(yield func(types.Type) bool) {
		for candidate := range candidates.Implementing(t, types.Implements) {
			if !ix.p.IsTestDouble(candidate) && !yield(candidate) {
				return
			}
		}
		byName(s.generic)(yield)
	}
}

func (s *supply) addType(t types.Type, methods *types.MethodSet) {
	s.types.Add(t, methods)
	if named := ssax.NamedOf(t); named != nil && named.TypeParams() != nil {
		s.generic.Add(t, methods)
		return
	}
	for m := range methods.Methods() {
		key := ssax.KeyOfMethod(m.Obj().Name(), m.Obj().(*types.Func).Signature())
		s.bySignature[key] = append(s.bySignature[key], t)
	}
}

// recordStored adds a function to those of its location. A generic function reads and assigns
// the field of every instance, so the key has no type arguments.
func (s *supply) recordStored(store *ssa.Store) {
	key := ir.WithoutTypeArgs(ssax.LocationKey(store.Addr))
	s.stored[key] = append(s.stored[key], store.Val)
}

func (ix *abstractIndex) findSupply() *supply {
	s := &supply{
		types: ssax.MethodIndex{}, generic: ssax.MethodIndex{}, bySignature: map[ssax.MethodKey][]types.Type{},
		stored: map[string][]ssa.Value{}, used: map[types.Object]bool{}, invoked: map[string]bool{},
		stubCallers: map[*ssa.CallCommon]*ssa.Function{}, built: map[catalog.Symbol]bool{},
	}
	seen := map[types.Type]bool{}
	add := func(t types.Type) {
		if pointer, ok := t.(*types.Pointer); ok {
			t = pointer.Elem()
		}
		if seen[t] || types.IsInterface(t) && ix.isOwn(t) {
			return
		}
		if seen[t] = true; !types.IsInterface(t) {
			t = types.NewPointer(t)
		}
		s.addType(t, ix.p.SSA.MethodSets.MethodSet(t))
	}
	for _, t := range ix.p.DeclaredTypes() {
		if !ix.p.InTest(t.Obj().Pos()) {
			add(t)
		}
	}
	var operands []*ssa.Value
	for _, fn := range ix.p.AllDeclared() {
		if ix.p.InTest(fn.Pos()) {
			continue
		}
		for instr := range ssax.AllInstrs(fn) {
			switch i := instr.(type) {
			case *ssa.MakeInterface, *ssa.ChangeInterface, *ssa.ChangeType:
				add(ssax.FirstOperand(i.(ssa.Value)).Type())
			case *ssa.Store:
				s.recordBuilt(i)
				if ssax.IsFunc(i.Val.Type()) {
					s.recordStored(i)
				}
			case *ssa.Send, *ssa.Select:
				for _, state := range ssax.ChanOps(i) {
					if state.Send != nil {
						s.sent = append(s.sent, ssax.NamedOf(state.Send.Type()))
					}
				}
			case ssa.CallInstruction:
				if callee := i.Common().StaticCallee(); ix.isStub(callee) || ix.isPlaceholderAck(callee) {
					s.stubCallers[i.Common()] = fn
				}
				if m := i.Common().Method; m != nil {
					s.invoked[m.Name()] = true
				}
			}
			operands = instr.Operands(operands[:0])
			for _, operand := range operands {
				if used, ok := (*operand).(*ssa.Function); ok && used.Object() != nil {
					s.used[used.Object().(*types.Func).Origin()] = true
				}
			}
		}
	}
	maps.DeleteFunc(s.stubCallers, func(c *ssa.CallCommon, _ *ssa.Function) bool {
		// The adapter that builds the message has chosen to do nothing, as for a broker without acks.
		return ix.isPlaceholderAck(c.StaticCallee()) && s.built[ssax.TypeSymbol(c.Args[0].Type())]
	})
	return s
}
