package publishoutsidetxfix

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// A review collects the preconditions of a fix that were not proved. Those that may hold
// are assumptions; one that is violated declines the fix. The zero review means safe.
type review struct {
	assumptions []string
	declined    []finding.Fix
}

func (v *review) assume(text string) { v.assumptions = append(v.assumptions, text) }

func (v *review) decline(reason string) { v.declined = append(v.declined, fix.Decline(reason)...) }

func (v *review) add(other review) {
	v.assumptions = append(v.assumptions, other.assumptions...)
	v.declined = append(v.declined, other.declined...)
}

func (v review) better(other review) bool {
	if len(v.declined) != len(other.declined) {
		return len(v.declined) < len(other.declined)
	}
	return len(v.assumptions) < len(other.assumptions)
}

// offer returns the edits as a safe or an unsafe fix, or the reasons to decline.
func (v review) offer(e *edit.Edits, message string) []finding.Fix {
	if len(v.declined) > 0 {
		return v.declined
	}
	if fixes := e.Safe(message); fixes != nil {
		return edit.Assuming(fixes, v.assumptions...)
	}
	return fix.Decline(e.WhyInvalid())
}

// sameDatabase checks that a store, which uses the pool own, can be written through a
// transaction of the pool db.
func (v *review) sameDatabase(store string, own, db origin.Origin) {
	switch {
	case own.Distinct(db):
		v.decline(store + " and the transaction use different connection pools")
	case !own.Same(db):
		v.assume(store + " is in the database of the transaction")
	}
}

// databaseOf returns the origin of the pool behind a pool, transaction or queue client.
func databaseOf(p *edit.Package, x ast.Expr) origin.Origin {
	return poolBehind(p.Module, origin.OriginOf(p.Module, p, x))
}

func poolBehind(m *edit.Module, o origin.Origin) origin.Origin {
	for seen := map[origin.Origin]bool{}; !seen[o]; {
		seen[o] = true
		from := o
		if o.Param != nil {
			from = origin.PassedTo(m, o)
		}
		if call, fn := from.Call(); fn != nil && fn.Pkg() != nil && !from.Out {
			if x := wrappedHandle(call, fn); x != nil {
				o = origin.OriginOf(m, from.Pkg, x)
			}
		}
	}
	return o
}

// wrappedHandle returns the operand from which a library call derives a transaction or
// client on the same database, or nil.
func wrappedHandle(call *ast.CallExpr, fn *types.Func) ast.Expr {
	path := fn.Pkg().Path()
	named := func(names ...string) bool { return slices.Contains(names, fn.Name()) }
	if recv := fn.Signature().Recv(); recv != nil {
		if rewrite.DriverOfPool(recv.Type()) != nil && named("Begin", "Beginx", "BeginTx", "BeginTxx", "WithContext", "Transaction", "RunInTx") {
			return edit.ReceiverOf(call)
		}
		return nil
	}
	switch {
	case strings.HasPrefix(path, "github.com/jackc/pgx/") && named("BeginFunc", "BeginTxFunc") && len(call.Args) > 1:
		return call.Args[1]
	case (strings.HasPrefix(path, riverPath) || strings.HasPrefix(path, guePrefix)) && named("NewClient", "New", "NewConnPool") && len(call.Args) > 0:
		return call.Args[0]
	}
	return nil
}

// staysInTx checks that the transaction is committed after a call that joins it where it stands.
func (v *review) staysInTx(s *edit.Site) {
	for _, n := range s.Around[:slices.Index(s.Around, ast.Node(s.Body()))] {
		last := edit.Final(edit.Statements(n))
		switch ret, _ := last.(*ast.ReturnStmt); {
		case last == nil, last.Pos() < s.Call.End():
		case ret != nil && facts.ReturnsFailure(s.File, ret):
			v.decline("the branch ends with an error, whose rollback would take the event with it")
		case rewrite.MayLeave(s.File, last):
			v.assume("the transaction is committed on the branch that contains this call")
		}
	}
	isLearnedLater := func(v *types.Var) bool {
		return edit.Declares(s.Body(), v) && v.Pos() > s.Call.Pos()
	}
	for _, stmt := range s.Behind() {
		if facts.RollsBackInPart(s.File, stmt) {
			v.decline("a later rollback to a savepoint could take the event with it")
		}
		if test, ok := stmt.(*ast.IfStmt); ok && !s.MentionsError(test.Cond) && !s.UsesVar(test.Cond, isLearnedLater) {
			if ret := edit.FinalReturn(test.Body.List); ret != nil && facts.ReturnsFailure(s.File, ret) {
				v.decline("the event may report the refusal that follows it, whose rollback would take the event with it")
			}
		}
	}
}

// awaitsNoAnswer checks the code between a publish and the commit, before which the message no longer leaves.
func (v *review) awaitsNoAnswer(r *row) {
	rest := edit.Span{From: edit.Final(formOf(r.Site).Stmts()).End(), To: extentOf(r.Site, facts.OpenTx(r.Site)).To}
	if loop := r.Innermost(); loop != r.Function() { // the next iteration follows too
		rest.From = loop.Pos()
	}
	if n := facts.AwaitsMessage(r.Site, rest); n != nil {
		v.decline(fmt.Sprintf("line %d may wait for an answer to the event, which would now be sent only after the commit", r.Fset.Position(n.Pos()).Line))
	}
}

// followsSuccess checks that the event does not report a failure of the change, whose rollback would discard it.
func (v *review) followsSuccess(r *row, change *edit.Site) {
	h := facts.HandlingOf(change)
	isOnlyLogged := h != nil && h.OnError != nil && r.OnlyTells(h.OnError) && change.IsOverwritten(r.Var(edit.Root(h.Err)), h.If.End())
	isIgnored := isOnlyLogged || h != nil && h.Discards()
	publishes := func(step facts.Step) bool { return r.Call.Pos() <= step.Pos && step.Pos < r.Call.End() }
	if !isIgnored && slices.ContainsFunc(facts.AfterFailure(change).Steps, publishes) {
		v.decline("the event is also sent if " + r.CalleeName(change.Call) + " fails, and would then be rolled back")
	}
}

// takesStatement checks that the transaction can run one more statement at pos.
func (v *review) takesStatement(f *edit.File, pos token.Pos) {
	s := &edit.Site{File: f, Around: f.PathTo(pos)}
	if query := facts.UnreadQuery(s, pos); query != nil {
		v.decline("the results of " + s.CalleeName(query) + " may still be open, which keeps the connection busy")
	}
	if facts.MayHideTables(s, pos) {
		v.decline("the transaction sets its search_path or role, and may not reach the outbox")
	}
}

// errorBranch checks a branch that will run inside the transaction and must abort it.
func (v *review) errorBranch(r *row, c *facts.Handling) {
	if c == nil || c.If == nil {
		return
	}
	// The fix can keep an answer that reports the failure, and replace a plain 2xx. Of any other, it does not know the meaning.
	isOtherAnswer := func(stmt ast.Stmt) bool {
		return stmt != c.End() && !facts.AnswersSuccess(r.File, stmt) && facts.MayAnswer(r.File, stmt)
	}
	switch effects := facts.EffectsOf(r.Package, c.If.Body); {
	case effects.Any(facts.WritesStore | facts.Publishes | facts.CallsOut):
		v.decline("a failure of " + types.ExprString(c.Call.Fun) + " triggers a fallback, which a stored event would skip")
	case slices.ContainsFunc(c.If.Body.List, isOtherAnswer) && !(c.Returns() && facts.AfterError(r.Enclosing(c.Call)).IsReported()):
		v.decline("the answer to a failure of " + types.ExprString(c.Call.Fun) + " may not tell the sender that the change is now rolled back")
	case r.finish == nil && !facts.IsQuiet(r.File, c.If.Body, nil):
		v.assume("the error handling of " + types.ExprString(c.Call.Fun) + " is still right when the change is rolled back")
	}
}

// earlyReturns checks that a transaction's function literal succeeds only at its last
// statement, where the event is stored.
func (v *review) earlyReturns(r *row, lit *ast.FuncLit, last *ast.ReturnStmt) {
	for ret := range edit.Own[*ast.ReturnStmt](lit.Body) {
		switch {
		case ret == last, facts.ReturnsFailure(r.File, ret):
		case len(ret.Results) == 1 && !edit.Plain(ret.Results[0]) && facts.IsQuiet(r.File, ret, nil):
			v.assume(types.ExprString(ret.Results[0]) + " is never nil")
		default:
			v.decline("the transaction can succeed at an early return, which would skip the event")
		}
	}
}

// reorders checks that the statements of a move can run before the commit and before the
// statements that stay.
func (v *review) reorders(m *move) {
	for _, s := range m.Stays {
		// The exit for a failure to store the event could skip a cleanup.
		if edit.IsCleanup(s) || facts.MayAct(m.r.File, s) || facts.MayWriteAliased(m.r.Site, s) {
			v.decline(fmt.Sprintf("the event could be built or sent before line %d has done its work", m.r.Fset.Position(s.Pos()).Line))
		} else if !m.r.Tells(s) || !facts.IsQuiet(m.r.File, s, nil) {
			v.assume("the statements between the change and the publish do not affect the event and need not finish before it is sent")
		}
	}
	for i := range m.Needs {
		c := facts.CheckAt(m.r.File, m.Needs, i)
		v.errorBranch(m.r, c)
		if c == nil || !c.Returns() || facts.AfterError(m.r.Enclosing(c.Call)).IsReported() {
			continue
		}
		if fn := typeutil.StaticCallee(m.r.Info, c.Call); fn == nil || m.r.Module.Declares(fn) || !facts.Encodes(fn) {
			v.decline("the code keeps the change if " + types.ExprString(c.Call.Fun) + " fails, and the fix would roll it back")
		}
		v.assume("an error of " + types.ExprString(c.Call.Fun) + ", ignored so far, should roll back the change")
	}
	if m.Modifies {
		v.assume("building the event has no side effect that must wait for the commit")
	}
}

// deferredCalls checks that a move to the end of lit needs nothing that lit defers, or leaves to the helper run.
func (v *review) deferredCalls(m *move, run *edit.Site, lit *ast.FuncLit) {
	reads, _ := facts.MemoryOf(m.r.File, &ast.BlockStmt{List: m.moved()}, m.r.Call)
	isHook := func(other *ast.FuncLit) bool {
		_, writes := facts.MemoryOf(m.r.File, other, nil)
		return other != lit && other.Pos() < lit.End() && writes.Overlaps(reads)
	}
	if edit.Contains(run.Body(), isHook) || facts.HelperWrites(run, reads) {
		v.decline("the event depends on code that " + run.CalleeName(run.Call) + " defers until its function has returned")
	}
	for stmt := range edit.Own[*ast.DeferStmt](lit.Body) {
		if _, writes := facts.MemoryOf(m.r.File, stmt, nil); writes.Overlaps(reads) || facts.MayWriteAliased(m.r.Site, stmt) {
			v.decline("the event depends on a call that the transaction's function defers")
		}
	}
}
