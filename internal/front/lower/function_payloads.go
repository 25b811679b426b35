package lower

import (
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"
	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// recordPayloads lists the structs of plain data that the function takes, passes on or gets from a call.
func (b *funcBuilder) recordPayloads() {
	add := func(t types.Type) {
		if named := ssax.NamedOf(t); named != nil {
			if p := memo.Get(&b.types.payloads, named, b.types.findPayload); p != nil && !slices.Contains(b.out.Payloads, p) {
				b.out.Payloads = append(b.out.Payloads, p)
			}
		}
	}
	for _, param := range b.fn.Params {
		add(param.Type())
		if jobKindOf(param.Type()) != "" {
			add(ssax.NamedOf(param.Type()).TypeArgs().At(0))
		}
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
	p, isEncodable := &ir.Payload{Type: t.Obj().Name(), Versions: versionFields(s), Undecoded: undecodedFields(s)}, false
	for field := range s.Fields() {
		if !field.Exported() {
			continue
		}
		p.Fields = append(p.Fields, field.Name())
		_, isBasic := field.Type().Underlying().(*types.Basic)
		isEncodable = isEncodable || isBasic || t.NumMethods() == 0
		if heuristic.EventTimeField.Matches(field.Name()) {
			p.Time = field.Name()
		}
		if header := ssax.StructOf(field.Type()); header != nil {
			// The plain version of a header is usually that of its format.
			p.Versions = append(p.Versions, slices.DeleteFunc(versionFields(header), heuristic.FormatVersionField.Matches)...)
			for _, name := range undecodedFields(header) {
				if !field.Embedded() {
					name = field.Name() + "." + name
				}
				p.Undecoded = append(p.Undecoded, name)
			}
		}
	}
	if !isEncodable {
		return nil
	}
	return p
}

// versionFields returns the integer fields of s that are named like versions, in Go or in JSON.
// A string such as "1.0" is the version of a format.
func versionFields(s *types.Struct) (names []string) {
	for i := range s.NumFields() {
		field := s.Field(i)
		basic, isBasic := typeutil.Dereference(field.Type()).Underlying().(*types.Basic)
		if !field.Exported() || !isBasic || basic.Info()&types.IsInteger == 0 {
			continue
		}
		key := taggedName(s, i, "json")
		if m := heuristic.VersionColumn.Find(field.Name(), key); m.OK() && !heuristic.EventTimeField.Matches(m.Name) {
			names = append(names, m.Name)
		}
	}
	return names
}

// undecodedFields returns the fields of s that are not exported, or that a tag hides from JSON.
func undecodedFields(s *types.Struct) (names []string) {
	for i := range s.NumFields() {
		if field := s.Field(i); !field.Embedded() && (!field.Exported() || taggedName(s, i, "json") == "-") {
			names = append(names, field.Name())
		}
	}
	return names
}
