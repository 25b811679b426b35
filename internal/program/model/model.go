// Package model groups the results of the flow-insensitive stages of the
// analysis. They are the common input of the path walker, the guard finder and
// the rules.
package model

import (
	"slices"
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/front/callgraph"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// A Program holds one read-only result for each stage.
type Program struct {
	IR       *ir.Program
	Calls    *callgraph.Graph
	Summary  *summary.Table
	Outcomes *outcome.Evaluator
	Handlers *handlers.Set
	Values   *valueflow.Graph
	Store    *store.Model

	orderedTopics  func() map[string]string
	belowSavepoint func() map[*ir.Node]bool
	shared         memo.Map[any, any] // see Shared
}

// Build runs the stages that follow linking.
func Build(prog *ir.Program, linker *callgraph.Linker, opts summary.Options) *Program {
	p := &Program{IR: prog, Calls: linker.Graph()}
	p.Summary = summary.Compute(prog, linker, opts)
	p.Outcomes = outcome.New(prog, p.Calls, p.Summary)
	p.Handlers = handlers.Find(prog, p.Calls, p.Summary, p.Outcomes, linker.HandlerTypes())
	p.Values = p.Handlers.Values()
	p.Values.Seal()
	p.Store = store.NewModel(prog)
	p.orderedTopics = sync.OnceValue(p.findOrderedTopics)
	p.belowSavepoint = sync.OnceValue(p.findBelowSavepoint)
	return p
}

// Shared returns the one value of type T that belongs to p, initially zero. Later
// stages keep in it what all rules can reuse, so it must be safe for concurrent use.
func Shared[T any](p *Program) *T {
	return memo.Get(&p.shared, any((*T)(nil)), func(any) any { return new(T) }).(*T)
}

// IsOwn reports whether f is part of the service. In a shared module, it is only if the service can run it.
func (p *Program) IsOwn(f *ir.Func) bool {
	return p.IR.Own[f.Package] && !(p.IR.Shared[f.Package] && p.Handlers.IsDeadCode(f))
}

// IsTarget reports whether results in f are wanted.
func (p *Program) IsTarget(f *ir.Func) bool { return p.IR.Targets[f.Package] && p.IsOwn(f) }

// IsInWiredOutbox reports whether f is part of a generated outbox for wired clients.
// It knows that only if the whole module was analyzed.
func (p *Program) IsInWiredOutbox(f *ir.Func) bool { return p.IR.Outboxes[f.Package] == ir.WiredOutbox }

// IsInGeneratedOutbox reports whether f belongs to a generated outbox of any kind.
func (p *Program) IsInGeneratedOutbox(f *ir.Func) bool { return p.IR.Outboxes[f.Package] != 0 }

// IsHandler reports whether f receives deliveries.
func (p *Program) IsHandler(f *ir.Func) bool {
	_, ok := p.Handlers.HandlerFor(f.Symbol)
	return ok
}

// IsEntry reports whether f starts a unit of work: it handles a message or a request,
// or only generated code, such as an RPC stub, calls it.
func (p *Program) IsEntry(f *ir.Func) bool {
	handwritten := func(c ir.Call) bool { return !p.IR.Generated[c.Func.Pos.File] }
	if callers := p.Calls.Edges().Callers[f]; len(callers) > 0 && !p.IR.Generated[f.Pos.File] && !slices.ContainsFunc(callers, handwritten) {
		return true
	}
	return p.IsHandler(f) || f.Parent == "" && p.Handlers.ServesRequest(f) || slices.ContainsFunc(f.Params, func(q ir.Param) bool { return q.Request })
}
