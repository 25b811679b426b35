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
	p.set(-1, b, lazy(p.now), p.w.latestAt(p.act.f, p.now.Node()), p.w.opts.AllWitnesses)
}

// Regard makes e the effect in the witnesses of the current event.
func (p *Path) Regard(e *ir.Effect) { p.now.Effect = e }

// SetAt sets b on the path with the call at as its witness.
func (p *Path) SetAt(b Bits, at ir.Call) {
	p.set(-1, b, lazy(Witness{Path: []ir.Call{at}}), p.w.opts.LatestWitness, p.w.opts.AllWitnesses)
}

// SetTx sets a bit of a transaction.
func (p *Path) SetTx(tx int, b Bits) {
	p.set(tx, b, lazy(p.now), p.w.latestAt(p.act.f, p.now.Node()), 0)
}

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
	t, w := &p.Txs[tx], p.findWitness(tx, from)
	if w == nil || t.Local&from == 0 {
		w = lazy(p.now)
	}
	if (t.Local|t.Inherited)&from != 0 {
		p.set(-1, to, w, p.w.opts.LatestWitness, p.w.opts.AllWitnesses)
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
	x.second, x.bits = p.now, p.Local
	if p.local(x.tx)&x.bit != 0 {
		if p.w.complete(p.act, x, p.findWitness(x.tx, x.bit)) {
			return
		}
		x.isFallback = true
	}
	if p.act.inherits(p.State, x.tx, x.bit) {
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
	// isFallback reports whether a doubtful pair precedes this one, which counts only if it is proven.
	isFallback bool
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
		if !counts(l.get()) {
			continue
		}
		x := lazy(l.get().adopted())
		if l.fallback != nil && counts(l.fallback.get()) {
			x.fallback = lazy(l.fallback.get().adopted())
		}
		owned = append(owned, bitWitness{scopedBit{-1, to}, p.w.numbered(x)})
	}
	if len(owned) > 0 {
		p.Local |= to
		p.witness.merge(owned, to)
	}
}

// adopted returns w with its outermost function as the owner, unless it has one.
func (w Witness) adopted() Witness {
	if w.owner == 0 {
		w.owner = len(w.Path) - w.syntheticPrefix()
		if own := w.Path; len(own) > 1 && own[0].Node.Kind == ir.NodeDefer && own[1].Func.Parent == own[0].Func.Symbol {
			w.owner-- // report inside the deferred closure
		}
	}
	return w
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
	p.atFirst = true
	if set.sites != nil {
		for _, l := range set.adopted(done, p.second.Leaf()) {
			w.complete(act, p, l)
		}
		return
	}
	for _, l := range set.all() {
		if i, j := w.siteNumbersOf(l); done.Bit(j) == 0 && l.get().Leaf() != p.second.Leaf() {
			done.SetBit(done, i, 1).SetBit(done, j, 1)
			w.complete(act, p, l)
		}
	}
}

// An eachKey identifies the second half of the pairs that reportEach records.
type eachKey struct {
	category   string
	call, leaf *ir.Node
}

// siteNumbersOf returns two small numbers that identify the reported call of the single witness l. They
// differ if l has a proven witness, so that the site is paired again once it gets one.
func (w *Walker) siteNumbersOf(l *lazyWitness) (site, proven int) {
	n := l.site()
	if _, ok := w.siteNumbers[n]; !ok {
		w.siteNumbers[n] = 2 * len(w.siteNumbers)
	}
	return w.siteNumbers[n], w.siteNumbers[n] + ir.Btoi(l.proven() != nil)
}

// numbered sets the site of the adopted witness l and returns l.
func (w *Walker) numbered(l *lazyWitness) *lazyWitness {
	i, j := w.siteNumbersOf(l)
	l.sites = new(big.Int)
	l.sites.SetBit(l.sites, i, 1).SetBit(l.sites, j, 1)
	return l
}
