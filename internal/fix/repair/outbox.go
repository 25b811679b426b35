package repair

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/know/category"
)

// storeInOutbox plans the repair of publishoutsidetx. The message moves to the transaction of
// the write, rather than the transaction stretching to the publish, so that the code between
// the two still runs after the commit.
func (p *planner) storeInOutbox() {
	if p.f.Category == category.OutboxUncommitted || p.f.Category == category.OutboxErrorIgnored {
		p.gist = "commit the transaction if, and only if, the row was stored"
		p.stepf(p.f.Pos, "Roll back if %s fails, and commit otherwise.", p.f.Callee)
		return
	}
	p.gist = "store the message in an outbox, in the transaction of the write"
	publish, write := p.chainAt(p.f.Pos), p.chainAt(p.flow(0))
	if samePlace(p.flow(0), p.f.Pos) {
		write = p.chainAt(p.flow(1))
	}
	site, s := publish[0], scopeOf(write)
	if p.f.Category == category.OutboxOutsideTx {
		p.enter(s, "the row that "+site.Callee+" stores")
		p.stepf(site.Pos, "Run %s in that transaction, before its commit, and roll back if it fails.%s", site.Callee, p.passDown(publish, "the transaction"))
		return
	}
	if later := callsAfter([]call{site}, writesRows); p.f.Category != category.InsideTx && mayDoOtherWork(site) && len(later) > 0 {
		p.storeWithLaterWrite(write, publish, later)
		return
	}
	if writesRows(site) {
		p.stepf(site.Pos, "Look into %s, which also writes. If its message announces that work, or depends on its outcome, it must not be stored with %s: add the comment of step 1, and skip the other steps.", site.Callee, p.list(write[:1]))
	}
	if site.keepsResult() {
		p.stepf(site.Pos, "The code uses the result of %s, but a stored message has none. If that is a reply, step 1 applies. If it is an ID, generate one before the write, use it instead, and store it with the message.", site.Callee)
	}
	box := p.chooseOutbox(write.last(), publish)
	switch obstacle := p.whyNotAtWrite(write[0], site); {
	case p.f.Category == category.InsideTx:
		p.stepf(site.Pos, "Store the message here, in the open transaction of %s, instead of sending it. %s If that fails, roll back and fail as for a failed write.", p.list(write[:1]), box.store)
		if !inTx(site) {
			p.stepf(site.Pos, "This function does not begin that transaction. Where its caller has none open, run the write and that statement in %s.", transactionOf(write.last()))
		}
	case obstacle != "":
		p.finishLater(s, site, box, obstacle)
		p.removePublish(site)
	default:
		p.storeWithWrite(s, site, box)
		p.removePublish(site)
	}
	isSibling := func(c call) bool {
		return c.has(fix.Publishes) && !writesRows(c) && runsBefore(write[0], c) && !encloses(failureBranch(write[0]), c) && !encloses(failureBranch(site), c)
	}
	p.stepAbout(callsBeside(site, isSibling), "Treat %s likewise where it announces the same change, under its own condition and in today's order. A report of a failure stays as it is.")
	box.deliver()
}

// storeWithWrite adds the steps that store the message in the transaction of a write.
func (p *planner) storeWithWrite(s scope, site call, box outbox) {
	first := s.calls[0]
	isRival := func(c call) bool {
		return writesRows(c) && runsBefore(c, site) && !overlaps(c, first) && (!runsBefore(c, first) || first.isConditional(site))
	}
	p.stepAbout(callsBeside(site, isRival), "The message can also follow %s. Store it once on each path, with the last write that it announces or that its consumers need. Where that is one of these, apply the next steps to it instead.")
	p.enter(s, "the message")
	p.stepf(s.at().Pos, "As the last thing before that commit, store the message that %s sends, under the same conditions and as many times. A test that the broker is connected moves to the relay if it only skips the message; one that selects another way to do the work stays, and is evaluated once. %s If that fails, roll back and fail as for a failed write.%s",
		p.list([]call{site}), box.store, p.passDown(s.calls, "a callback that does this, given the transaction and the results of the write,"))
	if lines := exits(first, site.Pos.Line-1); len(lines) > 0 {
		p.stepf(first.Pos, "Today the function can leave between the write and the message, at line %s. If the write has failed or the message would be wrong on such a path, make that test before storing, and store nothing. Otherwise the message goes out there too, since the change stands.", enumerate(lines))
	}
	isLookup := func(c call) bool { return c.has(fix.ReadsStore) && c.yieldsData() && !writesRows(c) }
	p.stepAbout(callsBetween(first, site, isLookup),
		"If the message needs a result of %s, read it before the transaction, or in it if it depends on the write. A failed read must not undo the write unless it does so today.")
	p.stepAbout(callsBetween(first, site, func(c call) bool { return outlastsRollback(c) && !c.has(fix.Publishes) && !isLookup(c) }),
		"Leave %s in place, outside the transaction, but only log its failure if the caller would take an error to mean that nothing happened. The message can now arrive first; a consumer that relies on that call must fail and retry until it has taken effect.")
	if first.isConditional(site) || !s.exists && !leavesOnFailure(first) {
		p.stepf(site.Pos, "If a path sends the message today although the write was skipped or has failed, store it here on that path, in a transaction of its own.")
	}
}

// mayDoOtherWork reports whether a call that publishes must stay where it is: it writes, or is
// a callback, which may change the data that its caller goes on to store.
func mayDoOtherWork(c call) bool {
	return writesRows(c) || c.isCall() && c.callee() == nil && !isLiteral(c.site.Call.Fun)
}

// storeWithLaterWrite adds the steps for a publish in a call that stays, and that further writes follow.
func (p *planner) storeWithLaterWrite(write, publish chain, later []call) {
	site, send := publish[0], publish[len(publish)-1:]
	box := p.chooseOutbox(write.last(), send)
	p.stepf(site.Pos, "Leave %s and the handling of its error in place, since it may do more than publish. Instead of calling %s, let it add what it would send to a list that this function owns. Start with an empty list in each attempt.%s",
		site.Callee, p.list(send), p.passDown(publish, "the list"))
	p.stepf(later[0].Pos, "Of %s, take the write that stores the change which each message announces. Store the message in the transaction of that write; if it has none, wrap that write and no other code in one. %s If that fails, roll back and fail as for a failed write.",
		p.list(slices.Concat(write[:1], later)), box.store)
	p.stepf(write[0].Pos, "If that write comes before the message is built, build the message first, from the same values.")
	box.deliver()
}

// whyNotAtWrite returns a clause that says why the message is not yet known when the write
// commits, or "".
func (p *planner) whyNotAtWrite(write, site call) string {
	if write.site != nil && !encloses(write.site.Innermost(), site) && write.site.Innermost() != write.site.Function() {
		return "it follows a loop in which each write commits on its own"
	}
	decides := func(c call) bool {
		check := errorCheckOf(c)
		return c.has(fix.CallsOut) && (c.yieldsData() || leavesOnFailure(c) || check != nil && encloses(check, site))
	}
	if calls := callsBetween(write, site, decides); len(calls) > 0 {
		return "it depends on the outcome of " + p.list(calls) + ", which must stay outside any transaction"
	}
	return ""
}

// finishLater adds the steps for a message that cannot be stored with its write.
func (p *planner) finishLater(s scope, site call, box outbox, obstacle string) {
	p.stepf(site.Pos, "The message cannot be stored with the write, because %s. Add a table unfinished_work, with an ID, a payload and the time of creation, for changes whose message is still due.", obstacle)
	p.enter(s, "a row of unfinished_work")
	p.stepf(s.at().Pos, "In that transaction, insert or update one such row for this run, with the values that the rest of the function needs.%s", p.passDown(s.calls, "a callback that does this"))
	p.stepf(site.Pos, "Here, in a second transaction, delete that row and store the message. %s Also delete the row on each path that ends with nothing to announce.", box.store)
	p.stepf(nowhere, "Start a periodic job from main for the rows that are older than any run can be. It finds out what had happened, by reading the database or asking the other service, and finishes in the same way.")
}

// removePublish adds the steps that remove the direct publish.
func (p *planner) removePublish(site call) {
	text := "Remove this call of " + site.Callee + ", whose message is now stored."
	if mayDoOtherWork(site) {
		text = "The message of " + site.Callee + " is now stored, so remove the publish inside it, and go on there as if it had succeeded. Its other work stays here: the other steps apply only to that publish."
	}
	if failureBranch(site) != nil && !mayDoOtherWork(site) {
		text += " Remove the branch for its failure too. If that releases something outside the database, do so when the write fails."
	}
	p.step(site.Pos, text+" Messages that other code still sends directly can overtake this one; store those too if their order matters.", "")
	p.stepAbout(callsAfter([]call{site}, writesRows), "Look at %s. If it runs only when the publish has failed, as a fallback does, it moves to the relay, for a message that it gives up. "+
		"If it records that the message was sent, it moves to the relay, after the send. Otherwise it stays.")
}
