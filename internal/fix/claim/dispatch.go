package claim

import (
	"cmp"
	"errors"
	"go/ast"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/fix/txregion"
)

// checkUnshared declines if a claim at s would run more than once for a message, or for
// several consumers, which would then skip each other's work.
func checkUnshared(s *edit.Site, id *messageID) error {
	if dispatches(s, id) {
		return errors.New(s.CalleeName(s.Call) + " passes the message to several handlers, which cannot share a claim")
	}
	chain := chainTo(s)
	if fn := sharedSubscriber(chain[len(chain)-1]); fn != nil {
		return errors.New(fn.Name() + " runs this code for several subscriptions, which cannot share a claim")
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
			return errors.New("the write is in a callback that may run more than once for a message")
		case field != nil:
			return errors.New("handlers that differ in their " + field.Name() + " run this code, and cannot share a claim")
		case at != s && txregion.IsCompensated(at):
			return errors.New("a caller writes after a later error, and if that undoes the work, the claim would keep a redelivery from repeating it")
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
	isMessage := func(arg ast.Expr) bool { return edit.NameOf(s.Info.TypeOf(arg)) == edit.NameOf(id.message.Type()) }
	return writingCallees(s) > 1 && (id.evidence == facts.ByProvider || slices.ContainsFunc(s.Call.Args, isMessage))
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
	if decl, ok := s.TopLevel().(*ast.FuncDecl); ok && decl.Recv != nil {
		fields = edit.FieldsOf(s.Info.TypeOf(decl.Recv.List[0].Type))
	}
	for _, v := range s.VarsIn(s.Body()) {
		isCaptured := !v.IsField() && !edit.Declares(cmp.Or(facts.TxRunner(s), s).Function(), v)
		if (isCaptured || slices.Contains(fields, v)) && !edit.IsContext(v.Type()) && !facts.IsHandle(s.Package, v.Type()) && variesByInstance(s.Module, v) {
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
	decl, ok := s.TopLevel().(*ast.FuncDecl)
	if !ok {
		return nil
	}
	fn := s.Info.Defs[decl.Name].(*types.Func)
	calls := origin.CallsOf(s.Module, fn)
	if len(calls) > 1 && slices.ContainsFunc(calls, calls[0].Distinct) {
		return fn
	}
	return nil
}

// writingCallees returns how many of the functions that the call of s may run write to a store.
func writingCallees(s *edit.Site) int {
	return slicex.Count(facts.Callees(s.Package, s.Call), func(fn *edit.Func) bool { return facts.EffectsOf(fn.Package, fn.Node).Any(facts.WritesStore) })
}

// variesByInstance reports whether one package sets up several instances with different values of the field or
// captured variable v, as in New("debit") and New("credit"), or in a loop.
func variesByInstance(m *edit.Module, v *types.Var) bool { return varies(m, v, map[*types.Var]bool{}) }

func varies(m *edit.Module, v *types.Var, seen map[*types.Var]bool) bool {
	if v == nil || seen[v] {
		return false
	}
	seen[v] = true
	values := origin.Arguments(m, v)
	if v.IsField() {
		values = origin.Assignments(m, v)
	} else if fn := m.FuncAt(m.Packages[0].Fset.Position(v.Pos())); fn != nil && v.Kind() == types.LocalVar {
		loop, isRange := fn.PathTo(v.Pos())[1].(*ast.RangeStmt)
		return isRange && !facts.Of(fn.Package).RunsInHandler(fn.Fset.Position(loop.Pos()), fn.Fset.Position(loop.End()))
	}
	values = slices.DeleteFunc(slices.Clone(values), func(o origin.Origin) bool { return o.Expr == nil || o.Out })
	return slices.ContainsFunc(values, func(o origin.Origin) bool {
		differs := o.Pkg == values[0].Pkg && types.ExprString(o.Expr) != types.ExprString(values[0].Expr)
		return differs || varies(m, o.Pkg.Var(edit.Root(o.Expr)), seen)
	})
}
