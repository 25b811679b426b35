package outboxrelay

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
)

const (
	// On a transaction, selected and marked record that it has read or updated the rows. On
	// the path, they record that such a transaction has committed.
	selected paths.Bits = 1 << iota
	marked
	failed // the latest send failed
)

// A timeline records how the steps of a relay relate to its transactions and errors. Each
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
	// markOutside reports whether a mark runs outside that transaction.
	markOutside bool
	// markPending and markCommitted report whether a send runs before, or after, the
	// commit of a mark.
	markPending, markCommitted bool
	// afterFailure holds the library calls that mark a row after its send has failed.
	afterFailure map[*ir.Node]bool
}

func (*timeline) Options() paths.Options {
	return paths.Options{PerIteration: selected | marked | failed}
}

func (t *timeline) Handle(p *paths.Path, ev paths.Event) {
	for _, b := range []paths.Bits{selected, marked} {
		if ev.Kind == paths.Committed && p.Txs[ev.Tx].Has(b) {
			p.Set(b)
		}
	}
	if ev.Kind != paths.Applied && ev.Kind != paths.Failed {
		return
	}
	is := func(s recovery.Statement) bool {
		a, b := s.Effect.Statement, ev.Effect.Statement
		return s.Library == ev.Node && (a == nil || b == nil || a.Verb == b.Verb && a.Table == b.Table)
	}
	open := func(b paths.Bits) bool {
		return slices.ContainsFunc(p.Txs, func(tx paths.Tx) bool { return tx.Has(b) })
	}
	if slices.ContainsFunc(t.relay.Sends(), func(q recovery.Query) bool { return q.Library == ev.Node }) {
		t.sends, t.sendHeld, t.markPending = true, t.sendHeld || open(selected), t.markPending || open(marked)
		t.sendReleased, t.markCommitted = t.sendReleased || p.Has(selected) && !open(selected), t.markCommitted || p.Has(marked)
		if p.Clear(failed); ev.Kind == paths.Failed {
			p.Set(failed)
		}
	}
	if ev.Kind == paths.Failed {
		return
	}
	if slices.ContainsFunc(t.relay.Reads, is) {
		t.reads, t.readInTx, t.readInPool = true, t.readInTx || ev.Tx >= 0, t.readInPool || ev.Tx == paths.InPool && ev.Certain
		if ev.Tx >= 0 {
			p.SetTx(ev.Tx, selected)
		}
	}
	if slices.ContainsFunc(t.relay.Marks(), is) {
		t.held[ev.Node], t.markOutside = t.held[ev.Node] || open(selected), t.markOutside || ev.Tx < 0 || !p.Txs[ev.Tx].Has(selected)
		t.afterFailure[ev.Node] = t.afterFailure[ev.Node] || p.Has(failed)
		if ev.Tx >= 0 {
			p.SetTx(ev.Tx, marked)
		}
	}
}

// holds reports whether one of the marks runs before the selecting transaction ends.
func (t *timeline) holds(marks ...recovery.Statement) bool {
	return slices.ContainsFunc(marks, func(m recovery.Statement) bool { return t.held[m.Library] })
}

// holdsSends reports whether the selecting transaction lasts until the rows are sent.
func (t *timeline) holdsSends() bool { return t.sendHeld && !t.sendReleased }

// canUnmark reports whether the marks before a send can still be rolled back.
func (t *timeline) canUnmark() bool { return t.markPending && !t.markCommitted }
