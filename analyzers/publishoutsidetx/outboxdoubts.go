package publishoutsidetx

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
)

// This file holds the reasons to doubt that an outbox makes a site safe. The walk gives such a site one
// of three reason codes:
//
//	outbox-in-tx    the call stores an event as an outbox row, in the transaction of its change
//	outbox-wake-up  the call publishes after such a row was stored, only to speed up its delivery
//	relay           the call publishes the stored rows
//
// Each function that takes an observation is a case of [checker.confirm]. If the case applies, it
// returns a reason that replaces the walk's. Otherwise it returns the zero Reason.

// outboxOnlyByName applies to an insert into a table named outbox that no relay reads.
// It keeps a name alone from making the site safe.
func outboxOnlyByName(o observation) verdict.Reason {
	if o.Reason.Code != verdict.OutboxInTx {
		return verdict.Reason{}
	}
	return o.unconfirmedOutbox(o.Path[len(o.Path)-1])
}

// unconfirmedOutbox returns a reason if a call writes to a table that is an outbox
// only by its name, or by those of its columns.
func (c *checker) unconfirmedOutbox(at ir.Call) verdict.Reason {
	n := at.Node
	for i := range n.Effects {
		e := &n.Effects[i]
		declared := e.Outbox || e.Annotated || c.prog.Summary.DeclaredTable(e).Role == catalog.RoleCDC
		ofLibrary := e.Broker != "" || (n.Entry != nil && n.Entry.Kind == catalog.OutboxWrite)
		if e.Kind != catalog.OutboxWrite || declared || ofLibrary {
			continue
		}
		match := heuristic.OutboxTable.Find(append(e.TableNames(), at.Func.Symbol)...)
		looksLikeOutbox := match.OK() || classify.HasRouterColumns(e.Statement)
		if looksLikeOutbox && !c.prog.Recovery.HasRelay(e) {
			why := verdict.OutboxName.With(cmp.Or(match.Name, e.Table))
			why.Symbol = cmp.Or(e.Table, "TABLE") // a placeholder for the user to fill in
			return why
		}
	}
	return verdict.Reason{}
}

// commitUnseen applies to an outbox row whose function begins the transaction, and does not end it.
func commitUnseen(o observation) verdict.Reason {
	if o.Reason.Code != verdict.OutboxInTx || !slices.ContainsFunc(o.Path, o.txEnds.Missing) {
		return verdict.Reason{}
	}
	return verdict.HandleUnresolved.With("no commit was found")
}

// alwaysRolledBack applies to an outbox row after which its function can only fail:
//
//	if err := reserve(tx); err != nil { outbox.Add(tx, refused); return err }
func alwaysRolledBack(o observation) verdict.Reason {
	if o.Reason.Code != verdict.OutboxInTx || !o.InTx {
		return verdict.Reason{}
	}
	// A generated unit ends its transaction by itself. A rollback in its callback is that of a nested one.
	if slices.ContainsFunc(o.Path, func(at ir.Call) bool { return at.Node.Intercept != nil }) {
		return verdict.Reason{}
	}
	// A callback may have a transaction of its own, which commits whatever its caller returns.
	path := o.Path
	for i, at := range o.Path[1:] {
		if at.Func.Parent != "" || check.HasEffect(catalog.RunInTx)(o.Path[i]) {
			path = o.Path[i+1:]
		}
	}
	const byCaller = true
	if commits, _ := o.prog.Outcomes.Commits(path, outcome.Succeeds, byCaller); commits != outcome.Never {
		return verdict.Reason{}
	}
	return verdict.HandleUnresolved.With("no commit was found after the row is stored")
}

// changeAfterCommit applies to an outbox row if its function needs a further write after the commit:
//
//	assign(tx, job); outbox.Add(tx, moved); tx.Commit(); return release(db, job)
//
// The event may describe that change too.
func changeAfterCommit(o observation) verdict.Reason {
	if o.Reason.Code != verdict.OutboxInTx {
		return verdict.Reason{}
	}
	row := o.Path[0]
	f := o.prog.IR.Outermost(row.Func)
	for n := range f.Calls() {
		commitsEarlier := func(commit *ir.Node) bool {
			return commit != n && o.commitsRow(ir.Call{Func: f, Node: commit}, row) && cfg.GraphOf(f).Before(commit, n)
		}
		at := ir.Call{Func: f, Node: n}
		if o.isNeededChange(at) && f.Any(commitsEarlier) && o.writes.At(at).Code == verdict.UnrelatedWrite {
			return verdict.UnrelatedWrite.With(n.Text).At(n.Pos.Start())
		}
	}
	return verdict.Reason{}
}

// isNeededChange reports whether a call makes a write that its function relies on, with no event of its own.
func (c *checker) isNeededChange(at ir.Call) bool {
	n := at.Node
	reaches := func(kind ir.Kinds) bool { return summary.CallReaches(c.prog.Summary, n, kind) }
	switch {
	case !reaches(ir.Writes):
		return false
	case reaches(ir.WritesOutbox), reaches(ir.Publishes): // it has its own event
		return false
	case cfg.GraphOf(at.Func).OnErrorPath(n): // it answers a failure
		return false
	case c.walker.IgnoresError(at.Func, n): // the function does not need it
		return false
	}
	return n.ErrResult || n.ErrField || n.DataResult // some result, if only a row to scan, can report a failure
}

// commitsRow reports whether call commits the outbox write row, which is in call.Func or a closure of it.
func (c *checker) commitsRow(call, row ir.Call) bool {
	switch {
	case call.Func != row.Func: // the call that runs the closure is taken to commit
		return call.Node.UsesClosure(row.Func.Symbol)
	case call == row && check.HasEffect(catalog.RunInTx)(row): // one call runs the whole transaction
		return true
	}
	return call.Node.Kind == ir.NodeCall && c.commits.At(call) && cfg.GraphOf(call.Func).Precedes(row.Node, call.Node)
}

// wakeUpWithoutOutbox applies to a publish after an outbox row if another caller stores no
// row, or the table is an outbox only by its name.
func wakeUpWithoutOutbox(o observation) verdict.Reason {
	if o.Reason.Code != verdict.OutboxWakeUp {
		return verdict.Reason{}
	}
	return cmp.Or(o.withoutOutbox[o.Node()], o.unconfirmedOutboxes.Before(o.Path))
}

// earlyEvent applies if the stored event is also published before its transaction commits.
func earlyEvent(o observation) verdict.Reason {
	if o.Reason.Code != verdict.OutboxWakeUp || !o.InTx {
		return verdict.Reason{}
	}
	if len(o.Node().Origins) == 0 { // a message without data announces nothing
		return verdict.Reason{}
	}
	return verdict.UnrelatedWrite.With("the transaction of the outbox row can still be rolled back")
}

// secondMessage applies to a publish after an outbox row if it may be another event, which the
// relay would not repeat:
//
//	outbox.Add(tx, OrderPlaced{id}); tx.Commit(); publish(StockReserved{id})
//
// Without this case, the loss of that event would be called safe.
func secondMessage(o observation) verdict.Reason {
	if o.Reason.Code != verdict.OutboxWakeUp {
		return verdict.Reason{}
	}
	return o.doubtWakeUp(o.Path[0])
}

// doubtWakeUp returns a reason unless a publish is given no data, the stored event itself, or
// only what the insert of its row has returned. Sharing values with the row proves nothing.
func (c *checker) doubtWakeUp(publish ir.Call) verdict.Reason {
	sent := publish.Node
	if len(sent.Origins) == 0 {
		return verdict.Reason{}
	}
	storedBy := "the outbox"
	for n := range publish.Func.Calls() {
		if n == sent || !summary.CallReaches(c.prog.Summary, n, ir.WritesOutbox) {
			continue
		}
		onlyStoresRow := !summary.CallReaches(c.prog.Summary, n, ir.Writes) // otherwise it may return an entity
		sendsResult := slices.Equal(sent.DirectOrigins, []ir.Origin{{Kind: ir.OriginCall, Index: n.ID}})
		sendsRow := onlyStoresRow && sendsResult
		if sendsRow || passSameEvent(n, sent) {
			return verdict.Reason{}
		}
		storedBy = n.Text
	}
	return verdict.UnrelatedWrite.With("the message may not be the one that " + storedBy + " stores")
}

// passSameEvent reports whether the calls store and publish are given the same event, and publish no other data:
//
//	outbox.Add(tx, event); tx.Commit(); publish(event)
func passSameEvent(store, publish *ir.Node) bool {
	isStoredEvent := func(v *ir.Value) bool {
		hasSameType := func(stored *ir.Value) bool { return stored.Type == v.Type }
		return heuristic.EventType.Matches(v.Type) && slices.ContainsFunc(store.Args, hasSameType)
	}
	isOther := func(o ir.Origin) bool { return !slices.Contains(store.DirectOrigins, o) }
	return slices.ContainsFunc(publish.Args, isStoredEvent) && !slices.ContainsFunc(publish.DirectOrigins, isOther)
}

// relayThatWrites applies to an apparent relay that writes without having read any rows, or
// inserts one before it publishes.
func relayThatWrites(o observation) verdict.Reason {
	if o.Reason.Code != verdict.Relay {
		return verdict.Reason{}
	}
	var doubt verdict.Reason
	if !o.reads.Before(o.Path).IsValid() {
		doubt = o.writes.Before(o.Path)
	}
	return cmp.Or(doubt, o.inserts.Earlier(o.Path))
}

// unknownRelay applies to an apparent relay that is none of those which outboxrelay judges:
//
//	SELECT ... FROM lockers WHERE id = $1 FOR UPDATE SKIP LOCKED; UPDATE lockers ...; tx.Commit(); publish(e)
//
// The walk goes by the read alone, which does not show that anything sends the message again.
func unknownRelay(o observation) verdict.Reason {
	if o.Reason.Code != verdict.Relay {
		return verdict.Reason{}
	}
	isSame := func(send recovery.Query) bool {
		return slices.Contains(send.Path, o.Path[0]) || slices.Contains(o.Path, send.Path[0])
	}
	for _, r := range o.prog.Recovery.Relays() {
		for _, send := range slices.Concat(r.Sends(), r.Deliveries()) {
			marksLater := func(mark recovery.Statement) bool { return recovery.Precedes(send, mark.Query) }
			switch {
			case !isSame(send):
			case r.Table.IsOutbox: // brokenRelay has judged it
				return verdict.Reason{}
			case o.InTx, slices.ContainsFunc(r.Marks(), marksLater): // the row is not finished before it is sent
				return verdict.Reason{}
			}
		}
	}
	return verdict.RelayUnresolved.With("no relay was found that selects a row, sends it here and then marks it")
}

// readsRows returns a reason if a call yields rows that a relay could publish.
func readsRows(at ir.Call) verdict.Reason {
	yieldsRows := func(e *ir.Effect) bool {
		hasReturning := e.Statement != nil && e.Statement.Returning
		return e.Kind == catalog.Read || hasReturning
	}
	if at.Node.HasEffect(yieldsRows) {
		return verdict.Relay.Reason()
	}
	return verdict.Reason{}
}

// insertsRow returns a reason if a call inserts a row. A relay does not insert rows
// before it publishes.
func insertsRow(at ir.Call) verdict.Reason {
	inserts := func(e *ir.Effect) bool { return e.Kind == catalog.Write && e.Op == catalog.Insert && !e.IsAuxiliary() }
	if at.Node.HasEffect(inserts) {
		return verdict.UnrelatedWrite.With(at.Node.Text)
	}
	return verdict.Reason{}
}
