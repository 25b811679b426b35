package paths

import (
	"math/big"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// Path is a rule's view of the current path. It is valid only during an event.
type Path struct {
	*State
	w   *Walker
	act *activation
	now Witness
}

// Has reports whether any of the bits is set on the path.
func (p *Path) Has(b Bits) bool { return p.Local&b != 0 || p.act.inherits(p.State, -1, b) }

// Clear clears b on the path, whether local or inherited.
func (p *Path) Clear(b Bits) { p.act.clear(p.State, b) }

// Set sets a bit of the path, witnessed by the current effect.
func (p *Path) Set(b Bits) {
	p.dropStaleWitnesses(^Bits(0))
	p.set(-1, b, p.now, p.w.latestAt(p.act.f, p.now.Node()))
}

// Regard makes e the effect in the witnesses of the current event.
func (p *Path) Regard(e *ir.Effect) { p.now.Effect = e }

// SetAt sets b on the path with the call at as its witness.
func (p *Path) SetAt(b Bits, at ir.Call) {
	p.set(-1, b, Witness{Path: []ir.Call{at}}, p.w.opts.LatestWitness)
}

// SetTx sets a bit of a transaction.
func (p *Path) SetTx(tx int, b Bits) { p.set(tx, b, p.now, p.w.latestAt(p.act.f, p.now.Node())) }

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
func (p *Path) Reset() {
	p.act.used = allBits
	p.resetPath()
}

// Move sets a bit of the path with the witness of a transaction's bit.
func (p *Path) Move(tx int, from, to Bits) {
	t := &p.Txs[tx]
	w, ok := p.witnessOf(tx, from)
	if !ok {
		w = p.now
	}
	if t.Local&from != 0 {
		p.set(-1, to, w, p.w.opts.LatestWitness)
	} else if t.Inherited&from != 0 {
		p.set(-1, to, p.now, p.w.opts.LatestWitness)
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
		p.Note(verdict.ErrorPath.Reason())
		return
	}
	p.pair(pending{category: category, tx: tx, bit: bit, atFirst: atFirst})
	p.traced(category, tx, bit, atFirst)
}

// Suspect is like Pair, for a pair that Options.Refine has yet to decide. It is not traced.
func (p *Path) Suspect(category string, tx int, bit Bits, atFirst bool) {
	if !p.onErrorPath() {
		p.pair(pending{category: category, tx: tx, bit: bit, atFirst: atFirst})
	}
}

// SuspectAlways is like Suspect, but also applies on error paths. The finding points at the witness.
func (p *Path) SuspectAlways(category string, tx int, bit Bits) {
	p.pair(pending{category: category, tx: tx, bit: bit, atFirst: true, always: true})
}

// Mark records an untraced candidate if bit is set. Rules use it to collect facts
// that are not findings themselves.
func (p *Path) Mark(category string, bit Bits) { p.Suspect(category, -1, bit, true) }

func (p *Path) pair(x pending) {
	if p.local(x.tx)&x.bit != 0 {
		first, _ := p.witnessOf(x.tx, x.bit)
		if p.w.report(p.act, x.category, first, p.now, x.atFirst, p.Local); !first.isGuess {
			return // otherwise a caller may have a real witness
		}
	}
	if p.act.inherits(p.State, x.tx, x.bit) {
		x.second, x.bits = p.now, p.Local
		p.act.addPending(x)
	}
}

// pending is the second half of a candidate whose first half lies in a caller.
type pending struct {
	category string
	tx       int // index at entry, -1 for the path
	bit      Bits
	atFirst  bool
	always   bool // it applies on error paths too
	second   Witness
	// lifted caches second as seen from its latest caller.
	lifted Witness
	bits   Bits
	// each requests a candidate for every witness of the bit, even on an error path.
	each bool
	// onlyOnError and notOnError restrict the candidate to error paths or to other
	// paths.
	onlyOnError, notOnError bool
}

// Appended reports whether the current iteration of the innermost loop has appended
// to a slice or map.
func (p *Path) Appended() bool { return p.appends }

// Adopt copies the witnesses of bit from that satisfy counts to bit to. Findings
// for them are reported in the current function, unless a callee has already
// adopted them.
func (p *Path) Adopt(from, to Bits, counts func(Witness) bool) {
	var owned witnesses
	for _, l := range p.witness.all(from) {
		if x := l.get(); counts(x) {
			if x.owner == 0 {
				x.owner = len(x.Path) - x.syntheticPrefix()
				if own := x.Path; len(own) > 1 && own[0].Node.Kind == ir.NodeDefer && own[1].Func.Parent == own[0].Func.Symbol {
					x.owner-- // report inside the deferred closure
				}
			}
			owned = append(owned, bitWitness{scopedBit{-1, to}, p.w.numbered(lazy(x))})
		}
	}
	if len(owned) > 0 {
		p.Local |= to
		p.witness.merge(owned, to)
	}
}

// ReportEach records a candidate for every witness of bit, paired with the current
// event. Unlike Pair it applies on error paths, and only there if onlyOnError is set.
// The current call is never paired with an earlier execution of itself.
func (p *Path) ReportEach(category string, bit Bits, onlyOnError bool) {
	p.reportEach(pending{category: category, bit: bit, onlyOnError: onlyOnError})
}

// ReportEachOnSuccess is like ReportEach but records nothing on an error path, and pairs
// each witness with only one event.
func (p *Path) ReportEachOnSuccess(category string, bit Bits) {
	p.reportEach(pending{category: category, bit: bit, notOnError: true})
}

func (p *Path) reportEach(x pending) {
	x.second, x.bits = p.now, p.Local
	switch {
	case p.Local&x.bit != 0:
		p.w.reportEach(p.act, p.State, x)
		p.traced(x.category, -1, x.bit, true)
	case p.act.inherits(p.State, -1, x.bit):
		x.tx, x.atFirst, x.each = -1, true, true
		p.act.addPending(x)
	}
}

func (w *Walker) reportEach(act *activation, s *State, p pending) {
	if p.onlyOnError && !s.onErrorPath() || p.notOnError && s.onErrorPath() {
		return
	}
	set := s.witness.find(scopedBit{-1, p.bit})
	if set == nil {
		return
	}
	key := eachKey{p.category, p.second.Node(), p.second.Leaf()}
	if p.notOnError {
		key = eachKey{category: p.category}
	}
	if w.reported[key] == nil {
		w.reported[key] = new(big.Int)
	}
	done := w.reported[key]
	if set.sites != nil {
		for _, l := range set.adopted(done, p.second.Leaf()) {
			w.report(act, p.category, l.get(), p.second, true, p.bits)
		}
		return
	}
	for _, l := range set.all() {
		if i := w.siteNumber(l.site()); done.Bit(i) == 0 && l.get().Leaf() != p.second.Leaf() {
			done.SetBit(done, i, 1)
			w.report(act, p.category, l.get(), p.second, true, p.bits)
		}
	}
}

// An eachKey identifies the second half of the pairs that reportEach records.
type eachKey struct {
	category   string
	call, leaf *ir.Node
}

// siteNumber returns a small number that identifies a reported call.
func (w *Walker) siteNumber(n *ir.Node) int {
	if _, ok := w.siteNumbers[n]; !ok {
		w.siteNumbers[n] = len(w.siteNumbers)
	}
	return w.siteNumbers[n]
}

// numbered sets the site of the adopted witness l and returns l.
func (w *Walker) numbered(l *lazyWitness) *lazyWitness {
	l.sites = new(big.Int).SetBit(new(big.Int), w.siteNumber(l.site()), 1)
	return l
}
