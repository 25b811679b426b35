package wire

import (
	"fmt"
	"go/ast"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
	"github.com/deliverylint/deliverylint/internal/front/callgraph"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file shows that each program builds the client of a route once. A row names only its
// route, so with a second client the relay could not tell which one was called.

// A build is one way in which programs come to evaluate a constructor.
type build struct {
	// path holds the constructor, and then the calls that lead to it.
	path     []ast.Node
	programs callgraph.BinarySet
	// beforeMain is set if it is part of a package's initialization.
	beforeMain bool
	// inCallback is set if a library calls a function on the path.
	inCallback bool
}

// A buildSearch climbs from constructors to the starts of programs. It ends at the first sign of
// a second client.
type buildSearch struct {
	*planner
	client *client
	builds []build
	// redials are the paths that have reached a method which replaces its receiver's connection.
	redials []build
	// barren holds the nodes that no program evaluates.
	barren map[ast.Node]bool
	err    error
}

// buildsOf returns the builds of some constructors, or an error if a program may have several.
func (p *planner) buildsOf(c *client, constructors []ast.Expr) ([]build, error) {
	s := &buildSearch{planner: p, client: c, barren: map[ast.Node]bool{}}
	for i, x := range constructors {
		// One of a function's alternatives, as with and without TLS, stands for all.
		isOther := func(earlier ast.Expr) bool { return !p.isAlternative(earlier, x) && !s.dialsAgain(earlier, x) }
		if i == 0 || slices.ContainsFunc(constructors[:i], isOther) {
			s.evaluate(x, build{})
		}
	}
	for i := 0; i < len(s.redials) && s.err == nil; i++ {
		s.buildHolder(s.redials[i])
	}
	return s.builds, s.err
}

func (s *buildSearch) fail(b build, format string, args ...any) {
	if s.err == nil {
		s.err = fmt.Errorf("the client at %s was not shown to be built only once (%s), which the relay needs",
			s.place(b.path[0]), fmt.Sprintf(format, args...))
	}
}

// evaluate follows the ways in which n comes to be evaluated.
func (s *buildSearch) evaluate(n ast.Node, b build) {
	if slices.Contains(b.path, n) {
		s.fail(b, "see the recursion at %s", s.place(n))
	}
	if s.err != nil || s.barren[n] || s.programs(n).IsEmpty() {
		return
	}
	before := len(s.builds) + len(s.redials)
	defer func() { s.barren[n] = len(s.builds)+len(s.redials) == before }()
	b.path = append(slices.Clip(b.path), n)
	if s.isRedial(n) {
		s.redials = append(s.redials, b)
		return
	}
	for at := range s.cursor(n).Enclosing() {
		switch outer := at.Node().(type) {
		case *ast.ForStmt, *ast.RangeStmt:
			if !s.isRetry(outer, n) && !s.dialsOneAddress(outer, n) {
				s.fail(b, "see the loop at %s", s.place(outer))
			}
		case *ast.FuncLit:
			s.followFunc(outer, b)
			return
		case *ast.FuncDecl:
			s.enter(outer, b)
			return
		}
	}
	b.beforeMain = !b.inCallback
	s.add(b) // it initializes a variable of a package
}

// enter follows the ways in which a declared function comes to run.
func (s *buildSearch) enter(decl *ast.FuncDecl, b build) {
	fn := s.funcOf(decl)
	isUnused := len(s.callers[fn]) == 0 && len(s.usesOf(fn)) == 0
	switch {
	case slices.Contains(s.mains, decl):
		s.add(b)
	case decl.Recv == nil && fn.Name() == "init":
		b.beforeMain = !b.inCallback
		s.add(b)
	case isUnused && fn.Exported() && (decl.Recv != nil || len(s.mains) == 0): // a handler, or a library's API
		s.fail(b, "the callers of %s are not known", fn.Name())
	}
	for _, call := range s.callers[fn] {
		if s.callee(call) != fn { // through an interface
			s.evaluate(call, b)
		}
	}
	s.followUses(fn, b)
}

func (s *buildSearch) add(b build) {
	b.programs = s.programs(b.path[len(b.path)-1])
	for _, other := range s.builds {
		if other.programs.Intersects(b.programs) {
			i := 0
			for i < min(len(b.path), len(other.path))-1 && b.path[i] == other.path[i] {
				i++
			}
			s.fail(b, "see %s and %s", s.place(other.path[i]), s.place(b.path[i]))
		}
	}
	s.builds = append(s.builds, b)
}

// followUses follows the function that obj is or holds.
func (s *buildSearch) followUses(obj types.Object, b build) {
	for _, id := range s.usesOf(obj) {
		s.followFunc(id, b)
	}
}

// followFunc follows the function value x to its calls.
func (s *buildSearch) followFunc(x ast.Expr, b build) {
	var holder *types.Var
	switch parent := s.parent(x).(type) {
	case *ast.ParenExpr, *ast.SelectorExpr, *ast.IndexExpr:
		s.followFunc(parent.(ast.Expr), b)
		return
	case *ast.BinaryExpr: // a comparison with nil
		return
	case *ast.CallExpr:
		if parent.Fun == x {
			s.evaluate(parent, b)
			return
		}
		if s.isGlobalOnce(parent) {
			s.add(b)
			return
		}
		holder = s.parameterFor(parent, x)
	case *ast.KeyValueExpr:
		if parent.Key == x {
			return
		}
		holder = s.variable(parent.Key)
	case *ast.AssignStmt:
		if slices.Contains(parent.Lhs, x) {
			return
		}
		holder = s.variable(parent.Lhs[slices.Index(parent.Rhs, x)])
	case *ast.ValueSpec:
		holder = s.variable(parent.Names[slices.Index(parent.Values, x)])
	}
	switch {
	case holder != nil && holder.Pkg() != nil && catalog.CallGenerators.Has(holder.Pkg().Path()): // its generated code makes the calls
	case holder != nil && s.callsOnce(x, holder):
		b.inCallback = true
		s.evaluate(s.parent(x), b)
	case holder != nil && s.declares(holder) && len(s.usesOf(holder)) > 0 && !slices.Contains(b.path, ast.Node(x)):
		b.path = append(slices.Clip(b.path), x)
		s.followUses(holder, b)
	default:
		s.fail(b, "the calls of the function at %s are not known", s.place(x))
	}
}

// callsOnce reports whether a library runs the function x once. holder is the parameter or field that receives it.
func (m *module) callsOnce(x ast.Expr, holder *types.Var) bool {
	var taker types.Object = holder
	if call, ok := m.parent(x).(*ast.CallExpr); ok && m.callee(call) != nil {
		taker = m.callee(call)
		if c := catalog.CallbackOf(ssax.MethodSymbol(m.callee(call))); c.Skips == catalog.SkipsAfterFirst || c.RunsTask() && c.Runs != catalog.ForEach {
			return true
		}
	}
	return taker.Pkg() != nil && catalog.StartupFrameworks.Has(taker.Pkg().Path()+"."+taker.Name())
}

// parameterFor returns the parameter that receives an argument of call, or nil.
func (m *module) parameterFor(call *ast.CallExpr, arg ast.Expr) *types.Var {
	sig, ok := m.typeOf(call.Fun).(*types.Signature)
	if !ok || sig.Params().Len() == 0 {
		return nil
	}
	return sig.Params().At(min(slices.Index(call.Args, arg), sig.Params().Len()-1)).Origin()
}

// isGlobalOnce reports whether call is Do of a package's sync.Once.
func (m *module) isGlobalOnce(call *ast.CallExpr) bool {
	method, ok := call.Fun.(*ast.SelectorExpr)
	return ok && edit.TypeName(m.typeOf(method.X)) == "sync.Once" && m.variable(method.X) != nil && m.variable(method.X).Kind() == types.PackageVar
}

// isAlternative reports whether a run of a function that evaluates a does not go on to evaluate b,
// which is outside any loop or literal.
func (m *module) isAlternative(a, b ast.Expr) bool {
	at := m.cursor(b)
	if m.funcOf(a) != m.funcOf(b) || enclosing[*ast.FuncLit](at) != enclosing[*ast.FuncLit](m.cursor(a)) || m.inLoop(b) {
		return false
	}
	for branch := range m.cursor(a).Enclosing((*ast.BlockStmt)(nil), (*ast.CaseClause)(nil)) {
		if branch.Contains(at) {
			break
		}
		last, _ := branch.LastChild()
		if _, returns := last.Node().(*ast.ReturnStmt); returns {
			return true
		}
	}
	return m.excludes(a, b)
}

// isRedial reports whether n is in a method without arguments that replaces the AMQP connection of its
// receiver. That client does not reconnect by itself, and the new connection is no second client.
func (s *buildSearch) isRedial(n ast.Node) bool {
	fn := s.funcOf(n)
	if s.client.template != scaffold.AMQP || fn == nil || fn.Signature().Recv() == nil {
		return false
	}
	for param := range fn.Signature().Params().Variables() {
		if !edit.IsContext(param.Type()) {
			return false
		}
	}
	for at := range s.cursor(n).Enclosing((*ast.RangeStmt)(nil), (*ast.ForStmt)(nil)) {
		if loop, ok := at.Node().(*ast.ForStmt); (!ok || loop.Init != nil) && !s.isRetry(at.Node(), n) {
			return false // it may dial several brokers
		}
	}
	for assign := range edit.All[*ast.AssignStmt](enclosing[*ast.FuncDecl](s.cursor(n))) {
		field, ok := assign.Lhs[0].(*ast.SelectorExpr)
		if ok && s.variable(field.X) == fn.Signature().Recv() && slices.ContainsFunc(s.client.paths, func(path string) bool { return edit.TypeName(s.typeOf(field)) == path+".Connection" }) {
			return true
		}
	}
	return false
}

// buildHolder counts a client for each value that has the method of a redial, unless the
// constructor of that value has made the first connection, which is counted already.
func (s *buildSearch) buildHolder(redial build) {
	method := s.funcOf(redial.path[len(redial.path)-1])
	holder, found := edit.TypeName(method.Signature().Recv().Type()), false
	for lit := range every[*ast.CompositeLit](s.module) {
		if edit.TypeName(s.typeOf(lit)) != holder {
			continue
		}
		found = true
		dials := func(b build) bool {
			return !slices.Contains(b.path, ast.Node(lit)) && slices.ContainsFunc(b.path, func(n ast.Node) bool { return s.funcOf(n) == s.funcOf(lit) })
		}
		if !isConstructorOf(s.funcOf(lit), s.typeOf(lit)) || !slices.ContainsFunc(s.builds, dials) {
			s.evaluate(lit, redial)
		}
	}
	if !found {
		s.fail(redial, "the receivers of %s are not known", method.Name())
	}
}

// isConstructorOf reports whether fn is a function whose first result may be a t or a pointer to one.
func isConstructorOf(fn *types.Func, t types.Type) bool {
	if fn == nil || fn.Signature().Recv() != nil || fn.Signature().Results().Len() == 0 {
		return false
	}
	result := fn.Signature().Results().At(0).Type()
	return types.AssignableTo(t, result) || types.AssignableTo(types.NewPointer(t), result)
}
