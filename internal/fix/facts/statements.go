package facts

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// This file finds and describes the database statements that a call runs.
//
// The text of a statement may be supplied by a caller:
//
//	func (s *Store) exec(query string) { s.db.Exec(query) }
//
//	s.exec("DELETE FROM carts")
//
// The call of Exec then has a placeholder of the form [SuppliedStatement], and the call of exec has the DELETE.

// statementsOf returns the statements that n runs itself. entry is the catalog's entry for its callee, or nil.
func (p *Program) statementsOf(n *ir.Node, entry *catalog.Entry) []Statement {
	isSupplied := func(e *ir.Effect) bool { return isStringParam(e.SQLParam) && formOf(e) == UnknownStatement }
	switch {
	case entry == nil || entry.Kind != catalog.SQL: // the callee is not known to take SQL text
		return p.statementsWith(n.Effects)
	case n.HasEffect(isSupplied):
		return []Statement{{Form: SuppliedStatement}}
	}
	return p.textStatements(n.Effects)
}

func isStringParam(v *ir.Value) bool {
	return v != nil && v.Kind == ir.ValueParam && v.Type == classify.StringType
}

// suppliedBy returns the statements whose text c passes to a helper that runs it.
func (p *Program) suppliedBy(c ir.Call) (list []Statement) {
	callees := p.possibleCallees(c)
	for i, arg := range c.Node.Args {
		runsArg := func(callee string) bool { return p.prog.Summary.SQLParams(callee)[i] }
		if !slices.ContainsFunc(callees, runsArg) {
			continue
		}
		switch {
		case isStringParam(arg) && p.prog.Summary.SQLParams(c.Func.Symbol)[arg.Index]: // c only forwards the text
			list = append(list, Statement{Form: SuppliedStatement})
		case arg != nil && arg.Kind == ir.ValueSQL:
			list = append(list, p.textStatements(classify.EffectsOfSQL(c.Node, new(ir.Effect), arg.Name))...)
		default:
			list = append(list, Statement{Form: UnknownStatement})
		}
	}
	return list
}

// textStatements returns the statements of a SQL text that has the given effects. A text without effects
// touches no rows, so it is taken to be a statement such as SET, SAVEPOINT, LOCK or CREATE.
func (p *Program) textStatements(effects []ir.Effect) []Statement {
	if len(effects) == 0 {
		return []Statement{{Form: StatefulStatement}}
	}
	return p.statementsWith(effects)
}

// statementsWith returns the statements that have the given effects.
func (p *Program) statementsWith(effects []ir.Effect) (list []Statement) {
	for i := range effects {
		e := &effects[i]
		writes := isRowWrite(e)
		if e.Statement == nil && !writes && e.Kind != catalog.Read {
			continue
		}
		inserts := e.Op == catalog.Insert || classify.IgnoresDuplicates(e)
		changesRows := writes && !inserts
		isLockingRead := e.Kind == catalog.Read && e.Lock // SELECT ... FOR UPDATE
		list = append(list, Statement{
			Form:     formOf(e),
			Table:    e.TableID(),
			Locks:    changesRows || isLockingRead,
			Deferred: p.defers(e),
		})
	}
	return list
}

// formOf returns the form of the statement that has the effect e.
func formOf(e *ir.Effect) StatementForm {
	switch s := e.Statement; {
	case s == nil: // an ORM builds it
		return OrdinaryStatement
	case s.Verb == sqltext.VerbUnknown:
		return UnknownStatement
	case s.Stateful:
		return StatefulStatement
	case s.Lock == sqltext.LockAdvisory:
		return AdvisoryLock
	}
	return OrdinaryStatement
}

// defers reports whether e writes to a table with a constraint that is checked at the commit.
func (p *Program) defers(e *ir.Effect) bool {
	mayBe := func(name string) bool { return e.Table == "" || e.TableID().MayBe(ir.TableNamed(name)) }
	return isRowWrite(e) && slices.ContainsFunc(p.prog.Store.Schema().Deferring(), mayBe)
}

func isRowWrite(e *ir.Effect) bool { return e.Kind == catalog.Write || e.Kind == catalog.OutboxWrite }
