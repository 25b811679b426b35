package publishoutsidetxfix

import (
	"cmp"
	"errors"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
)

// This file starts the relay of a route where the program has both its pool and its publisher.
//
// The search follows the publisher backwards, from a field to what is assigned to it and from a
// parameter to its arguments, until it reaches a function of the program's startup that also has
// the pool. A publisher that needs no argument is started in main, once that has set up what it uses.

// A meeting is a statement before which a relay can start.
type meeting struct {
	*edit.Site
	stmt ast.Stmt
	// publisher is nil if the relay takes none.
	publisher ast.Expr
	pool      string
	// global is the pool if it is a package-level variable that the function does not mention.
	global *types.Var
	// poolVar is the variable or field that pool names, if it is not the result of a call.
	poolVar *types.Var
	// isSamePool reports whether pool is known to be that of the transaction.
	isSamePool bool
}

var errSeveralPublishers = errors.New("the publisher differs between calls, so a relay would not know which one to use")

// start adds the statements that start rt, and returns what they assume. db is the pool of the
// transaction that stores the message.
func (rt *route) start(change *edit.Change, db origin.Origin) (assumptions []string, err error) {
	programs := programsOf(rt.Site)
	switch {
	case len(programs) == 0 && !rt.isGlobal && rt.hasSeveralPublishers():
		return nil, errSeveralPublishers
	case rt.exists && (rt.isGlobal || len(programs) == 0):
		return nil, nil
	case len(programs) == 0:
		change.LeavesUnstarted(rt.Types.Name() + "." + rt.startFunc())
		return []string{"you call " + rt.startFunc() + ", since the module has no program that could; until then, the change fails with an error"}, nil
	}
	var meetings []meeting
	if rt.isGlobal {
		meetings, err = rt.afterSetup(programs, db)
	} else {
		meetings, err = rt.trace(rt.Enclosing(rt.publisher), db, map[ast.Node]bool{})
	}
	if err != nil && !rt.exists {
		return nil, fmt.Errorf("a relay needs a place to start and stop, but %w", err)
	}
	slices.SortStableFunc(meetings, func(a, b meeting) int { return cmp.Compare(a.stmt.Pos(), b.stmt.Pos()) })
	for _, p := range programs {
		own := slices.DeleteFunc(slices.Clone(meetings), func(m meeting) bool { return !m.IsPartOf(p.Types) })
		if len(own) == 0 {
			continue // it does not publish
		}
		m := own[0]
		if slices.ContainsFunc(own[1:], func(other meeting) bool { return !m.covers(other) }) {
			return nil, errSeveralPublishers
		}
		if rt.exists { // its relay is started already
			continue
		}
		if !m.isSamePool {
			if !rt.hasOnePool(p) {
				return nil, errors.New("the program opens several pools, and the one whose outbox a relay must read is not known")
			}
			assumptions = append(assumptions, m.pool+" in "+filepath.Base(m.Name)+" is the database of the transaction")
		}
		running := m.rest()
		if m.buildsPublisher() {
			running = running[1:]
		}
		if err := rt.checkState(m.File, running); err != nil {
			return nil, err
		}
		if m, err = rt.afterConnect(m); err != nil {
			return nil, err
		}
		if err := cmp.Or(rt.nameProgram(change, p), rt.startAt(change, m)); err != nil {
			return nil, err
		}
	}
	return assumptions, nil
}

// hasSeveralPublishers reports whether the module puts different values in the field or parameter that
// holds the publisher, as in two instances of a struct. It serves where there is no program to trace.
func (rt *route) hasSeveralPublishers() bool {
	values, seen := map[origin.Origin]bool{}, map[*types.Var]bool{}
	var visit func(p *edit.Package, x ast.Expr)
	visit = func(p *edit.Package, x ast.Expr) {
		v := p.VarOf(x)
		switch sources := sourcesOf(rt.Module, v); {
		case len(sources) == 0:
			values[origin.OriginOf(rt.Module, p, x)] = true
		case !seen[v]:
			seen[v] = true
			for _, source := range sources {
				if source.Expr != nil && !source.Pkg.Info.Types[source.Expr].IsNil() {
					visit(source.Pkg, source.Expr)
				}
			}
		}
	}
	visit(rt.Package, rt.publisher)
	return len(values) > 1
}

// sourcesOf returns the arguments for a parameter, or the values assigned to a field. v may be nil.
func sourcesOf(m *edit.Module, v *types.Var) []origin.Origin {
	switch {
	case v == nil:
		return nil
	case v.Kind() == types.ParamVar:
		return origin.Arguments(m, v)
	case v.IsField():
		return origin.Assignments(m, v)
	}
	return nil
}

// hasOnePool reports whether a program opens at most one pool, and does so once.
func (rt *route) hasOnePool(program *edit.Package) bool {
	opens := slices.DeleteFunc(facts.Opens(rt.Module, rt.outbox.poolType()), func(o origin.Origin) bool { return !o.Pkg.IsPartOf(program.Types) })
	if len(opens) != 1 {
		return len(opens) == 0
	}
	// A loop around the call itself waits for the database.
	fn := rt.Module.FuncAt(rt.Fset.Position(opens[0].Expr.Pos()))
	return fn == nil || isStartup(fn.Enclosing(fn.Enclosing(fn.Node).Body()), map[ast.Node]bool{})
}

// covers reports whether a relay that starts at m runs at the later meeting, and has its publisher.
func (m meeting) covers(later meeting) bool {
	return edit.Encloses(edit.SpanOf(m.rest()), later.stmt) && later.Sees(later.publisher, m.stmt.Pos()) &&
		m.Source(m.publisher) == later.Source(later.publisher)
}

// rest returns the statements of m's block from m on.
func (m meeting) rest() []ast.Stmt {
	list, i := m.Enclosing(m.stmt).Block()
	return list[i:]
}

// buildsPublisher reports whether the statement of m makes the publisher, as in New(db, NewBus()).
func (m meeting) buildsPublisher() bool { return m.publisher != nil && !edit.Plain(m.publisher) }

// mainOf returns the main function of a program, or nil if it is empty or cannot be edited.
func (rt *route) mainOf(p *edit.Package) *edit.Func {
	main := rt.Module.FuncAt(p.Fset.Position(p.Types.Scope().Lookup("main").Pos()))
	if main.ReadOnly != nil || rt.Anywhere(p.Fset.Position(main.Node.Pos())) == nil || len(main.Node.(*ast.FuncDecl).Body.List) == 0 {
		return nil
	}
	return main
}

// nameProgram gives the messages of the program p their own type, if others contain the route too.
func (rt *route) nameProgram(change *edit.Change, p *edit.Package) error {
	if rt.programVar == "" {
		return nil
	}
	main := rt.mainOf(p)
	if main == nil {
		return errors.New("several programs share the publisher, and " + p.Types.Path() + " cannot be edited to tell its messages apart")
	}
	name := p.Types.Path()
	if n := shared(name, rt.Types.Path()); n <= strings.Count(name, "/") {
		name = strings.SplitN(name, "/", n+1)[n] // the route has the rest, and the type is limited to 255 characters
	}
	e := change.In(main.File)
	e.Insert(main.Node.(*ast.FuncDecl).Body.Lbrace+1, 1, fmt.Sprintf("\n\t%s.%s = %q", e.Import(rt.Types.Path()), rt.programVar, name))
	return nil
}

// programsOf returns the main packages that contain the package of s.
func programsOf(s *edit.Site) []*edit.Package {
	return slices.DeleteFunc(slices.Clone(s.Module.Packages), func(p *edit.Package) bool {
		return p.Types.Name() != "main" || p.Types.Scope().Lookup("main") == nil || !s.IsPartOf(p.Types)
	})
}

// trace returns the meetings for the publisher at s. It fails unless each way to it has one.
func (rt *route) trace(s *edit.Site, db origin.Origin, seen map[ast.Node]bool) ([]meeting, error) {
	x, _ := s.Around[0].(ast.Expr)
	if x == nil || seen[x] || s.Function() == nil {
		return nil, errUntraced
	}
	seen[x] = true
	v := s.VarOf(x)
	var obstacle error
	if rt.mayMeetAt(s, v) {
		var m meeting
		if m, obstacle = rt.meetingAround(s, x, db); obstacle == nil {
			return []meeting{m}, nil
		}
	}
	var all []meeting
	for _, source := range sourcesOf(s.Module, v) {
		if source.Expr == nil || source.Out || source.Index > 0 {
			return nil, cmp.Or(obstacle, errUntraced)
		}
		if source.Pkg.Info.Types[source.Expr].IsNil() {
			continue // that program does not publish
		}
		at := s.Anywhere(source.Pkg.Fset.Position(source.Expr.Pos()))
		if at == nil {
			return nil, cmp.Or(obstacle, errUntraced)
		}
		found, err := rt.trace(at.Enclosing(source.Expr), db, seen)
		if err != nil {
			return nil, cmp.Or(obstacle, err)
		}
		all = append(all, found...)
	}
	switch {
	case len(all) > 0:
		return all, nil
	case v != nil && v.Kind() == types.ParamVar: // a container or a framework calls the function
		return nil, errors.New("no call in the module passes the publisher to " + functionName(s))
	}
	return nil, cmp.Or(obstacle, errUntraced)
}

var errUntraced = errors.New("the fix cannot follow the publisher back to the start of the program")

// mayMeetAt reports whether a relay may start in the function in which s names the publisher. v is its variable, or nil.
func (rt *route) mayMeetAt(s *edit.Site, v *types.Var) bool {
	switch {
	case v != nil && v.Kind() == types.ParamVar: // the callers decide which publisher it is
		return false
	case s.Around[0] == rt.publisher: // the publish is no part of the startup, but a closure may have captured the variable there
		if v == nil || v.Kind() != types.LocalVar || edit.Declares(s.Function(), v) {
			return false
		}
		_, isCopied := v.Type().Underlying().(*types.Struct) // nothing would connect the relay's copy again
		return !isCopied
	}
	return true
}

// meetingAround returns the meeting for the publisher x at s. If that is a variable, the relay starts
// outside the branches, loops and closures that use it. An error gives the obstacle at the outermost statement.
func (rt *route) meetingAround(s *edit.Site, x ast.Expr, db origin.Origin) (meeting, error) {
	list, i := s.Block()
	var obstacle error
	for up, n := range slices.Backward(s.Around[:len(s.Around)-1]) {
		stmt, _ := n.(ast.Stmt)
		switch {
		case list == nil, !slices.Contains(edit.Statements(s.Around[up+1]), stmt):
		case stmt != list[i] && !s.Sees(x, stmt.Pos()):
		default:
			m, err := rt.meetingBefore(&edit.Site{File: s.File, Around: s.Around[up:]}, x, db)
			if err == nil {
				return m, nil
			}
			obstacle = cmp.Or(obstacle, err)
		}
	}
	return meeting{}, cmp.Or(obstacle, errUntraced)
}

// meetingBefore returns the meeting for the publisher x before the statement s.
func (rt *route) meetingBefore(s *edit.Site, x ast.Expr, db origin.Origin) (meeting, error) {
	name := functionName(s)
	if !isStartup(s, map[ast.Node]bool{}) {
		return meeting{}, errors.New("the fix cannot tell that " + name + " uses the publisher only once, when the program starts")
	}
	m, hasPool := rt.meetingAt(s, db)
	switch {
	case !hasPool:
		return m, errors.New(name + " has no single, settled pool where it uses the publisher")
	case !m.outlastsService():
		return m, errors.New(name + " may return while the service runs: it is not main, and does not defer " + m.pool + ".Close")
	case edit.Plain(x) && isAssignedAfter(s, s.VarOf(x), s.Around[0].Pos()): // the relay would keep the old value
		return m, errors.New(s.Source(x) + " may get another value after " + name + " has started the relay")
	}
	m.publisher = x
	return m, nil
}

// functionName returns the name of the declared function around s.
func functionName(s *edit.Site) string {
	if decl, ok := s.TopLevel().(*ast.FuncDecl); ok {
		return decl.Name.Name
	}
	return "the function at " + edit.Place(s.Fset.Position(s.Function().Pos()))
}

// isAssignedAfter reports whether v may get another value once the function of s has passed pos.
func isAssignedAfter(s *edit.Site, v *types.Var, pos token.Pos) bool {
	if v == nil {
		return false
	}
	values := origin.Assignments(s.Module, v)
	return slices.ContainsFunc(values, func(o origin.Origin) bool {
		if o.Expr == nil {
			return false
		}
		if !edit.Encloses(s.Body(), o.Expr) || s.Enclosing(o.Expr).Function() != s.Function() {
			return len(values) > 1 // other code may run at any time
		}
		return o.Expr.Pos() > pos
	})
}

// outlastsService reports whether the function of m returns only when the service is no longer used.
func (m meeting) outlastsService() bool {
	if decl, ok := m.Function().(*ast.FuncDecl); ok && m.Info.Defs[decl.Name] == m.Types.Scope().Lookup("main") {
		return true
	}
	pool, _, _ := strings.Cut(m.pool, ".")
	return slices.ContainsFunc(slices.Collect(edit.Own[*ast.DeferStmt](m.Body())), func(d *ast.DeferStmt) bool {
		return edit.Mentions(d, pool) && edit.Mentions(d, "Close")
	})
}

// isStartup reports whether the code at s runs once, when the program starts. That is taken to hold
// unless it, or a static caller, is in a loop or serves a request or a message.
func isStartup(s *edit.Site, seen map[ast.Node]bool) bool {
	decl, ok := s.TopLevel().(*ast.FuncDecl)
	servesRequest := slices.ContainsFunc(s.Vars(s.Around[0].Pos()), func(v *types.Var) bool { return v.Kind() == types.ParamVar && ssax.IsResponder(v.Type()) })
	switch body := s.Body(); {
	case s.Innermost() != s.Function(), servesRequest, facts.Of(s.Package).RunsInHandler(s.Fset.Position(body.Pos()), s.Fset.Position(body.End())):
		return false
	case !ok || seen[decl]:
		return true
	}
	seen[decl] = true
	calls := origin.CallsOf(s.Module, s.Info.Defs[decl.Name].(*types.Func))
	callers := map[*edit.Package]bool{}
	for _, call := range calls {
		if callers[call.Pkg] {
			return false // each call may build another publisher
		}
		callers[call.Pkg] = true
	}
	isMain := decl.Name.Name == "main" || s.Types.Name() == "main"
	return (isMain || len(calls) > 0) && !slices.ContainsFunc(calls, func(call origin.Origin) bool {
		caller := s.Module.Site(call.Pkg.Fset.Position(call.Expr.Pos()))
		return caller == nil || caller.Function() != nil && !isStartup(caller, seen)
	})
}

// meetingAt returns the meeting before the statement of s, if a pool is at hand there.
func (rt *route) meetingAt(s *edit.Site, db origin.Origin) (meeting, bool) {
	list, i := s.Block()
	if list == nil {
		return meeting{}, false
	}
	m := meeting{Site: s, stmt: list[i]}
	want, pools, vars := rt.outbox.poolType(), map[string]origin.Origin{}, map[string]*types.Var{}
	isPool := func(v *types.Var) bool { return s.Module.Declares(v) && types.Identical(v.Type(), want) }
	for text, v := range facts.Nearest(s.Package, s.Vars(m.stmt.Pos()), isPool) {
		pools[text], vars[text] = poolBehind(s.Module, origin.OriginOfVar(s.Module, v)), v
	}
	// The function may also name a global pool, or get one from a method.
	for x := range edit.Own[ast.Expr](s.Body()) {
		call, isCall := x.(*ast.CallExpr)
		isGetter := isCall && len(call.Args) == 0 && edit.Is[*ast.SelectorExpr](call.Fun) && s.Sees(call.Fun, m.stmt.Pos())
		isPoolValue := s.Info.Types[x].IsValue() && types.Identical(s.Info.TypeOf(x), want)
		if len(pools) == 0 && isPoolValue && (isGetter || s.Sees(x, m.stmt.Pos())) {
			pools[s.Source(x)], vars[s.Source(x)] = databaseOf(s.Package, x), s.VarOf(x)
		}
	}
	names := slices.Sorted(maps.Keys(pools))
	if i := slices.IndexFunc(names, func(name string) bool { return pools[name].Same(db) }); i >= 0 {
		m.pool, m.isSamePool = names[i], true
	} else if len(names) == 1 && !pools[names[0]].Distinct(db) {
		m.pool = names[0]
	}
	m.poolVar = vars[m.pool]
	pool, _ := s.Object(m.pool, m.stmt.Pos()).(*types.Var)
	return m, m.pool != "" && !isAssignedAfter(s, pool, m.stmt.Pos())
}

// followsSetup reports whether stmt belongs to the statement before it, as a check of its error or a deferred cleanup does.
func (rt *route) followsSetup(f *edit.File, stmt ast.Stmt) bool {
	check, isIf := stmt.(*ast.IfStmt)
	switch {
	case !isIf:
		return edit.Is[*ast.DeferStmt](stmt)
	case !f.MentionsError(check.Cond), facts.Serves(f, check):
		return false
	}
	// It may run db.Ping(), but not consumer.Run(ctx). Only the handling of a failure may do anything.
	parts := []ast.Node{check.Init, check.Cond, check.Else}
	if cond, ok := check.Cond.(*ast.BinaryExpr); ok && cond.Op == token.EQL {
		parts = append(parts, check.Body)
	}
	return !slices.ContainsFunc(parts, func(n ast.Node) bool { return n != nil && !facts.IsOnlySetup(f, n, rt.outbox.poolType()) })
}

// precedesPool reports whether the pool of m is a field that is set only later, as by app.db = db.
func (m meeting) precedesPool() bool {
	return m.poolVar != nil && m.poolVar.IsField() && slices.ContainsFunc(m.rest(), func(stmt ast.Stmt) bool {
		return !edit.Is[*ast.DeferStmt](stmt) && facts.SetsAny(m.File, stmt, map[*types.Var]bool{m.poolVar: true})
	})
}

// afterSetup returns a meeting in each main function, after the last statement that sets the publisher,
// a global variable which the publish uses, or one that has the type of the pool.
func (rt *route) afterSetup(programs []*edit.Package, db origin.Origin) (meetings []meeting, err error) {
	used, pool := rt.globalsUsed()
	for _, p := range programs {
		main := rt.mainOf(p)
		if main == nil {
			return nil, errors.New("the main function of " + p.Types.Path() + " is empty or cannot be edited")
		}
		rest := rt.stmtsAfterSetup(main, used)
		if len(rest) == 0 {
			return nil, errors.New("main may still change what the publisher or the pool uses during its work or its shutdown")
		}
		m, ok := rt.firstMeeting(main, rest, db, pool)
		if !ok {
			return nil, errors.New("main has no single, settled pool once it has set up the publisher")
		}
		meetings = append(meetings, m)
	}
	return meetings, nil
}

// globalsUsed returns what main must set before the relay starts. One of them is the pool, if the
// function that publishes names a global one.
func (rt *route) globalsUsed() (used map[*types.Var]bool, pool *types.Var) {
	used = map[*types.Var]bool{}
	for _, v := range facts.GlobalsOf(rt.File, rt.Call) {
		used[v] = true
	}
	if rt.publisher != nil {
		for _, v := range rt.VarsIn(rt.publisher) { // app.bus = bus sets a field, and not the global
			used[v] = true
		}
	}
	for _, v := range rt.VarsIn(rt.Body()) {
		if v.Kind() == types.PackageVar && types.Identical(v.Type(), rt.outbox.poolType()) {
			pool, used[v] = v, true
		}
	}
	return used, pool
}

// stmtsAfterSetup returns the statements of main that follow the last one to set a variable in used.
// It returns none if a relay that starts there may come too late.
func (rt *route) stmtsAfterSetup(main *edit.Func, used map[*types.Var]bool) []ast.Stmt {
	list, ready := main.Node.(*ast.FuncDecl).Body.List, 0
	serving := facts.FirstServing(main.File, list...)
	mayServe := func(stmt ast.Stmt) bool { return !facts.IsOnlySetup(main.File, stmt, rt.outbox.poolType()) }
	for i, stmt := range list {
		sets := facts.StmtSetsAny(main.File, stmt, used)
		if sets && facts.EffectsOf(main.Package, stmt).Any(facts.Publishes) {
			return nil // it sets up and also does the work, so the relay would start only after that
		}
		isFirst := sets && setsFirst(main, list[:i+1], used)
		cleansUp := edit.Is[*ast.DeferStmt](stmt)
		reconnects := !isFirst && edit.Is[*ast.GoStmt](stmt)
		if !sets || cleansUp || reconnects {
			if i == ready && rt.followsSetup(main.File, stmt) {
				ready = i + 1
			}
			continue
		}
		mayFollowWork := slices.ContainsFunc(list[ready:i], mayServe)
		switch {
		case i >= serving:
			return nil // it connects only while the program serves, or during the shutdown
		case mayFollowWork && !isFirst:
			return nil // it may connect again during the shutdown
		case (mayFollowWork || !isFirst) && facts.ClearsAny(main.File, stmt, used):
			return nil // it may be the shutdown, as in app.bus = nil, after which the relay would start
		}
		ready = i + 1 // setup, as in app.bus = bus
	}
	return list[ready:]
}

// setsFirst reports whether the last of the statements sets one of the variables that nothing has set before.
// A flag does not count, since one such as closed is first set by the shutdown.
func setsFirst(main *edit.Func, list []ast.Stmt, vars map[*types.Var]bool) bool {
	for v := range vars {
		sets := func(stmt ast.Stmt) bool {
			return !edit.Is[*ast.DeferStmt](stmt) && facts.StmtSetsAny(main.File, stmt, map[*types.Var]bool{v: true})
		}
		if !ssax.IsBool(v.Type()) && slices.IndexFunc(list, sets) == len(list)-1 && !facts.IsSetBeforeMain(main.Module, v) {
			return true
		}
	}
	return false
}

// firstMeeting returns the meeting before the first of the statements of main that has a pool.
// global, which may be nil, serves if main has none at hand.
func (rt *route) firstMeeting(main *edit.Func, list []ast.Stmt, db origin.Origin, global *types.Var) (meeting, bool) {
	i := slices.IndexFunc(list, func(stmt ast.Stmt) bool {
		if m, isAtHand := rt.meetingAt(main.Enclosing(stmt), db); isAtHand {
			return !m.precedesPool() // the relay would be given nil
		}
		return global != nil
	})
	if i < 0 {
		return meeting{}, false
	}
	for i+1 < len(list) && rt.followsSetup(main.File, list[i]) { // of the pool
		i++
	}
	m, isAtHand := rt.meetingAt(main.Enclosing(list[i]), db)
	if !isAtHand {
		m.pool, m.isSamePool = strings.TrimPrefix(global.Pkg().Name()+"."+global.Name(), "main."), true
		m.global, m.poolVar = global, global
	}
	return m, true
}
