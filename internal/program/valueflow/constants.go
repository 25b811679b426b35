package valueflow

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// TextsAt returns the strings that texts, which belong to the last function of
// path, may be. Parameters are resolved along path, and over all callers above its
// first function. Parts that cannot be resolved remain gaps.
func (tr *Tracer) TextsAt(path []ir.Call, texts []ir.Text) []ir.Text {
	return (&textWalk{Tracer: tr}).bindTexts(framesOf(path), texts, nil)
}

// TextsWithin is like [Tracer.TextsAt], but leaves a gap for what the callers of the path supply.
func (tr *Tracer) TextsWithin(path []ir.Call, texts []ir.Text) []ir.Text {
	return (&textWalk{Tracer: tr, staysOnPath: true}).bindTexts(framesOf(path), texts, nil)
}

// A textWalk answers one query of [Tracer.TextsAt].
type textWalk struct {
	*Tracer
	steps       int // counts the parameters that it has resolved
	staysOnPath bool
}

func (a *textWalk) bindTexts(c *frame, texts []ir.Text, active []ir.TextPart) []ir.Text {
	var out []ir.Text
	for _, t := range texts {
		prefixes := []ir.Text{nil}
		for _, part := range t {
			values := a.bindPart(c, part, active)
			if a.graph.prog.Limits.Exceeds(limit.TextAlternatives, len(prefixes)*len(values), part.Func) {
				values = []ir.Text{ir.UnknownText()}
			}
			var longer []ir.Text
			for _, prefix := range prefixes {
				for _, value := range values {
					longer = append(longer, prefix.Concat(value))
				}
			}
			prefixes = longer
		}
		for _, bound := range prefixes {
			out = ir.AddText(out, bound)
		}
	}
	return out
}

// bindPart returns the arguments for a part that is a parameter, or else the part itself.
func (a *textWalk) bindPart(c *frame, part ir.TextPart, active []ir.TextPart) []ir.Text {
	if part.Func == "" {
		return []ir.Text{{part}}
	}
	unknown := []ir.Text{ir.UnknownText()}
	for c != nil && (c.f == nil || ir.WithoutTypeArgs(c.f.Symbol) != ir.WithoutTypeArgs(part.Func)) {
		c = c.caller // a closure refers to a parameter of an enclosing function
	}
	if c == nil {
		c = &frame{f: a.graph.prog.Funcs[part.Func]}
	}
	if a.steps++; c.f == nil || a.graph.prog.Limits.Exceeds(limit.TraceSteps, a.steps, part.Func) || slices.Contains(active, part) {
		return unknown
	}
	calls := []*frame{c}
	if _, onPath := a.argument(c, ir.LineageRef{}); !onPath {
		if a.staysOnPath {
			return unknown
		}
		calls = nil
		for _, call := range append(a.Callers(c.f), a.NonHandlerCallers(c.f)...) {
			if !slices.ContainsFunc(calls, func(f *frame) bool { return f.node == call.Node }) {
				calls = append(calls, &frame{node: call.Node, caller: &frame{f: call.Func}})
			}
		}
	}
	if len(calls) == 0 {
		return unknown
	}
	var out []ir.Text
	for _, call := range calls {
		values := unknown
		if args := call.node.ArgTexts(); part.Param < len(args) && len(args[part.Param]) > 0 {
			values = a.bindTexts(call.caller, args[part.Param], append(active, part))
		}
		for _, t := range values {
			out = ir.AddText(out, t)
		}
	}
	return out
}
