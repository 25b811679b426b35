package handlers

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/front/callgraph"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/settle"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// Discovery is the method by which a handler was found.
type Discovery string

// The discovery methods.
const (
	ByRegistration Discovery = "registration" // it is registered with a library
	ByInterface    Discovery = "interface"    // it is a method that a library calls
	ByLoop         Discovery = "loop"         // it reads deliveries in a loop
	ByWebhook      Discovery = "webhook"      // it serves a provider's request
	ByJobTable     Discovery = "job-table"    // a worker passes it the rows of a queue table
	ByDirective    Discovery = "directive"    // it is annotated
	ByShape        Discovery = "shape"        // it takes an event and is named like a handler
)

// Handler describes a function that handles deliveries, and how they are
// acknowledged.
type Handler struct {
	Symbol    string
	Discovery Discovery
	// ByName reports whether only a name suggests that the function is a handler.
	ByName bool
	// Declared reports whether the user has said that an endpoint receives messages. Its writes
	// then matter, whatever their names suggest.
	Declared bool
	// Presumed reports whether no broker was seen at all, so that the mode is an assumption too.
	Presumed bool
	// Unwired reports whether a presumed handler stands alone, as in an example that leaves out
	// the schema and the other handlers.
	Unwired bool
	// From is the package that registers it.
	From string
	// Subscriber is the library function with which it is registered, as the settings name it, or "".
	Subscriber string
	// library is the package whose handler interface it implements, or "".
	library string
	// Queue identifies the table from which a [ByJobTable] handler gets its jobs.
	Queue string
	// Broker, Ack and OnError are "" where they are not known.
	Broker, Ack, OnError string
	// otherSenders holds the senders of a webhook besides Broker.
	otherSenders []string
	// AcksEarly reports whether the consumer is configured to acknowledge before the
	// handler finishes.
	AcksEarly bool
	// MayAckEarly reports whether an option that can select early acknowledgement has
	// an unknown value.
	MayAckEarly bool
	// Doubt is the reason why the consumer may lose messages whatever the handler does, or "".
	Doubt catalog.Doubt
	// NoRetry describes the requests for a redelivery that the consumer disregards, or is nil.
	NoRetry *catalog.NoRetry
	// NoRetryCall is the call that configures this.
	NoRetryCall ir.Call
	// AcksFailures reports whether OnError is [ir.Drop] only because the handler or its
	// middleware acknowledges after an error. A crash before the acknowledgement still redelivers.
	AcksFailures bool
	// ModeCall is the call that configures early acknowledgement, if known.
	ModeCall ir.Call
	// Cumulative reports whether acknowledging a delivery also acknowledges all earlier
	// ones.
	Cumulative bool
	// PartialBatch reports whether the handler returns the failed deliveries of a
	// batch.
	PartialBatch bool
	// Awaited reports whether the function runs in a worker goroutine while the
	// receiver of the delivery waits for it.
	Awaited bool
	// Detached reports whether Ack is [ir.AckAuto] only because the receiver of the delivery
	// acknowledges without waiting for the function. If that ack is lost, the delivery is repeated.
	Detached bool
	// MayRepeat reports whether a message may come again even if the mode says that the broker forgets it.
	MayRepeat bool
	// Messages holds the indices of the parameters that carry the delivery. Stored
	// holds those that are read from a store.
	Messages, Stored []int
	// IsFetched reports whether the parameters of a job's handler are what another service has answered for the job.
	IsFetched bool
	// polled reports whether the program's own query supplies the parameters. They are
	// current rows, which cannot arrive late as a message can.
	polled bool
	// Alone, Guarded and Ordered come from annotations. They state that only handlers
	// call the function, that its callers guard it, and that messages arrive in order.
	Alone, Guarded, Ordered bool
	// Receive is the call or receive that takes the delivery in the handler's
	// own loop, nil where the delivery is a parameter.
	Receive *ir.Node
	// Loop is the node in the handler's loop that obtains the delivery: Receive or the
	// call that leads to it.
	Loop *ir.Node
}

// Mode returns the way in which the messages of h are acknowledged.
func (h *Handler) Mode() settle.Mode {
	return settle.Mode{Broker: h.Broker, Ack: h.Ack, Cumulative: h.Cumulative, OnReceipt: h.AcksEarly && h.Ack == ir.AckAuto}
}

// UnknownMode returns the reason for a site whose verdict depends on the mode of h, if Ack is "".
func (h *Handler) UnknownMode(detail string) verdict.Reason {
	return verdict.Reason{Code: verdict.AckModeUnresolved, Detail: detail, Symbol: h.Subscriber}
}

// Delivery returns a reason with the given code about the way in which h gets its messages. It names the
// call that configures or receives them, or else f, the function of h.
func (h *Handler) Delivery(code verdict.Code, f *ir.Func) verdict.Reason {
	messages := strings.TrimSpace(h.Broker + " messages")
	for _, n := range []*ir.Node{h.ModeCall.Node, h.NoRetryCall.Node, h.Receive} {
		if n != nil && n.IsCall() && n.Text != "" {
			return code.With("the " + messages + " of " + n.Text).At(n.Pos.Start())
		}
	}
	return code.With("the " + messages + " that " + ir.DeclaredName(f.Name) + " handles").At(f.Pos.Start())
}

// Settles reports whether n only marks or removes the job that h is handling. That is the
// acknowledgement, and no part of the work.
func (h *Handler) Settles(n *ir.Node) bool {
	isWork := func(e *ir.Effect) bool {
		keepsExistingRow := e.Statement != nil && e.Statement.Conflict == sqltext.ConflictNothing
		return tableOf(e) != h.Queue || e.Op == catalog.Insert || keepsExistingRow
	}
	return h.Queue != "" && len(n.Effects) > 0 && !n.HasEffect(isWork)
}

// IsOnQueue reports whether e accesses a table from which a handler gets its jobs.
func (set *Set) IsOnQueue(e *ir.Effect) bool {
	for _, h := range set.roots {
		if h.Queue != "" && h.Queue == tableOf(e) {
			return true
		}
	}
	return false
}

// RunsJobs reports whether a job library calls h, so that its messages ask for work rather than report an event.
func (h *Handler) RunsJobs() bool {
	return slices.ContainsFunc([]string{h.Broker, h.Subscriber, h.library}, catalog.JobRunners.Has)
}

// ReadsOwnJobs reports whether h takes its jobs from a table or collection itself. Their fields
// are then traced as stored data, and not as those of a message.
func (h *Handler) ReadsOwnJobs() bool { return h.Discovery == ByJobTable && len(h.Messages) == 0 }

// durable holds the effects that outlast a delivery.
const durable = ir.Writes | ir.Publishes | ir.WritesOutbox | ir.Transacts | ir.CallsExternal

// markHandlers finds the functions that a library calls with deliveries, and
// those that read deliveries in a loop.
func (set *Set) markHandlers(types []catalog.HandlerType) {
	setters, middleware := set.findModeSetters(), set.findMiddleware()
	for f, n := range set.prog.Nodes() {
		if n.Entry != nil && n.Entry.Kind == catalog.Handler {
			set.addRegisteredHandlers(f, n, setters, middleware)
		}
	}
	for _, t := range types {
		set.addInterfaceHandlers(t)
	}
	set.findReceiveLoops()
	set.findWebhooks()
	set.addAnnotatedHandlers()
	set.findJobHandlers()
	set.addUnknownQueueHandlers()
	set.dropDeniedHandlers()
	for s, h := range set.roots {
		set.completeHandler(s, &h)
		set.roots[s] = h
	}
	for s, h := range set.delegates { // loops
		if to := set.propagateToLoopCallees(set.prog.Funcs[s], h); to != nil {
			h.Ack, h.OnError, h.Cumulative = to.Ack, to.OnError, to.Cumulative
			set.delegates[s] = h
		}
	}
	set.findStartup()
	set.markReachableFrom(slices.Sorted(maps.Keys(set.roots)))
	set.findDispatchTargets()
	set.findChannelWorkers()
	set.addAnnotatedEntries()
	set.addShapedHandlers()
}

// addInterfaceHandlers adds the implementations of handler interface t, uncalled
// methods with a matching signature, functions converted by an adapter, and those in a callback field.
func (set *Set) addInterfaceHandlers(t catalog.HandlerType) {
	h := Handler{Discovery: ByInterface, library: t.Package, Broker: t.Broker, Ack: t.Ack, OnError: t.OnError}
	for _, s := range set.calls.HandlerMethods(callgraph.HandlerKey(t)) {
		set.addHandler(s, h)
	}
	for _, s := range set.calls.HandlerLikeFuncs(callgraph.HandlerKey(t)) {
		if f := set.prog.Funcs[s]; f != nil && !set.hasCaller(s) {
			set.addHandler(s, h)
		}
	}
	if h.Discovery = ByRegistration; t.Package != "" {
		adapter, field := callgraph.AdapterKey(t.Package, t.Method), t.Package+"."+t.Interface+"."+t.Method
		for _, s := range slices.Concat(set.calls.IndirectFuncsIn(adapter), set.calls.IndirectFuncsIn(field)) {
			set.addHandler(s, h)
		}
	}
}

// addRegisteredHandlers adds the functions that n registers with a library.
func (set *Set) addRegisteredHandlers(f *ir.Func, n *ir.Node, setters []ir.Call, middleware middlewareSet) {
	h := Handler{Discovery: ByRegistration, From: f.Package, Broker: n.Entry.Broker, Ack: n.Entry.Ack, OnError: n.Entry.OnError}
	h.Subscriber = n.Entry.Symbol.String()
	set.configureConsumer(&h, append(set.consumerConfigCalls(f, n), set.settersOf(f, n, setters)...))
	if set.isBehind(f, n, middleware.dropping) {
		h.dropFailures()
	} else if h.Ack == ir.AckReturn && len(set.settersOf(f, n, middleware.swallowing)) > 0 {
		h.Doubt = catalog.DoubtUnresolved
	}
	for _, t := range set.funcsRegisteredBy(f, n) {
		if g := set.prog.Funcs[t]; g == nil || !isSynchronous(g) {
			set.addHandler(t, h)
		}
	}
}

// addUnknownQueueHandlers adds the functions that appear to be registered with a library
// outside the catalog. A job queue retries a job that returns an error. The mode of any other
// library is unknown, and only its callbacks that have an effect count.
func (set *Set) addUnknownQueueHandlers() {
	for f, n := range set.prog.Calls() {
		if sub := n.Subscription(); sub != nil && set.prog.Own[f.Package] {
			set.addSubscribed(f, n, sub)
		}
	}
}

func (set *Set) addSubscribed(f *ir.Func, n *ir.Node, sub *ir.Subscription) {
	h := Handler{Discovery: ByRegistration, ByName: true, From: f.Package, Subscriber: sub.Func, polled: sub.Polls, Presumed: sub.Presumed}
	if sub.OfJobs {
		h.Ack, h.OnError = ir.AckReturn, ir.Redeliver
	}
	funcs := slices.Clip(set.calls.RegisteredFuncs(f, n))
	for _, method := range sub.Methods {
		funcs = append(funcs, set.calls.Implementations(method)...)
	}
	for _, s := range funcs {
		if g := set.prog.Funcs[s]; g != nil && (sub.OfJobs || set.summary.Reach(s)&durable != 0 || set.callsFuncValueWithData(g)) {
			set.addHandler(s, h)
		}
	}
}

// isAssumed reports whether h rests on an annotation or on the names of a library. It gives
// way if the source shows a handler that dispatches to the function.
func (h Handler) isAssumed() bool {
	return h.Discovery == ByDirective || h.Discovery == ByRegistration && h.ByName
}

// registeredFuncs returns the functions that the registered value v may run. A middleware
// that returns no known function stands for its arguments.
func (set *Set) registeredFuncs(f *ir.Func, v *ir.Value) []string {
	out := set.calls.PossibleFuncs(v, f.Symbol)
	if len(out) > 0 {
		return out
	}
	wrapped := func(result valueflow.Definition) []*ir.Value {
		if len(set.calls.PossibleFuncs(result.Value, result.Func.Symbol)) > 0 {
			return nil
		}
		return result.Call().Node.Args
	}
	for _, d := range set.values.DefinitionsIn(f, v, valueflow.Search{Through: wrapped}) {
		out = append(out, set.calls.PossibleFuncs(d.Value, d.Func.Symbol)...)
	}
	return out
}

func (set *Set) addHandler(symbol string, h Handler) {
	defer crash.Blame(&symbol)
	if set.prog.HasCrashed(symbol) {
		return
	}
	// A requirement also holds for a consumer that no program starts yet.
	isRequired := (h.Discovery == ByRegistration || h.Discovery == ByLoop) && set.prog.Catalog.Requires(catalog.IdempotentHandlers)
	if f := set.prog.Funcs[symbol]; f != nil && !isRequired && set.calls.IsUnreachable(f, h.Discovery == ByInterface) {
		set.dead[symbol] = h
		return
	}
	h.Symbol = symbol
	if first, ok := set.roots[symbol]; !ok {
		set.roots[symbol] = h
	} else if h.Subscriber != "" && h.OnError != first.OnError { // it serves subscriptions of two kinds
		first.MayRepeat = true
		set.roots[symbol] = first
	}
	if set.prog.Funcs[symbol] == nil {
		return
	}
	for _, t := range set.UnwrapMethodValue(symbol) {
		if t != symbol {
			set.addHandler(t, h)
		}
	}
}

// completeHandler fills in the attributes of h that follow from the function's
// signature and body.
func (set *Set) completeHandler(symbol string, h *Handler) {
	defer crash.Blame(&symbol)
	f := set.prog.Funcs[symbol]
	if f == nil {
		return
	}
	h.Broker = cmp.Or(h.Broker, f.MessageBroker)
	if h.Presumed && h.Ack == "" || h.Discovery == ByLoop && set.usesShapedBroker(f, h) {
		*h = set.presume(f, *h)
	}
	h.configureAckMode(messageModeSetters(f))
	if h.Ack == "" && h.Discovery == ByRegistration {
		if acks := set.findAcks(f); acks.found && !catalog.OffsetBrokers.Has(acks.broker) {
			h.Ack, h.OnError = ir.AckExplicit, ir.Redeliver
		}
	}
	if h.Ack == "" && catalog.SessionBrokers.Has(h.Broker) {
		h.configureAckMode(set.uniformSubscriptions(f, h.Broker))
	}
	if h.Ack != "" && h.OnError != ir.Drop { // no option of a client brings back what the broker has dropped
		h.configureAckMode(set.sharedModes(f, h.Broker))
	}
	h.Cumulative = h.Cumulative || h.Ack == ir.AckOffset || h.Ack == ir.AckAuto && catalog.OffsetBrokers.Has(h.Broker)
	if h.polled {
		h.Stored = messageParams(f, h.Discovery)
	} else if len(h.Messages) == 0 {
		h.Messages = messageParams(f, h.Discovery)
	}
	h.MayRepeat = h.MayRepeat || h.OnError == ir.Drop && set.showsRedelivery(f, h)
	if h.IsWebhook() && f.ErrResult >= 0 && set.mayDropErrorOf(f) {
		h.Doubt = catalog.DoubtUnresolved
	}
	set.refineOnError(f, h)
	h.PartialBatch = h.Broker == catalog.LambdaBroker && lambdaResultUse(f.Exchange) == ResultListsFailures
}

// messageParams returns the indices of the parameters of a message type or, if
// there are none, those that are neither a context nor a handle.
func messageParams(f *ir.Func, way Discovery) []int {
	var typed, plain []int
	for i, q := range f.Params {
		switch {
		case way == ByWebhook && q.Controller:
			plain = append(plain, i)
		case f.Method && i == 0:
		case q.Class == catalog.Message, q.HoldsMessages:
			typed = append(typed, i)
		case way == ByWebhook:
			if q.Request {
				plain = append(plain, i)
			}
		case way != ByLoop && q.Class == "" && q.Type != "Context" && q.Type != "ResponseWriter":
			plain = append(plain, i)
		}
	}
	if len(typed) > 0 && f.Params[typed[0]].Type != "Context" { // Goka passes the payload beside its context
		return typed
	}
	return append(typed, plain...)
}

// HandlerFor returns the handler description of a function that receives deliveries
// directly, by dispatch or according to an annotation.
func (set *Set) HandlerFor(symbol string) (Handler, bool) {
	if h, ok := set.roots[symbol]; ok {
		return h, true
	}
	if h, ok := set.dispatched[symbol]; ok {
		return h, true
	}
	h, ok := set.declared[symbol]
	return h, ok
}

// IsMessageParam reports whether the parameter of f at index carries a delivery.
func (set *Set) IsMessageParam(f *ir.Func, index int) bool {
	h, ok := set.HandlerFor(f.Symbol)
	return ok && slices.Contains(h.Messages, index)
}

// IsDeadCode reports whether f is unreachable from main, from package
// initialization and from packages that other modules may import. A method is
// reachable if its type is and implements an interface that declares the method.
func (set *Set) IsDeadCode(f *ir.Func) bool {
	_, handler := set.roots[f.Symbol]
	return set.calls.IsUnreachable(f, handler || f.ORMHook)
}

// IsStarted reports whether a program may run f. Unlike for [Set.IsDeadCode], merely implementing an
// interface is not enough.
func (set *Set) IsStarted(f *ir.Func) bool {
	return !set.IsDeadCode(f) && (set.Reaches(f.Symbol) || !set.calls.IsNeverCalled(f))
}

// isSynchronous reports whether the caller of the registered function f waits for its answer. Such
// a request is no message, unless it is found to be a webhook.
func isSynchronous(f *ir.Func) bool {
	exchange := f.Exchange
	answersGateway := exchange.Result == ir.GatewayResult && exchange.LambdaEvent == "" && f.Message < 0
	return takesRequest(f) || catalog.SyncEvents.Has(exchange.LambdaEvent) || answersGateway
}
