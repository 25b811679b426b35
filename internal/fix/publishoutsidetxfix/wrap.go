package publishoutsidetxfix

import (
	"go/ast"
	"go/token"
	"go/types"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/finding"
	"github.com/deliverylint/deliverylint/internal/query/outboxes"
)

// beginner is how a pool begins a transaction: the rest of the call, and what its
// commit and rollback are given. Where it says so the error is a field of what is begun.
type beginner struct {
	method, begin, end string
	field              bool
}

// beginnerOf is that of a type, by its name.
func beginnerOf(t types.Type) (b beginner, ok bool) {
	_, isPointer := types.Unalias(t).(*types.Pointer)
	switch name := fix.TypeName(t); {
	case !isPointer:
	case name == "database/sql.DB", name == "github.com/uptrace/bun.DB":
		return beginner{method: "BeginTx", begin: "BeginTx(%, nil)"}, true
	case name == "github.com/jmoiron/sqlx.DB":
		return beginner{method: "BeginTxx", begin: "BeginTxx(%, nil)"}, true
	case name == "gorm.io/gorm.DB":
		return beginner{method: "Begin", begin: "WithContext(%).Begin()", field: true}, true
	case strings.HasPrefix(name, "github.com/jackc/pgx/") && strings.HasSuffix(name, "/pgxpool.Pool"):
		return beginner{method: "Begin", begin: "Begin(%)", end: "%"}, true
	}
	return beginner{}, false
}

// opened are the lines that begin a transaction, committed the call that ends it.
func (b beginner) opened(pool, ctx string, fails exits) string {
	call := pool + "." + strings.ReplaceAll(b.begin, "%", ctx)
	text := "tx, err := " + call + "\nif err != nil {\n\t"
	if b.field {
		text = "tx := " + call + "\nif err := tx.Error; err != nil {\n\t"
	}
	return text + fails.with("err") + "\n}\ndefer tx.Rollback(" + strings.ReplaceAll(b.end, "%", ctx) + ")\n"
}

func (b beginner) committed(ctx string) string {
	call := "tx.Commit(" + strings.ReplaceAll(b.end, "%", ctx) + ")"
	if b.field {
		return call + ".Error"
	}
	return call
}

// together begins a transaction for a write that has none, and stores the row in it.
func (r *row) together(write *fix.Site) []finding.Fix {
	list, first, i, check := write.Checked()
	if check == nil || r.way != outboxes.ByParam || &list[0] != &r.Body().List[0] {
		return nil
	}
	pool := poolOf(write)
	if pool == nil {
		return nil
	}
	b, ok := beginnerOf(r.Info.TypeOf(pool))
	at := &place{File: r.File, pos: list[i].End(), tx: "tx", db: databaseOf(r.Package, pool)}
	at.ctx = at.context(r)
	if !ok || at.ctx == "" || !r.takes(pool, b) {
		return nil
	}
	switch results, _ := r.Info.TypeOf(write.Call).(*types.Tuple); {
	case !check.Returns():
		return declineUnchecked()
	case r.usesMore(pool), results.Len() > 0 && ssax.HasMember(results.At(0).Type(), "Close"):
		return fix.Decline("the function does more with the database than this one write", "begin a transaction and "+storeByHand)
	case b.field:
		at.review.assume(r.Source(pool) + " is not already a transaction")
	}
	at.review.errorBranch(r, check)
	m := moveOf(r, list, i)
	e := r.Edits()
	fails, ok := failing(e, r.Results())
	switch {
	case !ok:
		return declineNoError()
	case m == nil || !m.known(at):
		return declineMove()
	}
	end := b.committed(at.ctx)
	commit := "\nif err := " + end + "; err != nil {\n\t" + fails.with("err") + "\n}"
	if m.form.returned != nil && len(fails.before) == 0 && len(m.stays) == 0 {
		m.rest, commit = end, ""
	}
	text, ok := m.lines(at, e, "", fails)
	if !ok {
		return nil
	}
	e.InsertBefore(list[first], b.opened(r.Source(pool), at.ctx, fails))
	e.Replace(pool, "tx")
	if assign, is := list[first].(*ast.AssignStmt); is && assign.Tok == token.DEFINE && !b.field && fix.AllBlank(assign.Lhs[:len(assign.Lhs)-1]...) {
		e.Between(assign.TokPos, assign.TokPos+2, "=")
	}
	e.InsertAfter(list[i], r.Apart(list[i], list[i+1])+text+commit)
	return r.offered(e, at, ", in a new transaction with the write")
}

// poolOf is the plain expression that the call goes through, at the root of a chain of
// calls.
func poolOf(write *fix.Site) ast.Expr {
	x := ast.Expr(write.Call)
	for {
		call, ok := ast.Unparen(x).(*ast.CallExpr)
		if !ok {
			break
		}
		x = operandOf(call)
	}
	if !fix.Plain(x) {
		return nil
	}
	return x
}

// usesMore reports whether the function does more with a pool than the write and, above it, to
// read; or has something else that is called tx.
func (r *row) usesMore(pool ast.Expr) bool {
	text, more := r.Source(pool), false
	ast.Inspect(r.Body(), func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.CallExpr:
			sel, ok := node.Fun.(*ast.SelectorExpr)
			if ok && node.End() < pool.Pos() && fix.Plain(sel.X) && r.Source(sel.X) == text && selects(r.File, node) {
				return false
			}
		case *ast.SelectorExpr:
			more = more || fix.Plain(node.X) && r.Source(node.X) == text && node.X != pool
		case *ast.Ident:
			more = more || node.Name == "tx"
		}
		return !more
	})
	return more
}

// selects reports whether the statement that a call is given is known and a SELECT.
func selects(f *fix.File, call *ast.CallExpr) bool {
	text, _ := constantText(f.Package, call)
	return strings.HasPrefix(strings.ToUpper(strings.TrimSpace(text)), "SELECT")
}

// takes reports whether the row can be stored in the transaction that a pool begins.
func (r *row) takes(pool ast.Expr, b beginner) bool {
	obj, _, _ := types.LookupFieldOrMethod(r.Info.TypeOf(pool), true, r.Types, b.method)
	fn, ok := obj.(*types.Func)
	return ok && r.tx != nil && fn.Signature().Results().Len() > 0 && types.AssignableTo(fn.Signature().Results().At(0).Type(), r.tx)
}
