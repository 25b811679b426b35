package facts

import (
	"errors"
	"reflect"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file decides whether a new transaction, which holds its row locks longer, could deadlock.

// checkLocks fails unless a statement can take its locks while those of an earlier write are held.
func (p *Program) checkLocks(s *edit.Site, write, later action) error {
	first, second := write.effect.Table, later.effect.Table
	var obstacle string
	switch {
	case later.kind != writesRows && !later.effect.Lock:
	case slices.Contains(Databases(s.Module), "mysql") && !p.suitsInnoDB(write, later):
		obstacle = later.place() + " may need rows or gaps that MySQL has locked for the write to " + first
	case first != second && p.mayWait(write) && p.mayWait(later) && p.mayLockInOrder(second, first):
		obstacle = "other code locks " + second + " before " + first
	case later.onlyInserts():
		if first == second && kindOfWrite(write.effect) == Claims { // each waits for the other's row
			obstacle = "one transaction would create several rows of " + first + " that other messages create too"
		}
	case first != second && slices.Contains(p.lockedTables(write), second) && !p.keepsKeys(later.effect):
		obstacle = "the write to " + first + " may take a shared lock on " + second + " that a later statement must raise"
	case write.onlyInserts():
	case first == second:
		if !locksSameRows(write, later) {
			obstacle = "one transaction would lock several rows of " + first
		}
	}
	if obstacle == "" {
		return nil
	}
	return errors.New(obstacle + ", so two transactions could deadlock")
}

// mayWait reports whether a statement waits for another transaction that has its row.
func (p *Program) mayWait(a action) bool {
	if a.kind != writesRows {
		return a.effect.Lock
	}
	return !a.onlyInserts() || p.createsSharedRow(a.effect)
}

// createsSharedRow reports whether e is an insert that ignores duplicates, and so waits for another one like a
// lock. The record of a message does not count, since no other message has that row.
func (p *Program) createsSharedRow(e *ir.Effect) bool {
	isRecord := func(c ir.Call) bool { return c.Node.HasEffect(e.SharesTable) }
	return classify.IgnoresDuplicates(e) && !(action{kind: writesRows, effect: e}).recordsArrival() && !slices.ContainsFunc(p.inboxInserts(), isRecord)
}

// keepsKeys reports whether e is an update of no unique key. In PostgreSQL, only that passes the lock of a reference.
func (p *Program) keepsKeys(e *ir.Effect) bool {
	columns, _ := e.Columns()
	table := p.Table(e.Table)
	isKey := func(column string) bool { return table != nil && slices.Contains(slices.Concat(table.Keys...), column) }
	return e.Op == catalog.Update && !slices.ContainsFunc(columns, isKey)
}

// suitsInnoDB reports whether two statements can hold their locks together in MySQL, where a write also
// locks gaps, the rows that it reads, and those that it refers to.
func (p *Program) suitsInnoDB(write, later action) bool {
	addsOnlyItsRow := func(a action) bool {
		return a.kind == writesRows && a.onlyInserts() && (a.effect.Statement == nil || len(a.effect.Statement.Tables) == 1)
	}
	needs := func(a, of action) bool { return slices.Contains(p.lockedTables(a), of.effect.Table) }
	switch {
	case !needs(write, later) && !needs(later, write), addsOnlyItsRow(write) && addsOnlyItsRow(later):
		return true
	case write.effect.SharesTable(later.effect):
		return !write.onlyInserts() && locksSameRows(write, later)
	}
	return addsOnlyItsRow(later) && !needs(write, later) && !p.mayReferToOtherRow(later, write) // a child of the locked row
}

// lockedTables returns the tables that a statement names, and those to which its own refers.
func (p *Program) lockedTables(a action) []string {
	tables := []string{a.effect.Table}
	if s := a.effect.Statement; s != nil {
		tables = append(tables, s.Tables...)
	}
	if table := p.Table(a.effect.Table); table != nil {
		for _, key := range table.ForeignKeys {
			tables = append(tables, key.Table)
		}
	}
	return tables
}

// mayReferToOtherRow reports whether an insert has a foreign key to the table of a write, with a value by which that does not select.
func (p *Program) mayReferToOtherRow(insert, write action) bool {
	table, s := p.Table(insert.effect.Table), insert.effect.Statement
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
func (p *Program) mayLockInOrder(first, second string) bool {
	callsThatLock := func(table string) []ir.Call {
		return p.callsWith(func(e *ir.Effect) bool {
			locks := func(s Statement) bool { return s.Locks || p.createsSharedRow(e) }
			return usesTable(e, table) && slices.ContainsFunc(p.statementsWith([]ir.Effect{*e}), locks)
		})
	}
	return runInOrder(callsThatLock(first), callsThatLock(second), func(c ir.Call) bool {
		return p.prog.Handlers.Reaches(c.Func.Symbol) || paths.TransactionsOf(p.prog.Program).MayBeOpen([]ir.Call{c})
	})
}

// runInOrder reports whether a function makes one of the earlier calls, and then a later one that counts.
func runInOrder(earlier, later []ir.Call, counts func(ir.Call) bool) bool {
	return slices.ContainsFunc(later, func(b ir.Call) bool {
		precedes := func(a ir.Call) bool {
			return a.Func == b.Func && a != b && cfg.GraphOf(a.Func).Precedes(a.Node, b.Node)
		}
		return slices.ContainsFunc(earlier, precedes) && counts(b)
	})
}

// callsWith returns the statements that have a matching effect, and the calls of their functions.
// It stops at a callback, whose helper also runs those of other code.
func (p *Program) callsWith(matches func(*ir.Effect) bool) (calls []ir.Call) {
	for f, n := range p.prog.IR.Calls() {
		if n.HasEffect(matches) {
			calls = append(calls, ir.Call{Func: f, Node: n})
		}
	}
	seen := map[*ir.Func]bool{}
	for i := 0; i < len(calls); i++ {
		if f := calls[i].Func; !seen[f] && f.Parent == "" {
			seen[f], calls = true, append(calls, p.prog.Calls.Edges().Callers[f]...)
		}
	}
	return calls
}
