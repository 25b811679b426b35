package recovery

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// This file finds the flaws of one launch of a generated relay: it starts too late, or ends while its
// program still works. Each function that takes a launch is a case of [launch.flaw].

// A launch is a call path from the function in which a run begins, usually main, to an entry point of an outbox.
type launch struct {
	*generatedOutbox
	path []ir.Call
}

func (l launch) entry() ir.Call { return l.path[len(l.path)-1] }

// flaw returns a reason unless l keeps sending the rows that the call store adds.
func (l launch) flaw(store ir.Call) verdict.Reason {
	return cmp.Or(verdict.FirstCase(l, hasNoPool, startsLate, startsOnDemand), l.drainsOnce(store),
		verdict.FirstCase(l, endsAtFailure, holdsUpServer, expires, isStoppedEarly, endsWithMain), l.doubt(store))
}

// doubt returns a reason if l has no flaw that the code shows, but also nothing shows that it lasts and finds the rows of store.
// A wired outbox starts with no context, and publishes directly while it has no relay.
func (l launch) doubt(store ir.Call) verdict.Reason {
	if l.kind == ir.WiredOutbox {
		return verdict.Reason{}
	}
	return cmp.Or(verdict.FirstCase(l, startsInCallback, hasForeignContext, outlivesGroup), l.mayUseOtherPool(store))
}

// waitsAt reports whether the call at the given level returns only when the relay has ended.
func (l launch) waitsAt(level int) bool {
	if l.kind == ir.WiredOutbox || l.entry().Node.Kind != ir.NodeCall { // Start has its own goroutine
		return false
	}
	for i := level; i < len(l.path)-1; i++ {
		if !l.returnsTo(i) {
			return false
		}
	}
	return true
}

// returnsTo reports whether the function below the given level has ended when the call at that level returns.
func (l launch) returnsTo(level int) bool { return l.runsNow(l.path[level], l.path[level+1].Func) }

// after returns the first other node that may follow the call at the given level and that satisfies match, or nil.
func (l launch) after(level int, match func(*ir.Node) bool) *ir.Node {
	at := l.path[level]
	for n := range at.Func.All() {
		if n != at.Node && match(n) && cfg.GraphOf(at.Func).Precedes(at.Node, n) {
			return n
		}
	}
	return nil
}

// hasNoPool applies to Start(nil), after which a program only stores its events.
func hasNoPool(l launch) verdict.Reason {
	n := l.entry().Node
	if pool := n.Arg(0); l.kind == ir.WiredOutbox && pool != nil && pool.Kind == ir.ValueNil {
		return notRunning(n.Text+" is given no database, so that it starts no relay", n)
	}
	return verdict.Reason{}
}

// startsLate applies if the relay starts only when the program ends:
//
//	http.ListenAndServe(addr, nil); outbox.Start(db)
func startsLate(l launch) verdict.Reason {
	for _, at := range l.path {
		if at.Node.Kind == ir.NodeDefer {
			return notRunning("a defer statement starts the relay only when "+ir.DeclaredName(at.Func.Name)+" returns", at.Node)
		}
		for n := range at.Func.All() {
			if n != at.Node && l.activity().blocks[n] && cfg.GraphOf(at.Func).AlwaysPrecedes(n, at.Node) && !sharesLoopWith(at, n) {
				return notRunning("the relay starts only after the program has stopped serving", at.Node)
			}
		}
	}
	return verdict.Reason{}
}

// sharesLoopWith reports whether the call is in the innermost loop around n.
func sharesLoopWith(at ir.Call, n *ir.Node) bool {
	return n.InLoop && cfg.InLoop(at.Func, at.Func.BlockOf(at.Node), cfg.InnermostLoop(at.Func, at.Func.BlockOf(n)))
}

// startsOnDemand applies if the relay waits for a request or a message. A scheduled job may call Drain; see drainsOnce.
func startsOnDemand(l launch) verdict.Reason {
	if i := slices.IndexFunc(l.path, l.awaitsTrigger); i >= 0 && l.kind != ir.MongoOutbox {
		return notRunning("only a request or a message starts the relay", l.path[i].Node)
	}
	return verdict.Reason{}
}

// drainsOnce applies if nothing repeats a call of Drain, which returns once it has sent the waiting rows.
func (l launch) drainsOnce(store ir.Call) verdict.Reason {
	if l.kind == ir.MongoOutbox && !l.recurs(l.entry(), store.Func) {
		return notRunning("nothing was found that calls "+l.entry().Node.Text+" again and again", l.entry().Node)
	}
	return verdict.Reason{}
}

// endsAtFailure applies if an error of Drain ends its goroutine, where no caller can react:
//
//	go func() { for range tick { if box.Drain(ctx, publish) != nil { break } } }()
func endsAtFailure(l launch) verdict.Reason {
	if l.kind != ir.MongoOutbox {
		return verdict.Reason{}
	}
	for level, at := range slices.Backward(l.path[:len(l.path)-1]) {
		if at.Node.Kind != ir.NodeGo {
			continue
		}
		inGoroutine := l.path[level+1:]
		after := l.prog.Outcomes.After(inGoroutine, outcome.Fails)
		returns := func(e outcome.Ending) bool { return e.How == outcome.Returns && e.IsUnconditional() && !e.HasMovedOn }
		if slices.ContainsFunc(inGoroutine, l.inLastingLoop) && !slices.ContainsFunc(inGoroutine, after.MovesOn) && slices.ContainsFunc(after.Endings(), returns) {
			return notRunning("the first error of "+l.entry().Node.Text+" ends its loop", l.entry().Node)
		}
		break
	}
	return verdict.Reason{}
}

// holdsUpServer applies if the program begins to serve only once the relay has ended, as it does if a go statement is missing.
func holdsUpServer(l launch) verdict.Reason {
	if l.kind == ir.MongoOutbox { // Drain returns soon, and drainsOnce has asked this of its loop
		return verdict.Reason{}
	}
	for level, at := range l.path {
		isHeldUp := func(n *ir.Node) bool {
			return l.activity().blocks[n] && cfg.GraphOf(at.Func).AlwaysPrecedes(at.Node, n)
		}
		if l.waitsAt(level) && l.after(level, isHeldUp) != nil {
			return notRunning("the program begins to serve only after the relay has ended", at.Node)
		}
	}
	return verdict.Reason{}
}

// lastingLevels returns the number of calls, from the first on, that last as long as the relay does.
// Those below the loop or scheduler that repeats Drain make up only one round.
func (l launch) lastingLevels() int {
	if l.kind != ir.MongoOutbox {
		return len(l.path)
	}
	for level, at := range slices.Backward(l.path) {
		if l.inLastingLoop(at) || at.Node.Callback().Recurs() {
			return level + 1
		}
	}
	return 0
}

// contexts returns the calls that make a context whose end stops the relay.
func (l launch) contexts() (contexts []outcome.Maker) {
	for _, made := range outcome.ContextMakers(l.path) {
		switch {
		case made.Level >= l.lastingLevels(): // it belongs to one call of Drain
		case made.Node.InLoop && (l.kind == ir.MongoOutbox || l.waitsAt(made.Level)): // each round runs the relay anew, as for the term of a leader
		default:
			contexts = append(contexts, made)
		}
	}
	// A goroutine may also keep the relay until a context of its creator ends:
	//
	//	go func() { outbox.Start(db); defer outbox.Stop(); <-ctx.Done() }()
	spawn := slices.IndexFunc(l.path, func(at ir.Call) bool { return at.Node.StartsGoroutine() })
	for level := spawn + 1; spawn >= 0 && level < l.lastingLevels(); level++ {
		done := l.after(level, func(n *ir.Node) bool { return n.Iface == "context.Context" && n.Method == "Done" })
		if done == nil {
			continue
		}
		for _, made := range outcome.ContextMakers(append(slices.Clip(l.path[:level]), ir.Call{Func: l.path[level].Func, Node: done})) {
			if made.Level <= spawn {
				contexts = append(contexts, made)
			}
		}
	}
	return contexts
}

// expires applies if the relay runs in the background with a context that has a deadline, such as that of the setup.
func expires(l launch) verdict.Reason {
	startsAgain := func(at ir.Call) bool { return at.Node.Callback().Recurs() }
	if l.kind == ir.CalledOutbox && slices.ContainsFunc(l.path, startsAgain) { // it is a scheduled job with a time limit
		return verdict.Reason{}
	}
	for _, made := range l.contexts() {
		if made.HasDeadline() && !l.waitsAt(0) {
			return notRunning("the context of the relay has a deadline", made.Node)
		}
	}
	return verdict.Reason{}
}

// startsInCallback applies if a library runs the function that starts the relay, at a time that is not known:
//
//	lc.Append(fx.Hook{OnStart: func(ctx context.Context) error { go relay.Run(ctx); return nil }})
//
// A callback that goes on to serve stands for main.
func startsInCallback(l launch) verdict.Reason {
	lasting := l.path[:l.lastingLevels()]
	for level, at := range slices.Backward(lasting) {
		switch {
		case l.after(level, func(n *ir.Node) bool { return l.activity().blocks[n] }) != nil && l.runsWithMain(level):
			return verdict.Reason{}
		case l.isCallback(level):
			return notRunning(inCallback, at.Node)
		}
	}
	return verdict.Reason{}
}

// isCallback reports whether a library calls the function at the given level, and the catalog does not say when.
func (l launch) isCallback(level int) bool {
	f := l.path[level].Func
	if level == 0 {
		return !isMain(f) && f.Symbol != f.Package+".init" && !strings.HasPrefix(f.Symbol, f.Package+".init#")
	}
	call := l.path[level-1]
	helper, known := l.prog.IR.Funcs[call.Node.Static], call.Node.Callback()
	switch {
	case call.Node.Static == f.Symbol, l.prog.Calls.MayCall(call.Func, call.Node, f.Symbol):
		return false
	case helper != nil:
		return !helper.Any((*ir.Node).CallsParameter)
	}
	return known.ByName || !known.InPlace() && !known.Recurs() && !call.Node.StartsGoroutine()
}

// runsWithMain reports whether no goroutine begins above the given level, so that the program waits for the function there.
func (l launch) runsWithMain(level int) bool {
	return !slices.ContainsFunc(l.path[:level], func(at ir.Call) bool { return at.Node.StartsGoroutine() })
}

// hasForeignContext applies if the relay runs in the background with a context whose end is not known.
func hasForeignContext(l launch) verdict.Reason {
	isScheduled := slices.ContainsFunc(l.path, func(at ir.Call) bool { return at.Node.Callback().Recurs() })
	isForeign := func(made outcome.Maker) bool { return !made.IsStandard() }
	if isScheduled || l.waitsAt(0) || outcome.IsContextTraced(l.path) && !slices.ContainsFunc(l.contexts(), isForeign) {
		return verdict.Reason{}
	}
	return notRunning(foreignContext, l.entry().Node)
}

// outlivesGroup applies if the relay has the context of an errgroup, and is still needed after Wait has canceled that:
//
//	group, ctx := errgroup.WithContext(ctx); group.Go(migrate); group.Wait(); go relay.Run(ctx)
func outlivesGroup(l launch) verdict.Reason {
	for _, made := range l.contexts() {
		if !made.IsGroup() {
			continue
		}
		for n := range made.Func.Calls() {
			start := l.path[made.Level].Node
			if n == start || !l.waitsFor(made.Call, n) {
				continue
			}
			if n.Kind == ir.NodeCall && cfg.GraphOf(made.Func).Before(n, start) || l.worksAfter(made.Level, n, true) {
				return notRunning(endedGroup, n)
			}
		}
	}
	return verdict.Reason{}
}

// waitsFor reports whether n waits for the errgroup that an earlier call in its function has made, itself or through a helper.
func (ix *Index) waitsFor(group ir.Call, n *ir.Node) bool {
	isWait := func(n *ir.Node) bool { return n.Static == "(*golang.org/x/sync/errgroup.Group).Wait" }
	isGroup := func(arg *ir.Value) bool {
		return slices.ContainsFunc(ix.prog.Values.DefinitionsIn(group.Func, arg, valueflow.Search{}), func(d valueflow.Definition) bool {
			return d.Call() == group && d.Result == 0
		})
	}
	helper := ix.prog.IR.Funcs[n.Static]
	return (isWait(n) || helper != nil && helper.Any(isWait)) && slices.ContainsFunc(n.Args, isGroup)
}

// stopsAt returns the calls of the function at the given level that end the relay: Stop of a wired outbox,
// the cancel function of its context, and a function that the start has returned.
func (l launch) stopsAt(level int) (stops []*ir.Node) {
	sources := slices.Clone(l.path)
	for _, made := range l.contexts() {
		sources = append(sources, made.Call)
	}
	isStopHelper := map[*ir.Func]bool{} // it is false while the helper is examined, which ends a recursion
	var isStop func(path []ir.Call) bool
	isStop = func(path []ir.Call) bool {
		n := path[len(path)-1].Node
		helper := l.prog.IR.Funcs[n.Static]
		switch _, isKnown := isStopHelper[helper]; {
		case n.Static == l.symbol("Stop"):
			return true
		case n.Static == "" && n.Iface == "":
			return slices.ContainsFunc(outcome.CalleeMakers(path), func(made outcome.Maker) bool { return slices.Contains(sources, made.Call) })
		case helper == nil, helper.Package == l.pkg:
			return false
		case !isKnown: // a helper or closure counts only if it always stops, unlike one that cleans up after an error
			isStopHelper[helper] = false
			isStopHelper[helper] = slices.ContainsFunc(helper.CallSites(), func(inner ir.Call) bool {
				return inner.Node.Kind != ir.NodeGo && cfg.MustCall(helper, inner.Node) && isStop(append(slices.Clip(path), inner))
			})
		}
		return isStopHelper[helper]
	}
	start := l.path[level]
	graph := cfg.GraphOf(start.Func)
	for _, c := range start.Func.CallSites() {
		n := c.Node
		mayFollow := graph.Precedes(start.Node, n) || n.Kind == ir.NodeDefer && graph.Precedes(n, start.Node)
		if n != start.Node && n.Kind != ir.NodeGo && mayFollow && isStop(append(slices.Clip(l.path[:level]), c)) {
			stops = append(stops, n)
		}
	}
	return stops
}

// isStoppedEarly applies if the program ends the relay and then goes on working:
//
//	func setup() { outbox.Start(db); defer outbox.Stop() }
//	func main()  { setup(); http.ListenAndServe(addr, nil) }
//
// It climbs the launch, and keeps track of whether the program has waited for anything since the start.
func isStoppedEarly(l launch) verdict.Reason {
	waits, hasWaited := l.activity().waits, false
	for level, at := range slices.Backward(l.path[:l.lastingLevels()]) {
		if level+1 < len(l.path) && !l.returnsTo(level) {
			hasWaited = false // the waits so far are those of another goroutine
		}
		if l.waitsAt(level) { // the relay has ended before any stop
			hasWaited = true
			continue
		}
		for _, stop := range l.stopsAt(level) {
			delaysStop := func(n *ir.Node) bool {
				return waits[n] && n != stop && (stop.Kind == ir.NodeDefer || cfg.GraphOf(at.Func).Precedes(n, stop))
			}
			if l.worksAfter(level, stop, hasWaited || l.after(level, delaysStop) != nil) {
				return notRunning("the relay is stopped in "+ir.DeclaredName(at.Func.Name)+", and the program goes on without it", stop)
			}
		}
		hasWaited = hasWaited || l.after(level, func(n *ir.Node) bool { return waits[n] }) != nil
	}
	return verdict.Reason{}
}

// worksAfter reports whether the program still works after stop, a call in the function at the given level.
// If it has waited while the relay ran, a further wait may belong to its shutdown, and does not count.
func (l launch) worksAfter(level int, stop *ir.Node, hasWaited bool) bool {
	active, restarts := l.activity(), l.leadingTo(l.entries, l.runsNow)
	works := func(n *ir.Node) bool {
		return !restarts[n] && (active.serves[n] || active.stores[n] || !hasWaited && active.waits[n])
	}
	f, graph := l.path[level].Func, cfg.GraphOf(l.path[level].Func)
	if stop.Kind != ir.NodeDefer {
		isCertain := graph.BlockOf(stop) == graph.BlockOf(l.path[level].Node)
		follows := func(n *ir.Node) bool { return graph.AlwaysPrecedes(stop, n) || isCertain && graph.Precedes(stop, n) }
		if f.Any(func(n *ir.Node) bool { return n != stop && works(n) && follows(n) }) {
			return true
		}
		if !isCertain && !cfg.MustCall(f, stop) { // it may precede an exit
			return false
		}
	}
	mayDelay := func(n *ir.Node) bool { return n != stop && active.mayWait[n] && !n.DataResult } // unlike a constructor
	for level--; level >= 0; level-- {
		switch {
		case !l.returnsTo(level): // a goroutine or a hook has ended, and the program has not
			return !hasWaited && l.after(level+1, mayDelay) == nil
		case l.after(level, works) != nil:
			return true
		}
	}
	return false
}

// endsWithMain applies if main returns right after it has started the relay in the background.
// A command may do so and then stop the relay, which sends the waiting rows first, but a server has served without one.
func endsWithMain(l launch) verdict.Reason {
	if !isMain(l.path[0].Func) || l.waitsAt(0) {
		return verdict.Reason{}
	}
	last := 0 // the level of the last call that main's own goroutine makes
	for last+1 < len(l.path) && l.returnsTo(last) {
		last++
	}
	if n := l.path[last].Node; last+1 < len(l.path) && n.Kind == ir.NodeCall && !n.StartsGoroutine() { // a library may run the relay, and wait
		return verdict.Reason{}
	}
	active, isStopped, hasServed := l.activity(), false, false
	for level, at := range l.path[:last+1] {
		stops := l.stopsAt(level)
		mayWait := func(n *ir.Node) bool { return active.mayWait[n] && !slices.Contains(stops, n) }
		waitsAtEnd := func(n *ir.Node) bool { return n.Kind == ir.NodeDefer && n.MayWait() } // defer wg.Wait()
		if neverReturns(at.Func) || l.after(level, mayWait) != nil || at.Func.Any(waitsAtEnd) {
			return verdict.Reason{}
		}
		servesEarlier := func(n *ir.Node) bool { return active.serves[n] && cfg.GraphOf(at.Func).AlwaysPrecedes(n, at.Node) }
		isStopped, hasServed = isStopped || len(stops) > 0, hasServed || at.Func.Any(servesEarlier)
	}
	if isStopped && !hasServed {
		return verdict.Reason{}
	}
	return notRunning("the program ends right after it has started the relay", l.path[0].Node)
}
