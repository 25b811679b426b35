package lower

import (
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"
	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// call lowers a call, go or defer instruction.
//
// It first describes what every call has: the callee, the value and lineage of each operand,
// and what becomes of the results. The rest depends on whether the call has a catalog entry:
//
//	tx.Exec(query, id) // it has one, and gets its effects here; see call_effects.go
//	s.exec(query, id)  // it has none, so its arguments are recorded for the later stages
//
// The order matters, because a step may read what the earlier ones have set in the node.
func (b *funcBuilder) call(i ssa.CallInstruction) *ir.Node {
	c := i.Common()
	n := b.newNode(callPos(i))
	n.Text = b.syntax.calleeText(i.Pos(), c)
	b.setCallee(n, c)
	operands := ssax.OperandsOf(c)
	n.Args = slices.Grow(n.Args, len(operands))
	for _, a := range operands {
		n.Args = append(n.Args, b.values.of(a))
	}
	n.Origins = b.originsOf(operands...)
	n.DirectOrigins = b.directOriginsOf(operands)
	n.ArgLineage = b.deps.lineages(operands)
	if n.MediatorRequest() != "" {
		alignMediatorArgs(n)
	}
	setResultKinds(n, c)
	n.ErrIgnored, n.ResultsIgnored = n.ErrResult && ignoresError(i) && !b.readsErrorFromRows(i.Value()), ignoresResults(i)
	n.ErrEscapes = n.ErrResult && errorEscapes(i.Value())
	if catalog.TaskSchedulers.Has(n.Static) {
		n.Edit().Job = b.enqueuedJob(nil, c)
	}
	n.Response = response(c)
	n.Edit().FailureBody = n.Response == ir.ResponseOK && slices.ContainsFunc(c.Args, isFailureBody)
	n.Edit().WritesBody = writesBody(c)
	n.Passes = b.passedParts(c.Args...)
	n.Edit().HTTPMethod, n.Edit().PushBroker = b.requestMethod(c), pushBroker(c)
	n.Edit().Annotations, n.UnderAutoAck = b.annotations.ofCallee(c), b.syntax.autoAckCalls[i.Pos()]
	n.Intercept = b.values.intercept(c)
	if n.Entry = b.entries.of(c); n.Entry != nil {
		n.Edit().Settings = b.settings(n.Entry, i)
		n.SpecializeEntry()
		if n.Entry.Kind == catalog.Ack && (slices.ContainsFunc(c.Args, precedesCurrentItem) || marksOwnOffset(n.Entry, c)) {
			n.Edit().AcksPrefix = true
		}
	}
	n.KeyAccess = b.keys.keyAccess(n, c)
	if n.Entry != nil {
		b.setEffects(n, c)
		if v := i.Value(); v != nil && n.DataResult && n.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.Write || e.Kind == catalog.OutboxWrite }) {
			n.ErrIgnored = n.ErrIgnored || skipsErrorField(v) && n.Entry.Handle.Arg == catalog.ReceiverArg
			n.ErrField = !n.ErrResult && ssax.HasErrorField(v.Type())
			n.ErrEscapes = n.ErrEscapes || n.ErrField && errorEscapes(v)
		}
		b.markDoubtfulWrite(n, i.Value())
		n.Edit().Topics, n.Edit().Job = b.topics(n.Entry, c), b.enqueuedJob(n.Entry, c)
		n.Edit().Streams, n.Edit().Lists = b.streams(n.Entry, c), b.lists(n.Entry, c)
		if n.Entry.Kind == catalog.Receive && n.Streams() != nil {
			n.Edit().IdleStreams = b.idleStreams(i)
		}
		if n.Entry.Kind == catalog.Handler {
			n.Edit().ArgTypes = argTypes(n, c)
		}
		b.recordRegistration(n.Entry, b.ids[i], argAt(c, n.Entry.Func))
		if h := argAt(c, n.Entry.Func); n.Entry.Kind == catalog.Handler && h != nil && types.IsInterface(h.Type()) {
			n.Edit().HandlerTypes = b.dynamicTypes(defs.InAnyCall(h))
		}
	} else {
		if len(n.Annotations()) == 0 {
			b.markUnread(n, c)
		}
		b.recordTextArgs(n, c)
		n.Edit().ArgTypes = argTypes(n, c)
		n.Edit().SQLArgs = b.sqlArgLineage(n, c)
		b.recordNamingArgs(n, c)
		b.recordBuilderArg(n, c)
		b.recordSubscription(n, b.ids[i], c)
		b.recordRoute(n, i)
	}
	b.recordJobKinds(n, c)
	if b.entries.callsRedis(c) {
		n.Edit().ComparesStored = b.compares(b.entries.commandOf(c))
		n.Effects = b.redisEffects(n, i)
		n.Edit().TakesFromSortedSet = b.takesFromSortedSet(i)
	}
	if b.setsSavepoint(n, c) {
		n.Edit().Savepoint = true
	}
	b.markClientFailures(n, c)
	b.markUnlistedMethod(n, c)
	b.setClientCall(n, i)
	n.Edit().Routing = b.routing(n.Entry, i)
	b.setCallback(n, i)
	b.markAckInEachRound(n, i)
	if c.IsInvoke() && ssax.IsHTTPHandler(c.Value.Type()) {
		asFuncCall(n)
	}
	if catalog.ReflectiveCalls.Has(n.Static) {
		b.asReflectiveCall(n, b.ids[i], c.Args[0])
	}
	return n
}

// setResultKinds records in n which kinds of result c has.
func setResultKinds(n *ir.Node, c *ssa.CallCommon) {
	results := c.Signature().Results()
	for v := range results.Variables() {
		n.ErrResult = n.ErrResult || ssax.IsError(v.Type())
		n.BoolResult = n.BoolResult || ssax.IsBool(v.Type())
		n.DataResult = n.DataResult || !isOutcomeType(v.Type())
		_, channel := v.Type().Underlying().(*types.Chan)
		n.ReturnsChan = n.ReturnsChan || channel
		n.ReturnsFunc = n.ReturnsFunc || ssax.IsFunc(v.Type()) || ssax.IsHTTPHandler(v.Type())
	}
}

// asFuncCall turns the call h.ServeHTTP(w, r) into h(w, r), which is what
// http.HandlerFunc does.
func asFuncCall(n *ir.Node) {
	n.Dynamic, n.Args = n.Args[0], n.Args[1:]
	n.Iface, n.Method, n.Recv = "", "", false
	if len(n.ArgLineage) > 0 {
		n.ArgLineage = n.ArgLineage[1:]
	}
}

// setCallee records the callee in n, as far as it is known without a call graph.
func (b *funcBuilder) setCallee(n *ir.Node, c *ssa.CallCommon) {
	if c.IsInvoke() {
		n.Iface, n.Method = b.recordInterfaceCall(c.Value.Type(), c.Method), c.Method.Name()
		n.Recv = true
		return
	}
	if fn := c.StaticCallee(); fn != nil {
		b.enqueue(fn)
		n.Static = b.symbolOf(fn)
		n.WaitsOnTimer = n.Static == "time.Sleep"
		n.Recv = fn.Signature.Recv() != nil
		n.Edit().MediatorRequest = mediatorRequestType(fn)
		if m, ok := c.Value.(*ssa.MakeClosure); ok {
			n.Dynamic = b.values.of(m)
		}
		return
	}
	n.Dynamic = b.values.of(c.Value)
	if ssax.BuiltinName(c) == "" {
		b.later(func() { b.p.observer.CallValue(c.Value, n.Dynamic) })
	}
}

// ignoresError reports whether the error result of i is unused.
func ignoresError(i ssa.CallInstruction) bool {
	v, ok := i.(*ssa.Call)
	if !ok {
		return true // go and defer
	}
	if ssax.IsError(v.Type()) {
		return len(*v.Referrers()) == 0
	}
	for e := range ssax.Uses[*ssa.Extract](v) {
		if ssax.IsError(e.Type()) {
			return len(*e.Referrers()) == 0
		}
	}
	return true
}

// skipsErrorField reports whether the result of a call, which holds its error, is unused or
// only has other fields read, as in db.Update(...).RowsAffected.
func skipsErrorField(call *ssa.Call) bool {
	return !slices.ContainsFunc(*call.Referrers(), func(use ssa.Instruction) bool {
		field, ok := use.(*ssa.FieldAddr)
		return !ok || !ssax.HasErrorField(call.Type()) || ssax.IsError(typeutil.Dereference(field.Type()))
	})
}

// ignoresResults reports whether i is a go or defer, or has several results and
// uses at most the error.
func ignoresResults(i ssa.CallInstruction) bool {
	v, ok := i.(*ssa.Call)
	if !ok {
		return true
	}
	if ssax.HasErrorField(v.Type()) && ssax.NamedOf(v.Type()) != nil && !hasBody(v) && !v.Call.IsInvoke() { // db.Create(x).Error
		return !slices.ContainsFunc(*v.Referrers(), func(use ssa.Instruction) bool {
			field, ok := use.(*ssa.FieldAddr)
			return !ok || !ssax.IsError(typeutil.Dereference(field.Type()))
		})
	}
	t, ok := v.Type().(*types.Tuple)
	return ok && t.Len() > 1 && !ssax.HasUse(v, func(e *ssa.Extract) bool {
		return !ssax.IsError(e.Type()) && len(*e.Referrers()) > 0
	})
}

// argAt returns the argument at a catalog index, which does not count the receiver,
// or nil.
func argAt(c *ssa.CallCommon, i int) ssa.Value {
	if _, args := ssax.ReceiverAndArgs(c); i >= 0 && i < len(args) {
		return args[i]
	}
	return nil
}

// argTypes computes Node.ArgTypes.
func argTypes(n *ir.Node, c *ssa.CallCommon) []string {
	if isLibraryCall(c) || ssax.BuiltinName(c) != "" || c.IsInvoke() && ssax.IsHTTPHandler(c.Value.Type()) {
		return nil
	}
	var out []string
	first := len(n.Args) - len(c.Args)
	for i, a := range c.Args {
		if m, ok := a.(*ssa.MakeInterface); ok && !ssax.IsError(m.Type()) {
			if out == nil {
				out = make([]string, len(n.Args))
			}
			out[first+i] = concreteName(m.X.Type())
		}
	}
	return out
}

// concreteName returns the name under which the dynamic type t is compared.
func concreteName(t types.Type) string {
	if ptr, ok := types.Unalias(t).(*types.Pointer); ok {
		return "*" + concreteName(ptr.Elem())
	}
	return types.TypeString(types.Unalias(t), nil)
}

// hasOneName reports whether t is a concrete type whose name is the same however it is
// written. That of []byte is not, since it is also []uint8.
func hasOneName(t types.Type) bool {
	named, ok := types.Unalias(typeutil.Dereference(t)).(*types.Named)
	return ok && named.TypeArgs() == nil && !types.IsInterface(t)
}

// callPos returns the position of a call. That of an iterator has none, so its loop stands for it.
func callPos(i ssa.CallInstruction) token.Pos {
	if args := i.Common().Args; !i.Pos().IsValid() && len(args) == 1 {
		if body, ok := args[0].(*ssa.MakeClosure); ok {
			return body.Fn.Pos()
		}
	}
	return i.Pos()
}
