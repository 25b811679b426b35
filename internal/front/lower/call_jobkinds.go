package lower

import (
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"
	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file reads the names under which jobs are enqueued and handlers are registered. The
// settings refer to a job by that name:
//
//	func (ResizeArgs) Kind() string { return "resize" }
//	asynq.NewTask("resize", payload)
//	handlers["resize"] = resize

// recordJobKinds sets Details.JobKinds if c enqueues or schedules jobs with a library.
func (b *funcBuilder) recordJobKinds(n *ir.Node, c *ssa.CallCommon) {
	r := b.newKindReader()
	switch _, args := ssax.ReceiverAndArgs(c); {
	case catalog.TaskSchedulers.Has(n.Static):
		r.onlyBare = true
		r.read(defs.InAnyCall(args[1]))
	case catalog.PeriodicJobs.Has(n.Static):
		r.onlyBare = true
		if constructor := b.tracer.SoleFunc(defs.InAnyCall(args[1])); constructor != nil {
			for ret := range ssax.Returns(constructor) {
				r.read(defs.InAnyCall(ret.Results[0]))
			}
		}
	case n.Entry != nil && n.Entry.AddsJob() && argAt(c, n.Entry.Topic) == nil && argAt(c, n.Entry.Payload) != nil:
		r.read(defs.Local(argAt(c, n.Entry.Payload)))
	}
	if len(r.kinds) > 0 {
		n.Edit().JobKinds = r.kinds
	}
}

// recordNamingArgs adds to Details.ArgTexts the kinds of the jobs that c passes to analyzed code, and
// the strings that it lists beside a handler. It also sets Details.JobKinds.
func (b *funcBuilder) recordNamingArgs(n *ir.Node, c *ssa.CallCommon) {
	if ssax.BuiltinName(c) != "" || isLibraryCall(c) && b.p.out.Whole {
		return
	}
	_, args := ssax.ReceiverAndArgs(c)
	for i, a := range args {
		index := len(n.Args) - len(args) + i
		var texts []ir.Text
		switch t := a.Type(); {
		case ssax.IsString(t):
			if n.ArgTexts() != nil && takesKind(c, i) {
				n.Edit().JobKinds = n.ArgTexts()[index]
			}
		case ssax.IsString(ssax.ItemType(t)):
			if slices.ContainsFunc(args, mayBeHandler) {
				for _, element := range b.tracer.Contents(defs.Local(a)).Members {
					texts = append(texts, b.texts(element.Value)...)
				}
			}
		case memo.Get(&b.p.jobTypes, t, isJob):
			r := b.newKindReader()
			r.read(defs.Local(a))
			texts, n.Edit().JobKinds = r.kinds, r.kinds
		}
		if len(texts) > 0 {
			if n.ArgTexts() == nil {
				n.Edit().ArgTexts = make([][]ir.Text, len(n.Args))
			}
			n.Edit().ArgTexts[index] = texts
		}
	}
}

// takesKind reports whether the names of the callee and its parameter i suggest the kind of a job:
//
//	func (q *JobQueue) Add(kind string, payload []byte) error
func takesKind(c *ssa.CallCommon, i int) bool {
	fn, params := ssax.CalledFunc(c), c.Signature().Params()
	if fn == nil || i >= params.Len() || !heuristic.JobKind.Matches(params.At(i).Name()) {
		return false
	}
	callee := calleeSymbol(c)
	return slices.ContainsFunc([]string{fn.Pkg().Name(), callee.Type, callee.Name}, heuristic.NamesJobs)
}

// mayBeHandler reports whether v is a function, or an object behind an interface with methods.
func mayBeHandler(v ssa.Value) bool {
	iface, _ := v.Type().Underlying().(*types.Interface)
	return ssax.IsFunc(v.Type()) || iface != nil && !iface.Empty() && !ssax.IsContext(v.Type()) && !ssax.IsError(v.Type())
}

// isJob reports whether t, or its elements, are jobs of a library or have an interface that asks a job for its kind.
func isJob(t types.Type) bool {
	named := ssax.NamedOf(t)
	switch {
	case named == nil || named.Obj().Pkg() == nil:
		return false
	case !types.IsInterface(named):
		return catalog.JobHolders.Has(ssax.ObjectSymbol(named.Obj()).String())
	}
	method := kindMethod(named)
	return method != nil && (method.Name() == "Kind" || heuristic.NamesJobs(named.Obj().Name()) || heuristic.NamesJobs(named.Obj().Pkg().Name()))
}

// kindMethod returns the method by which a value of type t tells its kind, or nil. River asks for Kind.
func kindMethod(t types.Type) (method *types.Func) {
	for sel := range types.NewMethodSet(t).Methods() {
		m := sel.Obj().(*types.Func)
		sig := m.Signature()
		isGetter := sig.Params().Len() == 0 && sig.Results().Len() == 1 && ssax.IsString(sig.Results().At(0).Type())
		if isGetter && heuristic.JobKind.Matches(m.Name()) && (method == nil || m.Name() == "Kind") {
			method = m
		}
	}
	return method
}

// A kindReader collects the kinds of the jobs in a value.
type kindReader struct {
	*funcIndex
	// onlyBare leaves out the jobs that have arguments.
	onlyBare bool
	kinds    []ir.Text
	seen     map[defs.Value]bool
}

func (ix *funcIndex) newKindReader() *kindReader {
	return &kindReader{funcIndex: ix, seen: map[defs.Value]bool{}}
}

func (r *kindReader) add(kinds ...ir.Text) {
	for _, kind := range kinds {
		r.kinds = ir.AddText(r.kinds, kind)
	}
}

// read reads a job, or a list of them.
func (r *kindReader) read(v defs.Value) {
	if r.seen[v] {
		return
	}
	r.seen[v] = true
	var found defs.Result
	if types.IsInterface(v.SSA.Type()) {
		found = r.tracer.Boxes(v)
	} else {
		found = r.tracer.Contents(v)
	}
	if found.Incomplete {
		r.add(ir.UnknownText())
	}
	for _, def := range found.Defs {
		r.definition(def)
	}
	for _, m := range found.Members {
		if m.Field == "" || m.Field == catalog.JobArgsField {
			r.read(m.Value)
		}
	}
}

func (r *kindReader) definition(def defs.Value) {
	switch x := def.SSA.(type) {
	case *ssa.Alloc, *ssa.MakeSlice, *ssa.Const: // their members are read
	case *ssa.MakeInterface:
		r.arguments(x.X.Type())
	case *ssa.Parameter: // each caller records the kinds that it passes
		r.add(ir.Text{{Unknown: true, Func: r.symbolOf(x.Parent()), Param: slices.Index(x.Parent().Params, x)}})
	case *ssa.Call:
		if !catalog.JobConstructors.Has(calleeSymbol(&x.Call).String()) {
			r.add(ir.UnknownText())
		} else if !r.onlyBare || ssax.IsNil(x.Call.Args[1]) {
			r.add(r.texts(def.With(x.Call.Args[0]))...)
		}
	default:
		r.add(ir.UnknownText())
	}
}

// arguments reads the kind that the type of a job's arguments returns.
func (r *kindReader) arguments(t types.Type) {
	if fields := ssax.StructOf(typeutil.Dereference(t)); r.onlyBare && (fields == nil || fields.NumFields() > 0) {
		return
	}
	var fn *ssa.Function
	if method := kindMethod(t); method != nil {
		fn = r.fn.Prog.FuncValue(method)
	}
	if fn == nil || len(fn.Blocks) == 0 {
		r.add(ir.UnknownText())
		return
	}
	for ret := range ssax.Returns(fn) {
		r.add(r.texts(defs.InAnyCall(ret.Results[0]))...)
	}
}

// dynamicTypes returns the qualified names of the types that the interface value v may have, without pointers.
func (ix *funcIndex) dynamicTypes(v defs.Value) (names []string) {
	for _, def := range ix.tracer.Boxes(v).Defs {
		if box, ok := def.SSA.(*ssa.MakeInterface); ok {
			names = append(names, concreteName(typeutil.Dereference(box.X.Type())))
		}
	}
	return names
}

// recordTableEntry records the function or object that s stores under a constant string.
func (b *funcBuilder) recordTableEntry(s *ssa.MapUpdate) {
	key, ok := ssax.StringConst(s.Key)
	if !ok || !mayBeHandler(s.Value) {
		return
	}
	value := defs.Local(s.Value)
	if fn := b.tracer.SoleFunc(value); fn != nil {
		b.out.TableEntries = append(b.out.TableEntries, ir.TableEntry{Key: key, Func: b.symbolOf(fn)})
		return
	}
	for _, name := range b.dynamicTypes(value) {
		b.out.TableEntries = append(b.out.TableEntries, ir.TableEntry{Key: key, Type: name})
	}
}
