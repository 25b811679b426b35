package lower

import (
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file recognizes the stubs and empty channels that stand in for an adapter in example code.

// isStub reports whether fn, which may be nil, stands in for an adapter.
func (ix *abstractIndex) isStub(fn *ssa.Function) bool {
	switch {
	case fn == nil, !ix.p.out.Whole, fn.Object() == nil, !ix.p.out.Own[ssax.PackageOf(fn)]:
		return false
	case ix.returnsLibraryOptions(fn):
		return false
	case fn.Signature.Recv() != nil:
		return ix.isStubType(fn.Signature.Recv().Type())
	case isConstructor(fn):
		return false
	}
	return isBlank(fn) && namesAccess(fn.Name())
}

// returnsLibraryOptions reports whether fn takes no argument and returns a struct of another module.
// Libraries ask for such methods, and a literal is their whole body:
//
//	func (MailArgs) InsertOpts() river.InsertOpts { return river.InsertOpts{MaxAttempts: 5} }
func (ix *abstractIndex) returnsLibraryOptions(fn *ssa.Function) bool {
	return fn.Signature.Params().Len() == 0 && isConstructor(fn) && !ix.isOwn(fn.Signature.Results().At(0).Type())
}

// isConstructor reports whether the only result of fn is a struct, or a pointer to one. Returning
// a literal is all that such a function is meant to do.
func isConstructor(fn *ssa.Function) bool {
	results := fn.Signature.Results()
	return results.Len() == 1 && ssax.StructOf(results.At(0).Type()) != nil
}

// namesAccess reports whether a function is named like an operation of a store, inbox or broker.
func namesAccess(name string) bool {
	name = phrase.UpperFirst(name)
	verbs := []*heuristic.Rule{
		heuristic.WriteMethod, heuristic.DeltaVerb, heuristic.InboxRole, heuristic.PublishMethod, heuristic.AckMethod,
	}
	return slices.ContainsFunc(verbs, func(verb *heuristic.Rule) bool { return verb.Matches(name) })
}

// isStubType reports whether all methods of t are blank, and its name does not say that this is intended.
func (ix *abstractIndex) isStubType(t types.Type) bool {
	return ix.p.out.Whole && ix.isOwn(t) && !isMeantToBeBlank(t) && ix.isBlankType(t)
}

// printsMessages reports whether t is blank, and prints what it is given to publish. Whatever it is called,
// it stands in for a broker if its interface has no better implementation.
func (ix *abstractIndex) printsMessages(t types.Type) bool {
	if !ix.p.out.Whole || !ix.isOwn(t) || !ix.isBlankType(t) {
		return false
	}
	for method := range ssax.NamedOf(t).Methods() {
		if heuristic.PublishMethod.Matches(method.Name()) {
			for range ssax.Instrs[*ssa.Call](ix.p.SSA.FuncValue(method)) {
				return true
			}
		}
	}
	return false
}

// isBlankType reports whether t, a type of the module, has methods, all of which are blank and undeclared.
func (ix *abstractIndex) isBlankType(t types.Type) bool {
	for method := range ssax.NamedOf(t).Methods() { // this decides most types, and is much cheaper than their method set
		if fn := ix.p.SSA.FuncValue(method); fn == nil || !isBlank(fn) {
			return false
		}
	}
	methods := types.NewMethodSet(types.NewPointer(ssax.NamedOf(t)))
	for m := range methods.Methods() {
		method := m.Obj().(*types.Func)
		isDeclared := len(ix.p.Annotations.Callees[ssax.FuncKey(method)]) > 0 ||
			ix.p.entries.lookup(ssax.CatalogSymbols(method, t)) != nil
		if fn := ix.p.SSA.FuncValue(method); fn == nil || isDeclared || !isBlank(fn) {
			return false
		}
	}
	return methods.Len() > 0
}

// isMeantToBeBlank reports whether the name or package of t says that it only logs or does nothing.
func isMeantToBeBlank(t types.Type) bool {
	name := ssax.TypeName(t)
	switch {
	case heuristic.NoOpType.Matches(ssax.QualifiedName(t)), heuristic.TestDoubleType.Matches(name):
		return true
	case strings.HasPrefix(name, "Unimplemented"): // the base of a generated server
		return true
	}
	return heuristic.SupportRole.Find(heuristic.Words(name)...).OK() // LogPublisher
}

// isBlank reports whether fn at most prints, panics, runs its callback and returns literals.
func isBlank(fn *ssa.Function) bool {
	return len(fn.Blocks) == 1 && !slices.ContainsFunc(fn.Blocks[0].Instrs, func(instr ssa.Instruction) bool {
		switch i := instr.(type) {
		case *ssa.Alloc, *ssa.MakeInterface, *ssa.ChangeInterface, *ssa.Convert, *ssa.Slice, *ssa.FieldAddr, *ssa.IndexAddr, *ssa.UnOp, *ssa.Panic:
			return false
		case *ssa.Store:
			return allocOf(baseOf(i.Addr)) == nil
		case *ssa.Call:
			param, _ := i.Call.Value.(*ssa.Parameter)
			isCallback := fn.Signature.Recv() != nil && slices.Index(fn.Params, param) > 0
			return i.Call.IsInvoke() || !isCallback && !catalog.OnlyPrints(calleeSymbol(&i.Call))
		case *ssa.Return:
			return slices.ContainsFunc(i.Results, func(v ssa.Value) bool { return !ssax.IsError(v.Type()) && !isMadeUp(v) })
		}
		return true
	})
}

// isMadeUp reports whether v is a constant, a composite literal or the address of one.
func isMadeUp(v ssa.Value) bool {
	if load, ok := ssax.Unbox(v).(*ssa.UnOp); ok {
		v = load.X
	}
	alloc, ok := ssax.Unbox(v).(*ssa.Alloc)
	return ok && alloc.Comment == "complit" || isConstant(v)
}

// arrivesFromOutside reports whether t is an event or struct that the module neither builds nor
// sends on a channel. Only a missing adapter can then fill a channel of them.
func (ix *abstractIndex) arrivesFromOutside(t types.Type) bool {
	if !ix.p.out.Whole || !ix.isOwn(t) || ix.isBuilt(t) || slices.Contains(ix.supply().sent, ssax.NamedOf(t)) {
		return false
	}
	return ix.p.types.isEvent("", t) || ix.p.types.isRecord(t) && ssax.StructOf(ssax.NamedOf(t)).NumFields() > 0
}

// isBuilt reports whether the module fills in values of the struct t, as an adapter does.
func (ix *abstractIndex) isBuilt(t types.Type) bool { return ix.supply().built[ssax.TypeSymbol(t)] }

// recordBuilt records the type of the local struct, if any, in a field of which store stores.
// A main function only makes up samples.
func (s *supply) recordBuilt(store *ssa.Store) {
	if field, ok := store.Addr.(*ssa.FieldAddr); ok && allocOf(field.X) != nil && store.Parent().Name() != "main" {
		s.built[ssax.TypeSymbol(field.X.Type())] = true
	}
}
