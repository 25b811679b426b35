package guard

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file finds the writes that a redelivery runs with other inputs, or not at all,
// although no branch tests for a duplicate. Whether that makes them idempotent is unknown.
//
//	if update(draft) == 0 { insert(draft) } // a second run updates the row instead
//
// IndirectGuard tries its cases on each effect of the write, and returns the first that
// matches. The cases show that a second run may differ, not that it does no harm.

// IndirectGuard returns a reason if a redelivery may skip or alter the write at the end of
// the chain. The reason is never safe.
func (fd *Finder) IndirectGuard(chain *paths.Chain) verdict.Reason {
	changes := fd.footprintAlong(chain.Path)
	for _, e := range chain.Path[len(chain.Path)-1].Node.Effects {
		if why := verdict.FirstCase(&repeatedWrite{fd, chain, &e, changes, fd.mayRollBack(chain)},
			(*repeatedWrite).checkedPrecondition,
			(*repeatedWrite).insertAfterUpdate,
			(*repeatedWrite).conditionalSum,
			(*repeatedWrite).changedJoinedTable,
			(*repeatedWrite).changedOperand,
			(*repeatedWrite).filteredBatch,
		); why.IsValid() {
			return why
		}
	}
	return verdict.Reason{}
}

// A repeatedWrite is an effect e at the end of a chain that a redelivery reaches again.
type repeatedWrite struct {
	fd      *Finder
	chain   *paths.Chain
	e       *ir.Effect
	changes *footprint
	// atomic reports whether e may run in a transaction.
	atomic bool
}

// checkedPrecondition recognizes another statement whose outcome is used and may differ
// in a second run:
//
//	UPDATE orders SET status = 'paid' WHERE id = $1 AND status = 'open' RETURNING id
//
// The handler is likely to stop if that finds no row.
func (w *repeatedWrite) checkedPrecondition() verdict.Reason {
	return w.fd.precondition(w.chain, w.atomic, func(x Access) bool {
		if x.Op == ir.KeyGet { // a second run finds no rows
			empties := func(t *footprint) bool { return t.emptiesResult(x.Effect) }
			return w.atomic && empties(w.changes) && w.fd.changesOnPath(w.chain.Path, empties) || w.followsMove(x.Effect)
		}
		return w.fd.hasOtherOutcome(x)
	})
}

// insertAfterUpdate recognizes an insert that depends on the outcome of an update of its table:
//
//	if update(draft) == 0 { insert(draft) }
//
// A second run is likely to find the row.
func (w *repeatedWrite) insertAfterUpdate() verdict.Reason {
	if w.e.Op != catalog.Insert {
		return verdict.Reason{}
	}
	updates := func(x Access) bool {
		return x.Effect != nil && x.Effect.Op == catalog.Update && x.Effect.TableID().IsLikely(w.e.TableID())
	}
	for _, at := range w.chain.Path {
		for n := range at.Func.Calls() {
			if w.fd.checks.callAccesses(at.Func, n).has(updates) && skipsIfFound(cfg.GraphOf(at.Func), n, at.Node) {
				return atCall(verdict.PossibleGuard, n)
			}
		}
	}
	return w.fd.precondition(w.chain, w.atomic, updates)
}

// followsMove reports whether query takes any row in some state, as from a queue, and each path to the
// write first writes that column. A second run is then likely to take another row.
func (w *repeatedWrite) followsMove(query *ir.Effect) bool {
	compared, _ := store.Conditions(query)
	isKey := func(c sqltext.Column) bool {
		return c.Op == "=" && c.From == sqltext.FromParam && !heuristic.StateColumn.Matches(c.Name)
	}
	i := slices.IndexFunc(compared, func(c sqltext.Column) bool { return heuristic.StateColumn.Matches(c.Name) })
	if i < 0 || tableOf(query) == "" || slices.ContainsFunc(compared, isKey) {
		return false
	}
	state := valueflow.ReadOf(query.TableID(), compared[i].Name)
	isNew := func(set valueflow.Assignment) bool { return !set.Unchanged }
	return slices.ContainsFunc(w.chain.Path, func(at ir.Call) bool {
		return at.Func.Any(func(n *ir.Node) bool {
			isEarlier := n.Kind == ir.NodeCall && cfg.GraphOf(at.Func).AlwaysPrecedes(n, at.Node)
			return isEarlier && slices.ContainsFunc(w.fd.footprintOfCall(at.Func, n).values(state), isNew)
		})
	})
}

// conditionalSum recognizes an entity that is always saved, but whose stored state can
// skip the addition:
//
//	if !account.Credited { account.Balance += n; account.Credited = true }
//	save(account)
//
// It is only likely, because nothing shows that the row is locked.
func (w *repeatedWrite) conditionalSum() verdict.Reason {
	for _, operand := range w.e.Data.Values() {
		sums := w.chain.Sums(operand)
		if len(sums) == 0 {
			continue
		}
		fields, _ := w.chain.Parts(operand)
		for _, set := range fields {
			if set.At == nil || !slices.ContainsFunc(sums, func(d *ir.Delta) bool { return d.Field == set.At.Field }) {
				continue
			}
			upper := w.chain.UpTo(set.Func)
			upper.Tracer = w.fd.conditions
			if branch := w.fd.storedStateBranch(upper, cfg.GraphOf(set.Func), set.At.Block, w.changes); branch != nil {
				return verdict.PossibleGuard.With("in " + set.Func.Name).At(branch.Pos.Start())
			}
		}
	}
	return verdict.Reason{}
}

// changedJoinedTable recognizes a statement that reads another table which the handler
// writes:
//
//	UPDATE stock SET n = n + 1 WHERE id IN (SELECT item FROM holds)
//	DELETE FROM holds
//
// A second run is likely to select other rows, or none.
func (w *repeatedWrite) changedJoinedTable() verdict.Reason {
	s := w.e.Statement
	if s == nil {
		return verdict.Reason{}
	}
	for _, table := range s.Tables {
		changed := table != w.e.Table && w.changes.written.Has(ir.TableNamed(table))
		if changed && (w.atomic || slices.Contains(s.Consulted, table)) {
			return verdict.PossibleGuard.With("the rows of " + table)
		}
	}
	return verdict.Reason{}
}

// changedOperand recognizes a value from rows that the handler changes together with the
// write:
//
//	holds := SELECT ... FROM holds WHERE state = 'open'
//	UPDATE stock SET n = n + hold.n
//	UPDATE holds SET state = 'closed'
//
// A second run is likely to add nothing. Nor does a row that refers to a new row of a table which the
// handler clears, since it is likely to be deleted with its parent.
func (w *repeatedWrite) changedOperand() verdict.Reason {
	for _, reads := range w.inputs() {
		for _, r := range reads {
			table := r.TableID()
			own := table.IsLikely(w.e.TableID())
			writesTable := func(t *footprint) bool { return t.written.Has(w.e.KnownTable()) }
			if own && w.e.Op == catalog.Insert && !w.fd.changesOnPath(w.chain.Path, writesTable) {
				continue // only another kind of message consumes the rows
			}
			replaced := !own && w.e.Op == catalog.Update && w.changes.replaces(r)
			isNewParent := r.Statement != nil && r.Statement.Verb == sqltext.VerbInsert && w.e.Op == catalog.Insert
			changesTogether := w.atomic || own || isNewParent
			if changesTogether && (replaced || w.changes.consumes(table)) {
				return verdict.PossibleGuard.With("the rows of " + table.Guess)
			}
		}
	}
	return verdict.Reason{}
}

// filteredBatch recognizes operands that are collected from the messages beyond a stored position, which
// the handler changes in the transaction of the write:
//
//	for _, m := range batch { if m.Offset <= stored { continue }; counts[m.Key]++ }
//	UPDATE totals SET n = n + counts[key]
//	UPDATE offsets SET position = newest
//
// A second run is likely to collect nothing.
func (w *repeatedWrite) filteredBatch() verdict.Reason {
	if !w.atomic {
		return verdict.Reason{}
	}
	for i, at := range w.chain.Path {
		home := at.Func.BlockOf(at.Node)
		isEarlier := func(head int) bool {
			return cfg.GraphOf(at.Func).Follows(head, home) && !cfg.InLoop(at.Func, home, head) && mayTakeCollection(at, head)
		}
		if filter := w.positionFilter(w.chain.Path[:i+1], isEarlier); filter != nil {
			return verdict.PossibleGuard.With("in " + at.Func.Name).At(filter.Pos.Start())
		}
		for n := range at.Func.Calls() {
			if at.Node.UsesResultOf(n) && w.filtersByPosition(append(w.chain.Path[:i:i], ir.Call{Func: at.Func, Node: n})) {
				return atCall(verdict.PossibleGuard, n)
			}
		}
	}
	return verdict.Reason{}
}

// mayTakeCollection reports whether the call at uses a list to which the loop at head appends. It is
// also true if the loop appends to none, since a map or a total is not traced.
func mayTakeCollection(at ir.Call, head int) bool {
	var appends []*ir.Node
	for n := range at.Func.Calls() {
		if n.IsBuiltin() && n.Text == "append" && cfg.InLoop(at.Func, at.Func.BlockOf(n), head) {
			appends = append(appends, n)
		}
	}
	return len(appends) == 0 || slices.ContainsFunc(appends, at.Node.UsesResultOf)
}

// filtersByPosition reports whether the last call of path runs a helper with such a loop, or a
// callback that makes its test, as that of slices.DeleteFunc does.
func (w *repeatedWrite) filtersByPosition(path []ir.Call) bool {
	at := path[len(path)-1]
	return slices.ContainsFunc(w.fd.Callees(at.Func, at.Node), func(callee *ir.Func) bool {
		inside := append(slices.Clip(path), ir.Call{Func: callee})
		if callee.Parent == at.Func.Symbol && callee.BoolResult == 0 && len(callee.ResultLineage) == 1 {
			return w.testsPosition(inside, callee.ResultLineage[0])
		}
		return w.positionFilter(inside, func(int) bool { return true }) != nil
	})
}

// positionFilter returns a branch that compares a message with the position, and decides about all that
// its loop collects, or nil. The loop is in the last function of path, and satisfies match.
func (w *repeatedWrite) positionFilter(path []ir.Call, match func(head int) bool) *ir.Predicate {
	f := path[len(path)-1].Func
	for i := range f.Blocks {
		test, head := f.Blocks[i].DataTest(), cfg.InnermostLoop(f, i)
		if test == nil || test.Order == nil || head < 0 {
			continue
		}
		if match(head) && filtersCollections(f, i) && w.testsPosition(path, test.From) {
			return test
		}
	}
	return nil
}

// testsPosition reports whether a condition at the end of path depends on a message, and on a stored
// value that the handler changes beside the write.
func (w *repeatedWrite) testsPosition(path []ir.Call, condition *ir.Lineage) bool {
	reads := w.chain.Tracer.ReadsAt(path, condition)
	advances := func(t *footprint) bool { return t.detectsRepeat(reads) }
	return advances(w.changes) && w.chain.Tracer.At(path, condition).Has(ir.FromMessage) && w.fd.changesOnPath(w.chain.Path, advances)
}

// filtersCollections reports whether the loop around a branch adds to a list, map or total, and the branch
// decides about each addition.
func filtersCollections(f *ir.Func, branch int) (collects bool) {
	head := cfg.InnermostLoop(f, branch)
	for i, b := range f.Blocks {
		if !b.Appends && !b.Totals || !cfg.InLoop(f, i, head) {
			continue
		}
		if cfg.GraphOf(f).RequiredSide(branch, i) < 0 {
			return false
		}
		collects = true
	}
	return collects
}

// inputs returns the stored values behind each operand of the write, and behind the keys that are
// deleted from a map before a loop around it, which leaves only what is not stored yet.
func (w *repeatedWrite) inputs() (reads [][]valueflow.Read) {
	for _, operand := range w.e.Data.Values() {
		reads = append(reads, w.chain.Reads(operand))
	}
	for _, at := range w.chain.Path {
		for n := range at.Func.Calls() {
			deletesKey := n.IsBuiltin() && n.Text == "delete" && len(n.ArgLineage) == 2
			if deletesKey && at.Node.InLoop && cfg.GraphOf(at.Func).Precedes(n, at.Node) {
				reads = append(reads, w.chain.UpTo(at.Func).Reads(n.ArgLineage[1]))
			}
		}
	}
	return reads
}

// hasOtherOutcome reports whether the write x may tell its second run from its first.
func (fd *claimFinder) hasOtherOutcome(x Access) bool {
	switch e := x.Effect; {
	case !x.Node.DataResult, fd.hidesDuplicate(x.Func, e):
		return false
	case AppliesOnce(e), IsClaimingInsert(e), fd.isClaimingUpsert(ir.Call{Func: x.Func, Node: x.Node}, e): // it is a claim; see countedWrite
		return false
	case e.Op == catalog.Upsert: // by a row count, or by returning whether it inserted
		return e.Statement == nil || !e.Statement.Returning || isTested(x.Func, x.Node, ir.TestsBool)
	default:
		return e.Op == catalog.Update && store.MayChangeOwnCondition(e)
	}
}

// tableOf returns the table of e, or else the type of its rows.
func tableOf(e *ir.Effect) string { return cmp.Or(e.Table, classify.EntityName(e.Hints)) }

// precondition returns a reason if the chain makes another call that accesses a table as
// match requires, and uses its outcome. An earlier call must be on every path; a later
// one counts only if rollsBack is set.
func (fd *Finder) precondition(chain *paths.Chain, rollsBack bool, match func(Access) bool) verdict.Reason {
	isChecked := func(x Access) bool {
		return x.Effect != nil && (x.Op == ir.KeyGet || !x.Node.ResultsIgnored) && match(x)
	}
	for _, at := range chain.Path {
		g := cfg.GraphOf(at.Func)
		for n := range at.Func.Calls() {
			if n == at.Node || AtomicClaim([]ir.Call{{Func: at.Func, Node: n}}).IsValid() { // it guards only its callback
				continue
			}
			inTime := g.AlwaysPrecedes(n, at.Node) || (rollsBack && g.Before(at.Node, n))
			if inTime && fd.checks.callAccesses(at.Func, n).has(isChecked) && fd.mayHeed(at, n, isChecked) {
				return atCall(verdict.PossibleGuard, n)
			}
		}
	}
	return verdict.Reason{}
}

// mayHeed reports whether the outcome of an access below n that satisfies match may stop the call at.
func (fd *Finder) mayHeed(at ir.Call, n *ir.Node, match func(Access) bool) bool {
	// Only a direct callee is examined for what it passes on.
	passesOn := func(x Access) bool {
		if !match(x) || x.Op == ir.KeyGet || !slices.Contains(fd.Callees(at.Func, n), x.Func) {
			return match(x)
		}
		return fd.checks.lostClaim(x.Func, x.Node, resultSignal(x.Node)).isPassedOn()
	}
	usesRows := n.Entry == nil && n.DataResult && at.Node.UsesResultOf(n)
	return fd.checks.callAccesses(at.Func, n).has(passesOn) && (usesRows || fd.reactionTo(n, resultSignal(n), at) != proceeds)
}

// resultSignal returns how n may tell that it found no row. A row count of zero is no error.
func resultSignal(n *ir.Node) signal {
	switch {
	case n.Entry == nil, !n.ErrResult, !n.DataResult:
		return byAnyResult
	case n.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.Write && e.Statement != nil }):
		return byNoRow
	}
	return byValue
}

// isTested reports whether a branch of f makes one of the given tests on a result of n.
func isTested(f *ir.Func, n *ir.Node, kinds ...ir.TestKind) bool {
	return slices.ContainsFunc(f.Blocks, func(b ir.Block) bool {
		return slices.ContainsFunc(b.CallTests(), func(t ir.CallTest) bool { return t.Node == n.ID && slices.Contains(kinds, t.Kind) })
	})
}

// consumes reports whether the handler deletes rows of a table, or selects them by a
// column to which it then assigns a constant.
func (t *footprint) consumes(table ir.TableID) bool {
	return memo.Get(&t.consumed, table, func(table ir.TableID) bool {
		return slices.ContainsFunc(t.filtered, func(e *ir.Effect) bool {
			return table.IsLikely(e.TableID()) &&
				(e.Op == catalog.Delete || slices.ContainsFunc(store.ConditionColumns(e), func(column string) bool {
					return t.setsConstant(valueflow.ReadOf(table, column))
				}))
		})
	})
}

// emptiesResult reports whether the handler deletes rows of the table that the query e reads, or
// assigns a constant to a column by which e selects them.
func (t *footprint) emptiesResult(e *ir.Effect) bool {
	table := e.TableID()
	deletes := func(x *ir.Effect) bool { return x.Op == catalog.Delete && table.IsLikely(x.TableID()) }
	changes := func(column string) bool { return t.setsConstant(valueflow.ReadOf(table, column)) }
	return table.Guess != "" && (slices.ContainsFunc(t.filtered, deletes) || slices.ContainsFunc(store.ConditionColumns(e), changes))
}

// replaces reports whether the handler overwrites the column of r with a value of its own.
func (t *footprint) replaces(r valueflow.Read) bool {
	return r.Field != "" && cmp.Or(r.Table, r.Entity) != "" && slices.ContainsFunc(t.values(r), func(set valueflow.Assignment) bool {
		return set.Name != "" && !set.From.Has(ir.FromStored)
	})
}

// advancesWatermark reports whether x replaces a column only with a greater or smaller value.
func advancesWatermark(x Access) bool {
	s := store.StatementOf(x.Effect)
	return s != nil && slices.ContainsFunc(s.Compared, func(c sqltext.Column) bool {
		at := columnIndex(s.Set, c.Name)
		return at >= 0 && s.Set[at].From == sqltext.FromParam && c.Op != "<>" && strings.ContainsAny(c.Op, "<>")
	})
}
