package handlers

import (
	"maps"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file finds the functions that look like handlers, although no broker is seen to call them:
//
//	func (c *Consumer) OnPaymentSucceeded(e PaymentSucceeded) error

// An eventParam is a parameter through which events enter a function.
type eventParam struct {
	fn    *ir.Func
	index int
}

// addShapedHandlers adds the functions that are named like handlers and take an event of
// unknown origin. It runs last, so that whatever the source shows takes precedence.
func (set *Set) addShapedHandlers() {
	found := map[string][]int{}
	keepers := set.memoryKeepers()
	for f := range set.prog.All() {
		if !set.mayBeHandler(f, keepers[f.Symbol]) {
			continue
		}
		params := set.eventParams(f)
		if len(params) == 0 && set.isUnwired(f) {
			params = set.likelyEventParams(f)
		}
		for _, i := range params {
			for _, entry := range set.entriesOf(eventParam{f, i}) {
				found[entry.fn.Symbol] = append(found[entry.fn.Symbol], entry.index)
			}
		}
	}
	var added []string
	for _, symbol := range slices.Sorted(maps.Keys(found)) {
		f := set.prog.Funcs[symbol]
		if heuristic.TestSupportFile.Matches(f.Pos.File) { // it has no caller because only tests call it
			continue
		}
		if set.calls.IsUnreachable(f, false) {
			set.dead[symbol] = Handler{Symbol: symbol, Discovery: ByShape}
			continue
		}
		h := set.presume(f, Handler{Symbol: symbol, Discovery: ByShape, Messages: slices.Compact(slices.Sorted(slices.Values(found[symbol])))})
		set.completeHandler(symbol, &h)
		set.roots[symbol], added = h, append(added, symbol)
	}
	set.markReachableFrom(added)
}

// memoryKeepers returns the functions that may be handlers although they only change an entity in memory.
// That takes a module without a database, and no program around the function: the events of a parser or
// a user interface look the same.
func (set *Set) memoryKeepers() map[string]bool {
	if !set.prog.Whole || set.prog.StoresData() {
		return nil
	}
	var writers []string
	for f := range set.prog.All() {
		if len(f.MemoryWrites) > 0 && set.prog.Own[f.Package] {
			writers = append(writers, f.Symbol)
		}
	}
	keepers := map[string]bool{}
	for symbol := range cfg.Reachable(set.calls.Callers, writers...) {
		f := set.prog.Funcs[symbol]
		keepers[symbol] = f != nil && set.isUnwired(f) && len(set.eventParams(f)) > 0 && !heuristic.ReplayFunc.Matches(baseName(f))
	}
	return keepers
}

// presume returns h with the mode of a broker that delivers at least once.
func (set *Set) presume(f *ir.Func, h Handler) Handler {
	h.Presumed, h.ByName, h.Ack, h.OnError = true, true, ir.AckExplicit, ir.Redeliver
	h.Unwired = set.isUnwired(f)
	if f.ErrResult >= 0 && h.Receive == nil && !set.findAcks(f).found {
		h.Ack = ir.AckReturn
	}
	return h
}

// mayBeHandler reports whether f has the results and effects of a handler, and is not yet part of one.
func (set *Set) mayBeHandler(f *ir.Func, keepsState bool) bool {
	declared := set.prog.Outermost(f)
	switch {
	case !set.prog.Own[f.Package], f.Synthetic, set.prog.Generated[f.Pos.File], set.reached[f.Symbol]:
		return false
	case set.IsDelegate(f.Symbol), len(f.Annotations) > 0: // the source or the user has described it
		return false
	case set.forwardsToHandledVariant(f):
		return false
	case set.summary.Reach(f.Symbol)&(ir.Writes|ir.WritesOutbox|ir.CallsExternal) == 0 && !keepsState:
		return false
	case declared.IsStoreMethod() && !heuristic.IsHandlerFuncName(baseName(declared)): // it may only store the event
		return false
	case answers(f) && !set.isUnwired(f):
		return false
	}
	return true
}

// forwardsToHandledVariant reports whether f only calls its variant with a context, which a known handler runs.
// The fix of a duplicate leaves such a function behind for other modules:
//
//	func OnPaid(e Paid) error { return OnPaidContext(context.Background(), e) }
func (set *Set) forwardsToHandledVariant(f *ir.Func) bool {
	variant := f.Symbol + "Context"
	doesMore := func(n *ir.Node) bool { return n.Static != variant && n.Static != "context.Background" }
	return set.reached[variant] && !slices.ContainsFunc(slices.Collect(f.Calls()), doesMore)
}

// answers reports whether f returns data, as it would for a request.
func answers(f *ir.Func) bool {
	return len(f.Results) > ir.Btoi(f.ErrResult >= 0)+ir.Btoi(f.BoolResult >= 0)
}

// isUnwired reports whether f stands alone as an example does: it is in no program, or beside
// the main function. A service that contains f would show who calls it.
func (set *Set) isUnwired(f *ir.Func) bool {
	if !set.prog.Whole || set.calls.IsUnreachable(f, false) {
		return false
	}
	return !set.calls.IsLinked(f.Package) || set.prog.Funcs[f.Package+".main"] != nil
}

// likelyEventParams is like eventParams for an unwired function. Either its name or that of an
// argument is enough, unless it looks like a producer.
func (set *Set) likelyEventParams(f *ir.Func) []int {
	declared := set.prog.Outermost(f)
	params := slices.DeleteFunc(messageParams(f, ByShape), func(i int) bool { return f.Params[i].Interface && !f.Params[i].Event })
	name := heuristic.Unqualified(declared.Name)
	namesSubject := f == declared && heuristic.IsHandlerFuncName(name) && len(heuristic.Words(name)) > 1
	reacts := heuristic.ReactionFunc.Matches(name) || heuristic.ConsumerType.Matches(declared.Receiver())
	switch {
	case answers(f), set.summary.Reach(f.Symbol)&(ir.Publishes|ir.WritesOutbox) != 0:
		return nil
	case heuristic.SendVerb.Matches(name), heuristic.PublishMethod.Matches(name): // a bus in memory
		return nil
	case f.Any(isConstructor): // it sets up a consumer
		return nil
	case slices.ContainsFunc(f.Params, func(q ir.Param) bool { return heuristic.MessageIDColumn.Matches(q.Name) }):
		return params
	case namesSubject && !slices.ContainsFunc(params, func(i int) bool { return f.Params[i].Record }):
		return params // HandleDeposit(account, amount)
	}
	return slices.DeleteFunc(params, func(i int) bool {
		q := f.Params[i]
		switch {
		case q.Type == "", heuristic.RequestType.Matches(q.Type), heuristic.RepositoryType.Matches(q.Type):
			return true
		case reacts:
			return !q.Event && !(q.Record && i == len(f.Params)-1)
		}
		return !q.Event || !heuristic.EventType.Matches(q.Type) || set.isNamedInCall(f)
	})
}

// isNamedInCall reports whether a function other than main has a call that names f. The call graph
// lacks the calls that a declaration describes.
func (set *Set) isNamedInCall(f *ir.Func) bool {
	for caller, n := range set.prog.Calls() {
		if caller.Synthetic || caller.Name == "main" {
			continue
		}
		if n.Static == f.Symbol || f.Method && n.Method == baseName(f) {
			return true
		}
	}
	return false
}

// eventParams returns the parameters of f that hold events, if its name or loop suggests that it handles them.
func (set *Set) eventParams(f *ir.Func) (params []int) {
	declared := set.prog.Outermost(f)
	name := heuristic.Unqualified(declared.Name)
	reacts := heuristic.ReactionFunc.Matches(name)
	drains := f.Any(func(n *ir.Node) bool { return n.InLoop && n.ReceivesFromChannel() })
	if !reacts && !drains && !heuristic.ConsumerType.Matches(declared.Receiver()) {
		return nil
	}
	for i, q := range f.Params {
		switch isEncoded := q.Type == "" && heuristic.PayloadVariable.Matches(q.Name); {
		case !q.Event, f.Method && i == 0:
		case isEncoded && !heuristic.IsHandlerFuncName(name) && !heuristic.EventType.Matches(name): // bytes say too little
		default:
			params = append(params, i)
		}
	}
	namesEvent := reacts && f == declared && heuristic.EventType.Matches(name) // OnPaid(id, amount)
	if len(params) == 0 && namesEvent && !set.hasCaller(f.Symbol) {
		return slices.DeleteFunc(messageParams(f, ByShape), func(i int) bool { return f.Params[i].Interface })
	}
	return params
}

// entriesOf returns the outermost parameters that pass their value on to start. It returns nil
// if a caller shows that the value is no delivery: it builds or loads it, or serves a request.
func (set *Set) entriesOf(start eventParam) (entries []eventParam) {
	contradicted := false
	sources := func(at eventParam) []eventParam {
		from, ok := set.sourcesOf(at)
		contradicted = contradicted || !ok
		if len(from) == 0 && !at.fn.Synthetic {
			entries = append(entries, at)
		}
		return from
	}
	if cfg.Reaches(func(eventParam) bool { return contradicted }, sources, start); contradicted {
		return nil
	}
	return entries
}

// sourcesOf returns the parameters from which callers take the argument for at, and reports
// whether they take it from nothing else.
func (set *Set) sourcesOf(at eventParam) (from []eventParam, ok bool) {
	f := at.fn
	if set.ServesRequest(f) || set.reached[f.Symbol] || f.Parent != "" && set.hasCaller(f.Parent) {
		return nil, false
	}
	for _, symbol := range slices.Concat(set.calls.Callers(f.Symbol), set.valueCallers()[f.Symbol]) {
		caller, calls := set.prog.Funcs[symbol], false
		if caller.Synthetic && !set.hasCaller(symbol) && len(set.valueCallers()[symbol]) == 0 {
			continue
		}
		for n := range caller.Calls() {
			if !set.calls.MayCall(caller, n, f.Symbol) {
				continue
			}
			arg := n.ArgumentLineage(ir.LineageRef{Index: at.index})
			if set.isUnwired(f) && set.isTrial(caller, arg) {
				calls = true
				continue
			}
			if n.Iface != "" { // the program dispatches its own events
				return nil, false
			}
			if calls = true; arg.IsEmpty() || arg.Sources != 0 || len(arg.Fields) > 0 {
				return nil, false
			}
			for _, ref := range arg.Refs {
				switch ref.Kind {
				case ir.RefParam:
					from = append(from, eventParam{caller, ref.Index})
				case ir.RefMutation: // a callee may add to the event
				default:
					return nil, false
				}
			}
		}
		if !calls && !set.isOnlyMentioned(f, caller) { // it is passed to code that is no broker
			return nil, false
		}
	}
	return from, true
}

// isTrial reports whether a main function only tries a handler out, with a made-up event.
func (set *Set) isTrial(caller *ir.Func, event *ir.Lineage) bool {
	if !set.prog.Whole || caller.Name != "main" {
		return false
	}
	if event = event.Flatten(); event == nil {
		return true
	}
	isInput := func(ref ir.LineageRef) bool { return ref.Kind != ir.RefMutation }
	return event.Sources&^(ir.FromConst|ir.FromNondeterministic) == 0 && !slices.ContainsFunc(event.Refs, isInput)
}

// isOnlyMentioned reports whether a main function passes f to no library that could run it.
func (set *Set) isOnlyMentioned(f, caller *ir.Func) bool {
	mayRunIt := func(at ir.Call) bool {
		callee, err := catalog.ParseSymbol(at.Node.Static)
		return err != nil || !catalog.OnlyPrints(callee)
	}
	return set.isUnwired(f) && set.isTrial(caller, nil) && !slices.ContainsFunc(set.calls.Handovers(f.Symbol), mayRunIt)
}

// usesShapedBroker reports whether the receive or an acknowledgement of h is known only by its shape.
func (set *Set) usesShapedBroker(f *ir.Func, h *Handler) bool {
	if h.Receive != nil && h.Receive.Entry != nil {
		return h.Receive.Entry.ByName
	}
	isUnfed := h.Receive != nil && h.Receive.Unfed
	return h.Broker == "" && (isUnfed && h.Ack == "" || set.findAcks(f).byName)
}

// PresumedFor returns a presumed handler that runs fn, unless a known handler runs it too.
// Otherwise it returns nil.
func (set *Set) PresumedFor(fn string) *ir.Func { return set.presumed()[fn] }

func (set *Set) findPresumed() map[string]*ir.Func {
	var presumed, known []string
	for symbol, h := range set.AllRoots() {
		if h.Presumed {
			presumed = append(presumed, symbol)
		} else {
			known = append(known, symbol)
		}
	}
	if len(presumed) == 0 {
		return nil
	}
	callees, out := set.calleeMap(), map[string]*ir.Func{}
	next := func(s string) []string { return callees[s] }
	unclaimed := func(s string) []string {
		return slices.DeleteFunc(slices.Clone(callees[s]), func(callee string) bool { return out[callee] != nil })
	}
	for _, root := range slices.Backward(presumed) { // a function belongs to the last one that runs it
		if f := set.prog.Funcs[root]; f != nil && !f.Synthetic && out[root] == nil {
			for s := range cfg.Reachable(unclaimed, root) {
				out[s] = f
			}
		}
	}
	for s := range cfg.Reachable(next, slices.AppendSeq(known, maps.Keys(set.declared))...) {
		delete(out, s)
	}
	return out
}
