package facts

import (
	"reflect"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file decides whether a new transaction, which holds its row locks longer, could deadlock.

// checkLocks fails unless a statement can take its locks while those of an earlier write are held.
func (q *Program) checkLocks(s *edit.Site, write, later action) error {
	first, second, isMySQL := write.effect.Table, later.effect.Table, slices.Contains(Databases(s.Module), "mysql")
	refers := func(key sqltext.ForeignKey) bool { return key.Table == second }
	var obstacle string
	switch table := q.Table(first); {
	case later.kind != writesRows && !later.effect.Lock:
	case isMySQL && first == second && write.onlyInserts() && !later.onlyInserts():
		obstacle = "a later statement may wait for the lock of another delivery's insert into " + first
	case later.onlyInserts() && first == second && kindOfWrite(write.effect) == Claims: // each waits for the other's row
		obstacle = "one transaction would create several rows of " + first + " that other messages create too"
	case write.onlyInserts():
		// In PostgreSQL, the lock of a reference does not block a plain update.
		isBlocked := later.effect.Lock || later.effect.Op == catalog.Delete || isMySQL && !later.onlyInserts()
		if isBlocked && table != nil && slices.ContainsFunc(table.ForeignKeys, refers) {
			obstacle = "the foreign key of " + first + " takes a shared lock that a later statement must raise"
		}
	case later.onlyInserts():
		if isMySQL && q.mayReferToOtherRow(later, write) {
			obstacle = "the foreign key of " + second + " may lock a second row of " + first
		}
	case first == second:
		if !locksSameRows(write, later) {
			obstacle = "one transaction would lock several rows of " + first
		}
	case q.mayLockInOrder(second, first):
		obstacle = "other code locks " + second + " before " + first
	}
	if obstacle == "" {
		return nil
	}
	return edit.Decline(obstacle+", so two transactions could deadlock", "begin a transaction that locks the rows in a fixed order")
}

// mayReferToOtherRow reports whether an insert has a foreign key to the table of a write, with a value by which that does not select.
func (q *Program) mayReferToOtherRow(insert, write action) bool {
	table, s := q.Table(insert.effect.Table), insert.effect.Statement
	return table != nil && slices.ContainsFunc(table.ForeignKeys, func(key sqltext.ForeignKey) bool {
		isOther := func(c sqltext.Column) bool {
			selects := func(by store.Comparison) bool { return reflect.DeepEqual(by.Value, insert.effect.LineageOf(c)) }
			return slices.Contains(key.Columns, c.Name) && !slices.ContainsFunc(store.FilterOf(write.effect).Comparisons, selects)
		}
		return key.Table == write.effect.Table && (s == nil || slices.ContainsFunc(s.Set, isOther))
	})
}

// locksSameRows reports whether two writes to a table select their rows by the same values.
func locksSameRows(a, b action) bool {
	first, second := store.FilterOf(a.effect).Comparisons, store.FilterOf(b.effect).Comparisons
	if a.Call == b.Call || len(first) == 0 { // a loop, a helper or an upsert may be given different rows
		return len(first)+len(second) == 0 && a.effect.Statement != nil && a.effect.Statement.Verb == sqltext.VerbUpdate
	}
	isSame := func(x, y store.Comparison) bool {
		return x.Name == y.Name && x.Literal == y.Literal && reflect.DeepEqual(x.Value, y.Value)
	}
	return slices.EqualFunc(first, second, isSame)
}

// mayLockInOrder reports whether a transaction, or a handler that a fix may give one, locks rows of two tables in that order.
func (q *Program) mayLockInOrder(first, second string) bool {
	earlier := q.callsThatLock(first)
	return slices.ContainsFunc(q.callsThatLock(second), func(b ir.Call) bool {
		precedes := func(a ir.Call) bool {
			return a.Func == b.Func && a != b && cfg.GraphOf(a.Func).Precedes(a.Node, b.Node)
		}
		return slices.ContainsFunc(earlier, precedes) &&
			(q.prog.Handlers.Reaches(b.Func.Symbol) || paths.TransactionsOf(q.prog.Program).MayBeOpen([]ir.Call{b}))
	})
}

// callsThatLock returns the statements that lock existing rows of a table, and the calls of their
// functions. It stops at a callback, whose helper also runs those of other code.
func (q *Program) callsThatLock(table string) (calls []ir.Call) {
	for f, n := range q.prog.IR.Calls() {
		if slices.ContainsFunc(q.statementsWith(n.Effects), func(s Statement) bool { return s.Locks && s.Table == table }) {
			calls = append(calls, ir.Call{Func: f, Node: n})
		}
	}
	seen := map[*ir.Func]bool{}
	for i := 0; i < len(calls); i++ {
		if f := calls[i].Func; !seen[f] && f.Parent == "" {
			seen[f], calls = true, append(calls, q.prog.Calls.Edges().Callers[f]...)
		}
	}
	return calls
}
