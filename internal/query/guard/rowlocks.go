package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/store"
)

// This file decides whether a locking read has a row to hold. FOR UPDATE locks only the rows that it
// returns, so two deliveries pass this check at once:
//
//	SELECT 1 FROM refunds WHERE id = $1 AND status IN ('paid', 'closed') FOR UPDATE
//
// Two forms are known to hold the row. Either the work is done only if the query finds a row, or
// the query finds its row whether or not the work is done.

// holdsRow reports whether lock keeps a second delivery from query until the first has made record.
func (c *guardedCall) holdsRow(lock, query, record step) bool {
	e, isOnRecord := lock.effect(), record.hasTableOf(lock)
	switch {
	case e.Kind != catalog.Read || !isLockingRead(e): // a lock on a key, or an isolation level, needs no row
		return true
	case lock.readsUnlocked(query, record):
		return false
	case isOnRecord && record.effect().Op == catalog.Insert: // the row is not there yet
		return false
	case e.SkipLocked: // a row that the first delivery holds looks like a missing one
		return c.needsRowOf(lock)
	case isOnRecord && !c.fd.matchesRegardless(lock, record):
		return c.needsRowOf(lock)
	}
	return true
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
	mayChange := func(test store.Comparison) bool {
		isVariable := cd.sourcesOf(operand{lock, test.Value})&^ir.FromConst != 0
		if isKey := test.Op == "=" && isVariable && !heuristic.StateColumn.Matches(test.Name); isKey {
			return false // a write of the whole row stores its key again
		}
		return !areAll || slices.ContainsFunc(changed, func(name string) bool { return store.SameColumn(test.Name, name) || sameField(test.Name, name) })
	}
	return !slices.ContainsFunc(store.FilterOf(lock.effect()).Comparisons, mayChange)
}

// needsRowOf reports whether a delivery gets to the write only if query finds a row.
func (c *guardedCall) needsRowOf(query step) bool {
	write := c.chain.Path
	level := ir.Fork(query, write)
	if level < 0 {
		return false
	}
	miss := outcome.NoRow
	if e := query.node().Entry; e != nil && catalog.FailsWithoutRow(e.Symbol) {
		miss = outcome.NotFound
	}
	return c.fd.prog.Outcomes.After(query[level:], miss).Runs(write[level:]) == outcome.Never
}
