package publishoutsidetxfix

import (
	"go/ast"
	"go/types"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/know/finding"
	"github.com/deliverylint/deliverylint/internal/query/outboxes"
)

// inPlace stores the row where the publish stands, with the transaction that is open
// there.
func (r *row) inPlace(half *fix.Site) []finding.Fix {
	f := formOf(r.Site)
	at := &place{File: r.File, pos: r.Call.Pos()}
	if !at.open(r, r.Around, half) {
		return nil
	}
	e := r.Edits()
	fails, fallible := failing(e, r.Results())
	text, ok := r.call(e, at)
	switch {
	case !ok:
		return nil
	case !fallible:
		return declineNoError()
	}
	addsReturn := f.returned == nil && (f.check == nil || !f.check.Returns())
	if r.tx != nil && addsReturn {
		if tx := ended(r.Site, r.tx); tx != nil && !rollsBack(r.Site, tx) {
			return declineNoRollback(tx)
		}
	}
	at.review.joinsTx(r.Site)
	r.adapt(e, f, text, fails)
	return r.offered(e, at, "")
}

func declineNoError() []finding.Fix {
	return fix.Decline("the function cannot return the error of storing the event", "move the transaction and the publish into a function that returns an error")
}

func declineNoRollback(tx *ast.Ident) []finding.Fix {
	return fix.Decline("a new early return would leave the transaction open", "defer "+tx.Name+".Rollback right after the transaction begins")
}

func declineUnchecked() []finding.Fix {
	return fix.Decline("the change is not followed by a plain error check that returns", storeByHand)
}

func declineMove() []finding.Fix {
	return fix.Decline("the publish depends on code that runs after the change", "build the event before the commit and store it in the transaction")
}

// aboveCommit stores the row above the commit, where a failure rolls back.
func (r *row) aboveCommit(commit *fix.Site) []finding.Fix {
	fn, sel := commit.Method(commit.Call)
	list, first, last, check := commit.Checked()
	if fn == nil || fn.Name() != "Commit" || list == nil || r.way != outboxes.ByParam {
		return nil
	}
	tx, ok := sel.X.(*ast.Ident)
	if !ok {
		return nil
	}
	obj := r.Info.Uses[tx]
	if obj == nil || !types.AssignableTo(obj.Type(), r.tx) || !seen(r.File, r.Body(), tx, list[first].Pos()) {
		return nil
	}
	switch {
	case check == nil || !check.Returns():
		return declineUnchecked()
	case !rollsBack(commit, tx):
		return declineNoRollback(tx)
	}
	m := moveOf(r, list, last)
	at := &place{File: r.File, pos: list[first].Pos(), tx: tx.Name}
	at.ctx = at.context(r)
	e := r.Edits()
	fails, ok := failing(e, r.Results())
	switch {
	case !ok:
		return declineNoError()
	case m == nil || !m.known(at):
		return declineMove()
	}
	space := r.Line(list[first].Pos())
	text, ok := m.lines(at, e, space, fails)
	if !ok {
		return nil
	}
	e.Above(list[first], text)
	return r.offered(e, at, ", above the commit")
}

// inLiteral stores the row at the end of the literal that runs in the transaction.
func (r *row) inLiteral(run *fix.Site, lit *ast.FuncLit) []finding.Fix {
	list, _, i, check := run.Checked()
	last := fix.FinalReturn(lit.Body.List)
	switch {
	case last == nil || len(last.Results) != 1:
		return fix.Decline("the transaction's function does not end by returning one error", storeByHand)
	case check == nil || !check.Returns():
		return declineUnchecked()
	}
	m := moveOf(r, list, i)
	at := &place{File: r.File, pos: last.Pos()}
	switch {
	case !at.given(r, lit):
		return nil
	case m == nil || !m.known(at):
		return declineMove()
	}
	at.review.earlyReturns(r, lit, last)
	e := r.Edits()
	sig, ok := r.Info.TypeOf(lit).(*types.Signature)
	if !ok || !onlyError(sig.Results()) {
		return nil
	}
	fails := exits{other: true}
	space := r.Line(last.Pos())
	text, ok := m.lines(at, e, space, fails)
	if !ok {
		return nil
	}
	m.putBefore(e, at, last, text, fails)
	return r.offered(e, at, ", where the transaction is open")
}

// putBefore puts lines before the return of a literal, whose result they follow.
func (m *move) putBefore(e *fix.Edits, at *place, last *ast.ReturnStmt, text string, fails exits) {
	space := m.r.Line(last.Pos())
	tail := "return nil"
	if m.form.check == nil && m.direct() && m.r.blanks == 0 {
		head := strings.LastIndex(text, "if err := ")
		call, _ := m.r.call(e, at)
		text, tail = text[:head], "return "+call
	} else {
		text += "\n" + space
	}
	if id, ok := last.Results[0].(*ast.Ident); ok && id.Name != "nil" {
		text = "if " + id.Name + " != nil {\n" + space + "\t" + fails.with(id.Name) + "\n" + space + "}\n" + space + text
	} else if !isNilLit(last.Results[0]) {
		text = "if err := " + m.r.Source(last.Results[0]) + "; err != nil {\n" + space + "\t" + fails.with("err") + "\n" + space + "}\n" + space + text
	}
	e.Replace(last, text+tail)
}
