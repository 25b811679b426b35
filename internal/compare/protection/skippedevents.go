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
	noCollision   collision = iota
	withSameEvent           // the key is generated, or names one message, request or version
	unknownCollision
	withSameKind // the key may have the type of the event
	withSameEntity
)

// collisionOf computes [Step.Collides].
func (x *extractor) collisionOf(o *occurrence) collision {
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
		return unknownCollision
	}
	for _, columns := range keys {
		result = max(result, x.collisionOn(o, columns))
	}
	return result
}

// collisionOn returns the events that share the values which the insert o stores in the columns.
func (x *extractor) collisionOn(o *occurrence, columns []string) collision {
	isUnread := func(column string) bool {
		return x.valueOf(o, column) == nil && heuristic.IdentifierColumn.Matches(column)
	}
	values := make([]*ir.Lineage, len(columns))
	for i, column := range columns {
		values[i] = x.valueOf(o, column)
	}
	k, isNamed := x.dedupeKeyAt(o.data, values...)
	isOfEvent := func(field valueflow.Origin) bool {
		mayBeMessageID := o.Handled && !field.IsStored && heuristic.PrimaryKeyColumn.Matches(nameOf(field))
		return mayBeMessageID || heuristic.VersionColumn.Matches(nameOf(field))
	}
	isDerived := func(column string) bool { // its value may be made of the entity and the type
		isPlain := heuristic.ReferenceColumn.Matches(column) || heuristic.StateColumn.Matches(column)
		return heuristic.PrimaryKeyColumn.Matches(column) || namesIdentity(column) || !isPlain
	}
	switch {
	case k.Varies != 0, isNamed, slices.ContainsFunc(k.Fields, isOfEvent), slices.ContainsFunc(columns, heuristic.VersionColumn.Matches):
		return withSameEvent
	case slices.ContainsFunc(columns, isUnread), o.Handled && k.IsPartial:
		return unknownCollision
	case slices.ContainsFunc(columns, isDerived):
		return withSameKind
	}
	return withSameEntity
}

// compareCollisions reports an event that may now be left out although its change is stored.
func (c *comparison) compareCollisions(was, is *Step) {
	if was.Role != outbox || was.Collides > withSameEvent || is.Collides <= withSameEvent {
		return
	}
	// The same change can be made again, with other values, unless it creates its row or needs a certain state.
	mayRecur := func(j int) bool {
		s := &c.now.Steps[j]
		overwrites := s.Verb != verbInsert && s.Verb != "delete" || s.Conflict == sqltext.ConflictUpdate
		needsState := slices.ContainsFunc(s.Conditions, func(k Condition) bool { return k.Literal != "" })
		return s.Role == change && overwrites && !needsState && len(s.Guards) == 0
	}
	l := Loss{
		Rule:   rulename.PublishOutsideTx,
		Before: fmt.Sprintf("%s stored each event", is), After: "an earlier row can prevent that", Harm: "consumers miss the later change",
	}
	if is.Conflict != sqltext.ConflictNothing {
		l.After, l.Harm = "it may replace an earlier one", "consumers miss a change"
	}
	switch {
	case is.NoRowFails, is.stopsDuplicate(): // the change is not made without its event
		return
	case is.Collides == unknownCollision:
		l.IsNote = true
	case is.Collides == withSameKind: // an entity may have one event of each kind
		l.IsNote = !slices.ContainsFunc(is.Partners, mayRecur)
	}
	c.report(is, l)
}
