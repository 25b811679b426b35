package rewrite

import (
	"cmp"
	"errors"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// An EarlyReturn is a successful return that a fix inserts into a handler to skip a
// duplicate or outdated message.
type EarlyReturn struct {
	// Skipped lists the skipped calls that write, publish or call another service.
	Skipped     []*ast.CallExpr
	Assumptions []string

	// rollback ends the transaction that the skipped code commits, unless a deferred call does so.
	text, rollback string
}

// Text returns the code to insert. It acks the message, or answers the request, if the skipped code does.
// rollback is the result of [RollbackOf] if the caller knows the transaction, or "".
func (r *EarlyReturn) Text(rollback string) string {
	return strings.TrimSpace(cmp.Or(r.rollback, rollback) + "\n" + r.text)
}

// ReturnEarly plans a return before rest, the statements that run until the end of
// the site's function. The results may mention entity, which can be nil. It fails if the
// return would break the function.
func ReturnEarly(s *edit.Site, rest []ast.Stmt, entity *ast.Ident) (*EarlyReturn, error) {
	if loop := s.Innermost(); loop != s.Function() && (len(rest) == 0 || loop.Pos() < rest[0].Pos()) {
		return nil, errors.New("the write is in a loop, and an early return would skip the remaining iterations")
	}
	text, ok := SuccessReturn(s, entity)
	if !ok || len(rest) == 0 {
		return nil, errors.New("the function's results for a skipped message are unknown")
	}
	w := &skipWalker{Site: s, first: rest[0], entity: s.Var(entity), out: EarlyReturn{text: text}}
	for _, stmt := range rest {
		if !w.ack(stmt) && !w.answer(stmt) {
			ast.Inspect(stmt, w.visit)
		}
	}
	switch {
	case w.err != nil:
		return nil, w.err
	case w.nacks && !w.acks:
		return nil, errors.New("an early return would leave the delivery unsettled")
	}
	lines := slicex.Map(w.answers, w.repeated)
	if w.answers == nil || edit.FinalReturn(w.answers) == nil {
		lines = append(lines, w.out.text)
	}
	w.out.text = strings.Join(lines, "\n")
	return &w.out, checkNothingHeld(s, rest[0].Pos())
}

// A skipWalker inspects the code that an early return skips, in source order.
type skipWalker struct {
	*edit.Site
	first     ast.Stmt
	entity    *types.Var
	committed bool
	// acks reports whether the code acks the message, and nacks whether it settles it on some other path.
	acks, nacks bool
	// answers are the statements that send the response. returned is set once the code has returned.
	answers  []ast.Stmt
	returned bool
	out      EarlyReturn
	err      error
}

// ack reports whether stmt is an unconditional ack, and if so repeats it in the return.
func (w *skipWalker) ack(stmt ast.Stmt) bool {
	if check, ok := stmt.(*ast.IfStmt); ok {
		stmt = check.Init
	}
	var x ast.Expr
	switch stmt := stmt.(type) {
	case *ast.ExprStmt:
		x = stmt.X
	case *ast.DeferStmt:
		x = stmt.Call
	case *ast.AssignStmt:
		x = stmt.Rhs[0]
	case *ast.ReturnStmt:
		if len(stmt.Results) == 1 {
			x = stmt.Results[0]
		}
	}
	call, ok := x.(*ast.CallExpr)
	if !ok || w.acks || facts.EffectsOf(w.Package, call) != facts.Settles {
		return false
	}
	w.acks = true
	if w.ReturnsError() && edit.IsError(w.Info.TypeOf(call)) {
		w.out.text = "return " + w.Source(call)
	} else {
		w.out.text = w.Discarded(call) + "\n" + w.out.text
	}
	return true
}

const computedResponse = "the sender of a skipped message does not need the part of the response that the skipped code computes"

// answer reports whether stmt sends a part of the successful response to a request, and if so repeats it
// in the return. Some senders deliver again unless they get that very body.
func (w *skipWalker) answer(stmt ast.Stmt) bool {
	isReached, isReturn := !w.returned, edit.Is[*ast.ReturnStmt](stmt)
	w.returned = w.returned || isReturn
	isHidden := func(v *types.Var) bool {
		return edit.Declares(w.Function(), v) && !edit.Declares(stmt, v) && !v.IsField() && w.Object(v.Name(), w.first.Pos()) != v
	}
	sender := stmt
	if check, ok := stmt.(*ast.IfStmt); ok && check.Init != nil && check.Else == nil && facts.EffectsOf(w.Package, check) == 0 {
		sender = check.Init // the body handles the error of sending
	}
	switch {
	case !isReached, !isReturn && !edit.IsSimpleStmt(sender):
		return false
	case !edit.Contains(sender, w.sendsSuccess) && !edit.Contains(sender, w.setsHeader), facts.EffectsOf(w.Package, stmt) != 0:
		return false
	case w.UsesVar(stmt, isHidden):
		if !slices.Contains(w.out.Assumptions, computedResponse) {
			w.out.Assumptions = append(w.out.Assumptions, computedResponse)
		}
		return false
	}
	w.answers = append(w.answers, stmt)
	return true
}

// repeated returns the text of an answer for the return, where no code uses the variables that it declares.
func (w *skipWalker) repeated(answer ast.Stmt) string {
	if assign, ok := answer.(*ast.AssignStmt); ok && assign.Tok == token.DEFINE && len(assign.Rhs) == 1 {
		if call, ok := assign.Rhs[0].(*ast.CallExpr); ok {
			return w.Discarded(call)
		}
	}
	return w.Unindented(answer)
}

// setsHeader reports whether call has the form w.Header().Set(name, value), for a response writer w.
func (w *skipWalker) setsHeader(call *ast.CallExpr) bool {
	if !w.Is(call, "net/http", "Header", "Set", "Add") {
		return false
	}
	_, sel := w.Method(call)
	header, ok := sel.X.(*ast.CallExpr)
	if !ok {
		return false
	}
	_, writer := w.Method(header)
	return writer != nil && ssax.IsResponder(w.Info.TypeOf(writer.X))
}

// sendsSuccess reports whether call sends a 2xx status or a body, itself or through a helper.
func (w *skipWalker) sendsSuccess(call *ast.CallExpr) bool {
	switch info := facts.Describe(w.Package, call); {
	case info.Responds:
		return !info.Refuses
	case info.WritesBody:
		return true
	}
	operands := call.Args
	if _, sel := w.Method(call); sel != nil {
		operands = append([]ast.Expr{sel.X}, operands...)
	}
	hasResponder := slices.ContainsFunc(operands, func(x ast.Expr) bool { return ssax.IsResponder(w.Info.TypeOf(x)) })
	isBody := heuristic.PlainBodyWriter.Matches(heuristic.Unqualified(w.CalleeName(call)))
	return hasResponder && (isBody || facts.StatusOf(w.File, call)/100 == 2)
}

func (w *skipWalker) visit(n ast.Node) bool {
	if w.err != nil {
		return false
	}
	switch n := n.(type) {
	case *ast.GoStmt, *ast.SendStmt:
		w.err = errors.New("an early return would skip a goroutine or a channel send")
	case *ast.UnaryExpr:
		if n.Op == token.ARROW { // it may release a semaphore
			w.err = errors.New("an early return would skip " + w.Source(n))
		}
	case *ast.DeferStmt:
		if facts.EffectsOf(w.Package, n).Any(facts.Durable | facts.Settles) {
			w.err = errors.New("an early return would skip a deferred write, publish or ack")
		}
		return false
	case *ast.AssignStmt:
		for _, lhs := range n.Lhs {
			w.checkLocal(lhs)
		}
	case *ast.IncDecStmt:
		w.checkLocal(n.X)
	case *ast.ExprStmt:
		if call := edit.CallOf(n); call != nil && !w.Tells(n) && facts.EffectsOf(w.Package, call) == 0 {
			w.checkOperands(call)
		}
		return !w.Tells(n)
	case *ast.CallExpr:
		return w.call(n)
	}
	return true
}

// checkOperands applies checkLocal to the pointers and the closure through which a call may store its results.
func (w *skipWalker) checkOperands(call *ast.CallExpr) {
	for _, x := range append([]ast.Expr{call.Fun, edit.ReceiverOf(call)}, call.Args...) {
		switch v := w.Var(x); {
		case v == nil, v.Kind() == types.RecvVar, ssax.IsResponder(v.Type()):
		case v.Kind() == types.PackageVar && x != call.Fun: // package facts shows who else uses its state
		default:
			if _, isPointer := v.Type().(*types.Pointer); isPointer || x == call.Fun {
				w.checkLocal(x)
			}
		}
	}
}

// checkLocal declines if code outside the function can see that x is not set.
func (w *skipWalker) checkLocal(x ast.Expr) {
	switch part := ast.Unparen(x).(type) {
	case *ast.StarExpr:
		x = part.X
	case *ast.IndexExpr:
		x = part.X
	}
	v := w.Var(edit.Root(x))
	if v == nil || v.Name() == "err" {
		return
	}
	isOutput := (v.Kind() == types.ParamVar || v.Kind() == types.RecvVar) && v != w.entity && !types.IsInterface(v.Type()) && types.AssignableTo(types.Typ[types.UntypedNil], v.Type())
	reportsIt := func(later *ast.DeferStmt) bool { // one that ends the transaction is left to checkRollback
		return later.Pos() < w.first.Pos() && w.UsedBehind(later, v, later.Pos()) && !facts.EffectsOf(w.Package, later).Any(facts.Transacts)
	}
	if isOutput || !edit.Declares(w.Function(), v) || edit.Contains(w.Body(), reportsIt) {
		w.err = errors.New("an early return would leave " + w.Source(x) + " unset for the code that runs afterwards")
	}
}

// call records a skipped call and reports whether to inspect its operands.
func (w *skipWalker) call(call *ast.CallExpr) bool {
	name := w.CalleeName(call)
	for address := range edit.All[*ast.UnaryExpr](call) {
		if address.Op == token.AND {
			w.checkLocal(address.X)
		}
	}
	if heuristic.Unqualified(name) == "Scan" {
		w.checkOperands(call)
	}
	switch effects := facts.EffectsOf(w.Package, call); {
	case effects.Any(facts.Durable):
		if w.committed || effects.Any(facts.Transacts) && effects.Any(facts.Publishes|facts.CallsOut) {
			w.err = errors.New(name + " runs after the commit and relies on redelivery when it fails, but the redelivery would return early")
		}
		w.nacks = w.nacks || effects.Any(facts.Settles)
		w.out.Skipped = append(w.out.Skipped, call)
	case effects.Any(facts.Settles):
		w.nacks = true
	case effects.Any(facts.Transacts):
		w.committed = w.committed || !strings.HasSuffix(name, "Rollback")
		w.checkRollback(call)
	case effects == 0:
		return true
	}
	return false
}

// checkRollback declines unless the return rolls back a transaction without writes.
// The call is a skipped commit or rollback of that transaction.
func (w *skipWalker) checkRollback(end *ast.CallExpr) {
	deferred := slices.ContainsFunc(w.Body().List, func(stmt ast.Stmt) bool {
		later, ok := stmt.(*ast.DeferStmt)
		return ok && stmt.Pos() < w.first.Pos() && alwaysRollsBack(w.Package, later.Call)
	})
	// The site itself may precede the return: it is then a claim that wrote no row.
	before := edit.Span{From: w.Body().Pos(), To: min(w.first.Pos(), w.Around[0].Pos())}
	_, sel := w.Method(end)
	endsTx := sel != nil && (sel.Sel.Name == "Commit" || sel.Sel.Name == "Rollback")
	if !deferred && endsTx && w.Sees(sel.X, w.first.Pos()) {
		w.out.rollback = strings.Replace(w.Discarded(end), ".Commit(", ".Rollback(", 1)
	}
	switch {
	case !deferred && w.out.rollback == "":
		w.err = errors.New("an early return would leave the transaction open")
	case facts.EffectsOf(w.Package, before).Any(facts.WritesStore):
		w.err = errors.New("the function writes before the point of the check, and an early return would repeat or roll back that write")
	}
}

// alwaysRollsBack reports whether a deferred call ends the transaction even if there is no error.
// A helper, or a later statement of a closure, may depend on one.
func alwaysRollsBack(p *edit.Package, call *ast.CallExpr) bool {
	lit, isClosure := call.Fun.(*ast.FuncLit)
	if !isClosure {
		return facts.Describe(p, call).Kind == catalog.Rollback
	}
	if len(lit.Body.List) == 0 {
		return false
	}
	first := lit.Body.List[0]
	if check, ok := first.(*ast.IfStmt); ok && check.Init != nil {
		first = check.Init
	}
	return edit.IsSimpleStmt(first) && edit.Contains(first, func(inner *ast.CallExpr) bool { return alwaysRollsBack(p, inner) })
}
