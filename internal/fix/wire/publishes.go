package wire

import (
	"cmp"
	"errors"
	"fmt"
	"go/ast"
	"go/types"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// A route is a set of client calls and the constructors of their receivers.
type route struct {
	client *client
	// path is the import path of the client.
	path         string
	calls        []*ast.CallExpr
	constructors map[ast.Expr]bool
	// otherOrigins holds the origins of a client that is not known to come from constructors.
	otherOrigins []ast.Expr
	// mains are the programs that build the client.
	mains []*ast.FuncDecl
	// manual, if not nil, is the reason why the user must register the client.
	manual error
}

// isPublish reports whether c calls a broker client. An interface call reaches a promoted method,
// such as XAdd of go-redis, through a wrapper that has no source.
func (p *planner) isPublish(c ir.Call) bool {
	if c.Func.Synthetic && c.Node.Pos.Line == 0 {
		return false
	}
	for _, symbol := range p.prog.Calls.PossibleCallees(c.Func, c.Node) {
		if f := p.prog.IR.Funcs[symbol]; f != nil && f.Synthetic {
			if slices.ContainsFunc(callsOf(f), func(inner ir.Call) bool { return inner.Node.Pos.Line == 0 && p.hasPublishEffect(inner) }) {
				return true
			}
		}
	}
	return p.hasPublishEffect(c)
}

func (p *planner) hasPublishEffect(c ir.Call) bool {
	if entry := p.prog.Calls.Resolve(c.Node).Entry; entry != nil && entry.Kind == catalog.Publish {
		return true
	}
	return c.Node.HasEffect(func(e *ir.Effect) bool { return ir.KindOf(e) == ir.Publishes })
}

// wirePublishes wraps the client calls in p.below and registers their clients. It returns
// the calls that are wrapped afterwards.
func (p *planner) wirePublishes() (wrapped []*ast.CallExpr) {
	publishing := p.publishingCalls()
	var routes, overNATS []*route
	examined := map[*ast.CallExpr]bool{} // a call has a node in each instance of a generic function
	for _, c := range p.below {
		call := p.syntaxOf(c.Node)
		switch {
		case call != nil && examined[call]:
			continue
		case !p.isPublish(c) && c.Node.Intercept == nil: // neither a publish nor one that is wrapped already
			continue
		case p.hasTxVariant(call):
			continue
		}
		examined[call] = true
		if c.Node.Intercept != nil && call != nil {
			wrapped = append(wrapped, call)
			continue
		}
		list, err := p.newRoutes(c, call)
		if err != nil {
			p.refuse(c.Node.Pos.Start(), c.Node.Text, err, p.entrances(c)...)
		}
		for _, r := range list {
			// A publisher with several client calls is found from each.
			if !slices.ContainsFunc(routes, func(other *route) bool { return slices.Contains(other.calls, r.calls[0]) }) {
				routes = merge(routes, r)
			}
		}
	}
	taken, registrations := map[string]bool{}, map[ast.Expr][]statement{}
	for _, r := range routes {
		if err := p.checkRoute(r, publishing); err != nil {
			for _, call := range r.calls {
				p.refuse(p.position(call), p.callee(call).Name(), err, call)
			}
			continue
		}
		name := p.routeName(r, taken)
		for _, call := range r.calls {
			p.wrap(r.client, name, call)
		}
		p.register(r, name, registrations)
		if strings.HasSuffix(name, perProgram) {
			p.namePrograms(r.mains)
		}
		if r.client.isNATS() {
			overNATS = append(overNATS, r)
		}
		if r.client.caveat != "" {
			p.note(p.position(r.calls[0]), "the outbox assumes that "+r.client.caveat+".")
		}
		wrapped = append(wrapped, r.calls...)
	}
	for _, r := range overNATS {
		p.keepReconnecting(r, registrations)
	}
	p.addRegistrations(registrations)
	return wrapped
}

// publishingCalls returns the calls that run as part of a publish.
func (p *planner) publishingCalls() map[*ast.CallExpr]bool {
	calls := map[*ast.CallExpr]bool{}
	for _, c := range p.below {
		calls[p.syntaxOf(c.Node)] = true
	}
	return calls
}

// entrances returns the call of publish or, if that is in another module, the calls that lead there.
func (p *planner) entrances(publish ir.Call) (calls []*ast.CallExpr) {
	if call := p.syntaxOf(publish.Node); call != nil {
		return []*ast.CallExpr{call}
	}
	for _, c := range p.below {
		call := p.syntaxOf(c.Node)
		if call != nil && len(p.callees(call)) == 0 && p.reaches([]ir.Call{c}, func(inner ir.Call) bool { return inner.Node == publish.Node }) {
			calls = append(calls, call)
		}
	}
	return calls
}

// hasTxVariant reports whether call enqueues a job in the database through a client that can
// do so in a transaction, as River's InsertTx does. Such a call needs no outbox.
func (m *module) hasTxVariant(call *ast.CallExpr) bool {
	if call == nil {
		return false
	}
	fn := m.callee(call)
	return fn != nil && fn.Signature().Recv() != nil && ssax.HasMember(fn.Signature().Recv().Type(), fn.Name()+"Tx")
}

// newRoutes returns the route of one client call or, for a client without a template, those
// of the calls of the publisher around it.
func (p *planner) newRoutes(publish ir.Call, call *ast.CallExpr) ([]*route, error) {
	n := publish.Node
	if n.Entry != nil && n.Entry.Transient {
		return nil, errors.New("the broker does not keep the message; publish to a stream instead")
	}
	if call == nil || p.file(call) == nil {
		return p.ownRoutes(n, p.search().callers)
	}
	c, path := p.clientOf(call)
	switch {
	case c == nil && p.ownClient(call) == nil: // the body of a client's method is not examined
		return p.ownRoutes(n, p.search().callers)
	case c == nil:
		return p.ownRoutes(n, p.search().calls)
	}
	if !p.outbox.Client(c.template, path).AtLeast(c.oldest) {
		return nil, fmt.Errorf("it needs %s %s or later", path, c.oldest)
	}
	err := joinReasons(p.checkSettings(c, n), p.checkCall(c, call), p.checkReplay(c, call))
	if err == nil {
		r := p.newRoute(c, path, call)
		if wrapper := p.wrapperOf(publish); wrapper != nil && r.manual != nil {
			return nil, fmt.Errorf("it may run %s (%s), which the relay would bypass", wrapper.Name, edit.Place(wrapper.Pos.Start()))
		}
		return []*route{r}, nil
	}
	// A publisher that itself waits for confirms can be called by the relay as it is.
	if c.template == scaffold.AMQP && p.awaitsBroker(c, call, call) {
		if routes, ownErr := p.ownRoutes(n, p.search().callers); ownErr == nil {
			return routes, nil
		}
	}
	return nil, err
}

// wrapperOf returns a method of the program that c may run in place of the client's, such as
// one that adds default options, or nil.
func (p *planner) wrapperOf(c ir.Call) *ir.Func {
	for _, symbol := range p.prog.Calls.PossibleCallees(c.Func, c.Node) {
		if f := p.prog.IR.Funcs[symbol]; f != nil && !f.Synthetic {
			return f
		}
	}
	return nil
}

// ownRoutes returns the routes of the calls that find returns for the client call n.
func (p *planner) ownRoutes(n *ir.Node, find func(*ast.CallExpr, map[*ast.CallExpr]bool) ([]*ast.CallExpr, error)) ([]*route, error) {
	call := p.search().syntaxOf(n)
	if call == nil {
		return nil, errors.New("the client call is in a package that was not read")
	}
	calls, err := find(call, map[*ast.CallExpr]bool{})
	if err != nil {
		return nil, err
	}
	var routes []*route
	for _, own := range calls {
		c := p.search().ownClient(own)
		if err := cmp.Or(p.checkSettings(c, n), p.checkAwaited(n)); err != nil {
			return nil, err
		}
		routes = append(routes, p.newRoute(c, "", own))
	}
	return routes, nil
}

// joinReasons returns an error that lists those that are not nil on one line, or nil.
func joinReasons(list ...error) error {
	if err := errors.Join(list...); err != nil {
		return errors.New(strings.ReplaceAll(err.Error(), "\n", ", and "))
	}
	return nil
}

// newRoute returns the route of one call of c.
func (p *planner) newRoute(c *client, path string, call *ast.CallExpr) *route {
	r := &route{client: c, path: path, calls: []*ast.CallExpr{call}}
	t := p.traceClient(c, call.Fun.(*ast.SelectorExpr))
	maps.DeleteFunc(t.constructors, func(x ast.Expr, _ bool) bool { return p.programs(x).IsEmpty() })
	if i := slices.IndexFunc(t.unknown, func(x ast.Expr) bool { return !p.programs(x).IsEmpty() }); i >= 0 {
		r.manual = fmt.Errorf("the client comes from %s, which is not a known constructor", p.place(t.unknown[i]))
		r.otherOrigins = append(p.sorted(t.constructors), t.unknown...)
	} else if r.constructors = t.constructors; len(r.constructors) == 0 {
		r.manual = errors.New("no program of the module is seen to build the client")
	}
	return r
}

// merge adds r to routes, combined with those that share a constructor with it.
func merge(routes []*route, r *route) []*route {
	return append(slices.DeleteFunc(routes, func(other *route) bool {
		for x := range other.constructors {
			if r.constructors[x] && other.client.use == r.client.use {
				maps.Copy(r.constructors, other.constructors)
				r.calls = append(other.calls, r.calls...)
				return true
			}
		}
		return false
	}), r)
}

// checkRoute returns an error if r must not be wired, and may set r.manual.
func (p *planner) checkRoute(r *route, publishing map[*ast.CallExpr]bool) error {
	constructors := p.sorted(r.constructors)
	if err := joinReasons(p.checkNotLambda(r.calls), p.checkOneClient(r)); err != nil {
		return err
	}
	for _, call := range r.calls {
		for _, c := range p.nodesOf(call) {
			if err := p.producers.CheckAlwaysSends(c); err != nil {
				return err
			}
		}
	}
	for _, x := range constructors {
		if err := p.checkConfirms(r.client, x); err != nil {
			return err
		}
		if !p.canFollow(x) {
			r.manual = fmt.Errorf("no statement can be added after the constructor at %s", p.position(x))
		}
	}
	atStartup := func(x ast.Expr) bool { return p.runsApart(p.funcOf(x), publishing, map[*types.Func]bool{}) }
	if r.manual == nil && !slices.ContainsFunc(constructors, atStartup) {
		r.manual = fmt.Errorf("the client at %s is built only when a message is published, so the relay would have none after a restart", p.position(constructors[0]))
	}
	return p.addClient(r.client, r.path)
}

// runsApart reports whether fn may run other than through the given calls.
func (m *module) runsApart(fn *types.Func, calls map[*ast.CallExpr]bool, seen map[*types.Func]bool) bool {
	if seen[fn] {
		return false
	}
	seen[fn] = true
	return len(m.callers[fn]) == 0 || slices.ContainsFunc(m.callers[fn], func(call *ast.CallExpr) bool {
		return !calls[call] && m.runsApart(m.funcOf(call), calls, seen)
	})
}

func (p *planner) addClient(c *client, importPath string) error {
	i := slices.IndexFunc(p.plan.Clients, func(have scaffold.Client) bool { return have.Name == c.template && have.Method.Title == c.method.Title })
	if i < 0 {
		added := p.outbox.Client(c.template, importPath)
		added.Method = c.method
		p.plan.Clients = append(p.plan.Clients, added)
		return nil
	}
	switch have := p.plan.Clients[i]; {
	case have.Path != importPath && slices.Contains(c.paths, have.Path):
		return fmt.Errorf("the outbox already wraps %s", have.Path)
	case !slices.Equal(have.Method.Params, c.method.Params):
		return fmt.Errorf("the outbox already wraps another %s", have.Method.Declaration())
	}
	return nil
}

// routeName returns the name under which r is registered, or else a new one.
func (p *planner) routeName(r *route, taken map[string]bool) string {
	at := append(p.sorted(r.constructors), r.calls[0])
	for _, x := range at[:len(at)-1] {
		if use := p.registration(r.client, x); use != nil {
			return p.constant(use.Args[0])
		}
		if name := p.publisherRoute(r.client, x); name != "" && len(at) == 2 {
			return name
		}
	}
	for _, c := range slices.Concat(clients, p.wiredOwnClients()) {
		for _, use := range p.outboxCalls(c.use) {
			taken[strings.TrimSuffix(p.constant(use.Args[0]), perProgram)] = true
		}
	}
	base := path.Base(p.pkg(at[0]).Types.Path())
	if fn := p.funcOf(at[0]); fn != nil {
		base += "." + fn.Name()
	}
	if role := p.roleOf(at[0]); taken[base] && role != "" {
		base += "." + role
	}
	name := edit.UnusedName(base, func(name string) bool { return taken[name] })
	taken[name] = true
	if len(r.mains) > 1 {
		name += perProgram
	}
	if r.client.template == scaffold.Own && len(at) == 2 {
		p.publishers[at[0]] = name
	}
	return name
}

// publisherRoute returns the route of another method of the module's publisher that x builds, or "".
// Sharing it keeps the calls of the two methods in order.
func (p *planner) publisherRoute(c *client, x ast.Expr) string {
	if c.template != scaffold.Own {
		return ""
	}
	for _, other := range p.wiredOwnClients() {
		// A row that an earlier version stored does not name its method, so its route must keep only one.
		if use := p.registration(other, x); use != nil && other.method.HasEncoded() && p.constructs(other, x) {
			return p.constant(use.Args[0])
		}
	}
	return p.publishers[x]
}

// roleOf returns the name of the variable or field that receives the value x, or "".
func (m *module) roleOf(x ast.Expr) string {
	var target *types.Var
	switch parent := m.parent(x).(type) {
	case *ast.AssignStmt:
		target = m.variable(parent.Lhs[0])
	case *ast.KeyValueExpr:
		target = m.variable(parent.Key)
	}
	if target == nil {
		return ""
	}
	return target.Name()
}

// registration returns the call that already registers the result of a constructor, or nil.
func (m *module) registration(c *client, constructor ast.Expr) *ast.CallExpr {
	uses := m.outboxCalls(c.use)
	for x := range edit.All[ast.Expr](enclosing[ast.Decl](m.cursor(constructor))) {
		if x.Pos() < constructor.End() {
			continue
		}
		if call, ok := x.(*ast.CallExpr); ok && slices.Contains(uses, call) {
			return call
		}
		if m.constructs(c, x) {
			break
		}
	}
	return nil
}

// wrap puts the wrapper around the receiver of call.
func (p *planner) wrap(c *client, route string, call *ast.CallExpr) {
	method := call.Fun.(*ast.SelectorExpr)
	receiver, fields := p.typeOf(method.X), ""
	for _, field := range p.embeddedFields(method) {
		if !field.Exported() && !p.declares(field) {
			break // a detail of the client
		}
		receiver, fields = field.Type(), fields+"."+field.Name()
	}
	p.insert(method.X, method.X.Pos(), fmt.Sprintf("%s.%s(%s, %q, %s", p.outboxName(call), c.wrappers[method.Sel.Name], p.context(call), route, addressOf(receiver)))
	p.insert(method.X, method.X.End(), fields+")")
	p.plan.Uses = append(p.plan.Uses, c.wrappers[method.Sel.Name])
	p.plan.Calls[p.fset.Position(call.End())] = nil
}

// addressOf returns the operator that makes a client of type t a pointer, if it needs one.
func addressOf(t types.Type) string {
	if _, ok := t.Underlying().(*types.Struct); ok {
		return "&"
	}
	return ""
}

// context returns the context parameter that is in scope at call, or a placeholder.
func (p *planner) context(call *ast.CallExpr) string {
	for at := range p.cursor(call).Enclosing((*ast.FuncDecl)(nil), (*ast.FuncLit)(nil)) {
		sig := p.file(call).Enclosing(at.Node()).Signature()
		if sig == nil { // it has errors
			break
		}
		for param := range sig.Params().Variables() {
			if visible := p.file(call).Object(param.Name(), call.Pos()); visible != nil && edit.IsContext(visible.Type()) {
				return param.Name()
			}
		}
	}
	return p.importName(call, "context") + ".TODO()"
}

// A statement spells code that uses the variable which holds a constructor's result.
type statement func(variable string) string

// addRegistrations adds the statements after their constructors. A constructor can be followed
// only once, because that may move it.
func (p *planner) addRegistrations(registrations map[ast.Expr][]statement) {
	for _, x := range p.inOrder(maps.Keys(registrations)) {
		p.follow(x, "client", func(variable string) string {
			var lines []string
			for _, spell := range registrations[x] {
				lines = append(lines, spell(variable))
			}
			return strings.Join(lines, "\n")
		})
	}
}

// register adds to registrations what gives the relay the client of r, or tells the user to.
func (p *planner) register(r *route, name string, registrations map[ast.Expr][]statement) {
	c := r.client
	if r.manual != nil {
		p.plan.NeedsLines = true
		args := map[form]string{constructorArgs: "addrs, config", constructorFunc: "func() (*amqp.Connection, error) { return amqp.Dial(url) }"}[c.form]
		if p.needsConnection(c) {
			args = "client, conn"
		}
		p.note(p.position(r.calls[0]), fmt.Sprintf("%v. The call must always get the same client. Add this line to the program's startup:\n    %s.%s(%q, %s)",
			r.manual, p.outbox.Package, c.use, name, cmp.Or(args, "client")))
		return
	}
	for _, x := range p.sorted(r.constructors) {
		if c.template == scaffold.Own {
			p.held[x] = true
		} else if c.form == sameClient {
			p.hold(x)
		}
		if p.registration(c, x) != nil {
			continue
		}
		var shared []string
		if c.form == constructorArgs {
			shared = p.shareArgs(x.(*ast.CallExpr), "brokers", "config")
		}
		registrations[x] = append(registrations[x], func(variable string) string {
			args := []string{fmt.Sprintf("%q", name)}
			switch c.form {
			case constructorArgs:
				args = append(args, shared...)
			case constructorFunc:
				args = append(args, fmt.Sprintf("func() (*%s.Connection, error) { return %s }", p.importName(x, r.path), p.file(x).Source(x)))
			default:
				args = append(args, addressOf(p.typeOf(x))+variable)
				args = append(args, p.connectionArgs(c, x)...)
			}
			return fmt.Sprintf("%s.%s(%s)", p.outboxName(x), c.use, strings.Join(args, ", "))
		})
	}
}
