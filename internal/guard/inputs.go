package guard

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/cfg"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/lower"
	"github.com/deliverylint/deliverylint/internal/paths"
	"github.com/deliverylint/deliverylint/internal/sqltext"
	"github.com/deliverylint/deliverylint/internal/store"
	"github.com/deliverylint/deliverylint/internal/valueflow"
	"github.com/deliverylint/deliverylint/internal/verdict"
)

// This file finds the writes that a redelivery runs with other inputs, or not at all,
// although no branch tests for a duplicate. Whether that makes them idempotent is unknown.

// changedInput returns a reason if the write at the end of the chain depends on rows that
// the handler changes together with it:
//
//	holds := SELECT ... FROM holds WHERE state = 'open'
//	UPDATE stock SET n = n + hold.n
//	UPDATE holds SET state = 'closed'
func (fd *Finder) changedInput(chain *paths.Chain, e *ir.Effect) verdict.Reason {
	t, atomic := fd.footprintOf(chain.Path[0].Func), fd.mayRollBack(chain, e)
	if e.Statement != nil && atomic {
		for _, table := range e.Statement.Tables {
			if table != e.Table && t.written[normalizeTable(table)] {
				return verdict.PossibleGuard.With("the rows of " + table)
			}
		}
	}
	for _, operand := range operandsOf(e) {
		for _, r := range chain.Reads(operand) {
			table := cmp.Or(r.Table, r.Entity)
			own := sameEntity(table, e.Table)
			replaced := !own && e.Op == catalog.Update && t.replaces(r)
			if (atomic || own) && (replaced || t.consumes(table)) {
				return verdict.PossibleGuard.With("the rows of " + table)
			}
		}
	}
	return verdict.Reason{}
}

func operandsOf(e *ir.Effect) []*ir.Lineage {
	operands := append([]*ir.Lineage{e.Data.Whole}, e.Data.Params...)
	for _, c := range e.Data.Clauses {
		operands = append(operands, c.Params...)
	}
	return operands
}

// conditionalSum returns a reason if e stores an entity unconditionally, but a branch on
// its stored state can skip the addition to its field.
func (fd *Finder) conditionalSum(chain *paths.Chain, e *ir.Effect) verdict.Reason {
	for _, operand := range operandsOf(e) {
		sums := chain.Sums(operand)
		if len(sums) == 0 {
			continue
		}
		fields, _ := chain.Parts(operand)
		for _, set := range fields {
			if set.At == nil || !slices.ContainsFunc(sums, func(d ir.Delta) bool { return d.Field == set.At.Field }) {
				continue
			}
			upper := chain.UpTo(set.Func)
			upper.Tracer = fd.conditions
			if branch := fd.storedStateBranch(upper, fd.graph(set.Func), set.At.Block, fd.footprintOf(chain.Path[0].Func)); branch != nil {
				return verdict.PossibleGuard.With("in " + set.Func.Name).At(branch.Pos.Start())
			}
		}
	}
	return verdict.Reason{}
}

// checkedTransition returns a reason if the chain also runs an update that matches a row only
// once, and uses its outcome. A later update counts only if it can roll e back.
func (fd *Finder) checkedTransition(chain *paths.Chain, e *ir.Effect) verdict.Reason {
	isChecked := func(x Access) bool {
		return x.Effect != nil && !x.Node.ResultsIgnored && x.Effect.Op == catalog.Update && changesOwnCondition(x.Effect)
	}
	for _, at := range chain.Path {
		g := fd.graph(at.Func)
		for n := range at.Func.Calls() {
			if n != at.Node && g.OnSamePath(n, at.Node) && slices.ContainsFunc(fd.checks.Accesses(at.Func, n), isChecked) &&
				(g.Before(n, at.Node) || fd.mayRollBack(chain, e)) && affectsCaller(at.Func, n) {
				return atCall(verdict.PossibleGuard, n)
			}
		}
	}
	return verdict.Reason{}
}

// affectsCaller reports whether the outcome of n may change what f does next.
func affectsCaller(f *ir.Func, n *ir.Node) bool {
	return !n.ResultsIgnored && (n.DataResult || n.BoolResult) || n.ErrResult && !n.ErrIgnored && !cfg.ContinuesAfterError(f, n)
}

// changesOwnCondition reports whether the update e assigns a column that selects its rows.
// A running total, a key and the version of an optimistic lock do not count.
func changesOwnCondition(e *ir.Effect) bool {
	assigned, _ := e.Columns()
	compared, _ := store.Conditions(e)
	return store.GuardedField(e) != "" || slices.ContainsFunc(compared, func(c sqltext.Column) bool {
		isColumn := func(name string) bool { return catalog.SameName(name, c.Name) }
		selects := c.Op == "=" && (heuristic.IdentifierColumn.Matches(c.Name) || heuristic.VersionColumn.Matches(c.Name))
		return !selects && slices.ContainsFunc(assigned, isColumn) && !slices.ContainsFunc(store.IncrementedColumns(e), isColumn)
	})
}

// mayRollBack reports whether e, at the end of the chain, may run in a transaction.
func (fd *Finder) mayRollBack(chain *paths.Chain, e *ir.Effect) bool {
	return !isPooled(e) && !fd.hasNoTransaction(chain)
}

// consumes reports whether the handler deletes rows of a table, or selects them by a
// column to which it then assigns a constant.
func (t *footprint) consumes(table string) bool {
	return t.consumed.Get(table, func(table string) bool {
		return slices.ContainsFunc(t.filtered, func(e *ir.Effect) bool {
			return sameEntity(table, cmp.Or(e.Table, lower.EntityName(e.Hints))) &&
				(e.Op == catalog.Delete || slices.ContainsFunc(ConditionColumns(e), func(column string) bool {
					return t.setsConstant(valueflow.Read{Table: table, Field: column})
				}))
		})
	})
}

// replaces reports whether the handler overwrites the column of r with a value of its own.
func (t *footprint) replaces(r valueflow.Read) bool {
	return r.Field != "" && cmp.Or(r.Table, r.Entity) != "" && slices.ContainsFunc(t.values(r), func(set valueflow.Assignment) bool {
		return set.Name != "" && !set.From.Has(ir.FromStored)
	})
}

// sameEntity reports whether two table or type names are known to denote one table.
func sameEntity(a, b string) bool {
	return a != "" && heuristic.EntityName(a) == heuristic.EntityName(b)
}

// decidingWrite returns a reason if the end of the chain runs only for some outcomes, such
// as row counts, of an earlier write that satisfies match.
func (fd *Finder) decidingWrite(chain *paths.Chain, match func(*ir.Effect, ir.TestKind) bool) verdict.Reason {
	for _, at := range chain.Path {
		for _, d := range fd.graph(at.Func).Decisions(at.Node) {
			for _, test := range d.CallTests() {
				n := at.Func.Nodes[test.Node]
				if n != nil && test.Kind != ir.TestsSuccess && slices.ContainsFunc(fd.checks.Accesses(at.Func, n), func(x Access) bool {
					return x.Effect != nil && paths.IsWrite(x.Effect) && match(x.Effect, test.Kind)
				}) {
					return atCall(verdict.PossibleGuard, n)
				}
			}
		}
	}
	return verdict.Reason{}
}

// indirectGuard returns a reason if a redelivery may skip or alter the write at the end of
// the chain.
func (fd *Finder) indirectGuard(chain *paths.Chain) verdict.Reason {
	for _, e := range chain.Path[len(chain.Path)-1].Node.Effects {
		revealsDuplicate := func(first *ir.Effect, test ir.TestKind) bool {
			return first.Op == catalog.Upsert && test == ir.TestsBool || // it tells whether it inserted
				first.Op == catalog.Update && e.Op == catalog.Insert && sameEntity(first.Table, e.Table)
		}
		if why := cmp.Or(fd.checkedTransition(chain, &e), fd.decidingWrite(chain, revealsDuplicate), fd.conditionalSum(chain, &e), fd.changedInput(chain, &e)); why.IsValid() {
			return why
		}
	}
	return verdict.Reason{}
}

// advancesWatermark reports whether e replaces a column only with a greater or smaller value.
func advancesWatermark(e *ir.Effect, _ ir.TestKind) bool {
	s := store.StatementOf(e)
	return s != nil && slices.ContainsFunc(s.Compared, func(c sqltext.Column) bool {
		at := columnIndex(s.Set, c.Name)
		return at >= 0 && s.Set[at].From == sqltext.FromParam && c.Op != "<>" && strings.ContainsAny(c.Op, "<>")
	})
}
