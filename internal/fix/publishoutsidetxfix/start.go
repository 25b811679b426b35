package publishoutsidetxfix

import (
	"errors"
	"fmt"
	"go/ast"
	"go/types"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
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
	// isSamePool reports whether pool is known to be that of the transaction.
	isSamePool bool
}

// start adds the statements that start rt, and returns what they assume. db is the pool of the
// transaction that stores the message.
func (rt *route) start(change *edit.Change, db facts.Origin) (assumptions []string, err error) {
	programs := rt.programs()
	switch {
	case rt.exists:
		return nil, nil
	case len(programs) == 0:
		change.Leaves("Run " + rt.Types.Name() + "." + rt.funcName("Run") + " in each program that uses the package. Nothing is sent until it runs.")
		return []string{"you start " + rt.funcName("Run") + ", since the module has no program that could"}, nil
	}
	var meetings []meeting
	if rt.isGlobal {
		meetings = rt.afterSetup(programs, db)
	} else {
		meetings = rt.trace(rt.Enclosing(rt.publisher), db, map[ast.Node]bool{})
	}
	if len(meetings) == 0 {
		return nil, errors.New("no place was found at the program's startup that has both the pool and the publisher, for starting a relay")
	}
	started := map[*types.Package]meeting{}
	for _, m := range meetings {
		first, isSecond := started[m.Types]
		switch {
		case isSecond && first.Source(first.publisher) != m.Source(m.publisher):
			return nil, errors.New("the publisher differs between calls, so a relay would not know which one to use")
		case isSecond:
			continue
		case !m.isSamePool:
			assumptions = append(assumptions, m.pool+" in "+filepath.Base(m.Name)+" is the database of the transaction")
		}
		started[m.Types] = m
		rt.startAt(change, m)
	}
	return assumptions, nil
}

// programs returns the main packages that contain the package of rt.
func (rt *route) programs() []*edit.Package {
	return slices.DeleteFunc(slices.Clone(rt.Module.Packages), func(p *edit.Package) bool {
		return p.Types.Name() != "main" || p.Types.Scope().Lookup("main") == nil || !links(p.Types, rt.Types, map[*types.Package]bool{})
	})
}

func links(from, to *types.Package, seen map[*types.Package]bool) bool {
	if from == to || seen[from] {
		return from == to
	}
	seen[from] = true
	return slices.ContainsFunc(from.Imports(), func(p *types.Package) bool { return links(p, to, seen) })
}

// trace returns the meetings for the publisher at s, or nil unless each way to it has one.
func (rt *route) trace(s *edit.Site, db facts.Origin, seen map[ast.Node]bool) []meeting {
	x, _ := s.Around[0].(ast.Expr)
	if x == nil || seen[x] || s.Function() == nil {
		return nil
	}
	seen[x] = true
	v := variableOf(s.Package, x)
	isParam := v != nil && v.Kind() == types.ParamVar
	if !isParam && x != rt.publisher && isStartup(s, map[ast.Node]bool{}) {
		if m, ok := rt.meetingAt(s, db); ok {
			m.publisher = x
			return []meeting{m}
		}
	}
	var sources []facts.Origin
	if isParam {
		sources = facts.Arguments(s.Module, v)
	} else if v != nil && v.IsField() {
		sources = facts.Assignments(s.Module, v)
	}
	var all []meeting
	for _, source := range sources {
		if source.Expr == nil || source.Out || source.Index > 0 {
			return nil
		}
		if source.Pkg.Info.Types[source.Expr].IsNil() {
			continue // that program does not publish
		}
		at := s.Anywhere(source.Pkg.Fset.Position(source.Expr.Pos()))
		if at == nil {
			return nil
		}
		found := rt.trace(at.Enclosing(source.Expr), db, seen)
		if found == nil {
			return nil
		}
		all = append(all, found...)
	}
	return all
}

// isStartup reports whether the code at s runs once, when the program starts. That is taken to hold
// unless it, or a static caller, is in a loop or serves a request or a message.
func isStartup(s *edit.Site, seen map[ast.Node]bool) bool {
	decl, ok := s.Around[len(s.Around)-2].(*ast.FuncDecl)
	servesRequest := slices.ContainsFunc(s.Vars(s.Around[0].Pos()), func(v *types.Var) bool { return v.Kind() == types.ParamVar && ssax.IsResponder(v.Type()) })
	switch body := s.Body(); {
	case s.Innermost() != s.Function(), servesRequest, facts.Of(s.Package).RunsInHandler(s.Fset.Position(body.Pos()), s.Fset.Position(body.End())):
		return false
	case !ok || seen[decl]:
		return true
	}
	seen[decl] = true
	calls := facts.CallsOf(s.Module, s.Info.Defs[decl.Name].(*types.Func))
	isMain := decl.Name.Name == "main" || s.Types.Name() == "main"
	return (isMain || len(calls) > 0) && !slices.ContainsFunc(calls, func(call facts.Origin) bool {
		caller := s.Module.Site(call.Pkg.Fset.Position(call.Expr.Pos()))
		return caller == nil || caller.Function() != nil && !isStartup(caller, seen)
	})
}

// meetingAt returns the meeting before the statement of s, if a pool is at hand there.
func (rt *route) meetingAt(s *edit.Site, db facts.Origin) (meeting, bool) {
	list, i := s.Block()
	if list == nil {
		return meeting{}, false
	}
	m := meeting{Site: s, stmt: list[i]}
	want, pools := rt.outbox.poolType(), map[string]facts.Origin{}
	var look func(text string, v *types.Var, depth int)
	look = func(text string, v *types.Var, depth int) {
		if types.Identical(v.Type(), want) {
			pools[text] = poolBehind(s.Module, facts.OriginOfVar(s.Module, v))
			return
		}
		for _, field := range edit.FieldsOf(v.Type()) {
			if depth > 0 && s.Module.Declares(field) && (field.Exported() || field.Pkg() == s.Types) {
				look(text+"."+field.Name(), field, depth-1)
			}
		}
	}
	// A variable is preferred to a field, which may not be set yet.
	for depth := 0; depth <= limit.FixFieldDepth.Max() && len(pools) == 0; depth++ {
		for _, v := range s.Vars(m.stmt.Pos()) {
			look(v.Name(), v, depth)
		}
	}
	// The function may also name a global pool, or get one from a method.
	for x := range edit.Own[ast.Expr](s.Body()) {
		call, isCall := x.(*ast.CallExpr)
		isGetter := isCall && len(call.Args) == 0 && edit.Is[*ast.SelectorExpr](call.Fun) && s.Sees(call.Fun, m.stmt.Pos())
		isPoolValue := s.Info.Types[x].IsValue() && types.Identical(s.Info.TypeOf(x), want)
		if len(pools) == 0 && isPoolValue && (isGetter || s.Sees(x, m.stmt.Pos())) {
			pools[s.Source(x)] = databaseOf(s.Package, x)
		}
	}
	names := slices.Sorted(maps.Keys(pools))
	if i := slices.IndexFunc(names, func(name string) bool { return pools[name].Same(db) }); i >= 0 {
		m.pool, m.isSamePool = names[i], true
	} else if len(names) == 1 && !pools[names[0]].Distinct(db) {
		m.pool = names[0]
	}
	return m, m.pool != ""
}

// afterSetup returns a meeting in each main function, after the last statement that sets a global
// variable which the publish uses, or that has the type of the pool.
func (rt *route) afterSetup(programs []*edit.Package, db facts.Origin) (meetings []meeting) {
	var pool *types.Var
	used := map[*types.Var]bool{}
	for _, fn := range append(facts.Below(rt.File, rt.Call), &edit.Func{File: rt.File, Node: rt.Body()}) {
		for _, v := range fn.VarsIn(fn.Node) {
			isGlobal := rt.Module.Declares(v) && v.Parent() == v.Pkg().Scope()
			if isGlobal && types.Identical(v.Type(), rt.outbox.poolType()) {
				pool = v
			}
			used[v] = used[v] || isGlobal && (fn.Node != rt.Body() || v == pool)
		}
	}
	for _, p := range programs {
		main := rt.Module.FuncAt(p.Fset.Position(p.Types.Scope().Lookup("main").Pos()))
		if main.ReadOnly != nil || rt.Anywhere(p.Fset.Position(main.Node.Pos())) == nil {
			return nil
		}
		list, ready := main.Node.(*ast.FuncDecl).Body.List, 0
		for i, stmt := range list {
			isCheck := i == ready && edit.Is[*ast.IfStmt](stmt) && main.MentionsError(stmt.(*ast.IfStmt).Cond)
			isDefer := edit.Is[*ast.DeferStmt](stmt)
			isCleanup := i == ready && isDefer
			if isCheck || isCleanup || !isDefer && setsAny(main, stmt, used) {
				ready = i + 1
			}
		}
		i := slices.IndexFunc(list[ready:], func(stmt ast.Stmt) bool {
			_, ok := rt.meetingAt(main.Enclosing(stmt), db)
			return ok || pool != nil
		})
		if i < 0 {
			return nil
		}
		m, ok := rt.meetingAt(main.Enclosing(list[ready+i]), db)
		if !ok {
			m.pool, m.isSamePool = strings.TrimPrefix(pool.Pkg().Name()+"."+pool.Name(), "main."), true
			m.global = pool
		}
		meetings = append(meetings, m)
	}
	return meetings
}

// setsAny reports whether stmt, or code that it runs, assigns to one of the variables.
func setsAny(in *edit.Func, stmt ast.Stmt, vars map[*types.Var]bool) bool {
	return slices.ContainsFunc(facts.Below(in.File, stmt), func(fn *edit.Func) bool {
		return edit.Contains(fn.Node, func(assign *ast.AssignStmt) bool {
			return slices.ContainsFunc(assign.Lhs, func(x ast.Expr) bool { return vars[variableOf(fn.Package, x)] })
		})
	})
}

// startAt starts the relay at a meeting. In main it also stops it, so that a command sends what it
// has stored before it exits.
func (rt *route) startAt(change *edit.Change, m meeting) {
	e, args := change.In(m.File), m.pool
	if m.global != nil {
		args = e.Qualified(m.global)
	}
	var lines []string
	switch {
	case m.publisher == nil:
	case edit.Plain(m.publisher):
		args += ", " + m.Source(m.publisher)
	default: // the relay and the service share one value
		name := m.FreeName(m.NameFor("publisher", fmt.Sprint(m.publisher.Pos())))
		lines, args = append(lines, name+" := "+m.Source(m.publisher)), args+", "+name
		e.Replace(m.publisher, name)
	}
	qualifier := strings.TrimPrefix(e.Import(rt.Types.Path())+".", ".")
	if decl, ok := m.Function().(*ast.FuncDecl); ok && decl.Name.Name == "main" && decl.Recv == nil {
		lines = append(lines, "defer "+qualifier+rt.funcName("Start")+"("+args+")()")
		rt.addStart(change)
	} else {
		lines = append(lines, "go "+qualifier+rt.funcName("Run")+"("+e.Import("context")+".Background(), "+args+")")
	}
	e.InsertAbove(m.stmt, strings.Join(lines, "\n"))
}

// addStart adds the function that runs the relay in the background.
func (rt *route) addStart(change *edit.Change) {
	e, args := change.In(rt.file), "db"
	if !rt.isGlobal {
		args += ", publisher"
	}
	params := rt.params(func(p *types.Package) string { return e.Import(p.Path()) })
	e.Insert(rt.file.Syntax.FileEnd, 1, fmt.Sprintf(startSource, rt.funcName("Start"), rt.funcName("Run"), params, args, e.Import("log")))
}

const startSource = `
// %[1]s calls %[2]s in the background. stop sends what is waiting, and ends it.
func %[1]s(%[3]s) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		if err := %[2]s(ctx, %[4]s); err != nil {
			%[5]s.Print("outbox relay: ", err)
		}
	}()
	return func() {
		cancel()
		<-done
	}
}
`
