package publishoutsidetx

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/lower"
	"github.com/deliverylint/deliverylint/internal/paths"
	"github.com/deliverylint/deliverylint/internal/sqltext"
	"github.com/deliverylint/deliverylint/internal/store"
	"github.com/deliverylint/deliverylint/internal/summary"
	"github.com/deliverylint/deliverylint/internal/verdict"
)

// Name is the rule's name.
const Name = "publishoutsidetx"

// The stories.
const (
	afterCommit = "after-commit"
	dualWrite   = "dual-write"
	insideTx    = "inside-tx"
	beforeWrite = "before-write"
	outsideTx   = "outbox-outside-tx"
)

// What is remembered of a path.
const (
	// wrote: a write outside any transaction has succeeded.
	wrote paths.Bits = 1 << iota
	// committed: a transaction with a write in it has committed.
	committed
	// published: a message is on the broker and nothing was written before it.
	published
	// outboxed: an event row was stored, so a later publish is only a wake-up.
	outboxed
	// relaying: rows of an outbox were read or claimed.
	relaying
	// read: state was read from the database.
	read
	// inserted: a write was an insert that a second delivery would repeat.
	inserted
	// surely: the handle of such a write is known for the pool.
	surely
	// unsent: a publish failed. unsaved: a write failed after a publish.
	unsent
	unsaved
	// acked: the delivery was acked.
	acked
	// hidden: the delivery was acked all the same.
	hidden
	// outside: an outside call was made (mail, HTTP).
	outside
	// claimed: a row that is due was claimed, so a write after the publish marks it.
	claimed
	// announced: a write was followed by a publish.
	announced
	// retorted: a write that failed was answered with a message.
	retorted
)

// What is remembered of an open transaction.
const (
	txWrote paths.Bits = 1 << (20 + iota)
	txPublished
	txOutboxed
	// txLocked: rows were locked before anything else was done.
	txLocked
	// txBeside: while it was open, a write went through the pool.
	txBeside
	// txTried: a write in it has failed, and the failure was passed over, or marks rows that
	// were locked: what is stored beside it tells of that.
	txTried
)

// rule is the state machine that pairs writes with publishes.
type rule struct{ isSite func(paths.Frame) bool }

// Apply runs one effect.
func (rule) Apply(p *paths.Path, ev paths.Event) {
	switch ev.Effect.Kind {
	case catalog.Write:
		write(p, ev)
	case catalog.OutboxWrite:
		outboxWrite(p, ev)
	case catalog.Publish:
		publish(p)
	case catalog.Read:
		load(p, ev)
	case catalog.Receive:
		receive(p, ev)
	case catalog.SideEffect:
		p.Set(outside)
	case catalog.Ack:
		if p.Local&(unsent|unsaved) != 0 {
			p.Set(hidden)
		}
		p.Set(acked)
	}
}

// receive begins a new delivery. Where an ack passes all that was read before,
// reading on after a failure drops it.
func receive(p *paths.Path, ev paths.Event) {
	dropped := ev.Effect.Broker == "kafka" && (p.Local|p.EarlierIterations())&(unsent|unsaved) != 0
	p.Reset()
	if dropped {
		p.Set(hidden)
	}
}

func load(p *paths.Path, ev paths.Event) {
	p.Set(read)
	if ev.Effect.SkipLocked || ev.Effect.Statement != nil && lower.TargetsOutbox(ev.Effect) {
		p.Set(relaying)
	}
	if ev.Tx >= 0 && ev.Effect.Lock && !p.Txs[ev.Tx].Has(txWrote) {
		p.SetTx(ev.Tx, txLocked)
	}
}

func write(p *paths.Path, ev paths.Event) {
	if ev.Effect.IsAuxiliary() {
		p.Note(store.AuxiliaryReason(ev.Effect))
		return
	}
	if ev.Effect.Op == lower.OutboxMark {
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
	mark := marks(p, ev)
	switch {
	case ev.Tx >= 0 && mark && p.Txs[ev.Tx].Has(txLocked):
		p.SetTx(ev.Tx, txTried)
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
		p.Set(surely)
		for i := range p.Txs {
			p.SetTx(i, txBeside)
		}
	default:
		p.Note(verdict.CallerTransaction.Reason())
		return
	}
	if ev.Effect.Op == catalog.Insert && !ev.Effect.Conditional && !replaces(ev) {
		p.Set(inserted)
	}
	if mark && p.Has(published) {
		p.Note(verdict.Relay.Reason())
	}
	if p.Has(published) && !p.Has(relaying|claimed) && !mark {
		p.Pair(beforeWrite, -1, published, true)
	}
}

// replaces: the rows that an insert could meet are deleted before it.
func replaces(ev paths.Event) bool {
	return ev.Effect.Table != "" && slices.ContainsFunc(ev.Func.Nodes[:ev.Node.ID], func(n *ir.Node) bool {
		return n != nil && n.HasEffect(func(e *ir.Effect) bool {
			return e.Kind == catalog.Write && e.Op == catalog.Delete && e.Table == ev.Effect.Table
		})
	})
}

// marks reports whether a write records that a message was published: by its
// name, or by setting a constant after a check of what was read.
func marks(p *paths.Path, ev paths.Event) bool {
	return ev.Effect.SetsConstants && p.Has(read) || heuristic.MarkPublishedFunc.Matches(ev.Func.Name) && !carries(ev.Effect)
}

// carries reports whether an update sets a column that is no mark to a value it
// was given: then it changes state.
func carries(e *ir.Effect) bool {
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

// outboxWrite: a row that a relay reads. A job's row is one for its worker, and says nothing
// of a message that goes to a broker beside it.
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
		if !p.Txs[ev.Tx].Has(txWrote) && !p.Txs[ev.Tx].Has(txTried) {
			p.Pair(outsideTx, ev.Tx, txBeside, true)
			p.Pair(outsideTx, -1, committed, false)
			if !p.Has(committed) && !p.Txs[ev.Tx].Has(txBeside) { // else the change beside it is told of
				p.Pair(outsideTx, -1, surely, false)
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
			p.Pair(outsideTx, -1, surely, false)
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
		if p.Local&unsaved != 0 {
			p.Set(retorted)
		}
	case p.Has(wrote | committed):
		p.Set(announced)
	case !found && len(p.Txs) == 0:
		p.Set(published)
	}
}

// Failed remembers what went wrong, for handlers that hide it.
func (rule) Failed(p *paths.Path, ev paths.Event) {
	switch {
	case (ev.Effect.Kind == catalog.Publish || ev.Effect.Broker == summary.JobTableBroker) && p.Has(wrote|committed):
		p.Set(unsent)
	case ev.Effect.Kind == catalog.Write && p.Has(published):
		p.Set(unsaved)
	case ev.Effect.Kind == catalog.Write && ev.Tx >= 0:
		p.SetTx(ev.Tx, txTried)
	}
}

// Explained: what follows an outside call tells of that call, not of a write
// that a caller did before.
func (rule) Explained(category string, local paths.Bits) bool {
	return (category == dualWrite || category == afterCommit) && local&outside != 0 && local&(wrote|committed) == 0
}

// Commit makes the writes of a transaction durable.
func (rule) Commit(p *paths.Path, tx int) {
	t := &p.Txs[tx]
	if t.Has(txOutboxed) {
		p.Set(outboxed)
	}
	if t.Has(txWrote) {
		p.Set(committed)
	}
}

// changes are the bits that record a change of state.
const changes = wrote | committed | inserted | surely | txWrote

// Keeps hides the writes of f from its callers if f has published its own event
// for them, or if they are incidental.
func (rule) Keeps(f *ir.Func, local paths.Bits, always bool) paths.Bits {
	if local&announced != 0 && local&(wrote|committed) != 0 || incidentalWriter(f, always).OK() {
		return changes
	}
	return 0
}

// incidentalWriter finds a name that suggests that a caller's event does not describe
// the writes of f. Examples are a getter that sometimes creates a default row, a rate
// limiter, and a dispatcher whose listeners write. always reports whether f writes on
// every successful path.
func incidentalWriter(f *ir.Func, always bool) heuristic.Match {
	if m := heuristic.DispatchFunc.Find(f.Name); m.OK() && slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool { return callsListeners(f, n) }) {
		return m
	}
	if f.Parent != "" {
		return heuristic.Match{}
	}
	if always {
		return heuristic.DecisionFunc.Find(f.Name)
	}
	return cmp.Or(heuristic.DecisionFunc.Find(f.Name), heuristic.QueryFunc.Find(f.Name))
}

// callsListeners reports whether n, in a loop, passes a parameter of f to a listener.
func callsListeners(f *ir.Func, n *ir.Node) bool {
	isParam := func(o ir.Origin) bool { return o.Kind == 'a' && (!f.Method || o.Index > 0) }
	switch {
	case n == nil || n.Kind > ir.NodeDefer || !n.InLoop || !slices.ContainsFunc(n.DirectOrigins, isParam):
		return false
	case n.Dynamic != nil && n.Static == "":
		return true
	case n.Iface != "":
		return heuristic.ListenerMethod.Matches(n.Method)
	}
	return n.Static != "" && slices.ContainsFunc(n.Args, func(v *ir.Value) bool { return v != nil && heuristic.ListenerType.Matches(v.Type) })
}

// Answered records that a message on an error path reports a failed write.
func (rule) Answered(local paths.Bits) paths.Bits {
	if local&unsaved != 0 {
		return retorted
	}
	return 0
}

// Names describes the bits in a trace.
func (rule) Names() map[paths.Bits]string {
	return map[paths.Bits]string{
		wrote:       "a write outside any transaction",
		committed:   "a committed transaction with a write in it",
		published:   "a publish with no write before it",
		outboxed:    "a stored outbox row",
		relaying:    "outbox rows read or claimed",
		outside:     "an outside call",
		claimed:     "a claimed row",
		surely:      "a write through the pool",
		unsent:      "a publish that failed",
		unsaved:     "a write that failed",
		acked:       "an ack",
		hidden:      "an ack all the same",
		txWrote:     "a write",
		txPublished: "a publish",
		txOutboxed:  "an outbox row",
		txLocked:    "locked rows",
		txBeside:    "a write beside it, through the pool",
		read:        "a read",
		inserted:    "an insert that a second try would repeat",
		announced:   "a publish after a write",
		retorted:    "a failed write answered with a message",
	}
}
