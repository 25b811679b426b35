package paths

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// Where an effect happens.
const (
	// InPool means that an effect runs outside any transaction.
	InPool = -1
	// InParam means that an effect uses a parameter of the root function, so only
	// callers know whether it is in a transaction.
	InParam = -2
)

// Event is one effect on a path.
type Event struct {
	Effect *ir.Effect
	Node   *ir.Node
	Func   *ir.Func
	// Tx is the index of the transaction in State.Txs, InPool or InParam.
	Tx int
	// Async: in a goroutine that the path started.
	Async bool
	// Certain: InPool is known of the handle, and not only that no transaction is
	// open that it could belong to.
	Certain bool
}

// Rule is a state machine over effects.
type Rule interface {
	// Apply changes the state for an effect that succeeded.
	Apply(p *Path, ev Event)
	// Commit and Rollback end the transaction at index tx.
	Commit(p *Path, tx int)
	Rollback(p *Path, tx int)
}

// Path is a rule's view of the current path during an event.
type Path struct {
	*State
	w   *Walker
	fr  *activation
	now Witness
}

// Set sets a bit of the path, witnessed by the current effect.
func (p *Path) Set(b Bits) {
	p.dropStaleWitnesses(^Bits(0))
	p.set(-1, b, p.now, p.w.latestAt(p.fr.f, p.now.Node()))
}

// SetAt sets b on the path with the call at as its witness.
func (p *Path) SetAt(b Bits, at Frame) { p.set(-1, b, Witness{Path: []Frame{at}}, p.w.nearest) }

// SetTx sets a bit of a transaction.
func (p *Path) SetTx(tx int, b Bits) { p.set(tx, b, p.now, p.w.latestAt(p.fr.f, p.now.Node())) }

// OnErrorPath reports whether the path follows an unexpected error with no durable
// effect since.
func (p *Path) OnErrorPath() bool { return p.onErrorPath() }

// ErrorExpected reports whether the path follows an error that the code tests for,
// such as sql.ErrNoRows.
func (p *Path) ErrorExpected() bool { return p.expected }

// MarkRecovered records a durable effect after a failed call, which ends the error
// path.
func (p *Path) MarkRecovered() { p.failed = false }

// Reset clears the path's bits at the start of a new delivery.
func (p *Path) Reset() { p.resetPath() }

// Move sets a bit of the path with the witness of a transaction's bit.
func (p *Path) Move(tx int, from, to Bits) {
	t := &p.Txs[tx]
	w, ok := p.witnessOf(tx, from)
	if !ok {
		w = p.now
	}
	if t.Local&from != 0 {
		p.set(-1, to, w, p.w.nearest)
	} else if t.Inherited&from != 0 {
		p.set(-1, to, p.now, p.w.nearest)
	}
}

// Pair records a candidate that pairs the witness of bit with the current event.
// The bit belongs to the transaction at index tx, or to the path if tx is negative.
// The finding points at the current event, or at the witness if atFirst is set.
//
// Pair records nothing on an error path, where effects are taken to be error
// handling.
func (p *Path) Pair(category string, tx int, bit Bits, atFirst bool) {
	if p.onErrorPath() {
		p.Silent("it is on the branch of a call that failed")
		return
	}
	p.pair(category, tx, bit, atFirst)
	p.traced(category, tx, bit, atFirst)
}

// Mark records an untraced candidate if bit is set. Rules use it to collect facts
// that are not findings themselves.
func (p *Path) Mark(category string, bit Bits) {
	if !p.onErrorPath() {
		p.pair(category, -1, bit, true)
	}
}

func (p *Path) pair(category string, tx int, bit Bits, atFirst bool) {
	local, inherited := p.Local, p.Inherited
	if tx >= 0 {
		local, inherited = p.Txs[tx].Local, p.Txs[tx].Inherited
	}
	switch {
	case local&bit != 0:
		first, _ := p.witnessOf(tx, bit)
		p.w.report(p.fr, category, first, p.now, atFirst, p.Local)
	case inherited&bit != 0:
		p.fr.addPending(pending{category: category, tx: tx, bit: bit, atFirst: atFirst, second: p.now, bits: p.Local})
	}
}

// pending is the second half of a candidate whose first half lies in a caller.
type pending struct {
	category string
	tx       int // index at entry, -1 for the path
	bit      Bits
	atFirst  bool
	second   Witness
	bits     Bits
	// each requests a candidate for every witness of the bit, even on an error path.
	each bool
	// onlyOnError and notOnError restrict the candidate to error paths or to other
	// paths.
	onlyOnError, notOnError bool
}

// Candidate is a pair of events on one path that a rule may report as a finding.
type Candidate struct {
	Func          *ir.Func
	Category      string
	First, Second Witness
	// AtFirst reports whether the finding points at First instead of Second.
	AtFirst bool
	// Bits holds the bits that the function and its callees had set when the pair was
	// completed.
	Bits Bits
}

// Site returns the witness that the finding points at.
func (s *Candidate) Site() Witness {
	if s.AtFirst {
		return s.First
	}
	return s.Second
}

// Other returns the witness that the finding does not point at.
func (s *Candidate) Other() Witness {
	if s.AtFirst {
		return s.Second
	}
	return s.First
}

// Depth returns the index of the reported call in the site's call path.
func (s *Candidate) Depth() int { return s.Site().Depth() }

// ReportedFrame returns the call that the finding points at.
func (s *Candidate) ReportedFrame() Frame { return s.Site().Path[s.Depth()] }

// Keeper is a rule that knows that some of what a function does is its own
// matter.
type Keeper interface {
	// Keeps are the bits that stay within a function, of those of the path and
	// of a transaction that it has set: its callers don't learn of them. always
	// says that it sets one of the nearest whenever it succeeds.
	Keeps(f *ir.Func, local Bits, always bool) Bits
	// Answers are the bits that stay within a function that is called on the branch
	// of a call that failed: they answer the failure.
	Answers() Bits
	// Answered are set in their place, where a path has some bits.
	Answered(local Bits) Bits
	// Nearest are the bits of which the last place that sets one is remembered,
	// and not the first.
	Nearest() Bits
}

// privateBits returns the bits that the rule hides from the callers of f.
func (w *Walker) privateBits(f *ir.Func, local Bits, r *funcSummary) Bits {
	if k, ok := w.base.(Keeper); ok {
		return k.Keeps(f, local, w.alwaysSetsLatest(r))
	}
	return 0
}

// alwaysSetsLatest reports whether every successful exit of r has one of the bits
// whose latest witness is kept.
func (w *Walker) alwaysSetsLatest(r *funcSummary) bool {
	return !slices.ContainsFunc(r.exits, func(e exit) bool {
		bits := e.state.Local
		for _, t := range e.state.Txs {
			bits |= t.Local
		}
		return e.err != ir.Yes && !e.failed && bits&w.nearest == 0
	})
}

// Frugal is a rule that names the bits of a path on which what a callee does
// depends; the fewer, the fewer entries.
//
// Durable are the bits that say that something lasting was done.
type Frugal interface {
	Passes() Bits
	Durable() Bits
}

// masks are the bits that a rule wants to be treated in some way.
type masks struct {
	// passes are the bits of the path that callees are told of.
	passes, durable  Bits
	nearest, answers Bits
	// oneRound are the bits that the next round of a loop forgets for good.
	oneRound Bits
	// plural are the bits of which each witness counts.
	plural Bits
	// onError are the bits that a call which succeeds has not set.
	onError Bits
	// onRetry are the bits that are no more where what failed has succeeded in a later round.
	onRetry Bits
	// kinds: errors that are told by their text are known ones.
	kinds bool
}

func masksOf(r Rule) masks {
	m := masks{passes: ^Bits(0)}
	if x, ok := r.(Frugal); ok {
		m.passes, m.durable = x.Passes(), x.Durable()
	}
	if x, ok := r.(Keeper); ok {
		m.nearest, m.answers = x.Nearest(), x.Answers()
	}
	if x, ok := r.(Momentary); ok {
		m.oneRound = x.OneRound()
	}
	if x, ok := r.(Plural); ok {
		m.plural = x.Each()
	}
	if x, ok := r.(Failing); ok {
		m.onError = x.OnError()
	}
	if x, ok := r.(Retrying); ok {
		m.onRetry = x.OnRetry()
	}
	_, m.kinds = r.(Kinds)
	return m
}
