package runner

import (
	"go/constant"
	"iter"
	"slices"

	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// topicNames yields the names that an entry under topics could refer to. It errs on the
// side of too many, so it includes all string constants of the main modules.
func topicNames(res *load.Result, program *engine.Result) iter.Seq[string] {
	return func(yield func(string) bool) {
		for _, p := range res.Packages {
			if !p.Main || p.Info == nil {
				continue
			}
			for _, t := range p.Info.Types {
				if t.Value != nil && t.Value.Kind() == constant.String && !yield(constant.StringVal(t.Value)) {
					return
				}
			}
		}
		for _, t := range tracedTopics(program) {
			if !yield(t.String()) {
				return
			}
		}
	}
}

// tracedTopics returns the topics of all handlers, and those of each publish as each of its
// callers determines them.
func tracedTopics(program *engine.Result) []ir.Text {
	var topics []ir.Text
	for _, h := range Handlers(program) {
		topics = append(topics, program.Handlers.Topics(h.Func.Symbol)...)
	}
	tracer := valueflow.NewTracer(program.Values)
	var climb func(path []ir.Call, seen map[*ir.Node]bool)
	climb = func(path []ir.Call, seen map[*ir.Node]bool) {
		topics = append(topics, model.Topics(tracer, path)...)
		for _, c := range slices.Concat(tracer.Callers(path[0].Func), tracer.NonHandlerCallers(path[0].Func)) {
			if !seen[c.Node] {
				seen[c.Node] = true
				climb(slices.Concat([]ir.Call{c}, path), seen)
			}
		}
	}
	for f, n := range program.IR.Calls() {
		if n.HasEffect(func(e *ir.Effect) bool { return ir.KindOf(e).Has(ir.Publishes) }) {
			climb([]ir.Call{{Func: f, Node: n}}, map[*ir.Node]bool{})
		}
	}
	return topics
}
