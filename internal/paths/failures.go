package paths

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/cfg"
	"github.com/deliverylint/deliverylint/internal/handlers"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/model"
)

// Returning is a rule that wants to know how functions return: with no error
// (No), with one (Yes), or as the caller's path will tell.
type Returning interface {
	Returned(p *Path, f *ir.Func, err ir.Outcome)
}

// Rounded is a rule that wants to know when a loop over deliveries goes on to
// the next one; broker is where they come from, "" if that is not known.
type Rounded interface {
	NextRound(p *Path, f *ir.Func, broker string)
}

// Plural is a rule that names the bits of which each place is a story of its
// own: a loop over deliveries calls any of the handlers.
type Plural interface{ Each() Bits }

// Failing is a rule that names the bits which hold only where the call that set
// them returns an error.
type Failing interface{ OnError() Bits }

// Retrying is a rule that names the bits which are no more where a loop is left because the call
// that set them has succeeded at last.
type Retrying interface{ OnRetry() Bits }

// Kinds is a rule to which an error that is told from others by its text or code
// is as well known as a sentinel.
type Kinds interface{ KnowsKinds() }

// Appended: this round of the innermost loop has added something to a list.
func (p *Path) Appended() bool { return p.appends }

// Own sets a bit with the witnesses of another that count, and makes this function
// the owner of it: what is told of it is told here.
func (p *Path) Own(from, to Bits, counts func(Witness) bool) {
	var owned witnesses
	for _, x := range p.witness {
		if x.scoped == (scoped{-1, from}) && counts(x.Witness) {
			x.bit = to
			if x.owner == 0 {
				x.owner = len(x.Path) - x.made()
				if own := x.Path; len(own) > 1 && own[0].Node.Kind == ir.NodeDefer && own[1].Func.Parent == own[0].Func.Symbol {
					x.owner-- // it is said in the literal
				}
			}
			owned = append(owned, x)
		}
	}
	if len(owned) > 0 {
		p.Local |= to
		p.witness.merge(owned, to)
	}
}

// made counts the levels at the top of a path that no source has: the wrapper of a
// method's value.
func (w Witness) made() int {
	n := slices.IndexFunc(w.Path, func(l Level) bool { return l.Node.Pos.Line > 0 })
	return max(n, 0)
}

// Blame tells a story of each of this function's or its callees' failures that what
// happens now settles: unlike others it is told on the branch of a failed call,
// and with onBranch only there. It is not told of the call now itself, which is the
// same effect in another round of a loop.
func (p *Path) Blame(category string, bit Bits, onBranch bool) {
	p.blame(pending{category: category, bit: bit, onBranch: onBranch})
}

// BlameWell does so but on the branch of a failed call.
func (p *Path) BlameWell(category string, bit Bits) {
	p.blame(pending{category: category, bit: bit, offBranch: true})
}

func (p *Path) blame(x pending) {
	x.second, x.bits = p.now, p.Local
	switch {
	case p.Local&x.bit != 0:
		p.w.blame(p.fr, p.State, x)
		p.traced(x.category, -1, x.bit, true)
	case p.Inherited&x.bit != 0:
		x.tx, x.atFirst, x.answer = -1, true, true
		p.fr.pend(x)
	}
}

func (w *Walker) blame(fr *frame, s *State, p pending) {
	if p.onBranch && !s.astray() || p.offBranch && s.astray() {
		return
	}
	for _, x := range s.witness {
		if x.scoped == (scoped{-1, p.bit}) && x.Deep() != p.second.Deep() {
			w.report(fr, p.category, x.Witness, p.second, true, p.bits)
		}
	}
}

func (w *Walker) returned(fr *frame, s *State, n *ir.Node, err ir.Outcome) {
	if r, ok := w.base.(Returning); ok {
		r.Returned(w.path(fr, s, n, nil), fr.f, err)
	}
}

// nextRound tells the rule of the way back to the head of a loop over deliveries.
func (w *Walker) nextRound(fr *frame, s *State, from, to int) {
	r, ok := w.base.(Rounded)
	if !ok || !slices.Contains(fr.f.Blocks[from].Loops, to) || handlers.EndsLoop(fr.f, to, from) {
		return
	}
	if n, broker := w.receives(fr.f, to); n != nil {
		r.NextRound(w.path(fr, s, n, nil), fr.f, broker)
	}
}

// receives is the node at which a loop takes its next delivery.
func (w *Walker) receives(f *ir.Func, head int) (node *ir.Node, broker string) {
	for i := range f.Blocks {
		if !slices.Contains(f.Blocks[i].Loops, head) {
			continue
		}
		for _, id := range f.Blocks[i].Nodes {
			n := f.Nodes[id]
			for j := range n.Effects {
				if n.Effects[j].Kind == catalog.Receive {
					return n, n.Effects[j].Broker
				}
			}
			if (n.Kind == ir.NodeReceive || n.Delivery) && node == nil {
				node = n
			}
		}
	}
	h, _ := w.Prog.Handlers.Root(f.Symbol)
	if node == nil && h.Loop != nil && slices.ContainsFunc(f.Blocks, func(b ir.Block) bool {
		return slices.Contains(b.Loops, head) && slices.Contains(b.Nodes, h.Loop.ID)
	}) {
		node = h.Loop // a wrapper of the library's call
	}
	if node == nil && w.Prog.Handlers.Batch(f, head) {
		node = h.Receive
	}
	if node != nil {
		broker = h.Broker
	}
	return node, broker
}

// Ahead reports whether one of some effects may come after the call has failed, in its
// function, itself or deferred, in the same round of its loops.
func (l Level) Ahead(p *model.Program, which func(*ir.Effect) bool) bool {
	f := l.Func
	work := cfg.Failing(f, l.Node)
	seen := map[int]bool{-1: true}
	for len(work) > 0 {
		at := work[len(work)-1]
		work = work[:len(work)-1]
		if seen[at] {
			continue
		}
		seen[at] = true
		b := &f.Blocks[at]
		if slices.ContainsFunc(b.Nodes, func(id int) bool { return does(p, f, f.Nodes[id], which) }) {
			return true
		}
		for _, to := range b.Succs {
			work = append(work, onward(f, b, to)...)
		}
	}
	return false
}

// onward is the next block, or on the way back to the head of a loop, those behind
// the loop.
func onward(f *ir.Func, from *ir.Block, to int) []int {
	if !slices.Contains(from.Loops, to) {
		return []int{to}
	}
	return slices.DeleteFunc(slices.Clone(f.Blocks[to].Succs), func(out int) bool { return slices.Contains(f.Blocks[out].Loops, to) })
}

// does reports whether a node has one of some effects; where a function ends, its
// deferred calls do.
func does(p *model.Program, f *ir.Func, n *ir.Node, which func(*ir.Effect) bool) bool {
	if n.Kind != ir.NodeRunDefers {
		return n.Does(which)
	}
	return slices.ContainsFunc(f.Nodes, func(d *ir.Node) bool {
		if d == nil || d.Kind != ir.NodeDefer {
			return false
		}
		return slices.ContainsFunc(p.Calls.Resolve(d).Symbols, func(s string) bool {
			g := p.IR.Funcs[s]
			return g != nil && slices.ContainsFunc(g.Nodes, func(m *ir.Node) bool {
				return m != nil && m.Kind != ir.NodeRunDefers && does(p, g, m, which)
			})
		})
	})
}

// nearestAt are the bits of which a call is the nearest place that sets them: none
// where the function goes on after the call has failed. What it can do without is not
// what the rest is about, if something else was done before.
func (w *Walker) nearestAt(f *ir.Func, n *ir.Node) Bits {
	if w.nearest == 0 || n == nil || n.Kind != ir.NodeCall || !n.ErrResult {
		return w.nearest
	}
	if w.Shrugs(f, n) {
		return 0
	}
	return w.nearest
}

// Shrugs reports whether a function goes on as before after a call in it has failed.
func (w *Walker) Shrugs(f *ir.Func, n *ir.Node) bool {
	shrugged, known := w.shrugged[n]
	if !known {
		shrugged = n.Dropped || cfg.Shrugs(f, n)
		w.shrugged[n] = shrugged
	}
	return shrugged
}

// Tells reports whether a failure of the effect is returned as an error by every
// function on the way up, the one that the path starts in included. Where that isn't
// known it is false.
func (w Witness) Tells() bool {
	return len(w.Path) > 0 && !w.Dropped && !slices.ContainsFunc(w.Path, func(l Level) bool { return !cfg.Tells(l.Func, l.Node) })
}
