package lower

import (
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file finds the handlers of libraries that are not in the catalog:
//
//	registry.Register("resize", func(ctx context.Context, j *queue.Job) error { ... })
//	client.Subscribe(ctx, "orders", &orderHandler{})
//	bus.NewConsumer(bus.Config{Handler: handle})
//	(&loop.Job[Task]{Find: nextTask, Run: handle}).Start()
//
// An event bus in memory has the same shape, but redelivers nothing. The library must
// therefore depend on a broker or a database, or its subscription must look like a remote call.

// recordSubscription sets Details.Subscription and registers the handlers, if c passes
// any to such a library.
func (b *funcBuilder) recordSubscription(n *ir.Node, id int, c *ssa.CallCommon) {
	callee := ssax.CalledFunc(c)
	if b.p.abstract.has(c) && b.p.newShape(c).subscribes() {
		b.recordHandlerArgs(n, id, c, ir.Subscription{Presumed: true})
		return
	}
	if callee == nil || !b.p.isUnknownLibrary(callee.Pkg()) || b.recordTaskLoop(n, id, c) {
		return
	}
	if !heuristic.RegisterFunc.Matches(callee.Name()) && !heuristic.SubscribeFunc.Matches(callee.Name()) {
		return
	}
	if onQueue := b.p.isUnknownQueue(callee.Pkg()); onQueue || b.p.subscribesRemotely(callee) {
		b.recordHandlerArgs(n, id, c, ir.Subscription{OfJobs: onQueue})
	}
}

// recordHandlerArgs completes and records sub if there are handlers among the arguments of c.
func (b *funcBuilder) recordHandlerArgs(n *ir.Node, id int, c *ssa.CallCommon, sub ir.Subscription) {
	_, args := ssax.ReceiverAndArgs(c)
	var handlers []ssa.Value
	var methods []string
	for _, arg := range withOptionFields(args) {
		if takesData(ssax.ElementType(stripConversions(arg).Type())) {
			handlers = append(handlers, stripConversions(arg))
		} else if m := handlerMethod(arg.Type()); m != nil {
			methods = append(methods, b.recordInterfaceCall(arg.Type(), m)+"."+m.Name())
		}
	}
	if len(handlers)+len(methods) == 0 {
		return
	}
	sub.Func, sub.Methods = calleeSymbol(c).String(), methods
	sub.OfJobs = sub.OfJobs && slices.ContainsFunc(handlers, func(v ssa.Value) bool { return isJobHandler(v.Type()) })
	n.Edit().Subscription = &sub
	b.register(ir.RegisteredKey(b.symbol, id), handlers...)
}

// recordTaskLoop is like recordSubscription for a library that is given one function to fetch a
// task and one to process it: as fields of the receiver, or as methods of an argument. It reports
// whether c is such a call.
func (b *funcBuilder) recordTaskLoop(n *ir.Node, id int, c *ssa.CallCommon) bool {
	recv, args := ssax.ReceiverAndArgs(c)
	if job, ok := recv.(*ssa.Alloc); ok {
		for _, run := range b.fieldStores[job] {
			feeds := func(fetch fieldStore) bool { return passesTask(fetch.value.Type(), run.value.Type()) }
			if slices.ContainsFunc(b.fieldStores[job], feeds) && heuristic.ProcessingVerb.Matches(run.name) {
				n.Edit().Subscription = &ir.Subscription{Polls: true}
				b.register(ir.RegisteredKey(b.symbol, id), stripConversions(run.value))
				return true
			}
		}
	}
	for _, arg := range args {
		run := handlerMethod(arg.Type())
		if run == nil {
			continue
		}
		for fetch := range arg.Type().Underlying().(*types.Interface).Methods() {
			if passesTask(fetch.Type(), run.Type()) {
				n.Edit().Subscription = &ir.Subscription{Polls: true, Methods: []string{b.recordInterfaceCall(arg.Type(), run) + "." + run.Name()}}
				return true
			}
		}
	}
	return false
}

// passesTask reports whether fetch and run are like func() (T, error) and func(T) error.
func passesTask(fetch, run types.Type) bool {
	from, _ := fetch.Underlying().(*types.Signature)
	to, _ := run.Underlying().(*types.Signature)
	if from == nil || to == nil || from.Results().Len() != 2 || !returnsOnlyError(to) {
		return false
	}
	return ssax.Param(to, func(t types.Type) bool { return types.Identical(t, from.Results().At(0).Type()) }) >= 0
}

func returnsOnlyError(sig *types.Signature) bool {
	return sig.Results().Len() == 1 && ssax.IsError(sig.Results().At(0).Type())
}

// calleeSymbol returns the function or method that c names, or the zero Symbol.
func calleeSymbol(c *ssa.CallCommon) catalog.Symbol { return declaredSymbol(ssax.CalledFunc(c)) }

// declaredSymbol returns the symbol of fn, or the zero value if that is nil.
func declaredSymbol(fn *types.Func) catalog.Symbol {
	if fn == nil {
		return catalog.Symbol{}
	}
	return ssax.MethodSymbol(fn)
}

// withOptionFields returns args with each struct literal replaced by its handler options.
func withOptionFields(args []ssa.Value) (out []ssa.Value) {
	for _, arg := range args {
		if literal := variableOf(arg); literal != nil && defs.IsStruct(literal) {
			out = append(out, handlerOptions(literal)...)
		} else {
			out = append(out, arg)
		}
	}
	return out
}

// takesData reports whether t is a function that may handle a message: it takes data, and
// neither a request nor an error, and returns at most a status.
func takesData(t types.Type) (ok bool) {
	sig, isFunc := t.Underlying().(*types.Signature)
	if !isFunc || sig.Results().Len() > 2 {
		return false
	}
	for result := range sig.Results().Variables() {
		if _, isBasic := result.Type().Underlying().(*types.Basic); !isBasic && !ssax.IsError(result.Type()) {
			return false
		}
	}
	for param := range sig.Params().Variables() {
		switch t := param.Type(); {
		case ssax.IsRequest(t), ssax.IsError(t):
			return false
		case ssax.HasMember(t, "Request") && ssax.HasMember(t, "Response"): // the context of an endpoint
			return false
		case ssax.IsContext(t):
		case ssax.HasMember(t, "Exec") && ssax.HasMember(t, "Query"): // a database, which is all that a migration is given
		default:
			ok = true
		}
	}
	return ok
}

// handlerMethod returns the method by which the interface t handles a message, or nil.
func handlerMethod(t types.Type) *types.Func {
	if iface, ok := t.Underlying().(*types.Interface); ok {
		for m := range iface.Methods() {
			if heuristic.HandlerMethod.Matches(m.Name()) && takesData(m.Type()) {
				return m
			}
		}
	}
	return nil
}

// isJobHandler reports whether t is a function that takes a message and returns an error.
func isJobHandler(t types.Type) bool {
	sig, ok := t.Underlying().(*types.Signature)
	isJob := func(t types.Type) bool { return isBytes(t) || heuristic.JobType.Matches(ssax.TypeName(t)) }
	return ok && returnsOnlyError(sig) && ssax.Param(sig, isJob) >= 0
}

// isUnknownLibrary reports whether pkg belongs to a dependency outside the catalog and the
// standard library.
func (lw *Lowerer) isUnknownLibrary(pkg *types.Package) bool {
	if pkg == nil || !lw.out.Whole {
		return false
	}
	return !catalog.HasStdlibForm(pkg.Path()) && !lw.out.Own[pkg.Path()] && !lw.Catalog.HasPackage(pkg.Path())
}

// subscribesRemotely reports whether fn is named like a subscription and may reach the
// network, since it takes a context or can fail.
func (lw *Lowerer) subscribesRemotely(fn *types.Func) bool {
	return heuristic.SubscribeFunc.Matches(fn.Name()) && lw.isUnknownLibrary(fn.Pkg()) && mayBlockOrFail(fn.Signature())
}

func mayBlockOrFail(sig *types.Signature) bool {
	return ssax.Param(sig, ssax.IsContext) == 0 || ssax.CanFail(sig)
}

// isUnknownQueue reports whether pkg is an unknown library that imports the client of a
// broker or database, directly or through its own module.
func (lw *Lowerer) isUnknownQueue(pkg *types.Package) bool {
	return lw.isUnknownLibrary(pkg) && memo.Get(&lw.queues, pkg, func(*types.Package) bool {
		imports := func(of *types.Package) []*types.Package {
			if repository(of.Path()) != repository(pkg.Path()) {
				return nil
			}
			return of.Imports()
		}
		return cfg.Reaches(func(imported *types.Package) bool { return lw.Catalog.MayCarryMessages(imported.Path()) }, imports, pkg)
	})
}

// unknownReceive returns an entry for c if it takes messages from an unknown library whose
// source was not read. Otherwise it returns nil. The entry has no broker and no ack mode.
//
//	msg, err := consumer.Fetch(ctx)
//	messages := client.Subscribe(ctx, "orders")
func (lw *Lowerer) unknownReceive(c *ssa.CallCommon) *catalog.Entry {
	callee := ssax.CalledFunc(c)
	if callee == nil || callee.Signature().Results().Len() == 0 || !heuristic.ReceiveFunc.Matches(callee.Name()) || !lw.isUnknownLibrary(callee.Pkg()) {
		return nil
	}
	message := ssax.NamedOf(ssax.ElementType(callee.Signature().Results().At(0).Type()))
	isRead := func(u *Unit) bool { return repository(u.Path) == repository(callee.Pkg().Path()) }
	if message == nil || !lw.isUnknownLibrary(message.Obj().Pkg()) || slices.ContainsFunc(lw.Units, isRead) {
		return nil
	}
	fromQueue := heuristic.JobType.Matches(message.Obj().Name()) && heuristic.SubscribeFunc.Matches(callee.Name()) && lw.isUnknownQueue(callee.Pkg())
	if !fromQueue && !ssax.HasMethodLike(message, heuristic.AckMethod) && !settlesFor(callee.Signature().Recv(), message) {
		return nil
	}
	e := catalog.NewEntry(calleeSymbol(c))
	e.Kind = catalog.Receive
	return &e
}

// isUnknownMessage reports whether t is the message of an unknown library whose source was not read,
// or of an adapter that the module lacks.
func (lw *Lowerer) isUnknownMessage(t types.Type) bool {
	if lw.abstract.arrivesFromOutside(t) {
		return true
	}
	message := ssax.NamedOf(t)
	return message != nil && lw.isUnknownLibrary(message.Obj().Pkg()) && !lw.IsAnalyzed(message.Obj().Pkg()) && ssax.HasMethodLike(message, heuristic.AckMethod)
}

// settlesFor reports whether consumer, which may be nil, has a method that acknowledges a message:
//
//	consumer.Ack(ctx, msg)
func settlesFor(consumer *types.Var, message *types.Named) bool {
	if consumer == nil {
		return false
	}
	isMessage := func(t types.Type) bool { return ssax.NamedOf(t) == message }
	for sel := range types.NewMethodSet(consumer.Type()).Methods() {
		m := sel.Obj().(*types.Func)
		if heuristic.AckMethod.Matches(m.Name()) && ssax.Param(m.Signature(), isMessage) >= 0 {
			return true
		}
	}
	return false
}

// repository returns the host, owner and name in an import path.
func repository(path string) string {
	elements := strings.Split(path, "/")
	return strings.Join(elements[:min(3, len(elements))], "/")
}
