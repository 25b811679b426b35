package publishoutsidetxfix

import (
	"cmp"
	"errors"
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// together begins a transaction for writes that have none, and stores the row in it.
func (r *row) together(write *edit.Site) []finding.Fix {
	list, first, top := commonBlock(write, write.Call.Pos(), r.Call.Pos())
	if list == nil || first >= top || r.way != facts.ByParam {
		return nil
	}
	// The transaction ends with the last statement that uses the database before the publish.
	last := first
	for i := first; i < top; i++ {
		for _, s := range facts.OuterCalls(r.File, list[i], facts.ReadsStore|facts.WritesStore) {
			if h := facts.HandlingOf(s); facts.UsesDatabase(r.File, s.Call, facts.ReadsStore|facts.WritesStore) {
				if last = max(last, i); h != nil {
					last = max(last, edit.IndexOf(list, edit.Final(h.Stmts())))
				}
			}
		}
	}
	tx, err := r.wrap(write, list[first:last+1])
	switch {
	case errors.Is(err, rewrite.ErrNoPool):
		return nil
	case err != nil:
		return fix.Declined(err)
	case rewrite.DriverOfTx(r.tx) != tx.Driver && !types.AssignableTo(tx.Operand().Type, r.tx):
		return nil
	}
	at := &place{File: r.File, pos: list[last].End(), tx: tx.Name, db: poolBehind(r.Module, tx.Origin())}
	at.ctx = cmp.Or(tx.Context, at.context(r, write))
	if tx.IsGorm() {
		at.review.assume(tx.Handle() + " is not already a transaction")
	}
	m, err := moveOf(r, list, last, at)
	exit := rewrite.ExitAt(write, list[first].Pos(), tx.Writes...)
	switch {
	case exit == nil:
		return declineNoError()
	case err != nil:
		return declineMove(err)
	case slices.ContainsFunc(m.Needs, func(s ast.Stmt) bool { return rewrite.MayLeave(r.File, s) }):
		at.review.assume("the change is not wanted if its event cannot be built")
	}
	e := r.Edits()
	begin, err := tx.Begin(e, exit, m.moved()...)
	if err != nil {
		return fix.Declined(err)
	}
	commit := "\n" + tx.CheckedCommit(e, exit)
	if m.form.Return != nil && r.Results().Len() == 1 && len(m.Stays) == 0 && r.spawn == nil {
		m.rest, commit = tx.Commit(), ""
	}
	m.declaresErr = !tx.IsGorm()
	text, ok := m.lines(at, e, exits{Exit: exit, edits: e, other: r.spawn != nil})
	if !ok {
		return nil
	}
	e.InsertBefore(list[first], begin+"\n")
	e.InsertAfter(list[last], r.Apart(list[last], list[last+1])+text+commit)
	return r.offered(e, at)
}

// commonBlock returns the innermost statement list around a site that contains two
// positions, and their indices. The list is nil if the site's function has none.
func commonBlock(s *edit.Site, from, to token.Pos) (list []ast.Stmt, first, last int) {
	for up := range slices.Index(s.Around, ast.Node(s.Body())) {
		list, _ = (&edit.Site{File: s.File, Around: s.Around[up:]}).Block()
		index := func(pos token.Pos) int {
			return slices.IndexFunc(list, func(s ast.Stmt) bool { return s.Pos() <= pos && pos < s.End() })
		}
		if first, last = index(from), index(to); first >= 0 && last >= 0 {
			return list, first, last
		}
	}
	return nil, 0, 0
}
