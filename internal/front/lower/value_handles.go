package lower

import (
	"cmp"
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file finds the ways in which a transaction travels other than as an argument.

// admitsTx is like [ir.Value.AdmitsTx] for a type.
func (ti *typeInfo) admitsTx(t types.Type) bool {
	return ti.Of(t) == catalog.Tx || ti.Of(t) == catalog.Either
}

// wrapsTx reports whether t admits a transaction, or is a struct with a field that does.
func (ti *typeInfo) wrapsTx(t types.Type) bool {
	return ti.admitsTx(t) || ssax.HasField(t, ti.admitsTx)
}

// lookupClass returns the class of the transaction that a call of Context.Value looks for, or "".
func (ti *typeInfo) lookupClass(lookup *ssa.Call) catalog.Class {
	for _, use := range *lookup.Referrers() {
		if t, ok := use.(*ssa.TypeAssert); ok && ti.wrapsTx(t.AssertedType) {
			return cmp.Or(ti.Of(t.AssertedType), catalog.Either)
		}
	}
	return ""
}

// recordReassignment adds s to Func.Reassigns if it belongs there.
func (b *funcBuilder) recordReassignment(s *ssa.Store) {
	key := ssax.LocationKey(s.Addr)
	switch addr := s.Addr.(type) {
	case *ssa.FreeVar:
		key = ir.FreeKey(b.out.Symbol, b.freeIndex(addr))
	case *ssa.FieldAddr:
		if allocOf(addr.X) != nil { // the struct is under construction
			return
		}
	}
	t := s.Val.Type()
	if key != "" && !ssax.IsFunc(t) && b.types.MayHoldHandle(t) {
		b.out.Reassigns = append(b.out.Reassigns, ir.Reassignment{Key: key, Value: b.values.of(s.Val)})
	}
}

// isRebound reports whether v is a struct that gets a handle of its own, and so is more than a copy:
//
//	bound := *repo; bound.db = tx
func (b *valueBuilder) isRebound(v ssa.Value) bool {
	isHandle := func(x ssa.Value) bool { return b.types.wrapsTx(x.Type()) }
	return slices.ContainsFunc(b.fieldStores[allocOf(v)], func(f fieldStore) bool {
		call, isCall := f.value.(*ssa.Call)
		return isHandle(f.value) || isCall && b.types.MayHoldHandle(call.Type()) && slices.ContainsFunc(call.Call.Args, isHandle)
	})
}

// mayReplaceHandle reports whether field i of the literal x starts with a handle that a second
// store or a functional option may replace.
func mayReplaceHandle(x ssa.Value, literal *ir.Value, i int) bool {
	if first := literal.Of[i]; allocOf(x) == nil || first.Class != catalog.Pool && !first.AdmitsTx() {
		return false
	}
	return slices.Contains(literal.Names[i+1:], literal.Names[i]) || slices.ContainsFunc(*x.Referrers(), func(use ssa.Instruction) bool {
		call, ok := use.(*ssa.Call)
		return ok && call.Call.StaticCallee() == nil
	})
}

// presentHandle computes Answer.Present for the bool v.
func (b *outcomeBuilder) presentHandle(v ssa.Value) *ir.Value {
	if and, ok := v.(*ssa.Phi); ok && len(and.Edges) == 2 { // ok && tx != nil
		if k, ok := and.Edges[0].(*ssa.Const); ok && ssax.IsZero(k) {
			v = and.Edges[1]
		}
	}
	var test ir.Predicate
	if b.setSubject(&test, parsePredicate(v)); test.Handle.AdmitsTx() && test.Outcome(0) == ir.Yes {
		return test.Handle
	}
	return nil
}
