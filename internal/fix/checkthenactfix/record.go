package checkthenactfix

import (
	"cmp"
	"errors"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file repairs a handler that checks, works, and then marks the message. The mark keeps its
// place, so the work locks and sees the same rows as before, but now the two commit together:
//
//	tx.Exec("UPDATE accounts SET ...")
//	tx.Exec("INSERT INTO processed (id) VALUES ($1)", id)
//	tx.Commit()
//
// Two deliveries can still pass the check at once. The mark of the second then violates a unique key
// or changes no row, which rolls its work back.

// A marker collects the edits for a mark.
type marker struct {
	*facts.Mark
	change      *edit.Change
	assumptions []string
	// key is a unique key to add, or nil.
	key *finding.NewKey
	// counts reports whether the second delivery shows in the row count, rather than as an error.
	counts bool
}

// markerOf returns a marker without edits for the mark of a finding. It returns nil if there is none.
func markerOf(p *fix.Package, f *finding.Finding) *marker {
	mark := facts.MarkOf(p, f)
	if mark == nil || f.Check == nil {
		return nil
	}
	return &marker{Mark: mark, change: p.Change(), counts: !mark.Inserts || mark.IgnoresDuplicates()}
}

// newMarker makes the mark of a finding admit only one of the deliveries that pass the check.
func newMarker(p *fix.Package, f *finding.Finding) (*marker, error) {
	m := markerOf(p, f)
	switch {
	case m == nil:
		return nil, errNoForm
	case m.isRepeated():
		return nil, errors.New("the message is checked once, but marked in a loop")
	case m.counts && m.Statement == nil:
		return nil, errors.New("the fix cannot edit the SQL of " + m.Call.CalleeName(m.Call.Call) + " without affecting other calls")
	}
	if m.Inserts {
		return m, cmp.Or(m.requireKey(), m.checkFailure())
	}
	return m, cmp.Or(m.requireStatus(), m.checkFailure())
}

// isRepeated reports whether the mark is in a loop that the check is not in.
func (m *marker) isRepeated() bool {
	return m.Call.Innermost() != m.Call.Function() && m.Call.Innermost() != m.Check.Innermost()
}

// checkFailure fails unless a failed mark may undo the work, and fail the message.
func (m *marker) checkFailure() error {
	switch {
	case facts.RunsInOpenTx(m.Call): // it does so already
	case facts.IsFailureDropped(m.Call):
		return errors.New("a failed message is not shown to come again, so the work could be lost if a failed record undid it")
	case facts.IsPanicDropped(m.Call):
		return errors.New("the code recovers from a panic, which would hide the rollback of the work")
	case facts.AfterFailure(m.Call).IsReported():
	case !m.Inserts: // a constraint on the row may refuse it each time
		return errors.New("the handler succeeds if the update of the status fails, which would now undo the work")
	default:
		return facts.MayRollBack(m.Check)
	}
	return nil
}

func (m *marker) fixes() []finding.Fix {
	message := "record the message in the transaction of its work"
	if m.Mark != nil && !m.Inserts {
		message = "repeat the test in the update, in the transaction of the work"
	}
	fixes := m.change.Unsafe(message, append(m.assumptions, "a message that fails is delivered again")...)
	if fixes[0].Declined == nil {
		fixes[0].Key = m.key
	}
	return fixes
}

// requireKey fails unless the record conflicts exactly if the check would find it, perhaps with a new key.
func (m *marker) requireKey() error {
	name, keys := cmp.Or(m.Written.Table, "the table"), m.UniqueKeys()
	lacksPart := func(key []string) bool {
		return slices.ContainsFunc(m.Key, func(c string) bool {
			return !slices.Contains(slicex.Map(key, heuristic.Normalize), heuristic.Normalize(c))
		})
	}
	isMySQL := slices.Contains(facts.Databases(m.Call.Module), "mysql")
	isOptional := !facts.AfterFailure(m.Call).IsReported()
	switch {
	case hasQuery(m.Written.Statement):
		return errQuery
	case !m.Skips:
		return errors.New("the fix cannot show that the handler stops once it has found its record, which could not be inserted again")
	case slices.ContainsFunc(keys, lacksPart):
		return errors.New(name + " has a unique key on other columns than the check compares, so the record of a new message could fail")
	case !m.recordsCheckedValues():
		return errors.New("the record may store another key than the check looks for, so that of a new message could conflict")
	case m.MayHaveRules() && (m.counts || isOptional):
		return errors.New("a foreign key or trigger of " + name + " may refuse a record unnoticed, which would now undo the work")
	case isOptional && m.MayBeRefused():
		return errors.New("the handler succeeds if " + name + " refuses the data of its record, which would now undo the work")
	case isMySQL && facts.MayBeInTx(m.Check) && (m.Read.Lock || edit.Mentions(m.Check.Body(), "LevelSerializable")):
		return errors.New("the check locks a gap of " + name + ", so two transactions that insert their records there could deadlock")
	case m.counts && m.KeyWidth() < roomyKey && isMySQL:
		return errors.New("MySQL may cut a long key to fit " + name + ", and a new message would then look like a duplicate")
	case m.Table != nil && len(m.Table.Predicates) > 0:
		return errors.New(name + " has a partial index, which may admit a duplicate")
	case slices.ContainsFunc(keys, func(key []string) bool { return len(key) == len(m.Key) }):
		return nil
	}
	// Without the key the code works as it did, so a migration that fails on old duplicates does no harm.
	insert := m.Written.Statement
	isOtherInsert := func(w facts.Write) bool {
		if !w.Inserts() || w.Effect == m.Written || insert != nil && w.Statement == insert {
			return false
		}
		// The key would make it fail or drop a row, unless it too records a message and allows for a conflict.
		other := m.Call.CallAt(w.Pos)
		isRecord := other != nil && w.Statement != nil && (len(w.Statement.Set) == len(m.Key) || facts.RecordsMessage(other))
		return !isRecord || w.Statement.Conflict == sqltext.ConflictNone && facts.AfterFailure(other).IsReported()
	}
	hasOtherWriter := m.Statement == nil || slices.ContainsFunc(facts.Of(m.Call.Package).PossibleWrites(m.Written.TableID()), isOtherInsert)
	switch {
	case m.Table == nil && (insert == nil || hasOtherWriter):
		m.assumptions = append(m.assumptions, name+" has a unique key on "+strings.Join(m.Key, ", "))
	case insert == nil, hasOtherWriter, m.Table != nil && m.Table.Partitioned:
		return errors.New(name + " has no unique key on " + strings.Join(m.Key, ", ") + ", and a new one could make other code fail")
	default:
		m.key = &finding.NewKey{Table: strings.TrimPrefix(insert.Schema+"."+name, "."), Columns: m.Key, MySQL: m.Call.Module.Imports("github.com/go-sql-driver/mysql")}
		m.assumptions = append(m.assumptions, "the table gets this key, which needs it to be free of duplicates: "+m.key.Add())
	}
	return nil
}

// roomyKey is a length within which two IDs differ, even those with a prefix and a UUID.
const roomyKey = 64

// recordsCheckedValues reports whether the handler passes the operands of its check to the record, and no
// helper computes with them. The analysis only shows that both have the same inputs.
func (m *marker) recordsCheckedValues() bool {
	recorded := operandsOf(m.Call)
	isMissing := func(x ast.Expr) bool {
		isSame := func(y ast.Expr) bool { return types.ExprString(x) == types.ExprString(y) }
		isChanged := func(v *types.Var) bool { return !v.IsField() && len(origin.Assignments(m.Call.Module, v)) > 1 }
		return !slices.ContainsFunc(recorded, isSame) || m.Check.UsesVar(x, isChanged)
	}
	inHelper := m.Statement != nil && m.Statement.Call != m.Call.Call
	return !slices.ContainsFunc(operandsOf(m.Check), isMissing) && !(inHelper && m.hasComputedOperand())
}

// hasComputedOperand reports whether the statement of the mark computes one of its operands.
func (m *marker) hasComputedOperand() bool {
	return slices.ContainsFunc(operandsOf(m.Statement), func(x ast.Expr) bool { return !edit.Plain(x) })
}

// operandsOf returns the outermost expressions in a call that could be variable parts of a key.
func operandsOf(s *edit.Site) (operands []ast.Expr) {
	ast.Inspect(s.Call, func(n ast.Node) bool {
		x, _ := n.(ast.Expr)
		tv := s.Info.Types[x]
		if address, ok := x.(*ast.UnaryExpr); ok && edit.Plain(address.X) { // it receives the answer
			return false
		}
		if x == s.Call || !tv.IsValue() || facts.ZeroID(tv.Type) == "" {
			return true
		}
		if tv.Value == nil && !isQuery(s, x) {
			operands = append(operands, x)
		}
		return false
	})
	return operands
}

// isQuery reports whether x is a variable that holds a constant text.
func isQuery(s *edit.Site, x ast.Expr) bool {
	o := origin.OriginOf(s.Module, s.Package, x)
	return o.Expr != nil && o.Pkg.Info.Types[o.Expr].Value != nil
}

// joinMark repairs a mark that is in the transaction of the work, or in the function that can put it there.
func joinMark(p *fix.Package, f *finding.Finding) ([]finding.Fix, error) {
	m, err := newMarker(p, f)
	if err != nil {
		return nil, err
	}
	switch {
	case f.Category == category.CheckOutsideTx && m.counts && facts.RunsInOpenTx(m.Statement):
		err = m.countRows()
	case facts.RunsInOpenTx(m.Call), m.pool() == nil:
		err = errNoForm
	case f.Check.MarksFirst:
		err = m.beforeWork()
	default:
		err = m.afterWork()
	}
	if err != nil {
		return nil, err
	}
	return m.fixes(), nil
}

// pool returns the expression through which the handler writes the mark, or nil if a callee chooses it.
func (m *marker) pool() ast.Expr {
	if m.Statement != nil && m.Statement.Call == m.Call.Call {
		return rewrite.PoolOf(m.Call.Call)
	}
	return m.Handle
}

// countRows makes a mark that runs in the transaction of the work abandon that if it changes no row.
func (m *marker) countRows() (err error) {
	s, rollback := m.Statement, ""
	tx := facts.OpenTx(s)
	if tx != nil {
		if rollback, err = rewrite.RollbackOf(tx); err != nil {
			return err
		}
	}
	// A callback can skip its work by returning nil, but it cannot undo any.
	isFirst := facts.TxRunner(s) != nil && !facts.EffectsOf(s.Package, edit.Span{From: s.Body().Pos(), To: s.Call.Pos()}).Any(work)
	_, cannotSkip := rewrite.ReturnEarly(s, s.Behind(), nil)
	beginsTx, callbackCanSkip := tx != nil && tx.Begin != nil, isFirst && cannotSkip == nil
	return m.rewrite(s, rollback, beginsTx || callbackCanSkip, func(*rewrite.Exit) string { return "" })
}

// rewrite makes the function of s leave unless the mark there succeeds, and then run more statements.
// mayReturn says whether a return without an error abandons the work.
func (m *marker) rewrite(s *edit.Site, rollback string, mayReturn bool, then func(*rewrite.Exit) string, models ...*facts.Handling) error {
	h, err := rewrite.Replaceable(s)
	if err != nil {
		return err
	}
	exit, err := rewrite.ExitLike(s, h.Stmt.Pos(), rollback, append([]*facts.Handling{h}, models...)...)
	if err != nil {
		return err
	}
	e := m.change.In(s.File)
	o := m.outcome(e, exit, mayReturn && s.ReturnsError() && !facts.EffectsOf(s.Package, s.Body()).Any(facts.Settles))
	if o.Then = then(exit); exit.Copies(h) {
		o.OnError = exit.Text(e, "err", "")
	}
	return o.Replace(e, s, h)
}

func (m *marker) outcome(e *edit.Edits, exit *rewrite.Exit, mayReturn bool) rewrite.Outcome {
	o := rewrite.Outcome{OnError: exit.Text(e, "err", "record message")}
	switch {
	case !m.counts:
	case mayReturn:
		o.OnNoRow = strings.TrimSpace(exit.Rollback + "\nreturn nil")
	default: // the check stops its redelivery
		o.OnNoRow = exit.Fail(e, "another delivery has handled the message", "record message")
	}
	return o
}

// workBefore returns the statements from the start of the work up to the mark, if they may share a transaction with it.
func (m *marker) workBefore() ([]ast.Stmt, error) {
	s := m.Call
	list, at := s.Block()
	first := slices.IndexFunc(list, func(stmt ast.Stmt) bool {
		return stmt.End() > m.Check.Call.Pos() && facts.EffectsOf(s.Package, stmt).Any(work)
	})
	if first < 0 || first >= at || facts.EffectsOf(s.Package, edit.Span{From: m.Check.Call.End(), To: list[first].Pos()}).Any(work) {
		return nil, errors.New("the message is recorded only on some of the paths that do the work")
	}
	return list[first:at], facts.MayJoin(s, edit.SpanOf(list[first:at+1]))
}

// afterWork extends the transaction of the work to the mark, or begins one.
func (m *marker) afterWork() error {
	s := m.Call
	stmts, err := m.workBefore()
	if err != nil {
		return err
	}
	if write, tx := callbackIn(s.File, stmts[0]); tx != nil {
		if err := checkPool(facts.TxRunner(write), m.pool()); err != nil {
			return err
		}
		return m.intoCallback(write, stmts[1:], func(o rewrite.Outcome) (string, error) {
			o.Then = "return nil"
			before, after, err := o.Around(s, s.ResultsOf(s.Call))
			switch {
			case edit.IsError(s.Info.TypeOf(s.Call)):
				before, after = "return ", ""
			case facts.IsGormResult(s) && o.OnNoRow == "" && o.OnError == "return err":
				before, after = "return ", ".Error"
			}
			return before + s.Rewritten(s.Call, func(in *edit.Edits) { in.Replace(m.pool(), tx.Var.Name()) }) + after, err
		})
	}
	writes := facts.OuterCalls(s.File, stmts[0], facts.WritesStore)
	if len(writes) == 0 {
		return errNoForm
	}
	if tx := facts.OpenTx(writes[0]); tx != nil && tx.Begin != nil {
		return m.beforeCommit(tx, stmts)
	}
	if facts.MayBeInTx(writes[0]) {
		return errNoForm
	}
	return m.inNewTx(writes[0], stmts)
}

// inNewTx begins a transaction before the statements of the work, and commits it after the mark.
func (m *marker) inNewTx(write *edit.Site, stmts []ast.Stmt) error {
	s, e := m.Call, m.change.In(m.Call.File)
	tx, err := rewrite.WrapInTx(write, stmts)
	if err == nil {
		err = tx.CheckContext(m.Call)
	}
	if err != nil {
		return err
	}
	if s.Source(tx.Pool) != s.Source(m.pool()) {
		return errNoForm
	}
	h, err := rewrite.Replaceable(s)
	if err != nil {
		return err
	}
	exit, err := rewrite.ExitLike(s, stmts[0].Pos(), "", append(tx.Writes, h, facts.HandlingOf(m.Check))...)
	if err != nil {
		return err
	}
	begin, err := tx.Begin(e, exit, h.Stmts()...)
	if err != nil {
		return err
	}
	e.InsertBefore(stmts[0], begin)
	e.Replace(m.pool(), tx.Name)
	return m.rewrite(s, "", true, func(exit *rewrite.Exit) string {
		if h.Return != nil {
			return "return " + tx.Commit()
		}
		return tx.CheckedCommit(e, exit)
	}, tx.Writes...)
}

// beforeCommit runs the mark in tx. If the commit is among the statements before the mark, it moves below it.
func (m *marker) beforeCommit(tx *facts.Tx, before []ast.Stmt) error {
	s, e := m.Call, m.change.In(m.Call.File)
	rollback, err := rewrite.RollbackOf(tx)
	if err = cmp.Or(err, checkPool(tx.Begin, m.pool()), checkInside(s, before)); err != nil {
		return err
	}
	commit, moved := facts.HandlingOf(tx.Commits[0]), ""
	switch {
	case len(tx.Commits) > 1 || commit == nil:
		return errors.New("the transaction is committed in several places")
	case commit.Stmt.Pos() > s.Call.Pos():
		followsCommit := func(stmt ast.Stmt) bool { return stmt.Pos() >= commit.Stmt.Pos() }
		if err := checkInside(s, slices.DeleteFunc(s.Behind(), followsCommit)); err != nil {
			return err
		}
	case !commit.Returns() || edit.Final(commit.Stmts()) != edit.Final(slices.DeleteFunc(slices.Clone(before), s.Tells)):
		return errors.New("other code runs between the commit and the record")
	default:
		stmts := before[slices.Index(before, commit.Stmt):]
		for _, stmt := range stmts {
			above, beside := e.Remove(stmt)
			moved += "\n" + above + s.Unindented(stmt) + beside
		}
	}
	e.Replace(m.pool(), tx.Var.Name())
	return m.rewrite(s, rollback, true, func(*rewrite.Exit) string { return strings.TrimSpace(moved) }, commit)
}

// intoCallback moves the mark to the end of the callback that holds write. The statements between
// follow the call that runs the callback. ending returns the statements that make the mark there and return.
func (m *marker) intoCallback(write *edit.Site, between []ast.Stmt, ending func(rewrite.Outcome) (string, error)) error {
	s, e, runner, body := m.Call, m.change.In(m.Call.File), facts.TxRunner(write), write.Body().List
	h, err := rewrite.Replaceable(s)
	if err = cmp.Or(err, checkInside(s, body)); err != nil {
		return err
	}
	list, i := runner.Block()
	header, inHeader := list[i].(*ast.IfStmt)
	isSibling := slices.Contains(list, h.Stmt) && (!inHeader || m.isOutcome(header))
	failure := facts.AfterError(runner)
	isMark := func(step facts.Step) bool { return step.Pos == s.Call.Pos() }
	followsFailure := !failure.IsKnown || slices.ContainsFunc(failure.Steps, isMark)
	switch {
	case !m.Inserts: // its new condition would have to move with it
		return errNoForm
	case facts.IsPanicDropped(write):
		return errors.New(runner.CalleeName(runner.Call) + " recovers from a panic, which would hide the rollback of the work")
	case !isSibling, slices.ContainsFunc(body[:len(body)-1], m.maySucceedEarly), followsFailure:
		return errors.New("the message is not recorded exactly if its transaction gets to the end")
	case slices.ContainsFunc(between, func(stmt ast.Stmt) bool { return !s.Tells(stmt) && !m.testsOutcome(stmt) }):
		return errors.New("more work follows the transaction, and a redelivery would skip it")
	}
	if _, err := rewrite.Move(s, []ast.Stmt{&ast.ExprStmt{X: s.Call}}, nil, edit.Final(body).Pos()); err != nil {
		return err
	}
	exit, err := rewrite.ExitLike(write, edit.Final(body).Pos(), "")
	if err != nil {
		return err
	}
	text, err := ending(m.outcome(e, exit, false))
	if err != nil {
		return err
	}
	if h.Return != nil {
		returnAfter(e, runner, h)
	} else {
		for _, stmt := range h.Stmts() {
			e.Remove(stmt)
		}
	}
	return rewrite.ContinueWith(e, s.File, edit.FinalReturn(body), text)
}

// returnAfter replaces the statements of h, which return the error of the mark, by a return without an error.
// If they follow a check of runner that only returns its error, the function returns that instead.
func returnAfter(e *edit.Edits, runner *edit.Site, h *facts.Handling) {
	check, replaced := facts.PlainCheck(runner), edit.SpanOf(h.Stmts())
	if check == nil {
		e.Replace(replaced, "return nil")
		return
	}
	returnErr := "return " + runner.Source(check.Err)
	code := runner.Source(edit.Span{From: check.If.Body.Pos(), To: replaced.From})
	switch {
	case strings.Join(strings.Fields(code), " ") != "{ "+returnErr+" }", runner.Info.TypeOf(check.Err) != runner.Results().At(0).Type():
		e.Replace(replaced, "return nil")
	case check.Stmt != check.If:
		e.Between(check.If.Pos(), replaced.To, returnErr)
	case check.Made.Tok == token.DEFINE && len(check.Made.Lhs) == 1:
		e.Between(check.If.Pos(), check.Made.Rhs[0].Pos(), "return ")
		e.Between(check.Made.End(), replaced.To, "")
	default:
		e.Replace(replaced, "return nil")
	}
}

// isAnswer reports whether the check assigns v, other than its error.
func (m *marker) isAnswer(v *types.Var) bool {
	isCheck := func(o origin.Origin) bool { return o.Expr == m.Check.Call }
	return !edit.IsError(v.Type()) && slices.ContainsFunc(origin.Assignments(m.Call.Module, v), isCheck)
}

// isOutcome reports whether a test only leaves because of an error or the answer of the check.
func (m *marker) isOutcome(test *ast.IfStmt) bool {
	isOther := func(v *types.Var) bool { return !m.isAnswer(v) && !edit.IsError(v.Type()) }
	return test.Else == nil && edit.IsExit(edit.Final(test.Body.List)) && !m.Call.UsesVar(test.Cond, isOther)
}

// testsOutcome reports whether stmt is an if statement that satisfies isOutcome and has no init statement.
func (m *marker) testsOutcome(stmt ast.Stmt) bool {
	test, ok := stmt.(*ast.IfStmt)
	return ok && test.Init == nil && m.isOutcome(test)
}

// maySucceedEarly reports whether a statement of a callback may return no error, other than for a duplicate.
func (m *marker) maySucceedEarly(stmt ast.Stmt) bool {
	test, ok := stmt.(*ast.IfStmt)
	skipsDuplicate := ok && m.isOutcome(test) && m.Call.UsesVar(test.Cond, m.isAnswer)
	return !skipsDuplicate && facts.SuccessfulReturns(m.Call, stmt) > 0
}

// beforeWork begins a transaction at the mark, for the work that follows it.
func (m *marker) beforeWork() error {
	s, e := m.Call, m.change.In(m.Call.File)
	h, err := rewrite.Replaceable(s)
	if err != nil {
		return err
	}
	_, more, err := wrapClaim(e, rewrite.WrapClaimInTx, s, h.Stmts(), h.Stmts())
	if err != nil {
		return err
	}
	m.assumptions = append(m.assumptions, more...)
	return m.rewrite(s, "", true, func(*rewrite.Exit) string { return "" })
}
