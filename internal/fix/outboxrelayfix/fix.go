// Package outboxrelayfix repairs the findings of outboxrelay.
package outboxrelayfix

import (
	"go/ast"
	"go/constant"
	"go/token"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// Fix locks the rows of a relay that already selects, publishes and marks them in one
// transaction.
func Fix(p *edit.Package, f *finding.Finding) []finding.Fix {
	if f.Category != category.NotLocked {
		return nil
	}
	if len(f.Flow) == 0 || !f.UnlockedInTx {
		return fix.Decline("the rows are not selected, published and marked in one transaction", "do all three in one transaction")
	}
	const clause = " FOR UPDATE SKIP LOCKED"
	if s := p.Site(f.Flow[0].Pos); s != nil {
		for _, arg := range chainArgs(s.Call) {
			literal, ok := arg.(*ast.BasicLit)
			if !ok || literal.Kind != token.STRING || !sqltext.IsLockable(constant.StringVal(s.Info.Types[literal].Value)) {
				continue
			}
			text := s.Source(literal)
			end := len(strings.TrimRight(text[:len(text)-1], " \t\n"))
			edits := s.Edits()
			edits.Replace(literal, text[:end]+clause+text[end:])
			return edits.Unsafe("lock the selected rows", "the database supports SKIP LOCKED", "two instances may publish different rows at the same time")
		}
	}
	return fix.Decline("the query is not a literal SELECT from one table in this package", "add"+clause+" to it")
}

// chainArgs returns the arguments of a chain of calls such as QueryRow(query).Scan(&id).
func chainArgs(call *ast.CallExpr) []ast.Expr {
	if method, ok := call.Fun.(*ast.SelectorExpr); ok {
		if inner, ok := method.X.(*ast.CallExpr); ok {
			return slices.Concat(chainArgs(inner), call.Args)
		}
	}
	return call.Args
}
