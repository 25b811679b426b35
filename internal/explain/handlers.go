package explain

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/directive"
	"github.com/deliverylint/deliverylint/internal/handlers"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/model"
	"github.com/deliverylint/deliverylint/internal/valueflow"
)

// lasting are the effects for which it matters that a delivery is handled.
const lasting = ir.Writes | ir.Publishes | ir.Outboxes | ir.Transacts

// enteredElsewhere: what handles deliveries in other packages calls a function, and
// nothing in its own package that a delivery comes to does. The comment for it says
// what acks the delivery and which arguments carry it. A store's methods need none:
// what is told of them is told where they are called.
func enteredElsewhere(p *model.Program, from *valueflow.Provenance, f *ir.Func) (directive.Directive, bool) {
	d := directive.Directive{Verb: directive.Handling, Handle: directive.Receiver}
	if _, takes := p.Handlers.Takes(f.Symbol); takes || p.Summary.Reach(f.Symbol)&lasting == 0 || f.Stores() || !p.Handlers.Reaches(f.Symbol) || len(p.Summary.SQLParams(f.Symbol)) > 0 {
		return d, false
	}
	calls := entering(p, from, f, 4)
	for _, c := range calls {
		if c.Func.Package == f.Package && !lentOut(p, c.Func) {
			return d, false
		}
	}
	h, ok := handlerAbove(p, from, calls)
	if !ok || h.Ack == "" {
		return d, false
	}
	d.Broker, d.Ack, d.OnError = h.Broker, h.Ack, h.OnError
	any := carried(p, from, f, calls, &d)
	alone := p.Handlers.Context(f.Symbol) == handlers.Redriven
	if alone && len(calls) == 1 && len(d.Message) > 0 && delegates(p, calls[0]) && f.ErrResult >= 0 {
		d.Verb, d.Stored = directive.Handler, nil
		return d, true
	}
	d.Alone = alone
	if p.Summary.Reach(f.Symbol)&lasting == ir.Publishes {
		return d, alone // of one that only publishes nothing else is asked
	}
	return d, any
}

// entering are the calls of a function by what handles deliveries, those of the
// compiler's wrappers in their place.
func entering(p *model.Program, from *valueflow.Provenance, f *ir.Func, depth int) []ir.Call {
	var out []ir.Call
	for _, c := range from.Callers(f) {
		switch {
		case !p.Handlers.Reaches(c.Func.Symbol) || c.Func.Test:
		case c.Func.Synthetic && depth > 0:
			out = append(out, entering(p, from, c.Func, depth-1)...)
		case !c.Func.Synthetic:
			out = append(out, c)
		}
	}
	return out
}

// handlerAbove is the first handler that leads to one of some calls.
func handlerAbove(p *model.Program, from *valueflow.Provenance, calls []ir.Call) (handlers.Handler, bool) {
	var work []string
	for _, c := range calls {
		work = append(work, c.Func.Symbol)
	}
	seen := map[string]bool{}
	for len(work) > 0 {
		s := work[0]
		work = work[1:]
		if seen[s] {
			continue
		}
		seen[s] = true
		if h, ok := p.Handlers.Takes(s); ok {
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

// carried notes which arguments are made of the message in some call, and which were read;
// it reports whether any has to do with it. What the methods of an interface return of a
// message is often made of something else, so that it has to be nothing but the message.
func carried(p *model.Program, from *valueflow.Provenance, f *ir.Func, calls []ir.Call, d *directive.Directive) (any bool) {
	for i := ir.Btoi(f.Method); i < len(f.Params); i++ {
		message, stored := false, false
		for _, c := range calls {
			if i < len(c.Node.From) {
				made := from.Of(c.Func, c.Node.From[i])
				message = message || made.Has(ir.FromMessage) && !made.Has(ir.FromStored) && (!f.Params[i].Open || !made.Has(ir.FromElsewhere))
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

// delegates: all that a handler does is to make the call, by whose error it is judged.
func delegates(p *model.Program, c ir.Call) bool {
	h, ok := p.Handlers.Takes(c.Func.Symbol)
	if !ok || h.Ack != ir.AckReturn {
		return false
	}
	return !slices.ContainsFunc(c.Func.Nodes, func(n *ir.Node) bool {
		if n == nil || n == c.Node || n.Kind > ir.NodeDefer {
			return false
		}
		return p.Summary.AnyReaches(p.Calls.Resolve(n).Symbols, lasting) || slices.ContainsFunc(n.Effects, func(e ir.Effect) bool { return ir.KindOf(&e)&lasting != 0 })
	})
}
