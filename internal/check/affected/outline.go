package affected

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/front/callgraph"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
)

// An Outline describes one revision of a program. It can be stored in the cache.
type Outline struct {
	// Funcs is keyed by symbol.
	Funcs    map[string]function
	Subjects map[subject]Digest
	// Wiring covers what any flow may depend on.
	Wiring Digest
}

type function struct {
	Digest Digest
	// Callers covers their symbols. It is set only for a function that does more than read: a new
	// caller of a logger or a lookup affects no other.
	Callers Digest
	Lines   span
}

// A span is a range of lines, which includes Last.
type span struct {
	File        string
	First, Last int
}

func (s span) contains(file string, line int) bool {
	return s.First <= line && line <= s.Last && line > 0 && file == s.File
}

func spanOf(f *ir.Func) span {
	s := span{f.Pos.File, f.Pos.Line, max(f.Pos.Line, f.Pos.EndLine)}
	extend := func(pos ir.Position) {
		if pos.File == s.File && !f.Synthetic {
			s.Last = max(s.Last, pos.Line, pos.EndLine)
		}
	}
	for n := range f.All() {
		extend(n.Pos)
	}
	for i := range f.Blocks {
		if test := f.Blocks[i].If; test != nil {
			extend(test.Pos)
		}
	}
	for _, a := range f.Assigns {
		extend(a.Pos)
	}
	return s
}

// A Revision is a program with its outline.
type Revision struct {
	*Outline
	prog       *engine.Result
	tracer     *valueflow.Tracer
	recoverers map[*ir.Func][]recovery.Statement
	viewers    map[string]bool
	// dependents lists the functions that depend on each subject, and written the tables
	// that each function writes.
	dependents map[subject][]*ir.Func
	written    map[*ir.Func][]string
}

// NewRevision computes the outline of p.
func NewRevision(p *engine.Result) *Revision {
	r := &Revision{
		Outline: &Outline{Funcs: make(map[string]function, len(p.IR.Funcs)), Subjects: map[subject]Digest{}},
		prog:    p, tracer: valueflow.NewTracer(p.Values), recoverers: p.Recovery.Recoverers(),
		viewers: map[string]bool{}, dependents: map[subject][]*ir.Func{}, written: map[*ir.Func][]string{},
	}
	for symbol := range p.Handlers.AllViewers() {
		r.viewers[symbol] = true
	}
	h := &hasher{shared: map[uintptr]Digest{}}
	for f := range p.IR.All() {
		h.within = spanOf(f)
		r.Funcs[f.Symbol] = function{digestOf(h, r.describe(f)), digestOf(h, r.callersOf(f)), h.within}
		h.within = span{}
		r.addSubjects(h, f)
	}
	r.Wiring = digestOf(h, wiringOf(p))
	return r
}

// A description holds a function, and what the rest of the program says about it.
type description struct {
	Func *ir.Func
	File string
	// Calls has an element for each call.
	Calls   []callDescription
	Unwired []cfg.Edge

	Handler   *handlers.Handler
	Topics    []ir.Text
	Context   handlers.Context
	UnsentJob handlers.UnsentJob
	Binaries  callgraph.BinarySet
	Reach     ir.Kinds

	IsRelevant, IsEntry, IsHandled, IsDead, IsPeriodic, IsGenerated, IsSkipped bool
}

type callDescription struct {
	Resolved          callgraph.Callees
	Possible, Servers []string
	IsHandled         bool
}

func (r *Revision) describe(f *ir.Func) *description {
	p := r.prog
	d := &description{
		Func: f, File: f.Pos.File, Unwired: p.Calls.UnwiredEdges(f),
		Context: p.Handlers.Context(f.Symbol), Binaries: p.Calls.BinariesOf(f.Package), Reach: p.Summary.Reach(f.Symbol),
		IsRelevant: p.Summary.IsRelevant(f.Symbol), IsEntry: p.IsEntry(f), IsHandled: p.Handlers.Reaches(f.Symbol),
		IsGenerated: p.IR.Generated[f.Pos.File], IsSkipped: p.IR.Limits.Skipped(f.Symbol),
	}
	if d.Reach == 0 { // who runs a helper without effects does not matter to its other callers
		d.Context, d.IsHandled, d.IsEntry = 0, false, false
	} else {
		d.IsDead, d.IsPeriodic = p.Handlers.IsDeadCode(f), p.Recovery.IsPeriodic(f.Symbol)
		d.UnsentJob, _ = p.Handlers.UnsentJob(f)
	}
	for n := range f.Calls() {
		c := callDescription{Servers: p.Calls.Servers(n), IsHandled: d.IsHandled && p.Handlers.Handles(f, n)}
		if !n.CallsParameter() { // a callback belongs to the call that passes it
			c.Resolved, c.Possible = p.Calls.Resolve(n), p.Calls.PossibleCallees(f, n)
		}
		d.Calls = append(d.Calls, c)
	}
	if h, ok := p.Handlers.HandlerFor(f.Symbol); ok {
		d.Handler, d.Topics = &h, p.Handlers.Topics(f.Symbol)
	}
	return d
}

func (r *Revision) callersOf(f *ir.Func) (symbols []string) {
	if table := r.prog.Summary; table.IsRelevant(f.Symbol) && table.Reach(f.Symbol) != ir.Reads {
		for _, c := range r.prog.Calls.Edges().Callers[f] {
			symbols = append(symbols, c.Func.Symbol)
		}
	}
	slices.Sort(symbols)
	return symbols
}
