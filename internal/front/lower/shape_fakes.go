package lower

import (
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file recognizes the maps and channels that stand in for a database or broker. Their calls
// are judged like those without a callee, so that adding a fake to an interface hides nothing.
//
// A type in memory can also be the real thing, such as a cache or a queue of workers. So it is a
// fake only if the module has no real adapter of its kind, and nothing drains its channels.

// A keeper describes a type whose methods do nothing but keep data in memory.
type keeper struct {
	// stores reports whether it adds to a map or slice.
	stores bool
	// channels holds the location keys of the fields that it sends on.
	channels []string
}

// callsFake reports whether c can only run a method of a fake.
func (ix *abstractIndex) callsFake(c *ssa.CallCommon) bool {
	recv, _ := ssax.ReceiverAndArgs(c)
	switch {
	case !ix.p.out.Whole, recv == nil, recv.Parent() == nil:
		return false
	case !ix.isOwn(recv.Type()), len(ix.p.Annotations.ofCallee(c)) > 0:
		return false
	}
	return memo.Get(&ix.fakes, recv.Type(), ix.isFake)
}

// isFake reports whether t is a fake, or an interface that only fakes and stubs implement.
func (ix *abstractIndex) isFake(t types.Type) bool {
	if !types.IsInterface(t) {
		// Without an interface, nothing suggests that a map is to be replaced. But a channel
		// that nothing drains has no other use.
		k := ix.keeperOf(t)
		return k != nil && len(k.channels) > 0 && !ix.isDrained(k)
	}
	found := false
	for candidate := range ix.implementing(t) {
		if ix.isStubType(candidate) {
			continue
		}
		// A queue of workers has no need for acknowledgements.
		k := ix.keeperOf(candidate)
		if k == nil || ix.isDrained(k) && !ssax.HasMember(candidate, heuristic.AckMembers...) {
			return false
		}
		found = true
	}
	return found
}

// keeperOf describes t, or returns nil if it keeps nothing or does more than that.
func (ix *abstractIndex) keeperOf(t types.Type) *keeper {
	if !ix.isOwn(t) || types.IsInterface(t) {
		return nil
	}
	// Each method has a pointer type of its own for its receiver, so the key is the named type.
	return memo.Get(&ix.keepers, ssax.NamedOf(t), ix.findKeeper)
}

func (ix *abstractIndex) findKeeper(t *types.Named) *keeper {
	k, seen := new(keeper), map[*ssa.Function]bool{}
	for m := range types.NewMethodSet(types.NewPointer(t)).Methods() {
		method := m.Obj().(*types.Func)
		isDeclared := len(ix.p.Annotations.Callees[ssax.FuncKey(method)]) > 0 ||
			ix.p.entries.lookup(ssax.CatalogSymbols(method, t)) != nil
		if isDeclared || !k.add(ix.p.SSA.FuncValue(method), seen) {
			return nil
		}
	}
	if !k.stores && len(k.channels) == 0 {
		return nil
	}
	return k
}

// add records what fn and its callees keep, and reports whether they stay within memory.
func (k *keeper) add(fn *ssa.Function, seen map[*ssa.Function]bool) bool {
	switch {
	case fn == nil:
		return false
	case seen[fn]:
		return true
	case len(fn.Blocks) == 0:
		k.stores = k.stores || ssax.FuncSymbol(fn) == "(*sync.Map).Store"
		return catalog.InMemoryPackages.Has(ssax.PackageOf(fn))
	}
	seen[fn] = true
	for instr := range ssax.AllInstrs(fn) {
		if !k.addInstruction(instr, seen) {
			return false
		}
	}
	return true
}

func (k *keeper) addInstruction(instr ssa.Instruction, seen map[*ssa.Function]bool) bool {
	for _, op := range ssax.ChanOps(instr) {
		if op.Send == nil {
			continue
		}
		field := ssax.LoadedLocation(op.Chan)
		if field == "" { // the channel of a subscriber
			return false
		}
		k.channels = append(k.channels, field)
	}
	switch i := instr.(type) {
	case *ssa.MapUpdate:
		k.stores = k.stores || isSharedMap(i.Map)
	case *ssa.Store:
		k.stores = k.stores || ssax.IsSlice(i.Val.Type()) && isPreexisting(i.Addr)
	case ssa.CallInstruction:
		c := i.Common()
		if c.IsInvoke() {
			return ssax.IsContext(c.Value.Type()) || ssax.IsError(c.Value.Type())
		}
		return ssax.BuiltinName(c) != "" || k.add(c.StaticCallee(), seen)
	}
	return true
}

// isSharedMap reports whether the map m outlives the function, or is nested in one that does.
func isSharedMap(m ssa.Value) bool {
	if outer, ok := m.(*ssa.Lookup); ok {
		return isSharedMap(outer.X)
	}
	return ssax.LoadedLocation(m) != "" && isPreexisting(m)
}

// changesMemory reports whether instr changes a map that outlives its function, an entity in
// such a map, or an entity that the function is given.
func changesMemory(instr ssa.Instruction) bool {
	switch i := instr.(type) {
	case *ssa.MapUpdate:
		return isSharedMap(i.Map)
	case *ssa.Store:
		field, ok := i.Addr.(*ssa.FieldAddr)
		if !ok {
			return false
		}
		entity := field.X
		if found, ok := entity.(*ssa.Extract); ok {
			entity = found.Tuple
		}
		_, isParam := entity.(*ssa.Parameter)
		_, isElement := entity.(*ssa.Lookup)
		return isParam || isElement && isSharedMap(entity)
	}
	return false
}

func (ix *abstractIndex) isDrained(k *keeper) bool {
	return slices.ContainsFunc(k.channels, func(field string) bool { return ix.drained()[field] })
}

// findDrained returns the location keys of the channels that are received from or passed on, in a
// function that is used.
func (ix *abstractIndex) findDrained() map[string]bool {
	drained := map[string]bool{}
	for _, fn := range ix.p.AllDeclared() {
		if ix.p.InTest(fn.Pos()) || fn.Signature.Recv() != nil && ix.isUncalled(fn) {
			continue
		}
		for load := range ssax.Instrs[*ssa.UnOp](fn) {
			if _, ok := load.Type().Underlying().(*types.Chan); !ok {
				continue
			}
			mayReceive := func(use ssa.Instruction) bool {
				if call, ok := use.(*ssa.Call); ok {
					return ssax.BuiltinName(&call.Call) == "" // not len or close
				}
				return !slices.ContainsFunc(ssax.ChanOps(use), func(op *ssa.SelectState) bool { return op.Chan == load && op.Send != nil })
			}
			if slices.ContainsFunc(*load.Referrers(), mayReceive) {
				drained[ssax.LoadedLocation(load)] = true
			}
		}
	}
	return drained
}

// hasAdapterFor reports whether the analyzed code imports a real broker or database for calls of the given kind.
func (ix *abstractIndex) hasAdapterFor(kind catalog.Kind) bool {
	imported := ix.importedKinds()
	switch kind {
	case catalog.Publish, catalog.Receive, catalog.Ack, catalog.Requeue:
		return imported[catalog.Publish] || imported[catalog.Receive]
	}
	return imported[catalog.Write] || imported[catalog.SQL]
}

// findImportedKinds returns the kinds of the catalog's entries for the packages that the analyzed code imports.
func (ix *abstractIndex) findImportedKinds() map[catalog.Kind]bool {
	kinds, seen := map[catalog.Kind]bool{}, map[*types.Package]bool{}
	for pkg := range ix.p.entries.analyzed {
		for _, imported := range pkg.Imports() {
			if seen[imported] {
				continue
			}
			seen[imported] = true
			for _, e := range ix.p.entries.cat.EntriesOf(imported.Path()) {
				kinds[e.Kind] = kinds[e.Kind] || !catalog.StoreBrokers.Has(e.Broker)
			}
		}
	}
	return kinds
}
