package outboxrelay

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
)

// On a transaction, selected records that it has read the rows. On the path, it records that such
// a transaction has committed.
const selected paths.Bits = 1

// A timeline records how the steps of a relay relate to its transactions. Each
// field reports what happens on at least one path.
type timeline struct {
	relay *recovery.Relay

	reads, sends bool
	// readInTx and readInPool report where the rows are certainly selected.
	readInTx, readInPool bool
	// sendHeld and sendReleased report whether the selecting transaction is open, or has
	// committed, during a send.
	sendHeld, sendReleased bool
	// held holds the library calls that mark a row while that transaction is open.
	held map[*ir.Node]bool
	// writeHeld reports whether any write does, which may be a claim that was not understood.
	writeHeld bool
	// markOutside reports whether a mark runs outside that transaction.
	markOutside bool
}

func (*timeline) Options() paths.Options {
	return paths.Options{PerIteration: selected}
}

func (t *timeline) Handle(p *paths.Path, ev paths.Event) {
	if ev.Kind == paths.Committed && p.Txs[ev.Tx].Has(selected) {
		p.Set(selected)
	}
	if ev.Kind != paths.Applied {
		return
	}
	is := func(s recovery.Statement) bool { return recovery.RunsAt(s, ev) }
	open := func() bool { return slices.ContainsFunc(p.Txs, func(tx paths.Tx) bool { return tx.Has(selected) }) }
	if slices.ContainsFunc(t.relay.Sends(), func(q recovery.Query) bool { return q.Library == ev.Node }) {
		t.sends, t.sendHeld = true, t.sendHeld || open()
		t.sendReleased = t.sendReleased || p.Has(selected) && !open()
	}
	if slices.ContainsFunc(t.relay.Reads, is) {
		t.reads, t.readInTx, t.readInPool = true, t.readInTx || ev.Tx >= 0, t.readInPool || ev.Place == paths.Outside
		if ev.Tx >= 0 {
			p.SetTx(ev.Tx, selected)
		}
	}
	t.writeHeld = t.writeHeld || ir.KindOf(ev.Effect)&(ir.Writes|ir.WritesOutbox) != 0 && open()
	if slices.ContainsFunc(t.relay.Marks(), is) {
		t.held[ev.Node], t.markOutside = t.held[ev.Node] || open(), t.markOutside || ev.Tx < 0 || !p.Txs[ev.Tx].Has(selected)
	}
}

// holds reports whether one of the marks runs before the selecting transaction ends.
func (t *timeline) holds(marks ...recovery.Statement) bool {
	return slices.ContainsFunc(marks, func(m recovery.Statement) bool { return t.held[m.Library] })
}

// holdsSends reports whether the selecting transaction lasts until the rows are sent.
func (t *timeline) holdsSends() bool { return t.sendHeld && !t.sendReleased }
