package lower

import (
	"cmp"
	"go/types"
	"maps"
	"slices"
	"strconv"

	"golang.org/x/tools/go/ssa"
	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// settings returns the options of a call of e, sorted by name. The options of a
// publish are those of its receiver, if the catalog knows how that is created, and so are
// those of an acknowledgement without arguments, or of a mark.
func (ix *funcIndex) settings(e *catalog.Entry, call ssa.CallInstruction) []ir.Setting {
	if !classify.TakesConsumerSettings(e) && !slices.ContainsFunc(e.Modes, func(m catalog.Mode) bool { return len(m.When) > 0 }) {
		return nil
	}
	r := settingReader{ix, call.Block(), map[string]string{}}
	recv, args := ssax.ReceiverAndArgs(call.Common())
	if e.Kind == catalog.Publish && recv != nil && e.Client != nil && len(e.Client.Create) > 0 {
		args = []ssa.Value{recv}
	}
	if e.Kind == catalog.Ack && recv != nil && (len(args) == 0 || e.IsIn(catalog.OffsetMarks)) {
		r.readConsumer(recv)
	}
	for i, a := range args {
		t := ssax.Unbox(a).Type()
		if _, basic := t.Underlying().(*types.Basic); basic || ssax.IsNil(a) {
			r.set("#"+strconv.Itoa(i), defs.InAnyCall(a))
		} else if ix.mayHoldOptions(e, t) {
			for _, option := range r.read(defs.InAnyCall(a)) {
				for _, element := range r.read(option) {
					r.read(element)
				}
			}
		}
	}
	var out []ir.Setting
	for _, name := range slices.Sorted(maps.Keys(r.values)) {
		out = append(out, ir.Setting{Name: name, Value: r.values[name]})
	}
	return out
}

// mayHoldOptions reports whether an argument of type t can configure a call of e.
func (ix *funcIndex) mayHoldOptions(e *catalog.Entry, t types.Type) bool {
	switch u := typeutil.Dereference(t).Underlying().(type) {
	case *types.Signature, *types.Interface:
		return false
	case *types.Struct:
		isOpaque := !slices.ContainsFunc(slices.Collect(u.Fields()), (*types.Var).Exported)
		isConnection := isOpaque && e.Kind == catalog.Consumer && ix.types.Of(t) != catalog.Producer
		return !isConnection && !ix.types.isRecord(t)
	}
	return true
}

type settingReader struct {
	*funcIndex
	use    *ssa.BasicBlock // the block of the call
	values map[string]string
}

// readConsumer records the options with which the consumer v was created.
func (r settingReader) readConsumer(v ssa.Value) {
	traced := r.tracer.Trace(defs.InAnyCall(v))
	if len(traced.Defs) == 1 && !traced.Incomplete {
		if call, ok := traced.Defs[0].SSA.(*ssa.Call); ok && len(call.Call.Args) == 1 && r.entries.has(call) {
			r.use = call.Block()
			r.read(traced.Defs[0].With(call.Call.Args[0]))
			return
		}
	}
	r.values[ir.UnknownSettings] = "?"
}

// set records an option. One that has several possible values is unknown.
func (r settingReader) set(name string, v defs.Value) {
	value, known := r.constant(lastOfList(v))
	if old, ok := r.values[name]; !known || ok && old != value {
		value = "?"
	}
	r.values[name] = value
}

// lastOfList returns the last element of v if that is a slice literal of strings, and otherwise v.
func lastOfList(v defs.Value) defs.Value {
	if list, ok := v.SSA.(*ssa.Slice); ok {
		if array, ok := list.X.(*ssa.Alloc); ok && array.Comment == "slicelit" {
			if elements := ssax.ArrayElements(array); len(elements) > 0 && ssax.IsString(elements[0].Type()) {
				return v.With(elements[len(elements)-1])
			}
		}
	}
	return v
}

func (r settingReader) setKey(key, v defs.Value) {
	if name, known := r.constant(key); known {
		r.set(name, v)
	} else {
		r.values[ir.UnknownSettings] = "?"
	}
}

// read records the options in a struct, map or functional option, and returns the
// elements of a slice.
func (r settingReader) read(v defs.Value) (elements []defs.Value) {
	contents := r.tracer.Contents(v)
	_, list := v.SSA.Type().Underlying().(*types.Slice)
	complete := !contents.Incomplete && (list || len(contents.Defs) == 1 || areOptionCalls(contents.Defs))
	for _, def := range contents.Defs {
		switch x := def.SSA.(type) {
		case *ssa.Alloc, *ssa.MakeMap, *ssa.MakeSlice, *ssa.Const:
		case *ssa.Function:
			if r.types.cat.HasPackage(ssax.PackageOf(x)) {
				r.values[x.Name()] = ""
			} else {
				complete = false
			}
		case *ssa.MakeClosure: // a method value is an option by the name Type.Method
			if method, _ := x.Fn.(*ssa.Function).Object().(*types.Func); method != nil && r.types.cat.HasPackage(method.Pkg().Path()) {
				r.values[ssax.TypeName(x.Bindings[0].Type())+"."+method.Name()] = ""
			} else {
				complete = false
			}
		case *ssa.Call:
			r.readResumeOptions(def)
			if fn := x.Call.StaticCallee(); fn == nil || !r.types.cat.HasPackage(ssax.PackageOf(fn)) {
				complete = false
			} else if len(x.Call.Args) == 1 {
				r.set(fn.Name(), def.With(x.Call.Args[0]))
				if r.types.Of(x.Type()) == catalog.Producer {
					elements = append(elements, def.With(x.Call.Args[0])) // its configuration
				}
			} else if last := len(x.Call.Args) - 1; last > 0 && ssax.IsString(x.Call.Args[last].Type()) {
				r.set(fn.Name(), def.With(x.Call.Args[last]))
				if first := fn.Name() + "#0"; catalog.StreamOptions.Has(first) {
					r.set(first, def.With(x.Call.Args[0]))
				}
			} else if last > 0 && ssax.IsBool(x.Call.Args[0].Type()) { // a switch and its details
				r.set(fn.Name(), def.With(x.Call.Args[0]))
			} else {
				r.values[fn.Name()] = ""
			}
		default:
			complete = false
		}
	}
	for _, m := range r.withNested(contents.Members) {
		switch optional := r.mayBypass(m.Block, r.use); {
		case optional && m.Field != "":
			r.values[m.Field] = "?"
		case optional && m.Key.SSA != nil:
			name, _ := r.constant(m.Key)
			r.values[cmp.Or(name, ir.UnknownSettings)] = "?"
		case optional && !ssax.IsString(m.Value.SSA.Type()):
			complete = false
		case catalog.OptionLists.Has(m.Field):
			elements = append(elements, m.Value)
		case m.Field != "":
			r.set(m.Field, m.Value)
		case m.Key.SSA != nil:
			r.setKey(m.Key, m.Value)
		case !ssax.IsString(m.Value.SSA.Type()):
			elements = append(elements, m.Value)
		}
	}
	for _, m := range contents.Methods {
		r.readResumeOptions(m)
		if c := m.SSA.(*ssa.Call).Common(); ssax.CalleeName(c) == "SetKey" && len(c.Args) == 3 {
			r.setKey(m.With(c.Args[1]), m.With(c.Args[2]))
		} else if ssax.CalleeName(c) == "Set" {
			complete = false
		}
	}
	if !complete {
		r.values[ir.UnknownSettings] = "?"
	}
	return elements
}

// withNested adds to members the fields of those that are literals of a library's struct:
//
//	Config{JetStream: JetStreamConfig{Disabled: true}} // JetStream.Disabled
func (ix *funcIndex) withNested(members []defs.Member) []defs.Member {
	all := slices.Clip(members)
	for _, m := range members {
		t := m.Value.SSA.Type()
		if _, isStruct := t.Underlying().(*types.Struct); m.Field == "" || !isStruct || !ix.types.isLibraryType(t) {
			continue
		}
		if contents := ix.tracer.Contents(m.Value); len(contents.Defs) == 1 && !contents.Incomplete {
			for _, inner := range contents.Members {
				inner.Field = m.Field + "." + inner.Field
				all = append(all, inner)
			}
		}
	}
	return all
}

// readResumeOptions records the resume options in the chain of setters that ends in the call v.
func (r settingReader) readResumeOptions(v defs.Value) {
	for call, _ := v.SSA.(*ssa.Call); call != nil; {
		if name := ssax.CalleeName(&call.Call); catalog.ResumeOptions.Has(name) {
			r.values[name] = ""
		}
		recv, _ := ssax.ReceiverAndArgs(&call.Call)
		call, _ = recv.(*ssa.Call)
	}
}

// areOptionCalls reports whether each definition is a call that returns a functional option.
// An option that none of them names is then absent, whichever of them is used.
func areOptionCalls(definitions []defs.Value) bool {
	return len(definitions) > 0 && !slices.ContainsFunc(definitions, func(def defs.Value) bool {
		_, isCall := def.SSA.(*ssa.Call)
		return !isCall || !ssax.IsFunc(def.SSA.Type()) && !types.IsInterface(def.SSA.Type())
	})
}
