package lower

import (
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file handles per-attempt headers: those, such as a signature or its timestamp, that the sender of
// a webhook computes anew each time it retries. They arrive with the message, but can neither identify
// nor order it, so their lineage is nondeterministic like that of time.Now().

// changesPerAttempt reports whether v reads a per-attempt header.
//
// It reports false if the header is passed, along with a []byte, to a function that has neither source
// nor a catalog entry. Such a function probably verifies the body and returns the event. Its result
// is assumed to derive from all arguments, so the header would make the event seem nondeterministic:
//
//	event, err := gateway.Parse(body, r.Header.Get("Stripe-Signature"))
func (ix *funcIndex) changesPerAttempt(v ssa.Value) bool {
	if name := headerReadBy(v); name == "" || !catalog.ChangesPerAttempt(name) {
		return false
	}
	return !ssax.HasUse(v, func(call *ssa.Call) bool {
		takesBody := slices.ContainsFunc(call.Call.Args, func(arg ssa.Value) bool { return isBytes(arg.Type()) })
		return takesBody && !hasBody(call) && ix.entries.of(&call.Call) == nil
	})
}

// withAttemptFields returns the lineage of a loaded struct in which a field has just been overwritten
// with a nondeterministic value, in a function that reads a per-attempt header. Otherwise it returns nil.
//
//	json.Unmarshal(body, &e)
//	e.Version = sentAt
//	apply(e)
//
// The usual lineage of a variable ignores the order of stores, so e.Version would seem to come from body too.
func (lb *lineageBuilder) withAttemptFields(load *ssa.UnOp) *ir.Lineage {
	variable, isLocal := load.X.(*ssa.Alloc)
	fields, isStruct := load.Type().Underlying().(*types.Struct)
	if !isLocal || !isStruct {
		return nil
	}
	if !slices.ContainsFunc(lb.out.Exchange.Headers, catalog.ChangesPerAttempt) { // recordExchange must have run
		return nil
	}
	whole := lb.of(variable)
	out := new(ir.Lineage)
	isReplaced := false
	for i := range fields.NumFields() {
		name := fields.Field(i).Name()
		from := whole.Field(name)
		if last := lb.of(lastAssigned(variable, i, load)); isOnlyNondeterministic(last) {
			from, isReplaced = last, true
		}
		out.AddField(name, from, 0)
	}
	if !isReplaced {
		return nil
	}
	return out
}

// isOnlyNondeterministic reports whether lineage, which may be nil, has a nondeterministic source and no other.
func isOnlyNondeterministic(lineage *ir.Lineage) bool {
	return lineage != nil && lineage.Sources == ir.FromNondeterministic && len(lineage.Refs) == 0
}

// lastAssigned returns the value that the block of load has assigned to a field of the variable,
// or nil if there is none or a call has taken the whole variable since. It misses a change by a
// closure, or through the address of the field.
func lastAssigned(variable *ssa.Alloc, field int, load ssa.Instruction) ssa.Value {
	instrs := load.Block().Instrs
	for _, instr := range slices.Backward(instrs[:slices.Index(instrs, load)]) {
		switch instr := instr.(type) {
		case *ssa.Store:
			if to, ok := instr.Addr.(*ssa.FieldAddr); ok && to.X == variable && to.Field == field {
				return instr.Val
			}
			if instr.Addr == variable {
				return nil
			}
		case *ssa.Call:
			if slices.ContainsFunc(instr.Call.Args, func(arg ssa.Value) bool { return ssax.Unbox(arg) == variable }) {
				return nil
			}
		}
	}
	return nil
}
