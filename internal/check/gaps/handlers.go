package gaps

import (
	"iter"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/explain"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/directive"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file finds the gaps that have no site, because a handler or publisher is missing.

func (f *finder) isHandler(fn *ir.Func) bool {
	_, ok := f.prog.Handlers.HandlerFor(fn.Symbol)
	return ok
}

// isRelay reports whether fn drains an outbox, which outboxrelay checks.
func (f *finder) isRelay(fn *ir.Func) bool {
	return slices.ContainsFunc(f.relays(), func(r *recovery.Relay) bool { return r.Func == fn })
}

// isDescribed reports whether fn has a declaration, or cannot be given one.
func (f *finder) isDescribed(fn *ir.Func) bool {
	e, ok := f.prog.IR.Catalog.Function(symbolOf(fn.Symbol))
	return ok && e.Declared || fn.Synthetic || summary.Annotation(fn, directive.NoHandler) != nil
}

// ownFuncs yields the functions that are reported on and that may run in production.
func (f *finder) ownFuncs() iter.Seq[*ir.Func] {
	return func(yield func(*ir.Func) bool) {
		for fn := range f.prog.IR.All() {
			if f.isReported(fn) && !f.prog.Handlers.IsDeadCode(fn) && !yield(fn) {
				return
			}
		}
	}
}

// isReported reports whether fn is handwritten code of a target, other than for tests.
func (f *finder) isReported(fn *ir.Func) bool {
	hasDoubles := heuristic.TestDoublePackage.Matches(fn.Package) && !f.prog.Calls.IsLinked(fn.Package)
	isForTests := hasDoubles || heuristic.TestSupportFile.Matches(fn.Pos.File)
	return f.prog.IsTarget(fn) && !fn.Synthetic && !f.prog.IR.Generated[fn.Pos.File] && !isForTests
}

// addDeadHandlers adds a gap for the handlers that write, but that no program starts.
func (f *finder) addDeadHandlers() {
	for registered := range f.prog.Handlers.AllDead() {
		for _, symbol := range f.prog.Handlers.UnwrapMethodValue(registered) {
			fn := f.prog.IR.Funcs[symbol]
			if fn == nil || !f.isReported(fn) || !f.prog.Summary.Reach(symbol).Has(ir.Writes) || f.isRelay(fn) {
				continue
			}
			f.cause(Gap{
				Kind: DeadHandlers, Pos: fn.Pos.Start(),
				Advice: "start them from a main function, or put `//deliverylint:handler` above each that runs",
			}, func(names, _ string) string {
				return "handlers were skipped, because no main function reaches them: " + names
			}).cite(explain.QualifiedTitle(f.prog, new(ir.Func), f.prog.IR.Outermost(fn)))
		}
	}
}

// addMemoryHandlers adds a gap for the handlers, and the functions that look like one, whose only
// effect is on state in memory.
func (f *finder) addMemoryHandlers() {
	callees := func(fn *ir.Func) (list []*ir.Func) {
		for n := range fn.Calls() {
			list = append(list, f.prog.IR.Lookup(f.prog.Calls.PossibleCallees(fn, n)...)...)
		}
		return list
	}
	changesMemory := func(fn *ir.Func) bool { return fn.ChangesMemory && f.isReported(fn) }
	const durable = ir.Writes | ir.WritesOutbox | ir.Publishes | ir.CallsExternal | ir.CallsParam
	isService := f.knowsBroker() || f.prog.IR.StoresData()
	for fn := range f.ownFuncs() {
		takesEvent := slices.ContainsFunc(fn.Params[ir.Btoi(fn.Method):], func(q ir.Param) bool { return q.Event })
		looksLikeHandler := takesEvent && heuristic.ReactionFunc.Matches(heuristic.Unqualified(fn.Name))
		isChecked := func(s verdict.Result) bool {
			return s.Rule == rulename.AssignState && slices.Contains(s.Handlers, fn.Symbol)
		}
		switch {
		case f.prog.Summary.Reach(fn.Symbol)&durable != 0:
		case !f.isHandler(fn) && !looksLikeHandler:
		case !f.isHandler(fn) && !isService && f.prog.Calls.IsLinked(fn.Package):
			// A whole program without a broker or a database has events of its own, as a parser does.
		case slices.ContainsFunc(f.sites, isChecked):
		case cfg.Reaches(changesMemory, callees, fn):
			f.cause(Gap{
				Kind: Memory, Pos: fn.Pos.Start(),
				Advice: "a cache needs no action; if the function copies a status or a versioned value from its event to a map or an argument, " +
					"put `//deliverylint:handler` above it; review any other change by hand",
			}, func(names, _ string) string {
				return "state in memory is not checked for duplicates or order; it may be changed by " + names
			}).cite(explain.Title(f.prog, f.prog.IR.Outermost(fn)))
		}
	}
}

// addIdleProducers adds a gap if the module creates a producer, but none of its functions is seen to publish.
func (f *finder) addIdleProducers() {
	var created []ir.Call
	for fn := range f.ownFuncs() {
		if f.prog.Summary.Reach(fn.Symbol)&(ir.Publishes|ir.WritesOutbox) != 0 {
			return
		}
		for n := range fn.Calls() {
			if callee := calleeOf(n); !f.prog.IR.Own[callee.Package] && heuristic.ProducerConstructor.Matches(catalog.Stem(callee.Package)+"."+callee.Name) {
				created = append(created, ir.Call{Func: fn, Node: n})
			}
		}
		for _, client := range f.prog.IR.Clients {
			if client.Func == fn.Symbol && heuristic.ProducerType.Matches(client.Constructor.Name) {
				created = append(created, ir.Call{Func: fn, Node: &ir.Node{Pos: client.Pos}})
			}
		}
	}
	for _, c := range f.causes {
		if c.hidesPublish { // that gap names the call
			return
		}
	}
	for _, at := range created {
		f.cause(Gap{
			Kind: NoPublishes, Pos: at.Node.Pos.Start(),
			Advice: "put `//deliverylint:publish` above the function or interface method that sends with it",
		}, func(names, _ string) string {
			return "a producer is created in " + names + ", but no publish was found"
		}).cite(explain.Title(f.prog, f.prog.IR.Outermost(at.Func)))
	}
}

// ownBrokers returns the brokers whose messages reach a handler in the module.
func (f *finder) ownBrokers() map[string]bool {
	brokers := map[string]bool{}
	set := f.prog.Handlers
	for _, seq := range []iter.Seq2[string, handlers.Handler]{set.AllRoots(), set.AllDispatched(), set.AllDelegates(), set.AllViewers()} {
		for symbol, h := range seq {
			if fn := f.prog.IR.Funcs[symbol]; fn != nil && f.prog.IR.Own[fn.Package] {
				brokers[h.Broker] = true
			}
		}
	}
	return brokers
}

// knowsBroker reports whether a handler in the module gets its messages from a known broker.
func (f *finder) knowsBroker() bool { return len(f.handled) > ir.Btoi(f.handled[""]) }

// isDrained reports whether n returns a channel of a framework, such as Watermill, whose messages
// have a handler. That handler names the framework as its broker, and not the one behind it.
func (f *finder) isDrained(n *ir.Node) bool {
	if !n.ReturnsChan {
		return false
	}
	for broker := range f.handled {
		isFramework := broker != "" && strings.Contains(calleeOf(n).Package, "/"+broker)
		if isFramework && (n.Entry == nil || n.Entry.Broker != broker) {
			return true
		}
	}
	return false
}

// addWrappedClients adds the libraries through which the module receives messages for which it has
// no handler. Their receiving call is in another module, so it is not a site.
func (f *finder) addWrappedClients() {
	hasHandler := false
	for fn := range f.ownFuncs() {
		hasHandler = hasHandler || f.prog.Handlers.Reaches(fn.Symbol)
	}
	receivers := f.libraryReceivers(func(broker string) bool { return !hasHandler || !f.handled[broker] })
	receives := func(symbol string) bool { return receivers[f.prog.IR.Funcs[symbol]] }
	for fn := range f.ownFuncs() {
		for n := range fn.Calls() {
			callee := calleeOf(n)
			switch {
			case !slices.ContainsFunc(f.prog.Calls.PossibleCallees(fn, n), receives), f.isDrained(n):
				continue
			case hasHandler && !heuristic.LibrarySubscribe.Matches(callee.Qualified()):
				continue // beside the handlers that were found, it may be a client that waits for its reply
			}
			c := f.cause(Gap{Kind: Client, Subject: callee.Package, Pos: n.Pos.Start()}, func(names, _ string) string {
				return names + " of " + callee.Package + " receives messages, but no handler was found"
			})
			c.cite(shortName(callee))
			c.suggest(receiveSetting(callee, n), n.Pos.Start())
		}
	}
}

// addUnlistedSubscriptions adds the calls that give a function with writes to a broker's client, although the
// catalog describes no handler there. Another version of the library may subscribe that way.
func (f *finder) addUnlistedSubscriptions() {
	for fn := range f.ownFuncs() {
		for n := range fn.Calls() {
			if !f.passesUnknownHandler(fn, n) {
				continue
			}
			callee := calleeOf(n)
			c := f.cause(Gap{Kind: Client, Subject: callee.Package, Pos: n.Pos.Start()}, func(names, _ string) string {
				return names + " of " + callee.Package + " is given a function that writes, which was not checked as a handler"
			})
			c.cite(shortName(callee))
			c.suggest(receiveSetting(callee, n), n.Pos.Start())
		}
	}
}

// passesUnknownHandler reports whether the call n of fn is one for addUnlistedSubscriptions.
func (f *finder) passesUnknownHandler(fn *ir.Func, n *ir.Node) bool {
	createsConsumer := n.Entry != nil && n.Entry.Kind == catalog.Consumer
	isUnlisted := n.Entry == nil && slices.ContainsFunc(n.Args, (*ir.Value).IsFunc) && f.prog.IR.Catalog.HasPackage(calleeOf(n).Package)
	if !createsConsumer && !isUnlisted {
		return false
	}
	for _, arg := range n.Args {
		for _, g := range f.prog.IR.Lookup(f.prog.Calls.PossibleFuncs(arg, fn.Symbol)...) {
			getsMessages := createsConsumer || g.MessageBroker != ""
			if getsMessages && f.prog.Summary.Reach(g.Symbol).Has(ir.Writes) && !f.prog.Handlers.Reaches(g.Symbol) &&
				!slices.ContainsFunc(f.prog.Handlers.UnwrapMethodValue(g.Symbol), f.prog.Handlers.Reaches) {
				return true
			}
		}
	}
	return false
}

// addUnlistedClients adds the calls that may send or receive through a type which the catalog lacks, although
// it has the package. No rule has a site for them.
func (f *finder) addUnlistedClients() {
	for fn := range f.ownFuncs() {
		for n := range fn.Calls() {
			if n.UnlistedKind() == "" {
				continue
			}
			callee := calleeOf(n)
			var kind Kind
			var verb string
			var setting Setting
			switch n.UnlistedKind() {
			case catalog.Publish:
				kind, verb, setting = Library, "publish", publishSetting(callee)
			case catalog.Receive, catalog.Handler:
				kind, verb, setting = Client, "receive", receiveSetting(callee, n)
			default: // an acknowledgement makes the sites of its handler unknown
				continue
			}
			c := f.cause(Gap{Kind: kind, Subject: callee.Package, Pos: n.Pos.Start()}, func(names, _ string) string {
				return names + " of " + callee.Package + " may " + verb + " messages, but is not in the catalog"
			})
			c.hidesPublish = c.hidesPublish || kind == Library
			c.cite(shortName(callee))
			c.suggest(setting, n.Pos.Start())
		}
	}
}

// libraryReceivers returns the functions of other modules that receive from one of the wanted brokers,
// themselves or through their callees.
func (f *finder) libraryReceivers(wanted func(broker string) bool) map[*ir.Func]bool {
	receives := func(n *ir.Node) bool {
		return n.Entry != nil && (n.Entry.Kind == catalog.Receive || n.Entry.Kind == catalog.Handler) && wanted(n.Entry.Broker)
	}
	var direct []*ir.Func
	for fn := range f.prog.IR.All() {
		if !f.prog.IR.Own[fn.Package] && fn.Any(receives) {
			direct = append(direct, fn)
		}
	}
	callers := func(fn *ir.Func) (list []*ir.Func) {
		for _, call := range f.prog.Calls.Edges().Callers[fn] {
			if !f.prog.IR.Own[call.Func.Package] {
				list = append(list, call.Func)
			}
		}
		return list
	}
	receivers := map[*ir.Func]bool{}
	for fn := range cfg.Reachable(callers, direct...) {
		receivers[fn] = true
	}
	return receivers
}

// addMissingHandlers adds a gap if no write of a handler was checked, although the module
// appears to have such writes.
func (f *finder) addMissingHandlers() {
	if slices.ContainsFunc(f.sites, func(s verdict.Result) bool { return s.Rule == rulename.MissingInbox && s.Kind == verdict.Write }) {
		return
	}
	var candidates, requesters []*ir.Func
	storesData := f.prog.IR.StoresData()
	for fn := range f.ownFuncs() {
		writes := storesData && f.prog.Summary.Reach(fn.Symbol).Has(ir.Writes)
		switch {
		case f.prog.Handlers.Reaches(fn.Symbol):
			if fn.Any(sendsRequest) {
				requesters = append(requesters, f.prog.IR.Outermost(fn))
			}
		case f.prog.Handlers.ServesRequest(fn) && !heuristic.CallbackName.Matches(fn.Name): // an API for jobs or events
		case f.prog.Summary.Reach(fn.Symbol).Has(ir.Publishes) && heuristic.OutboxTable.Matches(fn.Symbol): // a relay
		case f.isRelay(fn):
		case fn.Any(func(n *ir.Node) bool { return n.InLoop && n.WaitsOnTimer }): // a scheduled job
		case writes && fn.Parent == "" && isNamedLikeHandler(fn) && len(fn.Annotations) == 0:
			candidates = append(candidates, fn)
		}
	}
	for _, fn := range candidates {
		if slices.ContainsFunc(candidates, func(g *ir.Func) bool {
			return g != fn && slices.Contains(f.prog.Calls.DirectCallers(fn.Symbol), g.Symbol)
		}) {
			continue // its caller is the better guess
		}
		f.cause(Gap{
			Kind: NoHandlers, Pos: fn.Pos.Start(),
			Advice: "if the service processes no message, job or webhook, nothing is missing and this needs no action; otherwise " + annotateAdvice("each function that does"),
		}, func(names, _ string) string {
			return "no handler that writes was found in this module, so its writes were not checked " +
				"for duplicates or order; these look like handlers: " + names
		}).cite(explain.QualifiedTitle(f.prog, new(ir.Func), fn))
	}
	if storesData {
		return // its requests go to other services, which effectunkeyed checks
	}
	for _, fn := range requesters { // the store may be behind an HTTP API
		c := f.cause(Gap{
			Kind: Library, Subject: "net/http", Pos: fn.Pos.Start(),
			Advice: "if a request stores data, send it from a function of its own, and put `//deliverylint:write` above that",
		}, func(names, _ string) string {
			return "no database was found, and the requests of the handlers are not checked as writes: " + names
		})
		c.cite(explain.Title(f.prog, fn))
		if !f.isHandler(fn) && !f.isDescribed(fn) {
			c.suggest(changeSetting(symbolOf(fn.Symbol), recordParameter(fn)), fn.Pos.Start())
		}
	}
}

func sendsRequest(n *ir.Node) bool {
	return n.CallsService() || n.Entry != nil && n.Entry.Kind == catalog.SideEffect && n.Entry.Action == catalog.ActionRequest
}

// isNamedLikeHandler reports whether fn processes something, and its name, type or package says
// that this is a message.
func isNamedLikeHandler(fn *ir.Func) bool {
	symbol := symbolOf(fn.Symbol)
	if heuristic.OtherCallback.Find(symbol.Name, symbol.Type, catalog.Stem(fn.Package), filepath.Base(fn.Pos.File)).OK() {
		return false
	}
	startsSession := func(n *ir.Node) bool { return heuristic.SessionCall.Matches(heuristic.Unqualified(n.Text)) }
	return !fn.Any(startsSession) && heuristic.ProcessingVerb.Matches(symbol.Name) && heuristic.MessageSource.Find(symbol.Name, symbol.Type, catalog.Stem(fn.Package)).OK()
}
