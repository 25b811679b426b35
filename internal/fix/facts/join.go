package facts

import (
	"errors"
	"go/ast"
	"go/types"
	"reflect"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file answers whether statements that commit separately may share a transaction.

// actionsIn returns the actions of some code in the function of s, with paths that start there.
func actionsIn(s *edit.Site, code ast.Node) ([]action, error) {
	w, f := Of(s.Package).newStepWalker(), funcOf(s)
	for _, c := range callsOfNode(s, code) {
		if c.Func == f {
			w.visit([]ir.Call{c}, afterCall)
		}
	}
	return w.actions()
}

// OnlyReads reports whether some code in the function of s is known to have no lasting effect.
func OnlyReads(s *edit.Site, code ast.Node) bool {
	actions, err := actionsIn(s, code)
	return err == nil && !slices.ContainsFunc(actions, func(a action) bool { return a.kind != readsRows })
}

// MayJoin returns an error unless the actions of some code around s have the same results in one
// new transaction. The caller makes the statements use it, and follows their errors within the code.
func MayJoin(s *edit.Site, code ast.Node) error {
	q := Of(s.Package)
	if IsPanicDropped(s) {
		return edit.Decline("the code recovers from a panic, which would hide the rollback of the earlier writes", "return the panic as an error")
	}
	if v := rememberedIn(s, code); v != nil {
		return errors.New("a rollback would not undo the change to " + v.Name() + ", which a redelivery would find")
	}
	actions, err := actionsIn(s, code)
	for _, write := range actions {
		if write.kind != writesRows || slices.Contains(q.inboxInserts(), write.Call) {
			continue
		}
		if table := q.Table(write.effect.Table); table != nil && table.NoRollback {
			return errors.New(table.Name + " was created with a storage engine that has no transactions")
		}
		if st := write.effect.Statement; st != nil && st.Rereads && write.onlyInserts() { // as for the next number
			return errors.New(write.place() + " reads its own table, and would miss the rows that other deliveries have not committed yet")
		}
		// A loop around the code begins a transaction for each iteration.
		isRepeated := slices.ContainsFunc(write.path[1:], func(c ir.Call) bool { return c.Node.InLoop })
		if at := s.CallAt(write.path[0].Node.Pos.Start()); at != nil && edit.Encloses(code, at.Innermost()) {
			isRepeated = true
		}
		for _, later := range actions {
			if write.precedes(later.step) || isRepeated && later.Call == write.Call {
				if err := q.checkUncommitted(s, write, later); err != nil {
					return err
				}
			}
		}
	}
	return err
}

// checkUncommitted fails unless an action may run while an earlier write, which used to be committed by then, is not.
func (q *Program) checkUncommitted(s *edit.Site, write, later action) error {
	name := write.effect.Table
	switch txs := paths.TransactionsOf(q.prog.Program); {
	case txs.Place(write.path) == paths.Inside && txs.Share(write.path, later.path) == paths.Together: // nothing changes
	case later.kind == unknownAction, later.kind == requests, later.kind == writesKey:
		return errors.New(later.place() + " would run before the writes are committed")
	case IsFailureDropped(s):
		return edit.Decline("a caller drops the error, which would hide the rollback of the earlier writes", "have a failed message delivered again")
	case name == "", later.kind == publishes:
	case firesWrites(q.Table(name)) && !later.recordsArrival(), later.kind == writesRows && firesWrites(q.Table(later.effect.Table)):
		return errors.New("it is not known what a trigger would lock or see with " + later.place() + " and the write to " + name + " in one transaction")
	case later.effect.Table == name && later.kind == writesRows && !write.onlyInserts() && later.onlyInserts():
		return errors.New("the code replaces rows of " + name + ", and would miss the rows that other deliveries have not committed yet")
	case q.needsLaterTime(write, later):
		return errors.New("rows of " + name + " may have to differ in their time, but now() is constant in a transaction")
	case q.readsOtherRows(write, later):
		return errors.New(later.place() + " reads " + name + ", and would miss the rows that other deliveries have not committed yet")
	default:
		return q.checkLocks(s, write, later)
	}
	return nil
}

// readsOtherRows reports whether a statement may read rows that an earlier write has not locked, as a sum does.
func (q *Program) readsOtherRows(write, later action) bool {
	name, s := write.effect.Table, later.effect.Statement
	mayShowTable := func(other string) bool {
		isTarget, mayBeView := later.kind == writesRows && other == later.effect.Table, q.Table(name) != nil && q.Table(other) == nil
		return !isTarget && (other == name || mayBeView)
	}
	switch {
	case later.effect.Table != name:
		return s != nil && slices.ContainsFunc(s.Tables, mayShowTable)
	case later.kind == readsRows:
		return !q.readsBack(write, later) && (write.onlyInserts() || !locksSameRows(write, later))
	}
	return s != nil && s.Rereads
}

// readsBack reports whether a query selects one row, by fields that an earlier write has selected it by or stored.
func (q *Program) readsBack(write, query action) bool {
	keys := write.effect.Data.Values()
	if !write.onlyInserts() {
		keys = slicex.Map(store.FilterOf(write.effect).Comparisons, func(c store.Comparison) *ir.Lineage { return c.Value })
	}
	fieldOf := func(value *ir.Lineage) string {
		if value == nil || len(value.Refs) != 1 {
			return ""
		}
		return value.Refs[0].Field
	}
	isOther := func(c store.Comparison) bool {
		return !slices.ContainsFunc(keys, func(key *ir.Lineage) bool {
			if write.Func == query.Func {
				return key != nil && reflect.DeepEqual(key, c.Value)
			}
			return fieldOf(key) != "" && fieldOf(key) == fieldOf(c.Value)
		})
	}
	return q.fixesKey(query.effect.Table, slices.DeleteFunc(store.FilterOf(query.effect).Comparisons, isOther))
}

// needsLaterTime reports whether a statement may rely on a later now() than an earlier write to its table.
func (q *Program) needsLaterTime(write, later action) bool {
	table, s := q.Table(write.effect.Table), later.effect.Statement
	isNow := func(c sqltext.Column) bool { return c.From == sqltext.FromNow }
	isTime := func(column string) bool { return strings.HasPrefix(table.Types[column], "timestamp") }
	switch {
	case later.effect.Table != write.effect.Table:
		return false
	case s != nil && slices.ContainsFunc(s.Compared, isNow):
		return true
	case later.kind != writesRows, !write.onlyInserts(), !later.onlyInserts():
		return false
	case table == nil:
		return s != nil && slices.ContainsFunc(s.Set, isNow)
	}
	return slices.ContainsFunc(table.Columns, isTime) // it may order the two rows
}

// firesWrites reports whether a table, which may be nil, has a trigger that changes other rows. The rules do not see those.
func firesWrites(table *sqltext.Table) bool {
	return table != nil && slices.ContainsFunc(table.Triggers, func(t sqltext.Trigger) bool { return t.Writes })
}

// IsFailureDropped reports whether a caller of the function of s lets a message succeed although that function fails.
func IsFailureDropped(s *edit.Site) bool {
	chains, _ := Of(s.Package).chainsTo(s)
	for _, chain := range chains {
		if slices.ContainsFunc(chain.Path[:len(chain.Path)-1], func(c ir.Call) bool { return Frame{pkg: s.Package, call: c}.SwallowsError() }) {
			return true
		}
	}
	return false
}

// IsPanicDropped reports whether the function of s, or one between it and a handler, recovers from a
// panic and is not seen to report it.
func IsPanicDropped(s *edit.Site) bool {
	sites := []*edit.Site{s}
	chains, _ := Of(s.Package).chainsTo(s)
	for _, chain := range chains {
		for _, c := range chain.Path {
			sites = append(sites, s.CallAt(c.Node.Pos.Start()))
		}
	}
	return slices.ContainsFunc(sites, func(at *edit.Site) bool {
		return at != nil && at.Body() != nil && DropsPanic(at.File, at.Body())
	})
}

// DropsPanic is like [IsPanicDropped] for one function.
func DropsPanic(f *edit.File, fn ast.Node) bool {
	return edit.Contains(fn, func(later *ast.DeferStmt) bool {
		code := Below(f, later)
		recovers := slices.ContainsFunc(code, func(fn *edit.Func) bool { return edit.Mentions(fn.Node, "recover") })
		return recovers && !slices.ContainsFunc(code, reportsPanic)
	})
}

// reportsPanic reports whether deferred code sets an error result, panics again, or refuses the message.
func reportsPanic(fn *edit.Func) bool {
	setsError := func(assign *ast.AssignStmt) bool {
		x, v := assign.Lhs[0], fn.Var(assign.Lhs[0])
		isResult := edit.Is[*ast.StarExpr](x) || v != nil && v.Kind() == types.ResultVar
		return isResult && edit.IsError(fn.Info.TypeOf(x)) && !fn.Info.Types[assign.Rhs[0]].IsNil()
	}
	return edit.Contains(fn.Node, setsError) || edit.Contains(fn.Node, func(call *ast.CallExpr) bool {
		info := Describe(fn.Package, call)
		return NeverReturns(fn.Package, call) || info.Refuses || info.Kind == catalog.Nack || info.Kind == catalog.Requeue
	})
}
