package publishoutsidetx

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file gives each event of the walk one role, on which the parts of the state machine switch.
// The role can depend on the path so far. A publish is a directPublish after a plain write, but
// only a wakeUp here:
//
//	outbox.Add(tx, e); tx.Commit(); publish(e)

// A role is what an event means to the state machine.
type role uint8

const (
	irrelevant role = iota

	stateChange    // a write that a message may describe
	possibleMark   // a change of state that may only record that a message was sent
	lockedRowMark  // such a write to rows that its transaction has locked
	outboxMark     // an update or delete of outbox rows
	rowClaim       // an update that claims a due row for this worker
	auxiliaryWrite // a write to a log, counter or similar table
	callerWrite    // a write whose transaction only a caller knows

	outboxInsert // the insert of an event, or of a library's job in a given transaction
	jobInsert    // an insert into the module's own job table

	directPublish  // a publish that no stored row stands behind
	wakeUp         // a publish after an outbox row was stored
	relayedPublish // a publish of outbox rows

	dataRead     // a read
	commit       // the commit of a transaction
	externalCall // a call of another service
	receipt      // the start of a delivery
	ack          // its acknowledgement

	failedWrite
	otherFailure
)

// roleOf returns the role of ev on the path so far.
func (r rule) roleOf(p *paths.Path, ev paths.Event) role {
	switch ev.Kind {
	case paths.Applied:
		return r.roleOfEffect(p, ev)
	case paths.Committed:
		return commit
	case paths.Failed:
		if ev.Effect.Kind == catalog.Write {
			return failedWrite
		}
		return otherFailure
	}
	return irrelevant
}

func (r rule) roleOfEffect(p *paths.Path, ev paths.Event) role {
	switch e := ev.Effect; e.Kind {
	case catalog.Write:
		return r.roleOfWrite(p, ev)
	case catalog.OutboxWrite:
		if e.Broker == summary.JobTableBroker {
			return jobInsert
		}
		return outboxInsert
	case catalog.Publish:
		return roleOfPublish(p)
	case catalog.Read:
		return dataRead
	case catalog.Receive:
		return receipt
	case catalog.SideEffect:
		if !e.ByName {
			return externalCall
		}
	case catalog.Ack:
		if ev.Node.Mode().Covers != catalog.CoversMarked { // that commits only what other calls have marked
			return ack
		}
	}
	return irrelevant
}

func (r rule) roleOfWrite(p *paths.Path, ev paths.Event) role {
	switch e := ev.Effect; {
	case e.IsAuxiliary() && !opensWithState(p, ev):
		return auxiliaryWrite
	case e.Op == classify.OutboxMark:
		return outboxMark
	case e.SkipLocked && e.Op == catalog.Update && ev.Tx == paths.InPool:
		return rowClaim
	case ev.Tx == paths.InParam:
		return callerWrite
	case !marksPublished(p, ev):
		return stateChange
	case ev.Tx >= 0 && p.Txs[ev.Tx].Has(txLocked) && !r.changesRequestedRow(ev):
		return lockedRowMark
	}
	return possibleMark
}

// opensWithState reports whether a transaction is begun to store a status, in a table that is only named
// like a log. There is no earlier change of which that row could be a mere record.
func opensWithState(p *paths.Path, ev paths.Event) bool {
	if ev.Tx < 0 || p.Txs[ev.Tx].Outer || p.Txs[ev.Tx].Has(txWrote|txAttempted|txLocked) || p.Has(wrote|committed|relaying|published) {
		return false
	}
	columns, _ := ev.Effect.Columns()
	return isNamedLikeLog(ev.Effect) && ev.Effect.Op == catalog.Insert && slices.ContainsFunc(columns, heuristic.StateColumn.Matches)
}

// isNamedLikeLog reports whether only a name makes the write e auxiliary, and not that of an inbox.
func isNamedLikeLog(e *ir.Effect) bool {
	return e.Kind == catalog.Write && e.Auxiliary.Kind == ir.LabelByName && !slices.ContainsFunc(e.TableNames(), heuristic.InboxTable.Matches)
}

func roleOfPublish(p *paths.Path) role {
	switch {
	case p.Has(outboxed):
		return wakeUp
	case p.Has(relaying):
		return relayedPublish
	}
	return directPublish
}
