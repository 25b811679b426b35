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
		return unknownCollision
	}
	for _, columns := range keys {
		result = max(result, b.collisionOn(o, columns))
	}
	return result
}

// collisionOn returns the events that share the values which the insert o stores in the columns.
func (b *builder) collisionOn(o *occurrence, columns []string) collision {
	isUnread := func(column string) bool {
		return b.valueOf(o, column) == nil && heuristic.IdentifierColumn.Matches(column)
	}
	mayBeUnique := func(column string) bool { // it is an ID that is not known to be made of the entity
		if !heuristic.PrimaryKeyColumn.Matches(column) && !namesIdentity(column) {
			return false
		}
		id := b.keyOfColumns(o, []string{column})
		return len(id.without(b.entityOf(o))) == len(id.Fields)
	}
	values := make([]*ir.Lineage, len(columns))
	for i, column := range columns {
		values[i] = b.valueOf(o, column)
	}
	k, isNamed := b.dedupeKeyAt(o.data, values...)
	isOfEvent := func(field valueflow.Origin) bool {
		mayBeMessageID := o.Handled && !field.IsStored && heuristic.PrimaryKeyColumn.Matches(nameOf(field))
		return mayBeMessageID || heuristic.VersionColumn.Matches(nameOf(field))
	}
	isDerived := func(column string) bool { // its value may be made of the entity and the type
		isPlain := heuristic.ReferenceColumn.Matches(column) || heuristic.StateColumn.Matches(column)
		return heuristic.PrimaryKeyColumn.Matches(column) || namesIdentity(column) || !isPlain
	}
	createsEntity := func(s *occurrence) bool { // no earlier event is about it
		isNew := s.Role == change && s.effect != nil && s.Verb == verbInsert && s.Conflict == sqltext.ConflictNone
		return isNew && len(k.Fields) > 0 && b.keyOfColumns(s, []string{"id"}).agrees(k.Key)
	}
	switch {
	case k.Varies != 0, isNamed, slices.ContainsFunc(k.Fields, isOfEvent), slices.ContainsFunc(columns, heuristic.VersionColumn.Matches):
		return withSameEvent
	case slices.ContainsFunc(columns, isUnread), slices.ContainsFunc(columns, mayBeUnique), o.Handled && k.IsPartial:
		return unknownCollision
	case slices.ContainsFunc(columns, isDerived), slices.ContainsFunc(b.steps, createsEntity):
		return withSameKind
	}
	return withSameEntity
}

// entityOf returns the values that identify what the outbox row o is about: its own references, and the keys of the flow's changes.
func (b *builder) entityOf(o *occurrence) Key {
	columns, _ := o.effect.Columns()
	isOther := func(column string) bool {
		return !heuristic.ReferenceColumn.Matches(column) || heuristic.PrimaryKeyColumn.Matches(column) || namesIdentity(column)
	}
	k := b.keyOfColumns(o, slices.DeleteFunc(slices.Clone(columns), isOther))
	for _, s := range b.steps {
		if s.Role != change || s.effect == nil {
			continue
		}
		k.Fields = append(k.Fields, b.keyOfColumns(s, []string{"id"}).Fields...)
		for _, c := range store.FilterOf(s.effect).Comparisons {
			if c.Op == "=" {
				k.Fields = append(k.Fields, b.keyAt(s.data, c.Value).Fields...)
			}
		}
	}
	return k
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
