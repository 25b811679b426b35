package valueflow

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
)

// A flow describes what a value depends on. The flows of a program form a system of
// monotone equations, whose least solution is computed on demand.
//
// The system has two layers. Summaries depend only on each other. When one gains an input, its users
// have more to follow, so they are evaluated again. The flows over all callers build on solved summaries
// and have no inputs. Each is evaluated once, and later growth only spreads along the known edges.
// That matters because most of those in a large program lie on one cycle.
type flow struct {
	traits
	reach reach
	// inputs holds the dependences that only a caller can resolve, sorted.
	inputs []input
	// parts holds the flows that this one includes, and leaves its own leaves. The
	// leaves of parts are not copied; see [Graph.collect].
	parts []part
	leaves

	mark      int // see Graph.collect
	*equation     // nil once the flow is final
}

// traits holds what a flow passes on to all that include it.
type traits struct {
	sources ir.Sources
	scaling ir.Scaling
	// hasDelta, hasRead and hasGenerator report whether the flow or one of its parts has such a leaf.
	hasDelta, hasRead, hasGenerator bool
	// isCoarse reports whether inputs are whole parameters and variables, without fields.
	isCoarse bool
}

type equation struct {
	evaluate func(*evaluation)
	users    []*flow
	isStale  bool
}

type leaves struct {
	consts     []string
	reads      []*markedRead
	generators []string // functions that generate a nondeterministic value
	delta      *ir.Delta
}

type markedRead struct {
	Read
	mark   int
	column *markedRead // the read with only Table and Field set
	// indirect is the delta of a column that is an operand of a sum.
	indirect *ir.Delta
}

// An input is a parameter or captured variable of a function, or a field of one.
type input struct {
	f   *ir.Func
	ref ir.LineageRef
}

func compareInputs(x, y input) int {
	if x.f != y.f {
		return strings.Compare(x.f.Symbol, y.f.Symbol)
	}
	return cmp.Or(cmp.Compare(x.ref.Kind, y.ref.Kind), x.ref.Index-y.ref.Index, strings.Compare(x.ref.Field, y.ref.Field))
}

// A part is a summary that was applied in frame c, or the flow into an input if c is nil.
type part struct {
	c *frame
	*flow
}

type summaryKey struct {
	scope       *frame
	ref         ir.LineageRef
	controlDeps bool
}

// dropRepeats removes the parts without a frame that occur earlier in parts.
func (g *Graph) dropRepeats(parts []part) []part {
	g.mark++
	return slices.DeleteFunc(parts, func(p part) bool {
		if p.c != nil {
			return false
		}
		repeated := p.mark == g.mark
		p.mark = g.mark
		return repeated
	})
}

func (g *Graph) internRead(r Read) *markedRead {
	read := g.reads[r]
	if read == nil {
		read = &markedRead{Read: r}
		g.reads[r] = read
		if read.column = g.internRead(Read{Table: r.Table, Field: r.Field}); read.column == read {
			read.indirect = &ir.Delta{Field: r.Field, Indirect: true, Table: r.Table, Named: r.Named}
		}
	}
	return read
}

// A query is a canonical lineage in a canonical frame.
type query struct {
	c     *frame
	o     *ir.Lineage
	reach reach
}

// A reach selects what a query does with the inputs of its outermost frame.
type reach uint8

const (
	withinChain reach = iota // they remain in flow.inputs
	allCallers
)

// trace returns the flow into o, a lineage in frame c.
func (tr *Tracer) trace(c *frame, o *ir.Lineage, r reach) *flow {
	g := tr.graph
	g.mu.Lock()
	defer g.mu.Unlock()
	return tr.solve(query{g.intern(c), g.internLineage(o), r})
}

// traceAt is like trace for the last function of path.
func (tr *Tracer) traceAt(path []ir.Call, o *ir.Lineage, r reach) *flow {
	g := tr.graph
	g.mu.Lock()
	defer g.mu.Unlock()
	return tr.solve(query{g.internPath(path), g.internLineage(o), r})
}

// solve returns the flow for q. The caller must hold Graph.mu.
func (tr *Tracer) solve(q query) *flow {
	if v := tr.queries[q]; v != nil {
		return v
	}
	g := tr.graph
	v := g.newFlow(func(e *evaluation) {
		e.reach = q.reach
		e.lineage(q.c, q.o)
	})
	tr.queries[q] = v
	tr.update(v)
	tr.settle(0)
	if len(g.idle) > limit.PlainCallDepth.Max() {
		g.idle = slices.Clone(g.idle[len(g.idle)-limit.PlainCallDepth.Max():]) // the rest served an unusually deep query
	}
	return v
}

// settle iterates Graph.unsolved[first:] to their fixpoint. They must not depend on the earlier flows.
func (tr *Tracer) settle(first int) {
	g := tr.graph
	for i := 0; i < len(g.stale); i++ {
		tr.update(g.stale[i])
	}
	for _, solved := range g.unsolved[first:] {
		solved.equation = nil
	}
	clear(g.unsolved[first:]) // or the flows of a discarded tracer would stay alive
	g.unsolved, g.stale = g.unsolved[:first], g.stale[:0]
}

func (g *Graph) newFlow(evaluate func(*evaluation)) *flow {
	v := &flow{equation: &equation{evaluate: evaluate}}
	g.unsolved = append(g.unsolved, v)
	return v
}

// update evaluates the equation of v and, if v grows, passes that on to its users.
func (tr *Tracer) update(v *flow) {
	if v.equation == nil {
		return
	}
	v.isStale = false
	e := tr.newEvaluation(v)
	v.evaluate(e)
	e.absorb(v)
	e.hasRead = e.hasRead || len(e.reads) > 0
	e.hasGenerator = e.hasGenerator || len(e.generators) > 0
	e.inputs = append(e.inputs, v.inputs...)
	e.normalizeInputs()
	switch {
	case !e.flow.extends(v):
	case e.reach == allCallers:
		v.absorb(&e.flow)
		v.spread()
	default:
		for _, user := range v.users {
			if user.equation != nil && !user.isStale {
				user.isStale = true
				tr.graph.stale = append(tr.graph.stale, user)
			}
		}
		v.users = nil // they register again
	}
	if !e.isProvisional {
		e.equation = nil
	}
	e.parts = tr.graph.dropRepeats(e.parts)
	*v = e.flow.clone()
	tr.graph.idle = append(tr.graph.idle, e)
}

// absorb adds the sources and flags of part to v, and reports whether v has grown.
func (v *flow) absorb(part *flow) bool {
	old := v.traits
	v.sources |= part.sources
	v.scaling |= part.scaling
	v.hasDelta, v.hasRead = v.hasDelta || part.hasDelta, v.hasRead || part.hasRead
	v.hasGenerator, v.isCoarse = v.hasGenerator || part.hasGenerator, v.isCoarse || part.isCoarse
	return v.traits != old
}

// spread passes the growth of v, a flow over all callers, on to those that include it.
func (v *flow) spread() {
	for grown := []*flow{v}; len(grown) > 0; grown = grown[1:] {
		for _, user := range grown[0].users {
			if user.absorb(grown[0]) {
				grown = append(grown, user)
			}
		}
	}
}

// extends reports whether v has grown since it was old, in a way that its users can see.
func (v *flow) extends(old *flow) bool {
	return v.traits != old.traits || len(v.inputs) != len(old.inputs)
}

// clone returns a copy of v that shares no list with it.
func (v flow) clone() flow {
	v.inputs, v.parts = cloneOrNil(v.inputs), cloneOrNil(v.parts)
	v.consts, v.reads, v.generators = cloneOrNil(v.consts), cloneOrNil(v.reads), cloneOrNil(v.generators)
	return v
}

// cloneOrNil is like [slices.Clone], but an empty result does not keep list alive.
func cloneOrNil[T input | part | string | *markedRead](list []T) []T {
	return append([]T(nil), list...)
}

// normalizeInputs sorts the inputs and removes duplicates. If there are too many, it
// merges the fields of each into the whole value. A flow that includes the inputs of a
// coarse one is coarse too, so the solution does not depend on the order of updates.
func (v *flow) normalizeInputs() {
	slices.SortFunc(v.inputs, compareInputs)
	v.inputs = slices.Compact(v.inputs)
	if v.isCoarse = v.isCoarse || len(v.inputs) > limit.FlowInputs.Max(); v.isCoarse {
		for i := range v.inputs {
			v.inputs[i].ref.Field = ""
		}
		v.inputs = slices.Compact(v.inputs)
	}
}

// An evaluation computes the next value of the flow target.
type evaluation struct {
	*Tracer
	flow
	target *flow
	// isProvisional reports whether a part may still grow.
	isProvisional bool
	applied       []part               // the summaries included so far
	seen          map[framedInput]bool // the inputs of parts
}

// newEvaluation returns an empty evaluation of v. It reuses the lists of a finished one,
// because most of their elements turn out to be duplicates.
func (tr *Tracer) newEvaluation(v *flow) *evaluation {
	g, e := tr.graph, (*evaluation)(nil)
	if last := len(g.idle) - 1; last >= 0 {
		e, g.idle = g.idle[last], g.idle[:last]
	} else {
		e = new(evaluation)
	}
	if len(e.seen) > limit.FlowInputs.Max() { // clearing a map takes time in proportion to its capacity
		e.seen = nil
	}
	clear(e.seen)
	*e = evaluation{Tracer: tr, target: v, applied: e.applied[:0], seen: e.seen, flow: flow{
		equation: v.equation, inputs: e.inputs[:0], parts: e.parts[:0],
		leaves: leaves{consts: e.consts[:0], reads: e.reads[:0], generators: e.generators[:0]},
	}}
	return e
}

type framedInput struct {
	c *frame
	input
}

func (e *evaluation) lineage(c *frame, o *ir.Lineage) {
	if o == nil || c.f == nil {
		return
	}
	e.sources |= o.Sources
	e.scaling |= o.Scaling
	e.consts = append(e.consts, o.Consts...)
	if o.Sources.Has(ir.FromNondeterministic) {
		e.generators = append(e.generators, c.f.Symbol)
	}
	for _, r := range o.Refs {
		e.ref(c, input{c.f, r})
	}
	for _, f := range o.Fields {
		e.lineage(c, f.Content())
	}
}

// ref adds a reference of frame c, or an input that its callees left unresolved.
func (e *evaluation) ref(c *frame, in input) {
	switch r := in.ref; r.Kind {
	case ir.RefRead:
		e.sources |= ir.FromStored
		if n := c.f.Node(r.Index); n != nil {
			e.reads = append(e.reads, e.graph.internRead(readOf(n, r.Field)))
		}
	case ir.RefParam, ir.RefFree:
		if e.reach == allCallers {
			e.include(part{nil, e.fromCallers(framedInput{c, in})})
		} else if x, ok := e.bind(c, in); ok {
			e.lineage(x.frame, x.lineage)
		} else {
			e.inputs = append(e.inputs, in)
		}
	default:
		if r.Kind == ir.RefCall || r.Kind == ir.RefMutation {
			var lost ir.Sources
			r.Field, lost = e.graph.shorten(c.f.Node(r.Index), r.Field)
			e.sources |= lost
		}
		first := len(e.graph.unsolved)
		p := part{c, e.summary(c, r)}
		if e.reach == allCallers {
			e.settle(first)
		}
		if len(p.inputs) == 0 || !slices.Contains(e.applied, p) {
			e.applied = append(e.applied, p)
			e.include(p)
		}
	}
}

func (e *evaluation) include(p part) {
	if p.equation != nil {
		e.isProvisional = true
		if last := len(p.users) - 1; last < 0 || p.users[last] != e.target {
			p.users = append(p.users, e.target)
		}
	}
	if len(p.parts)+len(p.consts)+len(p.reads)+len(p.generators) > 0 || p.hasDelta || p.equation != nil {
		e.parts = append(e.parts, p)
	}
	e.absorb(p.flow)
	for _, in := range p.inputs {
		if e.reach == allCallers { // fromCallers has its own memo, and update drops the repeats
			e.ref(p.c.base, in)
			continue
		}
		if e.seen == nil {
			e.seen = map[framedInput]bool{}
		}
		if key := (framedInput{p.c.base, in}); !e.seen[key] {
			e.seen[key] = true
			e.ref(key.c, in)
		}
	}
}

// summary returns the flow into r in terms of the inputs of c.base.
func (tr *Tracer) summary(c *frame, r ir.LineageRef) *flow {
	g := tr.graph
	g.setScope(c)
	key := summaryKey{c.scope, r, tr.controlDeps}
	v := g.summaries[key]
	if v == nil {
		v = g.newFlow(func(e *evaluation) { e.definition(key.scope, r) })
		g.summaries[key] = v
		tr.update(v)
	}
	return v
}

// fromCallers returns the flow into an input along the call chain of its frame, and
// from all callers above that.
func (tr *Tracer) fromCallers(in framedInput) *flow {
	in.c = tr.graph.intern(in.c)
	v := tr.resolved[in]
	if v == nil {
		v = tr.graph.newFlow(func(e *evaluation) { e.arguments(in) })
		tr.resolved[in] = v
		tr.update(v)
	}
	return v
}

// arguments adds the values that callers supply for in.
func (e *evaluation) arguments(in framedInput) {
	e.reach = allCallers
	x, bound := e.bind(in.c, in.input)
	switch isParam := in.ref.Kind == ir.RefParam; {
	case bound:
		e.lineage(x.frame, x.lineage)
	case in.c.caller != nil || in.c.f != in.f:
		e.ref(&frame{f: in.f}, in.input)
	case isParam && e.graph.handlers.IsMessageParam(in.f, in.ref.Index):
		e.sources = ir.FromMessage
	case isParam && e.graph.handlers.IsStoredParam(in.f, in.ref.Index):
		e.sources = ir.FromStored
	case !e.resolve(in.c, in.ref):
		e.sources = ir.FromUnknown
	}
}

// resolve adds the lineages that r refers to, and reports whether there are any.
func (e *evaluation) resolve(c *frame, r ir.LineageRef) bool {
	targets := e.resolveRef(c, r)
	for _, x := range targets {
		if e.reach == allCallers { // each caller has a frame of its own, and there may be thousands
			e.applied = e.applied[:0]
		}
		e.lineage(x.frame, x.lineage)
	}
	return len(targets) > 0
}

// definition adds the delta, or the output of a call or closure, that r refers to.
func (e *evaluation) definition(c *frame, r ir.LineageRef) {
	switch {
	case r.Kind == ir.RefDelta && r.Index < len(c.f.Deltas):
		e.delta, e.hasDelta = &c.f.Deltas[r.Index], true
		e.lineage(c, e.delta.All)
	case e.resolve(c, r):
	case (r.Kind == ir.RefCall || r.Kind == ir.RefMutation) && c.f.Node(r.Index) != nil:
		e.unknownCall(c, r)
	default:
		e.sources = ir.FromUnknown
	}
}

// unknownCall adds the output of a callee without a body, which may pass on any
// other argument. Constant arguments count only if there are no others.
func (e *evaluation) unknownCall(c *frame, r ir.LineageRef) {
	n := c.f.Node(r.Index)
	if entry := e.graph.calls.Resolve(n).Entry; entry != nil && classify.OutputSources(entry) != 0 {
		e.sources = classify.OutputSources(entry)
		return
	}
	var constant, variable []*ir.Lineage
	for i, o := range n.ArgLineage {
		switch {
		case o.IsEmpty(), r.Kind == ir.RefMutation && i == r.Result:
		case o.IsConstant():
			constant = append(constant, o)
		default:
			variable = append(variable, o)
		}
	}
	if len(variable) == 0 {
		variable = constant
	}
	for _, o := range variable {
		e.lineage(c, o)
	}
	if len(variable) == 0 && r.Kind == ir.RefCall {
		e.sources = ir.FromUnknown
	}
}

// setScope sets c.scope and c.base. The summaries of a function are shared by all
// of its calls, except those that supply a function for it to call.
func (g *Graph) setScope(c *frame) {
	if c.scope != nil {
		return
	}
	key := frameKey{f: c.f}
	c.base = c
	if c.caller != nil {
		g.setScope(c.caller)
		if up := c.caller.scope; up.find(c.f.Symbol) == nil && c.takesFuncFrom(up) {
			key.node, key.caller, c.base = c.node, up, c.caller.base
		}
	}
	c.scope = g.internFrame(key)
}

// takesFuncFrom reports whether fr may capture or be passed a function known in caller.
func (fr *frame) takesFuncFrom(caller *frame) bool {
	return len(fr.f.Free) > 0 && caller.find(fr.f.Parent) != nil ||
		fr.node != nil && slices.ContainsFunc(fr.node.Args, func(v *ir.Value) bool { return caller.funcOf(v) != "" })
}
