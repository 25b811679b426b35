package checkthenactfix

import (
	"cmp"
	"errors"
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/claim"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file repairs a handler whose work or record is in a helper, by passing a transaction down:
//
//	if seen, err := wasHandled(ctx, db, e.ID); err != nil || seen { ... }
//	tx, err := db.Begin(ctx)
//	markHandled(ctx, tx, e.ID)
//	credit(ctx, tx, e)
//	tx.Commit(ctx)
//
// The record goes first, so that the second of two deliveries waits for its key and does no work. It
// keeps its place if the work could tell the difference.

// passDown repairs a record or a claim that is a row of the handler's own table.
func passDown(p *fix.Package, f *finding.Finding) ([]finding.Fix, error) {
	var fixes []finding.Fix
	err := errNoForm
	switch m := markerOf(p, f); {
	case claim.HasDo(p): // the module's pools take their transaction from a context
	case m != nil && m.Inserts && !m.isRepeated() && !f.Check.MarksFirst && !facts.RunsInOpenTx(m.Call):
		if err = cmp.Or(m.requireKey(), m.checkFailure(), m.passDown()); err == nil {
			fixes = m.fixes()
		}
	case f.Category == category.MarkBeforeEffect && f.Check != nil && f.Check.Record == finding.Row:
		fixes, err = passClaimDown(p, f)
	}
	return fixes, err
}

// passDown runs the record in the transaction of the work, which it begins if there is none.
func (m *marker) passDown() error {
	s := m.Call
	stmts, err := m.workBefore()
	if err != nil {
		return err
	}
	if write, _ := callbackIn(s.File, stmts[0]); write != nil {
		return m.onCopyInCallback(write, stmts[1:])
	}
	writes := facts.OuterCalls(s.File, stmts[0], facts.WritesStore)
	if len(writes) == 0 {
		return errNoForm
	}
	h, err := rewrite.Replaceable(s)
	if err != nil {
		return err
	}
	if open := facts.OpenTx(writes[0]); open != nil && open.Begin != nil {
		return m.passOpenTx(open, writes[0], h, stmts)
	}
	if facts.MayBeInTx(writes[0]) {
		return errNoForm
	}
	tx, err := rewrite.PassDown(writes[0], stmts, nil)
	if err != nil {
		return err
	}
	route, err := tx.Route(s)
	if err != nil {
		return err
	}
	exit, err := rewrite.ExitLike(s, stmts[0].Pos(), "", slices.Concat([]*facts.Handling{h}, tx.Writes, []*facts.Handling{facts.HandlingOf(m.Check)})...)
	if err != nil {
		return err
	}
	e, rest := m.change.In(s.File), s.Enclosing(edit.Final(h.Stmts())).Behind()
	begin, err := tx.Begin(e, exit, h.Stmts()...)
	if err != nil {
		return err
	}
	commit := tx.CheckedCommit(e, exit)
	if h.Return != nil {
		commit = "return " + tx.Commit()
	} else if slices.Contains(s.Body().List, h.Stmt) && s.ReturnsError() && len(rest) == 1 && s.Source(rest[0]) == "return nil" {
		commit = ""
		e.Replace(rest[0], "return "+tx.Commit())
	}
	record, err := m.cutRecord(route, h, tx.Operand(), exit)
	if m.mayGoFirst(stmts) {
		begin += "\n" + record
	} else {
		commit = strings.TrimSpace(record + "\n" + commit)
	}
	e.InsertBefore(stmts[0], begin)
	if commit != "" {
		e.InsertAfter(edit.Final(stmts), commit)
	}
	return cmp.Or(err, tx.Adapt(m.change))
}

// onCopyInCallback is like intoCallback if the callback is given a repository in place of a transaction.
func (m *marker) onCopyInCallback(write *edit.Site, between []ast.Stmt) error {
	route, err := rewrite.RouteOf(m.Call)
	if err != nil {
		return err
	}
	if err := cmp.Or(route.Bind(write), m.checkAccepted(route)); err != nil {
		return err
	}
	return m.intoCallback(write, between, func(o rewrite.Outcome) (string, error) {
		text, err := route.Checked("", o)
		if err != nil {
			return "", err
		}
		return text + "\nreturn nil", route.Adapt(m.change, nil)
	})
}

// checkAccepted fails if the helper that writes the record may return an error of its own.
func (m *marker) checkAccepted(route *rewrite.Route) error {
	if route.Rejects {
		return errors.New(m.Call.CalleeName(m.Call.Call) + " may refuse the record, which would now undo the work")
	}
	return nil
}

// passOpenTx moves the record, whose handling is h, into the transaction of write, which stmts have just committed.
func (m *marker) passOpenTx(tx *facts.Tx, write *edit.Site, h *facts.Handling, stmts []ast.Stmt) error {
	s := m.Call
	route, err := rewrite.RouteOf(s)
	if err != nil {
		return err
	}
	// The work may have a copy of the repository that is bound to the transaction already.
	notJoined := route.CheckJoins(tx)
	hasCopy := s.Var(edit.ReceiverOf(write.Call)) != nil && s.Sees(edit.ReceiverOf(write.Call), stmts[0].Pos())
	if isBound := (hasCopy || notJoined != nil) && route.Bind(write) == nil; !isBound && notJoined != nil {
		return notJoined
	}
	rollback, err := rewrite.RollbackOf(tx)
	if err = cmp.Or(err, checkInside(s, stmts)); err != nil {
		return err
	}
	commit, end := facts.HandlingOf(tx.Commits[0]), edit.Final(slices.DeleteFunc(slices.Clone(stmts), s.Tells))
	if len(tx.Commits) > 1 || commit == nil || !commit.Returns() || edit.Final(commit.Stmts()) != end {
		return errors.New("the record does not directly follow the only commit")
	}
	stmts = stmts[:slices.Index(stmts, commit.Stmt)]
	at := commit.Stmt
	if m.mayGoFirst(stmts) {
		at = stmts[0]
	} else if _, err := rewrite.Move(s, []ast.Stmt{&ast.ExprStmt{X: s.Call}}, nil, at.Pos()); err != nil {
		return err
	}
	exit, err := rewrite.ExitLike(s, at.Pos(), rollback, h, commit)
	if err != nil {
		return err
	}
	e := m.change.In(s.File)
	record, err := m.cutRecord(route, h, facts.Operand{Text: tx.Var.Name(), Type: tx.Var.Type()}, exit)
	e.InsertBefore(at, record)
	if h.Return != nil {
		e.InsertAfter(s.Ahead()[len(s.Ahead())-1], "return nil")
	}
	return err
}

// cutRecord deletes the statements of the record, whose handling is h, and returns those that write it in tx.
func (m *marker) cutRecord(route *rewrite.Route, h *facts.Handling, tx facts.Operand, exit *rewrite.Exit) (string, error) {
	s, e := m.Call, m.change.In(m.Call.File)
	if err := m.checkAccepted(route); err != nil {
		return "", err
	}
	o := m.outcome(e, exit, s.ReturnsError() && !facts.EffectsOf(s.Package, s.Body()).Any(facts.Settles))
	if exit.Copies(h) {
		o.OnError = exit.Text(e, "err", "")
	}
	text, err := route.Checked(tx.Text, o)
	if err != nil {
		return "", err
	}
	for _, stmt := range h.Stmts() {
		above, beside := e.Remove(stmt)
		text = above + strings.Replace(text, "\n", beside+"\n", 1)
	}
	return text, route.Adapt(m.change, tx.Type)
}

// mayGoFirst reports whether the record stores the same row before the statements of the work, and they do not notice it.
func (m *marker) mayGoFirst(stmts []ast.Stmt) bool {
	s := m.Call
	_, changed := facts.MemoryOf(s.File, &ast.BlockStmt{List: stmts}, nil)
	mayDiffer := func(arg ast.Expr) bool {
		if s.Info.Types[arg].Value != nil {
			return false
		}
		isChanged := func(v *types.Var) bool { return changed.Vars[v] }
		reads, _ := facts.MemoryOf(s.File, arg, nil)
		isShared := edit.IsContext(s.Info.TypeOf(arg)) || facts.IsHandle(s.Package, s.Info.TypeOf(arg))
		return !s.Sees(arg, stmts[0].Pos()) || !s.Keeps(stmts, edit.Root(arg)) || !isShared && (s.UsesVar(arg, isChanged) || changed.Overlaps(reads))
	}
	return !facts.MayDifferEarlier(s) && m.IsIndependentOf(edit.SpanOf(stmts)) && s.Sees(s.Call.Fun, stmts[0].Pos()) && !slices.ContainsFunc(s.Call.Args, mayDiffer)
}

// passClaimDown puts a claim into the transaction that is open or begins right after it, or else into a new one.
func passClaimDown(p *fix.Package, f *finding.Finding) ([]finding.Fix, error) {
	claim, stmts, rest := claimOf(p, f)
	if claim == nil {
		return nil, errNoForm
	}
	change := p.Change()
	e := change.In(claim.File)
	writes := facts.OuterCalls(claim.File, &ast.BlockStmt{List: rest}, facts.WritesStore)
	if len(writes) == 0 {
		return nil, errNoForm
	}
	if facts.MayBeInTx(claim) {
		return claimOnCopy(claim, writes[0], stmts, rest)
	}
	tx := facts.OpenTx(writes[0])
	if tx == nil || tx.Begin == nil {
		added, assumptions, err := wrapClaim(e, rewrite.PassDown, claim, stmts, nil)
		if err != nil {
			return nil, err
		}
		if err := added.Adapt(change); err != nil {
			return nil, err
		}
		return change.Unsafe(claimMessage, assumptions...), nil
	}
	route, err := rewrite.RouteOf(claim)
	if err != nil {
		return nil, err
	}
	rollback, err := rewrite.RollbackOf(tx)
	begin := facts.HandlingOf(tx.Begin)
	opensRest := begin != nil && begin.Stmt == rest[0] && slices.Index(rest, ast.Stmt(tx.Rollback)) == len(begin.Stmts())
	if err != nil || rollback != "" || !opensRest {
		return nil, cmp.Or(err, errors.New("the claim is not directly followed by the start of the transaction and its deferred rollback"))
	}
	opening := rest[:len(begin.Stmts())+1]
	assumptions, err := checkRetries(claim)
	if err = cmp.Or(err, route.CheckJoins(tx), checkInside(claim, rest), checkReferences(claim), checkShared(claim, stmts, rest)); err != nil {
		return nil, err
	}
	var moved string
	for _, stmt := range opening {
		above, beside := e.Remove(stmt)
		moved += above + claim.Unindented(stmt) + beside + "\n"
	}
	e.InsertBefore(stmts[0], strings.TrimSpace(moved))
	route.Pass(e, tx.Var.Name())
	if err := cmp.Or(rewrite.DeclareErr(e, claim, stmts[0], opening), route.Adapt(change, tx.Var.Type())); err != nil {
		return nil, err
	}
	return change.Unsafe(claimMessage, append(assumptions, handledAgain)...), nil
}

// claimOnCopy makes a claim on the copy of its repository through which write uses the open transaction.
func claimOnCopy(claim, write *edit.Site, stmts, rest []ast.Stmt) ([]finding.Fix, error) {
	route, err := rewrite.RouteOf(claim)
	if tx := facts.OpenTx(claim); err != nil || tx == nil || tx.Begin == nil || route.Bind(write) != nil {
		return nil, errNoForm
	}
	assumptions, err := checkRetries(claim)
	if err = cmp.Or(err, checkInside(claim, rest), checkReferences(claim), checkShared(claim, stmts, rest)); err != nil {
		return nil, err
	}
	change := claim.Change()
	route.Pass(change.In(claim.File), "")
	return change.Unsafe(claimMessage, append(assumptions, handledAgain)...), nil
}
