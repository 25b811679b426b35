package facts

import (
	"go/ast"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
)

// This file recognizes an insert that can be moved from the pool into an open transaction, by changing
// db.Exec to tx.Exec, without changing the results of the program. Two conditions must hold: the insert
// and the commit already happen together ([IsLastBeforeCommit]), and the inserted row does not depend
// on the transaction ([InsertsGivenValues]).

// IsLastBeforeCommit reports whether the function of s commits its transaction right after the call at s
// succeeds, and does not commit if the call fails:
//
//	if _, err := db.Exec(insert, id); err != nil {
//		return err
//	}
//	return tx.Commit()
func IsLastBeforeCommit(s *edit.Site) bool {
	tx, failure := OpenTx(s), AfterError(s)
	isLasting := func(step Step) bool { return step.Commits || step.Effects.Any(Durable) }
	switch {
	case tx == nil:
		return false
	case s.Innermost() != s.Function(): // the call is in a loop
		return false
	case !failure.IsReported(): // the function may tolerate a failure of the call
		return false
	case slices.ContainsFunc(failure.Steps, isLasting): // it may commit or do other work after that failure
		return false
	case mayFollowFailure(s): // the call may record a failure that has aborted the transaction
		return false
	case mayFollowSetting(s):
		return false
	case tx.Begin == nil: // the function was given its transaction
		return endsCallback(s)
	}
	next := afterCheck(s)
	return slices.ContainsFunc(tx.Commits, func(commit *edit.Site) bool {
		handling := HandlingOf(commit)
		return handling != nil && handling.Stmt == next
	})
}

// afterCheck returns the statement that follows the "if err != nil" of the call at s.
// It returns nil if there is none, or if the call has no [PlainCheck].
func afterCheck(s *edit.Site) ast.Stmt {
	if handling := PlainCheck(s); handling != nil {
		if rest := s.Enclosing(handling.If).Behind(); len(rest) > 0 {
			return rest[0]
		}
	}
	return nil
}

// endsCallback reports whether the call at s alone decides the result of a transaction's callback.
// The callback either returns the call's error, or checks it and then returns nil:
//
//	db.Transaction(func(tx *gorm.DB) error {
//		...
//		return insertEvent(db, id)
//	})
func endsCallback(s *edit.Site) bool {
	run, handling := TxRunner(s), HandlingOf(s)
	switch {
	case run == nil, handling == nil:
		return false
	case len(Callees(run.Package, run.Call)) > 0: // a helper of the module may still roll back
		return false
	case edit.Contains(s.Body(), edit.Is[*ast.DeferStmt]): // a deferred call may change the result
		return false
	case handling.Return != nil:
		result := edit.Final(handling.Return.Results)
		return result == s.Call || !edit.Is[*ast.CallExpr](result) // errors.Join may add another error
	}
	ret, ok := afterCheck(s).(*ast.ReturnStmt)
	return ok && len(ret.Results) == 1 && s.Info.Types[ret.Results[0]].IsNil()
}

// mayFollowFailure reports whether the call of s may run after an earlier statement of its function has failed.
// The call must be known to the engine, as it is if its failure is reported.
func mayFollowFailure(s *edit.Site) bool {
	p, call := Of(s.Package), operationOf(s)[0]
	failureReachesCall := func(path []ir.Call) bool {
		after := p.prog.Outcomes.Ask(outcome.Question{Path: path, Outcome: outcome.Fails, Error: outcome.Refusal})
		return after.Runs([]ir.Call{call}) != outcome.Never
	}
	for _, c := range callsOfNode(s, edit.Span{From: s.Body().Pos(), To: s.Call.Pos()}) {
		if c.Func != call.Func || !p.reachable([]ir.Call{c}).Any(ReadsStore|WritesStore) {
			continue
		}
		statements, complete := p.pathsTo(c, ReadsStore|WritesStore)
		areUnknown := !complete || len(statements) == 0
		if areUnknown || slices.ContainsFunc(statements, failureReachesCall) {
			return true
		}
	}
	return false
}

// mayFollowSetting reports whether an earlier statement in the function of s may change a setting of the
// transaction, as SET LOCAL does. The setting would then apply to the call at s too.
func mayFollowSetting(s *edit.Site) bool {
	p := Of(s.Package)
	maySet := func(st Statement) bool { return st.Form == StatefulStatement || st.Form == UnknownStatement }
	earlier := p.withCallsBelow(callsOfNode(s, edit.Span{From: s.Body().Pos(), To: s.Call.Pos()}))
	return slices.ContainsFunc(earlier, func(c ir.Call) bool {
		return slices.ContainsFunc(p.Call(c.Node.Pos.End()).Statements, maySet)
	})
}

// InsertsGivenValues reports whether the call of s only runs one INSERT, whose row and errors
// do not depend on the transaction that it runs in.
func InsertsGivenValues(s *edit.Site) bool {
	actions, err := actionsIn(s, s.Call)
	if err != nil || len(actions) != 1 || MayPrecedeCommit(s) != nil {
		return false
	}
	isComputed := func(c sqltext.Column) bool { return c.From != sqltext.FromParam && c.From != sqltext.FromLiteral }
	insert := actions[0].effect.Statement
	switch {
	case insert == nil, insert.Verb != sqltext.VerbInsert, insert.Partial: // not an INSERT whose clauses are all known
		return false
	case len(insert.Tables) > 1, insert.Rereads: // a subquery would see the transaction's uncommitted rows
		return false
	case insert.Conflict != sqltext.ConflictNone: // a conflict is an error at a higher isolation level
		return false
	case slices.ContainsFunc(insert.Set, isComputed): // now() would be the start of the transaction
		return false
	}
	table := Of(s.Package).Table(actions[0].table())
	if table == nil { // the table is unknown, and is assumed to have no trigger or default
		return true
	}
	// Any expression may contain now(), and a relay may order its events by that column.
	hasComputedDefault := func(column string) bool {
		def := table.Defs[column]
		if def.Generated { // a sequence ignores transactions
			return false
		}
		return def.Default != "" && def.Default != sqltext.FromLiteral
	}
	return len(table.Triggers) == 0 && !slices.ContainsFunc(table.Columns, hasComputedDefault)
}
