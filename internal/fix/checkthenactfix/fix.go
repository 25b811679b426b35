// Package checkthenactfix repairs the findings of checkthenact.
package checkthenactfix

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// Fix repairs the code's own claim or record if it can, and otherwise adds a claim in the inbox.
func Fix(p *edit.Package, f *finding.Finding) []finding.Fix {
	own := fixOwnTable(p, f)
	if len(fix.Offered(own)) > 0 {
		return own
	}
	if f.Check != nil && f.Check.Record == finding.BrokenClaim {
		return append(own, fix.Decline("the handler has a claim of its own, which needs the repair", f.Remedy)...)
	}
	if f.Category == category.ClaimIgnored {
		return fixOwnClaim(p, f)
	}
	if f.Category == category.MarkBeforeEffect {
		if fixes := fix.Offered(fixOwnClaim(p, f)); len(fixes) > 0 {
			return fixes
		}
	}
	return append(fixWithInbox(p, f), own...)
}

// fixOwnClaim checks the result of a claim that is ignored, or moves a claim into the
// transaction that follows it.
func fixOwnClaim(p *edit.Package, f *finding.Finding) []finding.Fix {
	if len(f.Flow) > 0 && f.Flow[0].Pos != f.Pos {
		return fix.Decline("only a unique key keeps two messages from inserting the same row",
			"remove the existing duplicates, add the key, and insert with ON CONFLICT DO NOTHING; RETURNING yields no row after a conflict, so read the existing row if the code needs it")
	}
	claim := p.Site(f.Pos)
	if claim == nil || len(f.Flow) < 2 {
		return nil
	}
	insert, keys := insertOf(claim)
	switch {
	case insert == nil:
		return fix.Decline("the claim is not a constant SQL INSERT in this function", "")
	case insert.Conflict != sqltext.ConflictNothing:
		return fix.Decline("the claim has no ON CONFLICT DO NOTHING, and a unique violation would abort the transaction", "")
	case !claim.ReturnsError() && claim.Results().Len() > 0:
		return fix.Decline("the function's results for a duplicate are unknown", "move the transaction into a function that returns only an error")
	case f.Category == category.ClaimIgnored:
		return fixIgnored(claim, insert, keys)
	}
	if act := p.Site(f.Flow[len(f.Flow)-1].Pos); act != nil {
		return fixMark(claim, act)
	}
	return fix.Decline("the effect is in another package", "")
}

// insertOf returns the INSERT that a call runs, or nil, and its arguments.
func insertOf(s *edit.Site) (*sqltext.Statement, []ast.Expr) {
	for i, arg := range s.Call.Args {
		if v := s.Info.Types[arg].Value; v != nil && v.Kind() == constant.String {
			if all := sqltext.ParseText(constant.StringVal(v)); len(all) == 1 && all[0].Verb == sqltext.VerbInsert {
				return &all[0], s.Call.Args[i+1:]
			}
		}
	}
	return nil, nil
}

// sharesKey reports whether another statement claims the same constants and message
// fields in the same table. Only one of the two would then handle a message.
func sharesKey(claim *edit.Site, insert *sqltext.Statement, keys []ast.Expr) bool {
	return slices.ContainsFunc(facts.Of(claim.Package).Writes(insert.Table), func(w facts.Write) bool {
		if !slices.Equal(w.Set, insert.Set) {
			return false
		}
		other := claim.Anywhere(w.Pos)
		if other == nil || other.Call == nil || other.Call == claim.Call {
			return false
		}
		_, otherKeys := insertOf(other)
		return slices.EqualFunc(keys, otherKeys, func(a, b ast.Expr) bool {
			if x, y := claim.Info.Types[a].Value, other.Info.Types[b].Value; x != nil && y != nil {
				return x.ExactString() == y.ExactString()
			}
			x, ok := a.(*ast.SelectorExpr)
			y, both := b.(*ast.SelectorExpr)
			return ok && both && claim.Info.Uses[x.Sel] == other.Info.Uses[y.Sel]
		})
	})
}

// fixIgnored returns early if the claim inserts no row.
func fixIgnored(claim *edit.Site, insert *sqltext.Statement, keys []ast.Expr) []finding.Fix {
	_, sel := claim.Method(claim.Call)
	failure := facts.PlainCheck(claim)
	discardsResult := func(made *ast.AssignStmt) bool { return len(made.Lhs) == 2 && claim.Source(made.Lhs[0]) == "_" }
	onlyReturns := failure != nil && failure.Returns() && claim.LogsOrExits(failure.OnError.List)
	if sel == nil || !onlyReturns || !discardsResult(failure.Made) {
		return fix.Decline("the claim is not followed by a simple error check that returns", "")
	}
	tx := edit.Root(sel.X)
	if tx == nil || !isTx(claim.Info.TypeOf(sel.X)) || usedBefore(claim, tx) {
		return fix.Decline("the claim is not the first statement of a transaction", "")
	}
	if sharesKey(claim, insert, keys) {
		return fix.Decline("another function claims the same key in "+insert.Table+", so one of the two would skip the message", "add a consumer name to the table's key")
	}
	var message types.Type
	hasID := ""
	for _, key := range keys {
		if field, ok := key.(*ast.SelectorExpr); ok && edit.Plain(field) {
			entry, _ := facts.MessageType(claim.Package, claim.Info.TypeOf(field.X))
			message = claim.Info.TypeOf(edit.Root(field))
			// Messages without an ID are not duplicates of each other.
			if (len(keys) == 1 || slices.Contains(entry.ID, field.Sel.Name)) && types.Identical(claim.Info.TypeOf(key).Underlying(), types.Typ[types.String]) {
				hasID = " && " + claim.Source(key) + ` != ""`
			}
		}
	}
	rest := slices.DeleteFunc(claim.Behind(), func(s ast.Stmt) bool { return s == failure.If })
	ret, declined := rewrite.SkipDuplicate(claim, rest, message)
	if declined != nil {
		return declined
	}
	name, answer := duplicateCheck(claim, failure, hasID, ret.Text)
	if name == "" || claim.Object(name, failure.If.Pos()) != nil {
		return fix.Decline("the claim's row count cannot be read into a new variable", "")
	}
	e := claim.Edits()
	e.Replace(failure.Made.Lhs[0], name)
	switch err := claim.Object(claim.Source(failure.Err), failure.If.Pos()); {
	case failure.If.Init != nil:
		e.Behind(failure.If, " else "+strings.ReplaceAll(answer, "\n", "\n"+claim.Line(failure.If.Pos())))
	case failure.Made.Tok == token.DEFINE:
		e.InsertAfter(failure.If, answer)
	case err != nil && err.Parent() == claim.Types.Scope().Innermost(failure.Made.Pos()):
		e.Replace(edit.Span{From: failure.Made.TokPos, To: failure.Made.TokPos + 1}, ":=")
		e.InsertAfter(failure.If, answer)
	default:
		return nil
	}
	return e.Unsafe("return where the message was handled before", "the key of "+insert.Table+" is unique to one message and one consumer", ret.Assumptions...)
}

// duplicateCheck returns a name for the claim's result and the code that runs
// onDuplicate if the claim inserted no row. The text hasID extends that condition.
func duplicateCheck(claim *edit.Site, failure *facts.Handling, hasID, onDuplicate string) (name, check string) {
	results, ok := claim.Info.TypeOf(claim.Call).(*types.Tuple)
	if !ok || results.Len() != 2 {
		return "", ""
	}
	obj, _, _ := types.LookupFieldOrMethod(results.At(0).Type(), true, claim.Types, "RowsAffected")
	rows, ok := obj.(*types.Func)
	if !ok {
		return "", ""
	}
	if rows.Signature().Results().Len() == 1 {
		return "tag", "if tag.RowsAffected() == 0" + hasID + " " + edit.Braced(onDuplicate)
	}
	err, onError := claim.Source(failure.Err), claim.Unindented(failure.If.Body.List...)
	return "res", "if n, " + err + " := res.RowsAffected(); " + err + " != nil " + edit.Braced(onError) + " else if n == 0" + hasID + " " + edit.Braced(onDuplicate)
}

// isTx reports whether the name of t suggests a transaction.
func isTx(t types.Type) bool {
	n := edit.NameOf(t)
	return n != nil && strings.HasSuffix(n.Name(), "Tx")
}

// usedBefore reports whether tx is used before the claim, other than by a deferred rollback.
func usedBefore(claim *edit.Site, tx *ast.Ident) bool {
	return slices.ContainsFunc(claim.Body().List, func(s ast.Stmt) bool {
		return s.End() <= claim.Call.Pos() && !edit.Is[*ast.DeferStmt](s) && claim.UsedBehind(s, claim.Info.ObjectOf(tx), s.Pos())
	})
}

// fixMark moves the claim to the start of the transaction.
func fixMark(claim, act *edit.Site) []finding.Fix {
	notAdjacent := fix.Decline("the claim and its checks are not directly followed by the return of a transaction callback", "")
	_, sel := claim.Method(claim.Call)
	list, i := claim.Block()
	if sel == nil || list == nil || len(list) < 2 {
		return notAdjacent
	}
	ret, ok := list[len(list)-1].(*ast.ReturnStmt)
	isNearReturn := ok && len(ret.Results) == 1 && len(list)-i <= 4
	if !isNearReturn || ret.Pos() > act.Call.Pos() || act.Call.End() > ret.End() {
		return notAdjacent
	}
	run, tx := transaction(claim, ret.Results[0])
	if run == nil || len(run.Body.List) == 0 || !onlyChecks(claim, list[i+1:len(list)-1]) {
		return notAdjacent
	}
	assumptions, declined := checkMove(claim, sel.X, ret, run)
	if declined != nil {
		return declined
	}
	moved := claim.Rewritten(edit.Span{From: list[i].Pos(), To: list[len(list)-2].End()}, func(e *edit.Edits) { e.Replace(sel.X, tx) })
	inner := claim.Rewritten(run.Body, func(e *edit.Edits) {
		text := "\n\t" + strings.ReplaceAll(moved, "\n", "\n\t")
		first, last := run.Body.List[0], edit.Final(run.Body.List)
		space := claim.Line(list[i].Pos())
		ownLine := strings.TrimSpace(claim.Line(first.Pos())) == ""
		if ownLine {
			e.Before(first, strings.TrimPrefix(text, "\n\t")+"\n"+space+"\t")
		} else {
			e.Before(first, "\n"+space+strings.TrimPrefix(text, "\n")+"\n"+space+"\t")
		}
		reuseVariables(e, claim, list[i], run.Body)
		if !ownLine {
			e.Behind(last, "\n"+space)
		}
	})
	if moved == "" || inner == "" {
		return nil
	}
	e := claim.Edits()
	for _, s := range list[i : len(list)-1] {
		e.Remove(s)
	}
	e.Replace(run.Body, trimOneLine(inner))
	return edit.Assuming(e.Safe("claim the message in the transaction of its effect"), assumptions...)
}

// reuseVariables turns := into = where a statement of body declares only variables
// that the moved claim now declares.
func reuseVariables(e *edit.Edits, s *edit.Site, claim ast.Stmt, body *ast.BlockStmt) {
	moved, ok := claim.(*ast.AssignStmt)
	if !ok || moved.Tok != token.DEFINE {
		return
	}
	isNew := func(x ast.Expr) bool {
		return s.Source(x) != "_" && !slices.ContainsFunc(moved.Lhs, func(y ast.Expr) bool { return s.Source(y) == s.Source(x) })
	}
	for _, stmt := range body.List {
		if assign, ok := stmt.(*ast.AssignStmt); ok && assign.Tok == token.DEFINE && !slices.ContainsFunc(assign.Lhs, isNew) {
			e.Between(assign.TokPos, assign.TokPos+2, "=")
		}
	}
}

// checkMove returns the assumptions under which a claim through pool can move into
// the callback run, which is an argument of the call that ret returns.
func checkMove(claim *edit.Site, pool ast.Expr, ret *ast.ReturnStmt, run *ast.FuncLit) (assumptions []string, declined []finding.Fix) {
	runner := ast.Unparen(ret.Results[0]).(*ast.CallExpr)
	if facts.EffectsOf(claim.Package, edit.Span{From: claim.Call.End(), To: ret.Pos()}) != 0 {
		return nil, fix.Decline("the checks of the claim have effects that must stay outside the transaction", "")
	}
	samePool := false
	for x := range edit.All[ast.Expr](runner) {
		if !edit.Encloses(run, x) && claim.Info.Types[x].IsValue() && types.Identical(claim.Info.TypeOf(x), claim.Info.TypeOf(pool)) {
			if samePool = claim.Source(x) == claim.Source(pool); !samePool {
				return nil, fix.Decline("the claim uses "+types.ExprString(pool)+" but the transaction uses "+types.ExprString(x), "keep the claims in the database of the effect")
			}
		}
	}
	if !samePool || !facts.EffectsOf(claim.Package, runner).Any(facts.Transacts) {
		assumptions = append(assumptions, claim.CalleeName(runner)+" runs a transaction in the database of "+types.ExprString(pool))
	}
	more, declined := checkRetries(claim)
	if declined != nil {
		return nil, declined
	}
	assumptions = append(assumptions, more...)
	switch effects := facts.EffectsOf(claim.Package, runner); {
	case effects.Any(facts.Publishes | facts.CallsOut | facts.PartialDelta):
		return nil, fix.Decline("the transaction has effects that a rollback does not undo, and each redelivery would repeat them", "store them in an outbox first")
	case !onlyTxCalls(claim, run):
		assumptions = append(assumptions, "a rollback undoes everything that the callback does")
	}
	return assumptions, nil
}

// checkRetries examines the consumer of an early claim. That claim ends the retries of a
// failed message; once it is rolled back, only the consumer's own policy does.
func checkRetries(claim *edit.Site) (assumptions []string, declined []finding.Fix) {
	callers := facts.CallersOf(claim)
	for _, h := range callers.Handlers {
		if h.Redelivery == facts.Immediate {
			return nil, fix.Decline("the handler in "+h.Name+" requeues failures without delay, so a message that always fails would loop once its claim is rolled back",
				"delay and limit redeliveries, then move the claim into the transaction")
		}
	}
	if !callers.BackOff() {
		assumptions = append(assumptions, "the consumer limits the redeliveries of a message that always fails")
	}
	return assumptions, nil
}

// onlyTxCalls reports whether a callback only logs, builds errors, and calls methods
// of its transaction.
func onlyTxCalls(s *edit.Site, run *ast.FuncLit) bool {
	only := true
	ast.Inspect(run.Body, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.ExprStmt:
			return !s.Tells(n)
		case *ast.SendStmt:
			only = false
		case *ast.CallExpr:
			_, sel := s.Method(n)
			isTxMethod := sel != nil && isTx(s.Info.TypeOf(sel.X))
			only = only && (isTxMethod || s.Info.Types[n.Fun].IsType() || s.CalleeName(n) == "fmt.Errorf")
		}
		return only
	})
	return only
}

// trimOneLine adjusts the white space inside the braces of a one-line body.
func trimOneLine(body string) string {
	body = strings.Replace(body, "{ \n", "{\n", 1)
	if rest, ok := strings.CutSuffix(body, " }"); ok {
		body = rest + "}"
	}
	return body
}

// transaction returns the callback that x runs in a transaction, and the name of its
// transaction parameter.
func transaction(f *edit.Site, x ast.Expr) (*ast.FuncLit, string) {
	call, ok := ast.Unparen(x).(*ast.CallExpr)
	if !ok {
		return nil, ""
	}
	for _, arg := range call.Args {
		lit, ok := arg.(*ast.FuncLit)
		if !ok {
			continue
		}
		for _, param := range lit.Type.Params.List {
			if len(param.Names) == 1 && isTx(f.Info.TypeOf(param.Type)) && param.Names[0].Name != "_" {
				return lit, param.Names[0].Name
			}
		}
	}
	return nil, ""
}

// onlyChecks reports whether statements do nothing but return.
func onlyChecks(f *edit.Site, list []ast.Stmt) bool {
	for _, s := range list {
		check, ok := s.(*ast.IfStmt)
		if !ok || check.Else != nil || len(check.Body.List) == 0 {
			return false
		}
		for j, inside := range check.Body.List {
			_, ret := inside.(*ast.ReturnStmt)
			if ret != (j == len(check.Body.List)-1) || !ret && !f.Tells(inside) {
				return false
			}
		}
	}
	return len(list) > 0
}
