package recovery

import (
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/limit"
)

// outboxWriter reads a function that stores rows of an outbox through one handle
// that it is given, and does nothing else that lasts.
func (p *Index) outboxWriter(f *ir.Func) (fix.Writer, bool) {
	if f.Test || f.Parent != "" || f.Synthetic || p.prog.Summary.Reach(f.Symbol)&ir.WritesOutbox == 0 || p.hasOtherEffects(f, limit.OutboxWriterDepth.Max()) {
		return fix.Writer{}, false
	}
	typ, name := typeAndName(f)
	if strings.ContainsAny(f.Name, "[$") {
		return fix.Writer{}, false
	}
	at, ok := p.outboxHandle(f, limit.OutboxWriterDepth.Max())
	if !ok {
		return fix.Writer{}, false
	}
	w := fix.Writer{Package: f.Package, Type: typ, Name: name, Way: at.way, Tx: at.Param}
	if f.Method {
		w.Tx--
	}
	if f.Method && at.Param == 0 {
		w.Way = fix.ByReceiver
	}
	return w, true
}

// hasOtherEffects reports whether f has a durable effect other than outbox writes.
func (p *Index) hasOtherEffects(f *ir.Func, depth int) bool {
	const more = ir.Writes | ir.Publishes | ir.Receives | ir.CallsExternal
	if p.prog.IR.Limits.Exhausted(limit.OutboxWriterDepth, depth, f.Symbol) {
		return p.prog.Summary.Reach(f.Symbol)&more != 0
	}
	for _, n := range f.Nodes {
		if n == nil {
			continue
		}
		for i := range n.Effects {
			if ir.KindOf(&n.Effects[i])&more != 0 {
				return true
			}
		}
		if len(n.Effects) > 0 {
			continue
		}
		if callee := p.prog.IR.Funcs[n.Static]; callee != nil && p.hasOtherEffects(callee, depth-1) {
			return true
		}
		if n.Iface != "" && p.prog.Summary.AnyReaches(p.prog.Calls.Implementations(n.Iface+"."+n.Method), more) {
			return true
		}
	}
	return false
}

// handleParam identifies the parameter that is or carries a database handle.
type handleParam struct {
	way   fix.Way
	Param int
}

// outboxHandle returns the parameter through which f makes all of its outbox
// writes.
func (p *Index) outboxHandle(f *ir.Func, depth int) (at handleParam, ok bool) {
	if p.prog.IR.Limits.Exhausted(limit.OutboxWriterDepth, depth, f.Symbol) {
		return handleParam{}, false
	}
	for _, n := range f.Nodes {
		if n == nil || n.Kind != ir.NodeCall && n.Kind != ir.NodeDefer {
			continue
		}
		one, stores, known := p.outboxHandleOfCall(f, n, depth)
		switch {
		case !stores:
		case !known || ok && one != at:
			return handleParam{}, false
		default:
			at, ok = one, true
		}
	}
	return at, ok
}

// outboxHandleOfCall reports whether n writes to an outbox and, if known, through
// which parameter of f.
func (p *Index) outboxHandleOfCall(f *ir.Func, n *ir.Node, depth int) (at handleParam, stores, known bool) {
	for i := range n.Effects {
		if e := &n.Effects[i]; e.Kind == catalog.OutboxWrite {
			at, known = HandleParamOf(p.prog.IR, f, e.Handle, depth)
			return at, true, known && !e.ByName && !e.Autocommit
		}
	}
	callee := p.prog.IR.Funcs[n.Static]
	if callee == nil || p.prog.Summary.Reach(n.Static)&ir.WritesOutbox == 0 {
		return handleParam{}, false, false
	}
	inner, ok := p.outboxHandle(callee, depth-1)
	if !ok || inner.Param >= len(n.Args) {
		return handleParam{}, true, false
	}
	at, known = HandleParamOf(p.prog.IR, f, n.Args[inner.Param], depth)
	if inner.way == fix.ByContext {
		at.way = fix.ByContext
	}
	return at, true, known
}

// HandleParamOf traces handle v to the parameter of f that supplies it.
func HandleParamOf(prog *ir.Program, f *ir.Func, v *ir.Value, depth int) (handleParam, bool) {
	if v == nil || depth == 0 {
		return handleParam{}, false
	}
	switch v.Kind {
	case ir.ValueParam:
		return handleParam{fix.ByParam, v.Index}, true
	case ir.ValueField:
		if len(v.Of) == 1 && v.Of[0] != nil && v.Of[0].Kind == ir.ValueParam && v.Of[0].Index == 0 && f.Method {
			return handleParam{fix.ByReceiver, 0}, true
		}
	case ir.ValueCtxValue:
		if len(v.Of) == 1 && v.Of[0] != nil && v.Of[0].Kind == ir.ValueParam {
			return handleParam{fix.ByContext, v.Of[0].Index}, true
		}
	case ir.ValueChoice:
		return handleParamOfChoice(prog, f, v, depth)
	case ir.ValueCall:
		return handleParamOfCall(prog, f, v, depth)
	}
	return handleParam{}, false
}

// handleParamOfChoice traces a handle that comes from the context with a fallback.
func handleParamOfChoice(prog *ir.Program, f *ir.Func, v *ir.Value, depth int) (handleParam, bool) {
	for _, o := range v.Of {
		if at, ok := HandleParamOf(prog, f, o, depth-1); ok && at.way == fix.ByContext {
			return at, true
		}
	}
	return handleParam{}, false
}

// handleParamOfCall traces a handle that a call derives from another handle or from
// the context.
func handleParamOfCall(prog *ir.Program, f *ir.Func, v *ir.Value, depth int) (handleParam, bool) {
	if v.Index < 0 || v.Index >= len(f.Nodes) || f.Nodes[v.Index] == nil {
		return handleParam{}, false
	}
	n := f.Nodes[v.Index]
	if n.Entry != nil && n.Entry.Kind == catalog.Bind {
		return HandleParamOf(prog, f, n.Arg(n.Entry.Handle.Arg), depth-1)
	}
	callee := prog.Funcs[n.Static]
	if callee == nil || v.Result >= len(callee.Returns) {
		return handleParam{}, false
	}
	inner, ok := HandleParamOf(prog, callee, callee.Returns[v.Result], depth-1)
	if !ok || inner.way == fix.ByReceiver || inner.Param >= len(n.Args) {
		return handleParam{}, false
	}
	at, ok := HandleParamOf(prog, f, n.Args[inner.Param], depth-1)
	if inner.way == fix.ByContext {
		at.way = fix.ByContext
	}
	return at, ok
}
