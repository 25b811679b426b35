package lower

import (
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file recognizes a module without adapters, and the stubs that stand in for them.

// isSketch computes [ir.Program.Sketch].
func (p *Lowerer) isSketch() bool {
	mayBeAdapter := func(pkg *types.Package) bool { return !p.out.Own[pkg.Path()] && catalog.MayBeAdapter(pkg.Path()) }
	return p.out.Whole && !slices.ContainsFunc(p.Units, func(u *Unit) bool {
		return p.out.Own[u.Path] && slices.ContainsFunc(u.Types.Imports(), mayBeAdapter)
	})
}

// isStub reports whether fn, which may be nil, stands in for an adapter.
func (ix *abstractIndex) isStub(fn *ssa.Function) bool {
	switch {
	case fn == nil, !ix.p.out.Sketch, fn.Object() == nil:
		return false
	case fn.Signature.Recv() != nil:
		return ix.isStubType(fn.Signature.Recv().Type())
	}
	results := fn.Signature.Results()
	isConstructor := results.Len() == 1 && recordName(results.At(0).Type()) != "" && !heuristic.ReadVerb.Matches(fn.Name())
	return isBlank(fn) && !isConstructor
}

// isStubType reports whether all methods of t are blank, and its name does not say that this is intended.
func (ix *abstractIndex) isStubType(t types.Type) bool {
	if !ix.p.out.Sketch || !ix.isOwn(t) || heuristic.NoOpType.Matches(ssax.TypeName(t)) {
		return false
	}
	methods := types.NewMethodSet(types.NewPointer(ssax.NamedOf(t)))
	for m := range methods.Methods() {
		if fn := ix.p.SSA.FuncValue(m.Obj().(*types.Func)); fn == nil || !isBlank(fn) {
			return false
		}
	}
	return methods.Len() > 0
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
			_, isCallback := i.Call.Value.(*ssa.Parameter)
			return i.Call.IsInvoke() || !(isCallback && fn.Signature.Recv() != nil) && !catalog.OnlyPrints(calleeSymbol(&i.Call))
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

// arrivesFromOutside reports whether t is an event or struct of a sketch that sends none on a channel.
func (ix *abstractIndex) arrivesFromOutside(t types.Type) bool {
	return ix.p.out.Sketch && ix.isOwn(t) && (ix.p.types.isEvent("", t) || ix.p.types.isRecord(t)) && !slices.Contains(ix.supply().sent, ssax.NamedOf(t))
}
