package paths

import (
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// A Trace records the effects that a walk visits at the positions selected by At,
// with the state before and after each. It does not influence the walk.
type Trace struct {
	At    func(ir.Position) bool
	Steps []Step

	names map[Bits]string
	seen  map[string]bool
	now   *Step
	// open and done are the steps of the functions that are being walked and
	// of those that were, for their callers.
	open map[*activation][]Step
	done map[*funcSummary][]Step
}

// A Step is one effect at a traced position, or below the call at that position.
type Step struct {
	// Witness starts at the traced call.
	Witness
	Kind catalog.Kind
	// Where is the transaction that the effect is in: its index among Open,
	// InPool or InParam.
	Where int
	// Open counts the transactions that were open.
	Open int
	// Before holds the facts before the effect, and After those that it added.
	Before, After []Fact
	Pairs         []Pair
	// Notes are the reasons passed to Path.Note.
	Notes []verdict.Reason
}

// A Fact is a named bit of the path or of an open transaction.
type Fact struct {
	Name string
	// InTx reports whether the fact belongs to an open transaction.
	InTx bool
	// Where is the call that set the bit. Its path is empty if that is in a caller.
	Where Witness

	tx  int // the id of the transaction, -1 for the path, gone for one that the caller doesn't have
	bit Bits
}

const gone = -2

// A Pair is a candidate that the effect of a step completes.
type Pair struct {
	Category string
	// Candidate is nil while the first half lies in a caller.
	Candidate *Candidate

	tx      int
	bit     Bits
	atFirst bool
}

// Record makes w add its steps to t.
func (w *Walker) Record(t *Trace) {
	t.seen, t.open, t.done = map[string]bool{}, map[*activation][]Step{}, map[*funcSummary][]Step{}
	t.names = w.opts.Names
	w.trace = t
}

// Note adds to the trace, if there is one, why the rule disregards the current event.
func (p *Path) Note(why verdict.Reason) {
	if t := p.w.trace; t != nil && t.now != nil {
		t.now.Notes = append(t.now.Notes, why)
	}
}

func (t *Trace) step(p *Path, kind catalog.Kind, tx int, run func()) {
	s := Step{Witness: p.now, Kind: kind, Where: tx, Open: len(p.Txs), Before: t.facts(p.State)}
	outer := t.now
	t.now = &s
	run()
	t.now = outer
	for _, f := range t.facts(p.State) {
		if !hasFact(s.Before, f) {
			s.After = append(s.After, f)
		}
	}
	t.keep(p.act, s)
}

func hasFact(list []Fact, f Fact) bool {
	return slices.ContainsFunc(list, func(have Fact) bool { return have.tx == f.tx && have.bit == f.bit })
}

// facts returns the named bits of s in ascending order.
func (t *Trace) facts(s *State) []Fact {
	var out []Fact
	add := func(tx, id int, bits Bits) {
		for bit := Bits(1); bit != 0 && bit <= bits; bit <<= 1 {
			if bits&bit == 0 || t.names[bit] == "" {
				continue
			}
			w, _ := s.witnessOf(tx, bit)
			out = append(out, Fact{Name: t.names[bit], InTx: tx >= 0, Where: w, tx: id, bit: bit})
		}
	}
	add(-1, -1, s.Local|s.Inherited)
	for i := range s.Txs {
		add(i, s.Txs[i].id, s.Txs[i].Local|s.Txs[i].Inherited)
	}
	return out
}

// traced adds a pair to the current step.
func (p *Path) traced(category string, tx int, bit Bits, atFirst bool) {
	t := p.w.trace
	if t == nil || t.now == nil {
		return
	}
	pair := Pair{Category: category, tx: tx, bit: bit, atFirst: atFirst}
	switch {
	case p.local(tx)&bit != 0:
		first, ok := p.witnessOf(tx, bit)
		if !ok {
			return
		}
		pair.Candidate = &Candidate{Func: p.act.f, Category: category, First: first, Second: p.now, AtFirst: atFirst}
	case !p.act.inherits(p.State, tx, bit):
		return
	}
	t.now.Pairs = append(t.now.Pairs, pair)
}

// keep records s if it is at a traced position, and saves it for callers.
func (t *Trace) keep(act *activation, s Step) {
	if node := s.Node(); node != nil && t.At(node.Pos) && len(t.Steps) < limit.TracedSteps.Max() {
		if key := s.key(); !t.seen[key] {
			t.seen[key] = true
			t.Steps = append(t.Steps, s)
		}
	}
	switch s.Kind {
	case catalog.Publish, catalog.Write, catalog.OutboxWrite, catalog.Commit, catalog.Ack:
		if len(t.open[act]) < limit.TracedCalleeSteps.Max() {
			t.open[act] = append(t.open[act], s)
		}
	}
}

func (s *Step) key() string {
	var b strings.Builder
	for _, l := range s.Path {
		fmt.Fprintf(&b, "%s#%d/", l.Func.Symbol, l.Node.ID)
	}
	fmt.Fprintf(&b, "%s %d %v", s.Kind, s.Where, s.Notes)
	for _, f := range s.Before {
		fmt.Fprintf(&b, ";%d %s", f.tx, f.Name)
		if n := f.Where.Node(); n != nil {
			fmt.Fprintf(&b, "@%s:%d", n.Pos.File, n.Pos.Line)
		}
	}
	for _, p := range s.Pairs {
		fmt.Fprintf(&b, "!%s %v", p.Category, p.Candidate != nil)
	}
	return b.String()
}

// leave attaches the steps of a finished activation to its summary.
func (t *Trace) leave(act *activation, r *funcSummary) {
	if t == nil {
		return
	}
	if steps := t.open[act]; len(steps) > 0 {
		t.done[r] = steps
	}
	delete(t.open, act)
}

// lift adds a callee's steps to the caller, resolving inherited facts in state s.
func (t *Trace) lift(act *activation, s *State, n *ir.Node, r *funcSummary) {
	if t == nil {
		return
	}
	for _, inner := range t.done[r] {
		out := inner
		out.Witness = inner.calledFrom(ir.Call{Func: act.f, Node: n})
		out.Before = nil
		for _, f := range inner.Before {
			out.Before = append(out.Before, f.lift(act, s, n))
		}
		out.Pairs = nil
		for _, p := range inner.Pairs {
			if p.Candidate == nil && p.tx < len(s.Txs) {
				if first, ok := s.witnessOf(p.tx, p.bit); ok {
					p.Candidate = &Candidate{Func: act.f, Category: p.Category, First: first, Second: out.Witness, AtFirst: p.atFirst}
				}
			}
			out.Pairs = append(out.Pairs, p)
		}
		t.keep(act, out)
	}
}

// lift is a fact as the caller sees it. A callee's transactions that were open
// at its entry have the caller's indices as ids.
func (f Fact) lift(act *activation, s *State, n *ir.Node) Fact {
	index := f.tx
	switch {
	case f.tx >= len(s.Txs):
		f.tx = gone
	case f.tx >= 0:
		f.tx = s.Txs[f.tx].id
	}
	if len(f.Where.Path) > 0 {
		f.Where = f.Where.calledFrom(ir.Call{Func: act.f, Node: n})
	} else if f.tx != gone {
		f.Where, _ = s.witnessOf(index, f.bit)
	}
	return f
}
