package publishoutsidetx

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file holds the part of the state machine that suspects a broken outbox. The suspicions
// are decided in obligations.go.

// The bits of the outbox. A row is an event or a job.
const (
	// loneRow means that an outbox row was stored, and no change before it or in its transaction.
	loneRow = endOfRedelivery << iota

	// txRow means that the transaction has a row, and txRowFailed that storing one may have failed.
	txRow
	txRowFailed
	// txTouched is like txWrote, but also counts the writes that a name marks as incidental.
	txTouched
	// txAside means that a change was not shown to be in the transaction, which was open.
	txAside
	// txRecord means that the transaction has the inbox row of a message.
	txRecord
)

var outbox = concern{
	inherited: loneRow,
	may:       loneRow | txRow | txRowFailed | txTouched | txAside | txRecord,
}

// trackOutbox makes the transitions of an outbox.
func (r rule) trackOutbox(p *paths.Path, ev paths.Event, role role) {
	if ev.Kind == paths.Applied && ev.Tx >= 0 && ev.Effect.Kind == catalog.Write && r.inboxInserts()[ev.Node] {
		p.SetTx(ev.Tx, txRecord)
	}
	switch {
	case role == outboxInsert, role == jobInsert && ev.Tx >= 0:
		trackRow(p, ev)
	case role == stateChange, role == possibleMark:
		trackChange(p, ev)
	case role == auxiliaryWrite && ev.Tx >= 0 && ev.Effect.Auxiliary.Kind == ir.LabelByName:
		p.SetTx(ev.Tx, txTouched)
	case role == commit:
		holdChanges(p, ev)
		p.SuspectAlways(errorIgnored, ev.Tx, txRowFailed)
		if tx := &p.Txs[ev.Tx]; tx.Has(txOutboxed) && !tx.Has(txTouched|txAttempted|txAside) && !p.Has(wrote|committed) {
			p.Move(ev.Tx, txRow, loneRow)
		}
	case ev.Kind == paths.Failed && ev.Tx >= 0 && ev.Effect.Kind == catalog.OutboxWrite:
		p.SetTx(ev.Tx, txRow|txRowFailed)
	case ev.Kind == paths.RolledBack && ev.Effect.Kind == catalog.Rollback:
		holdChanges(p, ev)
		p.SuspectAlways(uncommitted, ev.Tx, txRow)
	}
}

// trackRow suspects the earlier changes that may not be in the transaction of a row.
func trackRow(p *paths.Path, ev paths.Event) {
	if ev.Tx >= 0 {
		p.SetTx(ev.Tx, txRow)
		if ev.Node.ErrIgnored {
			p.SetTx(ev.Tx, txRowFailed)
		}
		if ev.Effect.Broker == summary.JobTableBroker { // see pairJob
			return
		}
		p.Suspect(maybeApart, ev.Tx, txAside, atEarlier)
		suspectEarlierChange(p, &p.Txs[ev.Tx])
		if ev.Place == paths.Inside && p.Txs[ev.Tx].Has(txTouched|txAttempted|txAside|txBypassed) {
			return
		}
	}
	switch open := slices.IndexFunc(p.Txs, func(tx paths.Tx) bool { return tx.Has(txTouched) }); {
	case open >= 0:
		p.Suspect(maybeApart, open, txTouched, atThis)
	case p.Has(committed):
		p.Suspect(maybeApart, noTx, committed, atThis)
	case p.Has(wrote):
		p.Suspect(maybeApart, noTx, wrote, atThis)
	case ev.Place != paths.Inside && !p.OnErrorPath():
		p.Set(loneRow)
	}
}

// suspectEarlierChange suspects a change that has committed without an event, although tx has a write too:
//
//	db.Exec("UPDATE books ..."); tx.Exec("INSERT INTO history ..."); outbox.Add(tx, lent)
//
// That write may be a mere record of the change; see sharesTxWithChange.
func suspectEarlierChange(p *paths.Path, tx *paths.Tx) {
	switch {
	case !tx.Has(txWrote): // see pairInEmptyTx
	case tx.Has(txAttempted):
	case p.Has(outboxed): // the earlier change has an event of its own
	case p.Has(committed):
		p.Suspect(besideRecord, noTx, committed, atThis)
	case p.Has(wrote):
		p.Suspect(besideRecord, noTx, wrote, atThis)
	}
}

// trackChange suspects the earlier rows that may not be in the transaction of a change.
func trackChange(p *paths.Path, ev paths.Event) {
	if ev.Effect.Autocommit || p.Has(relaying) { // no transaction covers another store, or the work of a relay
		return
	}
	p.Suspect(maybeApart, noTx, loneRow, atEarlier)
	if ev.Tx >= 0 {
		p.SetTx(ev.Tx, txTouched)
	}
	if p.OnErrorPath() { // it is meant to outlast the transaction
		return
	}
	for i := range p.Txs {
		if ev.Tx != i || ev.Place != paths.Inside {
			p.Suspect(maybeApart, i, txRow, atThis)
			p.SetTx(i, txAside)
		}
	}
}
