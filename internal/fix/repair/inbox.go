package repair

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/category"
	"github.com/deliverylint/deliverylint/internal/know/finding"
)

// deduplicate plans the repair of missinginbox.
func (p *planner) deduplicate() {
	callers, write := p.split(p.f.Pos)
	all := slices.Concat(callers, write)
	switch {
	case p.f.Remedy != "":
		p.step(p.f.Pos, sentence(p.f.Remedy), "")
	case p.f.Retried:
		p.stepf(all[0].Pos, "Generate the key of the row once, before the loop that retries %s, and pass it to every attempt.", all[0].Callee)
		p.passDown(all, "the key")
		p.ignoreConflict(write.last())
	case p.f.Category == category.UnstableKey:
		p.gist = "derive the key from the ID of the message"
		p.chooseID(all)
		p.stepf(write.last().Pos, "Derive the key that %s stores from that ID instead of generating it, for example as a name-based UUID. If a message stores several rows, include what tells them apart.", write.last().Callee)
		p.ignoreConflict(write.last())
	default:
		p.claimAround(all, claimLevel(all, len(callers)))
	}
}

// ignoreConflict adds the step that makes an insert succeed for a key that it has stored before.
func (p *planner) ignoreConflict(insert call) {
	how := "treat the store's duplicate-key error as success"
	if driverOf(insert) != nil {
		how = "skip an existing key with " + p.dialect().ignoreConflict + ". If the code needs a value that the insert returns, read the existing row"
	}
	p.stepf(insert.Pos, "Make sure that the key is unique in the table, and let %s %s.", insert.Callee, how)
}

// claimLevel returns the index of the call that a claim must guard, at most site. A claim must
// run once for each message and handler, so it cannot be below a loop or in a shared function.
func claimLevel(c chain, site int) int {
	for i := site; i > 0; i-- {
		if c[i].isCall() && c[i].site.RunsOnce(nil) == nil {
			return i
		}
	}
	return 0
}

// claimAround adds the steps that claim the message in one transaction with the effect of a
// chain, in the function of the call at level.
func (p *planner) claimAround(c chain, level int) {
	p.gist = "record the ID of the message in an inbox, in the transaction of its writes"
	at := c[level]
	d := driverOf(c.last())
	if d == nil {
		p.chooseID(c)
		p.claimInOtherStore(c.last())
		return
	}
	p.chooseID(c[:level+1])
	inbox := p.chooseInbox(d, at)
	const duplicate = " For a duplicate, skip the writes and leave by the path of a success, so that the message is acknowledged. Claim nothing if the function is called without a message."
	switch tx := openTx(at); {
	case slices.ContainsFunc(c[level:], inUnit):
		p.stepf(at.Pos, "The write runs in a transaction that a context carries. Call inbox.Do with the ID around %s, or around the Begin of that transaction if this function has it, and pass on the context of the callback. "+
			"The transaction then joins that of the claim. Do returns nil for a duplicate, which must be acknowledged.", at.Callee)
		return
	case tx != nil:
		p.stepf(at.Pos, "As the first statement of the transaction %s, claim the ID %s, under a consumer name that only this handler uses.%s", tx.Name(), inbox, duplicate)
	default:
		first := p.firstWrite(at)
		p.begin(d, first, "If the loop is over the parts of one message, begin before it and commit after it. If it receives messages, move its body into a function first.")
		p.stepf(first.Pos, "As its first statement, claim the ID %s, under a consumer name that only this handler uses.%s", inbox, duplicate)
		p.runInTx(c[level:])
		if others := p.otherWrites(first, at); len(others) > 0 {
			p.stepf(others[0].Pos, "Run %s in that transaction too, since a duplicate skips that code.", list(others))
		}
		p.stepf(at.Pos, "Commit after the last of these writes, before any response or acknowledgement. Have the message redelivered if the commit fails.")
		p.keepOutsideCallees(c[level:])
	}
	p.repeatLaterEffects(c[level:])
}

func inUnit(at call) bool { return slices.ContainsFunc(at.variables(), isUnit) }

// firstWrite returns the earliest write that can share a transaction with at: no call to
// another service and no publish lies between them.
func (p *planner) firstWrite(at call) call {
	for _, c := range p.callsBeside(at, func(c call) bool { return runsBefore(c, at) && writesRows(c) && !leavesDatabase(c) }) {
		if len(p.callsBetween(c, at, leavesDatabase)) == 0 {
			return c
		}
	}
	return at
}

// otherWrites returns the writes from first on, other than at, that can share a transaction with it.
func (p *planner) otherWrites(first, at call) []call {
	return p.callsBeside(at, func(c call) bool {
		switch {
		case !writesRows(c), leavesDatabase(c), precedes(c, first):
			return false
		case precedes(c, at):
			return runsBefore(c, at)
		}
		return runsBefore(at, c) && !followsFailure(c, at) && len(p.callsBetween(at, c, leavesDatabase)) == 0
	})
}

func leavesDatabase(c call) bool { return c.has(fix.Publishes) || callsOut(c) }

// repeatLaterEffects adds the steps for the effects beside a claimed write that its transaction
// cannot cover. A claim that also skipped the later ones would lose those that failed.
func (p *planner) repeatLaterEffects(write chain) {
	for i, at := range write {
		if i > 0 && at.isInside(write[i-1]) {
			continue
		}
		if before := p.callsBeside(at, func(c call) bool { return runsBefore(c, at) && c.has(fix.CallsOut) }); len(before) > 0 {
			p.stepf(before[0].Pos, "Keep %s before the transaction. A duplicate repeats such a call, so send the ID as its idempotency key.", list(before))
		}
		later := p.callsBeside(at, func(c call) bool {
			return runsBefore(at, c) && !followsFailure(c, at) && (c.has(fix.CallsOut|fix.Publishes) || updatesCache(c))
		})
		if len(later) > 0 {
			p.stepf(later[0].Pos, "Keep %s after the commit, and run that code for a duplicate too, since the first delivery may have failed there. "+
				"If it needs a value that the write returns, store the ID of the message in that row and read the value back. A write that must follow it needs a claim of its own, under another consumer name.", list(later))
		}
	}
}

// chooseInbox returns the words that say how to claim an ID. If the module has no inbox, it
// adds the step that creates one.
func (p *planner) chooseInbox(d *driver, at call) string {
	switch {
	case at.site != nil && len(at.site.Inbox) > 0:
		once := at.site.Inbox[0]
		return "with " + once.Pkg().Name() + "." + once.Name()
	case d.scaffold != "":
		p.scaffold(finding.Inbox, p.scaffoldCommand("inbox", d)+" -dir internal/inbox")
		return "with inbox.Once"
	}
	p.stepf(nowhere, "Add a table inbox whose primary key is the consumer and the message ID, unless another plan has done so. Delete a row only when its message can no longer be redelivered.")
	return "by inserting it into the inbox with " + p.dialect().ignoreConflict + ", which changes no row for a duplicate"
}

// claimInOtherStore plans a claim in a store for which there is no driver.
func (p *planner) claimInOtherStore(leaf call) {
	switch {
	case isMongo(leaf) && leaf.Op == catalog.Insert:
		p.stepf(leaf.Pos, "Derive the _id of each document that %s inserts from that ID, and treat a duplicate-key error as success.", leaf.Callee)
	case isMongo(leaf):
		// A filter on recorded IDs would not do: an upsert that matches nothing inserts a second document.
		p.stepf(leaf.Pos, "In one Session.WithTransaction, which needs a replica set, first insert a document into an inbox collection, with the consumer and that ID as its _id. "+
			"Then run %s with the context of the callback, and leave its filter as it is. If the insert fails with a duplicate key, return that error from the callback and acknowledge the message.", leaf.Callee)
	case isDynamo(leaf):
		p.stepf(leaf.Pos, "Send %s in one TransactWriteItems request with a Put of that ID into an inbox table, on the condition that the item does not exist. If that condition fails, acknowledge the message as a duplicate.", leaf.Callee)
	default:
		p.stepf(leaf.Pos, "Record that ID atomically with %s, in one transaction or script of that store, and skip the write if it is recorded already. If the effect is in another service, send the ID as its idempotency key.", leaf.Callee)
	}
}

// makeCheckAtomic plans the repair of checkthenact.
func (p *planner) makeCheckAtomic() {
	check := p.f.Check
	if check == nil {
		p.gist = "claim the message with an insert on a unique key, and skip it if no row is inserted"
		p.stepf(p.flow(0), "Give the key of %s a unique index, make it skip an existing key with %s, and read the number of rows that it changed. Run it in the transaction of the effect.", p.chainAt(p.flow(0))[0].Callee, p.dialect().ignoreConflict)
		p.stepf(p.flow(-1), "If that number is 0, the message is a duplicate: acknowledge it without calling %s.", p.chainAt(p.flow(-1))[0].Callee)
		return
	}
	callers, effect := p.split(check.Effect)
	all := slices.Concat(callers, effect)
	switch d := driverOf(effect.last()); {
	case !check.StoredEffect:
		p.gist = "give the effect an idempotency key that comes from the message"
		p.chooseID(all)
		p.stepf(effect.last().Pos, "No transaction can cover %s. Send that ID as its idempotency key, so that the receiver ignores a repeat. If it takes no such key, a crash can still repeat the call.", effect.last().Callee)
		p.stepf(p.f.Pos, "Record the message only after %s has succeeded.", effect[0].Callee)
	case check.Record == finding.CacheEntry || d == nil:
		p.claimAround(all, claimLevel(all, len(callers)))
		p.stepf(p.f.Pos, "Keep the existing check until the messages that it has recorded can no longer be redelivered. Until then, record a message there only after the commit.")
	default:
		p.claimByRecord(d, effect)
	}
}

// claimByRecord plans a repair in which the code's own record becomes the claim, so that the
// message needs no ID.
func (p *planner) claimByRecord(d *driver, effect chain) {
	p.gist = "write the record first, in the transaction of the effect, and go on only if that changed a row"
	at := effect[0]
	if tx := openTx(at); tx != nil && !isUnit(tx) {
		p.stepf(at.Pos, "Use the transaction %s, in which the effect runs.", tx.Name())
	} else {
		p.begin(d, at, "Begin it before the loop if that is over the parts of one message.")
		p.runInTx(effect)
	}
	p.stepf(at.Pos, "Make the write that records the message the first statement of that transaction, and make it conditional. An UPDATE repeats in its WHERE clause what the check (%s) tests. An INSERT needs a unique key, and %s.",
		place(p.f.Pos), p.dialect().ignoreConflict)
	p.stepf(at.Pos, "If that statement changes no row, the message is a duplicate: roll back, skip the effect, and acknowledge the message. Otherwise commit both together. The existing check may stay as a shortcut.")
	if p.f.Check.Record != finding.Row {
		p.stepf(p.f.Pos, "If a call to another service lies between the check and the effect, keep it before the transaction and give it an idempotency key. "+
			"If a status marks the row as in progress during that call, keep that update separate, make it conditional too, and let the status expire.")
	}
	p.repeatLaterEffects(effect)
}
