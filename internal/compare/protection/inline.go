package protection

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file follows the calls below an entry point, and collects the steps on each call path.

// inline adds the steps of f, which is called through callers.
func (b *builder) inline(callers []ir.Call, f *ir.Func) {
	hasBody := f != nil && len(f.Blocks) > 0
	if !hasBody || b.isFull() || !b.hasEffects(f.Symbol) || b.isRecursive(callers, f) || b.leavesToOtherFlow(callers, f) {
		return
	}
	i, before := len(b.entered), b.size()
	b.entered, b.sizes = append(b.entered, f), append(b.sizes, 0)
	for _, c := range memo.Get(&b.calls, f, b.relevantCalls) {
		b.call(append(callers, c.Call), &c)
	}
	b.sizes[i] = b.size() - before
}

// A relevantCall may add to a flow. It holds what is the same on each of the many paths to it.
type relevantCall struct {
	ir.Call
	effects []ir.Effect
	// callees are those of a path that passes down no function.
	callees []*ir.Func
}

// relevantCalls returns the calls of f that may add to a flow, in execution order.
func (x *extractor) relevantCalls(f *ir.Func) (calls []relevantCall) {
	for _, block := range cfg.Order(f) {
		for _, id := range f.Blocks[block].Nodes {
			if c := (ir.Call{Func: f, Node: f.Nodes[id]}); x.isRelevant(c) {
				calls = append(calls, relevantCall{c, x.Recovery.EffectsOf(c), x.calleesAt([]ir.Call{c})})
			}
		}
	}
	return calls
}

func (x *extractor) isRelevant(c ir.Call) bool {
	switch n := c.Node; {
	case n == nil, !n.IsCall(), n.IsBuiltin():
		return false
	case n.KeyAccess != nil, n.Response != ir.NoResponse, len(x.Recovery.EffectsOf(c)) > 0:
		return true
	case n.Unread() != "", n.Static == "" && (n.ErrResult || n.Dynamic != nil): // the callee may be unknown, or depend on the path
		return true
	default:
		return slices.ContainsFunc(slices.Concat(x.Calls.Resolve(n).Symbols, funcArguments(n), x.Calls.Edges().Tasks[n]), x.hasEffects)
	}
}

// isActive reports whether callers has a call in f, other than that of a callback. A helper that runs a
// callback may be entered again from that callback.
func isActive(callers []ir.Call, f *ir.Func) bool {
	return slices.ContainsFunc(callers, func(c ir.Call) bool { return c.Func == f && !c.Node.CallsParameter() })
}

// isRecursive reports whether a call of f through callers would only repeat the steps of an earlier call of f.
//
// [isActive] ends each cycle that has an ordinary call. The other cycles consist of callbacks alone, as when a
// closure calls the one that it has replaced:
//
//	previous := s.filter
//	s.filter = func(q Query) Query { return narrow(previous(q)) }
//
// Such a cycle ends where f would get the same callbacks again.
func (x *extractor) isRecursive(callers []ir.Call, f *ir.Func) bool {
	for level, c := range slices.Backward(callers) {
		if !c.Node.CallsParameter() {
			break
		}
		if c.Func == f && x.hasSameCallbacks(f, callers[:level], callers) {
			return true
		}
	}
	return isActive(callers, f)
}

// hasSameCallbacks reports whether f runs the same callbacks on two paths to it.
func (x *extractor) hasSameCallbacks(f *ir.Func, a, b []ir.Call) bool {
	return !f.Any(func(n *ir.Node) bool {
		calleesOn := func(callers []ir.Call) []string {
			return x.values.CalleesAt(append(slices.Clip(callers), ir.Call{Func: f, Node: n}))
		}
		return n.CallsParameter() && !slices.Equal(calleesOn(a), calleesOn(b))
	})
}

// A levelCache holds a value for each level of a path. Neighboring steps share those of their common callers.
type levelCache[V any] struct {
	// compute returns the value for the last call of a path.
	compute func(path []ir.Call) V
	path    []ir.Call
	values  []V
}

// along returns the values of the levels of path. They are valid until the next call.
func (c *levelCache[V]) along(path []ir.Call) []V {
	shared, _ := ir.CommonPrefix(c.path, path)
	c.path, c.values = path, c.values[:shared]
	for end := shared + 1; end <= len(path); end++ {
		c.values = append(c.values, c.compute(path[:end:end]))
	}
	return c.values
}

func last(path []ir.Call) ir.Call { return path[len(path)-1] }

// includes reports whether path has each call of part.
func includes(path, part []ir.Call) bool {
	return !slices.ContainsFunc(part, func(c ir.Call) bool { return !slices.Contains(path, c) })
}

// call adds the steps of c, the last call of path.
func (b *builder) call(path []ir.Call, c *relevantCall) {
	callees, effects := c.callees, c.effects
	if valueflow.CalleesDependOnPath(c.Node) {
		callees = b.calleesAt(path)
	}
	if c.Node.Static == "" {
		callees = inServiceOf(path[0].Func, callees)
	}
	for _, f := range callees {
		b.inline(path, f)
	}
	if len(callees) == 0 && !b.registers(c.Call) {
		for _, symbol := range b.callbacksAt(path) {
			b.inline(path, b.IR.Funcs[symbol])
		}
	}
	for i := range effects {
		b.addEffect(path, &effects[i])
	}
	switch n := c.Node; {
	case n.KeyAccess != nil && !n.KeyAccess.Memory:
		b.addKeyAccess(path)
	case n.Response != ir.NoResponse && b.Handlers.RespondsToWebhook(c.Func):
		b.addResponse(path)
	case len(callees) > 0, len(effects) > 0, !n.ErrResult:
	case n.Static == "" && n.Entry == nil, n.Unread() != "":
		b.flow.Unread++
		if paths.IsHandlerCallback(b.Program, c.Func, n) {
			b.add(path, work, verbHandler)
		}
	}
}

// calleesAt returns the analyzed functions that the last call of path runs. It omits those
// that a dispatcher chooses among, which start their own flows.
func (x *extractor) calleesAt(path []ir.Call) []*ir.Func {
	n := last(path).Node
	switch {
	case len(n.Effects) > 0: // the catalog describes the callee
		return nil
	case n.Dynamic == nil, n.Static != "":
		return x.IR.Lookup(x.Calls.Resolve(n).Symbols...)
	}
	callees := x.values.CalleesAt(path)
	if len(callees) > 1 {
		return nil
	}
	return x.IR.Lookup(callees...)
}

// inServiceOf returns the functions that may run in the same service as entry.
func inServiceOf(entry *ir.Func, funcs []*ir.Func) []*ir.Func {
	isForeign := func(f *ir.Func) bool { return !paths.SameService(entry.Package, f.Package) }
	if !slices.ContainsFunc(funcs, isForeign) {
		return funcs
	}
	return slices.DeleteFunc(slices.Clone(funcs), isForeign)
}

// callbacksAt returns the functions that the library call at the end of path is given.
func (x *extractor) callbacksAt(path []ir.Call) []string {
	n := last(path).Node
	symbols := funcArguments(n)
	if len(symbols) == 0 {
		symbols = slices.Clone(x.Calls.Edges().Tasks[n])
	}
	for _, e := range n.Effects {
		if e.Func == nil || len(symbols) > 0 {
			continue
		}
		for _, d := range x.Values.Definitions(path, e.Func, valueflow.Search{}) {
			if d.IsFunc() {
				symbols = append(symbols, d.Name)
			}
		}
	}
	return symbols
}

// registers reports whether the library call c keeps its function arguments for later.
func (x *extractor) registers(c ir.Call) bool {
	return c.Node.Route() != nil || c.Node.Subscription() != nil || c.Node.Entry != nil && c.Node.Entry.Kind == catalog.Handler
}
