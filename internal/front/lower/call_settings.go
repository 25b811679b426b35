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

// This file reads the options of a library call, by which the catalog selects a [catalog.Mode].
// Libraries take options in many forms, and each becomes a name with a value:
//
//	ch.Consume(queue, "", true, ...)         // #2=true, for a plain argument
//	kafka.ReaderConfig{CommitInterval: 0}    // CommitInterval=0
//	&kafka.ConfigMap{"group.id": "billing"}  // group.id=billing
//	nats.Durable("billing")                  // Durable=billing
//	nats.ManualAck()                         // ManualAck, with an empty value
//
// An option whose value is not one constant has the value "?". If further options may be set out of
// sight, [ir.UnknownSettings] is among the names, so that no option is taken to be absent.

// unknownValue is the value of an option that is not one constant.
const unknownValue = "?"

// settings returns the options of a call of e, sorted by name.
func (ix *funcIndex) settings(e *catalog.Entry, call ssa.CallInstruction) []ir.Setting {
	dependsOnOptions := func(m catalog.Mode) bool { return len(m.When) > 0 }
	if !classify.TakesConsumerSettings(e) && !slices.ContainsFunc(e.Modes, dependsOnOptions) {
		return nil
	}
	r := settingReader{funcIndex: ix, use: call.Block(), values: map[string]string{}}
	recv, args := ssax.ReceiverAndArgs(call.Common())
	switch {
	case recv == nil:
	case e.Kind == catalog.Publish && e.Client != nil && len(e.Client.Create) > 0:
		// The options of a publish are those with which its producer was created.
		args = []ssa.Value{recv}
	case e.Kind == catalog.Ack && (len(args) == 0 || e.IsIn(catalog.OffsetMarks)):
		// What consumer.Commit() or a mark does depends on the options of the consumer.
		r.readConsumer(recv)
	}
	for i, arg := range args {
		t := ssax.Unbox(arg).Type()
		_, isBasic := t.Underlying().(*types.Basic)
		switch {
		case isBasic, ssax.IsNil(arg):
			r.set("#"+strconv.Itoa(i), defs.InAnyCall(arg))
		case ix.mayHoldOptions(e, t):
			r.readNested(defs.InAnyCall(arg), optionDepth)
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
		createsConsumer := e.Kind == catalog.Consumer || e.Symbol.IsOlderForm()
		isConnection := isOpaque && createsConsumer && ix.types.Of(t) != catalog.Producer
		return !isConnection && !ix.types.isRecord(t)
	}
	return true
}

// A settingReader collects the options of one call.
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
	r.markIncomplete()
}

// markIncomplete records that further options may be set.
func (r settingReader) markIncomplete() { r.values[ir.UnknownSettings] = unknownValue }

// set records an option. One that has several possible values is unknown.
func (r settingReader) set(name string, v defs.Value) {
	value, known := r.constant(lastOfList(v))
	if old, ok := r.values[name]; !known || ok && old != value {
		value = unknownValue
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

// setKey is like set for an entry of a map.
func (r settingReader) setKey(key, v defs.Value) {
	if name, known := r.constant(key); known {
		r.set(name, v)
	} else {
		r.markIncomplete()
	}
}

// optionDepth is the number of levels at which options are read, as in a producer, its configuration
// and a list in that.
const optionDepth = 3

// readNested records the options in v and, down to the given depth, in the values that it holds.
func (r settingReader) readNested(v defs.Value, depth int) {
	if depth == 0 {
		return
	}
	for _, inner := range r.read(v) {
		r.readNested(inner, depth-1)
	}
}

// read records the options in a struct, map or functional option. It returns the values in v that may
// hold more, such as the elements of a list.
func (r settingReader) read(v defs.Value) (inner []defs.Value) {
	contents := r.tracer.Contents(v)
	// Of several structs or maps, only one reaches the call, and each may lack what the others set.
	hasAlternatives := !ssax.IsSlice(v.SSA.Type()) && len(contents.Defs) != 1 && !areOptionCalls(contents.Defs)
	if contents.Incomplete || hasAlternatives {
		r.markIncomplete()
	}
	for _, def := range contents.Defs {
		inner = append(inner, r.readDefinition(def)...)
	}
	for _, m := range r.withNested(contents.Members) {
		inner = append(inner, r.readMember(m)...)
	}
	for _, m := range contents.Methods {
		r.readSetter(m)
	}
	return inner
}

// readDefinition is like read for one definition of a value.
func (r settingReader) readDefinition(def defs.Value) (inner []defs.Value) {
	switch x := def.SSA.(type) {
	case *ssa.Alloc, *ssa.MakeMap, *ssa.MakeSlice, *ssa.Const:
		// Its options are its members.
		return nil
	case *ssa.Function:
		// A function of the library is itself the option, as rabbitmq.WithConsumerOptionsQueueDurable is.
		if r.isOfLibrary(x) {
			r.values[x.Name()] = ""
			return nil
		}
	case *ssa.MakeClosure:
		// So is a method value, by the name Type.Method.
		method, _ := x.Fn.(*ssa.Function).Object().(*types.Func)
		if method != nil && r.types.cat.HasPackage(method.Pkg().Path()) {
			r.values[ssax.TypeName(x.Bindings[0].Type())+"."+method.Name()] = ""
			return nil
		}
	case *ssa.Call:
		r.readResumeOptions(def)
		if fn := x.Call.StaticCallee(); fn != nil && r.isOfLibrary(fn) {
			return r.readOptionCall(def, x, fn.Name())
		}
	}
	r.markIncomplete() // other code may set anything
	return nil
}

func (r settingReader) isOfLibrary(fn *ssa.Function) bool {
	return r.types.cat.HasPackage(ssax.PackageOf(fn))
}

// readOptionCall is like read for def, the result of a call of the library's function with the given name.
// The catalog does not say which argument is the value of an option, so their number and types decide.
func (r settingReader) readOptionCall(def defs.Value, call *ssa.Call, name string) (inner []defs.Value) {
	args := call.Call.Args
	switch {
	case len(args) == 1:
		// nats.Durable("billing")
		r.set(name, def.With(args[0]))
		if r.types.Of(call.Type()) == catalog.Producer { // kafka.NewWriter(config) has its options in the argument
			return []defs.Value{def.With(args[0])}
		}
	case len(args) > 1 && ssax.IsString(args[len(args)-1].Type()):
		// nats.Bind("ORDERS", "billing"): the last name is the value, and the first may be a stream.
		r.set(name, def.With(args[len(args)-1]))
		if first := name + "#0"; catalog.StreamOptions.Has(first) {
			r.set(first, def.With(args[0]))
		}
	case len(args) > 1 && ssax.IsBool(args[0].Type()):
		// WithRetry(true, 3): the flag is the value, and the rest only tunes it.
		r.set(name, def.With(args[0]))
	default:
		// nats.ManualAck(): only its presence counts.
		r.values[name] = ""
	}
	return nil
}

// readMember is like read for a field, a map entry or an element.
func (r settingReader) readMember(m defs.Member) (inner []defs.Value) {
	isField, isEntry := m.Field != "", m.Key.SSA != nil
	isName := ssax.IsString(m.Value.SSA.Type()) // in a list, such as that of the brokers or topics
	if r.mayBypass(m.Block, r.use) {
		switch {
		case isField: // if fast { config.Async = true }
			r.values[m.Field] = unknownValue
		case isEntry: // if fast { config["acks"] = 0 }
			name, _ := r.constant(m.Key)
			r.values[cmp.Or(name, ir.UnknownSettings)] = unknownValue
		case !isName: // if fast { options = append(options, nats.AckNone()) }
			r.markIncomplete()
		}
		return nil
	}
	switch {
	case catalog.OptionLists.Has(m.Field): // Subscriptions: []paho.SubscribeOptions{...}
		return []defs.Value{m.Value}
	case isField:
		r.set(m.Field, m.Value)
	case isEntry:
		r.setKey(m.Key, m.Value)
	case !isName: // an option in a list
		return []defs.Value{m.Value}
	}
	return nil
}

// readSetter records the option that v, a call of a method on a configuration, sets.
func (r settingReader) readSetter(v defs.Value) {
	r.readResumeOptions(v)
	c := v.SSA.(*ssa.Call).Common()
	switch name := ssax.CalleeName(c); {
	case name == "SetKey" && len(c.Args) == 3: // config.SetKey("acks", 0)
		r.setKey(v.With(c.Args[1]), v.With(c.Args[2]))
	case name == "Set": // config.Set("acks=0"), whose text is not parsed
		r.markIncomplete()
	}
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
