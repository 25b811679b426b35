package guard

import (
	"cmp"
	"slices"
	"strings"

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

// indirectGuard returns a reason if a redelivery may skip or alter the write at the end of
// the chain.
func (fd *Finder) indirectGuard(chain *paths.Chain) verdict.Reason {
	t := fd.footprintOf(chain.Path[0].Func)
	for _, e := range chain.Path[len(chain.Path)-1].Node.Effects {
		atomic := fd.mayRollBack(chain, &e)
		revealsDuplicate := func(x Access) bool {
			if x.Op == ir.KeyGet {
				return atomic && t.consumes(tableOf(x.Effect))
			}
			return hasOtherOutcome(x) || x.Effect.Op == catalog.Update && e.Op == catalog.Insert && sameEntity(x.Effect.Table, e.Table)
		}
		if why := cmp.Or(fd.precondition(chain, atomic, revealsDuplicate), fd.conditionalSum(chain, &e), fd.changedInput(chain, &e)); why.IsValid() {
			return why
		}
	}
	return verdict.Reason{}
}

// hasOtherOutcome reports whether the write x may tell its second run from its first.
func hasOtherOutcome(x Access) bool {
	switch e := x.Effect; {
	case !x.Node.DataResult:
		return false
	case e.Op == catalog.Upsert: // by a row count, or by returning whether it inserted
		return e.Statement == nil || !e.Statement.Returning || isTested(x.Func, x.Node, ir.TestsBool)
	default:
		return e.Op == catalog.Delete || e.Op == catalog.Update && changesOwnCondition(e)
	}
}

// tableOf returns the table of e, or else the type of its rows.
func tableOf(e *ir.Effect) string { return cmp.Or(e.Table, classify.EntityName(e.Hints)) }

// changedInput returns a reason if the write at the end of the chain depends on rows that
// the handler changes together with it:
//
//	holds := SELECT ... FROM holds WHERE state = 'open'
//	UPDATE stock SET n = n + hold.n
//	UPDATE holds SET state = 'closed'
func (fd *Finder) changedInput(chain *paths.Chain, e *ir.Effect) verdict.Reason {
	t, atomic := fd.footprintOf(chain.Path[0].Func), fd.mayRollBack(chain, e)
	if e.Statement != nil {
		for _, table := range e.Statement.Tables {
			if table != e.Table && t.written[normalizeTable(table)] && (atomic || slices.Contains(e.Statement.Consulted, table)) {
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

// precondition returns a reason if the chain makes another call that accesses a table as
// match requires, and uses its outcome. A later call counts only if rollsBack is set.
func (fd *Finder) precondition(chain *paths.Chain, rollsBack bool, match func(Access) bool) verdict.Reason {
	isChecked := func(x Access) bool {
		return x.Effect != nil && (x.Op == ir.KeyGet || !x.Node.ResultsIgnored) && match(x)
	}
	for _, at := range chain.Path {
		g := fd.graph(at.Func)
		for n := range at.Func.Calls() {
			if n == at.Node || AtomicClaim([]paths.Frame{{Func: at.Func, Node: n}}).IsValid() { // it guards only its callback
				continue
			}
			if (g.Before(n, at.Node) || rollsBack && g.Before(at.Node, n)) &&
				slices.ContainsFunc(fd.checks.Accesses(at.Func, n), isChecked) && affectsCaller(at.Func, n) {
				return atCall(verdict.PossibleGuard, n)
			}
		}
	}
	return verdict.Reason{}
}

// affectsCaller reports whether the outcome of n may change what f does next.
func affectsCaller(f *ir.Func, n *ir.Node) bool {
	if n.Entry == nil {
		return !n.ResultsIgnored && (n.DataResult || n.BoolResult) || n.ErrResult && !n.ErrIgnored && !cfg.ContinuesAfterError(f, n)
	}
	if !n.ErrResult || !n.DataResult {
		return true
	}
	// A row count of zero is no error, so f or a helper must examine it.
	examines := func(m *ir.Node) bool {
		return m != nil && m.ErrResult && m.Method == "" && m.UsesResultOf(n) && !m.IsCalledOnResult(n.ID)
	}
	return isTested(f, n, ir.TestsPresence, ir.TestsState, ir.TestsBool) || slices.ContainsFunc(f.Nodes, examines)
}

// isTested reports whether a branch of f makes one of the given tests on a result of n.
func isTested(f *ir.Func, n *ir.Node, kinds ...ir.TestKind) bool {
	return slices.ContainsFunc(f.Blocks, func(b ir.Block) bool {
		return slices.ContainsFunc(b.CallTests(), func(t ir.CallTest) bool { return t.Node == n.ID && slices.Contains(kinds, t.Kind) })
	})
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
			return sameEntity(table, tableOf(e)) &&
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

// advancesWatermark reports whether x replaces a column only with a greater or smaller value.
func advancesWatermark(x Access) bool {
	s := store.StatementOf(x.Effect)
	return s != nil && slices.ContainsFunc(s.Compared, func(c sqltext.Column) bool {
		at := columnIndex(s.Set, c.Name)
		return at >= 0 && s.Set[at].From == sqltext.FromParam && c.Op != "<>" && strings.ContainsAny(c.Op, "<>")
	})
}
