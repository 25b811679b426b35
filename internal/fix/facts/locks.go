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
	first, second := write.table(), later.table()
	var obstacle string
	switch {
	case later.kind != writesRows && !later.effect.Lock:
	case slices.Contains(Databases(s.Module), "mysql") && !p.suitsInnoDB(write, later):
		obstacle = later.place() + " may need rows or gaps that MySQL has locked for the write to " + first.String()
	case !first.MustBe(second) && p.mayWait(write) && p.mayWait(later) && p.mayLockInOrder(second, first):
		obstacle = "other code locks " + second.String() + " before " + first.String()
	case later.onlyInserts():
		if first.MayBe(second) && kindOfWrite(write.effect) == Claims { // each waits for the other's row
			obstacle = "one transaction would create several rows of " + first.String() + " that other messages create too"
		}
	case !first.MustBe(second) && slices.ContainsFunc(p.lockedTables(write), second.MayBe) && !p.keepsKeys(later.effect):
		obstacle = "the write to " + first.String() + " may take a shared lock on " + second.String() + " that a later statement must raise"
	case write.onlyInserts():
	case first.MayBe(second):
		if !first.MustBe(second) || !locksSameRows(write, later) {
			obstacle = "one transaction would lock several rows of " + first.String()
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
	isRecord := func(c ir.Call) bool {
		return c.Node.HasEffect(func(record *ir.Effect) bool { return record.TableID().MustBe(e.TableID()) })
	}
	return classify.IgnoresDuplicates(e) && !(action{kind: writesRows, effect: e}).recordsArrival() && !slices.ContainsFunc(p.inboxInserts(), isRecord)
}

// keepsKeys reports whether e is an update of no unique key. In PostgreSQL, only that passes the lock of a reference.
func (p *Program) keepsKeys(e *ir.Effect) bool {
	columns, _ := e.Columns()
	isKey := func(column string) bool {
		return slices.ContainsFunc(p.possibleTables(e.TableID()), func(t *sqltext.Table) bool { return slices.Contains(slices.Concat(t.Keys...), column) })
	}
	return e.Op == catalog.Update && !slices.ContainsFunc(columns, isKey)
}

// suitsInnoDB reports whether two statements can hold their locks together in MySQL, where a write also
// locks gaps, the rows that it reads, and those that it refers to.
func (p *Program) suitsInnoDB(write, later action) bool {
	addsOnlyItsRow := func(a action) bool {
		return a.kind == writesRows && a.onlyInserts() && len(a.effect.OtherTables()) == 0
	}
	needs := func(a, of action) bool { return slices.ContainsFunc(p.lockedTables(a), of.table().MayBe) }
	switch {
	case !needs(write, later) && !needs(later, write), addsOnlyItsRow(write) && addsOnlyItsRow(later):
		return true
	case write.table().MayBe(later.table()):
		return write.table().MustBe(later.table()) && !write.onlyInserts() && locksSameRows(write, later)
	}
	return addsOnlyItsRow(later) && !needs(write, later) && !p.mayReferToOtherRow(later, write) // a child of the locked row
}

// lockedTables returns the tables that a statement names, and those to which its own refers.
func (p *Program) lockedTables(a action) []ir.TableID {
	tables := a.tables()
	for _, key := range p.foreignKeys(a.table()) {
		tables = append(tables, ir.TableNamed(key.Table))
	}
	return tables
}

// mayReferToOtherRow reports whether an insert has a foreign key to the table of a write, with a value by which that does not select.
func (p *Program) mayReferToOtherRow(insert, write action) bool {
	s := insert.effect.Statement
	return slices.ContainsFunc(p.foreignKeys(insert.table()), func(key sqltext.ForeignKey) bool {
		isOther := func(c sqltext.Column) bool {
			selects := func(by store.Comparison) bool { return reflect.DeepEqual(by.Value, insert.effect.LineageOf(c)) }
			return slices.Contains(key.Columns, c.Name) && !slices.ContainsFunc(store.FilterOf(write.effect).Comparisons, selects)
		}
		return ir.TableNamed(key.Table).MayBe(write.table()) && (s == nil || slices.ContainsFunc(s.Set, isOther))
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
func (p *Program) mayLockInOrder(first, second ir.TableID) bool {
	callsThatLock := func(table ir.TableID) []ir.Call {
		return p.callsWith(func(e *ir.Effect) bool {
			locks := func(s Statement) bool { return s.Locks || p.createsSharedRow(e) }
			return mayTarget(e, table) && slices.ContainsFunc(p.statementsWith([]ir.Effect{*e}), locks)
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
	for _, s := range p.allStatements() {
		if matches(s.effect) {
			calls = append(calls, s.Call)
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
