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
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file holds the part of the state machine that recognizes a relay. A relay publishes
// and then writes, but its write only marks the row that it has sent.

// The bits of a relay. Those with the prefix tx belong to an open transaction.
const (
	// relaying means that outbox rows were read or claimed.
	relaying = endOfPairing << iota
	// read means that the database was read.
	read
	// claimed means that a due row was claimed, so a write after the publish only marks
	// it.
	claimed

	// txLocked means that rows were locked before the first write.
	txLocked
	// txMarked means that locked rows were set to constants.
	txMarked

	endOfRelays
)

var relays = concern{
	inherited: relaying | read | claimed,
	may:       read,
	must:      txLocked,
	names: map[paths.Bits]string{
		relaying: "outbox rows read or claimed",
		read:     "a read",
		claimed:  "a claimed row",
		txLocked: "locked rows",
		txMarked: "a change of locked rows",
	},
}

// trackRelay makes the transitions of a relay.
func trackRelay(p *paths.Path, ev paths.Event, role role) {
	switch role {
	case dataRead:
		recordRead(p, ev)
	case rowClaim:
		p.Note(verdict.Relay.Reason())
		p.Set(claimed)
	case relayedPublish:
		p.Observe(verdict.Relay.Reason())
	case outboxMark:
		p.Note(verdict.Relay.Reason())
		p.Set(relaying)
		p.Clear(published)
	case lockedRowMark:
		p.SetTx(ev.Tx, txMarked)
		p.Note(verdict.Relay.Reason())
	case possibleMark:
		if p.Has(published) {
			p.Note(verdict.Relay.Reason())
		}
	}
}

func recordRead(p *paths.Path, ev paths.Event) {
	p.Set(read)
	if ev.Effect.SkipLocked || (ev.Effect.Statement != nil && classify.TargetsOutbox(ev.Effect)) {
		p.Set(relaying)
	}
	if ev.Tx >= 0 && ev.Effect.Lock && !p.Txs[ev.Tx].Has(txWrote) {
		p.SetTx(ev.Tx, txLocked)
	}
}

// marksWithoutPublish reports whether tx has changed locked rows although nothing was
// published. A relay publishes before it commits its marks, so that is an ordinary write.
func marksWithoutPublish(p *paths.Path, tx *paths.Tx) bool {
	return tx.Has(txMarked) && (p.Local|p.EarlierIterations())&sent == 0
}

// marksPublished reports whether a write records that a message was published: it
// sets constants after a read, or only columns that are named for it.
func marksPublished(p *paths.Path, ev paths.Event) bool {
	return (ev.Effect.SetsConstants && p.Has(read)) || setsOnlyDelivery(ev.Effect)
}

// changesRequestedRow reports whether a write changes the state of one row whose ID the code was given:
//
//	SELECT ... FROM invoices WHERE id = $1 FOR UPDATE; UPDATE invoices SET status = 'issued' WHERE id = $1
//
// A relay finds its rows by a scan, and so would send the message again if its mark were rolled back.
func (r rule) changesRequestedRow(ev paths.Event) bool {
	isID := func(c sqltext.Column) bool {
		return c.Op == "=" && c.From == sqltext.FromParam && heuristic.PrimaryKeyColumn.Matches(c.Name)
	}
	mayScan := func(read valueflow.Read) bool {
		return read.Statement == nil || !slices.ContainsFunc(read.Statement.Compared, isID)
	}
	isGiven := func(c store.Comparison) bool {
		return isID(c.Column) && !slices.ContainsFunc(r.tracer.ReadsOf(ev.Func, c.Value), mayScan)
	}
	return !setsOnlyDelivery(ev.Effect) && slices.ContainsFunc(store.FilterOf(ev.Effect).Comparisons, isGiven)
}

// setsOnlyDelivery reports whether an update sets a column such as sent_at, and assigns parameters to
// nothing but the status of the delivery.
func setsOnlyDelivery(e *ir.Effect) bool {
	if e.Statement == nil || e.Op != catalog.Update {
		return false
	}
	isMark := func(c sqltext.Column) bool { return heuristic.PublishedMark.Find(c.Name, c.Literal).OK() }
	isData := func(c sqltext.Column) bool {
		return c.From == sqltext.FromParam && !heuristic.MarkPublishedColumn.Matches(c.Name)
	}
	return slices.ContainsFunc(e.Statement.Set, isMark) && !slices.ContainsFunc(e.Statement.Set, isData)
}

// unsentRow applies to a row of a generated outbox if no program keeps sending it.
func unsentRow(o observation) verdict.Reason {
	if o.Reason.Code != verdict.OutboxInTx || o.prog.IsInWiredOutbox(o.Path[0].Func) { // the wrapped calls get the doubt
		return verdict.Reason{}
	}
	return o.prog.Recovery.Unsent(o.Path)
}

// brokenRelay applies to an outbox row, its wake-up and its publish if the relay fails an
// obligation, which outboxrelay reports.
func brokenRelay(o observation) verdict.Reason {
	switch o.Reason.Code {
	case verdict.OutboxInTx, verdict.Relay:
		return o.prog.Recovery.BrokenRelay(o.Path)
	case verdict.OutboxWakeUp:
		return o.brokenOutboxes.Before(o.Path)
	}
	return verdict.Reason{}
}

// brokenOutbox returns a reason if a call writes to an outbox whose relay fails an obligation.
func (c *checker) brokenOutbox(at ir.Call) verdict.Reason {
	if !at.Node.HasEffect(func(e *ir.Effect) bool { return ir.KindOf(e)&(ir.Writes|ir.WritesOutbox) != 0 }) {
		return verdict.Reason{}
	}
	return cmp.Or(c.prog.Recovery.Unsent([]ir.Call{at}), c.prog.Recovery.BrokenRelay([]ir.Call{at}))
}

// idleRelay returns the name of the relay for the outbox row of o if nothing in the module starts it, or "".
func (c *checker) idleRelay(o paths.Observation) string {
	if o.Reason.Code != verdict.OutboxInTx {
		return ""
	}
	return c.prog.Recovery.IdleRelay(o.Path)
}

// addRelayedRows records the writes whose row a relay publishes, and that no publish of their own follows:
//
//	INSERT INTO loans (id) ...; SELECT ... FROM loans WHERE published_at IS NULL
//
// The row is both the change and its event.
func (c *checker) addRelayedRows() {
	if len(c.prog.Recovery.Relays()) == 0 {
		return
	}
	isPaired := map[*ir.Node]bool{}
	for _, s := range c.candidates {
		for _, write := range (candidate{&s, c}).earlierWrites() {
			for _, at := range write.Path {
				isPaired[at.Node] = true
			}
		}
	}
	for _, row := range c.prog.Recovery.RelayedRows() {
		at := row.Path[0]
		if !isPaired[at.Node] && !c.pass.Covers(at.Node) && !slices.ContainsFunc(row.Path, c.txEnds.Missing) {
			c.pass.Add(check.Site{Kind: verdict.Publish, At: at, Calls: row.Path}, cmp.Or(c.separateChange(row.Path), row.Reason))
		}
	}
}

// separateChange returns a reason if a relayed row may be the event of a change that commits without it:
//
//	tx.Exec("UPDATE seats ..."); db.Exec("INSERT INTO notes ..."); tx.Commit()
//
// It searches the callers too, up to those in which the row commits with a change.
func (c *checker) separateChange(row []ir.Call) verdict.Reason {
	txs, seen := paths.TransactionsOf(c.prog.Program), map[ir.Call]bool{}
	for queue := [][]ir.Call{row}; len(queue) > 0; queue = queue[1:] {
		path, f := queue[0], queue[0][0].Func
		changes := c.changesAround(path)
		isTogether := func(change paths.Witness) bool { return txs.Share(path, change.Path) == paths.Together }
		switch {
		case slices.ContainsFunc(changes, isTogether):
		case len(changes) > 0:
			n := changes[0].Node()
			return verdict.UnrelatedWrite.With(n.Text + " may commit without the relayed row").At(n.Pos.Start())
		case !c.prog.IsEntry(f):
			for _, caller := range c.prog.Calls.Edges().Callers[f] {
				if !seen[caller] {
					seen[caller], queue = true, append(queue, append([]ir.Call{caller}, path...))
				}
			}
		}
	}
	return verdict.Reason{}
}

// changesAround returns the writes to other tables that the first function of row makes, and that the row may describe.
func (c *checker) changesAround(row []ir.Call) (changes []paths.Witness) {
	for at, n := range c.siblingWrites(row[:1]) {
		g := cfg.GraphOf(at.Func)
		for q := range c.prog.Recovery.EffectsUnder(at.Func, n) {
			change := paths.Witness{Path: q.Path, Effect: q.Effect}
			isSameTable := func(e *ir.Effect) bool {
				return e.SeemsToShareTable(q.Effect) && e.TableID().Resembles(q.Effect.TableID())
			}
			switch {
			case q.Effect.Kind != catalog.Write, q.Effect.IsAuxiliary(), row[len(row)-1].Node.HasEffect(isSameTable):
			case n.Kind != ir.NodeCall, g.OnErrorPath(n):
			case g.Precedes(n, at.Node), g.Precedes(at.Node, n) && announces(paths.Witness{Path: row}, change):
				changes = append(changes, change)
			}
		}
	}
	return changes
}
