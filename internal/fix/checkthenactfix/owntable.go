package checkthenactfix

import (
	"errors"
	"fmt"
	"go/ast"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file repairs a handler with the table that it already has. The record becomes the first
// statement of a transaction that also holds the work, and its row count decides whether the
// message is new:
//
//	tag, err := tx.Exec(ctx, `INSERT INTO processed (id) VALUES ($1) ON CONFLICT (id) DO NOTHING`, id)
//	...
//	if tag.RowsAffected() == 0 {
//		return nil
//	}

const (
	ownTableMessage = "record the message first, in the transaction of its work"
	moveByHand      = "insert the record first, in one transaction with the work, and test the row count"
)

// fixOwnTable returns nil unless the function of the finding runs the record's statement itself.
func fixOwnTable(p *edit.Package, f *finding.Finding) []finding.Fix {
	if len(f.Flow) < 2 || f.Category == category.ClaimIgnored {
		return nil
	}
	r, query := findRecord(p, f)
	if r == nil || rewrite.PoolOf(r.Call) == nil {
		return nil
	}
	if query == nil {
		return r.joinWork()
	}
	c := r.readCheck(query, f)
	if c == nil {
		return nil
	}
	// The check is of no more use, but it stays if other code needs its variables.
	if fixes := fix.Offered(r.moveFirst(c, true)); fixes != nil {
		return fixes
	}
	return r.moveFirst(c, false)
}

// An ownTx is a transaction that the handler begins and commits in the block of the record.
type ownTx struct {
	name string
	// rollback is its deferred rollback, and commit the statement that ends it.
	rollback, commit ast.Stmt
}

// findTx returns the only transaction of a block, or nil. ok is false if there is one that a fix cannot use.
func (r *record) findTx(list []ast.Stmt) (tx *ownTx, ok bool) {
	tx = new(ownTx)
	var begins int
	for _, stmt := range list {
		for _, c := range facts.OuterCalls(r.File, stmt, facts.Transacts) {
			pool := rewrite.PoolOf(c.Call)
			switch h := facts.HandlingOf(c); {
			case pool == nil:
				return nil, false
			case edit.Is[*ast.DeferStmt](stmt):
				tx.rollback = stmt
			case edit.Mentions(c.Call, "Commit") && h != nil && h.Stmt == stmt && tx.commit == nil:
				tx.commit, tx.name = edit.Final(h.Stmts()), r.Source(pool)
			case edit.Is[*ast.AssignStmt](stmt) && r.sharesPool(c):
				begins++
			default:
				return nil, false
			}
		}
	}
	if begins == 0 && *tx == (ownTx{}) {
		return nil, true
	}
	return tx, begins == 1 && tx.rollback != nil && tx.commit != nil
}

// sharesPool reports whether begin uses the pool of the record, or begins the record's transaction.
func (r *record) sharesPool(begin *edit.Site) bool {
	own := rewrite.PoolOf(r.Call)
	list, i := begin.Block()
	isItsTx := r.Var(own) != nil && edit.Declares(list[i], r.Var(own))
	return isItsTx || r.Source(rewrite.PoolOf(begin.Call)) == r.Source(own)
}

// joinWork repairs a record that already comes first and decides, but commits before the work.
func (r *record) joinWork() []finding.Fix {
	list, i := r.Block()
	tx, ok := r.findTx(list)
	if !r.ignoresDuplicates() || !ok || r.use.Made == nil || edit.AllBlank(r.use.Made.Lhs[0]) {
		return nil
	}
	assumptions, declined := checkRetries(r.Site)
	if declined != nil {
		return declined
	}
	change := r.Change()
	e := change.In(r.File)
	last := i
	for j := i + 1; j < len(list); j++ {
		if facts.EffectsOf(r.Package, list[j]).Any(facts.WritesStore | facts.Publishes | facts.CallsOut) {
			last = j
		}
	}
	if tx != nil {
		if tx.rollback.Pos() > r.Call.Pos() || tx.commit.Pos() < list[last].Pos() || r.usesOtherStore(list[i+1:last+1], tx.name) {
			return nil
		}
		e.Replace(rewrite.PoolOf(r.Call), tx.name)
		return change.Unsafe("record the message in the transaction that is open here", append(assumptions, "a message for which the transaction is not committed may be handled again")...)
	}
	if writes := facts.OuterCalls(r.File, list[last], facts.WritesStore); len(writes) > 0 && facts.HandlingOf(writes[len(writes)-1]) != nil {
		last = max(last, edit.IndexOf(list, edit.Final(facts.HandlingOf(writes[len(writes)-1]).Stmts())))
	}
	// The branch for a duplicate has nothing to keep, since no row was inserted.
	skip := slices.Clone(r.use.Stmts())
	next := edit.IndexOf(list, edit.Final(skip)) + 1
	for ; next < last && r.testsCount(list, next); next++ {
		skip = append(skip, list[next])
	}
	newTx, err := rewrite.WrapInTx(r.Site, list[i:last+1], skip...)
	if err != nil {
		return fix.Decline(err.Error(), moveByHand)
	}
	exit := rewrite.ExitAt(r.Site, list[i].Pos(), append([]*facts.Handling{r.use}, newTx.Writes...)...)
	if exit == nil || len(newTx.Writes) == 0 || r.skipsSuccessfully(list[next:last+1]) {
		return nil
	}
	begin, err := newTx.Begin(e, exit)
	if err != nil {
		return fix.Decline(err.Error(), moveByHand)
	}
	e.InsertBefore(list[i], begin)
	e.Replace(rewrite.PoolOf(r.Call), newTx.Name)
	e.InsertAfter(list[last], "if err := "+newTx.Commit()+"; err != nil "+edit.Braced(exit.Text(e, "err", "commit transaction")))
	return change.Unsafe("record the message in the transaction of its work", assumptions...)
}

// testsCount reports whether list[i] reads a row count, or tests what such a statement has just declared.
func (r *record) testsCount(list []ast.Stmt, i int) bool {
	if facts.EffectsOf(r.Package, list[i]).Any(facts.ReadsStore | facts.WritesStore | facts.Publishes | facts.CallsOut) {
		return false
	}
	test, isTest := list[i].(*ast.IfStmt)
	isCount := func(v *types.Var) bool {
		return slices.ContainsFunc(list[max(i-2, 0):i], func(stmt ast.Stmt) bool { return edit.Mentions(stmt, "RowsAffected") && edit.Mentions(stmt, v.Name()) })
	}
	return edit.Mentions(list[i], "RowsAffected") || isTest && r.UsesVar(test.Cond, isCount)
}

// skipsSuccessfully reports whether the statements can return other than after an error, which
// would roll back a record that stays today.
func (r *record) skipsSuccessfully(list []ast.Stmt) bool {
	return edit.Contains(&ast.BlockStmt{List: list}, func(ret *ast.ReturnStmt) bool {
		test, ok := r.Enclosing(ret).Around[2].(*ast.IfStmt)
		return !ok || !r.MentionsError(test.Cond)
	})
}

// usesOtherStore reports whether the statements have effects that a rollback of tx does not undo.
func (r *record) usesOtherStore(list []ast.Stmt, tx string) bool {
	return slices.ContainsFunc(list, func(stmt ast.Stmt) bool {
		return slices.ContainsFunc(facts.OuterCalls(r.File, stmt, facts.WritesStore|facts.Publishes|facts.CallsOut), func(c *edit.Site) bool {
			return c.Call != r.Call && (facts.EffectsOf(c.Package, c.Call).Any(facts.Publishes|facts.CallsOut) || !edit.Mentions(c.Call, tx))
		})
	})
}

// moveFirst moves a record that follows the work to the start of the work's transaction.
func (r *record) moveFirst(c *check, dropsCheck bool) []finding.Fix {
	list, at := r.Block()
	after := slices.Index(list, ast.Stmt(c.duplicate)) + 1
	tx, ok := r.findTx(list)
	usesResult := r.use.Made != nil && !facts.IsGormResult(r.Site) && !edit.AllBlank(r.use.Made.Lhs[0])
	followsCheck := 0 < after && after <= at
	if !followsCheck || !ok || r.use.Distant || usesResult {
		return nil
	}
	key, err := r.uniqueKey(c.key)
	if err != nil {
		return fix.Decline(err.Error(), moveByHand)
	}
	removed := r.use.Stmts()
	if dropsCheck {
		removed = slices.Concat(c.stmts, removed)
	}
	change := r.Change()
	m := &mover{record: r, check: c, edits: change.In(r.File), removed: removed, dropsCheck: dropsCheck}
	if tx != nil {
		err = m.intoOwnTx(tx, list[after:])
	} else {
		err = m.intoNewTx(list[after:at])
	}
	if err != nil {
		return fix.Decline(err.Error(), moveByHand)
	}
	assumptions := []string{"no row of " + r.table + " has to wait for the work, for example because of a foreign key"}
	if key != nil {
		assumptions = append(assumptions, "the key exists before this code runs, which needs a table without duplicates: "+key.Add())
	}
	fixes := change.Unsafe(ownTableMessage, assumptions...)
	if fixes[0].Declined == nil {
		fixes[0].Key = key
	}
	return fixes
}

// A mover writes the edits of moveFirst.
type mover struct {
	*record
	check *check
	edits *edit.Edits
	// removed are the statements that the fix deletes.
	removed    []ast.Stmt
	dropsCheck bool
}

// intoOwnTx makes the record the first statement of the handler's transaction. rest follows the check.
func (m *mover) intoOwnTx(tx *ownTx, rest []ast.Stmt) error {
	begun, committed, recorded := slices.Index(rest, tx.rollback), slices.Index(rest, tx.commit), slices.Index(rest, m.use.Stmt)
	switch {
	case begun < 0:
		return errors.New("the transaction begins before the check")
	case facts.EffectsOf(m.Package, edit.SpanOf(rest[:begun+1])).Any(facts.WritesStore | facts.Publishes | facts.CallsOut),
		m.usesOtherStore(rest[begun+1:max(committed, recorded)], tx.name):
		return errors.New("a part of the work is outside the transaction")
	case recorded > committed && slices.ContainsFunc(rest[committed+1:recorded], hasExit):
		return errors.New("the handler can return between its commit and its record")
	}
	text, err := m.claimText(tx.name, rest[begun+1])
	if err != nil {
		return err
	}
	m.edits.InsertAfter(tx.rollback, text)
	if m.dropsCheck {
		for _, stmt := range m.check.stmts {
			m.edits.Remove(stmt)
		}
	}
	return m.replaceRecord("")
}

func hasExit(stmt ast.Stmt) bool { return edit.Contains(stmt, edit.IsExit) }

// intoNewTx begins a transaction for the record and the work, and commits it where the record was.
func (m *mover) intoNewTx(work []ast.Stmt) error {
	if len(work) == 0 {
		return errors.New("no work lies between the check and the record")
	}
	tx, err := rewrite.WrapInTx(m.Site, work)
	if err != nil {
		return err
	}
	exit := m.exit(work[0], tx.Writes...)
	if exit == nil {
		return errors.New("the function does not show how it reports a failure")
	}
	begin, err := tx.Begin(m.edits, exit, m.removed...)
	if err != nil {
		return err
	}
	claim, err := m.claimText(tx.Name, work[0], tx.Writes...)
	if err != nil {
		return err
	}
	if m.dropsCheck {
		m.edits.Replace(edit.SpanOf(m.check.stmts), m.Indented(work[0], begin+"\n"+claim))
	} else {
		m.edits.InsertAfter(m.check.duplicate, begin+"\n"+claim)
	}
	if m.use.Return != nil && m.ReturnsError() {
		return m.replaceRecord("return " + tx.Commit())
	}
	return m.replaceRecord("if err := " + tx.Commit() + "; err != nil " + edit.Braced(exit.Text(m.edits, "err", "commit transaction")))
}

// exit returns how new code before a statement reports a failure.
func (m *mover) exit(before ast.Stmt, others ...*facts.Handling) *rewrite.Exit {
	return rewrite.ExitAt(m.Site, before.Pos(), append([]*facts.Handling{m.use, facts.HandlingOf(m.check.Site)}, others...)...)
}

// claimText returns the record and the test of its row count, for a place before the statement next.
func (m *mover) claimText(tx string, next ast.Stmt, others ...*facts.Handling) (string, error) {
	between := edit.Span{From: next.Pos(), To: m.Call.Pos()}
	list, _ := m.Block()
	skipped := slices.DeleteFunc(slices.Clone(list), func(stmt ast.Stmt) bool { return !edit.Encloses(between, stmt) })
	for id, v := range m.VarsIn(m.Call) {
		isHandle := id == edit.Root(rewrite.PoolOf(m.Call))
		if !v.IsField() && !isHandle && (m.Object(id.Name, next.Pos()) != v || !m.Keeps(skipped, id)) {
			return "", errors.New("the record stores " + id.Name + ", which the work produces")
		}
	}
	exit := m.exit(next, others...)
	if exit == nil || m.UsesVar(m.check.duplicate.Body, func(v *types.Var) bool {
		return edit.Declares(edit.SpanOf(m.check.stmts), v) && !edit.IsError(v.Type())
	}) {
		return "", errors.New("the function does not show how it reports a failure or skips a duplicate")
	}
	call, err := m.claim(m.edits, tx, m.check.key)
	if err != nil {
		return "", err
	}
	res, duplicate := m.FreeName("res"), m.Unindented(m.check.duplicate.Body.List...)
	if duplicate == "return err" {
		duplicate = "return nil"
	}
	failure := func(err string) string { return edit.Braced(exit.Text(m.edits, err, "record message")) }
	if facts.IsGormResult(m.Site) {
		return fmt.Sprintf("%s := %s\nif %[1]s.Error != nil %[3]s\nif %[1]s.RowsAffected == 0 %[4]s", res, call, failure(res+".Error"), edit.Braced(duplicate)), nil
	}
	text := fmt.Sprintf("%s, err := %s\nif err != nil %s\n", res, call, failure("err"))
	count, _, _ := types.LookupFieldOrMethod(m.ResultsOf(m.Call).At(0).Type(), true, m.Types, "RowsAffected")
	switch rows, _ := count.(*types.Func); {
	case rows == nil:
		return "", errors.New("the record has no row count")
	case rows.Signature().Results().Len() == 1:
		return text + "if " + res + ".RowsAffected() == 0 " + edit.Braced(duplicate), nil
	case duplicate == "return nil":
		return text + "if n, err := " + res + ".RowsAffected(); err != nil || n == 0 " + edit.Braced("return err"), nil
	}
	return text + "if n, err := " + res + ".RowsAffected(); err != nil " + failure("err") + " else if n == 0 " + edit.Braced(duplicate), nil
}

// replaceRecord replaces the statements of the record by text. If that is "", it only keeps their return.
func (m *mover) replaceRecord(text string) error {
	stmts := m.use.Stmts()
	switch {
	case m.use.OnSuccess != nil, m.use.If != nil && m.use.If.Else != nil, m.use.Return != nil && !m.ReturnsError():
		return errors.New("the code does more with the outcome of the record than report a failure")
	case text == "" && m.use.Return != nil:
		text = "return nil"
	case text == "":
		for _, stmt := range stmts {
			m.edits.Remove(stmt)
		}
		return nil
	}
	m.edits.Replace(edit.SpanOf(stmts), m.Indented(stmts[0], text))
	return nil
}
