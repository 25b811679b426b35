package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file decides whether a locking read has a row to hold. FOR UPDATE locks only the rows that it
// returns, so two deliveries pass this check at once:
//
//	SELECT 1 FROM refunds WHERE id = $1 AND status IN ('paid', 'closed') FOR UPDATE
//
// Two forms are known to hold the row. Either the work is done only if the query finds a row, or
// the query finds its row whether or not the work is done.

// holdsRow reports whether lock keeps a second delivery from query until the first has made one of records.
func (c *guardedCall) holdsRow(lock, query step, records []step) bool {
	e := lock.effect()
	holdsUntil := func(record step) bool {
		switch isOnRecord := record.hasTableOf(lock); {
		case lock.readsUnlocked(query, record):
			return false
		case isOnRecord && record.effect().Op == catalog.Insert: // the row is not there yet
			return false
		case e.SkipLocked: // a row that the first delivery holds looks like a missing one
			return c.fd.needsRowOf(lock, c.chain.Path)
		case isOnRecord && !c.fd.matchesRegardless(lock, record):
			return c.fd.needsRowOf(lock, c.chain.Path)
		}
		return true
	}
	if !lock.locksRows() { // a lock on a key, or an isolation level, needs no row
		return len(records) > 0
	}
	return slices.ContainsFunc(records, holdsUntil) && !c.fd.mayLockNothing(lock, c.chain.Path, records...)
}

// locksRows reports whether s is a locking read.
func (s step) locksRows() bool { return s.effect().Kind == catalog.Read && isLockingRead(s.effect()) }

// mayLockNothing reports whether write may run although lock has found no row, which one of changes then
// adds. Unlike a plain insert, an upsert succeeds for the second delivery too:
//
//	SELECT 1 FROM handled WHERE id = $1 FOR UPDATE
//	INSERT INTO handled (id) VALUES ($1) ON CONFLICT DO NOTHING
//
// The same upsert before the lock makes sure that there is a row.
func (cd *code) mayLockNothing(lock, write step, changes ...step) bool {
	upserts := func(s step) bool {
		e := s.effect()
		return s.hasTableOf(lock) && e.Op != catalog.Update && e.Op != catalog.Delete && !isPlainInsert(e)
	}
	if !lock.locksRows() || !slices.ContainsFunc(changes, upserts) || cd.needsRowOf(lock, write) {
		return false
	}
	ensuresRow := func(s step) bool { return upserts(s) && s.alwaysPrecedes(lock) && !cd.mayHaveOtherRow(lock, s) }
	return !slices.ContainsFunc(cd.databaseSteps(write[0].Func), func(s step) bool { return paths.IsWrite(s.effect()) && ensuresRow(s) })
}

// readsUnlocked reports whether s is query itself, and may read the table of write without locking it.
// It then waits for its other rows, but returns what that table held before the wait.
func (s step) readsUnlocked(query, write step) bool {
	text := s.effect().Statement
	if text == nil || !slices.Equal(s, query) {
		return false
	}
	return slices.ContainsFunc(text.Unlocked, func(name string) bool { return ir.TableNamed(name).MayBe(write.effect().TableID()) })
}

// matchesRegardless reports whether record is known to change no column that the condition of lock tests.
func (cd *code) matchesRegardless(lock, record step) bool {
	if text := lock.effect().Statement; text != nil && text.Partial {
		return false
	}
	changed, areAll := record.effect().Columns()
	if text := record.effect().Statement; text != nil && text.Conflict == sqltext.ConflictUpdate { // a locked row is not inserted
		changed = slicex.Map(text.ConflictSet, func(c sqltext.Column) string { return c.Name })
	}
	mayChange := func(test store.Comparison) bool {
		isColumn := func(name string) bool { return store.SameColumn(test.Name, name) || sameField(test.Name, name) }
		selectsBy := func(c store.Comparison) bool { return c.Op == "=" && catalog.SameName(c.Name, test.Name) }
		isVariable := cd.sourcesOf(operand{lock, test.Value})&^ir.FromConst != 0
		isKey := test.Op == "=" && isVariable && !heuristic.StateColumn.Matches(test.Name)
		if isKey && slices.ContainsFunc(store.FilterOf(record.effect()).Comparisons, selectsBy) {
			return false // a write of the whole row stores its key again
		}
		return !areAll || slices.ContainsFunc(changed, isColumn)
	}
	return !slices.ContainsFunc(store.FilterOf(lock.effect()).Comparisons, mayChange)
}

// needsRowOf reports whether a delivery gets to write only if query finds a row.
func (cd *code) needsRowOf(query, write step) bool {
	level := ir.Fork(query, write)
	if level < 0 {
		return false
	}
	miss := outcome.NoRow
	if e := query.node().Entry; e != nil && catalog.FailsWithoutRow(e.Symbol) {
		miss = outcome.NotFound
	}
	return cd.prog.Outcomes.After(query[level:], miss).Runs(write[level:]) == outcome.Never
}
