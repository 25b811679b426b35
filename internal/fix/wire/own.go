package wire

import (
	"errors"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file wires a client that has no template, or is called in another module. The outbox
// stores the arguments of the nearest method call whose arguments it can restore, which is usually
// the service's own publisher:
//
//	outbox.WrapBusPublish(ctx, route, s.bus).Publish(ctx, topic, payload)

const ownCaveat = "the publisher is safe for concurrent use, reconnects after any outage, returns nil only once the broker has the message, and sends the same message for the same arguments; " +
	"the relay cannot add an ID to it"

const notListed = "it is not one of the client methods that `deliverylint scaffold -h` lists, "

var (
	errUnsupported = errors.New(notListed + "and the fix found no method on the way to it that returns only an error and takes only data that can be stored: no interface, function or unexported field")
	errNoFinding   = errors.New(notListed + "and a method that leads to it is wrapped only for a publishoutsidetx finding, of which there is none")
)

// ownClient returns the client that wraps the method of call, or nil if its arguments cannot be stored.
func (m *module) ownClient(call *ast.CallExpr) *client {
	sel, ok := call.Fun.(*ast.SelectorExpr)
	fn := m.callee(call)
	isExportedMethod := fn != nil && fn.Signature().Recv() != nil && fn.Exported()
	if !ok || !isExportedMethod || edit.NameOf(m.typeOf(sel.X)) == nil {
		return nil
	}
	holder := edit.NameOf(m.typeOf(sel.X)).Name()
	c := clientFor(phrase.UpperFirst(holder)+fn.Name(), fn.Name(), m.typeOf(sel).(*types.Signature))
	switch {
	case c == nil:
	case c.method.HasEncoded() && !m.declares(fn): // a library may fill in or keep its argument
		return nil
	case c.method.Takes(scaffold.Typed) && !m.outbox.InfersFromMethods():
		return nil
	}
	return c
}

// clientFor returns the client for a method, or nil if its arguments cannot be stored.
func clientFor(title, name string, sig *types.Signature) *client {
	if sig.Variadic() || sig.Results().Len() != 1 || !edit.IsError(sig.Results().At(0).Type()) || !token.IsExported(title) {
		return nil
	}
	method := scaffold.Method{Title: title, Name: name}
	for param := range sig.Params().Variables() {
		typ := paramOf(param.Type())
		if typ == "" {
			return nil
		}
		method.Params = append(method.Params, typ)
	}
	return &client{template: scaffold.Own, method: method, wrappers: map[string]string{name: "Wrap" + title}, use: "Use" + title, caveat: ownCaveat}
}

// wiredOwnClients returns the clients of the methods that an earlier run has wrapped.
func (m *module) wiredOwnClients() (list []*client) {
	for _, call := range m.byPackage[m.outbox.ImportPath] {
		wrapper := m.callee(call)
		sel, isSelected := m.parent(call).(*ast.SelectorExpr)
		if !isSelected || Caveat(wrapper.Name()) != ownCaveat {
			continue
		}
		if sig, ok := m.typeOf(sel).(*types.Signature); ok {
			list = append(list, clientFor(strings.TrimPrefix(wrapper.Name(), "Wrap"), sel.Sel.Name, sig))
		}
	}
	return slices.DeleteFunc(list, func(c *client) bool { return c == nil })
}

// An ownSearch looks for the calls of a publisher. Its planner also indexes the sibling
// modules, since a project often keeps its publisher in a library.
type ownSearch struct {
	*planner
	editable   *module
	publishing map[*ast.CallExpr]bool
	// hasFindings is false if the search starts from the client calls, which no caller then leads to.
	hasFindings bool
}

func (p *planner) newOwnSearch(in Input) *ownSearch {
	wide := p
	if len(in.Siblings) > 0 {
		wide = &planner{module: newModule(slices.Concat(in.Packages, in.Siblings), in.Outbox), prog: p.prog, below: p.below}
	}
	return &ownSearch{wide, p.module, wide.publishingCalls(), len(in.Findings) > 0}
}

// calls returns the nearest calls at or above the publish whose arguments can be stored.
// It follows only the callers that run as part of a publish, and needs such a call on each path.
func (p *ownSearch) calls(publish *ast.CallExpr, seen map[*ast.CallExpr]bool) ([]*ast.CallExpr, error) {
	if seen[publish] {
		return nil, nil
	}
	seen[publish] = true
	c := p.ownClient(publish)
	if c == nil || p.editable.pkg(publish) == nil || p.file(publish) == nil {
		return p.callers(publish, seen)
	}
	if err := p.checkArguments(c, publish); err != nil {
		// A method further up may take the event with its type.
		if calls, above := p.callers(publish, seen); above == nil {
			return calls, nil
		}
		return nil, err
	}
	return []*ast.CallExpr{publish}, p.checkOnlySends(publish)
}

// callers is like calls, but starts at the callers of the function around publish.
func (p *ownSearch) callers(publish *ast.CallExpr, seen map[*ast.CallExpr]bool) ([]*ast.CallExpr, error) {
	var list []*ast.CallExpr
	for _, caller := range p.module.callers[p.funcOf(publish)] {
		if !p.publishing[caller] {
			continue
		}
		more, err := p.calls(caller, seen)
		if err != nil {
			return nil, err
		}
		list = append(list, more...)
	}
	switch {
	case len(list) > 0:
		return list, nil
	case !p.hasFindings && len(p.module.callers[p.funcOf(publish)]) > 0:
		return nil, errNoFinding
	}
	return nil, errUnsupported
}

// checkOnlySends fails unless the code that call runs would do the same later, in the relay.
func (p *planner) checkOnlySends(call *ast.CallExpr) error {
	name := types.ExprString(call.Fun)
	for _, c := range p.reachable(p.nodesOf(call)) {
		inner := p.syntaxOf(c.Node)
		switch at := c.Node.Pos.Start(); {
		case c.Node.Kind == ir.NodeGo:
			return fmt.Errorf("%s starts a goroutine (%s), so the relay would not learn of a failure", name, edit.Place(at))
		case inner == nil || inner == call:
		case c.Node.Entry != nil && c.Node.Entry.Kind == catalog.Flush: // it waits for the confirmation
		case !p.isPublish(c) && (len(c.Node.Effects) > 0 || c.Node.KeyAccess != nil) && !p.isLogged(inner):
			return fmt.Errorf("%s does more than publish (%s), which the relay would do later", name, edit.Place(at))
		case p.readsContext(inner, map[*types.Func]bool{}):
			return fmt.Errorf("%s may read a value of its context (%s), which the relay would not have", name, edit.Place(at))
		}
	}
	return nil
}

// nodesOf returns the nodes of a call.
func (p *planner) nodesOf(call *ast.CallExpr) (list []ir.Call) {
	for _, c := range p.below {
		if p.syntaxOf(c.Node) == call {
			list = append(list, c)
		}
	}
	return list
}

// readsContext reports whether call asks a context for a value, or gives one to a library
// that can only be after its values, since it cannot fail, as a trace propagator does.
func (m *module) readsContext(call *ast.CallExpr, seen map[*types.Func]bool) bool {
	fn := m.callee(call)
	takesContext := slices.ContainsFunc(call.Args, func(arg ast.Expr) bool { return edit.IsContext(m.typeOf(arg)) })
	switch {
	case fn == nil:
		return false
	case m.declares(fn): // the analysis skips helpers that reach no store or broker
		return takesContext && !m.isLogged(call) && slices.ContainsFunc(m.callees(call), func(callee *types.Func) bool { return m.bodyReadsContext(callee, seen) })
	case fn.Pkg().Path() == "context":
		return fn.Name() == "Value"
	case slices.ContainsFunc(clients, func(c *client) bool { return slices.Contains(c.paths, fn.Pkg().Path()) }):
		return false // an option, such as nats.Context
	}
	return !edit.EndsInError(fn.Signature().Results()) && !m.isLogged(call) && takesContext
}

func (m *module) bodyReadsContext(fn *types.Func, seen map[*types.Func]bool) bool {
	if seen[fn] {
		return false
	}
	seen[fn] = true
	name, _ := m.fileCursor(fn.Pos()).FindByPos(fn.Pos(), fn.Pos()+1)
	return edit.Contains(enclosing[*ast.FuncDecl](name), func(call *ast.CallExpr) bool { return m.readsContext(call, seen) })
}

// buildsOwn reports whether x builds a value that has the method of c. A method of the module
// is taken for a getter, and a function of the module that returns an interface is looked into.
func (m *module) buildsOwn(c *client, x ast.Expr) bool {
	t := m.typeOf(x)
	if !ssax.HasMember(t, c.method.Name) {
		return false
	}
	if fn := m.callee(x); fn != nil {
		return !m.declares(fn) || fn.Signature().Recv() == nil && !types.IsInterface(t)
	}
	if address, ok := x.(*ast.UnaryExpr); ok {
		x = address.X
	}
	_, isLiteral := x.(*ast.CompositeLit)
	return isLiteral
}
