package publishoutsidetxfix

import (
	"go/ast"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
)

// helperRows are calls of a function of the file that does nothing but publish what it
// makes, and that nobody else calls: it gets the transaction, and stores the row.
func helperRows(job *edit.Site) (rows []*row) {
	decl, sig := facts.PrivateHelper(job)
	if decl == nil || sig.TypeParams().Len() > 0 || sig.Variadic() || !onlyError(sig.Results()) {
		return nil
	}
	for _, inner := range publishesIn(job, decl) {
		if r := helperRow(job, decl, inner, rewrite.ContextFirst(sig)); r != nil {
			rows = append(rows, r)
		}
	}
	return rows
}

// helperRow is the call of a helper that stores the inner row.
func helperRow(job *edit.Site, decl *ast.FuncDecl, inner *row, first bool) *row {
	if inner.way == facts.ByReceiver || !facts.IsQuiet(inner.File, decl.Body, inner.Call) {
		return nil
	}
	form := formOf(inner.Site)
	at := &place{File: job.File, pos: inner.Call.Pos(), tx: "tx"}
	if params := inner.Signature().Params(); first && params.At(0).Name() != "_" {
		at.ctx = params.At(0).Name()
	}
	if form == nil || inner.way == facts.ByParam && edit.Mentions(decl, "tx") {
		return nil
	}
	// A context of the helper's own holds no transaction.
	if inner.way == facts.ByContext && !edit.Declares(decl.Type.Params, at.Object(at.ctx, at.pos)) {
		return nil
	}
	r := &row{Site: job, message: inner.message, tx: inner.tx, way: inner.way, isInsert: inner.isInsert}
	r.review = func(db origin.Origin) review {
		v := inner.review(db)
		v.errorBranch(inner, form)
		if checkPublisher(job) != nil && !facts.AfterError(job).IsReported() {
			v.decline("the code keeps the change if " + decl.Name.Name + " rejects the event, and the fix would roll it back")
		}
		v.assume(decl.Name.Name + " can run before the commit and has no callers in tests or behind build tags")
		return v
	}
	r.also = func(e *edit.Edits) {
		text := inner.call(e, at)
		if text == "" {
			e.Spoil()
			return
		}
		inner.adapt(e, decl, text, exits{Exit: rewrite.Returning(inner.Site), edits: e})
		if inner.way == facts.ByParam {
			rewrite.AddElement(e, decl.Type.Params.Opening, decl.Type.Params.List, first, "tx "+e.Type(inner.tx))
		}
	}
	r.call = sameCallWith(job, func(e *edit.Edits, tx string) {
		if r.way == facts.ByParam {
			rewrite.AddElement(e, job.Call.Lparen, job.Call.Args, first, tx)
		}
	})
	return r
}

// publishesIn are the rows that can take the place of the one call in a function that
// rows can take the place of.
func publishesIn(job *edit.Site, decl *ast.FuncDecl) (found []*row) {
	for call := range edit.All[*ast.CallExpr](decl.Body) {
		if site := job.Package.Site(job.Fset.Position(call.Pos())); site != nil && site.Call == call {
			rows := directRows(site)
			if len(rows) > 0 && len(found) > 0 {
				return nil
			}
			found = append(found, rows...)
		}
	}
	return found
}
