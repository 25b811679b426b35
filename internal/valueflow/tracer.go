package valueflow

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/lower"
)

// Provenance answers what a value may be made from, across functions. It
// remembers its answers and belongs to one rule.
type Provenance struct {
	graph *Graph
	// sites are the calls of each function.
	sites map[string][]site
	memo  map[paramField]ir.Sources
	asked map[paramField]bool
	// active are the references that are being answered.
	active map[activeRef]bool
	steps  int
	// cuts counts the references that were met again while being answered.
	cuts int
	// met is what is noted on the way to an answer, nil where a question doesn't want to
	// know.
	met *met
	// decides: what a question branches on is part of its answer.
	decides bool
}

// met is what a question came by.
type met struct {
	// wantsSums: to find these what they are made from is asked too.
	wantsSums bool

	sums   []ir.Sum
	consts []string
	reads  []Read
	// clocks are the functions in which something is made anew.
	clocks []string
	// wantsParams: parameters of the outermost function are kept apart, in params.
	wantsParams bool
	params      []ir.LineageRef
}

// site is a call of a function.
type site struct {
	f *ir.Func
	n *ir.Node
}

type activeRef struct {
	f    *ir.Func
	node *ir.Node
	ref  ir.LineageRef
}

type paramField struct {
	symbol string
	index  int
	field  string
}

// The caps of one question.
const (
	maxAsked = 5000
	maxDepth = 24
)

// NewProvenance returns what answers for a program.
func NewProvenance(p *Graph) *Provenance {
	return &Provenance{graph: p, memo: map[paramField]ir.Sources{}, asked: map[paramField]bool{}, active: map[activeRef]bool{}}
}

// NewDeciding returns the same for conditions: a yes or no is made from what decides it.
func NewDeciding(p *Graph) *Provenance {
	a := NewProvenance(p)
	a.decides = true
	return a
}

// Of is what an origin in f comes down to, over all callers: those that a handler
// reaches where there are such.
func (a *Provenance) Of(f *ir.Func, o *ir.Lineage) ir.Sources {
	a.steps = 0
	return a.eval(&calling{f: f}, o, 0)
}

// Local returns the sources of o in f without consulting the callers of f.
func (a *Provenance) Local(f *ir.Func, o *ir.Lineage) ir.Sources {
	return a.eval(&calling{f: f, alone: true}, o, 0)
}

// Given is what a node is given may be made from: its arguments, and what the
// function literals among them capture.
func (a *Provenance) Given(f *ir.Func, n *ir.Node) ir.Sources {
	out := ir.Sources(0)
	for _, o := range n.From {
		out |= a.Of(f, o)
	}
	for _, v := range append([]*ir.Value{n.Dynamic}, n.Args...) {
		if v == nil || v.Kind != ir.ValueClosure {
			continue
		}
		for _, b := range f.Bound {
			if b.Closure != v.Name {
				continue
			}
			for _, o := range b.From {
				out |= a.Of(f, o)
			}
		}
	}
	return out
}

// calling is a function and the call that it was entered by, if that is known.
type calling struct {
	f    *ir.Func
	node *ir.Node
	up   *calling
	// alone: nobody asks who calls the outermost.
	alone bool
}

func (a *Provenance) eval(c *calling, o *ir.Lineage, depth int) ir.Sources {
	if o == nil || c.f == nil {
		return 0
	}
	out := o.Bits
	if a.met != nil {
		a.met.consts = append(a.met.consts, o.Consts...)
		if o.Bits.Has(ir.FromFresh) {
			a.met.clocks = append(a.met.clocks, c.f.Symbol)
		}
	}
	for _, r := range o.Refs {
		if a.steps++; a.steps > maxAsked || depth > maxDepth {
			return out | ir.FromElsewhere
		}
		key := activeRef{c.f, c.node, r}
		if a.active[key] {
			a.cuts++
			continue
		}
		a.active[key] = true
		out |= a.ref(c, r, depth+1)
		delete(a.active, key)
	}
	for _, f := range o.Fields {
		if f.Name == "Valid" && f.Of != nil && f.Of.Bits == ir.FromConst { // sql.NullString and its like
			out |= ir.FromConst
			continue
		}
		out |= a.eval(c, f.Of, depth)
	}
	return out
}

func (a *Provenance) ref(c *calling, r ir.LineageRef, depth int) ir.Sources {
	switch r.Kind {
	case ir.RefSum:
		return a.sum(c, r, depth)
	case ir.RefRead:
		a.noteRead(c, r)
		return ir.FromStored
	case ir.RefParam:
		return a.param(c, r, depth)
	case ir.RefFree:
		return a.free(c, r, depth)
	case ir.RefCall, ir.RefChange:
		return a.result(c, r, depth)
	case ir.RefCapture:
		if x, ok := a.stored(c, r); ok {
			return a.eval(x.c, x.o, depth)
		}
	}
	return ir.FromElsewhere
}

// selected is the origin that a reference picks from a list.
func selected(list []*ir.Lineage, r ir.LineageRef) *ir.Lineage {
	if r.Result >= len(list) {
		return nil
	}
	o := list[r.Result]
	if r.Field != "" {
		return o.Field(r.Field)
	}
	return o
}

// param asks the call that the function was entered by, or all of its callers.
func (a *Provenance) param(c *calling, r ir.LineageRef, depth int) ir.Sources {
	if x, ok := a.argument(c, r); ok {
		return a.eval(x.c, x.o, depth)
	}
	if c.alone {
		if a.met == nil || !a.met.wantsParams {
			return ir.FromElsewhere
		}
		if !slices.Contains(a.met.params, r) {
			a.met.params = append(a.met.params, r)
		}
		return 0
	}
	return a.anyParam(c.f, r, depth)
}

// anyParam is what a parameter may be whoever calls.
func (a *Provenance) anyParam(f *ir.Func, r ir.LineageRef, depth int) ir.Sources {
	if a.graph.handlers.IsMessageParam(f, r.Index) {
		return ir.FromMessage
	}
	if a.graph.handlers.IsStoredParam(f, r.Index) {
		return ir.FromStored
	}
	key := paramField{f.Symbol, r.Index, r.Field}
	if got, ok := a.memo[key]; ok && a.met == nil {
		return got
	}
	if a.asked[key] {
		a.cuts++
		return 0
	}
	a.asked[key] = true
	cuts, out := a.cuts, ir.Sources(0)
	callers := a.callers(f)
	for _, s := range callers {
		out |= a.eval(&calling{f: s.f}, selected(s.n.From, ir.LineageRef{Result: r.Index, Field: r.Field}), depth)
	}
	if len(callers) == 0 {
		out = ir.FromElsewhere
	}
	delete(a.asked, key)
	// What was cut below the outermost question was met in it, so that its answer is whole.
	if a.cuts == cuts && a.steps <= maxAsked || len(a.asked) == 0 && a.met == nil {
		a.memo[key] = out
	}
	return out
}

// callers are the calls of a function: those that handlers reach, if any does.
func (a *Provenance) callers(f *ir.Func) []site {
	if a.sites == nil {
		a.index()
	}
	var handled, other []site
	for _, s := range a.sites[f.Symbol] {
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

// Callers are the calls of a function: those that handlers reach, if any does.
func (a *Provenance) Callers(f *ir.Func) []ir.Call {
	var out []ir.Call
	for _, s := range a.callers(f) {
		out = append(out, ir.Call{Func: s.f, Node: s.n})
	}
	return out
}

// Others are the calls of a function by code that no handler reaches.
func (a *Provenance) Others(f *ir.Func) []ir.Call {
	if a.sites == nil {
		a.index()
	}
	var out []ir.Call
	for _, s := range a.sites[f.Symbol] {
		if !s.f.Test && !a.graph.handlers.Reaches(s.f.Symbol) {
			out = append(out, ir.Call{Func: s.f, Node: s.n})
		}
	}
	return out
}

// Runs are the functions that a call may run.
func (a *Provenance) Runs(f *ir.Func, n *ir.Node) []string { return a.Targets(f, n) }

func (a *Provenance) index() {
	a.sites = map[string][]site{}
	for _, s := range a.graph.prog.Order {
		f := a.graph.prog.Funcs[s]
		for _, n := range f.Nodes {
			if n == nil || n.Kind > ir.NodeDefer {
				continue
			}
			for _, t := range a.Targets(f, n) {
				a.sites[t] = append(a.sites[t], site{f, n})
			}
		}
	}
}

func (a *Provenance) Targets(f *ir.Func, n *ir.Node) []string { return a.graph.calls.RunsAny(f, n) }

// free asks the function that a literal stands in.
func (a *Provenance) free(c *calling, r ir.LineageRef, depth int) ir.Sources {
	if x, ok := a.captured(c, r); ok {
		return a.eval(x.c, x.o, depth)
	}
	return ir.FromElsewhere
}

// result asks what a call may run for its result, or for what it stores through
// an argument. One that nobody has read may pass on any other argument.
func (a *Provenance) result(c *calling, r ir.LineageRef, depth int) ir.Sources {
	if r.Index >= len(c.f.Nodes) || c.f.Nodes[r.Index] == nil {
		return ir.FromElsewhere
	}
	out := ir.Sources(0)
	into := a.leadsInto(c, r)
	for _, x := range into {
		out |= a.eval(x.c, x.o, depth)
	}
	if len(into) > 0 {
		return out
	}
	n := c.f.Nodes[r.Index]
	if t := a.graph.calls.Resolve(n); t.Entry != nil {
		if bits := lower.FilledBy(t.Entry); bits != 0 {
			return bits
		}
	}
	for i, o := range n.From {
		if r.Kind != ir.RefChange || i != r.Result {
			out |= a.eval(c, o, depth)
		}
	}
	if out&^ir.FromConst != 0 {
		return out &^ ir.FromConst
	}
	if r.Kind == ir.RefCall && out == 0 {
		return ir.FromElsewhere
	}
	return out
}
