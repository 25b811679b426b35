package explain

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/directive"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// durableKinds are the effects that make a function relevant to delivery handling.
const durableKinds = ir.Writes | ir.Publishes | ir.WritesOutbox | ir.Transacts

// entryAnnotation returns the annotation for a function that handlers reach only
// from other packages. It states the ack mode and the parameters that carry the
// message. Store methods need none, because their findings are reported at their
// callers.
func entryAnnotation(p *model.Program, from *valueflow.Tracer, f *ir.Func) (directive.Directive, bool) {
	d := directive.Directive{Verb: directive.Handling, Handle: directive.Receiver}
	if _, takes := p.Handlers.HandlerFor(f.Symbol); takes {
		return d, false
	}
	if p.Summary.Reach(f.Symbol)&durableKinds == 0 || f.IsStoreMethod() {
		return d, false // it has no findings of its own
	}
	if !p.Handlers.Reaches(f.Symbol) || len(p.Summary.SQLParams(f.Symbol)) > 0 {
		return d, false
	}
	calls := handlerCallsOf(p, from, f)
	for _, c := range calls {
		if c.Func.Package == f.Package && !isExternalCallback(p, c.Func) {
			return d, false
		}
	}
	h, ok := nearestHandler(p, from, calls)
	if !ok || h.Ack == "" {
		return d, false
	}
	d.Broker, d.Ack, d.OnError = h.Broker, h.Ack, h.OnError
	any := classifyParams(p, from, f, calls, &d)
	alone := p.Handlers.Context(f.Symbol) == handlers.RedeliveredOnError
	hasHandlerShape := len(d.Message) > 0 && f.ErrResult >= 0
	if alone && hasHandlerShape && len(calls) == 1 && onlyDelegates(p, calls[0]) {
		d.Verb, d.Stored = directive.Handler, nil
		return d, true
	}
	d.Alone = alone
	if p.Summary.Reach(f.Symbol)&durableKinds == ir.Publishes {
		return d, alone // no rule needs the parameters of a pure publisher
	}
	return d, any
}

// handlerCallsOf returns the calls of f that run during a delivery, looking through
// synthetic wrappers.
func handlerCallsOf(p *model.Program, from *valueflow.Tracer, f *ir.Func, callees ...*ir.Func) []ir.Call {
	var out []ir.Call
	for _, c := range from.Callers(f) {
		switch {
		case !p.Handlers.Reaches(c.Func.Symbol):
		case c.Func.Synthetic && !slices.Contains(callees, c.Func):
			out = append(out, handlerCallsOf(p, from, c.Func, append(callees, f)...)...)
		case !c.Func.Synthetic:
			out = append(out, c)
		}
	}
	return out
}

// nearestHandler returns the nearest handler that leads to one of calls.
func nearestHandler(p *model.Program, from *valueflow.Tracer, calls []ir.Call) (handlers.Handler, bool) {
	var work []string
	for _, c := range calls {
		work = append(work, c.Func.Symbol)
	}
	seen := map[string]bool{}
	for ; len(work) > 0; work = work[1:] {
		s := work[0]
		if seen[s] {
			continue
		}
		seen[s] = true
		if h, ok := p.Handlers.HandlerFor(s); ok {
			return h, true
		}
		f := p.IR.Funcs[s]
		if f == nil {
			continue
		}
		for _, c := range from.Callers(f) {
			if p.Handlers.Reaches(c.Func.Symbol) {
				work = append(work, c.Func.Symbol)
			}
		}
		if p.Handlers.Reaches(f.Parent) {
			work = append(work, f.Parent)
		}
	}
	return handlers.Handler{}, false
}

// classifyParams records in d the parameters of f that carry the message or stored
// state, and reports whether any depends on the message. An interface parameter
// carries the message only if it has no unknown source.
func classifyParams(p *model.Program, from *valueflow.Tracer, f *ir.Func, calls []ir.Call, d *directive.Directive) (any bool) {
	for i := ir.Btoi(f.Method); i < len(f.Params); i++ {
		message, stored := false, false
		for _, c := range calls {
			if i < len(c.Node.ArgLineage) {
				made := from.Of(c.Func, c.Node.ArgLineage[i])
				mayBeAnything := f.Params[i].Interface && made.Has(ir.FromUnknown)
				message = message || made.Has(ir.FromMessage) && !made.Has(ir.FromStored) && !mayBeAnything
				any = any || made.Has(ir.FromMessage) && f.Params[i].Type != "Context"
				stored = stored || made.Has(ir.FromStored)
			}
		}
		switch at := i - ir.Btoi(f.Method); {
		case f.Params[i].Type == "Context" || at > 31:
		case message:
			d.Message = append(d.Message, at)
		case stored:
			d.Stored = append(d.Stored, at)
		}
	}
	return any
}

// onlyDelegates reports whether c is the only call with a durable effect in a
// handler that acknowledges by returning.
func onlyDelegates(p *model.Program, c ir.Call) bool {
	h, ok := p.Handlers.HandlerFor(c.Func.Symbol)
	if !ok || h.Ack != ir.AckReturn {
		return false
	}
	return !c.Func.Any(func(n *ir.Node) bool {
		if n == c.Node || !n.IsCall() {
			return false
		}
		return p.Summary.AnyReaches(p.Calls.Resolve(n).Symbols, durableKinds) || slices.ContainsFunc(n.Effects, func(e ir.Effect) bool { return ir.KindOf(&e)&durableKinds != 0 })
	})
}
