package txregion

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix"
)

// exits ends a unit on each path out of its region. A path that reports a failure rolls
// back. Every other path commits, so that it stores what it stored before.
type exits struct {
	*frame
	site   *fix.Site
	region []ast.Stmt
	unit   string
	// failed holds the statements that handle the error of a statement.
	failed []ast.Node
	// recording holds the first statements of the error branches that run after a rollback.
	recording []ast.Stmt
}

func (x *exits) walkRegion() {
	if x.leaves(x.region) {
		x.leave(x.region)
		return
	}
	for _, s := range x.region {
		x.walk(s)
	}
	if last := x.region[len(x.region)-1]; x.inTx {
		x.fail(last, "may leave a transaction open")
	} else if !alwaysReturns(last) {
		x.edits(last).InsertAfter(last, x.checkedCommit(last))
	}
}

func alwaysReturns(s ast.Stmt) bool {
	switch s := s.(type) {
	case *ast.ReturnStmt:
		return true
	case *ast.BlockStmt:
		return len(s.List) > 0 && alwaysReturns(s.List[len(s.List)-1])
	case *ast.IfStmt:
		return alwaysReturns(s.Body) && alwaysReturns(s.Else)
	}
	return false
}

// leaves reports whether list ends by leaving the region.
func (x *exits) leaves(list []ast.Stmt) bool {
	jump, ok := fix.Final(list).(*ast.BranchStmt)
	switch {
	case !ok || jump.Tok == token.FALLTHROUGH:
		return fix.FinalReturn(list) != nil
	case jump.Label != nil:
		return !x.covers(x.Info.Uses[jump.Label])
	}
	return !x.captures(jump, jump.Tok)
}

// captures reports whether a break or continue in place of s would stay in the region.
func (x *exits) captures(s ast.Stmt, jump token.Token) bool {
	return slices.ContainsFunc(x.Enclosing(s).Around[1:], func(n ast.Node) bool {
		switch n.(type) {
		case *ast.ForStmt, *ast.RangeStmt:
			return fix.Encloses(x.extent, n)
		case *ast.SwitchStmt, *ast.TypeSwitchStmt, *ast.SelectStmt:
			return jump == token.BREAK && fix.Encloses(x.extent, n)
		}
		return false
	})
}

// leave walks a list that leaves the region, and ends the unit in it.
func (x *exits) leave(list []ast.Stmt) {
	if slices.Contains(x.recording, list[0]) {
		x.edits(list[0]).InsertBefore(list[0], x.unit+".Rollback()")
		x.assume("the code at " + x.place(list[0]) + " needs nothing that the failed call has stored, and need not run if the commit fails")
		return
	}
	if x.followsFailedStatement(list) {
		x.failing = true
	}
	if x.failing && (!x.returnsNil(list) || x.followsFailedStatement(list)) {
		x.leaveFailing(list)
		return
	}
	// Commit as early as possible, so that the rest sees durable rows as it did before.
	end := 0
	for i, s := range list {
		effects := x.EffectsOf(s)
		if check := errorCheck(x.File, s); effects.Any(fix.Publishes|fix.Transacts) || (x.inTx || list[0] == x.region[0]) && effects.Any(storeEffects) || i > 0 && i == end && check != nil && check.Init == nil {
			end = i + 1
		}
	}
	for _, s := range list[:end] {
		x.walk(s)
	}
	ret := fix.FinalReturn(list)
	if ret != nil && end < len(list) {
		x.checkAbandoned(ret)
	}
	switch {
	case !x.pending && end == 0 && ret != nil && x.messages == 0 && (x.inTx || !x.begun):
	case end == len(list), end > 0 && end == len(list)-1 && x.passesErrorOn(ret):
		x.commitInReturn(ret)
	case end == 0:
		x.edits(list[0]).InsertBefore(list[0], x.checkedCommit(list[0]))
	default:
		x.edits(list[end-1]).InsertAfter(list[end-1], x.checkedCommit(list[end-1]))
	}
}

// followsFailedStatement reports whether list handles the error of a statement, which has failed the unit.
func (x *exits) followsFailedStatement(list []ast.Stmt) bool {
	return slices.ContainsFunc(x.failed, func(branch ast.Node) bool { return fix.Encloses(branch, list[len(list)-1]) })
}

// leaveFailing handles an error branch. If the branch only logs an error other than that of
// a statement, the unit commits. A failed outbox write still rolls it back.
func (x *exits) leaveFailing(list []ast.Stmt) {
	messages := x.messages
	for _, s := range list {
		x.walk(s)
	}
	first, last := list[0], list[len(list)-1]
	keep := x.pending && !x.tellsCaller(list) && !x.followsFailedStatement(list)
	if keep {
		x.needs = append(x.needs, "CommitOrLog")
		x.tolerance.hidesCommit = x.tolerance.hidesCommit || !x.onlyLogsFailedWrites()
	}
	switch returns := fix.FinalReturn(list) != nil; {
	case x.commits(&ast.BlockStmt{List: list}):
		x.fail(first, "commits on an error path, where the new transaction would roll back")
	case x.messages > messages:
		x.fail(first, announcesFailure)
	case keep && returns:
		x.edits(first).InsertBefore(first, "defer "+x.unit+".CommitOrLog()")
	case keep:
		x.edits(last).InsertBefore(last, x.unit+".CommitOrLog()")
	case !returns:
		x.edits(last).InsertBefore(last, x.unit+".Rollback()")
	}
	if x.pending && !keep {
		x.assume("the change should be undone if an error is returned before its event is stored")
	}
}

// tellsCaller reports whether an error branch returns an error or answers a request.
func (x *exits) tellsCaller(list []ast.Stmt) bool {
	if fix.FinalReturn(list) != nil && fix.EndsInError(x.site.Results()) {
		return true
	}
	block := &ast.BlockStmt{List: list}
	return fix.Contains(block, func(call *ast.CallExpr) bool { return x.Describe(call).Responds }) ||
		x.UsesVar(block, func(v *types.Var) bool { return v.Type().String() == "net/http.ResponseWriter" })
}

// errorResult returns the operand of ret that is the function's error, or nil.
func (x *exits) errorResult(ret *ast.ReturnStmt) ast.Expr {
	if results := x.site.Results(); ret != nil && fix.EndsInError(results) && len(ret.Results) == results.Len() {
		return ret.Results[results.Len()-1]
	}
	return nil
}

func (x *exits) returnsNil(list []ast.Stmt) bool {
	return x.Info.Types[x.errorResult(fix.FinalReturn(list))].IsNil()
}

func (x *exits) passesErrorOn(ret *ast.ReturnStmt) bool {
	err := x.errorResult(ret)
	return err != nil && !x.Info.Types[err].IsNil() && !isNewError(x.File, err) && !x.EffectsOf(ret).Any(unitEffects)
}

// commitInReturn rewrites "return v, f()" to commit if f succeeds.
func (x *exits) commitInReturn(ret *ast.ReturnStmt) {
	err := x.errorResult(ret)
	if err == nil || slices.ContainsFunc(ret.Results[:len(ret.Results)-1], hasCall) {
		x.fail(ret, "publishes while it computes its results, which leaves no place for the commit")
		return
	}
	prefix, indent := x.Source(fix.Span{From: ret.Pos(), To: err.Pos()}), "\n"+x.Line(ret.Pos())
	before, after := "if err := ", "; err != nil {"
	if id, ok := err.(*ast.Ident); ok && id.Name == "err" {
		before, after = "if ", " != nil {"
	}
	e := x.edits(ret)
	e.Between(ret.Pos(), err.Pos(), before)
	e.Behind(err, after+indent+"\t"+prefix+"err"+indent+"}"+indent+prefix+x.unit+".Commit()")
}

func hasCall(x ast.Expr) bool { return fix.Contains(x, fix.Is[*ast.CallExpr]) }

// checkedCommit returns a commit to put beside the statement at. A failed commit is a
// failed write, so it is handled like one where that code fits.
func (x *exits) checkedCommit(at ast.Stmt) string {
	commit := func(err string, handler string) string {
		return "if " + err + " := " + x.unit + ".Commit(); " + err + " != nil " + fix.Braced(handler)
	}
	results := x.site.Results()
	var model *ast.IfStmt
	for i, s := range x.region {
		check := errorCheck(x.File, s)
		if check == nil || !x.isReusable(check, at) {
			continue
		}
		tested := check.Init
		if tested == nil && i > 0 {
			tested = x.region[i-1]
		}
		var effects fix.Effects
		if tested != nil {
			effects = x.EffectsOf(tested)
		}
		// After another check, a call that only controls the transaction is its commit.
		if model == nil && (!fix.EndsInError(results) || effects.Any(fix.WritesStore)) || model != nil && effects == fix.Transacts {
			model = check
		}
	}
	if model != nil {
		err := x.Source(testedError(x.File, model.Cond))
		return commit(err, x.Unindented(x.withoutOutcomes(model.Body.List, err)...))
	}
	if !fix.EndsInError(results) && x.onlyLogsFailedWrites() {
		x.needs = append(x.needs, "CommitOrLog")
		return x.unit + ".CommitOrLog()"
	}
	if !fix.EndsInError(results) {
		x.fail(at, "is in a function that has no way to report a failed commit")
		return ""
	}
	var values []string
	for i := range results.Len() - 1 {
		values = append(values, x.edits(at).Zero(results.At(i).Type()))
	}
	return commit("err", "return "+strings.Join(append(values, "err"), ", "))
}

// onlyLogsFailedWrites reports whether the region goes on in the same way after any of its
// writes has failed, so that it can after a failed commit.
func (x *exits) onlyLogsFailedWrites() bool {
	for i, s := range x.region {
		if x.EffectsOf(s).Any(fix.WritesStore|fix.Transacts) && !x.onlyLogsOutcome(s, x.region[i+1:]) {
			return false
		}
	}
	return true
}

// onlyLogsOutcome reports whether s drops the results of its call, or only logs its error.
// rest holds the statements after s.
func (x *exits) onlyLogsOutcome(s ast.Stmt, rest []ast.Stmt) bool {
	switch s := s.(type) {
	case *ast.ExprStmt:
		return x.Info.Types[s.X].IsValue() // a function without results handles its errors itself
	case *ast.IfStmt:
		return x.onlyLogsError(s)
	case *ast.AssignStmt:
		last := len(s.Lhs) - 1
		if !fix.AllBlank(s.Lhs[:last]...) {
			return false
		}
		return fix.AllBlank(s.Lhs[last]) || len(rest) > 0 && x.MentionsError(s.Lhs[last]) && x.onlyLogsError(rest[0])
	}
	return false
}

// onlyLogsError reports whether s logs an error, or publishes unless there is one, and does no more.
func (x *exits) onlyLogsError(s ast.Stmt) bool {
	check, ok := s.(*ast.IfStmt)
	if !ok || check.Else != nil {
		return false
	}
	test, ok := check.Cond.(*ast.BinaryExpr)
	if !ok || !fix.IsError(x.Info.TypeOf(test.X)) || !x.Info.Types[test.Y].IsNil() {
		return false
	}
	return !slices.ContainsFunc(check.Body.List, func(s ast.Stmt) bool {
		_, isCall := s.(*ast.ExprStmt)
		return !x.Tells(s) && !(test.Op == token.EQL && isCall && x.EffectsOf(s) == fix.Publishes)
	})
}

// withoutOutcomes returns the statements that handle the error err, without the branches for
// errors that no commit returns, such as that of a missing row.
func (x *exits) withoutOutcomes(handler []ast.Stmt, err string) []ast.Stmt {
	e := failure{frame: x.frame, name: err, onlyReads: true}
	kept := slices.DeleteFunc(slices.Clone(handler), func(s ast.Stmt) bool {
		branch, ok := s.(*ast.IfStmt)
		return ok && branch.Init == nil && branch.Else == nil && e.excludes(branch.Cond)
	})
	if len(kept) < 2 { // the rest may not report the error
		return handler
	}
	return kept
}

func (x *exits) panics(s ast.Stmt) bool {
	call := fix.CallOf(s)
	return call != nil && typeutil.Callee(x.Info, call) == types.Universe.Lookup("panic")
}

// isReusable reports whether the body of check only reports its error, and
// would do the same beside the statement at.
func (x *exits) isReusable(check *ast.IfStmt, at ast.Stmt) bool {
	err, ok := testedError(x.File, check.Cond).(*ast.Ident)
	body := check.Body.List
	if !ok || len(body) == 0 || x.EffectsOf(check.Body).Any(unitEffects) || !isVisible(x.File, check.Body, at.Pos(), err.Name) {
		return false
	}
	if x.panics(body[len(body)-1]) {
		return true
	}
	if !x.leaves(body) {
		return len(x.region) == 1 && at == x.region[0] // the else branch publishes
	}
	if jump, ok := body[len(body)-1].(*ast.BranchStmt); ok {
		return len(body) > 1 && !x.captures(at, jump.Tok)
	}
	if !fix.EndsInError(x.site.Results()) {
		return len(body) > 1 || len(fix.FinalReturn(body).Results) > 0
	}
	return x.errorResult(fix.FinalReturn(body)) != nil && !x.returnsNil(body) && !slices.ContainsFunc(body[:len(body)-1], func(s ast.Stmt) bool {
		_, isCall := s.(*ast.ExprStmt)
		return !isCall
	})
}
