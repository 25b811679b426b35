package publishoutsidetxfix

import (
	"cmp"
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// throughTx makes a call of a pool one of the transaction that is open where it stands: the
// one that a literal is given to run in, or the one that the function has begun.
func throughTx(s *edit.Site) []finding.Fix {
	if s == nil {
		return nil
	}
	fn, sel := s.Method(s.Call)
	if fn == nil || !edit.Plain(sel.X) || !begins(s.Info.TypeOf(sel.X)) {
		return nil
	}
	for _, n := range s.Around {
		switch n := n.(type) {
		case *ast.FuncDecl:
			return throughNamed(s, sel, openTx(s, sel))
		case *ast.FuncLit:
			return throughNamed(s, sel, cmp.Or(givenTx(s, n, sel), openTx(s, sel)))
		case *ast.GoStmt, *ast.DeferStmt:
			return fix.Decline("the call may run after the transaction has ended", storeByHand)
		}
	}
	return nil
}

func throughNamed(s *edit.Site, sel *ast.SelectorExpr, tx string) []finding.Fix {
	if tx == "" {
		return nil
	}
	e := s.Edits()
	e.Replace(sel.X, tx)
	var v review
	v.sameDatabase("the table", databaseOf(s.Package, sel.X), poolBehind(s.Module, facts.OriginOfVar(s.Module, s.Object(tx, s.Call.Pos()))))
	v.joinsTx(s)
	if f := formOf(s); f == nil || f.returned == nil && (f.check == nil || !f.check.Returns()) {
		v.assume("a failure of this statement may abort the transaction")
	}
	if !strings.Contains(sel.Sel.Name, "Exec") {
		v.assume("the statement's results are read before the transaction is used again")
	}
	v.untilCommit(s, tx)
	return v.offer(e, "use the transaction that is open here")
}

// untilCommit checks the code after a write that used to be visible and durable at once
// and now waits for the commit of tx.
func (v *review) untilCommit(s *edit.Site, tx string) {
	commits := edit.Mentions(s.Body(), "Commit")
	for n := range ast.Preorder(s.Body()) {
		if n.Pos() < s.Call.End() {
			continue
		}
		switch n := n.(type) {
		case *ast.ReturnStmt:
			if commits && (len(n.Results) == 0 || isNilLit(edit.Final(n.Results))) {
				v.assume("the write may be rolled back when the function returns without committing")
			}
		case *ast.CallExpr:
			if types.ExprString(n.Fun) == tx+".Commit" {
				return
			}
			if !edit.Mentions(n, tx) && facts.EffectsOf(s.Package, n).Any(facts.ReadsStore|facts.WritesStore|facts.CallsOut) {
				v.assume("later calls outside the transaction do not read or lock the uncommitted row")
			}
		}
	}
}

// openTx is the one transaction that the function ends, if it is begun above the call and
// committed only below it.
func openTx(s *edit.Site, sel *ast.SelectorExpr) string {
	commits := commitReceivers(s)
	below := !slices.ContainsFunc(commits, func(id *ast.Ident) bool { return id.Pos() <= s.Call.End() })
	tx := oneOf(s, commits, func(v *types.Var) bool { return ssax.HasMember(v.Type(), "Rollback") && sameCall(s, v.Type(), sel) })
	if tx == nil || !below || !seen(s.File, s.Body(), tx, s.Call.Pos()) || s.Info.Uses[tx].Pos() > s.Call.Pos() {
		return ""
	}
	return tx.Name
}

// sameCall reports whether a type has the method that is called, which takes and gives the same.
func sameCall(s *edit.Site, t types.Type, sel *ast.SelectorExpr) bool {
	obj, _, _ := types.LookupFieldOrMethod(t, true, s.Types, sel.Sel.Name)
	fn, ok := obj.(*types.Func)
	return ok && types.Identical(fn.Type(), s.Info.TypeOf(sel)) // it ignores receivers
}

// begins reports whether a type has a method that begins transactions, and none that ends
// them.
func begins(t types.Type) bool {
	if t == nil || !isPool(t) {
		return false
	}
	canBegin := ssax.HasMember(t, "Begin") || ssax.HasMember(t, "BeginTx")
	return canBegin && !ssax.HasMember(t, "Rollback")
}

// givenTx is the one transaction among the parameters of a literal, if it has the method
// that is called.
func givenTx(s *edit.Site, lit *ast.FuncLit, sel *ast.SelectorExpr) string {
	txs := slices.DeleteFunc(visibleParams(s.File, lit, s.Call.Pos()), func(v *types.Var) bool { return !ssax.HasMember(v.Type(), "Rollback") })
	if len(txs) != 1 || !sameCall(s, txs[0].Type(), sel) {
		return ""
	}
	return txs[0].Name()
}
