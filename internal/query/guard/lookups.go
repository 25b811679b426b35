package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file relates an insert to an earlier lookup of its row.

// UnlockedLookup finds a lookup of the row that e inserts and the call in the same
// function that leads to the insert. It fails if a lock, claim or unique insert on
// the chain would separate concurrent deliveries.
func (fd *Finder) UnlockedLookup(chain *paths.Chain, e *ir.Effect) (look, insert ir.Call, ok bool) {
	for _, l := range chain.Path {
		g := cfg.GraphOf(l.Func)
		for n := range l.Func.Calls() {
			if n == l.Node || !g.OnSamePath(n, l.Node) {
				continue
			}
			if fd.mayLock(chain.UpTo(l.Func), n) || fd.stoppingClaim(l, n, e.KnownTable()).IsValid() {
				return ir.Call{}, ir.Call{}, false
			}
			if g.Before(n, l.Node) && fd.looksUpRow(l.Func, n, e) && skipsIfFound(g, n, l.Node) {
				look, insert = ir.Call{Func: l.Func, Node: n}, l
			}
		}
	}
	return look, insert, look.Node != nil
}

// LockedLookup returns a lookup of the row that e inserts, if the insert is skipped when it finds
// one and a lock is taken before the insert. Otherwise it returns nil.
func (fd *Finder) LockedLookup(chain *paths.Chain, e *ir.Effect) (look *ir.Node) {
	locked := false
	for _, l := range chain.Path {
		g := cfg.GraphOf(l.Func)
		for n := range l.Func.Calls() {
			if n == l.Node || !g.Before(n, l.Node) {
				continue
			}
			locked = locked || fd.mayLock(chain.UpTo(l.Func), n)
			if !locked || !fd.looksUpRow(l.Func, n, e) {
				continue
			}
			if skipsIfFound(g, n, l.Node) && !fd.isAvoidable(chain.UpTo(l.Func), g.BlockOf(n), selectsKind) {
				look = n
			}
		}
	}
	return look
}

// lookupUnderLock recognizes an insert that runs only if a lookup under a lock has not found its row,
// whatever the code does with a row that it finds:
//
//	tx.Exec("SELECT pg_advisory_xact_lock(hashtext($1))", id)
//	if row, err := find(tx, id); err == nil { return renew(tx, row) }
//
// It is sound if the second delivery waits for the commit of the first, and then finds its row.
func (q *duplicateQuery) lookupUnderLock() (found Evidence) {
	fd, write := q.fd, step(q.chain.Path)
	if !isPlainInsert(write.effect()) || !q.locked() {
		return found
	}
	readsTable := func(x Access) bool { return isLookup(x) && x.seemsToHaveTableOf(write.effect()) }
	for _, query := range fd.stepsWith(q.chain, fd.indexed(tableLookupSteps.onTableOf(write.effect()), readsTable)) {
		if !query.alwaysPrecedes(write) {
			continue
		}
		// A row that the first delivery inserts is not there to be locked.
		locks := slices.DeleteFunc(fd.locksOver(query, q.chain), func(lock step) bool { return lock.effect().Lock && lock.hasTableOf(write) })
		level := ir.Fork(query, write)
		skipsAfter := func(o outcome.Outcome) bool {
			return fd.prog.Outcomes.After(query[level:], o).Runs(write[level:]) == outcome.Never
		}
		if len(locks) == 0 || !fd.findsInsertedRow(query, write) || !skipsAfter(outcome.OneRow) {
			continue
		}
		excludesOthers := func(lock step) bool { return fd.makesOthersWait(lock, query, write) }
		admitsFirst := !skipsAfter(outcome.NoRow) || query.effect().Statement == nil && !skipsAfter(outcome.NotFound)
		findsRow := query.hasTableOf(write) && !fd.mayConfuseKeys(query, write)
		if findsRow && slices.ContainsFunc(locks, excludesOthers) && skipsAfter(outcome.Fails) && admitsFirst {
			return proven(atCall(verdict.StoredStateCheck, query[level].Node))
		}
		found = suspected(atCall(verdict.PossibleGuard, query[level].Node))
	}
	return found
}

// findsInsertedRow reports whether query selects, by a key from the message, the row that insert adds.
func (cd *code) findsInsertedRow(query, insert step) bool {
	var from ir.Sources
	for _, c := range query.row() {
		from |= cd.sourcesOf(c.operand)
	}
	isOmitted := func(c ir.Clause) bool { // as the optional conditions of First(&row) are
		return c.Kind == "where" && c.Text == "" && len(c.Keys)+len(c.Params) == 0 && (c.Filter == nil || isUnset(c.Filter))
	}
	isRead := store.FilterOf(query.effect()).Unread == slicex.Count(query.effect().Data.Clauses, isOmitted)
	return isRead && from.IsOnlyMessage() && cd.comparedKey(query, insert.wholeRow()) != nil
}

// wholeRow is like insertedRow, but also has the columns of an entity that a caller has built.
func (s step) wholeRow() []rowColumn {
	row := s.insertedRow()
	if e := s.effect(); e.Entity != nil {
		for _, c := range e.Entity.Columns {
			row = append(row, rowColumn{sqltext.Column{Name: c.Column}, operand{s, e.Data.Whole.Field(c.Field)}})
		}
	}
	return row
}

// mayConfuseKeys reports whether query and insert may have different values for a column, although these have
// the same inputs, as two entries of one map do. The function that leads to both must tell the values apart.
func (cd *code) mayConfuseKeys(query, insert step) bool {
	level := ir.Fork(query, insert)
	return slices.ContainsFunc(query.row(), func(key rowColumn) bool {
		hasValue := func(c rowColumn) bool {
			if key.value == nil || c.value == nil {
				return false
			}
			x, y := cd.localsOf(key.operand, level), cd.localsOf(c.operand, level)
			return includes(x, y) && includes(y, x)
		}
		storesKey := func(c rowColumn) bool { return catalog.SameName(c.Name, key.Name) && hasValue(c) }
		return len(cd.constsOf(key)) != 1 && (slicex.Count(query.row(), hasValue) != 1 || !slices.ContainsFunc(insert.wholeRow(), storesKey))
	})
}

// OwnGuard returns a call that may keep the write w from running again once it has run, or nil. That is a
// lookup of a row that is inserted with it, or a claim that does not satisfy exclude.
func (fd *Finder) OwnGuard(w paths.Witness, exclude func(ir.Call) bool) *ir.Node {
	for _, at := range w.Path {
		g := cfg.GraphOf(at.Func)
		for n := range at.Func.Calls() {
			testsResult := func(d cfg.Decision) bool { return TestsResult(d.Block, n) }
			isLookedUp := func(x Access) bool { return !x.External && x.Inserts() && fd.looksUpRow(at.Func, n, x.Effect) }
			switch {
			case !g.Before(n, at.Node):
			case skipsIfFound(g, n, at.Node) && fd.checks.callAccesses(at.Func, at.Node).has(isLookedUp):
				return n
			case !slices.ContainsFunc(g.Decisions(at.Node), testsResult), exclude(ir.Call{Func: at.Func, Node: n}):
			case fd.stoppingClaim(at, n, w.Effect.KnownTable()).IsValid():
				return n
			}
		}
	}
	return nil
}

// looksUpRow reports whether n reads the table of e by a key from the message and
// changes nothing. A sum is about many rows.
func (cd *code) looksUpRow(f *ir.Func, n *ir.Node, e *ir.Effect) bool {
	reads := false
	for _, t := range cd.checks.Accesses(f, n) {
		if t.Op != ir.KeyGet || t.Effect != nil && t.Effect.Statement != nil && t.Effect.Statement.Sums {
			return false
		}
		reads = reads || t.seemsToHaveTableOf(e)
	}
	return reads && cd.checks.CallUsesMessage(f, n)
}

// seemsToHaveTableOf reports whether t is likely to access the table of e.
func (t *Access) seemsToHaveTableOf(e *ir.Effect) bool {
	switch {
	case t.Effect == nil:
		return false
	case t.Effect.Table == "" && e.Table == "": // neither is known
		return true
	}
	return ir.CompareTables(t.tables, e.TableIDs()) >= ir.LikelySame
}

// skipsIfFound reports whether the call to is skipped when the lookup on finds a
// record.
func skipsIfFound(r *cfg.Graph, on, to *ir.Node) bool { return requiresMiss(r.Decisions(to), on) }

// requiresMiss is like skipsIfFound, given the decisions that lead to the call.
func requiresMiss(decisions []cfg.Decision, on *ir.Node) bool {
	for _, d := range decisions {
		for _, t := range d.CallTests() {
			if t.Node == on.ID && t.Kind == ir.TestsPresence && t.OnTrue == (d.Side == 0) {
				return false // it needs the record, even if an earlier test tolerates a missing one
			}
		}
	}
	return slices.ContainsFunc(decisions, func(d cfg.Decision) bool {
		return slices.ContainsFunc(d.CallTests(), func(t ir.CallTest) bool {
			switch isRequired := t.OnTrue == (d.Side == 0); t.Kind {
			case ir.TestsSuccess, ir.TestsPresence, ir.TestsBool:
				return t.Node == on.ID && !isRequired
			case ir.TestsErrorKind: // errors.Is(err, ErrNotFound)
				return t.Node == on.ID && isRequired
			}
			return false
		})
	})
}

// FlaggingLookup finds a test for an earlier row whose answer the insert e stores, in place of
// skipping the insert:
//
//	n.Duplicate, err = repo.KeyUsed(ctx, n.Key)
//	err = repo.Create(ctx, n)
//
// Two deliveries can both get the answer no. It fails if a lock or a unique key on the columns
// of the test would separate them, or if the keys of the table are unknown.
func (fd *Finder) FlaggingLookup(chain *paths.Chain, e *ir.Effect) (look, insert ir.Call, ok bool) {
	for _, at := range chain.Path {
		for n := range at.Func.Calls() {
			if !n.BoolResult || n == at.Node || !cfg.GraphOf(at.Func).Before(n, at.Node) {
				continue
			}
			isStored := slices.ContainsFunc(at.Node.ArgLineage, func(arg *ir.Lineage) bool { return arg.DependsOnCall(n.ID) })
			if isStored && fd.looksUpRow(at.Func, n, e) && fd.lacksKeyFor(at.Func, n, e) {
				look, insert = ir.Call{Func: at.Func, Node: n}, at
			}
		}
	}
	return look, insert, look.Node != nil && !fd.holdsLock(chain)
}

// lacksKeyFor reports whether the lookups of n select rows of the table of e by columns that
// include none of its unique keys.
func (fd *Finder) lacksKeyFor(f *ir.Func, n *ir.Node, e *ir.Effect) bool {
	t := fd.prog.Store.TableOf(e)
	return t != nil && !fd.checks.callAccesses(f, n).has(func(x Access) bool {
		if x.Effect == nil {
			return true
		}
		tested := store.ConditionColumns(x.Effect)
		isUntested := func(column string) bool {
			return !slices.ContainsFunc(tested, func(name string) bool { return catalog.SameName(heuristic.Unqualified(name), column) })
		}
		return len(tested) == 0 || slices.ContainsFunc(t.Keys, func(key []string) bool { return !slices.ContainsFunc(key, isUntested) })
	})
}

// LacksRecord reports whether g looks a message up in an inbox to which some handler that makes
// the lookup never adds it.
func (fd *Finder) LacksRecord(g *Check) bool {
	if g.Tentative || len(g.Claims) > 0 || !slices.ContainsFunc(g.Lookups, isInboxAccess) {
		return false
	}
	return slices.ContainsFunc(fd.To(g.Func, g.Node), func(chain paths.Chain) bool {
		changes := fd.footprintAlong(chain.Path)
		return !changes.writesUnknownTable() && !slices.ContainsFunc(g.Lookups, changes.writes)
	})
}
