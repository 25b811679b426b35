package facts

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file follows the paths that a function takes after a call has returned the error of a failed
// statement. The function forgives some errors if it tests which one it has, and then treats it more
// lightly on one path than on another. Logging all errors, or mapping each to a failure, does not.

// A severity says how seriously a path treats the error.
type severity uint8

const (
	ignores severity = iota
	logsAndGoesOn
	logsAndLeaves
	reportsFailure
)

// A course describes a path up to some statement.
type course struct {
	// selected is set after a test that holds for only some errors.
	selected bool
	// logged is set after a log statement, acted after another call, and failed after a nack or a status of 400 or more.
	logged, acted, failed bool
}

// A reaction is what one function does about an error.
type reaction struct {
	*edit.Site
	// errs holds the variables with the error, or with a value computed from it.
	errs []*types.Var
	// origin is the function below which the error arises, and depth counts the helpers entered from it.
	origin *edit.Site
	depth  int
	ends   []pathEnd
	// passesUp is set if a path returns an error, and filtered if a helper forgives some.
	passesUp, filtered bool
}

type pathEnd struct {
	selected bool
	severity severity
}

// reactionTo returns what the function of s does about the error of its call.
func reactionTo(s *edit.Site) *reaction {
	r := &reaction{Site: s, origin: s}
	at := 0
	for ; edit.Is[ast.Expr](s.Around[at+1]); at++ { // as in ignoreDuplicate(place())
		if outer, ok := s.Around[at+1].(*ast.CallExpr); ok {
			r.enterHelper(outer, func(arg ast.Expr) bool { return arg == s.Around[at] })
		}
	}
	switch stmt := s.Around[at+1].(type) {
	case *ast.ReturnStmt:
		r.passesUp = true
	case *ast.AssignStmt:
		r.track(edit.Final(stmt.Lhs))
		r.follow(runAfter(s, stmt))
	case *ast.ValueSpec:
		r.track(edit.Final(stmt.Names))
		r.follow(s.Behind())
	case *ast.IfStmt: // as in if isDuplicate(place())
		r.follow(runAfter(s, stmt))
	}
	return r
}

// runAfter returns the statements behind the call, starting with the if or switch in whose header it is.
func runAfter(s *edit.Site, stmt ast.Stmt) []ast.Stmt {
	if list, i := s.Block(); list != nil && (list[i] != stmt || edit.Is[*ast.IfStmt](stmt)) {
		return append([]ast.Stmt{list[i]}, s.Behind()...)
	}
	return s.Behind()
}

func (r *reaction) forgives() bool {
	worst := ignores
	for _, end := range r.ends {
		worst = max(worst, end.severity)
	}
	return r.filtered || slices.ContainsFunc(r.ends, func(end pathEnd) bool { return end.selected && end.severity < worst })
}

func (r *reaction) track(x ast.Expr) {
	if id, ok := x.(*ast.Ident); ok {
		if v, ok := r.Info.ObjectOf(id).(*types.Var); ok {
			r.errs = append(r.errs, v)
		}
	}
}

func (r *reaction) isError(x ast.Expr) bool {
	x = ast.Unparen(x)
	return edit.IsError(r.Info.TypeOf(x)) && (slices.Contains(r.errs, r.Var(x)) || x == ast.Expr(r.Call))
}

func (r *reaction) usesError(n ast.Node) bool {
	return edit.Contains(n, func(x ast.Expr) bool { return slices.Contains(r.errs, r.Var(x)) || x == ast.Expr(r.Call) })
}

// enterHelper notes whether call gives the error to a function of the module that forgives some.
func (r *reaction) enterHelper(call *ast.CallExpr, isErr func(ast.Expr) bool) {
	i, helper := slices.IndexFunc(call.Args, isErr), StaticCallee(r.Package, call)
	if i < 0 || helper == nil || r.depth == limit.ErrorHelperDepth.Max() {
		return
	}
	sig, at := typeutil.StaticCallee(r.Info, call).Origin().Signature(), helper.Enclosing(helper.Node)
	if sig.Results().Len() > 0 && !edit.EndsInError(sig.Results()) || at.Body() == nil || sig.Params().Len() == 0 {
		return // a predicate, whose result the caller tests
	}
	param := sig.Params().At(min(i, sig.Params().Len()-1))
	if len(call.Args) == 1 && !sig.Variadic() { // it may get all results of another call
		param = sig.Params().At(sig.Params().Len() - 1)
	}
	inner := &reaction{Site: at, errs: []*types.Var{param}, origin: r.origin, depth: r.depth + 1}
	inner.follow(at.Body().List)
	r.filtered = r.filtered || inner.forgives()
}

// follow records the ends of all paths through list, which reaches to the end of a function or iteration.
func (r *reaction) follow(list []ast.Stmt) {
	paths := []course{{}}
	for i, s := range list {
		isOtherWork := !edit.IsExit(s) && !r.Tells(s) && !slices.ContainsFunc(list[i:], func(s ast.Stmt) bool { return r.usesError(s) })
		if isOtherWork && !r.isRetried() {
			r.end(paths, course.goingOn)
			return
		}
		paths = r.step(s, paths)
	}
	r.endIteration(paths)
}

func (c course) goingOn() severity {
	switch {
	case c.failed:
		return reportsFailure
	case c.logged, c.acted:
		return logsAndGoesOn
	}
	return ignores
}

// succeeding is for a path that returns the results of a success.
func (c course) succeeding() severity {
	if c.goingOn() == logsAndGoesOn {
		return logsAndLeaves
	}
	return c.goingOn()
}

// leaving is for a path that returns nothing, so that any call on it may have reported the failure.
func (c course) leaving() severity {
	if c.acted {
		return reportsFailure
	}
	return c.succeeding()
}

func (course) failing() severity { return reportsFailure }

func (r *reaction) end(paths []course, judge func(course) severity) {
	for _, c := range paths {
		r.ends = append(r.ends, pathEnd{c.selected, judge(c)})
	}
}

func (r *reaction) endIteration(paths []course) {
	if r.isRetried() {
		r.passesUp = true
		r.end(paths, course.failing)
	} else {
		r.end(paths, course.leaving)
	}
}

// isRetried reports whether the call is in a loop that counts attempts and returns on success.
func (r *reaction) isRetried() bool {
	loop := r.Innermost()
	if _, isRange := loop.(*ast.RangeStmt); edit.LoopBody(loop) == nil || isRange && !r.countsAttempts(loop) {
		return false
	}
	return edit.Contains(loop, func(check *ast.IfStmt) bool {
		return r.usesError(check.Cond) && r.truthOf(check.Cond) == never && edit.IsExit(edit.Final(check.Body.List)) && !isContinue(edit.Final(check.Body.List))
	})
}

func (r *reaction) countsAttempts(loop ast.Node) bool {
	_, isNumber := r.Info.TypeOf(loop.(*ast.RangeStmt).X).Underlying().(*types.Basic)
	return isNumber
}

func isContinue(s ast.Stmt) bool {
	jump, ok := s.(*ast.BranchStmt)
	return ok && jump.Tok == token.CONTINUE
}

// steps returns the paths that pass through list, and records the ends of the others.
func (r *reaction) steps(list []ast.Stmt, paths []course) []course {
	for _, s := range list {
		paths = r.step(s, paths)
	}
	return paths
}

func (r *reaction) step(s ast.Stmt, paths []course) []course {
	if s == nil || len(paths) == 0 || r.Call != nil && edit.Is[*ast.AssignStmt](s) && edit.Encloses(s, r.Call) {
		return paths
	}
	switch s := s.(type) {
	case *ast.BlockStmt:
		return r.steps(s.List, paths)
	case *ast.IfStmt:
		then, otherwise := split(r.step(s.Init, paths), r.truthOf(s.Cond))
		return merge(r.step(s.Body, then), r.step(s.Else, otherwise))
	case *ast.SwitchStmt:
		return r.clauses(s.Body, r.step(s.Init, paths), func(x ast.Expr) truth {
			if s.Tag != nil {
				x = &ast.BinaryExpr{X: s.Tag, Op: token.EQL, Y: x}
			}
			return r.truthOf(x)
		})
	case *ast.TypeSwitchStmt:
		return r.clauses(s.Body, r.step(s.Init, paths), func(x ast.Expr) truth {
			return r.comparison(r.usesError(s.Assign), x)
		})
	case *ast.BranchStmt:
		if !isContinue(s) {
			return paths
		}
		r.endIteration(paths)
		return nil
	case *ast.ReturnStmt:
		r.end(r.simple(s, paths), r.judgeReturn(s))
		return nil
	case *ast.AssignStmt:
		if r.replacesError(s) {
			r.end(paths, course.goingOn)
			return nil
		}
		if slices.ContainsFunc(s.Rhs, func(x ast.Expr) bool { return r.usesError(x) }) {
			for _, x := range s.Lhs {
				r.track(x)
			}
		}
	}
	return r.simple(s, paths)
}

// replacesError reports whether s gives the error a value that has nothing to do with it, and may be nil.
func (r *reaction) replacesError(s *ast.AssignStmt) bool {
	value := edit.Final(s.Rhs)
	return r.isError(edit.Final(s.Lhs)) && !r.usesError(value) && !isNonNil(r.File, value, nil, 0)
}

func (r *reaction) clauses(body *ast.BlockStmt, paths []course, truthOf func(ast.Expr) truth) (out []course) {
	var otherwise []ast.Stmt
	for _, clause := range body.List {
		clause := clause.(*ast.CaseClause)
		if clause.List == nil {
			otherwise = clause.Body
		}
		matches := never
		for _, x := range clause.List {
			matches = matches.or(truthOf(x))
		}
		var taken []course
		taken, paths = split(paths, matches)
		out = merge(out, r.steps(clause.Body, taken))
	}
	return merge(out, r.steps(otherwise, paths))
}

// simple returns paths after a statement whose branches, if any, are not followed.
func (r *reaction) simple(s ast.Stmt, paths []course) (out []course) {
	var acts, fails, accepts bool
	for call := range edit.Own[*ast.CallExpr](s) {
		r.enterHelper(call, r.isError)
		isAck := Describe(r.Package, call).Kind == catalog.Ack
		acts = acts || !edit.Is[*ast.AssignStmt](s) && !edit.IsCleanup(s)
		accepts = accepts || isAck || StatusOf(r.File, call)/100 == 2
		fails = fails || !isAck && Describe(r.Package, call).Effects.Any(Settles) || r.aborts(call)
	}
	fails = fails || edit.Contains(s, r.isFailureStatus)
	for _, c := range paths {
		switch {
		case fails:
			c.failed = true
		case accepts:
			c.acted = false
		case r.Tells(s):
			c.logged = true
		case acts, r.usesError(s) && !edit.Is[*ast.AssignStmt](s):
			c.acted = true
		}
		out = merge(out, []course{c})
	}
	return out
}

// aborts reports whether call panics or ends the program.
func (r *reaction) aborts(call *ast.CallExpr) bool {
	name, on := r.CalleeWords(call)
	return name == "panic" || strings.HasPrefix(name, "Fatal") || on == "os" && name == "Exit"
}

func (r *reaction) isFailureStatus(x ast.Expr) bool {
	value := r.Info.Types[x].Value
	if value == nil || value.Kind() != constant.Int {
		return false
	}
	status, _ := constant.Int64Val(value)
	return 400 <= status && status < 600
}

func (r *reaction) judgeReturn(ret *ast.ReturnStmt) func(course) severity {
	results, last := r.Results(), edit.Final(ret.Results)
	switch {
	case results.Len() == 0:
		return course.leaving
	case !edit.EndsInError(results): // such as a verdict on a message; the last return is that of a success
		if final := edit.FinalReturn(r.Body().List); final != nil && r.Source(final) == r.Source(ret) {
			return course.succeeding
		}
		return course.failing
	case last == nil:
		if !slices.Contains(r.errs, results.At(results.Len()-1)) {
			return course.succeeding
		}
	case r.Info.Types[last].IsNil(), AnswersSuccess(r.File, ret):
		return course.succeeding
	case !r.usesError(last) && EffectsOf(r.Package, last).Any(ReadsStore|WritesStore): // it goes on with the existing row
		return course.goingOn
	}
	r.passesUp = true
	return course.failing
}

// A truth is the value of a condition after a statement has failed.
type truth uint8

const (
	never truth = iota
	// unrelated is that of a condition that does not depend on the error.
	unrelated
	forSomeErrors
	always
)

func (t truth) or(u truth) truth { return max(t, u) }

func (t truth) not() truth {
	switch t {
	case never:
		return always
	case always:
		return never
	}
	return t
}

// split returns the paths on which a condition holds, and those on which it does not.
func split(paths []course, t truth) (then, otherwise []course) {
	switch t {
	case never:
		return nil, paths
	case always:
		return paths, nil
	case forSomeErrors:
		paths = slices.Clone(paths)
		for i := range paths {
			paths[i].selected = true
		}
	}
	return paths, paths
}

func merge(a, b []course) (out []course) {
	for _, c := range slices.Concat(a, b) {
		if !slices.Contains(out, c) {
			out = append(out, c)
		}
	}
	return out
}

func (r *reaction) truthOf(cond ast.Expr) truth {
	switch x := ast.Unparen(cond).(type) {
	case *ast.UnaryExpr:
		if x.Op == token.NOT {
			return r.truthOf(x.X).not()
		}
	case *ast.CallExpr:
		if len(x.Args) == 2 && r.isError(x.Args[0]) && strings.HasSuffix(r.CalleeName(x), "errors.Is") {
			return r.comparison(true, x.Args[1])
		}
	case *ast.BinaryExpr:
		switch x.Op {
		case token.LOR:
			return r.truthOf(x.X).or(r.truthOf(x.Y))
		case token.LAND:
			return r.truthOf(x.X).not().or(r.truthOf(x.Y).not()).not()
		case token.NEQ:
			return r.truthOf(&ast.BinaryExpr{X: x.X, Op: token.EQL, Y: x.Y}).not()
		case token.EQL:
			if r.isError(x.X) {
				return r.comparison(true, x.Y)
			}
			for call := range edit.Own[*ast.CallExpr](x.X) { // as in ignoreDuplicate(err) == nil
				r.enterHelper(call, r.isError)
			}
			if r.Info.Types[x.Y].IsNil() && edit.IsError(r.Info.TypeOf(x.X)) {
				return unrelated
			}
		}
	}
	if r.usesError(cond) {
		return forSomeErrors
	}
	return unrelated
}

// comparison returns the truth of a comparison with a value or a type.
func (r *reaction) comparison(ofError bool, with ast.Expr) truth {
	if sel, ok := with.(*ast.SelectorExpr); ok {
		with = sel.Sel
	}
	switch v := r.Var(with); {
	case !ofError:
		return unrelated
	case r.Info.Types[with].IsNil(), v != nil && v.Kind() == types.PackageVar && !mayMeanFailedStatement(r.origin, v):
		return never
	}
	return forSomeErrors
}
