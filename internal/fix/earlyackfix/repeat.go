package earlyackfix

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file checks the work that another attempt repeats.

// checkEarlierWork declines if the code that may run before s in its function must not run again,
// would make the next attempt skip s, or has already answered or settled the message. inTx reports
// whether a caller's transaction rolls back with a failure of s.
func (r *rewrite) checkEarlierWork(s *fix.Site, inTx bool) []finding.Fix {
	name := s.CalleeName(s.Call)
	var written, tested []string
	for _, earlier := range before(s) {
		effects := s.EffectsOf(earlier)
		if call := fix.CallOf(earlier); call != nil && (s.Describe(call).Responds || effects&(work|fix.Settles) == fix.Settles && r.pending == nil) {
			return fix.Decline("the message is acknowledged before "+name, "")
		}
		if effects.Any(fix.CallsOut) {
			return fix.Decline("another attempt would repeat the call to another service before "+name, "give that call an idempotency key")
		}
		r.repeatsPublish = r.repeatsPublish || effects.Any(fix.Publishes)
		read, writes := s.TablesOf(earlier)
		if decidesExit(s, earlier) {
			tested = slices.Concat(tested, read, writes)
		}
		if inTx || sharesTransaction(s, earlier) {
			continue
		}
		written = append(written, writes...)
		switch {
		case effects.Any(fix.Claims) && decidesExit(s, earlier), slices.ContainsFunc(written, func(table string) bool { return slices.Contains(tested, table) }):
			return fix.Decline("the message is recorded before "+name+", so another attempt would be skipped as a duplicate", "record it in the transaction of the work")
		case effects.Any(fix.Adds | fix.Inserts):
			return fix.Decline("another attempt would apply the write before "+name+" again", "make the writes in one transaction with an inbox; see `deliverylint explain missinginbox`")
		}
	}
	return nil
}

// checkCallers is like checkEarlierWork for the calls that lead from a handler to the function of s.
// That function settles the message, and a redelivery starts again at the handler.
func (r *rewrite) checkCallers(s *fix.Site, seen map[*ast.CallExpr]bool) []finding.Fix {
	for _, caller := range callsWithMessage(s) {
		if caller.Call == nil || seen[caller.Call] {
			continue
		}
		seen[caller.Call] = true
		if keepsMessage := s.EffectsOf(s.Call).Any(fix.Publishes); inErrorBranch(caller) && !keepsMessage {
			return fix.Decline(caller.CalleeName(caller.Call)+" decides what becomes of a failed message, and a redelivery would overrule it", "")
		}
		if declined := r.checkEarlierWork(caller, false); declined != nil {
			return declined
		}
		if declined := r.checkCallers(caller, seen); declined != nil {
			return declined
		}
	}
	return nil
}

// callsWithMessage returns the calls that pass a message to the function of s. A helper that settles
// its parameter can count as a handler itself, so those calls are also looked up by name.
func callsWithMessage(s *fix.Site) []*fix.Site {
	calls, _ := s.HandlerCalls()
	decl, isDeclared := s.Function().(*ast.FuncDecl)
	if !isDeclared || s.Innermost() != decl { // a loop receives its own messages
		return nil
	}
	for _, origin := range s.Module.CallsOf(s.Info.Defs[decl.Name].(*types.Func)) {
		if call := s.CallAt(s.Fset.Position(origin.Expr.Pos())); call != nil && call.Call != nil && len(call.Callers().Handlers) > 0 {
			calls = append(calls, call)
		}
	}
	return calls
}

// checkInside is like checkEarlierWork for each call below s whose failure s may report.
func (r *rewrite) checkInside(s *fix.Site, inTx bool, seen map[ast.Node]bool) []finding.Fix {
	inTx = inTx || inTransaction(s)
	callees := s.Callees(s.Call)
	if v := s.Var(s.Call.Fun); len(seen) > 0 && v != nil && v.Kind() == types.ParamVar {
		callees = nil // the callback is visited where it is passed
	}
	for _, arg := range s.Call.Args {
		if lit, ok := arg.(*ast.FuncLit); ok {
			callees, inTx = append(callees, &fix.Func{File: s.File, Node: lit}), inTx || s.RunsTransaction(s.Call)
		}
	}
	for _, fn := range callees {
		if seen[fn.Node] || fn.ReadOnly != nil {
			continue
		}
		seen[fn.Node] = true
		for _, inner := range fn.OuterCalls(fn.Enclosing(fn.Node).Body(), work) {
			if h := inner.Handling(); h != nil && !returnsError(inner, h) {
				continue
			}
			if declined := r.checkEarlierWork(inner, inTx); declined != nil {
				return declined
			}
			if inner.Innermost() != inner.Function() && !inTx && !inTransaction(inner) && inner.EffectsOf(inner.Innermost()).Any(fix.Adds|fix.Inserts|fix.CallsOut) {
				return fix.Decline("another attempt would repeat the earlier iterations of the loop around "+inner.CalleeName(inner.Call), "make the writes in one transaction")
			}
			if declined := r.checkInside(inner, inTx, seen); declined != nil {
				return declined
			}
		}
	}
	return nil
}

// inTransaction reports whether the function of s has begun a transaction that is still open at s.
func inTransaction(s *fix.Site) bool { return sharesTransaction(s, s.Call) }

// sharesTransaction reports whether the function of s begins a transaction before earlier, and
// commits it only after s.
func sharesTransaction(s *fix.Site, earlier ast.Node) bool {
	var begins, commits bool
	for call := range fix.Own[*ast.CallExpr](s.Body()) {
		switch s.Describe(call).Kind {
		case catalog.Begin:
			begins = begins || call.End() <= earlier.Pos()
		case catalog.Commit:
			commits = commits || call.Pos() >= s.Call.Pos()
		}
	}
	return begins && commits
}

// decidesExit reports whether the outcome of earlier makes the function of s end successfully before s,
// as a duplicate check does.
func decidesExit(s *fix.Site, earlier ast.Node) bool {
	results := map[*types.Var]bool{}
	for id := range fix.All[*ast.Ident](earlier) {
		v, _ := s.Info.ObjectOf(id).(*types.Var)
		isOutput := s.Info.Defs[id] != nil || isAssigned(s, id)
		results[v] = results[v] || v != nil && isOutput
	}
	for test := range fix.Own[*ast.IfStmt](s.Body()) {
		if test.End() <= earlier.Pos() || test.End() > s.Call.Pos() || !fix.IsExit(fix.Final(test.Body.List)) {
			continue
		}
		isPlainCheck := fix.Is[*ast.BinaryExpr](test.Cond) && test.Cond.(*ast.BinaryExpr).Op == token.NEQ && testsFailure(s, test.Cond)
		dependsOn := s.UsesVar(test.Cond, func(v *types.Var) bool { return results[v] }) || fix.Encloses(earlier, test.Cond) && s.EffectsOf(test.Cond) != 0
		isNilTest := strings.HasSuffix(s.Source(test.Cond), " == nil") && !s.MentionsError(test.Cond) // a missing row
		if dependsOn && !isPlainCheck && !isNilTest {
			return true
		}
	}
	return false
}

// isAssigned reports whether id is the target of an assignment or has its address taken.
func isAssigned(s *fix.Site, id *ast.Ident) bool {
	switch parent := s.Enclosing(id).Around[1].(type) {
	case *ast.AssignStmt:
		return slices.Contains(parent.Lhs, ast.Expr(id))
	case *ast.UnaryExpr:
		return parent.Op == token.AND
	}
	return false
}

// before returns the code that may run before s in its function or loop iteration, in source order.
// It leaves out the other branches of the statements around s, and branches that leave.
func before(s *fix.Site) (code []ast.Node) {
	for i := 1; i < len(s.Around) && s.Around[i] != s.Function(); i++ {
		var here []ast.Node
		switch n := s.Around[i].(type) {
		case *ast.IfStmt:
			if n.Init != nil && n.Init.End() <= s.Call.Pos() {
				here = append(here, n.Init)
			}
			if n.Cond.End() <= s.Call.Pos() {
				here = append(here, n.Cond)
			}
		case *ast.SwitchStmt:
			if n.Init != nil && n.Init.End() <= s.Call.Pos() {
				here = append(here, n.Init)
			}
		case *ast.ForStmt, *ast.RangeStmt:
			if n == s.Innermost() && (s.InMessageLoop() || isHandler(s)) {
				return code
			}
		}
		for _, stmt := range fix.Statements(s.Around[i]) {
			_, isCase := stmt.(*ast.CaseClause)
			if stmt.End() <= s.Call.Pos() && !fix.Is[*ast.CommClause](stmt) && (!isCase || fallsThrough(stmt)) {
				here = append(here, continuing(stmt)...)
			}
		}
		code = append(here, code...)
	}
	return code
}

// continuing returns the parts of stmt after which the code that follows it can run.
func continuing(stmt ast.Stmt) []ast.Node {
	test, ok := stmt.(*ast.IfStmt)
	switch {
	case fix.Is[*ast.DeferStmt](stmt):
		return nil
	case !ok || test.Else != nil || !fix.IsExit(fix.Final(test.Body.List)):
		return []ast.Node{stmt}
	case test.Init != nil:
		return []ast.Node{test.Init, test.Cond}
	}
	return []ast.Node{test.Cond}
}

func fallsThrough(clause ast.Stmt) bool {
	return slices.ContainsFunc(fix.Statements(clause), func(s ast.Stmt) bool {
		jump, ok := s.(*ast.BranchStmt)
		return ok && jump.Tok == token.FALLTHROUGH
	})
}
