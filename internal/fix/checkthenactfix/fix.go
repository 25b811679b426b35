// Package checkthenactfix repairs the findings of checkthenact, with the record or the status that
// the handler has. Its check always stays.
package checkthenactfix

import (
	"cmp"
	"errors"
	"go/ast"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// errNoForm is the error of a repair that is for another form of code.
var errNoForm = errors.New(fix.NoForm)

// Fix returns the first repair that fits, or the first obstacle.
func Fix(p *fix.Package, f *finding.Finding) []finding.Fix {
	if len(f.Flow) < 2 {
		return nil
	}
	if d := f.Check; d != nil && d.UnseenEffect {
		return fix.Decline("the fix cannot see the code that does the work after this check, and so finds no transaction to use")
	} else if d != nil && !d.StoredEffect {
		return fix.Decline("the work is outside the database, so it cannot share a transaction with the record of the message")
	}
	var declined []finding.Fix
	for _, repair := range []func(*fix.Package, *finding.Finding) ([]finding.Fix, error){heedClaim, joinMark, joinClaim, passDown, acrossLayers} {
		fixes, err := repair(p, f)
		switch {
		case errors.Is(err, errNoForm), errors.Is(err, rewrite.ErrNoPool):
		case err != nil:
			declined = append(declined, fix.Declined(err)...)
		case len(fix.Offered(fixes)) > 0:
			if err := checkRejections(p, f); err != nil {
				return fix.Declined(err)
			}
			return fixes
		case len(fixes) > 0 && fixes[0].Requires != nil && fixes[0].Requires.Fact != nil:
			return fixes
		default:
			declined = append(declined, fixes...)
		}
	}
	return declined
}

// checkRejections fails if a transaction around the work and its record could be rolled back for good
// where today the work stays or is retried:
//
//	if credit(e) != nil { m.Nak(); return }; if record(e.ID) != nil { m.Term(); return }
func checkRejections(p *fix.Package, f *finding.Finding) error {
	record, effect := p.CallAt(f.Pos), p.CallAt(f.Pos)
	if f.Check != nil {
		effect = p.CallAt(f.Check.Effect)
	}
	switch {
	case effect == nil:
		return errors.New("the work is not a call whose failure can be followed")
	case record != nil && f.Check != nil && !f.Check.MarksFirst && facts.RejectsAfter(record) && !facts.RejectsAfter(effect):
		return errors.New("the code gives the message up if " + record.CalleeName(record.Call) + " fails, and the fix would then roll its work back")
	}
	return facts.MayAddErrors(effect)
}

// checkRetries examines the consumer of an early claim. That claim ends the retries of a
// failed message; once it is rolled back, only the consumer's own policy does.
func checkRetries(claim *edit.Site) (assumptions []string, err error) {
	if how, unknown := facts.RetriesOf(claim); unknown != nil || how == facts.OnlyDeadLetter {
		if err := facts.CheckRetriesEnd(claim); err != nil {
			return nil, err
		}
		assumptions = append(assumptions, "the consumer limits the redeliveries of a message that always fails")
	}
	return assumptions, facts.MayRollBack(claim)
}

// work is the effects that a message must have only once.
const work = facts.WritesStore | facts.Publishes | facts.CallsOut

// checkInside fails unless the open transaction covers all work of the statements, apart from a call,
// and the reads that follow that call.
func checkInside(call *edit.Site, list []ast.Stmt) error {
	for _, c := range facts.OuterCalls(call.File, &ast.BlockStmt{List: list}, work) {
		if c.Call != call.Call && (!facts.RunsInOpenTx(c) || facts.EffectsOf(c.Package, c.Call).Any(facts.Publishes|facts.CallsOut)) {
			return errors.New("a rollback was not shown to undo " + c.CalleeName(c.Call) + ", which a redelivery may repeat")
		}
	}
	for _, c := range facts.OuterCalls(call.File, &ast.BlockStmt{List: list}, facts.ReadsStore) {
		if c.Call.Pos() > call.Call.Pos() && facts.MayBeInTx(c) && !facts.RunsInOpenTx(c) {
			return errors.New(c.CalleeName(c.Call) + " reads outside the transaction, and would no longer see the mark")
		}
	}
	return nil
}

// checkPool fails unless a call begins its transaction on pool.
func checkPool(begin *edit.Site, pool ast.Expr) error {
	if !facts.BeginsOn(begin, pool) {
		return facts.AskForPool(begin, begin.CalleeName(begin.Call)+" is not known to use "+begin.Source(pool)+", which holds the record")
	}
	return nil
}

// callbackIn returns a write in the callback that stmt runs in a transaction, or nil. It also returns
// that transaction if the callback has it in a parameter.
func callbackIn(f *edit.File, stmt ast.Stmt) (first *edit.Site, given *facts.Tx) {
	for lit := range edit.Own[*ast.FuncLit](stmt) {
		for _, write := range facts.OuterCalls(f, lit.Body, facts.WritesStore) {
			if facts.TxRunner(write) == nil {
				continue
			}
			if tx := facts.OpenTx(write); tx != nil && tx.Begin == nil {
				return write, tx
			}
			first = cmp.Or(first, write)
		}
	}
	return first, nil
}
