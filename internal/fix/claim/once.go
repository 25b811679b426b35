package claim

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// A onceClaim calls Once at the start of an existing transaction.
type onceClaim struct {
	fix.Span
	site    *fix.Site
	once    *types.Func
	tx      *types.Var
	id      *messageID
	at      ast.Stmt
	skip    *fix.EarlyReturn
	onError string
}

func planOnce(s *fix.Site, once *types.Func, tx *types.Var, id *messageID) (*onceClaim, []finding.Fix) {
	rest := transactionBody(s, tx)
	if rest == nil || !s.ReturnsError() && s.Results().Len() > 0 {
		return nil, fix.Decline("the function cannot abandon the transaction by returning", "begin the transaction in a function that returns an error, and defer its Rollback")
	}
	if declined := id.checkReady(s, rest); declined != nil {
		return nil, declined
	}
	skip, declined := s.SkipDuplicate(rest, id.message.Type())
	if declined != nil {
		return nil, declined
	}
	if skip.Rollback != "" && leavesOpen(s, afterBeginCheck(s, rest)) {
		return nil, fix.Decline("a return leaves the transaction open, and each redelivery would wait for its claim", "defer its Rollback")
	}
	c := &onceClaim{Span: fix.SpanOf(rest), site: s, once: once, tx: tx, id: id, at: rest[0], skip: skip, onError: fix.Braced(skip.Rollback, "return err")}
	if skip.Nacks || !s.ReturnsError() { // the failure is reported as that of the write is
		check := s.PlainCheck()
		if check == nil || !check.Returns() || s.Source(check.If.Cond) != "err != nil" {
			return nil, fix.Decline("an error of the inbox would leave the delivery unsettled", "settle the message in the caller")
		}
		c.onError = fix.Braced(s.Unindented(check.If.Body.List...))
	}
	return c, nil
}

// afterBeginCheck returns list without its leading test of the Begin, which leaves nothing open:
//
//	err := tx.Error; if err != nil { return err }
func afterBeginCheck(s *fix.Site, list []ast.Stmt) []ast.Stmt {
	if len(list) < 2 {
		return list
	}
	assign, isAssign := list[0].(*ast.AssignStmt)
	check, isCheck := list[1].(*ast.IfStmt)
	if !isAssign || !isCheck {
		return list
	}
	field, isField := assign.Rhs[0].(*ast.SelectorExpr)
	if isField && fix.IsError(s.Info.TypeOf(field)) && s.Source(check.Cond) == s.Source(assign.Lhs[0])+" != nil" {
		return list[2:]
	}
	return list
}

// leavesOpen reports whether a return in list may come before any commit or rollback.
func leavesOpen(s *fix.Site, list []ast.Stmt) (open bool) {
	ended := false
	for _, stmt := range list {
		ast.Inspect(stmt, func(n ast.Node) bool {
			if open || ended {
				return false
			}
			switch n.(type) {
			case *ast.BlockStmt, *ast.CaseClause, *ast.CommClause: // what ends in a branch is still open after it
				open = leavesOpen(s, fix.Statements(n))
				return false
			case *ast.ReturnStmt:
				open = !s.EffectsOf(n).Any(fix.Transacts)
			case *ast.CallExpr:
				ended = s.EffectsOf(n).Any(fix.Transacts)
			case *ast.FuncLit:
				return false
			}
			return true
		})
	}
	return open
}

func (c *onceClaim) edit(change *fix.Change) ([]string, []finding.Fix) {
	e, ctx := change.In(c.site.File), contextFor(c.site, c.at)
	if ctx == "" {
		ctx = e.Import("context") + ".Background()"
	}
	id := c.id.load(e, c.site, c.at)
	text := fmt.Sprintf("if first, err := %s(%s, %s, %q, %s); err != nil %s else if !first %s",
		e.Qualified(c.once), ctx, c.tx.Name(), consumerName(c.site, ""), id.expr(e, nil), c.onError, fix.Braced(c.skip.Text))
	// Messages without an ID are not duplicates of each other; they are handled as before.
	if isSet := id.isSet(); isSet != "" {
		text = "if " + isSet + " " + fix.Braced(text)
	}
	insertBefore(e, c.site, c.at, text)
	return slices.Concat(c.skip.Assumptions, c.id.assumptions()), nil
}

// txOf returns the local variable of the given type that the call uses, directly or
// through a value built from it such as a repository.
func txOf(s *fix.Site, want types.Type) *types.Var {
	var found *types.Var
	var search func(n ast.Node, follow bool)
	search = func(n ast.Node, follow bool) {
		for id, v := range s.VarsIn(n) {
			switch {
			case v.IsField():
			case types.Identical(v.Type(), want):
				found = cmp.Or(found, v)
			case follow && fix.Root(s.Call.Fun) == id && initializer(s, v) != nil:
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
func transactionBody(s *fix.Site, tx *types.Var) []ast.Stmt {
	_, literal := s.Function().(*ast.FuncLit)
	owns := literal && slices.Contains(slices.Collect(s.Signature().Params().Variables()), tx)
	for i, stmt := range s.Body().List {
		_, deferred := stmt.(*ast.DeferStmt)
		check, _ := stmt.(*ast.IfStmt)
		switch {
		case fix.Declares(stmt, tx):
			owns = s.EffectsOf(stmt).Any(fix.Transacts) && !fix.Encloses(stmt, s.Call)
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
