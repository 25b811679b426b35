package outboxrelay

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
)

const (
	// selectionEnded is a bit of the path: a transaction that has read the rows has committed.
	selectionEnded paths.Bits = 1 << iota
	// txSelected is a bit of a transaction: it has read the rows.
	txSelected
)

// A timeline records how the steps of a relay relate to the transaction that selects its rows.
// Each flag reports what happens on at least one path.
type timeline struct {
	relay *recovery.Relay

	read struct {
		seen   bool
		inTx   bool // it certainly runs in a transaction
		inPool bool // it certainly runs outside any
		// locking holds the library calls that run in a transaction.
		locking map[*ir.Node]bool
	}
	send struct {
		seen     bool
		held     bool // the transaction is open
		released bool // it has committed
	}
	mark struct {
		held    map[*ir.Node]bool // the library calls during which the transaction is open
		outside bool              // it runs outside the transaction
	}
	// writeHeld reports whether any write runs while the transaction is open. It may be a claim that was not understood.
	writeHeld bool
}

func newTimeline(r *recovery.Relay) timeline {
	t := timeline{relay: r}
	t.read.locking, t.mark.held = map[*ir.Node]bool{}, map[*ir.Node]bool{}
	return t
}

func (*timeline) Options() paths.Options {
	return paths.Options{PerIteration: selectionEnded | txSelected}
}

func (t *timeline) Handle(p *paths.Path, ev paths.Event) {
	if ev.Kind == paths.Committed && p.Txs[ev.Tx].Has(txSelected) {
		p.Set(selectionEnded)
	}
	if ev.Kind != paths.Applied {
		return
	}
	is := func(s recovery.Statement) bool { return recovery.RunsAt(s, ev) }
	if slices.ContainsFunc(t.relay.Sends(), func(q recovery.Query) bool { return q.Library == ev.Node }) {
		t.send.seen = true
		if isSelectionOpen(p) {
			t.send.held = true
		} else if p.Has(selectionEnded) {
			t.send.released = true
		}
	}
	if slices.ContainsFunc(t.relay.Reads, is) {
		t.read.seen = true
		if ev.Place == paths.Outside {
			t.read.inPool = true
		}
		if ev.Tx >= 0 {
			t.read.inTx, t.read.locking[ev.Node] = true, true
			p.SetTx(ev.Tx, txSelected)
		}
	}
	if ir.KindOf(ev.Effect)&(ir.Writes|ir.WritesOutbox) != 0 && isSelectionOpen(p) {
		t.writeHeld = true
	}
	if slices.ContainsFunc(t.relay.Marks(), is) {
		if isSelectionOpen(p) {
			t.mark.held[ev.Node] = true
		}
		if ev.Tx < 0 || !p.Txs[ev.Tx].Has(txSelected) {
			t.mark.outside = true
		}
	}
}

// isSelectionOpen reports whether a transaction that has read the rows is open.
func isSelectionOpen(p *paths.Path) bool {
	return slices.ContainsFunc(p.Txs, func(tx paths.Tx) bool { return tx.Has(txSelected) })
}

// holds reports whether one of the marks runs before the selecting transaction ends.
func (t *timeline) holds(marks ...recovery.Statement) bool {
	return slices.ContainsFunc(marks, func(m recovery.Statement) bool { return t.mark.held[m.Library] })
}

// holdsSends reports whether the selecting transaction lasts until the rows are sent.
func (t *timeline) holdsSends() bool { return t.send.held && !t.send.released }
