package publishoutsidetxfix

import (
	"go/ast"
	"go/token"
	"go/types"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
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
		if r := helperRow(job, decl, inner, contextFirst(sig)); r != nil {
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
	at.ctx = at.context(inner)
	if form == nil || inner.way == facts.ByParam && edit.Mentions(decl, "tx") {
		return nil
	}
	// A context of the helper's own holds no transaction.
	if inner.way == facts.ByContext && !edit.Declares(decl.Type.Params, at.Object(at.ctx, at.pos)) {
		return nil
	}
	r := &row{Site: job, message: inner.message, tx: inner.tx, way: inner.way}
	r.review = func(db facts.Origin) review {
		v := inner.review(db)
		v.errorBranch(inner, form.check)
		if facts.AcceptsAnyMessage(job) != nil && !facts.AfterError(job).IsReported() {
			v.decline("the code keeps the change if "+decl.Name.Name+" rejects the event, and the fix would roll it back", storeByHand)
		}
		v.assume(decl.Name.Name + " can run before the commit and has no callers in tests or behind build tags")
		return v
	}
	r.also = func(e *edit.Edits) {
		text, ok := inner.call(e, at)
		if !ok {
			e.Spoil()
			return
		}
		inner.adapt(e, form, text, exits{Exit: rewrite.ExitAt(inner.Site, inner.Call.Pos()), edits: e})
		if inner.way == facts.ByParam {
			addParam(e, decl.Type.Params, first, "tx "+e.Type(inner.tx))
		}
	}
	r.call = func(_ *edit.Edits, at *place) (string, bool) {
		text := job.Rewritten(job.Call, func(e *edit.Edits) {
			if first && at.ctx != "" {
				e.Replace(job.Call.Args[0], at.ctx)
			}
			if r.way == facts.ByParam {
				addArg(e, job.Call, first, at.tx)
			}
		})
		return text, text != ""
	}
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

func contextFirst(sig *types.Signature) bool {
	return sig.Params().Len() > 0 && edit.IsContext(sig.Params().At(0).Type())
}

// addParam puts a parameter behind the context, or first.
func addParam(e *edit.Edits, list *ast.FieldList, behind bool, text string) {
	switch {
	case behind && len(list.List[0].Names) == 1:
		e.Behind(list.List[0], ", "+text)
	case behind:
		e.Spoil()
	case len(list.List) > 0:
		e.Before(list.List[0], text+", ")
	default:
		e.Between(list.Opening+1, list.Opening+1, text)
	}
}

func addArg(e *edit.Edits, call *ast.CallExpr, behind bool, text string) {
	switch {
	case behind:
		e.Behind(call.Args[0], ", "+text)
	case len(call.Args) > 0:
		e.Before(call.Args[0], text+", ")
	default:
		e.Between(call.Lparen+1, call.Lparen+token.Pos(1), text)
	}
}
