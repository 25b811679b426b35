package protection

import (
	"fmt"
	"go/token"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/guard"
)

// This file finds mistakes in the key with which a write recognizes a duplicate or selects its row:
// a key that different messages share, a conflict that ends in an error, and a key that an OR bypasses.

// KeyFlaw describes a mistake in the key that protects the write at pos, or returns "". If the write
// follows a claim, which is a step that makes a duplicate skip it, the key of the claim counts instead
// of its own.
func KeyFlaw(flows []Flow, pos token.Position) string {
	for _, s := range protectorsAt(flows, pos) {
		if s.InKey != "" {
			return s.InKey
		}
		if s.Identity.lacksPartition() {
			return fmt.Sprintf("the key of %s has the offset but not the partition, so messages of different partitions share it", s)
		}
	}
	return ""
}

// protectorsAt returns the claims that make a duplicate skip the steps at pos, and those steps that follow no claim.
func protectorsAt(flows []Flow, pos token.Position) (list []*Step) {
	for _, write := range stepsAt(flows, pos) {
		for i := range write.flow.Steps {
			s := &write.flow.Steps[i]
			if protectsItself := s == write.step && !write.followsClaim(); protectsItself || s.skips(write.step) {
				list = append(list, s)
			}
		}
	}
	return list
}

// lacksPartition reports whether k tells messages apart only by an offset. Kafka numbers each partition by itself.
func (k Key) lacksPartition() bool {
	isOffset := func(field valueflow.Origin) bool { return !field.IsStored && nameOf(field) == "Offset" }
	// Any other field but the topic is the partition, the key that chooses it, or an ID.
	isOther := func(field valueflow.Origin) bool { return !isOffset(field) && nameOf(field) != "Topic" }
	return slices.ContainsFunc(k.Fields, isOffset) && !slices.ContainsFunc(k.Fields, isOther)
}

// followsClaim reports whether some step makes a duplicate skip l.
func (l located) followsClaim() bool {
	return slices.ContainsFunc(l.flow.Steps, func(s Step) bool { return s.skips(l.step) })
}

// skips reports whether next is skipped when s takes no effect.
func (s *Step) skips(next *Step) bool {
	return slices.ContainsFunc(s.Sequels, func(q Sequel) bool { return q.isAbout(next) && q.OnDuplicate == skipped })
}

// flawInKey computes [RepairFlaws.InKey] for the database statement o.
func (b *builder) flawInKey(o *occurrence) string {
	if o.Verb == verbInsert {
		return b.flawInInsert(o)
	}
	// As in: WHERE id = $1 AND version IS NULL OR version < $2
	if compared, _ := store.Conditions(o.effect); guard.BypassesKey(compared) {
		return fmt.Sprintf("an OR lets %s change other rows than that of the message", o)
	}
	return ""
}

// flawInInsert describes a mistake in how the insert o treats duplicate messages, or returns "".
func (b *builder) flawInInsert(o *occurrence) string {
	if !o.Handled || o.Role == outbox { // it does not store a received message
		return ""
	}
	if key := b.guards.CoarseKey(o.data, o.effect); key != "" {
		return fmt.Sprintf("different messages may have the same key (%s), and %s stores only the first", key, o)
	}
	if missesKeyInORM(o) || b.missesKeyInSQL(o) {
		return fmt.Sprintf("the conflict clause of %s does not match the key that a duplicate violates, "+
			"so the statement fails", o)
	}
	if b.failsForDuplicate(o) {
		return fmt.Sprintf("a duplicate makes the handler fail at %s, so it is delivered again and again", o)
	}
	// The handler may forgive a duplicate key although that error has aborted its transaction.
	return guard.HiddenAbort(b.Program, o.path, o.effect).Detail
}

// missesKeyInORM reports whether the conflict clause of an ORM names none of the keys that a duplicate of
// the insert o violates. Those may come from the tags of a model, so names are normalized, and a
// lack of keys proves nothing: a migration may add them.
func missesKeyInORM(o *occurrence) bool {
	target := sorted(slicex.Map(o.effect.Data.ConflictColumns, normalize))
	isTarget := func(key []string) bool { return slices.Equal(sorted(slicex.Map(key, normalize)), target) }
	return len(target) > 0 && len(o.Keys) > 0 && !slices.ContainsFunc(o.Keys, isTarget)
}

// missesKeyInSQL reports whether the insert o fails because its conflict target is the wrong key, or no key:
//
//	CREATE TABLE inbox (id text, tenant text, UNIQUE (id, tenant))
//	INSERT INTO inbox ... ON CONFLICT (id) DO NOTHING
func (b *builder) missesKeyInSQL(o *occurrence) bool {
	statement, table := o.effect.Statement, b.Store.TableOf(o.effect)
	switch {
	case statement == nil, table == nil: // the SQL or the schema is not known
		return false
	case len(statement.ConflictColumns) == 0: // there is no target
		return false
	}
	isTarget := func(key []string) bool { return slices.Equal(key, sorted(statement.ConflictColumns)) }
	repeats := func(key []string) bool { return b.repeatsKey(o, table, key) }
	switch {
	case !slices.ContainsFunc(o.Declared, isTarget): // the database requires exactly the columns of a key
		return !mayNameExpressionKey(table, statement.ConflictColumns)
	case store.IsPartialKey(table, statement.ConflictColumns) && !statement.ConflictFiltered:
		return true // a partial index matches only a target that has a WHERE clause too
	}
	// If the target gets a new value each time, such as a random ID, a duplicate fails on any key that repeats.
	return !repeats(statement.ConflictColumns) && slices.ContainsFunc(o.Declared, repeats)
}

// mayNameExpressionKey reports whether target may be what was read of a key of table that has an expression.
// Of ON CONFLICT (tenant, COALESCE(id, old_id)), only tenant is read.
func mayNameExpressionKey(table *sqltext.Table, target []string) bool {
	for name, traits := range table.Traits {
		isOutside := func(column string) bool { return !slices.Contains(strings.Split(name, ","), column) }
		if traits&sqltext.HasExpression != 0 && !slices.ContainsFunc(target, isOutside) {
			return true
		}
	}
	return false
}

// failsForDuplicate reports whether each delivery that finds the row of the insert o is rejected:
//
//	if err := insertPayment(m); err != nil { d.Nack(false, true); return } // also for a duplicate key
func (b *builder) failsForDuplicate(o *occurrence) bool {
	onDuplicate, certain := duplicateOutcome(o)
	switch {
	case !certain:
		return false
	case len(o.Keys) == 0: // no key is known that a duplicate would violate
		return false
	case o.Conflict == sqltext.ConflictUpdate: // an upsert succeeds for a duplicate
		return false
	case b.mayStopDuplicateBefore(o):
		return false
	}
	return b.alwaysRejects(o, onDuplicate)
}

// mayStopDuplicateBefore reports whether an earlier lookup or claim may keep a duplicate from the insert o.
// It does not check that the result of that step is used, and so errs toward finding no flaw.
func (b *builder) mayStopDuplicateBefore(o *occurrence) bool {
	return slices.ContainsFunc(b.steps, func(s *occurrence) bool {
		isLookup := s.Role == read && sameTable(s.Target, o.Target)
		return (isLookup || s.appliesOnce()) && precedes(s, o)
	})
}
