package facts

import (
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file finds the definition of a table, and the statements of the program that may use it.
// What permits an edit asks [ir.TableID.MustBe], and what forbids one [ir.TableID.MayBe].

// Table returns the definition of a table, or nil if that is not certain or not fully known.
func (p *Program) Table(table ir.TableID) *sqltext.Table { return p.prog.Store.Definition(table) }

// possibleTables returns the definitions that a table may have. If nothing is known of it, there are none:
// the effect may not even be on the database.
func (p *Program) possibleTables(table ir.TableID) []*sqltext.Table {
	if table.IsUnknown() {
		return nil
	}
	return p.prog.Store.Resolve(table).Possible
}

// mayFireWrites reports whether a table may have a trigger that changes other rows. The rules do not see those.
func (p *Program) mayFireWrites(table ir.TableID) bool {
	return slices.ContainsFunc(p.possibleTables(table), func(t *sqltext.Table) bool {
		return slices.ContainsFunc(t.Triggers, func(trigger sqltext.Trigger) bool { return trigger.Writes })
	})
}

// foreignKeys returns the foreign keys that a table may have.
func (p *Program) foreignKeys(table ir.TableID) (keys []sqltext.ForeignKey) {
	for _, t := range p.possibleTables(table) {
		keys = append(keys, t.ForeignKeys...)
	}
	return keys
}

// mayBeView reports whether a table is missing from migrations that describe the written one.
func (p *Program) mayBeView(table, written ir.TableID) bool {
	return p.Table(written) != nil && p.Table(table) == nil
}

// mayTarget reports whether e, which may be anywhere in the program, may have a table as its own.
func mayTarget(e *ir.Effect, table ir.TableID) bool {
	isDocument := e.Entity != nil && e.Entity.Document || len(e.Data.Operators) > 0
	switch {
	case e.Auxiliary.Kind == ir.LabelTransient, e.Auxiliary.Kind == ir.LabelSearchIndex: // it is on another kind of store
		return false
	case e.KnownTable().IsUnknown() && e.TableName().By == 0: // as in a helper, whose callers have the statements
		return false
	case isDocument && e.TableName().By != ir.ByConstant: // a collection is no SQL table, whatever its name is
		return e.TableID().Resembles(table)
	}
	return e.TableID().MayBe(table)
}

// A statementAt is an effect, and the call that has it or supplies its text.
type statementAt struct {
	ir.Call
	effect *ir.Effect
}

// findStatements returns the effects of the program, with those of the SQL texts that it passes to helpers.
func (p *Program) findStatements() (all []statementAt) {
	for f, n := range p.prog.IR.Calls() {
		effects := slices.Clip(n.Effects)
		for _, arg := range n.Args {
			if arg != nil && arg.Kind == ir.ValueSQL && len(n.Effects) == 0 {
				effects = append(effects, classify.EffectsOfSQL(n, new(ir.Effect), arg.Name)...)
			}
		}
		for i := range effects {
			all = append(all, statementAt{ir.Call{Func: f, Node: n}, &effects[i]})
		}
	}
	return all
}

// hasStatement reports whether a statement of the program has a matching effect.
func (p *Program) hasStatement(matches func(*ir.Effect) bool) bool {
	return slices.ContainsFunc(p.allStatements(), func(s statementAt) bool { return matches(s.effect) })
}

// CheckedTable returns the table that the Check of a finding names. It is unknown if the check may use several.
func CheckedTable(p *edit.Package, f *finding.Finding) (table ir.TableID) {
	s := p.CallAt(f.Flow[0].Pos)
	if s == nil || f.Check.Table == "" {
		return ir.TableID{}
	}
	for _, c := range Of(p).withCallsBelow(callsOfNode(s, s.Call)) {
		for i := range c.Node.Effects {
			switch e := &c.Node.Effects[i]; {
			case e.Table != f.Check.Table:
			case !table.IsUnknown() && !table.MustBe(e.TableID()):
				return ir.TableID{}
			default:
				table = e.TableID()
			}
		}
	}
	return table
}

// A Write is an effect that changes rows, and the position of the call that has it.
type Write struct {
	Pos token.Position
	*ir.Effect
}

// Inserts reports whether w may add a row.
func (w Write) Inserts() bool { return addsRow(w.Effect) }

// OnlyInserts reports whether w changes no existing row.
func (w Write) OnlyInserts() bool { return action{effect: w.Effect}.onlyInserts() }

// addsRow reports whether e may add a row to its table.
func addsRow(e *ir.Effect) bool {
	return e.Op == catalog.Insert || e.Op == catalog.Upsert || e.Op == catalog.Save || classify.IgnoresDuplicates(e)
}

// PossibleWrites returns the writes that may change a table.
func (p *Program) PossibleWrites(table ir.TableID) []Write {
	return slices.Clone(memo.Get(&p.possibleWrites, table, p.findPossibleWrites))
}

func (p *Program) findPossibleWrites(table ir.TableID) (writes []Write) {
	for _, s := range p.allStatements() {
		if isRowWrite(s.effect) && mayTarget(s.effect, table) {
			writes = append(writes, Write{s.Node.Pos.Start(), s.effect})
		}
	}
	return writes
}

// CertainWrites returns the writes that are known to change a table.
func (p *Program) CertainWrites(table ir.TableID) []Write {
	return slices.Clone(memo.Get(&p.certainWrites, table, p.findCertainWrites))
}

func (p *Program) findCertainWrites(table ir.TableID) []Write {
	return slices.DeleteFunc(p.PossibleWrites(table), func(w Write) bool { return !w.TableID().MustBe(table) })
}
