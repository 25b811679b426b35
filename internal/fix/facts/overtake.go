package facts

import (
	"errors"
	"slices"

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

// This file answers whether a retry may come after a newer message.

// checkLate requires that a step does not undo the work of a newer message.
func (r retry) checkLate(x step) error {
	if r.ownEffects(x.Call).Any(Publishes) {
		return errors.New("a retry may send the message of " + x.describe() + " after a newer one")
	}
	if r.writes(x) && r.mayUndoNewer(x) {
		return errors.New("the fix cannot show that " + x.describe() + " is harmless if a retry comes after a newer message")
	}
	if x.Node.HasEffect(r.mayHitNewRows) {
		return errors.New("the fix cannot show that a retry of " + x.describe() + " leaves newer rows alone")
	}
	return nil
}

// mayUndoNewer reports whether the verdicts of assignstate leave open that the write x undoes a newer message.
func (r retry) mayUndoNewer(x step) bool {
	reasons := r.order().on(x)
	mayUndo := func(why verdict.Reason) bool { return !r.holdsForRetry(x, why) }
	return reasons == nil || slices.ContainsFunc(reasons, mayUndo) || r.isDeletedByOthers(x.table())
}

// mayHitNewRows reports whether e updates or deletes by less than a key, in a table to which the program adds rows.
func (r retry) mayHitNewRows(e *ir.Effect) bool {
	comparisons := store.FilterOf(e).Comparisons
	isByEntity := e.Statement == nil && len(comparisons) == 0
	if !paths.IsWrite(e) || e.Op != catalog.Update && e.Op != catalog.Delete || isByEntity {
		return false
	}
	adds := func(other *ir.Effect) bool {
		return addsRow(other) && mayTarget(other, e.TableID())
	}
	return !r.fixesKey(e.TableID(), comparisons) && r.hasStatement(adds)
}

// fixesKey reports whether comparisons fix each column of a unique key of a table.
func (p *Program) fixesKey(id ir.TableID, comparisons []store.Comparison) bool {
	keys := [][]string{{"id"}}
	if table := p.Table(id); table != nil && len(table.Keys) > 0 {
		keys = table.Keys
	}
	isOpen := func(column string) bool {
		return !slices.ContainsFunc(comparisons, func(c store.Comparison) bool { return c.Op == "=" && store.SameColumn(c.Name, column) })
	}
	return slices.ContainsFunc(keys, func(key []string) bool { return !slices.ContainsFunc(key, isOpen) })
}

// holdsForRetry reports whether a verdict of assignstate on x is safe for a message that was handed back.
func (r retry) holdsForRetry(x step, why verdict.Reason) bool {
	switch why.Code {
	case verdict.OrderedDelivery: // such a message loses its place
		return false
	case verdict.DeclaredOrder: // unless the topic is ordered, the stored state is final
		return !r.guards().DeliveryOrder(&r.Chain).IsValid()
	case verdict.StoredStateCheck: // it is not known which states the branch admits
		return false
	case verdict.ConditionalWrite:
		return !x.Node.HasEffect(func(e *ir.Effect) bool { return paths.IsWrite(e) && !r.excludesNewer(x, e) })
	case verdict.NoOverwrite, verdict.OnlyValue:
		return !x.Node.HasEffect(func(e *ir.Effect) bool { return r.hasRival(e, why.Code == verdict.OnlyValue) })
	}
	return why.IsSafe()
}

// hasRival reports whether the result of e depends on its order with another update of the program. The rule
// disregards a value from the clock, which another update may clear, and a total that another resets.
// isOnlyValue reports whether all updates that assign a constant agree.
func (r retry) hasRival(e *ir.Effect, isOnlyValue bool) bool {
	updated := func(e *ir.Effect) []string {
		if !paths.IsWrite(e) || e.Op == catalog.Insert && !e.Data.OnConflict || classify.IgnoresDuplicates(e) {
			return nil
		}
		columns, _ := e.Columns()
		return columns
	}
	for _, column := range updated(e) {
		adds := slices.Contains(store.IncrementedColumns(e), column)
		isRival := func(other *ir.Effect) bool {
			switch {
			case other == e, !mayTarget(other, e.TableID()), !slices.Contains(updated(other), column):
				return false
			case adds != slices.Contains(store.IncrementedColumns(other), column):
				return true
			}
			return !adds && !isOnlyValue && !heuristic.ModificationTime.Matches(column)
		}
		if r.hasStatement(isRival) {
			return true
		}
	}
	return false
}

// excludesNewer reports whether the condition of e fails on whatever newer messages leave behind.
// The rule accepts any condition on a state, also one that only protects a final state.
func (r retry) excludesNewer(x step, e *ir.Effect) bool {
	chain, filter := r.guards().FromFrames(x.path), store.FilterOf(e)
	o := store.AnyOverwrite(e, chain)
	if o == nil {
		return false
	}
	for _, c := range filter.Comparisons {
		i := slices.IndexFunc(o.Sets, func(set valueflow.Assignment) bool { return store.SameColumn(set.Name, c.Name) })
		switch {
		case i < 0: // it selects the row
		case c.Op == "<" && isFromMessage(o.Sets[i]):
			return true
		case c.Op == "<=": // it admits another change with the same version
			return false
		case len(o.Sets[i].Consts) == 1:
			// A second message for the same state changes nothing, unless it brings other data.
			state, bringsData := o.Sets[i].Consts[0], slices.ContainsFunc(o.Sets, isFromMessage)
			passes := func(later string) bool { return (later != state || bringsData) && admits(e, c.Name, later) }
			return !cfg.Reaches(passes, r.nextStates(x, e.TableID(), &o.Sets[i]), state)
		}
	}
	return false
}

func isFromMessage(set valueflow.Assignment) bool { return set.From.Has(ir.FromMessage) }

// anyState stands for a state that is not constant.
const anyState = "\x00"

// nextStates returns a function that lists the states which the program may put in the place of one.
func (r retry) nextStates(x step, table ir.TableID, column *valueflow.Assignment) func(string) []string {
	writes := r.guards().CompetingWrites(x.Func.Package, table, column)
	// Those are only the writes that are likely to have the same table.
	isLeftOut := func(w Write) bool { return !w.OnlyInserts() && !w.TableID().IsLikely(table) }
	mayBeAny := slices.ContainsFunc(r.PossibleWrites(table), isLeftOut)
	return func(state string) (next []string) {
		if mayBeAny {
			return []string{anyState}
		}
		for _, w := range writes {
			switch {
			case !w.Statement().Node.HasEffect(func(e *ir.Effect) bool { return admits(e, column.Name, state) }):
			case len(w.Set.Consts) == 0:
				next = append(next, anyState)
			default:
				next = append(next, w.Set.Consts...)
			}
		}
		return next
	}
}

// admits reports whether the condition of e may hold for a row whose column has the given state.
func admits(e *ir.Effect, column, state string) bool {
	var listed []string
	for _, c := range store.FilterOf(e).Comparisons {
		values := []string{anyState}
		if c.From == sqltext.FromLiteral {
			values = []string{c.Literal}
		} else if c.Value != nil && c.Value.IsConstant() {
			values = c.Value.Constants()
		}
		switch {
		case state == anyState, !store.SameColumn(c.Name, column), c.Bypass != sqltext.NoBypass:
		case c.Op == "=", c.Op == "in":
			listed = append(listed, values...)
		case c.Op == "<>", c.Op == "not in":
			if slices.Contains(values, state) {
				return false
			}
		}
	}
	return listed == nil || slices.Contains(listed, state) || slices.Contains(listed, anyState)
}

// isDeletedByOthers reports whether one message fills a table and another deletes from it. A late insert
// then brings back a deleted row.
func (r retry) isDeletedByOthers(table ir.TableID) bool {
	for _, list := range r.order() {
		if slices.ContainsFunc(list, func(o observation) bool {
			return o.Code == verdict.RecreatedRow && table.Resembles(ir.TableLike(o.Detail))
		}) {
			return true
		}
	}
	return false
}
