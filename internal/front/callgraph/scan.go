package callgraph

import (
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"
	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// Scan collects the inputs of call resolution from fn: conversions to interfaces,
// and function and interface values that are stored, captured or passed.
func (l *Linker) Scan(fn *ssa.Function) {
	for result := range fn.Signature.Results().Variables() {
		if holdsFunc(result.Type()) {
			l.factories[l.lowerer.SymbolOf(fn)] = fn
		}
	}
	var buf [8]*ssa.Value
	for instr := range ssax.AllInstrs(fn) {
		// The cases remove the operands that do not escape.
		operands := instr.Operands(buf[:0])
		l.fields.instruction(instr, operands)
		switch i := instr.(type) {
		case *ssa.UnOp:
			operands = nil
		case *ssa.MakeInterface:
			l.addConverted(i.X.Type())
			l.scanAdapter(i.X)
			l.scanInjection(i)
		case *ssa.ChangeInterface:
			l.scanNarrowing(i)
		case *ssa.Store:
			operands = operands[1:]
			l.scanSetter(i.Addr)
			if isCallable(i.Val.Type()) {
				l.scanStore(i)
			}
		case *ssa.MapUpdate:
			l.scanInsertion(i.Map, i.Value)
		case *ssa.Send:
			l.scanInsertion(i.Chan, i.X)
		case *ssa.MakeClosure:
			l.scanClosure(i)
		case ssa.CallInstruction:
			operands = operands[1:]
			l.scanCall(i.Common())
		}
		for _, v := range operands {
			l.scanEscape(*v)
			l.scanSetter(*v)
		}
	}
}

func (l *Linker) addConverted(t types.Type) {
	if l.convertedTypes.Set(t, true) == nil {
		l.concrete = candidates{}
	}
}

// scanNarrowing records the conversion of a library's interface to one of the module.
func (l *Linker) scanNarrowing(i *ssa.ChangeInterface) {
	if from := ssax.NamedOf(i.X.Type()); from != nil && from.Obj().Pkg() != nil && l.lowerer.Catalog.HasPackage(from.Obj().Pkg().Path()) {
		if to := types.TypeString(types.Unalias(i.Type()), nil); !slices.Contains(l.narrowed[to], from) {
			l.narrowed[to] = append(l.narrowed[to], from)
		}
	}
}

// scanProvider records the results of a constructor that a container converts to an
// interface by reflection:
//
//	container.Provide(NewClient, dig.As(new(Enqueuer)))
func (l *Linker) scanProvider(c *ssa.CallCommon) {
	if !c.Signature().Variadic() {
		return
	}
	options, _ := ssax.VariadicArgs(c.Args[len(c.Args)-1])
	converts := slices.ContainsFunc(options, func(option ssa.Value) bool {
		call, ok := option.(*ssa.Call)
		return ok && call.Call.StaticCallee() != nil && catalog.InterfaceProviders.Has(call.Call.StaticCallee().String())
	})
	for _, arg := range c.Args {
		if constructor, ok := ssax.Unbox(arg).Type().Underlying().(*types.Signature); ok && converts {
			for result := range constructor.Results().Variables() {
				l.addConverted(result.Type())
			}
		}
	}
}

// scanInjection records a constructor that is converted to an empty interface, as it is for a
// container that calls it by reflection and matches parameters to results by their type:
//
//	fx.Provide(NewListener, NewConsumer)
func (l *Linker) scanInjection(i *ssa.MakeInterface) {
	fn, ok := i.X.(*ssa.Function)
	if !ok || i.Type().Underlying().(*types.Interface).NumMethods() > 0 {
		return
	}
	l.flow.injected[fn] = true
	for ret := range ssax.Returns(fn) {
		for _, v := range ret.Results {
			l.flow.merge(providedKey(v.Type()), v)
		}
	}
}

// providedKey returns the location key of the values of type t that constructors provide to a
// container, or "" if t is not a named function type.
func providedKey(t types.Type) string {
	named, ok := types.Unalias(t).(*types.Named)
	if !ok || !holdsFunc(named) {
		return ""
	}
	return "provided " + named.String()
}

// scanEscape records that v is used as a value, if it is a function or the
// address of a location.
func (l *Linker) scanEscape(v ssa.Value) {
	switch v := v.(type) {
	case *ssa.Function:
		l.flow.addressTaken[v] = true
	case *ssa.FieldAddr, *ssa.Global:
		if isCallable(typeutil.Dereference(v.Type())) {
			l.flow.escaped[ssax.LocationKey(v)] = true
		}
	}
}

// scanAdapter records a function converted to an adapter type such as HandlerFunc
// as the receiver of that type's methods. A library's adapter has no body, so it is
// recorded by package and method name.
func (l *Linker) scanAdapter(v ssa.Value) {
	if !ssax.IsFunc(v.Type()) {
		return
	}
	set := l.lowerer.SSA.MethodSets.MethodSet(v.Type())
	for i := range set.Len() {
		fn := l.lowerer.SSA.MethodValue(set.At(i))
		if fn == nil {
			continue
		}
		key := ir.ParamKey(l.lowerer.SymbolOf(fn), 0)
		if pkg := set.At(i).Obj().Pkg(); len(fn.Blocks) == 0 && pkg != nil {
			if !l.out.prog.Whole && pkg.Path() != "net/http" { // the facts of an import may have the body
				l.flow.merge(key, v)
			}
			if key = AdapterKey(pkg.Path(), fn.Name()); pkg.Path() == "net/http" {
				continue
			}
		} else if isOutboxPublisher(v.Type()) {
			l.adapters = append(l.adapters, key)
		}
		l.flow.merge(key, v)
	}
}

// isOutboxPublisher reports whether t is the adapter type of a generated outbox.
func isOutboxPublisher(t types.Type) bool {
	named := ssax.NamedOf(t)
	return named != nil && named.Obj().Name() == "PublisherFunc" && named.Obj().Pkg().Scope().Lookup("NewRelay") != nil
}

// AdapterKey returns the location key of the functions converted to a library's
// adapter type.
func AdapterKey(pkg, method string) string { return "adapted " + pkg + "." + method }

// holdsFunc reports whether t is a function type or a slice or map of functions.
func holdsFunc(t types.Type) bool {
	if isContainer(t) {
		t = ssax.ElementType(t)
	}
	return ssax.IsFunc(t)
}

// isCallable reports whether the values of type t decide the callees of some
// call. Ubiquitous standard interfaces such as error are not followed.
func isCallable(t types.Type) bool {
	if iface, ok := t.Underlying().(*types.Interface); ok {
		return iface.NumMethods() > 0 && (!ssax.IsStdInterface(t) || ssax.IsHTTPHandler(t))
	}
	return holdsFunc(t)
}

// scanInsertion records a function added to a map or channel that a field or
// global holds.
func (l *Linker) scanInsertion(container, v ssa.Value) {
	if holdsFunc(v.Type()) {
		l.flow.merge(ssax.LoadedLocation(container), v)
	}
}

// scanClosure records the values that a closure captures.
func (l *Linker) scanClosure(i *ssa.MakeClosure) {
	fn, record := i.Fn.(*ssa.Function), l.flow.merge
	if isEndpoint(fn) && isMiddleware(fn.Parent()) {
		record = l.flow.assign // the wrapper runs together with each endpoint that it wraps
	}
	for at, v := range i.Bindings {
		if isCallable(typeutil.Dereference(v.Type())) {
			record(ir.FreeKey(l.lowerer.SymbolOf(fn), at), v)
		}
	}
}

// scanCall records the arguments of c. Those of an interface call are bound to
// parameters once the call is resolved.
func (l *Linker) scanCall(c *ssa.CallCommon) {
	fn := c.StaticCallee()
	l.scanProvider(c)
	if mayRegisterRoute(c) {
		l.routes = append(l.routes, c)
	}
	if fn == nil && !c.IsInvoke() && ssax.BuiltinName(c) == "" && slices.ContainsFunc(c.Args, func(a ssa.Value) bool { return holdsMessageFunc(a.Type()) }) {
		l.wrapperCalls = append(l.wrapperCalls, c)
	}
	for i, a := range c.Args {
		switch {
		case c.IsInvoke() && holdsFunc(a.Type()):
			key := l.lowerer.RecordInterfaceCall(c.Value.Type(), c.Method) + "." + c.Method.Name()
			l.ifaceArgs[key] = append(l.ifaceArgs[key], funcArgument{i + 1, a})
		case fn == nil || !isCallable(a.Type()):
		case isContainer(a.Type()):
			l.flow.merge(ir.ParamKey(l.lowerer.SymbolOf(fn), i), a)
		default:
			l.flow.assign(ir.ParamKey(l.lowerer.SymbolOf(fn), i), a)
		}
	}
}

// isContainer reports whether t is a slice or map, such as a list of options.
func isContainer(t types.Type) bool { return ssax.IsSlice(t) || ssax.IsMap(t) }

// scanStore records a callable value in its field or global. If only one package is analyzed, the body
// of an imported generic function stands for its instances, and reads the key without type arguments.
func (l *Linker) scanStore(store *ssa.Store) {
	key := ssax.LocationKey(store.Addr)
	l.flow.assign(key, store.Val)
	if generic := ir.WithoutTypeArgs(key); generic != key && !l.out.prog.Whole {
		l.flow.assign(generic, store.Val)
	}
}
