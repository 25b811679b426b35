package pointsto

import (
	"go/token"
	"go/types"

	"golang.org/x/tools/go/ssa"
	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
)

// This file generates the constraints of instructions other than calls.

func isTracked(t types.Type) bool {
	if _, basic := t.Underlying().(*types.Basic); basic {
		return ssax.IsString(t)
	}
	n, _ := t.(*types.Named)
	return n == nil || n.Obj().Pkg() != nil && n.Obj().Pkg().Path() != "context" && n.Obj().Pkg().Path() != "time"
}

// Value returns the objects that v, a value of the function of f, may be.
func (f *Frame) Value(v ssa.Value) *Set {
	s := f.values[v]
	if s == nil {
		s = f.Program.lazySet(func(s *Set) {
			if isTracked(v.Type()) {
				f.define(s, v)
			}
		})
		f.values[v] = s
	}
	return s
}

func (f *Frame) define(s *Set, v ssa.Value) {
	p := f.Program
	switch v := v.(type) {
	case *ssa.Const:
		if value, ok := ssax.StringConst(v); ok {
			s.add(p.textObject(Text{Value: value}))
		}
	case *ssa.Global:
		if p.globals[v] == nil {
			p.globals[v] = p.newVariable(typeutil.Dereference(v.Type()))
		}
		s.add(p.globals[v])
	case *ssa.Alloc:
		o := p.newVariable(typeutil.Dereference(v.Type()))
		s.add(o)
		if ssax.HasField(o.Type, ssax.IsFunc) && len(ssax.StoredValues(v)) == 0 {
			p.addRow(o)
		}
	case *ssa.MakeMap, *ssa.MakeChan, *ssa.MakeSlice:
		s.add(&Object{kind: aggregate})
	case *ssa.Function:
		s.add(&Object{kind: function, fn: v})
	case *ssa.MakeClosure:
		s.add(&Object{kind: function, fn: v.Fn.(*ssa.Function), free: f.valuesOf(v.Bindings)})
	case *ssa.MakeInterface:
		s.add(&Object{kind: boxed, Type: v.X.Type(), inner: f.Value(v.X)})
	case *ssa.ChangeType, *ssa.ChangeInterface, *ssa.Convert:
		s.include(f.Value(ssax.FirstOperand(v)))
	case *ssa.Slice:
		if ssax.IsString(v.Type()) {
			s.add(p.unknown)
		} else {
			s.include(f.Value(v.X))
		}
	case *ssa.Phi:
		for _, edge := range v.Edges {
			s.include(f.Value(edge))
		}
	case *ssa.TypeAssert:
		f.assert(s, v)
	case *ssa.BinOp:
		s.include(p.concat(f.Value(v.X), f.Value(v.Y)))
	case *ssa.UnOp:
		f.load(s, v)
	case *ssa.Field:
		f.selectMember(s, v.X, fieldOf(ssax.StructOf(v.X.Type()), v.Field))
	case *ssa.Index:
		f.selectMember(s, v.X, selector{})
	case *ssa.FieldAddr:
		f.address(s, v.X, fieldOf(ssax.StructOf(v.X.Type()), v.Field))
	case *ssa.IndexAddr:
		f.elementAddress(s, v)
	case *ssa.Lookup:
		f.lookup(s, v)
	case *ssa.Extract:
		f.extract(s, v)
	case *ssa.Call:
		f.result(s, v, 0)
	}
}

func (f *Frame) valuesOf(values []ssa.Value) []*Set {
	sets := make([]*Set, len(values))
	for i, v := range values {
		sets[i] = f.Value(v)
	}
	return sets
}

func (f *Frame) assert(s *Set, v *ssa.TypeAssert) {
	f.Value(v.X).each(func(o *Object) {
		switch {
		case o.kind != boxed, types.IsInterface(v.AssertedType) && types.AssignableTo(o.Type, v.AssertedType):
			s.add(o)
		case types.Identical(o.Type, v.AssertedType):
			s.include(o.inner)
		}
	})
}

func (f *Frame) load(s *Set, v *ssa.UnOp) {
	if v.Op == token.ARROW {
		f.selectMember(s, v.X, selector{})
		return
	}
	var current *Set
	switch {
	case ssax.IsString(v.Type()):
		current = f.stringAt(locationOf(v.X), v)
	case isInline(v.Type()):
		current = f.structAt(v.X, v)
	}
	if current != nil {
		s.include(current)
		return
	}
	f.Value(v.X).each(func(o *Object) {
		if o.kind == pointer {
			s.include(o.inner)
		} else {
			s.add(o)
		}
	})
}

func (f *Frame) selectMember(s *Set, x ssa.Value, sel selector) {
	f.Value(x).each(func(o *Object) { s.include(f.Program.member(o, sel)) })
}

func (f *Frame) address(s *Set, x ssa.Value, sel selector) {
	f.Value(x).each(func(o *Object) {
		if m := f.Program.member(o, sel); isInline(sel.typ) {
			s.include(m)
		} else {
			s.add(m.pointer())
		}
	})
}

// elementAddress keeps the structs of a slice literal apart, because they may be the
// rows of a routing table.
func (f *Frame) elementAddress(s *Set, v *ssa.IndexAddr) {
	p, elem := f.Program, typeutil.Dereference(v.Type())
	_, literal := v.X.(*ssa.Alloc)
	if _, fixed := v.Index.(*ssa.Const); !literal || !fixed || ssax.StructOf(elem) == nil || !isInline(elem) {
		f.address(s, v.X, selector{typ: elem})
		return
	}
	row := p.newVariable(elem)
	s.add(row)
	p.addRow(row)
	f.Value(v.X).each(func(o *Object) { p.member(o, selector{}).add(row) })
}

func (f *Frame) eachEntry(m ssa.Value, visit func(key, value *Set)) {
	p := f.Program
	f.Value(m).each(func(o *Object) {
		if o.kind == setting {
			o = p.unknown
		}
		p.member(o, entries).each(func(e *Object) { visit(p.member(e, entryKey), p.member(e, entryValue)) })
	})
}

func (f *Frame) lookup(s *Set, v *ssa.Lookup) {
	f.Value(v.Index).eachOrUnknown(func(want *Object) {
		f.eachEntry(v.X, func(key, value *Set) {
			if !want.Text().IsConst() {
				s.include(value)
				return
			}
			key.eachOrUnknown(func(have *Object) {
				if !have.Text().IsConst() || have.text.Value == want.text.Value {
					s.include(value)
				}
			})
		})
	})
}

func (f *Frame) extract(s *Set, v *ssa.Extract) {
	switch tuple := v.Tuple.(type) {
	case *ssa.Call:
		f.result(s, tuple, v.Index)
	case *ssa.Next:
		f.eachEntry(tuple.Iter.(*ssa.Range).X, func(key, value *Set) { s.include([]*Set{1: key, 2: value}[v.Index]) })
	case *ssa.Select:
		index := 2 // the received values follow the case number and the ok flag
		for _, state := range tuple.States {
			if state.Dir == types.RecvOnly {
				if index == v.Index {
					f.selectMember(s, state.Chan, selector{})
				}
				index++
			}
		}
	default: // a comma-ok form
		s.include(f.Value(tuple))
	}
}

func (f *Frame) store(instr *ssa.Store) {
	p, t := f.Program, instr.Val.Type()
	if !isTracked(t) {
		return
	}
	value := f.Value(instr.Val)
	var initializes, overrides bool
	if field, ok := instr.Addr.(*ssa.FieldAddr); ok {
		if ssax.IsFunc(t) && !p.module.declares(field.X.Type()) && p.module.prog.IR.Own[f.Func.Package] { // such as the Run field of a command
			value.each(func(o *Object) { p.enterRoot(o.fn, o) })
		}
		_, local := field.X.(*ssa.Alloc)
		initializes, overrides = local, !local && ssax.IsString(t) && instr.Block().Index == 0
	}
	f.Value(instr.Addr).each(func(dst *Object) {
		switch {
		case isInline(t):
			value.each(func(src *Object) { p.assign(dst, src) })
		case dst.kind == pointer:
			variable := dst.inner
			variable.overridden = variable.overridden || overrides
			variable.onDemand(func() {
				if !initializes || !variable.overridden {
					value.each(variable.add)
				}
			})
		}
	})
}

func (f *Frame) update(instr *ssa.MapUpdate) {
	p, key, value := f.Program, f.Value(instr.Key), f.Value(instr.Value)
	entry := &Object{kind: aggregate, members: []*member{{entryKey, key}, {entryValue, value}}}
	f.Value(instr.Map).each(func(o *Object) { p.member(o, entries).add(entry) })
	if ssax.IsString(instr.Key.Type()) {
		p.label(value, instr.Value.Type(), key)
	}
}

func (f *Frame) send(ch, x ssa.Value, pos token.Pos, instr ssa.Instruction) {
	p := f.Program
	f.Value(ch).each(func(o *Object) { p.member(o, selector{}).include(f.Value(x)) })
	if n := p.module.sendNode(f.Func, pos); n != nil {
		f.Calls = append(f.Calls, &Call{Frame: f, Node: n, Instr: instr, Receiver: f.Value(ch), Args: []*Set{f.Value(x)}})
	}
}

func (f *Frame) result(s *Set, v *ssa.Call, index int) {
	p := f.Program
	switch ssax.BuiltinName(&v.Call) {
	case "":
		s.include(f.calls[v].resultSet(index))
	case "append":
		list := &Object{kind: aggregate}
		s.add(list)
		for _, arg := range v.Call.Args {
			f.selectMember(p.member(list, selector{}), arg, selector{})
		}
	case "ssa:wrapnilchk":
		s.include(f.Value(v.Call.Args[0]))
	}
}
