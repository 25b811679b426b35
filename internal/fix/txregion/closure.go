package txregion

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
)

// A closure turns consecutive statements into the callback of outbox.Do:
//
//	if err := outbox.Do(ctx, func(ctx context.Context) error {
//		...
//		return nil
//	}); err != nil {
//		return err
//	}
//
// Do commits whatever the callback returns, so no branch decides whether a write is kept. What
// remains is to bring control to where it went before. A function that reports failures by its
// error returns that of Do. Any other needs a branch for it; see handler.go.
type closure struct {
	*frame
	site  *edit.Site
	stmts []ast.Stmt
	// following holds the rest of their block.
	following []ast.Stmt
	// exits holds the statements that leave the region.
	exits []ast.Stmt
	// handler is nil if the function returns the error of Do.
	handler *handler
}

// newClosure returns the closure for stmts, which may include the return that follows them.
func newClosure(f *frame, stmts []ast.Stmt) *closure {
	c := &closure{frame: f, site: f.Enclosing(stmts[0])}
	list, first := c.site.Block()
	end := first + len(stmts)
	c.cover(list, first, end)
	if c.handler = c.findHandler(); c.handler == nil && c.gainsFromReturn() {
		c.cover(list, first, end+1)
	}
	return c
}

// cover makes list[first:end] the region.
func (c *closure) cover(list []ast.Stmt, first, end int) {
	c.stmts, c.following, c.exits = list[first:end], list[end:], nil
	c.extent = edit.SpanOf(c.stmts)
	for s := range edit.Own[ast.Stmt](c.block()) {
		if c.leaves(s) {
			c.exits = append(c.exits, s)
		}
	}
}

func (c *closure) block() *ast.BlockStmt { return &ast.BlockStmt{List: c.stmts} }

// leaves reports whether s is a return, or a jump out of the region.
func (c *closure) leaves(s ast.Stmt) bool {
	jump, ok := s.(*ast.BranchStmt)
	switch {
	case !ok || jump.Tok == token.FALLTHROUGH:
		return edit.Is[*ast.ReturnStmt](s)
	case jump.Label != nil:
		return !c.covers(c.Info.Uses[jump.Label])
	}
	return !slices.ContainsFunc(c.Enclosing(s).Around[1:], func(n ast.Node) bool {
		switch n.(type) {
		case *ast.ForStmt, *ast.RangeStmt:
			return edit.Encloses(c.extent, n)
		case *ast.SwitchStmt, *ast.TypeSwitchStmt, *ast.SelectStmt:
			return jump.Tok == token.BREAK && edit.Encloses(c.extent, n)
		}
		return false
	})
}

// gainsFromReturn reports whether the region is followed by a return without calls, and the edit
// is simpler if the callback includes that.
func (c *closure) gainsFromReturn() bool {
	if len(c.following) == 0 || !edit.Is[*ast.ReturnStmt](c.following[0]) || hasCall(c.following[0]) {
		return false
	}
	results := c.site.Results()
	return edit.EndsInError(results) && (results.Len() == 1 || c.mayReturnEarly() || edit.Contains(c.block(), edit.Is[*ast.DeferStmt]))
}

// mayReturnEarly reports whether the region may return from its function without an error.
func (c *closure) mayReturnEarly() bool {
	return slices.ContainsFunc(c.exits, func(s ast.Stmt) bool {
		ret, ok := s.(*ast.ReturnStmt)
		return ok && !facts.ReturnsFailure(c.File, ret)
	})
}

// endsFunction reports whether the function returns when the region is done.
func (c *closure) endsFunction() bool {
	last := edit.Final(c.stmts)
	return alwaysReturns(last) || last == edit.Final(c.site.Body().List)
}

func alwaysReturns(s ast.Stmt) bool {
	switch s := s.(type) {
	case *ast.ReturnStmt:
		return true
	case *ast.BlockStmt:
		return alwaysReturns(edit.Final(s.List))
	case *ast.IfStmt:
		return alwaysReturns(s.Body) && alwaysReturns(s.Else)
	}
	return false
}

func hasCall(n ast.Node) bool { return edit.Contains(n, edit.Is[*ast.CallExpr]) }

// walkRegion walks the statements, and checks that they do the same in a callback.
func (c *closure) walkRegion() {
	c.statements(c.stmts)
	if c.inTx && !alwaysReturns(edit.Final(c.stmts)) {
		c.fail(edit.Final(c.stmts), "may leave a transaction open")
	}
	for s := range edit.Own[*ast.DeferStmt](c.block()) {
		c.checkDefer(s)
	}
	const inVariable = "is in a function that reports failures through a variable, which would miss a failed commit"
	switch {
	case c.handler != nil:
		if facts.OutlivesReturn(c.site, testedError(c.File, c.handler.check.Cond)) {
			c.fail(c.stmts[0], inVariable)
		}
	case !edit.EndsInError(c.site.Results()):
		c.fail(c.stmts[0], "is in a function that has no final error result, which the fix needs to report a failed commit")
	case facts.WatchedErrors(c.site) != nil:
		c.fail(c.stmts[0], inVariable)
	default:
		for _, s := range c.exits {
			c.checkReturn(s)
		}
	}
	for _, publish := range facts.OuterCalls(c.File, c.block(), facts.Publishes) {
		c.checkFailedPublish(publish)
	}
}

// checkFailedPublish fails if the branch for a failed publish could tell the sender that the change is
// stored, which is no longer true then. It must report the failure, or leave that to the code after Do.
func (c *closure) checkFailedPublish(publish *edit.Site) {
	const unreported = "may fail without an error for the client, which would then not learn that the change is rolled back"
	h := facts.WideHandling(publish)
	doesMore := func(s ast.Stmt) bool {
		isPlainExit := s == h.End() && !hasCall(s)
		return !c.Tells(s) && !isPlainExit
	}
	switch {
	case h == nil, h.OnError == nil: // there is no such branch
	case c.handler.moves(h.OnError): // it is that of a failed write, and moves below Do
	case facts.AfterError(publish).IsReported(): // the sender learns of the failure
	case slices.ContainsFunc(h.OnError.List, doesMore): // it may answer "saved, but not sent", as with status = 202
		c.fail(publish.Call, unreported)
	case c.skipsHandler(h.End()): // it only logs and leaves, so nothing would answer with the failure
		c.fail(publish.Call, unreported)
	}
}

// skipsHandler reports whether exit, which may be nil, bypasses a handler that does more than log and take the same exit.
func (c *closure) skipsHandler(exit ast.Stmt) bool {
	if c.handler == nil || exit == nil {
		return false
	}
	return slices.ContainsFunc(c.handler.check.Body.List, func(s ast.Stmt) bool { return !c.Tells(s) && c.Source(s) != c.Source(exit) })
}

// checkDefer fails unless the deferred call may run when the callback returns.
func (c *closure) checkDefer(s *ast.DeferStmt) {
	handle := c.Var(edit.ReceiverOf(s.Call))
	cleansUp := facts.EffectsOf(c.Package, s) == facts.Transacts || handle != nil && c.isHandleOfRegion(handle)
	isLeftOutside := func(v *types.Var) bool { return v.Kind() == types.ResultVar && !c.covers(v) && v != c.adoptedResult() }
	switch {
	case !c.endsFunction() && (!cleansUp || edit.Mentions(s, "recover")):
		c.fail(s, "defers a call that would now run before the rest of the function")
	case c.UsesVar(s, isLeftOutside):
		c.fail(s, "defers a call that would now run before the results are set")
	}
}

// adoptedResult returns the function's named error if the callback declares it as its own result,
// so that its deferred calls see what it returns. Otherwise it returns nil.
func (c *closure) adoptedResult() *types.Var {
	results := c.site.Results()
	if c.handler != nil || !c.endsFunction() || !edit.EndsInError(results) {
		return nil
	}
	err := results.At(results.Len() - 1)
	isErr := func(v *types.Var) bool { return v == err }
	first, ok := c.stmts[0].(*ast.AssignStmt)
	if !ok || !isErr(c.Var(edit.Final(first.Lhs))) || c.UsesVar(first.Rhs[0], isErr) {
		return nil // the region may read the value that it had before
	}
	if !edit.Contains(c.block(), func(s *ast.DeferStmt) bool { return c.UsesVar(s, isErr) }) {
		return nil
	}
	return err
}

// checkReturn fails unless the exit s is a return whose error can be parted from its other results.
// Those are zero after any error of Do, so they must not describe a failure, as a status would.
func (c *closure) checkReturn(s ast.Stmt) {
	ret, ok := s.(*ast.ReturnStmt)
	mayAssign := func(n ast.Node) bool {
		address, ok := n.(*ast.UnaryExpr)
		return ok && address.Op == token.AND || edit.Is[*ast.FuncLit](n)
	}
	switch results := c.site.Results(); {
	case !ok:
		c.fail(s, leavesRegion)
	case results.Len() == 1, len(ret.Results) == 0:
	case len(ret.Results) < results.Len(), !c.returnsOnlyError(ret) && edit.Contains(edit.Final(ret.Results), mayAssign):
		c.fail(ret, "computes its results together with its error, which alone can leave the transaction")
	}
	if ok && c.describesFailure(ret) {
		c.fail(ret, "returns another result together with its error, and the fix cannot tell what that result should be if the commit fails")
	}
}

// describesFailure reports whether the results of ret before its error may say something about that error.
// That includes an error status, as in return 500, err, which would become 0 after Do.
func (c *closure) describesFailure(ret *ast.ReturnStmt) bool {
	results := c.site.Results()
	switch {
	case results.Len() == 1, len(ret.Results) > 0 && len(ret.Results) < results.Len():
		return false
	case len(ret.Results) == 0: // as after status = 500
		isConstant := func(o origin.Origin) bool { return o.Expr != nil && o.Pkg.Info.Types[o.Expr].Value != nil }
		getsConstant := func(v *types.Var) bool { return slices.ContainsFunc(origin.Assignments(c.module, v), isConstant) }
		return slices.ContainsFunc(slices.Collect(results.Variables()), getsConstant)
	case c.returnsOnlyError(ret), c.Info.Types[edit.Final(ret.Results)].IsNil():
		return false
	}
	// The values of a final return order, publish(order) are meant for a success.
	return ret != edit.Final(c.stmts) || facts.ReturnsFailure(c.File, ret)
}

const leavesRegion = "leaves the transaction on a path that could not report a failed commit"

// returnsOnlyError reports whether the other results of ret are zero.
func (c *closure) returnsOnlyError(ret *ast.ReturnStmt) bool {
	results := c.site.Results()
	for i := range results.Len() - 1 {
		if len(ret.Results) == 0 || !c.SpellsZero(ret.Results[i], results.At(i).Type()) {
			return false
		}
	}
	return true
}

// A frameText is the text around the callback of Do: the declarations above it, what precedes and
// follows the call, and the last lines of the callback.
type frameText struct {
	above         []string
	before, after string
	last          []string
}

// edit replaces the region by a call of do, whose callback begins with the lines options.
func (c *closure) edit(do, options string) {
	e := c.edits(c.stmts[0])
	var text frameText
	if c.handler != nil {
		text = c.handleError(e)
	} else {
		text = c.returnError(e)
	}
	result := "error"
	if err := c.adoptedResult(); err != nil {
		result = "(" + err.Name() + " error)"
	}
	above := slices.Concat(c.shareVariables(e), text.above, []string{text.before + c.opening(e, do, result, options)})
	below := slices.Concat([]string{""}, text.last, []string{"})" + text.after})
	c.wrap(e, strings.Join(above, "\n"), strings.Join(below, "\n"))
}

// opening returns the call of do, up to the first statement of the region.
func (f *frame) opening(e *edit.Edits, do, result, options string) string {
	return do + "(" + f.base + ", func(" + f.ctx + " " + e.Import("context") + ".Context) " + result + " {\n" + options
}

// wrap puts text around the region. It makes one edit of the whole, so that it conflicts with
// any other fix there: no walk has seen the code that two overlapping units would cover.
func (f *frame) wrap(e *edit.Edits, before, after string) {
	e.Surround(f.extent, f.Indented(f.extent, before), f.Indented(f.extent, after))
}

// returnError makes the function return the error of Do, with the other results of the region's returns.
func (c *closure) returnError(e *edit.Edits) (text frameText) {
	results := c.site.Results()
	hasValues := slices.ContainsFunc(c.exits, func(s ast.Stmt) bool { return !c.returnsOnlyError(s.(*ast.ReturnStmt)) })
	var values, zeros []string
	for i := range results.Len() - 1 {
		t := results.At(i).Type()
		if zeros = append(zeros, e.Zero(t)); !hasValues {
			values = zeros
			continue
		}
		name := "result"
		if i > 0 {
			name += strconv.Itoa(i + 1)
		}
		values = append(values, unusedName(c.site, name))
		text.above = append(text.above, "var "+values[i]+" "+e.Type(t))
	}
	for _, s := range c.exits {
		c.returnFromCallback(e, s.(*ast.ReturnStmt), values)
	}
	returning := func(err string) string { return "return " + strings.Join(append(slices.Clone(values), err), ", ") }
	// The callback may have set the results of a success before the commit has failed.
	text.before, text.after = "if err := ", "; err != nil "+edit.Braced("return "+strings.Join(append(slices.Clone(zeros), "err"), ", "))
	switch {
	case c.endsFunction() && !hasValues:
		text.before, text.after = returning(""), ""
	case c.endsFunction():
		text.after += "\n" + returning("nil")
	case c.mayReturnEarly(): // a nil error does not tell whether the function goes on
		done := unusedName(c.site, "done")
		text.above, text.last = append(text.above, "var "+done+" bool"), []string{done + " = true", "return nil"}
		if hasValues {
			text.after += " else if !" + done + " " + edit.Braced(returning("nil"))
		} else {
			text.after = "; err != nil || !" + done + " " + edit.Braced(returning("err"))
		}
	default:
		text.last = []string{"return nil"}
	}
	return text
}

// returnFromCallback makes ret return only its error, and assign its other results to the variables values.
func (c *closure) returnFromCallback(e *edit.Edits, ret *ast.ReturnStmt, values []string) {
	results, assign := c.site.Results(), strings.Join(values, ", ")+" = "
	newline, last := "\n"+c.Indentation(ret.Pos()), len(values)
	switch {
	case len(ret.Results) == 0:
		var names []string
		for v := range results.Variables() {
			if names = append(names, v.Name()); v.Name() == "_" {
				names[len(names)-1] = e.Zero(v.Type())
			}
		}
		text := "return " + names[last]
		if last > 0 {
			text = assign + strings.Join(names[:last], ", ") + newline + text
		}
		e.Replace(ret, text)
	case last == 0:
	case c.returnsOnlyError(ret):
		e.Between(ret.Results[0].Pos(), ret.Results[last].Pos(), "")
	default:
		e.Between(ret.Pos(), ret.Results[0].Pos(), assign)
		e.Between(ret.Results[last-1].End(), ret.Results[last].Pos(), newline+"return ")
	}
}
