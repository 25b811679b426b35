package plan

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file chooses how a message is stored with its change, and sent from there. outboxsteps.go words it.

// storeMessage plans the repair of a message that is not atomic with its change.
func (p *planner) storeMessage() {
	cited := p.ops.Cited()
	send := cmp.Or(cited.Of(facts.Publish|facts.OutboxWrite|facts.Request).Last(), p.atFinding().Last())
	if send == nil {
		p.resumeJob()
		return
	}
	change := p.changeOf(send)
	citesChange := change != nil && change.IsCited
	change = p.sourceOf(change)
	switch key := cited.Of(facts.KeyWrite).First(); {
	case key != nil && !citesChange:
		p.appendToStream(key, send)
	case change == nil: // the general plan applies
	case p.f.Category == category.OutboxUncommitted, p.f.Category == category.OutboxErrorIgnored:
		p.commitBoth(change, send)
	case p.runsLongInBackground(change, send):
		p.storeBackgroundJob(change)
	case isPerItem(change, send):
		p.announceItems(change)
	case p.f.IsDatabaseJob:
		p.insertJob(change, send)
	case p.f.Category == category.OutboxOutsideTx:
		p.joinOutboxRow(change, send)
	case p.wiredOutbox() != "":
		p.useWiredOutbox(change, send)
	default:
		p.replacePublish(change, send)
	}
}

// runsLongInBackground reports whether send is only a part of what a goroutine does after change. The
// transaction of change could not wait for that.
//
//	createScan(id); go func() { for _, mail := range fetch() { publish(mail); saveProgress(id) } }()
func (p *planner) runsLongInBackground(change, send *facts.Operation) bool {
	isOtherWork := func(op *facts.Operation) bool { return op != send && !op.IsAuxiliary() && !followsError(op) }
	return p.call().IsGo() && !p.isAtFinding(change) && slices.ContainsFunc(p.atFinding().Of(facts.TableWrite|facts.Request), isOtherWork)
}

// resumeJob plans the repair of a job that is handed to a goroutine, and not to a broker.
func (p *planner) resumeJob() {
	isEarlierChange := func(w *facts.Operation) bool { return !w.FollowsFinding() && !w.IsAuxiliary() }
	if change := p.regularWork().Of(facts.TableWrite).Where(isEarlierChange).Last(); change != nil {
		p.storeJob(change)
	}
}

// wiredOutbox returns the name of the package that scaffold outbox -wire has generated, or "".
func (p *planner) wiredOutbox() string {
	for _, withTx := range p.pkg.Module.Lookup("WithTx") {
		if ssax.IsWiredOutbox(withTx.Pkg()) {
			return withTx.Pkg().Name()
		}
	}
	return ""
}

// mendRelay plans the repair of a relay that does not run, or marks a row before its work is done.
func (p *planner) mendRelay() {
	mark := p.ops.Of(facts.TableWrite | facts.OutboxWrite).Where(func(w *facts.Operation) bool {
		return slices.ContainsFunc(p.f.Flow, func(s finding.Step) bool { return s.Pos != p.f.Pos && w.IsBelow(s.Pos) })
	}).First()
	switch insert := cmp.Or(mark, p.atFinding().Last()); {
	case p.f.Category == category.NoRelay && insert != nil:
		p.startRelay(insert)
	case p.f.Category != category.MarkBeforeConfirm, mark == nil:
		return
	case mark.FollowsFinding():
		p.markAfterConfirm(mark)
	default: // the mark takes an event or a job before its work
		p.leaseRow(mark)
	}
	if send := p.atFinding().Of(facts.Publish).Last(); send != nil {
		p.sendReliably(send)
	}
}

// changeOf returns the write to a table that the finding pairs with send, or nil.
func (p *planner) changeOf(send *facts.Operation) *facts.Operation {
	// If the finding cites a commit, the change is in the transaction that ends nearest to the publish.
	changes := p.ops.Of(facts.TableWrite).Where(func(w *facts.Operation) bool { return w != send && !w.IsAuxiliary() })
	inTx := changes.Where(func(w *facts.Operation) bool { return w.Accompanies(send) && w.InTx() })
	earlier := func(w *facts.Operation) bool { return w.Precedes(send) }
	return cmp.Or(changes.Cited().First(), inTx.Where(earlier).Last(), inTx.First(), changes.Where(earlier).Last())
}
