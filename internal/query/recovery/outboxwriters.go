package recovery

import (
	"cmp"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/outboxes"
)

// writerHandle returns the one handle through which f stores the rows of an outbox, if it does
// nothing else that lasts. The index does not count the receiver.
func (ix *Index) writerHandle(f *ir.Func) (handleParam, bool) {
	if !ix.prog.Summary.Reach(f.Symbol).Has(ir.WritesOutbox) || strings.ContainsAny(f.Name, "[$") || ix.hasOtherEffects(f) {
		return handleParam{}, false
	}
	at, ok := ix.outboxHandle(f, map[*ir.Func]*handleParam{})
	if at.Param -= ir.Btoi(f.Method); at.Param < 0 {
		at.way = outboxes.ByReceiver
	}
	return at, ok
}

// hasOtherEffects reports whether f has a durable effect other than outbox writes.
func (ix *Index) hasOtherEffects(f *ir.Func) bool {
	const more = ir.Writes | ir.Publishes | ir.Receives | ir.CallsExternal
	callees := func(g *ir.Func) (out []*ir.Func) {
		for n := range g.Calls() {
			if callee := ix.prog.IR.Funcs[n.Static]; callee != nil && len(n.Effects) == 0 {
				out = append(out, callee)
			}
		}
		return out
	}
	isOther := func(n *ir.Node) bool {
		return n.HasEffect(func(e *ir.Effect) bool { return ir.KindOf(e)&more != 0 }) ||
			len(n.Effects) == 0 && n.Iface != "" && ix.prog.Summary.AnyReaches(ix.prog.Calls.Implementations(n.Iface+"."+n.Method), more)
	}
	return cfg.Reaches(func(g *ir.Func) bool { return g.Any(isOther) }, callees, f)
}

// handleParam identifies the parameter that is or carries a database handle.
type handleParam struct {
	way   outboxes.Way
	Param int
}

// outboxHandle returns the parameter through which f makes all of its outbox
// writes. found holds the results so far, with nil for a function that has none or is in progress.
func (ix *Index) outboxHandle(f *ir.Func, found map[*ir.Func]*handleParam) (at handleParam, ok bool) {
	if known, seen := found[f]; seen {
		return *cmp.Or(known, new(handleParam)), known != nil
	}
	found[f] = nil
	for n := range f.All() {
		if n.Kind != ir.NodeCall && n.Kind != ir.NodeDefer {
			continue
		}
		one, stores, known := ix.outboxHandleOfCall(f, n, found)
		switch {
		case !stores:
		case !known || ok && one != at:
			return handleParam{}, false
		default:
			at, ok = one, true
		}
	}
	if ok {
		found[f] = &at
	}
	return at, ok
}

// outboxHandleOfCall reports whether n writes to an outbox and, if known, through
// which parameter of f.
func (ix *Index) outboxHandleOfCall(f *ir.Func, n *ir.Node, found map[*ir.Func]*handleParam) (at handleParam, stores, known bool) {
	for i := range n.Effects {
		if e := &n.Effects[i]; e.Kind == catalog.OutboxWrite {
			at, known = HandleParamOf(ix.prog.Values, f, e.Handle)
			return at, true, known && !e.ByName && !e.Autocommit
		}
	}
	callee := ix.prog.IR.Funcs[n.Static]
	if callee == nil || ix.prog.Summary.Reach(n.Static)&ir.WritesOutbox == 0 {
		return handleParam{}, false, false
	}
	inner, ok := ix.outboxHandle(callee, found)
	if !ok || inner.Param >= len(n.Args) {
		return handleParam{}, true, false
	}
	at, known = HandleParamOf(ix.prog.Values, f, n.Args[inner.Param])
	if inner.way == outboxes.ByContext {
		at.way = outboxes.ByContext
	}
	return at, true, known
}

// HandleParamOf returns the parameter of f that supplies the handle v. If v may come from
// a context parameter, its other definitions are ignored.
func HandleParamOf(values *valueflow.Graph, f *ir.Func, v *ir.Value) (handleParam, bool) {
	defs := values.DefinitionsIn(f, v, valueflow.Search{Through: func(d valueflow.Definition) []*ir.Value {
		if n := d.Call().Node; n.Entry != nil && n.Entry.Kind == catalog.Bind {
			return []*ir.Value{n.Arg(n.Entry.Handle.Arg)}
		}
		return nil
	}})
	for _, d := range defs {
		switch {
		case d.Level != 0:
		case d.Kind == ir.ValueParam && d.InContext:
			return handleParam{outboxes.ByContext, d.Index}, true
		case len(defs) > 1 || d.InContext:
		case d.Kind == ir.ValueParam:
			return handleParam{outboxes.ByParam, d.Index}, true
		case d.Kind == ir.ValueField && f.Method && d.Of[0].Kind == ir.ValueParam && d.Of[0].Index == 0:
			return handleParam{outboxes.ByReceiver, 0}, true
		}
	}
	return handleParam{}, false
}
