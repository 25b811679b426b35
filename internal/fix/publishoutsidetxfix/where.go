package publishoutsidetxfix

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// inPlace stores the row where the publish stands, with the transaction that is open
// there.
func (r *row) inPlace(half *edit.Site) []finding.Fix {
	at := &place{File: r.File, pos: r.Call.Pos()}
	if !at.open(r, half) {
		return nil
	}
	e := r.Edits()
	exit := rewrite.ExitAt(r.Site, at.pos, facts.HandlingOf(half))
	text := r.call(e, at)
	switch {
	case text == "":
		return nil
	case exit == nil:
		return declineNoError()
	}
	if tx := facts.OpenTx(r.Site); r.tx != nil && tx != nil {
		var err error
		if exit.Rollback, err = rewrite.RollbackOf(tx); err != nil {
			return fix.Declined(err)
		}
	}
	at.review.staysInTx(r.Site)
	at.review.awaitsNoAnswer(r)
	for _, write := range facts.OuterCalls(r.File, r.Body(), facts.WritesStore) {
		if write.Call.End() < r.Call.Pos() && facts.MayBeInTx(write) {
			at.review.followsSuccess(r, write)
		}
	}
	r.adapt(e, r.Body(), text, exits{Exit: exit, edits: e})
	if r.absorbed != nil {
		e.Remove(r.absorbed)
	}
	return r.offered(e, at)
}

func declineNoError() []finding.Fix {
	return fix.Decline("the function does not show how it would report a failure to store the event")
}

func declineUnchecked() []finding.Fix {
	return fix.Decline("the change is not followed by a plain error check that returns")
}

func declineMove(err error) []finding.Fix {
	return fix.Decline(err.Error())
}

// aboveCommit stores the row above the commit, where a failure rolls back.
func (r *row) aboveCommit(commit *edit.Site) []finding.Fix {
	h, tx := facts.HandlingOf(commit), facts.OpenTx(commit)
	if h == nil || tx == nil || r.way != facts.ByParam {
		return nil
	}
	if facts.Describe(r.Package, commit.Call).Kind != catalog.Commit || !types.AssignableTo(tx.Var.Type(), r.tx) {
		return nil
	}
	if h.Distant || h.Return != nil || h.OnSuccess != nil {
		return declineUnchecked()
	}
	list, _ := commit.Block()
	at := &place{File: r.File, pos: h.Stmt.Pos(), tx: tx.Var.Name()}
	m, err := moveOf(r, list, slices.Index(list, edit.Final(h.Stmts())), at)
	at.ctx = at.context(r, commit)
	models := []*facts.Handling{h}
	for _, write := range slices.Backward(facts.OuterCalls(commit.File, commit.Body(), facts.WritesStore)) {
		models = append(models, facts.HandlingOf(write))
	}
	exit := rewrite.ExitAt(commit, at.pos, models...)
	switch {
	case exit == nil:
		return declineNoError()
	case err != nil:
		return declineMove(err)
	case h.End() == nil:
		at.review.followsSuccess(r, commit)
		at.review.assume("the event is not wanted if the commit fails")
	}
	e := r.Edits()
	if exit.Rollback, err = rewrite.RollbackOf(tx); err != nil {
		return fix.Declined(err)
	}
	text, ok := m.lines(at, e, exits{Exit: exit, edits: e, other: r.spawn != nil})
	if !ok {
		return nil
	}
	e.InsertBefore(h.Stmt, text)
	return r.offered(e, at)
}

// inLiteral stores the row at the end of the literal that runs in the transaction.
func (r *row) inLiteral(run *edit.Site, lit *ast.FuncLit) []finding.Fix {
	check := facts.PlainCheck(run)
	last := edit.FinalReturn(lit.Body.List)
	switch {
	case last == nil || len(last.Results) != 1 || !onlyError(r.Enclosing(last).Results()):
		return fix.Decline("the transaction's function does not end by returning one error")
	case check == nil || !check.Returns():
		return declineUnchecked()
	}
	list, i := run.Enclosing(check.If.Cond).Block()
	at := &place{File: r.File, pos: last.Pos()}
	m, err := moveOf(r, list, i, at)
	switch {
	case !at.given(r, run, lit):
		return nil
	case err != nil:
		return declineMove(err)
	case facts.MayForgive(run):
		return fix.Decline(r.CalleeName(run.Call) + " can succeed although its function has failed, which would skip the event")
	case m.Modifies && facts.MayRunAgain(run):
		return fix.Decline("building the event changes a value, and " + r.CalleeName(run.Call) + " may run its function twice")
	}
	at.review.earlyReturns(r, lit, last)
	at.review.deferredCalls(m, run, lit)
	e := r.Edits()
	text, ok := m.lines(at, e, exits{Exit: new(rewrite.Exit), edits: e, other: true})
	if !ok {
		return nil
	}
	if err := rewrite.ContinueWith(e, r.File, last, m.ending(e, at, text)); err != nil {
		return fix.Declined(err)
	}
	return r.offered(e, at)
}

// ending makes the moved lines the last of a function literal.
func (m *move) ending(e *edit.Edits, at *place, text string) string {
	if m.form.If != nil || !m.direct() || m.r.results != 0 {
		return text + "\nreturn nil"
	}
	return text[:strings.LastIndex(text, "if err := ")] + "return " + m.r.call(e, at)
}
