package lower

import (
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// bufferedValues returns the values that i appends to a slice in a field or global,
// as in b.items = append(b.items, x).
func bufferedValues(i *ssa.Store) []ssa.Value {
	c, ok := i.Val.(*ssa.Call)
	if !ok || ssax.BuiltinName(&c.Call) != "append" || ssax.LocationKey(i.Addr) == "" {
		return nil
	}
	if f, ok := i.Addr.(*ssa.FieldAddr); ok && allocOf(f.X) != nil {
		return nil // a local struct
	}
	if f, ok := i.Addr.(*ssa.FieldAddr); ok && isLoadedRecord(f.X, map[ssa.Value]bool{}) {
		return nil // a copy that the function goes on to store or return
	}
	vs, _ := ssax.VariadicArgs(c.Call.Args[1])
	return vs
}

// isLoadedRecord reports whether v is, or is part of, the result of a call that can fail.
func isLoadedRecord(v ssa.Value, seen map[ssa.Value]bool) bool {
	if seen[v] {
		return false
	}
	seen[v] = true
	switch v := v.(type) {
	case *ssa.FieldAddr:
		return isLoadedRecord(v.X, seen)
	case *ssa.UnOp:
		if v.Op != token.MUL {
			return false
		}
		return isLoadedRecord(v.X, seen) || isLoadedRecord(capturedValue(v), seen)
	case *ssa.Phi:
		return slices.ContainsFunc(v.Edges, func(e ssa.Value) bool { return isLoadedRecord(e, seen) })
	case *ssa.Extract:
		results := v.Tuple.Type().(*types.Tuple)
		return ssax.IsError(results.At(results.Len() - 1).Type())
	}
	return false
}

func (b *funcBuilder) bufferNode(i *ssa.Store) *ir.Node {
	vs := bufferedValues(i)
	key := ssax.LocationKey(i.Addr)
	n := &ir.Node{Pos: b.syntax.position(i.Pos()), Text: shortKey(key), Args: []*ir.Value{{Kind: ir.ValueGlobal, Name: key}}, ArgLineage: b.deps.lineages(vs)}
	if f, ok := i.Addr.(*ssa.FieldAddr); ok && b.isNonReceiverParam(f.X) {
		n.Edit().BufferOwner = b.deps.lineage(f.X).Flatten()
	}
	return n
}

// isNonReceiverParam reports whether v is a parameter other than the receiver.
func (ix *funcIndex) isNonReceiverParam(v ssa.Value) bool {
	p, ok := v.(*ssa.Parameter)
	return ok && (ix.fn.Signature.Recv() == nil || p != ix.fn.Params[0])
}

// shortKey returns the unqualified field or variable name of a location key.
func shortKey(key string) string { return key[strings.LastIndexAny(key, "./")+1:] }

// recordBufferRead records a load of a slice in a field or global whose elements
// are used.
func (b *funcBuilder) recordBufferRead(instr ssa.Instruction) {
	u, ok := instr.(*ssa.UnOp)
	if !ok || !ssax.IsSlice(u.Type()) {
		return
	}
	key := ssax.LoadedLocation(u)
	if key == "" || slices.Contains(b.out.BuffersRead, key) || !slices.ContainsFunc(*u.Referrers(), usesElements) {
		return
	}
	b.out.BuffersRead = append(b.out.BuffersRead, key)
}

// usesElements reports whether i does more with a slice than append to it, measure
// it or reslice it.
func usesElements(i ssa.Instruction) bool {
	switch i := i.(type) {
	case *ssa.Call:
		return !slices.Contains([]string{"append", "len", "cap"}, ssax.BuiltinName(&i.Call))
	case *ssa.Slice:
		return false
	}
	return true
}
