package rewrite

import (
	"errors"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file finds how a call reaches its connection pool, so that a fix can pass a transaction down the
// same way (passdown.go). These calls are accepted:
//
//	db.Exec(ctx, query)         a statement on the pool
//	s.queries.Credit(ctx, arg)  a query that sqlc has generated
//	credit(ctx, db, e)          a helper that is given the pool
//	s.store.Credit(ctx, e)      a helper that holds it, in a field or a global
//
// A helper is a declared function of the module that is called by its name, so no mock can stand in for
// it. It makes only such calls, all on one pool, and returns the error of each. Once it has written, it
// fails only if a statement fails. It does not wait, take a lock, or signal to other goroutines, and it
// does not detach its context from that of the transaction ([Tx.CheckContext]).
//
// Such a helper runs the same statements in a transaction as on the pool, and returns the same errors.
// Whether those statements may share one is the question of [facts.MayJoin].

// A Route is the way from a call to the pool of its statements.
type Route struct {
	// Rejects reports whether the call may return an error although no statement has failed, as for
	// invalid input or a missing row. It has then changed nothing.
	Rejects bool

	site *edit.Site
	pool varPath
	// operand is the receiver or argument that is the pool. It is nil if the helper holds the pool.
	operand ast.Expr
	// bound is the copy of a repository that replaces operand, or "". See [Route.Bind].
	bound string
	// helper is nil for a statement or a query.
	helper *helper
	// writes counts the statements that write. One in a loop counts twice.
	writes int
}

// A helper is the function that a route calls.
type helper struct {
	*edit.Func
	decl   *ast.FuncDecl
	obj    *types.Func
	routes []*Route
	// counts is set if it must also report whether its statement has changed a row.
	counts bool
}

// A varPath is a variable, and the fields that are selected from it.
type varPath []*types.Var

func (p varPath) last() *types.Var { return p[len(p)-1] }

func (p varPath) String() string {
	text := p[0].Name()
	for _, field := range p[1:] {
		text += "." + field.Name()
	}
	return text
}

// pathOf returns the path of x, or nil.
func pathOf(f *edit.File, x ast.Expr) varPath {
	switch x := x.(type) {
	case *ast.Ident:
		if v := f.Var(x); v != nil {
			return varPath{v}
		}
	case *ast.SelectorExpr:
		if f.Info.Selections[x] == nil { // a global of another package
			return pathOf(f, x.Sel)
		}
		if owner, field := ownerOf(f, x), f.Var(x.Sel); owner != nil && field != nil {
			return append(owner, field)
		}
	}
	return nil
}

// ownerOf returns the path of the value that declares the selected field or method, or nil.
func ownerOf(f *edit.File, sel *ast.SelectorExpr) varPath {
	p, selection := pathOf(f, sel.X), f.Info.Selections[sel]
	if p == nil || selection == nil {
		return nil
	}
	for _, embedded := range selection.Index()[:len(selection.Index())-1] {
		p = append(p, edit.FieldsOf(p.last().Type())[embedded])
	}
	return p
}

// RouteOf returns the route of the call of s, if that has one of the accepted forms.
func RouteOf(s *edit.Site) (*Route, error) { return routeOf(s, nil) }

// routeOf is like RouteOf in the last of the helpers that are being read.
func routeOf(s *edit.Site, reading []ast.Node) (*Route, error) {
	first := s.Call
	for receiverCall(first) != nil {
		first = receiverCall(first)
	}
	hasEffects := func(arg ast.Expr) bool { return facts.EffectsOf(s.Package, arg) != 0 }
	if edit.Contains(s.Call, func(call *ast.CallExpr) bool { return slices.ContainsFunc(call.Args, hasEffects) }) {
		return nil, errors.New("an argument of " + s.CalleeName(s.Call) + " runs a statement too")
	}
	method, sel := s.Method(first)
	var receiver varPath
	if method != nil {
		receiver = ownerOf(s.File, sel)
	}
	if receiver != nil && isPool(s.Package, receiver.last().Type()) {
		return statementRoute(s, receiver, sel.X)
	}
	name, fn := s.CalleeName(first), facts.StaticCallee(s.Package, first)
	switch {
	case method != nil && types.IsInterface(method.Signature().Recv().Type()):
		return nil, errors.New(name + " is called through an interface, whose implementations and mocks would all have to take the transaction")
	case fn == nil, first != s.Call, method != nil && receiver == nil:
		return nil, errors.New(name + " is neither a statement on a pool nor a function of this module")
	case slices.Contains(reading, fn.Node):
		return nil, errors.New(name + " is recursive")
	}
	h, err := readHelper(fn, append(reading, fn.Node))
	if err != nil {
		return nil, err
	}
	r, err := h.routeFrom(s, receiver)
	if err != nil {
		return nil, err
	}
	return r, facts.MayPrecedeCommit(s)
}

// isPool reports whether statements on a value of type t may commit by themselves.
func isPool(p *edit.Package, t types.Type) bool {
	class := facts.Of(p).Class(t)
	return DriverOfPool(t) != nil || isQueries(p, t) || types.IsInterface(t) && class != "" && class != catalog.Tx
}

// isQueries reports whether t is the type Queries that sqlc generates.
func isQueries(p *edit.Package, t types.Type) bool {
	obj, index, _ := types.LookupFieldOrMethod(t, true, nil, "WithTx")
	if obj == nil || len(index) > 1 {
		return false
	}
	fn := p.Module.FuncAt(p.Fset.Position(obj.Pos()))
	return fn != nil && fn.IsBySqlc()
}

func statementRoute(s *edit.Site, pool varPath, operand ast.Expr) (*Route, error) {
	code := []*edit.Func{{File: s.File, Node: s.Call}}
	if isQueries(s.Package, pool.last().Type()) {
		query := facts.StaticCallee(s.Package, s.Call)
		if query == nil || !query.IsBySqlc() {
			return nil, errors.New(s.CalleeName(s.Call) + " is not a query that sqlc has generated")
		}
		code = append(code, query)
	}
	r, effects := &Route{site: s, pool: pool, operand: operand}, facts.EffectsOf(s.Package, s.Call)
	scansRow := slices.ContainsFunc(code, func(fn *edit.Func) bool { return edit.Mentions(fn.Node, "Scan") })
	if effects.Any(facts.WritesStore) {
		r.writes = 1
	}
	r.Rejects = r.writes == 0 || scansRow && effects.Any(facts.Changes|facts.Claims) // it may find no row
	return r, checkStatement(s, DriverOfPool(pool.last().Type()), code...)
}

// readHelper returns fn as a helper, with the routes of its calls.
func readHelper(fn *edit.Func, reading []ast.Node) (*helper, error) {
	decl, ok := fn.Node.(*ast.FuncDecl)
	if !ok || decl.Body == nil || fn.ReadOnly != nil {
		return nil, errors.New("the statements are in code that cannot be edited")
	}
	h := &helper{Func: fn, decl: decl, obj: fn.Info.Defs[decl.Name].(*types.Func)}
	if sig := h.obj.Signature(); sig.TypeParams().Len()+sig.RecvTypeParams().Len() > 0 {
		return nil, h.errorf("is generic")
	}
	if facts.EffectsOf(h.Package, decl).Any(facts.Transacts) {
		return nil, h.errorf("has a transaction of its own")
	}
	if facts.EffectsOf(h.Package, decl).Any(facts.Publishes|facts.CallsOut|facts.Settles) || edit.Contains(decl.Body, h.isMoreThanStatements) {
		return nil, h.errorf("may do more than run SQL statements in sequence, so the fix does not move it into a transaction")
	}
	for _, c := range facts.OuterCalls(h.File, decl.Body, ^facts.Effects(0)) {
		r, err := routeOf(c, reading)
		switch {
		case err != nil:
			return nil, err
		case len(h.routes) > 0 && !slices.Equal(r.pool, h.routes[0].pool):
			return nil, h.errorf("uses both %s and %s", h.routes[0].pool, r.pool)
		case !facts.AfterFailure(c).ReturnsError():
			return nil, h.errorf("was not shown to return an error after %s has failed, which aborts a transaction", c.CalleeName(c.Call))
		case slices.ContainsFunc(h.routes, func(earlier *Route) bool { return followsFailure(c, earlier.site) }):
			return nil, h.errorf("runs %s after a statement has failed, which aborts a transaction", c.CalleeName(c.Call))
		}
		if c.Innermost() != c.Function() {
			r.writes *= 2
		}
		h.routes = append(h.routes, r)
	}
	if len(h.routes) == 0 {
		return nil, h.errorf("runs its statements in code that was not read")
	}
	isOtherUse := func(x ast.Expr) bool {
		isOperand := func(r *Route) bool { return r.operand == x }
		return slices.Equal(pathOf(h.File, x), h.routes[0].pool) && !slices.ContainsFunc(h.routes, isOperand)
	}
	if edit.Contains(decl.Body, isOtherUse) {
		return nil, h.errorf("uses %s for more than statements", h.routes[0].pool)
	}
	return h, nil
}

// followsFailure reports whether the call of s may run after a statement of an earlier call has failed.
func followsFailure(s, earlier *edit.Site) bool {
	return slices.ContainsFunc(facts.AfterFailure(earlier).Steps, func(step facts.Step) bool {
		return s.Call.Pos() <= step.Pos && step.Pos < s.Call.End()
	})
}

func (h *helper) errorf(format string, args ...any) error {
	return errors.New(h.obj.Name() + " " + fmt.Sprintf(format, args...))
}

// isMoreThanStatements reports whether n waits, runs code at another time, or ends the program.
func (h *helper) isMoreThanStatements(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.GoStmt, *ast.SendStmt, *ast.SelectStmt, *ast.FuncLit, *ast.ForStmt, *ast.LabeledStmt:
		return true
	case *ast.UnaryExpr:
		return n.Op == token.ARROW
	case *ast.DeferStmt: // cancel() and span.End() are fine
		return len(n.Call.Args) > 0 || facts.EffectsOf(h.Package, n) != 0
	case *ast.CallExpr:
		return facts.NeverReturns(h.Package, n) || usesMutex(h.File, n, "Lock", "RLock", "TryLock", "Unlock", "RUnlock")
	}
	return false
}

// routeFrom returns the route of a call of h. receiver is the path of its receiver, if it has one.
func (h *helper) routeFrom(s *edit.Site, receiver varPath) (*Route, error) {
	r, inner, sig := &Route{site: s, helper: h}, h.routes[0].pool, h.obj.Signature()
	param := slices.Index(slices.Collect(sig.Params().Variables()), inner[0])
	var root varPath
	switch {
	case inner[0].Kind() == types.PackageVar:
		root = inner[:1]
	case len(origin.Assignments(h.Module, inner[0])) > 0:
	case inner[0] == sig.Recv():
		root = receiver
	case 0 <= param && param < len(s.Call.Args):
		if root = pathOf(s.File, s.Call.Args[param]); len(inner) == 1 {
			r.operand = s.Call.Args[param]
		}
	}
	if root == nil {
		return nil, h.errorf("does not take its pool from a variable or a field that this function can name")
	}
	r.pool = slices.Concat(root, inner[1:])
	if r.operand == nil && isQueries(s.Package, r.pool.last().Type()) {
		return nil, h.errorf("holds its own sqlc queries, on which this function cannot call WithTx")
	}
	return r, h.checkErrors(r)
}

// checkErrors sets the writes and Rejects of a route to h. It fails if h may return an error after a
// write that it keeps today.
func (h *helper) checkErrors(r *Route) error {
	const keeps = "may return an error after it has written, which would now undo that write"
	for _, inner := range h.routes {
		if inner.Rejects && (r.writes > 0 || inner.writes > 0 && inner.site.Innermost() != h.Node) {
			return h.errorf(keeps)
		}
		r.writes, r.Rejects = r.writes+inner.writes, r.Rejects || inner.Rejects
	}
	for ret := range edit.Own[*ast.ReturnStmt](h.decl.Body) {
		err, at := edit.Final(ret.Results), h.Enclosing(ret)
		reportsFailure := func(inner *Route) bool {
			handling := facts.WideHandling(inner.site)
			if handling == nil || handling.OnSuccess != nil || handling.Widened {
				return false
			}
			return edit.Encloses(edit.Final(handling.Stmts()), ret) || slices.ContainsFunc(handling.Between, func(stmt ast.Stmt) bool { return edit.Encloses(stmt, ret) })
		}
		mayHaveWritten := func(inner *Route) bool {
			sharesLoop := at.Innermost() != h.Node && edit.Encloses(at.Innermost(), inner.site.Call)
			return inner.writes > 0 && (sharesLoop || mayPrecede(at, inner.site.Call))
		}
		switch {
		case err != nil && h.Info.Types[err].IsNil(), slices.ContainsFunc(h.routes, reportsFailure):
		case err != nil && h.isErrorOfRowCount(err): // the count comes with the result, so this is nil
		case !slices.ContainsFunc(h.routes, mayHaveWritten), r.writes == 1 && h.followsNoRow(at):
			r.Rejects = true
		default:
			return h.errorf(keeps)
		}
	}
	return nil
}

// isErrorOfRowCount reports whether x is or wraps the error of RowsAffected. An error that only states the count does not.
func (h *helper) isErrorOfRowCount(x ast.Expr) bool {
	_, hasBothResults := h.Info.TypeOf(x).(*types.Tuple)
	return (hasBothResults || edit.IsError(h.Info.TypeOf(x)) && !edit.Mentions(x, "RowsAffected")) && h.isOfRowCount(x)
}

// isOfRowCount reports whether x is a result of RowsAffected, or an error that wraps one.
func (h *helper) isOfRowCount(x ast.Expr) bool {
	return edit.Mentions(x, "RowsAffected") || h.UsesVar(x, func(v *types.Var) bool {
		var latest ast.Expr
		for _, value := range origin.Assignments(h.Module, v) {
			if edit.Declares(h.Node, v) && value.Expr != nil && value.Expr.End() <= x.Pos() {
				latest = value.Expr
			}
		}
		return edit.IsError(v.Type()) == edit.IsError(h.Info.TypeOf(x)) && latest != nil && edit.Mentions(latest, "RowsAffected")
	})
}

// followsNoRow reports whether a return is in the branch for a row count of zero.
func (h *helper) followsNoRow(ret *edit.Site) bool {
	test, ok := ret.Around[2].(*ast.IfStmt)
	if !ok || ret.Around[1] != test.Body {
		return false
	}
	cond, ok := test.Cond.(*ast.BinaryExpr)
	return ok && cond.Op == token.EQL && h.Source(cond.Y) == "0" && h.isOfRowCount(cond.X)
}

// Origin returns the origin of the pool.
func (r *Route) Origin() origin.Origin { return originOfPool(r.site.Package, r.pool) }

func originOfPool(p *edit.Package, pool varPath) origin.Origin {
	o := origin.OriginOfVar(p.Module, pool.last())
	if !isQueries(p, pool.last().Type()) {
		return o
	}
	if call, fn := o.Call(); fn != nil && fn.Name() == "New" && len(call.Args) == 1 {
		return origin.OriginOf(p.Module, o.Pkg, call.Args[0])
	}
	return origin.Origin{}
}

// isOn reports whether r is known to use the pool at another path in its function.
func (r *Route) isOn(pool varPath) bool {
	if slices.Equal(r.pool, pool) {
		return true
	}
	// The same field of two values has one origin even if their constructor opens or is given two
	// pools, so the values themselves must be the same.
	own := r.pool
	for len(own) > 1 && len(pool) > 1 && own.last() == pool.last() {
		own, pool = own[:len(own)-1], pool[:len(pool)-1]
	}
	if pool == nil {
		return false
	}
	ownOrigin, otherOrigin := originOfPool(r.site.Package, own), originOfPool(r.site.Package, pool)
	return own.last() != pool.last() && ownOrigin.Same(otherOrigin) || facts.SharesPool(r.site, ownOrigin, otherOrigin)
}

// CheckHolder fails if r and a change find their pools in the same field of what may be two values. The
// origins of those pools cannot tell them apart.
func (r *Route) CheckHolder(change *edit.Site) error {
	var pool varPath
	if tx := facts.OpenTx(change); tx != nil && tx.Begin != nil {
		pool = pathOf(change.File, PoolOf(tx.Begin.Call))
	} else if other, err := RouteOf(change); err == nil {
		pool = other.pool
	}
	if pool != nil && pool.last() == r.pool.last() && !r.isOn(pool) {
		return r.errOtherPool(change)
	}
	return nil
}

// CheckJoins fails unless r is known to use the pool on which its function has begun tx.
func (r *Route) CheckJoins(tx *facts.Tx) error {
	if pool := PoolOf(tx.Begin.Call); pool == nil || DriverOfPool(r.site.Info.TypeOf(pool)) == nil || !r.isOn(pathOf(r.site.File, pool)) {
		return r.errOtherPool(tx.Begin)
	}
	return nil
}

func (r *Route) errOtherPool(other *edit.Site) error {
	return facts.AskForPool(r.site, r.site.CalleeName(r.site.Call)+" and "+other.CalleeName(other.Call)+" are not known to use the same connection pool")
}
