package publishoutsidetx

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/category"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
)

// Name is the rule's name.
const Name = "publishoutsidetx"

// The categories.
const (
	afterCommit = category.AfterCommit
	dualWrite   = category.DualWrite
	insideTx    = category.InsideTx
	beforeWrite = category.BeforeWrite
	outsideTx   = category.OutboxOutsideTx
)

// The bits of a path.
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
	// relaying means that outbox rows were read or claimed.
	relaying
	// read means that the database was read.
	read
	// inserted means that a write was an insert that a redelivery would repeat.
	inserted
	// wroteViaPool is like wrote, but the handle is known to be a pool.
	wroteViaPool
	// publishFailed means that a publish failed after a write, and writeFailed the
	// reverse.
	publishFailed
	writeFailed
	// acked means that the message was acknowledged.
	acked
	// ackedAfterFailure means that it was acknowledged despite such a failure.
	ackedAfterFailure
	// republished means that a copy of the delivery was sent to a retry or dead-letter
	// queue since the last failure, and republishFailed that sending one failed.
	republished
	republishFailed
	// calledExternal means that an external service was called.
	calledExternal
	// claimed means that a due row was claimed, so a write after the publish only marks
	// it.
	claimed
	// announced means that a publish followed a write.
	announced
	// failureReported means that a message was published about a failed write.
	failureReported
	// triedInsert means that a row was inserted unless it existed, and the result is used.
	triedInsert
	// publishedAside means that a message was published in an open transaction or on an
	// error path.
	publishedAside

	sent = published | announced | publishedAside
)

// The bits of an open transaction.
const (
	txWrote paths.Bits = 1 << (20 + iota)
	txPublished
	txOutboxed
	// txLocked means that rows were locked before the first write.
	txLocked
	// txBypassed means that a write went through the pool while the transaction was
	// open.
	txBypassed
	// txAttempted means that a write failed or marked locked rows; an event may report
	// that.
	txAttempted
	// txMarked means that locked rows were set to constants.
	txMarked
)

// rule is the state machine that pairs writes with publishes.
type rule struct {
	isSite     func(paths.Frame) bool
	forwarders *recovery.Forwarders
}

// Options implements [paths.Rule].
func (r rule) Options() paths.Options {
	return paths.Options{
		NotInherited:  ^(wrote | committed | published | outboxed | relaying | read | wroteViaPool | claimed),
		May:           read | inserted | triedInsert | wroteViaPool | publishFailed | writeFailed | republishFailed | acked | ackedAfterFailure | txBypassed | txPublished,
		Must:          calledExternal | publishedAside | failureReported | republished | txLocked | txAttempted,
		Durable:       wrote | committed | outboxed,
		LatestWitness: changes, // an event describes the write just before it
		ClearOnRetry:  publishFailed | writeFailed,
		HookTx:        txWrote,
		Private:       r.privateBits,
		ErrorReport:   published | txPublished | announced, // a failure message announces no write
		ErrorReported: r.errorReported,
		Absorb:        r.followsExternalCall,
		IsSite:        r.isSite,
		AtCaller:      true,
		Names:         r.bitNames(),
	}
}

// Handle implements [paths.Rule].
func (r rule) Handle(p *paths.Path, ev paths.Event) {
	switch ev.Kind {
	case paths.Applied:
		r.onApplied(p, ev)
	case paths.Failed:
		r.onFailed(p, ev)
	case paths.Committed:
		r.onCommit(p, ev.Tx)
	}
}

// onApplied handles an effect that succeeded.
func (r rule) onApplied(p *paths.Path, ev paths.Event) {
	if ev.Effect.Kind == catalog.Write && (ev.Tx >= 0 || len(p.Txs) > 0 || p.Has(wrote|committed)) {
		ev.Effect = r.forwarders.AsOutboxWrite(ev.Effect) // on its own, the row is the change
	}
	switch ev.Effect.Kind {
	case catalog.Write:
		write(p, ev)
	case catalog.OutboxWrite:
		outboxWrite(p, ev)
	case catalog.Publish:
		publish(p)
		if ev.Effect.Republishes && !ev.Node.ErrIgnored && (p.Local|p.EarlierIterations())&republishFailed == 0 {
			p.Set(republished)
		}
	case catalog.Read:
		load(p, ev)
	case catalog.Receive:
		receive(p, ev)
	case catalog.SideEffect:
		if !ev.Effect.ByName {
			p.Set(calledExternal)
		}
	case catalog.Ack:
		if ev.Node.Mode().Covers == catalog.CoversMarked {
			return
		}
		if p.Has(republished) {
			p.ClearLocal(publishFailed | writeFailed)
		} else if p.Local&(publishFailed|writeFailed) != 0 {
			p.Set(ackedAfterFailure)
		}
		p.Set(acked)
	}
}

// receive starts a new delivery. Kafka offsets are cumulative, so reading on after
// a failure drops the failed message.
func receive(p *paths.Path, ev paths.Event) {
	dropped := ev.Effect.Broker == "kafka" && (p.Local|p.EarlierIterations())&(publishFailed|writeFailed) != 0
	p.Reset()
	if dropped {
		p.Set(ackedAfterFailure)
	}
}

func load(p *paths.Path, ev paths.Event) {
	p.Set(read)
	if ev.Effect.SkipLocked || (ev.Effect.Statement != nil && classify.TargetsOutbox(ev.Effect)) {
		p.Set(relaying)
	}
	if ev.Tx >= 0 && ev.Effect.Lock && !p.Txs[ev.Tx].Has(txWrote) {
		p.SetTx(ev.Tx, txLocked)
	}
}

func write(p *paths.Path, ev paths.Event) {
	if testsInsert(ev.Node, ev.Effect) {
		p.Set(triedInsert)
	}
	if ev.Effect.IsAuxiliary() {
		p.Note(store.AuxiliaryReason(ev.Effect))
		return
	}
	if ev.Effect.Op == classify.OutboxMark {
		p.Note(verdict.Relay.Reason())
		p.Set(relaying)
		p.Clear(published)
		return
	}
	if ev.Effect.SkipLocked && ev.Effect.Op == catalog.Update && ev.Tx == paths.InPool {
		p.Note(verdict.Relay.Reason())
		p.Set(claimed)
		return
	}
	mark := marksPublished(p, ev)
	switch {
	case ev.Tx >= 0 && mark && p.Txs[ev.Tx].Has(txLocked):
		p.SetTx(ev.Tx, txAttempted)
		p.SetTx(ev.Tx, txMarked)
		p.Note(verdict.Relay.Reason())
		return
	case ev.Tx >= 0:
		if !mark {
			p.Pair(insideTx, ev.Tx, txPublished, true)
		}
		p.SetTx(ev.Tx, txWrote)
		p.MarkRecovered()
	case ev.Tx == paths.InPool:
		p.MarkRecovered()
		if ev.Effect.Atomic {
			p.Set(committed)
			break
		}
		p.Set(wrote)
		if !ev.Certain {
			break
		}
		p.Set(wroteViaPool)
		for i := range p.Txs {
			p.SetTx(i, txBypassed)
		}
	default:
		p.Note(verdict.CallerTransaction.Reason())
		return
	}
	if ev.Effect.Op == catalog.Insert && !ev.Effect.Conditional && !followsDelete(ev) {
		p.Set(inserted)
	}
	if mark && p.Has(published) {
		p.Note(verdict.Relay.Reason())
	}
	if p.Has(published) && !p.Has(relaying|claimed) && !mark {
		p.Pair(beforeWrite, -1, published, true)
	}
}

// followsDelete reports whether the function deletes from the table before the
// insert of ev.
func followsDelete(ev paths.Event) bool {
	return ev.Effect.Table != "" && slices.ContainsFunc(ev.Func.Nodes[:ev.Node.ID], func(n *ir.Node) bool {
		return n != nil && n.HasEffect(func(e *ir.Effect) bool {
			return e.Kind == catalog.Write && e.Op == catalog.Delete && e.Table == ev.Effect.Table
		})
	})
}

// marksPublished reports whether a write records that a message was published: it
// sets constants after a read, or its function is named for it.
func marksPublished(p *paths.Path, ev paths.Event) bool {
	return (ev.Effect.SetsConstants && p.Has(read)) || (heuristic.MarkPublishedFunc.Matches(ev.Func.Name) && !setsData(ev.Effect))
}

// setsData reports whether an update assigns a parameter to a column other than a
// delivery status.
func setsData(e *ir.Effect) bool {
	if e.Statement == nil {
		return false
	}
	for _, c := range e.Statement.Set {
		if c.From == sqltext.FromParam && !heuristic.MarkPublishedColumn.Matches(c.Name) {
			return true
		}
	}
	return false
}

// outboxWrite handles the insert of an event or job. A job does not cover a later
// publish.
func outboxWrite(p *paths.Path, ev paths.Event) {
	switch {
	case ev.Tx >= 0:
		p.Observe(verdict.OutboxInTx.Reason())
	case ev.Tx == paths.InPool && ev.Certain:
		p.Observe(verdict.NoPriorWrite.Reason())
	default:
		p.Observe(verdict.CallerTransaction.Reason())
	}
	if ev.Effect.Broker == summary.JobTableBroker {
		enqueue(p, ev)
		return
	}
	job := ev.Effect.Broker != ""
	if ev.Tx >= 0 {
		if !job {
			p.SetTx(ev.Tx, txOutboxed)
		}
		if !p.Txs[ev.Tx].Has(txWrote) && !p.Txs[ev.Tx].Has(txAttempted) {
			p.Pair(outsideTx, ev.Tx, txBypassed, true)
			p.Pair(outsideTx, -1, committed, false)
			if !p.Has(committed) && !p.Txs[ev.Tx].Has(txBypassed) { // otherwise the bypassing write is reported
				p.Pair(outsideTx, -1, wroteViaPool, false)
			}
		}
	} else if ev.Tx == paths.InPool && ev.Certain {
		for i := range p.Txs {
			if p.Txs[i].Has(txWrote) {
				p.Pair(outsideTx, i, txWrote, false)
			}
		}
		p.Pair(outsideTx, -1, committed, false)
		if !p.Has(committed) {
			p.Pair(outsideTx, -1, wroteViaPool, false)
		}
	}
	if !job {
		p.Set(outboxed)
	}
}

func publish(p *paths.Path) {
	switch {
	case p.Has(outboxed):
		p.Observe(verdict.OutboxWakeUp.Reason())
		return
	case p.Has(relaying):
		p.Observe(verdict.Relay.Reason())
		return
	case p.Has(claimed):
		p.Observe(verdict.Relay.Reason())
	default:
		p.Observe(verdict.NoPriorWrite.Reason()) // unless a candidate covers the site
	}
	found := false
	for i := range p.Txs {
		t := &p.Txs[i]
		switch {
		case t.Has(txOutboxed):
			p.Observe(verdict.OutboxWakeUp.Reason())
		case t.Has(txWrote):
			p.Pair(insideTx, i, txWrote, false)
			found = true
		case !t.Has(txLocked) && !p.OnErrorPath(): // else a relay, which marks the rows it locked
			p.SetTx(i, txPublished)
		}
	}
	switch {
	case p.Has(committed):
		p.Pair(afterCommit, -1, committed, false)
	case p.Has(wrote) && !found:
		p.Pair(dualWrite, -1, wrote, false)
	}
	switch {
	case p.OnErrorPath(): // it answers the failure
		if p.Local&writeFailed != 0 {
			p.Set(failureReported)
		}
	case p.Has(wrote | committed):
		p.Set(announced)
	case !found && len(p.Txs) == 0:
		p.Set(published)
	}
	if p.Local&sent == 0 {
		p.Set(publishedAside)
	}
}

// onFailed records a failure, to detect handlers that hide it.
func (rule) onFailed(p *paths.Path, ev paths.Event) {
	if ir.KindOf(ev.Effect)&(ir.Writes|ir.Publishes) != 0 {
		p.ClearLocal(republished)
	}
	if ev.Effect.Republishes {
		p.Set(republishFailed) // a later copy is part of a fan-out, not a retry
	}
	switch {
	case (ev.Effect.Kind == catalog.Publish || ev.Effect.Broker == summary.JobTableBroker) && p.Has(wrote|committed):
		p.Set(publishFailed)
	case ev.Effect.Kind == catalog.Write && p.Has(published):
		p.Set(writeFailed)
	case ev.Effect.Kind == catalog.Write && ev.Tx >= 0:
		p.SetTx(ev.Tx, txAttempted)
	}
}

// followsExternalCall reports whether a publish describes an external call in its
// own function rather than a caller's write.
func (rule) followsExternalCall(category string, local paths.Bits) bool {
	return (category == dualWrite || category == afterCommit) && local&calledExternal != 0 && local&(wrote|committed) == 0
}

// onCommit makes the writes of a transaction durable.
func (rule) onCommit(p *paths.Path, tx int) {
	t := &p.Txs[tx]
	if t.Has(txOutboxed) {
		p.Set(outboxed)
	}
	// A relay publishes before it commits its marks. Without such a publish, a change
	// of locked rows is an ordinary write.
	if t.Has(txWrote) || (t.Has(txMarked) && (p.Local|p.EarlierIterations())&sent == 0) {
		p.Set(committed)
	}
}

// changes are the bits that record a change of state.
const changes = wrote | committed | inserted | wroteViaPool | txWrote

// privateBits hides the writes of f from its callers, whose events do not describe them.
// always reports whether f writes on every successful path.
func (rule) privateBits(f *ir.Func, local paths.Bits, always bool) paths.Bits {
	switch {
	case local&announced != 0 && local&(wrote|committed) != 0: // f has published its own event
		return changes
	case !always && queryName(f).OK(): // a getter that sometimes creates a default row
		return changes
	case isDispatcher(f):
		return changes
	}
	return 0
}

// queryName finds a name that suggests that f is a query, whose writes are incidental.
func queryName(f *ir.Func) heuristic.Match {
	if f.Parent != "" {
		return heuristic.Match{}
	}
	return heuristic.QueryFunc.Find(f.Name)
}

// isDispatcher reports whether f passes a parameter to each element of a list of
// listeners and has no effect of its own. Their writes react to an event.
func isDispatcher(f *ir.Func) bool {
	if !f.Method || f.Any(func(n *ir.Node) bool { return len(n.Effects) > 0 }) {
		return false
	}
	isEvent := func(o ir.Origin) bool { return o.Kind == ir.OriginParam && o.Index > 0 } // not the receiver
	for n := range f.Calls() {
		if n.InLoop && !n.DataResult && callsListener(n) && slices.ContainsFunc(n.DirectOrigins, isEvent) {
			return true
		}
	}
	return false
}

// callsListener reports whether n calls an element of a list that is stored in a field.
func callsListener(n *ir.Node) bool {
	if n.Static != "" {
		return false
	}
	for v := cmp.Or(n.Dynamic, n.Arg(catalog.ReceiverArg)); v != nil && v.Kind == ir.ValueField; v = v.Of[0] {
		if v.Name == "[]" {
			return v.Of[0].Kind == ir.ValueField
		}
	}
	return false
}

// errorReported records that a message on an error path reports a failed write.
func (rule) errorReported(local paths.Bits) paths.Bits {
	if local&writeFailed != 0 {
		return failureReported
	}
	return 0
}

// bitNames describes the bits in a trace.
func (rule) bitNames() map[paths.Bits]string {
	return map[paths.Bits]string{
		wrote:             "a write outside any transaction",
		committed:         "a committed transaction with a write in it",
		published:         "a publish with no write before it",
		outboxed:          "a stored outbox row",
		relaying:          "outbox rows read or claimed",
		calledExternal:    "an external call",
		claimed:           "a claimed row",
		wroteViaPool:      "a write through the pool",
		publishFailed:     "a publish that failed",
		writeFailed:       "a write that failed",
		acked:             "an ack",
		republished:       "a republished delivery",
		republishFailed:   "a failed attempt to republish",
		ackedAfterFailure: "an ack after a failure",
		txWrote:           "a write",
		txPublished:       "a publish",
		txOutboxed:        "an outbox row",
		txLocked:          "locked rows",
		txMarked:          "a change of locked rows",
		txBypassed:        "a bypassing write through the pool",
		read:              "a read",
		inserted:          "an insert that a redelivery would repeat",
		announced:         "a publish after a write",
		triedInsert:       "an insert that skips duplicates",
		publishedAside:    "a publish in a transaction or after an error",
		failureReported:   "a message about a failed write",
	}
}

// enqueue handles an insert into a job table. Outside the transaction of the
// change, it is treated as a publish.
func enqueue(p *paths.Path, ev paths.Event) {
	switch {
	case ev.Tx != paths.InPool && ev.Tx < 0:
		return
	case ev.Tx >= 0 && p.Txs[ev.Tx].Has(txWrote|txAttempted):
		return
	}
	if i := slices.IndexFunc(p.Txs, func(t paths.Tx) bool { return t.Has(txWrote) }); i >= 0 {
		p.Pair(insideTx, i, txWrote, false)
		return
	}
	switch {
	case p.Has(committed):
		p.Pair(afterCommit, -1, committed, false)
	case p.Has(wrote):
		p.Pair(dualWrite, -1, wrote, false)
	}
}

// isJob reports whether the site of s inserts into a job table.
func isJob(s *paths.Candidate) bool {
	e := s.Site().Effect
	return e != nil && e.Broker == summary.JobTableBroker
}
