package paths

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// node runs one node on a state.
func (w *Walker) node(act *activation, s *State, n *ir.Node) []*State {
	switch n.Kind {
	case ir.NodeCall, ir.NodeMap:
		return w.callWithEvents(act, s, n)
	case ir.NodeGo:
		return w.goCall(act, s, n)
	case ir.NodeDefer:
		if i := slices.Index(act.record.code.defers, n); !w.Limits.Exceeds(limit.DeferredCalls, i+1, act.f.Symbol) {
			s.defers |= 1 << i
		}
	case ir.NodeRunDefers:
		return w.runDefers(act, s, n)
	case ir.NodeStore:
		s.setOutcome(n.Key, s.source(n.Err))
	case ir.NodeBuffer:
		w.emitSend(act, s, n)
	case ir.NodeReceive:
		w.emitReceive(act, s, n)
	case ir.NodeSend:
		return w.send(act, s, n)
	}
	return w.lists.of(s)
}

// runDefers runs the calls deferred on this path in reverse order.
func (w *Walker) runDefers(act *activation, s *State, run *ir.Node) []*State {
	if w.opts.ClassifyErrors && !s.failed {
		if ret := returnAfter(act.f, run); ret != nil && s.source(ret.Err) == ir.Yes {
			s.failed, s.expected = true, false // the function is returning an error
		}
	}
	states := w.lists.of(s)
	if s.defers == 0 {
		return states
	}
	for i, n := range slices.Backward(act.record.code.defers) {
		if i >= limit.DeferredCalls.Max() {
			continue
		}
		var next []*State
		for _, s := range states {
			if s.defers&(1<<i) == 0 {
				next = append(next, s)
				continue
			}
			s.defers &^= 1 << i
			next = append(next, w.call(act, s, n)...)
		}
		w.used = append(append(w.used[:0], states...), next...)
		states = w.mergeStates(next)
		w.pool.release(slices.DeleteFunc(w.used, func(t *State) bool { return t == s }), states) // s belongs to the caller
	}
	return states
}

// returnAfter returns the return node that ends the block of run, or nil.
func returnAfter(f *ir.Func, run *ir.Node) *ir.Node {
	at := cfg.GraphOf(f).BlockOf(run)
	if at < 0 {
		return nil
	}
	nodes := f.Blocks[at].Nodes
	if last := f.Nodes[nodes[len(nodes)-1]]; last.Kind == ir.NodeReturn {
		return last
	}
	return nil
}

// send interprets a channel send. It counts as a publish if the channel's readers
// publish, unless the value is a function that they run.
func (w *Walker) send(act *activation, s *State, n *ir.Node) []*State {
	w.emitSend(act, s, n)
	if done := w.delegate(act, s, n); done != nil {
		return done
	}
	publishes := func(channel *ir.Value) bool { return w.Prog.Summary.ChannelPublishes(act.f, channel) }
	if memo.Get(&w.cache.publishingSends, n, func(n *ir.Node) bool { return slices.ContainsFunc(n.Args, publishes) }) {
		e := &ir.Effect{Kind: catalog.Publish, Confirm: "none"}
		w.emit(act, s, n, Event{Kind: Applied, Effect: e, Tx: InPool, Place: Outside})
	}
	return w.lists.of(s)
}

// call interprets a call using its catalog effects, or else the summaries of its
// callees.
func (w *Walker) call(act *activation, s *State, n *ir.Node) []*State {
	switch {
	case n.KeyAccess != nil && w.opts.KeyAccesses:
		return w.keyAccess(act, s, n)
	case len(n.Effects) > 0:
		return w.effects(act, s, n, n.Effects)
	case n.Entry != nil:
		return w.lists.of(s)
	}
	targets := w.targets(act, s, n)
	if len(targets) == 0 {
		w.noteEscape(act, s, n)
		if w.opts.Handoffs && len(n.ArgLineage) > 0 && n.Callback().Runs != catalog.ForEach && IsHandlerCallback(w.Prog, act.f, n) {
			return w.callback(act, s, n)
		}
		if w.opts.Handoffs && n.Callback().Waits {
			w.emit(act, s, n, Event{Kind: Waited})
		}
		return w.runTasks(act, s, n)
	}
	if w.opts.Handoffs && w.helperWaitsForGroup(n) {
		w.emit(act, s, n, Event{Kind: Waited})
	}
	var out []*State
	for _, t := range targets {
		if !w.isFallback(act, n, t) {
			out = w.lists.concat(out, w.enter(act, s, n, t))
		}
	}
	if len(out) == 0 && n.Iface != "" && slices.ContainsFunc(targets, func(t target) bool { return t.f == act.f }) {
		// A decorator does not wrap itself forever: the innermost implementation is out of sight.
		return w.runTasks(act, s, n)
	}
	return out
}

// enter evaluates the arguments of n, walks t and returns the caller's state for
// each exit.
func (w *Walker) enter(act *activation, s *State, n *ir.Node, t target) []*State {
	if t.effect != nil {
		return w.effect(act, w.pool.clone(s), n, t.effect)
	}
	if tx := w.interceptedTx(act, s, n); tx >= 0 { // the outbox stands in for the module's own publisher
		return w.applyOutcomes(act, w.pool.clone(s), n, storedCall, tx, Inside)
	}
	defer w.stack.cut(len(w.stack))
	args := w.stack.push(len(n.Args))
	for i, a := range n.Args {
		switch args[i] = w.eval(act, s, a); {
		case args[i].known():
		case losesTxType(a, t.f, i):
			if len(s.Txs) == 0 { // as in locate, a transaction whose Begin was not seen is an outer one
				s = w.pool.clone(s)
				w.openTx(act, s, true)
			}
			args[i] = value{kind: txHandle, tx: s.Txs[len(s.Txs)-1].id}
		default:
			from := args[i].from
			args[i] = typedArgument(n, t.f, i)
			args[i].from = from
		}
	}
	if n.Iface != "" && len(args) > 0 {
		args[0] = receiverBehindInterface(args[0])
	}
	if t.variant == nil || act.flags != nil {
		t.variant = w.variantOf(act, n, t.f)
	}
	return w.invoke(act, s, n, t, args)
}

// A variant is the part of a function that the constant arguments of a call leave.
type variant struct {
	// excluded lists the edges that the arguments rule out.
	excluded []cfg.Edge
	// flags holds the constant bools that the function receives and passes on, by parameter.
	flags []ir.Argument
	// digest identifies both.
	digest digest
}

// wholeFunc is the variant for a call without constant arguments.
var wholeFunc = new(variant)

type callEdge struct {
	call   *ir.Node
	callee *ir.Func
	flags  digest // of the caller
}

// variantOf returns the variant of callee that the call n runs.
func (w *Walker) variantOf(act *activation, n *ir.Node, callee *ir.Func) *variant {
	edge := callEdge{call: n, callee: callee}
	for _, flag := range act.flags {
		edge.flags = edge.flags.string(flag.Const)
	}
	return memo.Get(&w.cache.variants, edge, func(callEdge) *variant { return newVariant(callee, n.Arguments(act.flags)) })
}

func newVariant(f *ir.Func, known []ir.Argument) *variant {
	if known == nil {
		return wholeFunc
	}
	v := &variant{excluded: cfg.ExcludedEdges(f, known), flags: forwardedFlags(f, known)}
	for _, e := range v.excluded {
		v.digest = v.digest.int(e.Block).int(e.Side + 1)
	}
	for _, flag := range v.flags {
		v.digest = v.digest.string(flag.Const)
	}
	return v
}

// forwardedFlags returns the constant bools among args that f passes on to its own callees, or
// nil. Other constants are left out, since each would need a summary of its own.
func forwardedFlags(f *ir.Func, args []ir.Argument) (flags []ir.Argument) {
	for i, arg := range args {
		isParam := func(v *ir.Value) bool { return v != nil && v.Kind == ir.ValueParam && v.Index == i }
		if !arg.IsFlag() || !f.Any(func(n *ir.Node) bool { return slices.ContainsFunc(n.Args, isParam) }) {
			continue
		}
		if flags == nil {
			flags = make([]ir.Argument, len(args))
		}
		flags[i] = arg
	}
	return flags
}

// receiverBehindInterface returns the receiver of a method called on the interface value a.
// Other kinds of value may come from the interface's type alone, which says nothing about it.
func receiverBehindInterface(a value) value {
	switch a.kind {
	case record, outboxPub, txHandle:
		return a
	}
	return value{from: a.from}
}

// losesTxType reports whether arg is a transaction that parameter i of callee declares as
// an interface that a pool also satisfies.
func losesTxType(arg *ir.Value, callee *ir.Func, i int) bool {
	return arg != nil && arg.Class == catalog.Tx && i < len(callee.Params) && callee.Params[i].Class == catalog.Pool
}

// typedArgument returns an empty struct of the concrete type that the static call n passes
// for an interface parameter, so that callee runs only the methods of that type. It returns
// an unknown value for other arguments.
func typedArgument(n *ir.Node, callee *ir.Func, i int) value {
	if n.Static == "" || i >= min(len(n.ArgTypes()), len(callee.Params)) || n.ArgTypes()[i] == "" {
		return value{}
	}
	if p := callee.Params[i]; p.Type == "" || p.Type == "Context" || p.Class != "" || n.Args[i].Class != "" {
		return value{}
	}
	return newValue(record, strings.TrimPrefix(n.ArgTypes()[i], "*"), nil, nil)
}

// invoke walks a callee with given arguments.
func (w *Walker) invoke(act *activation, s *State, n *ir.Node, t target, args []value) []*State {
	s = w.applySetter(s, n, t, args)
	record := w.recordOf(t.f)
	if !record.isRelevant {
		if !w.knowsTxs(s) && w.choosesHandle(t.f) && managesWithoutTx(act.f) {
			return w.walkWithoutTx(act, s, n, t, args)
		}
		if w.isGetter(t.f, args) || w.knowsTxs(s) && w.choosesHandle(t.f) {
			return w.walkGetter(act, s, n, t, args)
		}
		return w.evalReturns(s, n, t, args)
	}
	entry, ids := w.calleeEntry(s)
	defer w.pool.discard(entry)
	entry.Inherited = (s.Local | s.Inherited) &^ w.opts.NotInherited
	for i, tx := range s.Txs {
		entry.Txs[i].Inherited = tx.Local | tx.Inherited
	}
	for i, c := range t.cells {
		bindCell(s, entry, c, i)
	}
	w.noteCallInTx(act, s, n)
	r := w.walkCall(act, t, record, entry, args, ids)
	act.used |= r.used
	act.run.addCall(s, n, r.run)
	if r.losesTx && n.DataResult { // the result may hold it
		act.losesTx, w.seesAllTxs = true, false
	}
	w.resolvePending(act, s, n, t, r)
	w.liftObservations(act, s, n, record, r)
	w.trace.lift(act, s, n, r)
	out := w.lists.push(len(r.returns))
	for i := range r.returns {
		out[i] = w.applyExit(act, s, n, t.cells, r, &r.returns[i])
	}
	return out
}

func bindCell(s, entry *State, c *ir.Value, i int) {
	for _, isBool := range []bool{false, true} {
		entry.setOutcome(ir.Key{Kind: ir.KeyFree, Index: i, Bool: isBool}, s.outcomeOf(c.VariableKey(isBool)))
	}
}

func renameAll(in []value, ids renaming) []value {
	if !slices.ContainsFunc(in, value.hasTx) {
		return in
	}
	out := make([]value, len(in))
	for i, a := range in {
		out[i] = a.rename(ids)
	}
	return out
}

// walkCall returns the summary of a call of t in act. It renumbers the transactions in
// args according to ids.
func (w *Walker) walkCall(act *activation, t target, record *funcRecord, entry *State, args []value, ids renaming) *funcSummary {
	defer w.stack.cut(len(w.stack))
	params := w.stack.push(len(t.f.Params))
	w.bindParams(params, t.f, args, ids)
	return w.walk(&walkRequest{
		callee: t, record: record, entry: entry, params: params, free: renameAll(t.free, ids),
		async: act.async, tree: narrowTree(act.tree, record.tree),
	})
}

// bindParams sets out, the parameters of f, to args.
func (w *Walker) bindParams(out []value, f *ir.Func, args []value, ids renaming) {
	for i := range out {
		if i < len(args) {
			out[i] = args[i].rename(ids)
		}
		if out[i].kind == sqlText && !w.Prog.Summary.SQLParams(f.Symbol)[i] {
			out[i] = value{}
		}
		if !out[i].known() && f.Params[i].Class == catalog.Pool {
			out[i].kind = pool
		}
		// That is implied, and omitting it lets more summaries be shared.
		if ids.isEmpty() && out[i].from == older && out[i].kind != session {
			out[i].from = traced
		}
	}
}
