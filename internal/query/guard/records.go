package guard

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file checks that the first delivery leaves the record which is to stop the second. Footprints
// only show that it writes the right column. These functions compare rows, transactions and paths.

// seesRecord reports whether one of the reads behind branch runs under a lock, and finds
// what the first delivery has recorded.
func (c *guardedCall) seesRecord(branch *ir.Predicate, reads []valueflow.Read) bool {
	for _, r := range reads {
		for _, query := range c.fd.queriesOf(c.chain, r) {
			locks := c.fd.locksOver(query, c.chain)
			if len(locks) == 0 {
				continue
			}
			records := c.recordsFor(query, r.Field)
			records = slices.DeleteFunc(records, func(s step) bool { return c.storesOtherBound(s, branch, r.Field) })
			if slices.ContainsFunc(locks, func(lock step) bool { return c.holdsRow(lock, query, records) }) {
				return true
			}
		}
	}
	return false
}

// recordsFor returns the steps that change what query reads from column, which may be "", and commit
// whenever the write does.
func (c *guardedCall) recordsFor(query step, column string) []step {
	tables := query.effect().TableIDs()
	changes := func(e *ir.Effect) bool {
		if len(tables) > 0 && !slices.ContainsFunc(tables, e.TableID().Resembles) {
			return false
		}
		names, all := e.Columns()
		isColumn := func(name string) bool { return store.SameColumn(column, name) || sameField(column, name) }
		return column == "" || e.Op != catalog.Update || !all || slices.ContainsFunc(names, isColumn)
	}
	changesColumn := func(x Access) bool { return x.Effect != nil && !isLookup(x) && changes(x.Effect) }
	kind := columnChangeSteps.onTableOf(query.effect())
	kind.column = column
	return slices.DeleteFunc(c.fd.stepsWith(c.chain, c.fd.indexed(kind, changesColumn)), func(record step) bool {
		return !query.mustRead(record) || c.fd.mayHaveOtherRow(query, record) || c.fd.areApart(record, c.chain.Path) || c.isOptional(record)
	})
}

// isOptional reports whether the contents of a message can let it make the write, but skip record.
func (c *guardedCall) isOptional(record step) bool {
	i := ir.Fork(record, c.chain.Path)
	if i < 0 {
		return false
	}
	g := cfg.GraphOf(record[i].Func)
	return slices.ContainsFunc(g.Decisions(record[i].Node), func(d cfg.Decision) bool {
		decidesWrite := g.RequiredSide(d.Index, g.BlockOf(c.chain.Path[i].Node)) == d.Side
		if decidesWrite || d.If.TestsError() || d.DataTest() == nil || returnsError(g.Func, d.Succs[1-d.Side]) {
			return false
		}
		return c.fd.tracer.At(record[:i+1], d.If.From).IsOnlyMessage()
	})
}

// storesOtherBound reports whether branch compares column with a variable, and record may store a value
// there that passes again.
func (c *guardedCall) storesOtherBound(record step, branch *ir.Predicate, column string) bool {
	return slices.ContainsFunc(record.assignments(), func(set rowColumn) bool {
		switch {
		case !sameField(set.Name, column):
			return false
		case branch.Order != nil:
			return !c.fd.exceedsBy(0, set.operand, operand{c.upper.Path, c.requiredOrder(branch).Greater})
		case branch.Kind != ir.TestsState, len(branch.Consts) > 0, !heuristic.VersionColumn.Matches(column):
			return false
		case isBound(branch): // a side is computed, as in e.Version < stored-1
			return true
		}
		return !set.Successor && !c.fd.requiresPredecessor(c.upper.Path, branch, set.operand)
	})
}

// isTakenBack reports whether a successful delivery goes on to delete the row of its claim, or to
// restore the state that the claim requires. The claim then only excludes a concurrent delivery.
func (cd *code) isTakenBack(c *Claim) bool {
	claim := step(c.Chain.Path)
	changesTable := func(x Access) bool { return !isLookup(x) && x.seemsToHaveTableOf(c.Effect) }
	restores := func(required, set rowColumn) bool {
		states := cd.constsOf(set)
		return len(states) == 1 && slices.Equal(states, cd.constsOf(required))
	}
	hasKey := func(x, y rowColumn) bool { return cd.carries(x.operand, y.operand) }
	return slices.ContainsFunc(cd.stepsWith(c.Chain, cd.indexed(tableChangeSteps.onTableOf(c.Effect), changesTable)), func(s step) bool {
		switch {
		case !s.mayFollow(claim), cfg.OnErrorPath(s), cd.hasOtherRow(claim, s):
			return false
		case store.IsStateTransition(c.Effect):
			return anyColumn(claim.row(), s.assignments(), restores)
		}
		return s.effect().Op == catalog.Delete && anyColumn(claim.row(), s.row(), hasKey)
	})
}

// constsOf returns the possible values of c if it is constant.
func (cd *code) constsOf(c rowColumn) []string {
	switch {
	case c.From == sqltext.FromLiteral:
		return []string{c.Literal}
	case cd.sourcesOf(c.operand) == ir.FromConst:
		return cd.tracer.ConstsAt(c.path, c.value)
	}
	return nil
}

// clearingStrength returns what the deletes below the call show: Proven if one removes the rows that an
// earlier delivery has written, and none if they only prune the table after the write.
func (c *otherCall) clearingStrength() (best Strength) {
	write := step(c.chain.Path)
	deletes := func(x Access) bool {
		return x.Op == ir.KeyDelete && x.Effect != nil && c.table.IsLikelyOrBothUnknown(x.Effect.KnownTable())
	}
	isRange := func(test store.Comparison) bool { return strings.ContainsAny(test.Op, "<>") }
	haveOtherConsts := func(x, y rowColumn) bool {
		deleted, written := c.fd.constsOf(x), c.fd.constsOf(y)
		return len(deleted) > 0 && len(written) > 0 && !slices.Equal(deleted, written)
	}
	for _, s := range c.fd.stepsBelow(endingIn(c.upper, c.n).Path, c.fd.accessing(deletes)) {
		prunes := slices.ContainsFunc(store.FilterOf(s.effect()).Comparisons, isRange)
		switch follows := !runsBefore(c.n, c.Call); {
		case follows && prunes && write.effect().Op != catalog.Insert:
		case !s.hasTableOf(write), follows, prunes, c.fd.mayHaveOtherRow(s, write), anyColumn(s.row(), write.row(), haveOtherConsts):
			best = Suspected
		default:
			return Proven
		}
	}
	return best
}

// SkipsAnyRow reports whether g looks a row up by its key alone, and never gets to the call work
// if it finds one.
func (cd *code) SkipsAnyRow(g *Check, work ir.Call) bool {
	queries := cd.stepsBelow([]ir.Call{{Func: g.Func, Node: g.Node}}, cd.accessing(isLookup))
	if len(queries) != 1 || work.Func != g.Func {
		return false
	}
	isFilter := func(c store.Comparison) bool {
		isScope := c.Op == "=" && heuristic.ReferenceColumn.Matches(c.Name) // such as the tenant
		return !isScope && !cd.tracer.At(queries[0], c.Value).Has(ir.FromMessage)
	}
	return !slices.ContainsFunc(store.FilterOf(queries[0].effect()).Comparisons, isFilter) &&
		cd.prog.Outcomes.After(queries[0], outcome.OneRow).Runs([]ir.Call{work}) == outcome.Never
}

// KeepsKey reports whether the key that g claims in a cache or map outlasts a successful delivery: its
// function deletes only other keys, or this one only after a failure. Callers are not examined.
func (cd *code) KeepsKey(g *Check) bool {
	claims := cd.stepsBelow([]ir.Call{{Func: g.Func, Node: g.Node}}, cd.accessing(isAtomicClaim))
	if len(claims) != 1 || claims[0].node().KeyAccess == nil {
		return false
	}
	key := operand{claims[0], claims[0].node().KeyAccess.Key}
	deletes := cd.accessing(func(x Access) bool { return x.Op == ir.KeyDelete && g.Uses(&x) })
	for n := range g.Func.All() {
		for _, s := range cd.stepsBelow([]ir.Call{{Func: g.Func, Node: n}}, deletes) {
			access := s.node().KeyAccess
			if !cfg.OnErrorPath(s) && (access == nil || !cd.differ(key, operand{s, access.Key})) {
				return false
			}
		}
	}
	return true
}

// An attemptResolver traces the key of a claim. To it, the parts of an envelope that describe one
// attempt, such as AMQP's delivery tag, are generated values rather than parts of the message.
type attemptResolver struct {
	*paths.Chain
	fd *code
}

func (a attemptResolver) Sources(value *ir.Lineage) ir.Sources {
	from := a.Chain.Sources(value)
	if !from.Has(ir.FromMessage) {
		return from
	}
	describesAttempt := func(field string) bool { return catalog.AttemptFields.Has(lastElement(field)) }
	for level := range a.Path {
		local := a.fd.localsOf(operand{a.Path, value}, level)
		fields := []string{local.MessageField()}
		for _, r := range local.Refs {
			fields = append(fields, r.Field)
		}
		if slices.ContainsFunc(fields, describesAttempt) {
			if local.MessageField() == "" && len(local.Refs) != 1 { // it may only be a fallback for a missing ID
				return from | ir.FromNondeterministic
			}
			return ir.FromNondeterministic
		}
	}
	return from
}
