package check

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/explain"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file weighs the handlers and calls that are known only by their shape. They can
// support a warning, but never make a site safe.

// shapedCall returns a reason if the meaning of a call was inferred from its shape.
func shapedCall(at ir.Call) verdict.Reason {
	if e := at.Node.Entry; e == nil || !e.ByName {
		return verdict.Reason{}
	}
	return verdict.EffectByName.With(at.Node.Text).At(at.Node.Pos.Start())
}

func (s Site) frames() []ir.Call { return slices.Concat(s.Calls, s.Related, []ir.Call{s.At}) }

// presumedHandler returns the function that s matters only as part of, if that merely looks
// like a handler. Otherwise it returns nil.
func (p *Pass) presumedHandler(s Site) *ir.Func {
	if s.Kind == verdict.Publish || p.rule == rulename.PublishOutsideTx {
		return nil
	}
	for _, at := range s.frames() {
		if f := p.Prog.Handlers.PresumedFor(at.Func.Symbol); f != nil {
			return f
		}
	}
	return nil
}

// doubtShapes returns the reason to record in place of a safe one, which may be the same.
func (p *Pass) doubtShapes(s Site, safe verdict.Reason) verdict.Reason {
	if safe.Code.Basis() == verdict.Annotation || safe.Code == verdict.NotRedelivered {
		return safe
	}
	frames := s.frames()
	why := first(frames, shapedCall)
	switch safe.Code {
	case verdict.Idempotent, verdict.NoOverwrite, verdict.ConditionalWrite, verdict.Confirmed, verdict.Keyed: // the call itself shows it
	default:
		why = cmp.Or(why, p.shaped.Within(frames[0].Func))
	}
	if f := p.presumedHandler(s); f != nil && p.Prog.Handlers.PresumedFor(s.At.Func.Symbol) != nil {
		why = cmp.Or(why, verdict.Reason{Code: verdict.HandlerByName, Detail: f.Name, IfHandler: safe.Code})
	}
	return cmp.Or(why, safe)
}

// presumption returns a clause that says which shape a finding at s rests on, or "".
func (p *Pass) presumption(s Site) string {
	if f := p.presumedHandler(s); f != nil {
		if f.Parent != "" {
			return "the callback looks like a handler"
		}
		return explain.Title(p.Prog.Program, f) + " looks like a handler"
	}
	if p.rule == rulename.PublishOutsideTx { // its sentence says so
		return ""
	}
	for _, at := range s.frames() {
		isShaped := func(e *ir.Effect) bool { return shapedCall(at).IsValid() || e.ByName && e.Kind == catalog.Publish }
		if at.Node.HasEffect(isShaped) {
			return at.Node.Text + " looks like " + describeShape(&at.Node.Effects[0])
		}
	}
	return ""
}

func describeShape(e *ir.Effect) string {
	switch {
	case heuristic.InboxTable.Matches(e.Table):
		return "an inbox"
	case ir.KindOf(e) == ir.Transacts:
		return "a transaction"
	case ir.KindOf(e)&(ir.Receives|ir.Publishes) != 0:
		return "a broker"
	case e.Kind == catalog.SideEffect:
		return "a request"
	}
	return "a store"
}
