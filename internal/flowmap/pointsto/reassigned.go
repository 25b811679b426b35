package pointsto

import (
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/summary"
)

// This file follows control flow for the strings that one function assigns repeatedly, so
// that each publish gets only its own topic:
//
//	if err != nil { reply.Topic = "failed"; return send(reply) }
//	reply.Topic = "done"; return send(reply)

// A location is the variable that addr points to, or one field of it.
type location struct {
	addr  ssa.Value
	field int
}

const wholeVariable = -1

func locationOf(addr ssa.Value) location {
	if field, ok := addr.(*ssa.FieldAddr); ok {
		return location{field.X, field.Field}
	}
	return location{addr, wholeVariable}
}

// stringAt returns the strings that loc may hold just before the instruction at. It returns
// nil if control flow excludes none of the function's assignments.
func (f *Frame) stringAt(loc location, at ssa.Instruction) *Set {
	writers, ok := f.writersOf(loc)
	if !ok || len(writers) < 2 {
		return nil
	}
	stores, ok := lastStores(loc, writers, at)
	if !ok || len(stores) == 0 || len(stores) == len(writers) {
		return nil
	}
	return f.Program.lazySet(func(s *Set) {
		for _, store := range stores {
			if t := ssax.StructOf(store.Val.Type()); t != nil { // it replaces the whole struct
				f.selectMember(s, store.Val, fieldOf(t, loc.field))
			} else {
				s.include(f.Value(store.Val))
			}
		}
	})
}

// writersOf returns the stores and calls that may change loc. ok is false if its address
// is kept, so that any instruction may.
func (f *Frame) writersOf(loc location) (writers []ssa.Instruction, ok bool) {
	if loc.addr.Referrers() == nil { // a global
		return nil, false
	}
	for _, ref := range *loc.addr.Referrers() {
		var more []ssa.Instruction
		ok := true
		switch ref := ref.(type) {
		case *ssa.UnOp, *ssa.Return:
		case *ssa.Store:
			more, ok = []ssa.Instruction{ref}, ref.Addr == loc.addr
		case *ssa.FieldAddr:
			if ref.Field == loc.field {
				more, ok = f.writersOf(location{ref, wholeVariable})
			}
		case *ssa.MakeInterface:
			more, ok = f.writersOf(location{ref, wholeVariable})
		case *ssa.MakeClosure: // it may run at any time, so it must only read
			captured := ssax.CapturedAs(ref, loc.addr)
			more, ok = f.writersOf(location{captured, loc.field})
			ok = ok && len(more) == 0
		case *ssa.Call:
			if !f.consumesArguments(ref) {
				more = []ssa.Instruction{ref}
			}
		default:
			ok = false
		}
		if !ok {
			return nil, false
		}
		writers = append(writers, more...)
	}
	return writers, true
}

// lastStores returns the last of the writers on each path to the instruction at. ok is false
// if one is a call, or if a path keeps a value from outside the function.
func lastStores(loc location, writers []ssa.Instruction, at ssa.Instruction) (stores []*ssa.Store, ok bool) {
	seen := map[*ssa.BasicBlock]bool{}
	var search func(block *ssa.BasicBlock, end int) bool
	search = func(block *ssa.BasicBlock, end int) bool {
		for _, instr := range slices.Backward(block.Instrs[:end]) {
			if v, isValue := instr.(ssa.Value); isValue && v == loc.addr {
				_, isNew := v.(*ssa.Alloc)
				return isNew
			}
			if slices.Contains(writers, instr) {
				store, isStore := instr.(*ssa.Store)
				if isStore && !slices.Contains(stores, store) {
					stores = append(stores, store)
				}
				return isStore
			}
		}
		for _, pred := range block.Preds {
			if seen[pred] {
				continue
			}
			if seen[pred] = true; !search(pred, len(pred.Instrs)) {
				return false
			}
		}
		return len(block.Preds) > 0
	}
	ok = search(at.Block(), slices.Index(at.Block().Instrs, at))
	return stores, ok
}

// consumesArguments reports whether call encodes or sends a message. Such a call is taken
// to neither change its arguments nor keep them.
func (f *Frame) consumesArguments(call *ssa.Call) bool {
	if _, name := CalleeOf(&call.Call); strings.HasPrefix(name, "Marshal") {
		return true
	}
	if call.Parent() != f.SSA {
		return false
	}
	m := f.Program.module
	n := m.callNode(f.Func, call)
	return summary.CallReaches(m.prog.Summary, n, ir.Publishes) || summary.CallReaches(m.prog.Summary, n, ir.WritesOutbox)
}

// operand returns the objects that call receives for v.
func (f *Frame) operand(instr ssa.CallInstruction, v ssa.Value) *Set {
	addr := v
	box, isBoxed := v.(*ssa.MakeInterface)
	if isBoxed {
		addr = box.X
	}
	call, isImmediate := instr.(*ssa.Call)
	_, isPointer := addr.Type().Underlying().(*types.Pointer)
	if !isImmediate || !isPointer || !f.consumesArguments(call) {
		return f.Value(v)
	}
	switch s := f.structAt(addr, call); {
	case s == nil:
		return f.Value(v)
	case isBoxed:
		return f.Program.newSet(&Object{kind: boxed, Type: addr.Type(), inner: s})
	default:
		return s
	}
}

// structAt returns views of the structs that addr points to, whose strings are those just
// before the instruction at. It returns nil if the structs themselves are as precise.
func (f *Frame) structAt(addr ssa.Value, at ssa.Instruction) *Set {
	t, p := ssax.StructOf(addr.Type()), f.Program
	if t == nil {
		return nil
	}
	var current []*member
	for i := range t.NumFields() {
		if ssax.IsString(t.Field(i).Type()) {
			if s := f.stringAt(location{addr, i}, at); s != nil {
				current = append(current, &member{fieldOf(t, i), s})
			}
		}
	}
	if len(current) == 0 {
		return nil
	}
	return p.lazySet(func(s *Set) {
		f.Value(addr).each(func(o *Object) {
			// A view of a view may be made by a recursive function, without end.
			if o.kind == aggregate && o.original == nil {
				o = &Object{kind: aggregate, Type: o.Type, Origin: o.Origin, members: slices.Clip(current), original: o}
			}
			s.add(o)
		})
	})
}
