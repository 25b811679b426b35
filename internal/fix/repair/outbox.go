package repair

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/txregion"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/category"
	"github.com/deliverylint/deliverylint/internal/know/finding"
)

// storeInOutbox plans the repair of publishoutsidetx: the transaction of the change stores
// the message, and a relay sends it.
func (p *planner) storeInOutbox() {
	p.gist = "store the message in an outbox, in the transaction of the write"
	publish, write := p.chainAt(p.f.Pos), p.chainAt(p.flow(0))
	if samePlace(p.flow(0), p.f.Pos) {
		write = p.chainAt(p.flow(1))
	}
	d := driverOf(write.last())
	if d == nil {
		p.storeInOtherStore(write, publish[0])
		return
	}
	p.shareTransaction(d, write, publish[0], p.chooseOutbox(d, publish))
}

// chooseOutbox adds the step that creates an outbox, if the module needs one. It returns a
// function that adds the steps which store the message there.
func (p *planner) chooseOutbox(d *driver, publish chain) (store func()) {
	if p.f.Category == category.OutboxOutsideTx {
		return func() { p.runInTx(publish) }
	}
	if isIntercepted(publish) {
		return func() { p.publishWithTx(publish) }
	}
	if p.f.WireCommand != "" {
		p.scaffold(finding.Outbox, p.f.WireCommand)
		return func() { p.publishWithTx(publish) }
	}
	// A relay cannot call a function value, such as a callback, so the call inside it is replaced.
	level := max(slices.IndexFunc(publish, func(c call) bool { return c.callee() != nil }), 0)
	replace := p.chooseTable(d, publish[level])
	return func() {
		p.passDown(publish[:level+1], "the transaction")
		replace()
	}
}

// chooseTable is like chooseOutbox for a publish that a row must replace.
func (p *planner) chooseTable(d *driver, site call) (store func()) {
	if name, relay, ok := p.relayedOutbox(); ok {
		return func() {
			p.storeInstead(site, "with "+name+", the module's outbox. If that cannot take the transaction, add a variant that does.")
			p.stepf(relay, "Check that the relay of that outbox sends the new rows as %s did: with the same client, destination, key, headers and encoding.", site.Callee)
		}
	}
	if site.isCall() && txregion.WiredOutbox(site.site.File) != nil {
		// The relay of a wired outbox sends only through the clients that it has wrapped.
		return func() { p.storeInTable(site, "deferred_messages") }
	}
	if d.scaffold == "" {
		return func() { p.storeInTable(site, "outbox") }
	}
	p.scaffold(finding.Outbox, p.scaffoldCommand("outbox", d)+" -broker custom -dir internal/outbox")
	return func() {
		p.storeInstead(site, "with outbox.Enqueue.")
		p.stepf(nowhere, "Create one relay in main with outbox.NewRelay, on the pool of the transaction%s, and run it in a goroutine. Its publisher decodes each row and calls %s.%s",
			poolNote(d), site.Callee, confirmNote(site))
	}
}

// poolNote says how to get the *sql.DB that a generated relay takes from a driver's pool.
func poolNote(d *driver) string {
	switch d.scaffold {
	case "gorm":
		return " (the *sql.DB that gorm's DB method returns)"
	case "sqlx", "bun":
		return " (the *sql.DB that it embeds)"
	}
	return ""
}

// confirmNote returns the sentence about what a relay needs from the publish.
func confirmNote(publish call) string {
	if publish.isCall() && !endsInError(publish.results()) {
		return " That returns no error: make it wait for the broker and return one, or a failed message is lost."
	}
	return " That must wait for the broker, and its error must leave the row pending."
}

// isIntercepted reports whether a wired outbox wraps a call of the chain.
func isIntercepted(publish chain) bool {
	return slices.ContainsFunc(publish, func(c call) bool { return c.isCall() && c.site.Describe(c.site.Call).Outbox != "" })
}

// publishWithTx adds the step that makes a wired outbox store the message.
func (p *planner) publishWithTx(publish chain) {
	p.stepf(publish[0].Pos, "Call %s before the commit, not in a goroutine, and return its error. The outbox stores the message instead of sending it if its wrapper (%s) "+
		"gets the context that outbox.WithTx returns for the transaction. Pass that context down to there.", publish[0].Callee, publish.last().place())
	p.keepConnectsOutside(publish)
}

// storeInstead adds the step that replaces the publish by a row. how ends its first sentence.
func (p *planner) storeInstead(site call, how string) {
	p.stepf(site.Pos, "Instead of calling %s, store the message in the transaction, %s Store its destination and the plain values that it is built from, but no client or context, and return the error.", site.Callee, how)
}

// storeInTable adds the steps for an outbox that cannot be generated.
func (p *planner) storeInTable(site call, table string) {
	p.storeInstead(site, "as a row of a new table "+table+" with an increasing ID, a destination, a payload and the time at which it was sent.")
	p.stepf(nowhere, "Start a relay from main that polls the unsent rows in the order of their IDs, and calls %s for each.%s %s", site.Callee, confirmNote(site), p.dialect().shareRows)
}

// relayedOutbox returns a function of the module that writes a table which a relay drains,
// and the place of the relay's publish. A name alone does not make a table an outbox.
func (p *planner) relayedOutbox() (name string, relay token.Position, ok bool) {
	pkg := p.anyPackage()
	if pkg == nil {
		return "", nowhere, false
	}
	for _, w := range pkg.Outbox().Writers {
		fn := pkg.Func(w)
		if fn == nil || len(w.Relays) == 0 && !w.Declared || isWiredPackage(fn.Pkg()) {
			continue
		}
		if len(w.Relays) > 0 && len(w.Relays[0].Calls) > 0 {
			relay = w.Relays[0].Calls[0].Pos
		}
		return fn.Pkg().Name() + "." + fn.Name(), relay, true
	}
	return "", nowhere, false
}

// isWiredPackage reports whether pkg is an outbox that intercepts client calls.
func isWiredPackage(pkg *types.Package) bool {
	begin, _ := pkg.Scope().Lookup("Begin").(*types.Func)
	return ssax.BeginsUnit(begin)
}

// shareTransaction adds the steps that put a write and a publish into one transaction. store
// adds the steps for the publish.
func (p *planner) shareTransaction(d *driver, write chain, site call, store func()) {
	first, leaf := write[0], write.last()
	if deciding := p.decidingCall(first, site); deciding != nil && p.f.Category != category.InsideTx {
		p.recordOutcome(d, first, *deciding, site, store)
		return
	}
	switch tx := openTx(site); {
	case tx != nil && leaf.Kind == catalog.Commit && precedes(first, site):
		p.stepf(first.Pos, "Move the code that builds and sends the message, up to %s, above %s, and keep its conditions. It then runs in the transaction %s.", site.place(), first.Callee, tx.Name())
	case tx != nil && p.f.Category != category.DualWrite:
		p.stepf(first.Pos, "Use the transaction %s for both %s and the message.", tx.Name(), first.Callee)
	case p.f.Category == category.InsideTx:
		p.stepf(first.Pos, "Use the transaction in which %s runs. If %s does not have it, make the code that begins it pass it there.", first.Callee, site.in())
	case p.f.Category == category.AfterCommit && takesLiteral(first):
		p.stepf(first.Pos, "Move the code that builds and sends the message, up to %s, to the successful end of the callback of %s. It then runs in that transaction.", site.place(), first.Callee)
	default:
		p.newTransaction(d, write, site, store)
		return
	}
	store()
	p.keepOutside(first, site)
}

func takesLiteral(c call) bool {
	return c.isCall() && slices.ContainsFunc(c.site.Call.Args, func(arg ast.Expr) bool { _, ok := arg.(*ast.FuncLit); return ok })
}

// newTransaction adds the steps that begin a transaction around a write and a publish. It
// does not cover earlier writes, which the code may need to survive a later failure.
func (p *planner) newTransaction(d *driver, write chain, site call, store func()) {
	first, last := write[0], site
	if precedes(site, first) {
		first, last = site, write[0]
	}
	p.begin(d, first, eachIteration)
	if earlier := p.callsBeside(first, func(c call) bool { return runsBefore(c, first) && writesRows(c) }); len(earlier) > 0 {
		p.stepf(earlier[0].Pos, "Leave %s before the transaction, to commit as before. Include a write only if it belongs to the same change and no other service is called after it.", list(earlier))
	}
	p.runInTx(write)
	store()
	isOtherMessage := func(c call) bool {
		return c.has(fix.Publishes) && !writesRows(c) && runsBefore(first, c) && !followsFailure(c, first)
	}
	if others := p.callsBeside(site, isOtherMessage); len(others) > 0 {
		p.stepf(others[0].Pos, "Store the message of %s in the same way, or send it after the commit. It must not go out while the transaction is open.", list(others))
	}
	p.stepf(last.Pos, "Commit on every path that keeps the write today, also on one that skips this call. "+
		"Do so before any response or acknowledgement, and handle a failed commit like a failed write.")
	p.keepOutside(first, last)
	p.keepOutsideCallees(write)
}

// keepOutside adds a step for each call between two others that must not run in their transaction.
func (p *planner) keepOutside(first, last call) {
	for _, c := range p.callsBetween(first, last, func(c call) bool { return updatesCache(c) || c.has(fix.CallsOut) }) {
		p.stepf(c.Pos, "Keep %s outside the transaction, which cannot undo it: call it after the commit.", c.Callee)
	}
	for _, c := range p.callsBetween(first, last, func(c call) bool { return callsOut(c) && !c.has(fix.CallsOut) }) {
		p.stepf(c.Pos, "Check what %s does. If it changes anything but this database, call it after the commit.", c.Callee)
	}
}

// decidingCall returns a call to another service between a write and a publish on whose
// outcome the publish depends, or nil. It can neither be in their transaction nor follow it.
func (p *planner) decidingCall(write, publish call) *call {
	calls := p.callsBetween(write, publish, func(c call) bool {
		// An unknown call that only builds the message is no reason to give up the shared transaction.
		return callsOut(c) && dependsOn(publish, c) && (c.has(fix.CallsOut) || reportsFailureOf(publish, c))
	})
	if len(calls) == 0 {
		return nil
	}
	return &calls[len(calls)-1]
}

// reportsFailureOf reports whether the publish is in the error check of c.
func reportsFailureOf(publish, c call) bool {
	check := errorCheckOf(c)
	return check != nil && fix.Encloses(check, publish.site.Around[0])
}

// recordOutcome plans the repair of a message that announces the outcome of a call to another service.
func (p *planner) recordOutcome(d *driver, write, deciding, site call, store func()) {
	p.stepf(write.Pos, "Let %s commit on its own, as before, and keep %s (%s) outside any transaction: a rollback would not undo it, and would remove the record of it.", write.Callee, deciding.Callee, deciding.place())
	p.stepf(deciding.Pos, "If %s only fetches data for the message, call it before %s instead, and put that write into the transaction of the next step.", deciding.Callee, write.Callee)
	p.begin(d, site, eachIteration)
	p.stepf(site.Pos, "In that transaction, store the outcome of %s in the row that %s wrote.", deciding.Callee, write.Callee)
	store()
	p.stepf(site.Pos, "Commit before the function goes on or returns. A crash can still leave a row without an outcome, so add a periodic job that finishes such rows.")
}

// list returns the callees of some calls with their lines.
func list(calls []call) string {
	var names []string
	for _, c := range calls {
		names = append(names, fmt.Sprintf("%s (line %d)", c.Callee, c.Pos.Line))
	}
	return strings.Join(names, ", ")
}

// storeInOtherStore plans an outbox in a store for which there is no driver.
func (p *planner) storeInOtherStore(write chain, site call) {
	leaf := write.last()
	unit := "one transaction or atomic script of that store"
	switch {
	case isMongo(leaf):
		unit = "the callback of one Session.WithTransaction, with the callback's context. That needs a replica set, and the callback may run again"
	case isDynamo(leaf):
		unit = "one TransactWriteItems request"
	}
	p.stepf(leaf.Pos, "Add an outbox to the store that %s writes. Each record has an ID, a destination, a payload and a mark that it was sent.", leaf.Callee)
	p.storeInstead(site, "as such a record.")
	p.stepf(write[0].Pos, "Run %s and the write to the outbox in %s.", write[0].Callee, unit)
	p.keepOutside(write[0], site)
	p.stepf(nowhere, "Start a relay from main that polls the unsent records in order, calls %s for each, and then marks it.%s", site.Callee, confirmNote(site))
}
