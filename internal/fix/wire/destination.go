package wire

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"path"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
)

// This file makes sure that a route stands for one destination.

// perProgram ends the name of a route that several programs build. Each may configure its
// client differently, so the generated code appends the name of the running one.
const perProgram = "@"

// checkOneClient fails unless each program builds the client of r once and leaves it as it is.
// It sets r.mains.
func (p *planner) checkOneClient(r *route) error {
	origins := p.originsOf(r)
	builds, err := p.buildsOf(r.client, origins)
	if err != nil && len(origins) == 1 && p.isPlainJetStream(origins[0]) {
		// All that it makes of one connection are alike.
		if t := p.traceConnection(origins[0]); t.isComplete() {
			builds, err = p.buildsOf(r.client, p.sorted(t.constructors))
		}
	}
	if err != nil {
		return err
	}
	for _, main := range p.mains {
		if slices.ContainsFunc(builds, func(b build) bool { return b.programs.Intersects(p.programs(main)) }) {
			r.mains = append(r.mains, main)
		}
	}
	isEarly := func(b build) bool { return b.beforeMain }
	isReadOnly := func(main *ast.FuncDecl) bool { return p.file(main) == nil }
	if len(r.mains) > 1 && (slices.ContainsFunc(builds, isEarly) || slices.ContainsFunc(r.mains, isReadOnly)) {
		return fmt.Errorf("several programs build the client at %s before main can name them, so one could relay the messages of another", p.place(origins[0]))
	}
	if copied := p.changedCopy(r); copied != nil {
		return fmt.Errorf("the publisher is copied (%s) and the copy may differ, "+
			"so the relay could send through the wrong one", p.place(copied))
	}
	if change := p.laterSetting(r); change != nil {
		return fmt.Errorf("a setting of the client changes after it is built (%s), so the relay could send with the wrong one", p.place(change))
	}
	return nil
}

// originsOf returns the expressions that the client of r comes from. If the trace has found none,
// it may be any client of its type that the module builds.
func (p *planner) originsOf(r *route) []ast.Expr {
	if origins := append(p.sorted(r.constructors), r.otherOrigins...); len(origins) > 0 {
		return origins
	}
	var origins []ast.Expr
	receiver := p.typeOf(r.calls[0].Fun.(*ast.SelectorExpr).X)
	for x := range every[ast.Expr](p.module) {
		if !edit.Is[*ast.CallExpr](x) && !edit.Is[*ast.CompositeLit](x) {
			continue
		}
		if fn := p.callee(x); fn != nil && p.declares(fn) || !p.constructs(r.client, x) {
			continue
		}
		if t := p.typeOf(x); r.client.template != scaffold.Own || types.AssignableTo(t, receiver) || types.AssignableTo(types.NewPointer(t), receiver) {
			origins = append(origins, x)
		}
	}
	return origins
}

// changedCopy returns a place that copies the module's own publisher of r, if the copy may get other
// settings or another client, or nil. Such a copy is a second publisher that no constructor builds.
func (p *planner) changedCopy(r *route) ast.Expr {
	if r.client.template != scaffold.Own {
		return nil
	}
	for _, origin := range p.originsOf(r) {
		t := p.typeOf(origin)
		if edit.NameOf(t) == nil {
			continue
		}
		for _, copied := range p.copiesOf(t) {
			if p.isInDeriver(copied, t) || p.hasLaterAssignment(t) {
				return copied
			}
		}
	}
	return nil
}

// copiesOf returns the expressions that give a variable, parameter or result a copy of a struct
// of the type that t names.
func (m *module) copiesOf(t types.Type) []ast.Expr {
	return memo.Get(&m.structCopies, edit.NameOf(t), func(*types.TypeName) []ast.Expr { return m.findCopies(t) })
}

func (m *module) findCopies(t types.Type) []ast.Expr {
	copies := map[ast.Expr]bool{}
	add := func(x ast.Expr) {
		if _, isStruct := m.typeOf(x).Underlying().(*types.Struct); isStruct && sameName(m.typeOf(x), t) {
			copies[x] = true
		}
	}
	for star := range every[*ast.StarExpr](m) {
		if m.variable(star.X) != nil {
			add(star)
		}
	}
	for _, values := range m.assigned {
		for _, v := range values {
			from := m.variable(v.Expr)
			if from != nil && sameName(from.Type(), t) && !m.isPartOfConstructor(v.Expr, t) {
				add(v.Expr)
			}
		}
	}
	for address := range every[*ast.UnaryExpr](m) { // a value receiver is a copy
		if v := m.variable(address.X); v != nil && v.Kind() == types.RecvVar {
			add(address.X)
		}
	}
	return m.sorted(copies)
}

// sameName reports whether a and b are, or point to, the same named type.
func sameName(a, b types.Type) bool { return edit.NameOf(a) == edit.NameOf(b) }

// isInDeriver reports whether x is in a function that returns a t, as a method With does.
func (m *module) isInDeriver(x ast.Expr, t types.Type) bool {
	fn := m.funcOf(x)
	if fn == nil || fn.Signature().Results().Len() == 0 {
		return false
	}
	result := fn.Signature().Results().At(0).Type()
	return sameName(result, t) || types.AssignableTo(t, result) || types.AssignableTo(types.NewPointer(t), result)
}

// hasLaterAssignment reports whether a field of a t is assigned outside its constructors.
func (m *module) hasLaterAssignment(t types.Type) bool {
	isField := func(sel *ast.SelectorExpr) bool { return sameName(m.typeOf(sel.X), t) }
	for assign := range every[*ast.AssignStmt](m) {
		for _, target := range assign.Lhs {
			if edit.Contains(target, isField) && !m.isPartOfConstructor(target, t) {
				return true
			}
		}
	}
	return false
}

// laterSetting returns a value that is assigned, after the client of r is built, to a setting that
// the relay reads when it sends, or nil.
func (p *planner) laterSetting(r *route) ast.Expr {
	var changes []ast.Expr
	switch {
	case r.client.form == constructorFunc: // the relay evaluates the constructor again
		for _, x := range p.sorted(r.constructors) {
			for id := range edit.All[*ast.Ident](x) {
				changes = append(changes, p.reassignments(p.variable(id), func(y ast.Expr) bool { return p.funcOf(y) == p.funcOf(x) && y.Pos() > x.End() })...)
			}
		}
	case r.client.template == scaffold.Own:
		for _, call := range r.calls {
			for _, field := range p.receiverFields(call) {
				changes = append(changes, p.reassignments(p.variable(field), func(y ast.Expr) bool { return !p.isPartOfConstructor(y, p.typeOf(field.X)) })...)
				changes = append(changes, p.changesWithin(field)...)
			}
		}
	}
	if len(changes) == 0 {
		return nil
	}
	return changes[0]
}

// reassignments returns the settings that an = gives to v, and that satisfy match.
func (m *module) reassignments(v *types.Var, match func(ast.Expr) bool) (list []ast.Expr) {
	for _, from := range m.assigned[v] {
		assign, ok := m.parent(from.Expr).(*ast.AssignStmt)
		if ok && assign.Tok == token.ASSIGN && m.isSetting(v.Type()) && match(from.Expr) {
			list = append(list, from.Expr)
		}
	}
	return list
}

// changesWithin returns the places that change a setting without assigning to its field, as in
// b.queues[kind] = name and change(&b.options). What the publishing method stores is a cache.
func (m *module) changesWithin(field *ast.SelectorExpr) (list []ast.Expr) {
	v := m.variable(field)
	if v == nil || !m.isSetting(v.Type()) {
		return nil
	}
	for _, id := range m.usesOf(v) {
		use, ok := m.parent(id).(*ast.SelectorExpr)
		if !ok || m.funcOf(use) == m.funcOf(field) || m.isPartOfConstructor(use, m.typeOf(field.X)) {
			continue
		}
		switch outer := m.parent(use).(type) {
		case *ast.IndexExpr, *ast.StarExpr:
			if assign, ok := m.parent(outer).(*ast.AssignStmt); ok && outer.End() <= assign.TokPos {
				list = append(list, use)
			}
		case *ast.UnaryExpr:
			if outer.Op == token.AND && isText(v.Type()) { // the address of a number is for package atomic
				list = append(list, use)
			}
		}
	}
	return list
}

// isText reports whether t is a string, or is or points to a struct that has one and refers to no connection.
func isText(t types.Type) bool {
	isReference := func(field types.Type) bool {
		_, isPointer := field.Underlying().(*types.Pointer)
		return isPointer || types.IsInterface(field)
	}
	return ssax.IsString(t) || ssax.HasField(t, ssax.IsString) && !ssax.HasField(t, isReference)
}

// isSetting reports whether t may select a destination: it is a string, a number, a struct of the
// module that has a setting, or a pointer, collection or function that yields text.
func (m *module) isSetting(t types.Type) bool {
	switch u := t.Underlying().(type) {
	case *types.Basic:
		return u.Kind() != types.Bool
	case *types.Chan:
		return false
	case interface{ Elem() types.Type }:
		return isText(u.Elem())
	case *types.Signature:
		return u.Results().Len() > 0 && isText(u.Results().At(0).Type())
	case *types.Struct:
		return slices.ContainsFunc(edit.FieldsOf(t), func(f *types.Var) bool {
			return m.declares(f) && m.isSetting(f.Type())
		})
	}
	return false
}

// receiverFields returns the fields of their receivers that the methods below call mention.
func (p *planner) receiverFields(call *ast.CallExpr) (fields []*ast.SelectorExpr) {
	seen := map[*ast.FuncDecl]bool{nil: true}
	for _, c := range p.reachable(p.nodesOf(call)) {
		inner := p.syntaxOf(c.Node)
		if inner == nil || inner == call {
			continue
		}
		decl := enclosing[*ast.FuncDecl](p.cursor(inner))
		if seen[decl] {
			continue
		}
		seen[decl] = true
		for field := range edit.All[*ast.SelectorExpr](decl) {
			if root := edit.Root(field); root != nil && p.variable(root) != nil && p.variable(root).Kind() == types.RecvVar {
				fields = append(fields, field)
			}
		}
	}
	return fields
}

// isPartOfConstructor reports whether x is in a function that returns a t, or an option for one.
func (m *module) isPartOfConstructor(x ast.Expr, t types.Type) bool {
	fn := m.funcOf(x)
	if fn == nil || fn.Signature().Results().Len() == 0 {
		return false
	}
	_, isOption := fn.Signature().Results().At(0).Type().Underlying().(*types.Signature)
	return isOption && fn.Signature().Recv() == nil || isConstructorOf(fn, t)
}

// namePrograms makes each of some main functions begin with a call of SetProgram.
func (p *planner) namePrograms(mains []*ast.FuncDecl) {
	for _, main := range mains {
		isInMain := func(call *ast.CallExpr) bool { return p.pkg(call) == p.pkg(main) }
		if p.named[main] || slices.ContainsFunc(p.outboxCalls("SetProgram"), isInMain) {
			continue
		}
		p.named[main] = true
		name, start := p.pkg(main).Types.Path(), main.Body.Lbrace+1
		isNamesake := func(other *ast.FuncDecl) bool {
			return other != main && path.Base(p.pkg(other).Types.Path()) == path.Base(name)
		}
		if !slices.ContainsFunc(p.mains, isNamesake) {
			name = path.Base(name)
		}
		p.insert(main, start, fmt.Sprintf("\n\t%s.SetProgram(%q)%s", p.outboxName(main), name, p.separator(main, start)))
		p.note(p.position(mains[0]), "several programs build a client with the same code, so each relays only its own messages, in no order with the others'. "+
			"If they use the same broker, you may pass them all one name, so that they send each other's messages.")
	}
}

// warnOfStrandedRows warns of a program that has routes of its own, but no relay.
func (p *planner) warnOfStrandedRows() {
	for _, start := range p.outboxCalls("Start") {
		if p.plan.Parts.Programs && len(start.Args) == 1 && p.pkg(start).Info.Types[start.Args[0]].IsNil() {
			p.note(p.position(start), "this program runs no relay. Its messages on routes that end in "+perProgram+
				" are sent only if a program with a relay passes the same name to SetProgram.")
		}
	}
}

// reviewWrapped warns if wrapper is from an earlier run, and the code no longer allows it.
// It returns the route of the wrapped call, or nil if there is none.
func (p *planner) reviewWrapped(wrapper *ast.CallExpr) *route {
	method, isSelected := p.parent(wrapper).(*ast.SelectorExpr)
	call, isCalled := p.cursor(wrapper).Parent().Parent().Node().(*ast.CallExpr)
	if !isSelected || !isCalled {
		return nil
	}
	for _, c := range slices.Concat(clients, p.wiredOwnClients()) {
		if c.wrappers[method.Sel.Name] != p.callee(wrapper).Name() {
			continue
		}
		t := p.newClientTrace(c)
		t.expr(wrapper.Args[2])
		r := &route{client: c, calls: []*ast.CallExpr{call}, constructors: t.constructors}
		if len(r.constructors) == 0 {
			return r // the user has registered it
		}
		if err := joinReasons(p.checkOneClient(r), p.checkReplay(c, call)); err != nil {
			p.note(p.position(call), fmt.Sprintf("this call is wired, but %v.", err))
		} else if len(r.mains) > 1 && !strings.HasSuffix(p.constant(wrapper.Args[1]), perProgram) {
			p.note(p.position(call), "several programs relay the messages of this call, so their clients must be interchangeable.")
		}
		return r
	}
	return nil
}
