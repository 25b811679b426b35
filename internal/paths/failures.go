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

// Appended reports whether the current iteration of the innermost loop has appended
// to a slice or map.
func (p *Path) Appended() bool { return p.appends }

// Adopt copies the witnesses of bit from that satisfy counts to bit to. Findings
// for them are reported in the current function, unless a callee has already
// adopted them.
func (p *Path) Adopt(from, to Bits, counts func(Witness) bool) {
	var owned witnesses
	for _, x := range p.witness {
		if x.scoped == (scoped{-1, from}) && counts(x.Witness) {
			x.bit = to
			if x.owner == 0 {
				x.owner = len(x.Path) - x.syntheticPrefix()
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

// syntheticPrefix returns the number of leading frames without a source position,
// such as method value wrappers.
func (w Witness) syntheticPrefix() int {
	n := slices.IndexFunc(w.Path, func(l Frame) bool { return l.Node.Pos.Line > 0 })
	return max(n, 0)
}

// ReportEach records a candidate for every witness of bit, paired with the current
// event. Unlike Pair it applies on error paths, and only there if onBranch is set.
// The current call is never paired with an earlier execution of itself.
func (p *Path) ReportEach(category string, bit Bits, onBranch bool) {
	p.reportEach(pending{category: category, bit: bit, onlyOnError: onBranch})
}

// ReportEachOnSuccess is like ReportEach but records nothing on an error path.
func (p *Path) ReportEachOnSuccess(category string, bit Bits) {
	p.reportEach(pending{category: category, bit: bit, notOnError: true})
}

func (p *Path) reportEach(x pending) {
	x.second, x.bits = p.now, p.Local
	switch {
	case p.Local&x.bit != 0:
		p.w.reportEach(p.fr, p.State, x)
		p.traced(x.category, -1, x.bit, true)
	case p.Inherited&x.bit != 0:
		x.tx, x.atFirst, x.each = -1, true, true
		p.fr.addPending(x)
	}
}

func (w *Walker) reportEach(fr *activation, s *State, p pending) {
	if p.onlyOnError && !s.onErrorPath() || p.notOnError && s.onErrorPath() {
		return
	}
	for _, x := range s.witness {
		if x.scoped == (scoped{-1, p.bit}) && x.Leaf() != p.second.Leaf() {
			w.report(fr, p.category, x.Witness, p.second, true, p.bits)
		}
	}
}

func (w *Walker) returned(fr *activation, s *State, n *ir.Node, err ir.Outcome) {
	if r, ok := w.base.(Returning); ok {
		r.Returned(w.path(fr, s, n, nil), fr.f, err)
	}
}

// nextDelivery notifies the rule if the edge is the back edge of a receive loop.
func (w *Walker) nextDelivery(fr *activation, s *State, from, to int) {
	r, ok := w.base.(Rounded)
	if !ok || !slices.Contains(fr.f.Blocks[from].Loops, to) || handlers.EndsLoop(fr.f, to, from) {
		return
	}
	if n, broker := w.loopReceive(fr.f, to); n != nil {
		r.NextRound(w.path(fr, s, n, nil), fr.f, broker)
	}
}

// loopReceive returns the node at which the loop with the given head receives a
// delivery, and the broker if known. The node is nil for other loops.
func (w *Walker) loopReceive(f *ir.Func, head int) (node *ir.Node, broker string) {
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
	if node == nil && w.Prog.Handlers.IsBatchLoop(f, head) {
		node = h.Receive
	}
	if node != nil {
		broker = h.Broker
	}
	return node, broker
}

// MayFollowError reports whether an effect matching which may run after the call
// fails, either directly in the same function or in a deferred call. Later loop
// iterations do not count.
func (l Frame) MayFollowError(p *model.Program, which func(*ir.Effect) bool) bool {
	f := l.Func
	work := cfg.ErrorBlocks(f, l.Node)
	seen := map[int]bool{-1: true}
	for len(work) > 0 {
		at := work[len(work)-1]
		work = work[:len(work)-1]
		if seen[at] {
			continue
		}
		seen[at] = true
		b := &f.Blocks[at]
		if slices.ContainsFunc(b.Nodes, func(id int) bool { return nodeHasEffect(p, f, f.Nodes[id], which) }) {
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

// nodeHasEffect reports whether n has an effect matching which. At a function exit
// it inspects the deferred callees.
func nodeHasEffect(p *model.Program, f *ir.Func, n *ir.Node, which func(*ir.Effect) bool) bool {
	if n.Kind != ir.NodeRunDefers {
		return n.HasEffect(which)
	}
	return slices.ContainsFunc(f.Nodes, func(d *ir.Node) bool {
		if d == nil || d.Kind != ir.NodeDefer {
			return false
		}
		return slices.ContainsFunc(p.Calls.Resolve(d).Symbols, func(s string) bool {
			g := p.IR.Funcs[s]
			return g != nil && slices.ContainsFunc(g.Nodes, func(m *ir.Node) bool {
				return m != nil && m.Kind != ir.NodeRunDefers && nodeHasEffect(p, g, m, which)
			})
		})
	})
}

// latestAt returns the bits for which n replaces an earlier witness. A call whose
// error f ignores is optional work and replaces none.
func (w *Walker) latestAt(f *ir.Func, n *ir.Node) Bits {
	if w.nearest == 0 || n == nil || n.Kind != ir.NodeCall || !n.ErrResult {
		return w.nearest
	}
	if w.IgnoresError(f, n) {
		return 0
	}
	return w.nearest
}

// IgnoresError reports whether f discards the error of n or continues its work
// after n fails.
func (w *Walker) IgnoresError(f *ir.Func, n *ir.Node) bool {
	shrugged, known := w.shrugged[n]
	if !known {
		shrugged = n.ErrIgnored || cfg.ContinuesAfterError(f, n)
		w.shrugged[n] = shrugged
	}
	return shrugged
}

// PropagatesError reports whether every function on w's call path returns an error
// when the effect fails. It returns false if that is unknown.
func (w Witness) PropagatesError() bool {
	return len(w.Path) > 0 && !w.Dropped && !slices.ContainsFunc(w.Path, func(l Frame) bool { return !cfg.PropagatesError(l.Func, l.Node) })
}
