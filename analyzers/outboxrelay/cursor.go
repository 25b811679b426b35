package outboxrelay

import (
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// checkCursor checks s if it reads a log of events from the last position seen. Positions
// are assigned at the insert, so they do not become visible in order.
func (c *checker) checkCursor(s recovery.Statement) {
	defer crash.Blame(&s.Path[0].Func.Symbol)
	if s.Effect.Kind != catalog.Read || !s.Many || s.ComparesKey() {
		return // the versions of a single stream are committed in order
	}
	columns, operand := store.Conditions(s.Effect)
	i := slices.IndexFunc(columns, func(col sqltext.Column) bool { return col.Op == ">" && col.From == sqltext.FromParam })
	if i < 0 {
		return
	}
	holdsEvents := s.Table.IsOutbox || heuristic.EventLogTable.Matches(s.Table.Name) || c.index.SendsRows(s)
	if !holdsEvents || !c.isCursor(s, operand(columns[i])) {
		return
	}
	site := c.tableSite(s)
	site.Kind = verdict.RelayStep
	inserts := c.index.StatementsOn(s.Table, recovery.Statement.Inserts)
	if why := c.closesGaps(columns, inserts); why.IsValid() {
		c.pass.Add(site, why)
		return
	}
	var steps []finding.Step
	if len(inserts) > 0 {
		nearest := max(0, slices.IndexFunc(inserts, func(in recovery.Statement) bool { return in.Leaf().Func.Package == s.Leaf().Func.Package }))
		steps = append(steps, check.Step(inserts[nearest].Leaf().Node, "takes a position before it commits"))
	}
	c.pass.Warn(site, category.CursorGap, fmt.Sprintf("%s reads %s from the last %s seen: a row that commits after a later one is skipped", site.At.Node.Text, s.Table.Name, columns[i].Name),
		append(steps, check.Step(s.Leaf().Node, "has already passed that position"))...)
}

// isCursor reports whether the bound of s comes from an earlier read and outlives one pass
// over the table, unlike the position of a paginated scan.
func (c *checker) isCursor(s recovery.Statement, bound *ir.Lineage) bool {
	tracer := c.guards.From
	if from := tracer.At(s.Path, bound); !from.Has(ir.FromStored) || from.Has(ir.FromMessage) {
		return false
	}
	isOfOtherTable := func(r valueflow.Read) bool {
		return r.Table != "" && s.Effect.Table != "" && !r.SeemsToShareTable(s.Effect)
	}
	if slices.ContainsFunc(tracer.ReadsAt(s.Path, bound), isOfOtherTable) {
		return s.Table.IsOutbox || c.index.IsPeriodic(s.Path[0].Func.Symbol) // a stored checkpoint
	}
	chains := [][]ir.Call{s.Path}
	for _, caller := range tracer.Callers(s.Path[0].Func) {
		chains = append(chains, append([]ir.Call{caller}, s.Path...))
	}
	return slices.ContainsFunc(chains, func(path []ir.Call) bool {
		inputs := tracer.InputsAt(path, bound)
		return inputs.Rest.Has(ir.FromStored) && (inputs.UsesReceiver(path[0].Func) || polls(path[0]))
	})
}

// polls reports whether the innermost loop around c waits on a timer.
func polls(c ir.Call) bool {
	head := cfg.InnermostLoop(c.Func, c.Func.BlockOf(c.Node))
	return c.Func.Any(func(n *ir.Node) bool {
		return n.WaitsOnTimer && cfg.InLoop(c.Func, c.Func.BlockOf(n), head)
	})
}

// closesGaps returns a reason if the reader stays behind open transactions, or the writers
// commit in order.
func (c *checker) closesGaps(columns []sqltext.Column, inserts []recovery.Statement) verdict.Reason {
	if i := slices.IndexFunc(columns, recovery.IsUpperBound); i >= 0 {
		if strings.HasSuffix(columns[i].Ref, "snapshot_xmin") {
			return verdict.CursorBounded.With(columns[i].Ref)
		}
		return verdict.RelayUnresolved.With("the upper bound on " + columns[i].Name + " may exclude open transactions")
	}
	if c.pass.Prog.Store.UsesOnlySQLite() {
		return verdict.CursorBounded.With("SQLite has one writer at a time")
	}
	for _, s := range inserts {
		if why := c.guards.InstanceLock(s.Path, nil); why.IsValid() {
			return verdict.PossibleLock.With(why.Detail).At(why.Pos)
		}
	}
	if len(inserts) == 0 && !c.pass.Prog.IR.Whole {
		return verdict.NeedsModule.Reason()
	}
	return verdict.Reason{}
}
