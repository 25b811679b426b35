package publishoutsidetx

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file holds the part of the state machine that pairs a change of state with a
// message that is not atomic with it. Each effect sets a bit on its path or transaction, and a
// later effect that meets the bit yields a candidate:
//
//	db.Exec(update); publish(e)              // wrote: dualWrite
//	tx.Exec(update); tx.Commit(); publish(e) // committed: afterCommit
//	tx.Exec(update); publish(e); tx.Commit() // txWrote: insideTx
//	publish(e); db.Exec(update)              // published: beforeWrite
//	db.Exec(update); outbox.Add(db, e)       // wroteViaPool: outsideTx

// The bits of the pairing. Those with the prefix tx belong to an open transaction.
const (
	// wrote means that a write outside any transaction has succeeded.
	wrote paths.Bits = 1 << iota
	// committed means that a transaction with a write has committed.
	committed
	// published means that a message was published before any write.
	published
	// outboxed means that an outbox row was stored, so a later publish is only a
	// wake-up.
	outboxed
	// wroteViaPool is like wrote, but the handle is known to be a pool.
	wroteViaPool
	// calledExternal means that an external service was called.
	calledExternal
	// announced means that a publish followed a write.
	announced
	// publishedAside means that a message was published in an open transaction or on an
	// error path.
	publishedAside

	txWrote
	txPublished
	txOutboxed
	// txBypassed means that a write went through the pool while the transaction was
	// open.
	txBypassed
	// txAttempted means that a write failed or marked locked rows; an event may report
	// that.
	txAttempted

	endOfPairing

	// sent means that something was published.
	sent = published | announced | publishedAside
)

var pairing = concern{
	inherited: wrote | committed | published | outboxed | wroteViaPool,
	may:       wroteViaPool | txBypassed | txPublished,
	must:      calledExternal | publishedAside | txAttempted,
	names: map[paths.Bits]string{
		wrote:          "a write outside any transaction",
		committed:      "a committed transaction with a write in it",
		published:      "a publish with no write before it",
		outboxed:       "a stored outbox row",
		wroteViaPool:   "a write through the pool",
		calledExternal: "an external call",
		announced:      "a publish after a write",
		publishedAside: "a publish in a transaction or after an error",
		txWrote:        "a write",
		txPublished:    "a publish",
		txOutboxed:     "an outbox row",
		txBypassed:     "a bypassing write through the pool",
	},
}

// Arguments of [paths.Path.Pair].
const (
	noTx      = -1    // the bit belongs to the path
	atThis    = false // the finding points at the current event
	atEarlier = true  // it points at the event that set the bit
)

// trackPairs makes the transitions of the pairing.
func trackPairs(p *paths.Path, ev paths.Event, role role) {
	switch role {
	case stateChange:
		pairWrite(p, ev)
	case possibleMark: // a relay publishes before it marks, so that order is no mistake
		recordWrite(p, ev)
	case lockedRowMark:
		p.SetTx(ev.Tx, txAttempted)
	case auxiliaryWrite:
		p.Note(store.AuxiliaryReason(ev.Effect))
	case callerWrite:
		p.Note(verdict.CallerTransaction.Reason())
	case failedWrite:
		if !p.Has(published) && ev.Tx >= 0 {
			p.SetTx(ev.Tx, txAttempted)
		}
	case outboxInsert:
		observeOutboxWrite(p, ev)
		pairOutboxWrite(p, ev)
	case jobInsert:
		observeOutboxWrite(p, ev)
		pairJob(p, ev)
	case directPublish:
		pairPublish(p)
		recordPublish(p)
	case wakeUp:
		p.Observe(verdict.OutboxWakeUp.Reason())
		suspectSecondEvent(p)
	case externalCall:
		p.Set(calledExternal)
	case commit:
		recordCommit(p, &p.Txs[ev.Tx])
	}
}

// pairWrite records a write and pairs it with an earlier publish.
func pairWrite(p *paths.Path, ev paths.Event) {
	if ev.Tx >= 0 {
		p.Pair(insideTx, ev.Tx, txPublished, atEarlier)
	}
	recordWrite(p, ev)
	if p.Has(published) && !p.Has(relaying|claimed) {
		p.Pair(beforeWrite, noTx, published, atEarlier)
	}
}

func recordWrite(p *paths.Path, ev paths.Event) {
	p.MarkRecovered()
	switch {
	case ev.Tx >= 0:
		p.SetTx(ev.Tx, txWrote)
	case ev.Effect.Atomic: // the call is a transaction of its own
		p.Set(committed)
	case ev.Place == paths.Undecided: // the handle may belong to a caller's transaction
		p.Set(wrote)
	default:
		p.Set(wrote)
		p.Set(wroteViaPool)
		for i := range p.Txs {
			p.SetTx(i, txBypassed)
		}
	}
}

// recordCommit makes the writes of a transaction durable.
func recordCommit(p *paths.Path, tx *paths.Tx) {
	if tx.Has(txOutboxed) {
		p.Set(outboxed)
	}
	if tx.Has(txWrote) || marksWithoutPublish(p, tx) {
		p.Set(committed)
	}
}

// observeOutboxWrite gives the reason that holds unless a candidate covers the insert.
func observeOutboxWrite(p *paths.Path, ev paths.Event) {
	switch {
	case ev.Place == paths.Inside, hasOtherChange(ev.Node, ev.Effect):
		p.Observe(verdict.OutboxInTx.Reason())
	case ev.Place == paths.Undecided && slices.ContainsFunc(p.Txs, func(tx paths.Tx) bool { return !tx.Outer }):
		p.Observe(verdict.HandleUnresolved.With(ev.Node.Text))
	case ev.Place == paths.Outside:
		p.Observe(verdict.NoPriorWrite.Reason())
	default:
		p.Observe(verdict.CallerTransaction.Reason())
	}
}

// hasOtherChange reports whether the statement n, which has the effect e, also changes another table.
// One statement is atomic:
//
//	WITH paid AS (UPDATE invoices ... RETURNING id) INSERT INTO outbox SELECT ... FROM paid
func hasOtherChange(n *ir.Node, e *ir.Effect) bool {
	return n.HasEffect(func(other *ir.Effect) bool {
		return other.Kind == catalog.Write && other.Statement != nil && !other.SeemsToShareTable(e) && !other.IsAuxiliary()
	})
}

// pairOutboxWrite pairs the insert of an event, or of a library's job, with a change
// outside its transaction.
func pairOutboxWrite(p *paths.Path, ev paths.Event) {
	isEvent := ev.Effect.Broker == "" // a job does not cover a later publish
	switch {
	case ev.Tx >= 0:
		if isEvent {
			p.SetTx(ev.Tx, txOutboxed)
		}
		pairInEmptyTx(p, ev.Tx)
	case ev.Place == paths.Outside:
		for i := range p.Txs {
			if p.Txs[i].Has(txWrote) {
				p.Pair(outsideTx, i, txWrote, atThis)
			}
		}
		p.Pair(outsideTx, noTx, committed, atThis)
		if !p.Has(committed) {
			p.Pair(outsideTx, noTx, wroteViaPool, atThis)
		}
	}
	if isEvent {
		p.Set(outboxed)
	}
}

// pairInEmptyTx pairs an outbox row with an earlier change if its transaction has none.
func pairInEmptyTx(p *paths.Path, tx int) {
	if p.Txs[tx].Has(txWrote | txAttempted) {
		return
	}
	p.Pair(outsideTx, tx, txBypassed, atEarlier)
	p.Pair(outsideTx, noTx, committed, atThis)
	if !p.Has(committed) && !p.Txs[tx].Has(txBypassed) { // otherwise the bypassing write is reported
		p.Pair(outsideTx, noTx, wroteViaPool, atThis)
	}
}

// pairJob handles an insert into a job table. Outside the transaction of the change, it
// is treated as a publish.
func pairJob(p *paths.Path, ev paths.Event) {
	switch open := slices.IndexFunc(p.Txs, hasWrite); {
	case ev.Tx == paths.InParam: // only a caller knows the transaction
	case ev.Tx >= 0 && p.Txs[ev.Tx].Has(txWrote|txAttempted): // atomic with the change
	case open >= 0:
		p.Pair(insideTx, open, txWrote, atThis)
	case p.Has(committed):
		p.Pair(afterCommit, noTx, committed, atThis)
	case p.Has(wrote):
		p.Pair(dualWrite, noTx, wrote, atThis)
	}
}

func hasWrite(tx paths.Tx) bool { return tx.Has(txWrote) }

// pairPublish pairs a publish with the earlier changes, open or durable.
func pairPublish(p *paths.Path) {
	if p.Has(claimed) {
		p.Observe(verdict.Relay.Reason())
	} else {
		p.Observe(verdict.NoPriorWrite.Reason()) // unless a candidate covers the site
	}
	inTx := false
	for i := range p.Txs {
		switch tx := &p.Txs[i]; {
		case tx.Has(txOutboxed):
			p.Observe(verdict.OutboxWakeUp.Reason())
		case tx.Has(txWrote):
			p.Pair(insideTx, i, txWrote, atThis)
			inTx = true
		case tx.Has(txLocked): // a relay, which goes on to mark the rows that it locked
		case !p.OnErrorPath():
			p.SetTx(i, txPublished)
		}
	}
	switch {
	case p.Has(committed):
		p.Pair(afterCommit, noTx, committed, atThis)
	case p.Has(wrote) && !inTx: // otherwise the publish is already reported, with its transaction
		p.Pair(dualWrite, noTx, wrote, atThis)
	}
}

// recordPublish sets one of the bits in sent.
func recordPublish(p *paths.Path) {
	switch {
	case p.OnErrorPath(): // it answers the failure
	case p.Has(wrote | committed):
		p.Set(announced)
	case len(p.Txs) == 0:
		p.Set(published)
	}
	if p.Local&sent == 0 {
		p.Set(publishedAside)
	}
}

// followsExternalCall reports whether a publish describes an external call in its
// own function rather than a caller's write.
func followsExternalCall(category string, local paths.Bits) bool {
	return (category == dualWrite || category == afterCommit) && local&calledExternal != 0 && local&(wrote|committed) == 0
}
