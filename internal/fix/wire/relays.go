package wire

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
	"github.com/deliverylint/deliverylint/internal/front/callgraph"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// poolDrivers maps the types of database handles to the values of -driver.
var poolDrivers = map[string]string{
	"database/sql.DB": "sql", "github.com/jackc/pgx/v5/pgxpool.Pool": "pgx", "github.com/jmoiron/sqlx.DB": "sqlx",
	"gorm.io/gorm.DB": "gorm", "github.com/uptrace/bun.DB": "bun", pgx4Pool: "pgx",
}

const pgx4Pool = "github.com/jackc/pgx/v4/pgxpool.Pool"

func (m *module) driverOf(x ast.Expr) string {
	name := edit.TypeName(m.typeOf(x))
	if name == pgx4Pool && m.mentions([]string{"github.com/jackc/pgx/v5/pgxpool"}, "Pool", "New", "NewWithConfig") {
		return "" // the outbox is generated for the newer version
	}
	return poolDrivers[name]
}

// opensPool reports whether x calls a library function that returns a database handle.
func (m *module) opensPool(x ast.Expr) bool {
	fn := m.callee(x)
	return fn != nil && !m.declares(fn) && fn.Signature().Recv() == nil && m.driverOf(x) != ""
}

// startRelays starts a relay on the pools that calls write to, in the programs that
// contain the publishes.
func (p *planner) startRelays(calls []ir.Call, publishes []*ast.CallExpr) {
	var programs, started callgraph.BinarySet
	for _, call := range publishes {
		programs = programs.Or(p.programsThatPublish(call))
	}
	starts := p.outboxCalls("Start")
	for _, start := range starts {
		started = started.Or(p.programs(start))
	}
	if programs = programs.AndNot(started); programs.IsEmpty() && len(starts) > 0 {
		return
	}
	t := p.tracePools(calls)
	if len(t.constructors) == 0 && p.startHeld(t, programs) {
		return
	}
	sites := map[ast.Expr]bool{}
	pools := p.choosePools(t, programs)
	p.plan.DB = databaseOf(pools)
	for _, pool := range pools {
		for _, site := range p.outermost(pool, t, programs, map[*types.Func]bool{}) {
			if p.canFollow(site) && !p.isReplica(site) && !p.programs(site).Intersects(started) {
				sites[site] = true
			}
		}
	}
	if len(sites) == 0 && len(starts) == 0 {
		p.plan.NeedsLines = true
		p.note(p.position(publishes[0]), fmt.Sprintf("the relay is not started, because no pool of database/sql, pgx, sqlx, gorm or bun was found for this publish. "+
			"Add these lines where the program opens it:\n    %[1]s.Start(db)\n    defer %[1]s.Stop()", p.outbox.Package))
	}
	for _, site := range p.sorted(sites) {
		p.follow(site, "db", func(db string) string { return fmt.Sprintf("%s.Start(%s)", p.outboxName(site), db) })
		if p.inLoop(site) {
			p.note(p.position(site), "a relay is started for each pool that this loop opens. Apply the outbox migration to each of their databases.")
		}
	}
	p.stopRelays(p.sorted(sites), programs)
}

// programsThatPublish returns the programs of a client call, without those that contain it
// only because they import its package for something else, and build no client for it.
func (p *planner) programsThatPublish(call *ast.CallExpr) callgraph.BinarySet {
	method := call.Fun.(*ast.SelectorExpr)
	c, _ := p.clientOf(call)
	if wrapper, ok := method.X.(*ast.CallExpr); ok && p.callee(wrapper) != nil && p.callee(wrapper).Pkg().Path() == p.outbox.ImportPath {
		return p.programs(call).And(p.programsThatRegister(p.constant(wrapper.Args[1])))
	}
	if c == nil {
		return p.programs(call)
	}
	t := p.traceClient(c, method)
	var building callgraph.BinarySet
	for _, x := range slices.Concat(p.sorted(t.constructors), t.unknown) {
		building = building.Or(p.programs(x))
	}
	if building.IsEmpty() {
		return p.programs(call)
	}
	return p.programs(call).And(building)
}

// programsThatRegister returns the programs that give the relay a client for a route, or all if none does.
func (p *planner) programsThatRegister(route string) callgraph.BinarySet {
	var programs callgraph.BinarySet
	for _, c := range slices.Concat(clients, p.wiredOwnClients()) {
		for _, use := range p.outboxCalls(c.use) {
			if p.constant(use.Args[0]) == route {
				programs = programs.Or(p.programs(use))
			}
		}
	}
	if programs.IsEmpty() {
		return callgraph.AllBinaries
	}
	return programs
}

// stopRelays defers Stop in the owners of the pools that sites open.
func (p *planner) stopRelays(sites []ast.Expr, programs callgraph.BinarySet) {
	for _, site := range sites {
		p.hold(site)
		for _, owner := range p.owners(site, programs) {
			if !p.stoppers[owner] && owner.Body != nil && p.file(owner) != nil {
				p.stoppers[owner] = true
				if p.neverReturns(owner) {
					p.stopsAt[owner] = owner.End() // its deferred calls never run
				} else {
					p.stopsAt[owner] = p.deferStop(owner, site)
				}
			}
		}
	}
}

// tracePools follows the handles of the writes and transactions among calls.
func (p *planner) tracePools(calls []ir.Call) *trace {
	t := p.newTrace(p.opensPool, func(call *ast.CallExpr) ast.Expr {
		if fn := p.callee(call); fn != nil && fn.Signature().Recv() != nil {
			return call.Fun
		}
		return nil
	})
	for _, c := range calls {
		call := p.syntaxOf(c.Node)
		if call == nil || !c.Node.HasEffect(func(e *ir.Effect) bool {
			return ir.KindOf(e) == ir.Writes || e.Kind == catalog.Begin || e.Kind == catalog.RunInTx
		}) {
			continue
		}
		t.expr(call.Fun)
		for _, arg := range call.Args {
			if p.driverOf(arg) != "" || types.IsInterface(p.typeOf(arg)) {
				t.expr(arg)
			}
		}
	}
	return t
}

// choosePools returns the constructors of the pools that t found and settles the driver.
// If t found none, the only pool of the programs will do.
func (p *planner) choosePools(t *trace, programs callgraph.BinarySet) []ast.Expr {
	isOther := func(x ast.Expr) bool {
		return !p.opensPool(x) || !p.programs(x).Intersects(programs) || p.plan.Driver != "" && p.driverOf(x) != p.plan.Driver
	}
	pools := slices.DeleteFunc(p.sorted(t.constructors), isOther)
	if len(pools) == 0 {
		for x := range every[*ast.CallExpr](p.module) {
			if !isOther(x) {
				pools = append(pools, x)
			}
		}
		// The loader drops a main function that depends on cgo. It can use only a shared pool.
		if slices.ContainsFunc(p.mains, func(main *ast.FuncDecl) bool { return main.Body == nil }) {
			pools = slices.DeleteFunc(pools, func(x ast.Expr) bool { return p.pkg(x).Types.Name() == "main" })
		}
		if len(pools) != 1 || !p.mayOutlive(pools[0]) {
			return nil
		}
	}
	count := map[string]int{}
	for _, x := range pools {
		count[p.driverOf(x)]++
	}
	p.plan.Driver = slices.MaxFunc(scaffold.Drivers(), func(a, b string) int { return cmp.Compare(count[a], count[b]) })
	for _, x := range pools {
		if isOther(x) {
			p.note(p.position(x), fmt.Sprintf("no relay is started on this pool, because the outbox is written for -driver %s.", p.plan.Driver))
		}
	}
	return slices.DeleteFunc(pools, isOther)
}

// mayOutlive reports whether the pool x may serve more than the function that opens it,
// unlike one for migrations.
func (m *module) mayOutlive(x ast.Expr) bool {
	fn := m.funcOf(x)
	if fn == nil || fn.Signature().Results().Len() == 0 {
		return fn != nil && fn.Name() == "main"
	}
	result := fn.Signature().Results().At(0).Type()
	_, isStatus := result.Underlying().(*types.Basic)
	return !isStatus && !edit.IsError(result)
}

var dialects = map[string]*regexp.Regexp{"postgres": names(".*(postgres|pgx|pgdialect).*"), "mysql": names(".*mysql.*"), "sqlite": names(".*sqlite.*")}

// databaseOf returns the value of -db that the constructors of pools name, or "".
func databaseOf(pools []ast.Expr) (only string) {
	for db, pattern := range dialects {
		if slices.ContainsFunc(pools, func(x ast.Expr) bool { return pattern.MatchString(types.ExprString(x)) }) {
			if only != "" {
				return ""
			}
			only = db
		}
	}
	return only
}

var replicaName = names(`(?i).*(replica|read_?only).*`)

// isReplica reports whether the pool x is assigned to a variable that is named like a read
// replica. The trace reaches one if it shares a helper with the primary.
func (m *module) isReplica(x ast.Expr) bool {
	assign, ok := m.parent(x).(*ast.AssignStmt)
	return ok && replicaName.MatchString(types.ExprString(assign.Lhs[0]))
}

// outermost returns the calls that receive the pool x from the functions that merely open
// and return it. This leaves out the callers that open a replica or run migrations.
func (p *planner) outermost(x ast.Expr, t *trace, programs callgraph.BinarySet, seen map[*types.Func]bool) []ast.Expr {
	fn := p.funcOf(x)
	if fn == nil || seen[fn] || p.providers[fn] {
		return []ast.Expr{x}
	}
	seen[fn] = true
	if assign, ok := p.parent(x).(*ast.AssignStmt); ok {
		if v := p.variable(assign.Lhs[0]); v == nil || v.IsField() || v.Kind() == types.PackageVar {
			return []ast.Expr{x}
		}
	}
	var sites []ast.Expr
	for _, call := range p.callers[fn] {
		if !p.programs(call).Intersects(programs) || t.hasSeen(x) && !t.hasSeen(call) {
			continue
		}
		if p.driverOf(call) != p.driverOf(x) || !p.canFollow(call) {
			return []ast.Expr{x}
		}
		sites = append(sites, p.outermost(call, t, programs, seen)...)
	}
	if len(sites) == 0 {
		return []ast.Expr{x}
	}
	return sites
}

// owners returns the functions whose return ends the use of the pool that site opens: in
// each program the one that defers its Close, or else main.
func (p *planner) owners(site ast.Expr, programs callgraph.BinarySet) []*ast.FuncDecl {
	if decl := p.closer(site, callgraph.BinarySet{}); decl != nil {
		return []*ast.FuncDecl{decl}
	}
	var owners []*ast.FuncDecl
	for _, main := range p.mains {
		if program := p.programs(main); program.And(p.programs(site)).Intersects(programs) {
			owners = append(owners, cmp.Or(p.closer(site, program), main))
		}
	}
	return owners
}

// closer returns the function that defers closing the result of x, or nil. It follows the
// result out of constructors that have one caller in program. Of several callers, one might
// stop the relays of the others.
func (p *planner) closer(x ast.Expr, program callgraph.BinarySet) *ast.FuncDecl {
	for seen := map[ast.Expr]bool{}; !seen[x]; {
		seen[x] = true
		decl := enclosing[*ast.FuncDecl](p.cursor(x))
		if assign, ok := p.parent(x).(*ast.AssignStmt); ok && decl != nil && decl.Name.Name != "init" {
			result := p.variable(assign.Lhs[0])
			for _, stmt := range decl.Body.List {
				if closed := p.deferredClose(stmt); closed != nil && p.variable(closed) == result {
					return decl
				}
			}
		}
		callers := slices.DeleteFunc(slices.Clone(p.callers[p.funcOf(x)]), func(call *ast.CallExpr) bool { return !p.programs(call).Intersects(program) })
		if len(callers) == 1 && p.isExit(p.parent(callers[0])) {
			return decl // it computes the exit status, so nothing runs after it
		}
		if len(callers) != 1 || !p.mayOutlive(x) {
			break
		}
		x = callers[0]
	}
	return nil
}

// inLoop reports whether x is inside a for statement.
func (m *module) inLoop(x ast.Expr) bool {
	return enclosing[*ast.ForStmt](m.cursor(x)) != nil || enclosing[*ast.RangeStmt](m.cursor(x)) != nil
}

// deferredClose returns the operand that stmt closes if it is a defer statement, or nil.
func (m *module) deferredClose(stmt ast.Stmt) ast.Expr {
	if _, ok := stmt.(*ast.DeferStmt); ok {
		for method := range edit.All[*ast.SelectorExpr](stmt) {
			if isClose(method) {
				return method.X
			}
		}
	}
	return nil
}

// deferStop stops the relay when owner returns, before the pool and the clients are closed.
// It returns the position of the new statement.
func (p *planner) deferStop(owner *ast.FuncDecl, site ast.Expr) token.Pos {
	stop := fmt.Sprintf("defer %s.Stop()", p.outboxName(owner))
	for _, stmt := range slices.Backward(owner.Body.List) {
		if p.deferredClose(stmt) != nil || stmt == p.followed[site] {
			p.insertAfter(stmt, stop)
			return stmt.End()
		}
	}
	p.insert(owner, owner.Body.Lbrace+1, "\n\t"+stop+p.separator(owner, owner.Body.Lbrace+1))
	return owner.Body.Lbrace
}
