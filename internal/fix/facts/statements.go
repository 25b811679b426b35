package facts

import (
	"go/ast"
	"go/constant"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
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
			Table:    e.Table,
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
	return isRowWrite(e) && p.prog.Store.Schema().Defers(e.Table)
}

func isRowWrite(e *ir.Effect) bool { return e.Kind == catalog.Write || e.Kind == catalog.OutboxWrite }

// StoresMessage reports whether the call of s adds a row to an outbox. Any action that publishes counts.
// So does an insert if a relay reads its table, or if the table is named like an outbox.
func StoresMessage(s *edit.Site) bool {
	actions, _ := actionsIn(s, s.Call)
	return slices.ContainsFunc(actions, func(a action) bool {
		if a.kind == publishes {
			return true
		}
		isDrained := slices.ContainsFunc(Of(s.Package).Relays(), func(r Relay) bool {
			return r.Table == a.effect.Table
		})
		isInsert := a.kind == writesRows && a.onlyInserts()
		return isInsert && (isDrained || heuristic.OutboxTable.Matches(a.effect.Table))
	})
}

// FirstText returns the first constant string argument of a call, and the arguments after it. For
// db.ExecContext(ctx, query, id), they are the SQL text and its parameters. Without one, it returns "", nil.
func FirstText(p *edit.Package, call *ast.CallExpr) (text string, rest []ast.Expr) {
	for i, arg := range call.Args {
		if v := p.Info.Types[arg].Value; v != nil && v.Kind() == constant.String {
			return constant.StringVal(v), call.Args[i+1:]
		}
	}
	return "", nil
}

// statementsBelow returns the call paths from c to the reads, writes and transaction calls that it may run.
// As for pathsTo, nil means that they are not known.
func (p *Program) statementsBelow(c ir.Call) [][]ir.Call {
	return p.pathsTo(c, ReadsStore|WritesStore|Transacts)
}

// pathsTo returns the call paths from c to the calls that have one of the effects themselves. It searches
// depth-first, and enters only calls that lead to such an effect. It returns nil if it finds no path,
// or would have to visit more than [limit.FixCallees] calls.
func (p *Program) pathsTo(c ir.Call, effects Effects) (found [][]ir.Call) {
	budget := limit.FixCallees.Max()
	var visit func(path []ir.Call)
	visit = func(path []ir.Call) {
		last := path[len(path)-1:]
		if budget < 0 || !p.reachable(last).Any(effects) {
			return
		}
		budget--
		own := p.directEffects(last)
		if own.effects.Any(effects) && last[0].Node.Kind == ir.NodeCall {
			found = append(found, path)
		}
		for _, callee := range own.callees {
			if callee == nil || p.isDetour(path, callee) {
				continue
			}
			for _, inner := range callee.CallSites() {
				if !slices.Contains(path, inner) {
					visit(append(slices.Clip(path), inner))
				}
			}
		}
	}
	visit([]ir.Call{c})
	if budget < 0 {
		return nil
	}
	return found
}
