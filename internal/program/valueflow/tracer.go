package valueflow

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// Tracer resolves lineages across function boundaries. Its answers do not depend on
// earlier queries. It is safe for concurrent use.
type Tracer struct {
	graph *Graph
	*answers
	// controlDeps reports whether a bool result also depends on the branch conditions
	// of its function.
	controlDeps bool
}

// answers caches the results that, unlike summaries, depend on which handlers are
// known. Graph.mu guards its plain maps.
type answers struct {
	resolved       map[framedInput]*flow
	queries        map[query]*flow
	readLists      memo.Map[*flow, []Read]
	deltaLists     memo.Map[*flow, []*ir.Delta]
	nearbyDeltas   memo.Map[*flow, bool]
	generatorLists memo.Map[*flow, []string]
	fieldLists     memo.Map[framedLineage, fieldList]
	arguments      memo.Map[input, []framedLineage]
	sums           memo.Map[*flow, sums]
}

func newAnswers() *answers {
	return &answers{resolved: map[framedInput]*flow{}, queries: map[query]*flow{}}
}

type activeRef struct {
	f    *ir.Func
	node *ir.Node
	ref  ir.LineageRef
}

// NewTracer returns a Tracer that follows data dependences.
func NewTracer(p *Graph) *Tracer { return p.newTracer(false) }

// NewConditionTracer returns a Tracer in which a bool result also depends on the
// conditions that select it.
func NewConditionTracer(p *Graph) *Tracer { return p.newTracer(true) }

func (g *Graph) newTracer(controlDeps bool) *Tracer {
	a := &Tracer{graph: g, controlDeps: controlDeps, answers: g.answers[controlDeps]}
	if a.answers == nil {
		a.answers = newAnswers()
	}
	return a
}

// Of returns the sources of o, a lineage in f, over the call sites that Callers
// returns.
func (tr *Tracer) Of(f *ir.Func, o *ir.Lineage) ir.Sources {
	return tr.At([]ir.Call{{Func: f}}, o)
}

// Local returns the sources of o in f without consulting the callers of f.
func (tr *Tracer) Local(f *ir.Func, o *ir.Lineage) ir.Sources {
	return tr.SourcesWithin([]ir.Call{{Func: f}}, o)
}

// OfArgs returns the sources of the arguments of n, including the variables that
// closures among them capture.
func (tr *Tracer) OfArgs(f *ir.Func, n *ir.Node) ir.Sources {
	out := ir.Sources(0)
	for _, o := range n.ArgLineage {
		out |= tr.Of(f, o)
	}
	if len(f.Closures) == 0 && len(f.Free) == 0 {
		return out
	}
	passed := tr.graph.calls.TasksOf(f, n)
	for _, v := range append([]*ir.Value{n.Dynamic}, n.Args...) {
		switch {
		case v == nil:
		case v.Kind == ir.ValueClosure:
			passed = append(passed, v.Name)
		case v.Kind == ir.ValueFree && (v == n.Dynamic || slices.Contains(n.Tasks(), v)): // a closure of the enclosing function
			out |= tr.Of(f, &ir.Lineage{Refs: []ir.LineageRef{{Kind: ir.RefFree, Index: v.Index}}})
		}
	}
	for _, b := range f.Closures {
		if slices.Contains(passed, b.Symbol) {
			for _, o := range b.Captures {
				out |= tr.Of(f, o)
			}
		}
	}
	return out
}

// frame is a function together with the call that entered it, if known.
type frame struct {
	f      *ir.Func
	node   *ir.Node
	caller *frame
	// scope is the canonical frame for the part of the call chain that summaries
	// depend on, and base is the outermost frame of that part. See [Graph.setScope].
	scope, base *frame
	canonical   *frame // cache of Graph.intern
}

// selectRef returns the element of list, or the field of it, that r refers to.
func selectRef(list []*ir.Lineage, r ir.LineageRef) *ir.Lineage {
	if r.Result >= len(list) {
		return nil
	}
	return selectField(list[r.Result], r.Field)
}

// selectField returns the lineage of a field of o, or o if the name is empty.
//
// A value with many references was computed from them, and is no copy of them: its
// field x is not their field x. Such paths name no real field, and their number grows
// with the product of the names at each level. The field depends on those references whole.
func selectField(o *ir.Lineage, name string) *ir.Lineage {
	switch {
	case name == "":
		return o
	case o == nil || len(o.Refs) <= limit.CopiedRefs.Max():
		return o.Field(name)
	}
	// Field takes a struct without references for a literal, whose other fields are constant.
	// Pass it one to prevent that, and drop the result for it, which comes first.
	assigned := (&ir.Lineage{Sources: o.Sources, Fields: o.Fields, Consts: o.Consts, Refs: o.Refs[:1]}).Field(name)
	assigned.Refs = append(assigned.Refs[1:], o.Refs...)
	assigned.Scaling |= o.Scaling
	return assigned
}

// argumentOf returns the lineage of the argument, or the field of it, that n passes for r.
func argumentOf(n *ir.Node, r ir.LineageRef) *ir.Lineage {
	if r.Index >= len(n.ArgLineage) || len(n.SQLArgs()) > 0 {
		return n.ArgumentLineage(r)
	}
	return selectField(n.ArgLineage[r.Index], r.Field)
}

// Callers returns the calls of f, restricted to those reachable from a
// handler if there are any.
func (tr *Tracer) Callers(f *ir.Func) []ir.Call {
	if handled := tr.callers(f, true); len(handled) > 0 {
		return handled
	}
	return tr.callers(f, false)
}

// NonHandlerCallers returns the calls of f that no handler reaches.
func (tr *Tracer) NonHandlerCallers(f *ir.Func) []ir.Call { return tr.callers(f, false) }

func (tr *Tracer) callers(f *ir.Func, handled bool) []ir.Call {
	var out []ir.Call
	for _, call := range tr.graph.sites()[f.Symbol] {
		if tr.graph.handlers.Handles(call.Func, call.Node) == handled {
			out = append(out, call)
		}
	}
	return out
}

// Callees returns the functions that n may call.
func (tr *Tracer) Callees(f *ir.Func, n *ir.Node) []string {
	return tr.graph.calls.PossibleCallees(f, n)
}
