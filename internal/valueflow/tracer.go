package valueflow

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/limit"
	"github.com/deliverylint/deliverylint/internal/lower"
)

// Tracer resolves lineages across function boundaries. It caches results and is not
// safe for concurrent use.
type Tracer struct {
	graph        *Graph
	memo         map[paramField]ir.Sources
	activeParams map[paramField]bool
	// active is the set of references being resolved.
	active map[activeRef]bool
	// resolved holds the references that the current query has finished.
	resolved map[framedRef]resolution
	// contexts numbers the call chains of the current query. Numbers are never
	// reused, because frames outlive a query.
	contexts    map[frame]int
	lastContext int
	steps       int
	// exhausted holds the sources found for each value that exceeded the step limit.
	exhausted map[*ir.Lineage]ir.Sources
	// cycles counts the cyclic references encountered.
	cycles int
	// leaves collects details for the current query, or is nil if it needs only the
	// sources.
	leaves *leafSet
	// controlDeps reports whether a bool result also depends on the branch conditions
	// of its function.
	controlDeps bool
}

// leafSet collects the inputs that a query encounters.
type leafSet struct {
	deltas []framedDelta
	consts []string
	reads  []Read
	// generators lists the functions that generate a nondeterministic value.
	generators []string
	// wantParams enables the collection of the outermost function's parameters.
	wantParams bool
	params     []ir.LineageRef
}

// callSite is a call and the function that contains it.
type callSite struct {
	f *ir.Func
	n *ir.Node
}

type activeRef struct {
	f    *ir.Func
	node *ir.Node
	ref  ir.LineageRef
}

type framedRef struct {
	context int
	ref     ir.LineageRef
}

type resolution struct {
	sources ir.Sources
	// partial reports whether a cycle was cut. The missing sources reach the result
	// of the query through the reference at which it was cut.
	partial bool
}

type paramField struct {
	symbol string
	index  int
	field  string
}

// NewTracer returns a Tracer that follows data dependences.
func NewTracer(p *Graph) *Tracer {
	return &Tracer{graph: p, memo: map[paramField]ir.Sources{}, activeParams: map[paramField]bool{}, active: map[activeRef]bool{}, exhausted: map[*ir.Lineage]ir.Sources{}}
}

// NewConditionTracer returns a Tracer in which a bool result also depends on the
// conditions that select it.
func NewConditionTracer(p *Graph) *Tracer {
	a := NewTracer(p)
	a.controlDeps = true
	return a
}

// Of returns the sources of o, a lineage in f, over the call sites that Callers
// returns.
func (a *Tracer) Of(f *ir.Func, o *ir.Lineage) ir.Sources {
	return a.query(&frame{f: f}, o)
}

// Local returns the sources of o in f without consulting the callers of f.
func (a *Tracer) Local(f *ir.Func, o *ir.Lineage) ir.Sources {
	return a.query(&frame{f: f, isolated: true}, o)
}

// OfArgs returns the sources of the arguments of n, including the variables that
// closures among them capture.
func (a *Tracer) OfArgs(f *ir.Func, n *ir.Node) ir.Sources {
	out := ir.Sources(0)
	for _, o := range n.ArgLineage {
		out |= a.Of(f, o)
	}
	for _, v := range append([]*ir.Value{n.Dynamic}, n.Args...) {
		if v == nil || v.Kind != ir.ValueClosure {
			continue
		}
		for _, b := range f.Closures {
			if b.Symbol != v.Name {
				continue
			}
			for _, o := range b.Captures {
				out |= a.Of(f, o)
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
	// isolated reports whether the query stops at the outermost frame instead of
	// considering its callers.
	isolated bool
	// id caches the result of contextID.
	id int
}

func (a *Tracer) eval(c *frame, o *ir.Lineage) ir.Sources {
	if o == nil || c.f == nil {
		return 0
	}
	out := o.Sources
	if a.leaves != nil {
		a.leaves.consts = append(a.leaves.consts, o.Consts...)
		if o.Sources.Has(ir.FromNondeterministic) {
			a.leaves.generators = append(a.leaves.generators, c.f.Symbol)
		}
	}
	for _, r := range o.Refs {
		out |= a.resolve(c, r)
	}
	for _, f := range o.Fields {
		if f.Name == "Valid" && f.Of != nil && f.Of.Sources == ir.FromConst { // sql.NullString and its like
			out |= ir.FromConst
			continue
		}
		out |= a.eval(c, f.Of)
	}
	return out
}

// resolve returns the sources of r in frame c, computing them at most once per query.
func (a *Tracer) resolve(c *frame, r ir.LineageRef) ir.Sources {
	key, framed := activeRef{c.f, c.node, r}, framedRef{a.contextID(c), r}
	if got, ok := a.resolved[framed]; ok || a.active[key] {
		if !ok || got.partial {
			a.cycles++
		}
		return got.sources
	}
	if a.steps++; a.graph.prog.Limits.Exceeds(limit.TraceSteps, a.steps, c.f.Symbol) {
		return ir.FromUnknown
	}
	cycles := a.cycles
	a.active[key] = true
	sources := a.ref(c, r)
	delete(a.active, key)
	a.resolved[framed] = resolution{sources, a.cycles != cycles}
	return sources
}

// contextID returns a number that is equal for frames with the same call chain.
func (a *Tracer) contextID(c *frame) int {
	if c == nil {
		return 0
	}
	if c.id == 0 {
		key := frame{f: c.f, node: c.node, isolated: c.isolated, id: a.contextID(c.caller)}
		if a.contexts[key] == 0 {
			a.lastContext++
			a.contexts[key] = a.lastContext
		}
		c.id = a.contexts[key]
	}
	return c.id
}

// begin starts a new query.
func (a *Tracer) begin() {
	a.steps, a.resolved, a.contexts = 0, map[framedRef]resolution{}, map[frame]int{}
}

func (a *Tracer) ref(c *frame, r ir.LineageRef) ir.Sources {
	switch r.Kind {
	case ir.RefDelta:
		return a.delta(c, r)
	case ir.RefRead:
		a.recordRead(c, r)
		return ir.FromStored
	case ir.RefParam:
		return a.param(c, r)
	case ir.RefFree:
		return a.free(c, r)
	case ir.RefCall, ir.RefMutation:
		return a.result(c, r)
	case ir.RefCapture:
		if x, ok := a.closureWrite(c, r); ok {
			return a.eval(x.c, x.o)
		}
	}
	return ir.FromUnknown
}

// selectRef returns the element of list, or the field of it, that r refers to.
func selectRef(list []*ir.Lineage, r ir.LineageRef) *ir.Lineage {
	if r.Result >= len(list) {
		return nil
	}
	o := list[r.Result]
	if r.Field != "" {
		return o.Field(r.Field)
	}
	return o
}

// param returns the sources of a parameter from the call of frame c or, if that is
// unknown, from all callers.
func (a *Tracer) param(c *frame, r ir.LineageRef) ir.Sources {
	if x, ok := a.argument(c, r); ok {
		return a.eval(x.c, x.o)
	}
	if c.isolated {
		if a.leaves == nil || !a.leaves.wantParams {
			return ir.FromUnknown
		}
		if !slices.Contains(a.leaves.params, r) {
			a.leaves.params = append(a.leaves.params, r)
		}
		return 0
	}
	return a.paramOverCallers(c.f, r)
}

// paramOverCallers returns the sources of a parameter over all callers.
func (a *Tracer) paramOverCallers(f *ir.Func, r ir.LineageRef) ir.Sources {
	if a.graph.handlers.IsMessageParam(f, r.Index) {
		return ir.FromMessage
	}
	if a.graph.handlers.IsStoredParam(f, r.Index) {
		return ir.FromStored
	}
	key := paramField{f.Symbol, r.Index, r.Field}
	if got, ok := a.memo[key]; ok && a.leaves == nil {
		return got
	}
	if a.activeParams[key] {
		a.cycles++
		return 0
	}
	if len(a.activeParams) == 0 && a.leaves == nil {
		// The result is memoized, so it must not build on partial resolutions.
		defer func(outer map[framedRef]resolution) { a.resolved = outer }(a.resolved)
		a.resolved = map[framedRef]resolution{}
	}
	a.activeParams[key] = true
	cuts, out := a.cycles, ir.Sources(0)
	callers := a.callers(f)
	for _, s := range callers {
		out |= a.eval(&frame{f: s.f}, s.n.ArgumentLineage(r))
	}
	if len(callers) == 0 {
		out = ir.FromUnknown
	}
	delete(a.activeParams, key)
	// Every cycle that was cut lies within the outermost parameter, whose result is complete.
	if a.cycles == cuts && a.steps <= limit.TraceSteps.Max() || len(a.activeParams) == 0 && a.leaves == nil {
		a.memo[key] = out
	}
	return out
}

// callers returns the non-test call sites of f, restricted to those reachable from
// a handler if there are any.
func (a *Tracer) callers(f *ir.Func) []callSite {
	var handled, other []callSite
	for _, s := range a.graph.sites()[f.Symbol] {
		switch {
		case s.f.Test:
		case a.graph.handlers.Reaches(s.f.Symbol):
			handled = append(handled, s)
		default:
			other = append(other, s)
		}
	}
	if len(handled) > 0 {
		return handled
	}
	return other
}

// Callers returns the non-test calls of f, restricted to those reachable from a
// handler if there are any.
func (a *Tracer) Callers(f *ir.Func) []ir.Call {
	var out []ir.Call
	for _, s := range a.callers(f) {
		out = append(out, ir.Call{Func: s.f, Node: s.n})
	}
	return out
}

// NonHandlerCallers returns the non-test calls of f that no handler reaches.
func (a *Tracer) NonHandlerCallers(f *ir.Func) []ir.Call {
	var out []ir.Call
	for _, s := range a.graph.sites()[f.Symbol] {
		if !s.f.Test && !a.graph.handlers.Reaches(s.f.Symbol) {
			out = append(out, ir.Call{Func: s.f, Node: s.n})
		}
	}
	return out
}

// Callees returns the functions that n may call.
func (a *Tracer) Callees(f *ir.Func, n *ir.Node) []string { return a.graph.calls.PossibleCallees(f, n) }

// free returns the sources of a captured variable.
func (a *Tracer) free(c *frame, r ir.LineageRef) ir.Sources {
	if x, ok := a.captured(c, r); ok {
		return a.eval(x.c, x.o)
	}
	return ir.FromUnknown
}

// result returns the sources of a call's result or mutated argument. An unknown
// callee may pass on any other argument.
func (a *Tracer) result(c *frame, r ir.LineageRef) ir.Sources {
	if r.Index >= len(c.f.Nodes) || c.f.Nodes[r.Index] == nil {
		return ir.FromUnknown
	}
	out := ir.Sources(0)
	into := a.resolveCall(c, r)
	for _, x := range into {
		out |= a.eval(x.c, x.o)
	}
	if len(into) > 0 {
		return out
	}
	n := c.f.Nodes[r.Index]
	if t := a.graph.calls.Resolve(n); t.Entry != nil {
		if bits := lower.OutputSources(t.Entry); bits != 0 {
			return bits
		}
	}
	for i, o := range n.ArgLineage {
		if r.Kind != ir.RefMutation || i != r.Result {
			out |= a.eval(c, o)
		}
	}
	if out&^ir.FromConst != 0 {
		return out &^ ir.FromConst
	}
	if r.Kind == ir.RefCall && out == 0 {
		return ir.FromUnknown
	}
	return out
}
