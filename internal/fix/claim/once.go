package claim

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// A onceClaim calls Once at the start of an existing transaction.
type onceClaim struct {
	edit.Span
	site    *edit.Site
	once    *types.Func
	tx      *types.Var
	id      *messageID
	at      ast.Stmt
	skip    *rewrite.EarlyReturn
	onError string
}

func planOnce(s *edit.Site, once *types.Func, tx *types.Var, id *messageID) (*onceClaim, []finding.Fix) {
	rest := transactionBody(s, tx)
	if rest == nil || !s.ReturnsError() && s.Results().Len() > 0 {
		return nil, fix.Decline("the function cannot abandon the transaction by returning", "begin the transaction in a function that returns an error, and defer its Rollback")
	}
	if declined := id.checkReady(s, rest); declined != nil {
		return nil, declined
	}
	skip, declined := rewrite.SkipDuplicate(s, rest, id.message.Type())
	if declined != nil {
		return nil, declined
	}
	if skip.Rollback != "" && leavesOpen(s, afterBeginCheck(s, rest)) {
		return nil, fix.Decline("a return leaves the transaction open, and each redelivery would wait for its claim", "defer its Rollback")
	}
	c := &onceClaim{Span: edit.SpanOf(rest), site: s, once: once, tx: tx, id: id, at: rest[0], skip: skip, onError: edit.Braced(skip.Rollback, "return err")}
	if skip.Nacks || !s.ReturnsError() { // the failure is reported as that of the write is
		check := facts.PlainCheck(s)
		if check == nil || !check.Returns() || s.Source(check.If.Cond) != "err != nil" {
			return nil, fix.Decline("an error of the inbox would leave the delivery unsettled", "settle the message in the caller")
		}
		c.onError = edit.Braced(s.Unindented(check.If.Body.List...))
	}
	return c, nil
}

// afterBeginCheck returns list without its leading test of the Begin, which leaves nothing open:
//
//	err := tx.Error; if err != nil { return err }
func afterBeginCheck(s *edit.Site, list []ast.Stmt) []ast.Stmt {
	if len(list) < 2 {
		return list
	}
	assign, isAssign := list[0].(*ast.AssignStmt)
	check, isCheck := list[1].(*ast.IfStmt)
	if !isAssign || !isCheck {
		return list
	}
	field, isField := assign.Rhs[0].(*ast.SelectorExpr)
	if isField && edit.IsError(s.Info.TypeOf(field)) && s.Source(check.Cond) == s.Source(assign.Lhs[0])+" != nil" {
		return list[2:]
	}
	return list
}

// leavesOpen reports whether a return in list may come before any commit or rollback.
func leavesOpen(s *edit.Site, list []ast.Stmt) (open bool) {
	ended := false
	for _, stmt := range list {
		ast.Inspect(stmt, func(n ast.Node) bool {
			if open || ended {
				return false
			}
			switch n.(type) {
			case *ast.BlockStmt, *ast.CaseClause, *ast.CommClause: // what ends in a branch is still open after it
				open = leavesOpen(s, edit.Statements(n))
				return false
			case *ast.ReturnStmt:
				open = !facts.EffectsOf(s.Package, n).Any(facts.Transacts)
			case *ast.CallExpr:
				ended = facts.EffectsOf(s.Package, n).Any(facts.Transacts)
			case *ast.FuncLit:
				return false
			}
			return true
		})
	}
	return open
}

func (c *onceClaim) edit(change *edit.Change) ([]string, []finding.Fix) {
	e, ctx := change.In(c.site.File), contextFor(c.site, c.at)
	if ctx == "" {
		ctx = e.Import("context") + ".Background()"
	}
	id := c.id.load(e, c.site, c.at)
	text := fmt.Sprintf("if first, err := %s(%s, %s, %q, %s); err != nil %s else if !first %s",
		e.Qualified(c.once), ctx, c.tx.Name(), consumerName(c.site, ""), id.expr(e, nil), c.onError, edit.Braced(c.skip.Text))
	// Messages without an ID are not duplicates of each other; they are handled as before.
	if isSet := id.isSet(); isSet != "" {
		text = "if " + isSet + " " + edit.Braced(text)
	}
	insertBefore(e, c.site, c.at, text)
	return slices.Concat(c.skip.Assumptions, c.id.assumptions()), nil
}

// txOf returns the local variable of the given type that the call uses, directly or
// through a value built from it such as a repository.
func txOf(s *edit.Site, want types.Type) *types.Var {
	var found *types.Var
	var search func(n ast.Node, follow bool)
	search = func(n ast.Node, follow bool) {
		for id, v := range s.VarsIn(n) {
			switch {
			case v.IsField():
			case types.Identical(v.Type(), want):
				found = cmp.Or(found, v)
			case follow && edit.Root(s.Call.Fun) == id && initializer(s, v) != nil:
				search(initializer(s, v), false)
			}
		}
	}
	search(s.Call, true)
	return found
}

// transactionBody returns the statements of the function from the first use of tx on. It
// returns nil unless the function begins tx or is a callback that receives it: a named
// function may be called twice in one transaction, and would find its own record.
func transactionBody(s *edit.Site, tx *types.Var) []ast.Stmt {
	_, literal := s.Function().(*ast.FuncLit)
	owns := literal && slices.Contains(slices.Collect(s.Signature().Params().Variables()), tx)
	for i, stmt := range s.Body().List {
		_, deferred := stmt.(*ast.DeferStmt)
		check, _ := stmt.(*ast.IfStmt)
		switch {
		case edit.Declares(stmt, tx):
			owns = facts.EffectsOf(s.Package, stmt).Any(facts.Transacts) && !edit.Encloses(stmt, s.Call)
		case deferred, !s.UsedBehind(stmt, tx, stmt.Pos()):
		case check != nil && strings.HasPrefix(s.Source(check.Cond), tx.Name()+".Error "): // gorm's check of Begin
		case owns:
			return s.Body().List[i:]
		default:
			return nil
		}
	}
	return nil
}
