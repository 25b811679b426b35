package publishoutsidetx

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
)

// This file finds the messages that an outbox leaves out. A publish after an outbox row may only wake the
// relay, or be a first attempt to send that row. If it is shown to be another event, the row does nothing for it:
//
//	save(tx, stay); outbox.Add(tx, "stay.booked", id); tx.Commit(); publish("stay.deposit_due", id)
//
// A publish that is shown to be neither stays unknown; see secondMessage in outboxdoubts.go.

// The categories of a change and a publish that an outbox row may stand for. refineSecondEvent replaces them.
const (
	maybeInsideTx    = "maybe-inside-tx"
	maybeAfterCommit = "maybe-after-commit"
)

// suspectSecondEvent pairs a publish that follows an outbox row with the changes of its transaction.
func suspectSecondEvent(p *paths.Path) {
	if open := slices.IndexFunc(p.Txs, hasWrite); open >= 0 {
		p.Suspect(maybeInsideTx, open, txWrote, atThis)
	} else if !p.Has(relaying | claimed) {
		p.Suspect(maybeAfterCommit, noTx, committed, atThis)
	}
}

// refineSecondEvent gives s its ordinary category, and reports whether its message is another than the stored ones.
func (c *checker) refineSecondEvent(s paths.Candidate) (paths.Candidate, bool) {
	s.Category = map[string]string{maybeInsideTx: insideTx, maybeAfterCommit: afterCommit}[s.Category]
	publish := s.Site()
	switch {
	case publish.Effect == nil, recovery.IsNonPersistent(publish.Effect): // such a broker is the usual way to wake a relay
		return s, false
	case !c.doubtWakeUp(publish.Path[0]).IsValid(): // it is given no data, or the stored event
		return s, false
	case s.Category == insideTx: // whatever it is, it announces a change that can still be rolled back
		return s, true
	}
	hasRow := false
	for row := range c.prog.Recovery.EffectsBefore(&s) {
		if c.forwarders.AsOutboxWrite(row.Effect).Kind != catalog.OutboxWrite {
			continue
		}
		if !c.hasOtherTopic(row, publish) && !passOtherEvents(row.Path[0].Node, publish.Node()) {
			return s, false
		}
		hasRow = true
	}
	return s, hasRow
}

// hasOtherTopic reports whether row is stored with constant topics, and publish is known to use none of them.
func (c *checker) hasOtherTopic(row recovery.Query, publish paths.Witness) bool {
	columns := store.AssignedColumns(row.Effect, &paths.Chain{Path: row.Path, Tracer: c.tracer})
	i := slices.IndexFunc(columns, func(column valueflow.Assignment) bool { return isTopicColumn(column.Name) })
	if i < 0 || len(columns[i].Consts) == 0 {
		return false
	}
	mayBeStored := func(topic ir.Text) bool {
		name, isConst := topic.Const()
		// The relay may add an exchange or a prefix to what the row holds.
		return !isConst || slices.ContainsFunc(columns[i].Consts, func(stored string) bool {
			return strings.Contains(name, strings.Trim(stored, `'"`))
		})
	}
	return !slices.ContainsFunc(c.topics(publish.Path), mayBeStored)
}

// isTopicColumn reports whether a column holds the destination of a row, rather than the type of its event.
func isTopicColumn(name string) bool {
	return heuristic.TopicParam.Matches(name) && !strings.HasSuffix(strings.ToLower(name), "type")
}

// passOtherEvents reports whether the calls insert and publish are each given events, and none of the same type:
//
//	outbox.Add(tx, StayBooked{id}); tx.Commit(); publish(DepositRequested{id})
func passOtherEvents(insert, publish *ir.Node) bool {
	eventsOf := func(n *ir.Node) (types []string) {
		for _, arg := range n.Args {
			if arg != nil && namesOneEvent(arg.Type) {
				types = append(types, arg.Type)
			}
		}
		return types
	}
	stored, sent := eventsOf(insert), eventsOf(publish)
	return len(stored) > 0 && len(sent) > 0 && !slices.ContainsFunc(sent, func(t string) bool { return slices.Contains(stored, t) })
}

// namesOneEvent reports whether a type is named for what has happened, as OrderPlaced and OrderPlacedEvent
// are. One such as Message or OutboxEvent may hold any event.
func namesOneEvent(typ string) bool {
	name := strings.TrimSuffix(typ, "Event")
	return heuristic.EventType.Matches(name) && !heuristic.JobType.Matches(name)
}
