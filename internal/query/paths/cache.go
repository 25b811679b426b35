package paths

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// A codeCache memoizes properties of the code that depend on neither a path nor a
// rule. All walkers and chain searches of a program share one.
type codeCache struct {
	slices          memo.Map[sliceKey, *funcSlice]
	poolFields      memo.Map[*ir.Value, bool]
	channelKeys     memo.Map[*ir.Value, string]
	choosers        memo.Map[*ir.Func, bool]
	setters         setterIndex
	workers         memo.Map[*ir.Func, bool]
	groupWaits      memo.Map[*ir.Node, bool]
	possibleEdges   memo.Map[effectEdge, bool]
	sharedSends     memo.Map[*ir.Node, bool]
	publishingSends memo.Map[*ir.Node, bool]
	resolved        memo.Map[*ir.Node, []*ir.Func]
	ignoresError    memo.Map[*ir.Node, bool]
	callees         memo.Map[callInTree, []target]
	variants        memo.Map[callEdge, *variant]
	runs            memo.Map[*ir.Func, [][]*ir.Func] // by node ID; see Chains.Callees
	statements      memo.Map[statementKey, []ir.Effect]
	callers         memo.Map[*ir.Func, []ir.Call]
	otherCallers    memo.Map[*ir.Func, []ir.Call] // those that no handler reaches
	chains          memo.Map[ir.Call, chainSet]
	writes          memo.Map[bool, []ir.Call] // by whether a handler reaches them
}

// A funcSlice holds the parts of a function that a walk visits.
type funcSlice struct {
	blocks  []cfg.LiveBlock
	order   []int // see cfg.Order
	unwired []cfg.Edge
	// defers lists the defer statements. The bits of State.defers have the same order.
	defers []*ir.Node
	loops  map[int]loopFacts // by head
}

type loopFacts struct {
	// receive and broker are the results of loopReceive.
	receive *ir.Node
	broker  string
	// appends reports whether a block of the loop appends to a slice or map.
	appends bool
}

type sliceKey struct {
	f       *ir.Func
	watched bool
}

// slice returns the blocks of f without the calls that cannot change a state.
func (w *Walker) slice(f *ir.Func) *funcSlice {
	return memo.Get(&w.cache.slices, sliceKey{f, f == w.opts.Watch}, func(key sliceKey) *funcSlice {
		observable := make([]bool, len(f.Nodes))
		var defers []*ir.Node
		for n := range f.All() {
			observable[n.ID] = key.watched || w.isObservable(n)
			if n.Kind == ir.NodeDefer {
				defers = append(defers, n)
			}
		}
		blocks := cfg.Liveness(f, func(n cfg.LiveNode) bool {
			if n.Out.Has(n.BoolKey()) && w.anyCallee(n.Node, w.choosesHandle) {
				return true
			}
			isUsed := n.Out.Has(cfg.ResultsKey(n.ID)) || !n.DataResult && n.Out.Has(n.ErrKey())
			return observable[n.ID] || isUsed && len(w.Prog.Calls.Resolve(n.Node).Symbols) > 0
		})
		return &funcSlice{blocks, cfg.Order(f), w.Prog.Calls.UnwiredEdges(f), defers, w.loopsOf(f)}
	})
}

// loopsOf describes the loops of f, by their heads.
func (w *Walker) loopsOf(f *ir.Func) map[int]loopFacts {
	var loops map[int]loopFacts
	for i := range f.Blocks {
		for _, head := range f.Blocks[i].Loops {
			l, ok := loops[head]
			if !ok {
				l.receive, l.broker = w.loopReceive(f, head)
			}
			if loops == nil {
				loops = map[int]loopFacts{}
			}
			l.appends = l.appends || f.Blocks[i].Appends
			loops[head] = l
		}
	}
	return loops
}

// isObservable reports whether n may produce an event under some options.
func (w *Walker) isObservable(n *ir.Node) bool {
	switch {
	case n.Kind != ir.NodeCall && n.Kind != ir.NodeDefer, n.KeyAccess != nil, n.Intercept != nil, len(n.Effects) > 0, n.Response != ir.NoResponse:
		return true
	case n.Entry != nil:
		return false
	case n.Callback().RunsTask(), n.Callback().Waits, w.helperWaitsForGroup(n):
		return true
	case n.Dynamic != nil:
		return !n.IsBuiltin()
	case w.anyCallee(n, w.setters().isSetter), catalog.RunsNextHTTPHandler(n.Static, n.Iface, n.Method):
		return true
	case n.DataResult && w.anyCallee(n, w.dequeuesForCaller):
		return true
	}
	callees := w.Prog.Calls.Resolve(n)
	if len(callees.Symbols) == 0 && callees.Entry == nil {
		return heuristic.HandlerMethod.Matches(n.Method)
	}
	return callees.Entry != nil || w.Prog.Summary.AnyReaches(callees.Symbols, ^ir.Kinds(0)) || slices.ContainsFunc(callees.Symbols, w.Prog.Summary.IsRelevant)
}

// resolve returns the functions that n may call. One that the program lacks is nil.
func (w *Walker) resolve(n *ir.Node) []*ir.Func {
	return memo.Get(&w.cache.resolved, n, func(n *ir.Node) (callees []*ir.Func) {
		for _, symbol := range w.Prog.Calls.Resolve(n).Symbols {
			callees = append(callees, w.Prog.IR.Funcs[symbol])
		}
		return callees
	})
}

func (w *Walker) anyCallee(n *ir.Node, match func(*ir.Func) bool) bool {
	return slices.ContainsFunc(w.Prog.Calls.Resolve(n).Symbols, func(symbol string) bool {
		f := w.Prog.IR.Funcs[symbol]
		return f != nil && match(f)
	})
}
