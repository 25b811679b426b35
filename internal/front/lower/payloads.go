package lower

import (
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// recordPayloads lists the structs of plain data that the function takes, passes on or gets from a call.
func (b *funcBuilder) recordPayloads() {
	add := func(t types.Type) {
		if named := ssax.NamedOf(t); named != nil {
			if p := b.types.payloads.Get(named, b.types.findPayload); p != nil && !slices.Contains(b.out.Payloads, p) {
				b.out.Payloads = append(b.out.Payloads, p)
			}
		}
	}
	for _, param := range b.fn.Params {
		add(param.Type())
	}
	for instr := range ssax.AllInstrs(b.fn) {
		call, ok := instr.(ssa.CallInstruction)
		if !ok {
			continue
		}
		_, args := ssax.ReceiverAndArgs(call.Common())
		for _, arg := range args {
			add(ssax.Unbox(arg).Type())
		}
		if results := call.Common().Signature().Results(); results.Len() > 0 {
			add(results.At(0).Type())
		}
	}
}

// findPayload describes t, or returns nil unless it is data that an encoder could send.
// The message of a client library is only the carrier of a payload.
func (ti *typeInfo) findPayload(t *types.Named) *ir.Payload {
	s := ssax.StructOf(t)
	if s == nil || ti.Of(t) != "" || !ti.isData(t) {
		return nil
	}
	p, isEncodable := &ir.Payload{Type: t.Obj().Name()}, false
	for field := range s.Fields() {
		if !field.Exported() {
			continue
		}
		basic, isBasic := field.Type().Underlying().(*types.Basic)
		isEncodable = isEncodable || isBasic || t.NumMethods() == 0
		switch name := field.Name(); {
		case heuristic.EventTimeField.Matches(name):
			p.Time = name
		case isBasic && basic.Info()&types.IsInteger != 0 && heuristic.RowVersionColumn.Matches(name): // "1.0" is that of a format
			p.Version = name
		}
	}
	if !isEncodable {
		return nil
	}
	return p
}
