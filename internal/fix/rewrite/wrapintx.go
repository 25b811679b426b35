package rewrite

import (
	"cmp"
	"errors"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
)

// This file puts the statements that one function runs on a connection pool into a
// transaction that the same function begins and commits.
//
// Each statement used to commit by itself, and now commits with the last. With no fault, the two
// differ only if the function leaves in between, since the deferred rollback then undoes the earlier
// writes. So after the first write, the only exit allowed is the error branch of a write. That is a
// check of the syntax, and reads no condition other than err != nil.

// A Tx is a transaction that a fix can add.
type Tx struct {
	*Driver
	// Name is its variable, and Context that of its statements, or "".
	Name, Context string
	// Pool is nil if only a helper names it.
	Pool ast.Expr
	// Writes says how the error of each write is handled.
	Writes []*facts.Handling

	site  *edit.Site
	stmts []ast.Stmt
	// opener is the call that begins it on a pool of poolType. needsBegin is set if that is a new method.
	opener     string
	poolType   types.Type
	needsBegin bool
	// first is the route of site if the transaction is passed down, and routes then replaces uses.
	first  *Route
	routes []*Route
	// uses are the mentions of the pool that become the transaction.
	uses []ast.Expr
	// claim holds the first statements if they are a claim and its tests.
	claim []ast.Stmt
	// tail is the last statement if it returns the error of the last write.
	tail *ast.ReturnStmt
}

// WrapInTx returns the transaction for consecutive statements of the function of s, which uses the
// pool.
func WrapInTx(s *edit.Site, stmts []ast.Stmt) (*Tx, error) { return WrapClaimInTx(s, stmts, nil) }

// WrapClaimInTx is like [WrapInTx] if the statements start with those of a claim, which is the call
// of s. They may leave if it has changed no row, and any error may roll it back.
func WrapClaimInTx(s *edit.Site, stmts, claim []ast.Stmt) (*Tx, error) {
	t := &Tx{Name: s.FreeName("tx"), Pool: PoolOf(s.Call), site: s, stmts: stmts, claim: claim}
	if t.Pool != nil {
		t.Driver = DriverOfPool(s.Info.TypeOf(t.Pool))
	}
	if t.Driver == nil {
		return nil, ErrNoPool
	}
	t.Context, t.poolType = ContextOf(s.File, s.Call, stmts[0].Pos()), s.Info.TypeOf(t.Pool)
	if !s.Sees(t.Pool, stmts[0].Pos()) {
		return nil, errors.New("the pool is not available where the transaction would begin")
	}
	t.opener = s.Source(t.Pool) + "." + t.opening(t.Context)
	if claim != nil {
		t.uses = append(t.uses, t.Pool)
	}
	return t, t.cover()
}

// cover records the statements of t, and fails unless they have the accepted form.
func (t *Tx) cover() error {
	switch first := t.site.Enclosing(t.stmts[0]); {
	case t.Context == "" && t.plain == "":
		return errors.New("no context is available where the transaction would begin")
	case first.Innermost() != first.Function():
		return errors.New("the statements are in a loop, where a deferred rollback would come too late")
	case t.IsGorm() && t.mayBeTransaction():
		return errors.New("the handle of " + t.site.CalleeName(t.site.Call) + " may be a transaction already")
	}
	if err := t.checkDetached(t.site); err != nil { // it may be the claim
		return err
	}
	for _, stmt := range t.stmts[len(t.claim):] {
		if err := t.addCalls(stmt); err != nil {
			return err
		}
		if err := t.checkControl(stmt); err != nil {
			return err
		}
	}
	return facts.MayJoin(t.site, edit.SpanOf(t.stmts))
}

// ErrNoPool is the error for a write that does not name its pool.
var ErrNoPool = errors.New("the write is not a statement on a connection pool in this function")

// mayBeTransaction reports whether a gorm pool is a variable that does not visibly come from a field.
func (t *Tx) mayBeTransaction() bool {
	s := t.site
	v := s.Var(t.Pool)
	if v != nil && v.Kind() == types.ParamVar {
		o := origin.OriginOfVar(s.Module, v)
		if call, _ := origin.PassedTo(s.Module, o).Call(); call != nil {
			return true
		}
	}
	return facts.Of(s.Package).MayBeGivenTx(s.Fset.Position(s.Call.Pos()), s.Fset.Position(s.Call.End()))
}

// addCalls records the statements in stmt, and fails if a call does not belong in a transaction.
func (t *Tx) addCalls(stmt ast.Stmt) error {
	s := t.site
	for _, c := range facts.OuterCalls(s.File, stmt, ^facts.Effects(0)) {
		pool, effects := PoolOf(c.Call), facts.EffectsOf(s.Package, c.Call)
		switch {
		case t.first != nil && effects.Any(facts.ReadsStore|facts.WritesStore):
			if err := t.addRoute(c); err != nil {
				return err
			}
		case t.first == nil && pool != nil && s.Source(pool) == s.Source(t.Pool):
			if err := cmp.Or(t.addStatement(c, pool), t.CheckContext(c)); err != nil {
				return err
			}
		case effects&^(facts.Settles|facts.Requeues) != 0 || !leavesAfter(c):
			return errors.New(s.CalleeName(c.Call) + " would run inside the transaction, perhaps without being part of it")
		}
	}
	for call := range edit.All[*ast.CallExpr](stmt) {
		takesContext := slices.ContainsFunc(call.Args, func(x ast.Expr) bool { return edit.IsContext(s.Info.TypeOf(x)) })
		isRemote := takesContext && edit.EndsInError(s.ResultsOf(call)) && facts.EffectsOf(s.Package, call) == 0
		isVisible := isRemote || facts.Describe(s.Package, call).Responds || edit.IsCleanup(&ast.ExprStmt{X: call})
		if isVisible && !leavesAfter(s.Enclosing(call)) {
			return errors.New(s.CalleeName(call) + " would run before the writes are committed")
		}
	}
	for x := range edit.All[ast.Expr](stmt) {
		isPool := t.Pool != nil && edit.Plain(x) && s.Info.Types[x].IsValue() && s.Source(x) == s.Source(t.Pool)
		if isPool && !slices.Contains(t.uses, x) && !slices.ContainsFunc(t.routes, func(r *Route) bool { return edit.Encloses(r.site.Call, x) }) {
			return errors.New(s.Source(x) + " is passed to other code, which would not use the transaction")
		}
	}
	return nil
}

// CheckContext fails if the statement c has another context than t. The end of that one, as by the
// timeout of a single statement, would now roll back all of them.
func (t *Tx) CheckContext(c *edit.Site) error {
	if ctx := ContextOf(c.File, c.Call, c.Call.Pos()); ctx != "" && t.Context != "" && ctx != t.Context {
		return errors.New(c.CalleeName(c.Call) + " has the context " + ctx + ", and would now fail when " + t.Context + " ends")
	}
	return t.checkDetached(c)
}

// checkDetached fails if c, or a helper below it, makes a context that is meant to outlast that of t.
func (t *Tx) checkDetached(c *edit.Site) error {
	if t.Context == "" {
		return nil
	}
	for _, fn := range facts.Below(c.File, c.Call) {
		detaches := func(call *ast.CallExpr) bool {
			return Detaches(typeutil.StaticCallee(fn.Info, call)) && fn.Source(call) != t.Context
		}
		if facts.EffectsOf(fn.Package, fn.Node) != 0 && edit.Contains(fn.Node, detaches) {
			return errors.New(c.CalleeName(c.Call) + " uses a context that does not end, and would now fail when " + t.Context + " does")
		}
	}
	return nil
}

// Detaches reports whether fn, which may be nil, returns a context that never ends.
func Detaches(fn *types.Func) bool {
	return fn != nil && slices.Contains([]string{"context.Background", "context.TODO", "context.WithoutCancel"}, fn.FullName())
}

// leavesAfter reports whether the block of s ends with a return.
func leavesAfter(s *edit.Site) bool {
	list, _ := s.Block()
	return edit.FinalReturn(list) != nil && list[0] != s.Body().List[0]
}

// addStatement records a chain of calls on the pool.
func (t *Tx) addStatement(c *edit.Site, pool ast.Expr) error {
	if err := checkStatement(c, t.Driver, &edit.Func{File: c.File, Node: c.Call}); err != nil {
		return err
	}
	t.uses = append(t.uses, pool)
	readsRow := edit.Mentions(c.Call, "Scan") && facts.EffectsOf(c.Package, c.Call).Any(facts.Changes)
	return t.checkHandling(c, readsRow, false)
}

// checkStatement fails unless the call of c, whose statements are in code, does the same in a transaction
// as on a pool. The driver may be nil.
func checkStatement(c *edit.Site, driver *Driver, code ...*edit.Func) error {
	name := c.CalleeName(c.Call)
	for _, fn := range code {
		for call := range edit.All[*ast.CallExpr](fn.Node) {
			for _, statement := range facts.Describe(fn.Package, call).Statements {
				if statement.Form != facts.OrdinaryStatement {
					return errors.New(name + " is not known to be an ordinary read or write")
				}
			}
		}
	}
	switch results := c.ResultsOf(c.Call); {
	case facts.EffectsOf(c.Package, c.Call).Any(facts.Transacts):
		return errors.New("the fix cannot extend the transaction of " + name + " to the statements around it")
	case facts.EffectsOf(c.Package, c.Call).Any(facts.Publishes | facts.CallsOut):
		return errors.New(name + " does more than run a statement")
	case results.Len() > 0 && (ssax.HasMember(results.At(0).Type(), "Close") || ssax.HasMember(results.At(0).Type(), "Scan")) && !facts.IsGormResult(c):
		return errors.New("the results of " + name + " may keep the transaction's connection busy")
	case driver != nil && driver.IsGorm() && hookMayUsePool(c):
		return errors.New(name + " may run a hook or a callback whose statements would not be part of the transaction")
	case facts.IsGormResult(c) && isReused(c):
		return errors.New("the result of " + name + " may run another statement after the transaction has ended")
	}
	return nil
}

// followsWrite reports whether a write of t other than its claim may have run before c.
func (t *Tx) followsWrite(c *edit.Site) bool {
	return c.Innermost() != c.Function() || slices.ContainsFunc(t.Writes, func(h *facts.Handling) bool { return mayPrecede(c, h.Stmt) })
}

// mayPrecede reports whether earlier stands before s, and not in another branch of the same if or switch.
// It disregards loops.
func mayPrecede(s *edit.Site, earlier ast.Node) bool {
	fork := slices.IndexFunc(s.Around, func(n ast.Node) bool { return edit.Encloses(n, earlier) })
	if earlier.Pos() >= s.Around[0].Pos() || fork < 1 {
		return earlier.Pos() < s.Around[0].Pos()
	}
	if test, ok := s.Around[fork].(*ast.IfStmt); ok {
		return !edit.Encloses(test.Body, earlier)
	}
	fallsThrough := func(jump *ast.BranchStmt) bool { return jump.Tok == token.FALLTHROUGH }
	return !edit.Is[*ast.CaseClause](s.Around[fork-1]) || edit.Contains(s.Around[fork], fallsThrough)
}

// checkHandling records how the function handles the error of c, and fails unless that ends t. readsRow
// says whether c fails if it finds no row, and writesTwice whether its own failure may follow a write.
func (t *Tx) checkHandling(c *edit.Site, readsRow, writesTwice bool) error {
	name, effects := c.CalleeName(c.Call), facts.EffectsOf(c.Package, c.Call)
	if slices.ContainsFunc(t.Writes, func(h *facts.Handling) bool { return edit.Encloses(h.OnError, c.Call) }) {
		return errors.New(name + " runs after a write has failed, which aborts the transaction")
	}
	h := facts.HandlingOf(c)
	if leaves := h != nil && h.Returns(); !effects.Any(facts.WritesStore) && (leaves || facts.AfterFailure(c).IsReported()) {
		return nil
	}
	isTail := h != nil && h.Return != nil && h.Return == edit.Final(t.stmts) && !h.Distant
	if !isTail && (h == nil || h.Narrowed || !h.Returns()) {
		return errors.New("the fix cannot rule out that the code goes on after " + name + " has failed, which aborts the transaction")
	}
	// A later write may be expected to fail. Its failure must not undo what the code means to keep.
	followsWrite := t.claim != nil || writesTwice || t.followsWrite(c)
	if followsWrite && (readsRow || !facts.AfterFailure(c).IsReported()) {
		return errors.New("the code may accept a failure of " + name + ", which would roll back the earlier writes")
	}
	if followsWrite {
		if at, ok := facts.ForgivenAt(c); ok {
			return fmt.Errorf("the caller of %s may take a failure of %s as final or for a success, which would hide the rollback of the earlier writes", at, name)
		}
	}
	if isTail {
		t.tail = h.Return
	} else {
		t.Writes = append(t.Writes, h)
	}
	return nil
}

// isReused reports whether the result of c is kept in a variable, of which more than the fields are used.
func isReused(c *edit.Site) bool {
	assign, ok := c.Around[1].(*ast.AssignStmt)
	return ok && edit.Contains(c.Body(), func(id *ast.Ident) bool {
		if id.Pos() < assign.End() || c.Var(id) == nil || c.Var(id) != origin.VariableOf(c.Package, assign.Lhs[0]) {
			return false
		}
		outer := c.Enclosing(id).Around[1]
		sel, isSelected := outer.(*ast.SelectorExpr)
		isField := isSelected && c.VarOf(sel) != nil
		return !isField && !slices.Contains(edit.Targets(outer), ast.Expr(id))
	})
}

// checkControl fails if stmt can leave after a write without a failed statement, or lets other
// code run before the commit.
func (t *Tx) checkControl(stmt ast.Stmt) error {
	s := t.site
	for n := range edit.All[ast.Node](stmt) {
		switch n := n.(type) {
		case *ast.GoStmt, *ast.DeferStmt, *ast.SendStmt, *ast.SelectStmt, *ast.FuncLit, *ast.ForStmt, *ast.LabeledStmt:
			return errors.New("the statements include a goroutine, a callback, a deferred call or an open-ended loop")
		case *ast.BranchStmt:
			if n.Label != nil || n.Tok == token.BREAK && !t.breaksInside(n) {
				return errors.New("a jump would skip the commit")
			}
		case *ast.ReturnStmt:
			at := s.Enclosing(n)
			isFailure := func(h *facts.Handling) bool { return edit.Encloses(h.OnError, n) }
			mayHaveRun := func(h *facts.Handling) bool {
				return mayPrecede(at, h.Stmt) || at.Innermost() != at.Function() && edit.Encloses(stmt, h.Stmt)
			}
			keepsWrite := slices.ContainsFunc(t.Writes, mayHaveRun) || t.claim != nil && !facts.ReturnsFailure(s.File, n)
			if keepsWrite && n != t.tail && !slices.ContainsFunc(t.Writes, isFailure) {
				return fmt.Errorf("the return on line %d would roll back a write that it keeps today", s.Fset.Position(n.Pos()).Line)
			}
		}
	}
	return nil
}

// breaksInside reports whether the target of a break is among the statements of t.
func (t *Tx) breaksInside(jump *ast.BranchStmt) bool {
	return slices.ContainsFunc(t.site.Enclosing(jump).Around, func(n ast.Node) bool {
		isTarget := edit.LoopBody(n) != nil || edit.Is[*ast.SwitchStmt](n) || edit.Is[*ast.TypeSwitchStmt](n)
		return isTarget && edit.Encloses(edit.SpanOf(t.stmts), n)
	})
}

// Begin returns the statements that begin t, to be placed before its first statement. It makes the
// statements use t. Those in removed are about to be deleted.
func (t *Tx) Begin(e *edit.Edits, exit *Exit, removed ...ast.Stmt) (string, error) {
	s := t.site
	for _, pool := range t.uses {
		e.Replace(pool, t.Name)
	}
	for _, r := range t.routes {
		r.Pass(e, t.Name)
	}
	text := t.Name + " := " + t.opener + "\nif err := " + t.Name + ".Error; err != nil "
	if !t.IsGorm() {
		text = t.Name + ", err := " + t.opener + "\nif err != nil "
		if err := DeclareErr(e, s, t.stmts[0], removed); err != nil {
			return "", err
		}
	}
	return text + edit.Braced(exit.Text(e, "err", "begin transaction")) + "\ndefer " + t.Name + ".Rollback(" + t.endArgument() + ")", nil
}

// Surround begins t, with the statements first if those are not "", and commits it after its last statement.
func (t *Tx) Surround(e *edit.Edits, exit *Exit, first string, removed ...ast.Stmt) error {
	begin, err := t.Begin(e, exit, removed...)
	if err != nil {
		return err
	}
	e.InsertBefore(t.stmts[0], strings.TrimSpace(begin+"\n"+first))
	s, end := t.site, t.tail
	if list, i := s.Enclosing(edit.Final(t.stmts)).Block(); i+1 < len(list) && s.ReturnsError() && s.Source(list[i+1]) == "return nil" {
		end = list[i+1].(*ast.ReturnStmt)
	}
	if end != nil {
		return ContinueWith(e, s.File, end, "return "+t.Commit())
	}
	e.InsertAfter(edit.Final(t.stmts), t.CheckedCommit(e, exit))
	return nil
}

// ThroughHandling returns list[first:last+1], and the statement that tests or returns the error of its last write.
func ThroughHandling(f *edit.File, list []ast.Stmt, first, last int) []ast.Stmt {
	for _, write := range facts.OuterCalls(f, list[last], facts.WritesStore) {
		if h := facts.HandlingOf(write); h != nil {
			last = max(last, edit.IndexOf(list, edit.Final(h.Stmts())))
		}
	}
	return list[first : last+1]
}

// ThroughOutcome returns the first n statements of list, and those after them that only test their results.
func ThroughOutcome(s *edit.Site, list []ast.Stmt, n int) []ast.Stmt {
	for n < len(list) && testsOutcome(s, list[:n], list[n]) {
		n++
	}
	return list[:n]
}

// testsOutcome reports whether stmt has no effect on a store, and depends only on what the earlier statements declare.
func testsOutcome(s *edit.Site, earlier []ast.Stmt, stmt ast.Stmt) bool {
	header := edit.Span{From: earlier[0].Pos(), To: stmt.End()}
	if test, ok := stmt.(*ast.IfStmt); ok && test.Else == nil {
		header.To = test.Body.Pos()
	} else if !edit.Is[*ast.AssignStmt](stmt) {
		return false
	}
	for id, v := range s.VarsIn(stmt) {
		if edit.Encloses(header, id) && !v.IsField() && !edit.IsError(v.Type()) && !edit.Declares(header, v) {
			return false
		}
	}
	return !facts.EffectsOf(s.Package, stmt).Any(facts.Durable | facts.ReadsStore | facts.Transacts)
}

// Extend moves the commit below the result of [ThroughOutcome], whose returns then roll back.
func (t *Tx) Extend(stmts []ast.Stmt) { t.stmts = stmts }

// Operand returns the variable of t.
func (t *Tx) Operand() facts.Operand { return facts.Operand{Text: t.Name, Type: t.txOf(t.poolType)} }

// Handle names the pool of t.
func (t *Tx) Handle() string {
	if t.first != nil {
		return t.first.pool.String()
	}
	return t.site.Source(t.Pool)
}

// Origin returns the origin of the pool of t.
func (t *Tx) Origin() origin.Origin {
	if t.first != nil {
		return t.first.Origin()
	}
	return origin.OriginOf(t.site.Module, t.site.Package, t.Pool)
}

// CheckedCommit returns the statement that commits t, and leaves if that fails.
func (t *Tx) CheckedCommit(e *edit.Edits, exit *Exit) string {
	return "if err := " + t.Commit() + "; err != nil " + edit.Braced(exit.Text(e, "err", "commit transaction"))
}

// Commit returns the expression that commits t and yields the error.
func (t *Tx) Commit() string {
	if t.IsGorm() {
		return t.Name + ".Commit().Error"
	}
	return t.Name + ".Commit(" + t.endArgument() + ")"
}

func (t *Tx) endArgument() string {
	if t.plain == "" {
		return t.Context
	}
	return ""
}

// DeclareErr adapts the statements from first on to a new declaration of err before them. It fails
// if they could notice that declaration.
func DeclareErr(e *edit.Edits, s *edit.Site, first ast.Stmt, removed []ast.Stmt) error {
	list, i := s.Enclosing(first).Block()
	if old := s.Object("err", first.Pos()); old != nil {
		isShadowed := old.Parent() != s.Types.Scope().Innermost(first.Pos()-1) && s.UsedBehind(&ast.BlockStmt{List: list}, old, first.Pos())
		if isShadowed || !edit.IsError(old.Type()) || !s.IsOverwritten(old, first.Pos()) {
			return errors.New("the transaction needs the variable err, whose value the code still uses")
		}
	}
	for _, stmt := range list[i:] {
		assign, ok := stmt.(*ast.AssignStmt)
		if !ok || assign.Tok != token.DEFINE || slices.Contains(removed, stmt) {
			continue
		}
		declaresOther := func(x ast.Expr) bool {
			id := x.(*ast.Ident)
			return id.Name != "err" && id.Name != "_" && s.Info.Defs[id] != nil
		}
		if !slices.ContainsFunc(assign.Lhs, declaresOther) {
			e.Between(assign.TokPos, assign.TokPos+2, "=")
		}
	}
	return nil
}
