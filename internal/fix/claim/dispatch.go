package claim

import (
	"cmp"
	"go/ast"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/txregion"
)

// checkUnshared declines if a claim at s would run more than once for a message, or for
// several consumers, which would then skip each other's work.
func checkUnshared(s *edit.Site, id *messageID) error {
	const next = "claim the message in each handler, with a consumer name for each"
	if dispatches(s, id) {
		return edit.Decline(s.CalleeName(s.Call)+" passes the message to several handlers, which cannot share a claim", next)
	}
	chain := chainTo(s)
	if fn := sharedSubscriber(chain[len(chain)-1]); fn != nil {
		return edit.Decline(fn.Name()+" runs this code for several subscriptions, which cannot share a claim", next)
	}
	for _, at := range chain {
		// A transaction runs its callback once, but another helper may do so for each item.
		owner := cmp.Or(facts.TxRunner(at), at)
		isCaptured := func(v *types.Var) bool {
			isMessage := v == id.message || !v.IsField() && edit.NameOf(v.Type()) != nil && edit.NameOf(v.Type()) == edit.NameOf(id.message.Type())
			return isMessage && !edit.Declares(owner.Function(), v)
		}
		switch field := varyingField(at); {
		case at == s && isCaptured(id.message), at.UsesVar(at.Call, isCaptured):
			return edit.Decline("the write is in a callback that may run more than once for a message", txregion.NextExtract)
		case field != nil:
			return edit.Decline("handlers that differ in their "+field.Name()+" run this code, and cannot share a claim", next)
		case at != s && txregion.IsCompensated(at):
			return edit.Decline("a caller writes after a later error, and if that undoes the work, the claim would keep a redelivery from repeating it", "do all work for the message in one transaction")
		}
	}
	err := facts.RunsOnce(s, id.message.Type())
	if err != nil && id.evidence != facts.ByProvider && id.evidence != facts.ByOwnCheck && isRegisteredOnce(s) {
		return nil
	}
	return err
}

// dispatches reports whether the call passes the message to one of several functions that write.
func dispatches(s *edit.Site, id *messageID) bool {
	if !s.UsedBehind(s.Call, id.message, s.Call.Lparen) {
		return false
	}
	writers := map[ast.Node]bool{}
	for _, callee := range facts.Callees(s.Package, s.Call) {
		if facts.EffectsOf(callee.Package, callee.Node).Any(facts.WritesStore) {
			writers[callee.Node] = true
		}
	}
	isMessage := func(arg ast.Expr) bool { return edit.NameOf(s.Info.TypeOf(arg)) == edit.NameOf(id.message.Type()) }
	return len(writers) > 1 && (id.evidence == facts.ByProvider || slices.ContainsFunc(s.Call.Args, isMessage))
}

// chainTo returns s and the calls that lead to it, innermost first, as far as there is only one.
func chainTo(s *edit.Site) []*edit.Site {
	chain := []*edit.Site{s}
	for {
		callers, exclusive := facts.HandlerCalls(chain[len(chain)-1])
		if !exclusive || len(callers) != 1 || slices.ContainsFunc(chain, func(at *edit.Site) bool { return at.Call == callers[0].Call }) {
			return chain
		}
		chain = append(chain, callers[0])
	}
}

// varyingField returns a field of the receiver, or a captured variable, that the function of s uses and
// to which the module gives several values. It returns nil if there is none.
func varyingField(s *edit.Site) *types.Var {
	var fields []*types.Var
	if decl, ok := s.Around[len(s.Around)-2].(*ast.FuncDecl); ok && decl.Recv != nil {
		fields = edit.FieldsOf(s.Info.TypeOf(decl.Recv.List[0].Type))
	}
	for _, v := range s.VarsIn(s.Body()) {
		isCaptured := !v.IsField() && !edit.Declares(cmp.Or(facts.TxRunner(s), s).Function(), v)
		if (isCaptured || slices.Contains(fields, v)) && !edit.IsContext(v.Type()) && !facts.IsHandle(s.Package, v.Type()) && facts.Varies(s.Module, v) {
			return v
		}
	}
	return nil
}

// sharedSubscriber returns the function around s if it receives the messages, and is called with
// different arguments. Otherwise it returns nil.
func sharedSubscriber(s *edit.Site) *types.Func {
	if callers, exclusive := facts.HandlerCalls(s); !exclusive || len(callers) > 0 {
		return nil
	}
	decl, ok := s.Around[len(s.Around)-2].(*ast.FuncDecl)
	if !ok {
		return nil
	}
	fn := s.Info.Defs[decl.Name].(*types.Func)
	calls := facts.CallsOf(s.Module, fn)
	if len(calls) > 1 && slices.ContainsFunc(calls, calls[0].Distinct) {
		return fn
	}
	return nil
}

// isRegisteredOnce reports whether s runs once in each call of a handler method that a
// dispatcher calls, and the module passes the only value of its type to one place.
//
// The call graph connects such a method to every subscription that uses the dispatcher.
// But the method gets nothing except the message, so a second call with the same ID can
// only repeat the first.
func isRegisteredOnce(s *edit.Site) bool {
	handler := receiverType(s)
	if handler == nil || !s.Module.Complete {
		return false
	}
	for seen := map[ast.Node]bool{}; !seen[s.Function()]; {
		seen[s.Function()] = true
		callers, exclusive := facts.HandlerCalls(s)
		switch {
		case receiverType(s) != handler || !takesOneValue(s.Signature()):
			return false
		case !exclusive:
			return !slices.ContainsFunc(callers, func(c *edit.Site) bool { return receiverType(c) == handler }) &&
				isUsedOnce(onlyValue(s.Module, handler), map[ast.Node]bool{})
		case len(callers) != 1 || callers[0].Innermost() != callers[0].Function():
			return false
		}
		s = callers[0]
	}
	return false
}

// receiverType returns the type whose method contains s, or nil.
func receiverType(s *edit.Site) *types.TypeName {
	if sig := s.Signature(); sig != nil && sig.Recv() != nil {
		return edit.NameOf(sig.Recv().Type())
	}
	return nil
}

// takesOneValue reports whether sig has one parameter apart from a context.
func takesOneValue(sig *types.Signature) bool {
	params := sig.Params()
	return params.Len() == 1 || params.Len() == 2 && edit.IsContext(params.At(0).Type())
}

// onlyValue returns the module's only composite literal or new of type t, or nil.
func onlyValue(m *edit.Module, t *types.TypeName) *edit.Site {
	var found []*edit.Site
	for _, p := range m.Packages {
		for x, tv := range p.Info.Types {
			_, isLiteral := x.(*ast.CompositeLit)
			call, _ := x.(*ast.CallExpr)
			if (isLiteral || call != nil && p.Info.Types[call.Fun].IsBuiltin()) && edit.NameOf(tv.Type) == t {
				found = append(found, siteOf(p, x))
			}
		}
	}
	if len(found) != 1 {
		return nil
	}
	return found[0]
}

// siteOf returns the site of n, or nil if its file cannot be edited.
func siteOf(p *edit.Package, n ast.Node) *edit.Site {
	if file := p.File(p.Fset.Position(n.Pos()).Filename); file != nil {
		return file.Enclosing(n)
	}
	return nil
}

// isUsedOnce follows the value at s, and any value that wraps it, through results and local
// variables. It reports whether that leads to a single call, which presumably registers it.
func isUsedOnce(s *edit.Site, seen map[ast.Node]bool) bool {
	if s == nil || seen[s.Around[0]] || s.Innermost() != s.Function() {
		return false
	}
	seen[s.Around[0]] = true
	decl, ok := s.Function().(*ast.FuncDecl)
	if !ok || facts.Uses(s.Module, s.Info.Defs[decl.Name]) > 1 {
		return false
	}
	for _, n := range s.Around {
		switch n := n.(type) {
		case *ast.ExprStmt:
			return true
		case *ast.ReturnStmt:
			calls := facts.CallsOf(s.Module, s.Info.Defs[decl.Name].(*types.Func))
			return s.ReturnsError() || len(calls) == 1 && isUsedOnce(siteOf(calls[0].Pkg, calls[0].Expr), seen)
		case *ast.AssignStmt:
			name, _ := n.Lhs[0].(*ast.Ident)
			v, _ := s.Info.ObjectOf(name).(*types.Var)
			return len(n.Rhs) == 1 && v != nil && (edit.IsError(v.Type()) || isUsedOnce(onlyUse(s, v), seen))
		case ast.Stmt:
			return false
		}
	}
	return false
}

// onlyUse returns the only use of v, or nil unless that is in the function of s.
func onlyUse(s *edit.Site, v *types.Var) *edit.Site {
	for id := range edit.All[*ast.Ident](s.Body()) {
		if s.Info.Uses[id] == v && facts.Uses(s.Module, v) == 1 {
			return s.Enclosing(id)
		}
	}
	return nil
}
