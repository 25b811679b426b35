package protection

import (
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file finds the outbox rows that were always stored, and now give way to an earlier one:
//
//	INSERT INTO outbox ... WHERE NOT EXISTS (SELECT 1 FROM outbox WHERE order_id = $1 AND sent_at IS NULL)
//	INSERT INTO outbox ... ON CONFLICT (order_id, type) DO NOTHING

// A collision says which earlier row keeps an event from being stored as a row of its own.
type collision uint8

const (
	noCollision    collision = iota
	withSameEvent            // the key is generated, or names one message, request or version
	withOtherEvent           // the key may be that of the entity, or is not known
)

// collisionOf computes [Step.Collides].
func (b *builder) collisionOf(o *occurrence) collision {
	if o.Role != outbox || o.effect == nil || o.Conflict == sqltext.ConflictNone {
		return noCollision
	}
	result := withSameEvent
	keys := o.Keys
	switch s := o.effect.Statement; {
	case s != nil && filtersInsert(s):
		var columns []string
		for _, c := range store.FilterOf(o.effect).Comparisons {
			columns = append(columns, heuristic.Unqualified(c.Name))
		}
		keys = [][]string{columns}
	case len(keys) > 0:
	case len(conflictTarget(o.effect)) > 0:
		keys = [][]string{conflictTarget(o.effect)}
	case !o.KeysKnown:
		return withOtherEvent
	}
	for _, columns := range keys {
		result = max(result, b.collisionOn(o, columns))
	}
	return result
}

// collisionOn returns the events that share the values which the insert o stores in the columns.
func (b *builder) collisionOn(o *occurrence, columns []string) collision {
	values := make([]*ir.Lineage, len(columns))
	for i, column := range columns {
		values[i] = b.valueOf(o, column)
	}
	k, isNamed := b.dedupeKeyAt(o.data, values...)
	isOfEvent := func(field valueflow.Origin) bool {
		mayBeMessageID := o.Handled && !field.IsStored && heuristic.PrimaryKeyColumn.Matches(nameOf(field))
		return mayBeMessageID || heuristic.VersionColumn.Matches(nameOf(field))
	}
	switch {
	case k.Varies != 0: // each event gets a new key
	case isNamed: // the key identifies one message or request
	case slices.ContainsFunc(k.Fields, isOfEvent): // it has the ID of the handled message, or a version
	case slices.ContainsFunc(columns, heuristic.VersionColumn.Matches): // each change has its own version
	default:
		return withOtherEvent
	}
	return withSameEvent
}

// compareCollisions notes an event that may now be left out although its change is stored.
func (c *comparison) compareCollisions(was, is *Step) {
	if was.Role != outbox || was.Collides == withOtherEvent || is.Collides != withOtherEvent {
		return
	}
	if is.NoRowFails || is.stopsDuplicate() { // the change is not made without its event
		return
	}
	l := Loss{
		Rule: rulename.PublishOutsideTx, IsNote: true, // an entity may be meant to have one such event
		Before: fmt.Sprintf("%s stored each event", is), After: "an earlier row can prevent that", Harm: "consumers miss the later change",
	}
	if is.Conflict != sqltext.ConflictNothing {
		l.After, l.Harm = "it may replace an earlier one", "consumers miss a change"
	}
	c.report(is, l)
}
