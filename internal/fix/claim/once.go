package claim

import (
	"cmp"
	"errors"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
	"github.com/deliverylint/deliverylint/internal/fix/txregion"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// A onceClaim is the first statement of a transaction that a variable holds.
type onceClaim struct {
	edit.Span
	call
	inbox   inbox
	message *messageID
	// at is the statement that it precedes.
	at          ast.Stmt
	assumptions []string
	exit        *rewrite.Exit
	// added is the transaction if the fix begins it, and otherwise nil.
	added *rewrite.Tx
}

// inOpenTx plans a claim in the transaction of the write.
func inOpenTx(r Request, in inbox, tx *facts.Tx, id *messageID) (*onceClaim, error) {
	s := r.Write
	rest := transactionBody(s, tx)
	if rest == nil {
		return nil, errors.New("the transaction begins elsewhere, so the function cannot abandon it by returning")
	}
	setsSavepoint := func(call *ast.CallExpr) bool {
		text, _ := facts.FirstText(s.Package, call)
		return call.Pos() < rest[0].Pos() && (strings.HasPrefix(strings.ToUpper(text), "SAVEPOINT") || s.Is(call, "gorm.io/gorm", "DB", "SavePoint"))
	}
	if edit.Contains(s.Body(), setsSavepoint) {
		return nil, errors.New("a rollback to the savepoint would also undo the claim")
	}
	rollback, err := rewrite.RollbackOf(tx)
	if err != nil {
		return nil, err
	}
	if rollback != "" && facts.MayLeaveOpen(tx) {
		return nil, errors.New("a return leaves the transaction open, and each redelivery would wait for its claim")
	}
	if err := r.checkAfterCommits(tx); err != nil {
		return nil, err
	}
	c := &onceClaim{Span: edit.SpanOf(rest), call: call{site: s, tx: facts.Operand{Text: tx.Var.Name(), Type: tx.Var.Type()}}, inbox: in, message: id}
	return c, c.planExits(r, rest, rollback)
}

// inNewTx plans a transaction for the claim and the statements of the function.
func inNewTx(r Request, in inbox, id *messageID) (*onceClaim, error) {
	s := r.Write
	list, first, last := r.Statements(id.message)
	if list == nil || facts.MayBeInTx(s) {
		return nil, rewrite.ErrNoPool
	}
	work := rewrite.ThroughHandling(s.File, list, first, last)
	tx, err := rewrite.WrapInTx(s, work)
	if err != nil {
		return nil, err
	}
	// If the only write finds no row and the message comes again, the claim must be gone by then.
	if tested := rewrite.ThroughOutcome(s, list[first:], len(work)); len(tx.Writes) == 1 && failsByRowCount(s, tested[len(work):]) {
		work = tested
		tx.Extend(work)
	}
	later := s.Enclosing(edit.Final(work)).Behind()
	if err := r.checkLater(later); err != nil {
		return nil, err
	}
	c := &onceClaim{Span: edit.SpanOf(work), call: call{site: s, tx: tx.Operand()}, inbox: in, message: id, added: tx}
	return c, c.planExits(r, slices.Concat(work, later), "")
}

// failsByRowCount reports whether statements test a row count only for zero, and return nothing but errors.
func failsByRowCount(s *edit.Site, tests []ast.Stmt) bool {
	block := &ast.BlockStmt{List: tests}
	isOtherTest := func(test *ast.IfStmt) bool {
		cond, ok := test.Cond.(*ast.BinaryExpr)
		return !ok || !s.Info.Types[cond.Y].IsNil() && (cond.Op != token.EQL || s.Source(cond.Y) != "0")
	}
	if edit.Contains(block, isOtherTest) {
		return false
	}
	return edit.Mentions(block, "RowsAffected") && facts.SuccessfulReturns(s, block) == 0 && facts.OnlyReads(s, edit.SpanOf(tests))
}

// CheckOwn returns an error unless the handler's own claim at s, in tx, can skip the rest of its function.
func CheckOwn(s *edit.Site, tx *facts.Tx, message *types.Var) error {
	rest := edit.Span{From: s.Call.Pos(), To: s.Body().End()}
	return cmp.Or(
		checkUnshared(s, &messageID{message: message, evidence: facts.ByOwnCheck}),
		Request{Work: txregion.Work{Write: s}}.checkAfterCommits(tx),
		facts.MaySkip(s, rest),
		facts.MayClaim(s, edit.Span{From: s.Call.End(), To: rest.To}, commitOf(tx)),
	)
}

func (r Request) checkAfterCommits(tx *facts.Tx) (err error) {
	for _, commit := range tx.Commits {
		isOtherError := func(x ast.Expr) bool { return x != commit.Call && edit.IsError(commit.Info.TypeOf(x)) }
		if joined, ok := commit.Around[1].(*ast.CallExpr); ok && slices.ContainsFunc(joined.Args, isOtherError) {
			return errors.New("the function may commit and still fail, but a redelivery would skip it")
		}
		if h := facts.HandlingOf(commit); h != nil && h.Return == nil {
			err = cmp.Or(err, r.checkLater(r.Write.Enclosing(edit.Final(h.Stmts())).Behind()))
		}
	}
	return err
}

// checkLater fails if the statements after the commit may rely on a redelivery, which now returns before them.
func (r Request) checkLater(later []ast.Stmt) error {
	s := r.Write
	mayFail := func(call *ast.CallExpr) bool {
		return edit.EndsInError(s.ResultsOf(call)) && facts.AfterError(s.Enclosing(call)).IsReported()
	}
	fails := func(ret *ast.ReturnStmt) bool {
		x := edit.Final(ret.Results)
		if x == nil {
			return edit.EndsInError(s.Results())
		}
		return facts.ReturnsFailure(s.File, ret) || edit.IsError(s.Info.TypeOf(x)) && !holdsOnlyStoreErrors(s, s.Var(x))
	}
	jumpsToWork := func(jump *ast.BranchStmt) bool { return jump.Tok == token.FALLTHROUGH || jump.Tok == token.GOTO }
	answers := func(call *ast.CallExpr) bool {
		info := facts.Describe(s.Package, call)
		return info.Kind == catalog.Ack || info.Responds && !info.Refuses
	}
	settles := func(stmt ast.Stmt) bool { return facts.EffectsOf(s.Package, stmt).Any(facts.Settles) }
	ack := slices.IndexFunc(later, settles)
	for i, stmt := range later {
		switch {
		case r.excludes(stmt): // it only fills the cache
		case edit.Contains(stmt, jumpsToWork):
			return errors.New("the code jumps to more work after the commit, which a redelivery would skip")
		case !facts.OnlyReads(s, stmt), !edit.Contains(stmt, answers) && (edit.Contains(stmt, mayFail) || edit.Contains(stmt, fails)):
			return fmt.Errorf("line %d runs after the commit and can fail, but a redelivery would skip it", s.Fset.Position(stmt.Pos()).Line)
		case i < ack && len(slices.Collect(edit.Own[*ast.ReturnStmt](stmt))) > 0: // the broker delivers it again
			return fmt.Errorf("line %d leaves the message unacknowledged after the commit, but a redelivery would skip the work", s.Fset.Position(stmt.Pos()).Line)
		}
		if edit.Is[*ast.ReturnStmt](stmt) {
			break
		}
	}
	return nil
}

// holdsOnlyStoreErrors reports whether v, which may be nil, gets each of its values from a statement or a transaction.
func holdsOnlyStoreErrors(s *edit.Site, v *types.Var) bool {
	return v != nil && v.Kind() != types.PackageVar && !slices.ContainsFunc(origin.Assignments(s.Module, v), func(value origin.Origin) bool {
		return value.Expr == nil || facts.EffectsOf(value.Pkg, value.Expr) == 0
	})
}

// planExits decides how a duplicate and a failed claim leave the function before the statements rest.
func (c *onceClaim) planExits(r Request, rest []ast.Stmt, rollback string) error {
	s := c.site
	if err := txregion.CheckDecoded(s, c.message.message, rest); err != nil {
		return err
	}
	if own := c.inbox.own; own != nil {
		if err := c.fitTo(own); err != nil {
			return err
		}
	}
	if facts.MayHideTables(s, rest[0].Pos()) {
		return errors.New("the transaction sets its search_path or role, and may not reach the inbox")
	}
	c.at = rest[0]
	skip, err := rewrite.ReturnEarly(s, slices.DeleteFunc(slices.Clone(rest), r.excludes), nil)
	if err != nil {
		return err
	}
	c.OnNoRow, c.assumptions = skip.Text(rollback), append(c.assumptions, skip.Assumptions...)
	for _, call := range skip.Skipped {
		if facts.EffectsOf(s.Package, call).Any(facts.Publishes | facts.CallsOut) {
			c.assumptions = append(c.assumptions, s.CalleeName(call)+" need not be repeated once the transaction has committed")
		}
	}
	c.exit, err = rewrite.ExitLike(s, c.at.Pos(), rollback, facts.HandlingOf(s))
	return cmp.Or(err, facts.MaySkip(s, edit.SpanOf(rest)))
}

func (c *onceClaim) checkAnswers() error {
	commit := facts.CommitAtEnd
	if c.added == nil {
		commit = commitOf(facts.OpenTx(c.site))
	}
	return cmp.Or(facts.MayAddErrors(c.site), facts.MayClaim(c.site, c, commit))
}

// commitOf returns how a transaction of the user's code commits.
func commitOf(tx *facts.Tx) facts.Commit {
	if tx.Begin == nil {
		return facts.CommitOnReturn
	}
	return facts.CommitByCall
}

func (c *onceClaim) edit(change *edit.Change) ([]string, error) {
	e := change.In(c.site.File)
	// The service's own inbox may take no context, so e gets the import only once the claim has used it.
	background := c.site.File.Edits().Import("context") + ".Background()"
	c.ctx = cmp.Or(contextFor(c.site, c.at), background)
	id := c.message.load(e, c.site, c.at)
	c.id, c.OnError = id.expr(e, nil), c.exit.Text(e, "err", "record message")
	text, err := c.inbox.claim(change, c.call)
	if err != nil {
		return nil, err
	}
	if strings.Contains(text, background) {
		e.Import("context")
	}
	// Messages without an ID are not duplicates of each other; they are handled as before.
	if isSet := id.isSet(); isSet != "" {
		text = "if " + isSet + " " + edit.Braced(text)
	}
	if c.added != nil {
		err = c.added.Surround(e, c.exit, text)
	} else {
		insertBefore(e, c.site, c.at, text)
	}
	return slices.Concat(c.message.assumptions(), c.assumptions), err
}

// transactionBody returns the statements of the function from the first one that works in tx. It
// returns nil unless the function begins tx or is a callback that receives it: a named
// function may be called twice in one transaction, and would find its own record.
func transactionBody(s *edit.Site, tx *facts.Tx) []ast.Stmt {
	list := s.Body().List
	if !edit.Declares(s.Function(), tx.Var) || tx.Begin == nil && facts.TxRunner(s) == nil {
		return nil
	}
	first := slices.IndexFunc(list, func(stmt ast.Stmt) bool {
		return stmt.Pos() > tx.Var.Pos() && !edit.Is[*ast.DeferStmt](stmt) && facts.EffectsOf(s.Package, stmt).Any(facts.ReadsStore|facts.WritesStore|facts.Publishes|facts.CallsOut)
	})
	if first < 0 || list[first].Pos() > s.Call.Pos() {
		return nil
	}
	return list[first:]
}
