package facts

import (
	"go/ast"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file tells a message from a value that its handler loads or builds.

// receives reports whether the handlers that reach s get a value of the named type as their message,
// or decode one.
func receives(s *edit.Site, typeName string, seen map[ast.Node]bool) bool {
	if seen[s.Around[0]] {
		return true // the first visit decides
	}
	seen[s.Around[0]] = true
	isParameter := false
	for _, v := range s.Vars(s.Around[0].Pos()) {
		switch {
		case !mayHold(v.Type(), typeName):
		case v.Kind() == types.ParamVar:
			isParameter = true
		case isDecoded(s, v):
			return true
		case edit.TypeName(v.Type()) == typeName:
			return false
		}
	}
	if s.Call == nil {
		return isParameter
	}
	callers, _ := HandlerCalls(s)
	if len(callers) == 0 {
		return isParameter
	}
	return !slices.ContainsFunc(callers, func(c *edit.Site) bool { return !passesUntyped(c, typeName) && !receives(c, typeName, seen) })
}

// mayHold reports whether t is the named type, or an envelope with a field of that type.
func mayHold(t types.Type, typeName string) bool {
	return edit.TypeName(t) == typeName || slices.ContainsFunc(edit.FieldsOf(t), func(v *types.Var) bool { return edit.TypeName(v.Type()) == typeName })
}

// passesUntyped reports whether the call is that of a dispatcher, which passes on a message of any type.
func passesUntyped(s *edit.Site, typeName string) bool {
	return slices.ContainsFunc(s.Call.Args, func(arg ast.Expr) bool {
		t := s.Info.TypeOf(arg)
		if pointer, ok := t.(*types.Pointer); ok {
			t = pointer.Elem()
		}
		_, isGeneric := t.(*types.TypeParam)
		return isGeneric || edit.Is[*ast.TypeAssertExpr](arg) && edit.TypeName(t) == typeName
	})
}

// isDecoded reports whether the local variable v is filled by a decoder, or from an untyped message.
func isDecoded(s *edit.Site, v *types.Var) bool {
	if slices.ContainsFunc(s.Around, func(n ast.Node) bool { return s.Info.Implicits[n] == v }) {
		return true // of a type switch
	}
	namesDecoder := func(n ast.Node) bool {
		return edit.Contains(n, func(id *ast.Ident) bool { return heuristic.DecodeFunc.Matches(id.Name) && id.Name != "Scan" })
	}
	decodes := func(call *ast.CallExpr) bool {
		return !EffectsOf(s.Package, call).Any(ReadsStore|WritesStore|CallsOut) &&
			(namesDecoder(call.Fun) || slices.ContainsFunc(Below(s.File, call), func(fn *edit.Func) bool { return namesDecoder(fn.Node) }))
	}
	for _, value := range origin.Assignments(s.Module, v) {
		if call, ok := value.Expr.(*ast.CallExpr); ok && decodes(call) || edit.Is[*ast.TypeAssertExpr](value.Expr) {
			return true
		}
	}
	// A pointer is passed as it is.
	return edit.Contains(s.TopLevel(), func(call *ast.CallExpr) bool {
		return slices.ContainsFunc(call.Args, func(arg ast.Expr) bool { return s.Var(arg) == v }) && namesDecoder(call.Fun) && decodes(call)
	})
}

// Messages returns the variables in scope at s that hold a struct of the user, as the handler has
// received or decoded it.
func Messages(s *edit.Site) []*types.Var {
	return slices.DeleteFunc(s.Vars(s.Around[0].Pos()), func(v *types.Var) bool {
		return !mayBeMessage(s, v) || isLoaded(s, v) || !receives(s, edit.TypeName(v.Type()), map[ast.Node]bool{})
	})
}

// isLoaded reports whether v may hold a stored row.
func isLoaded(s *edit.Site, v *types.Var) bool { return sourcesOf(s, v).Has(ir.FromStored) }

// sourcesOf returns where the analysis finds that v comes from, wherever a call is given it or a part of it.
func sourcesOf(s *edit.Site, v *types.Var) (from ir.Sources) {
	q := Of(s.Package)
	for call := range edit.All[*ast.CallExpr](s.TopLevel()) {
		for i, arg := range call.Args {
			isOther := func(w *types.Var) bool { return w != v && !w.IsField() }
			if !s.UsedBehind(arg, v, arg.Pos()) || s.UsesVar(arg, isOther) {
				continue
			}
			for _, c := range q.callsEndingAt(s.Fset.Position(call.End())) {
				from |= q.from.Of(c.Func, argumentOf(c.Node, s.Info.TypeOf(call.Fun), i))
			}
		}
	}
	return from
}

// argumentOf returns the lineage of argument i in the source of the call n, or nil.
func argumentOf(n *ir.Node, callee types.Type, i int) *ir.Lineage {
	sig, ok := callee.Underlying().(*types.Signature)
	if !ok || !sig.Variadic() || i < sig.Params().Len()-1 {
		return n.ArgumentLineage(ir.LineageRef{Index: i + ir.Btoi(n.Recv)})
	}
	// Only those of a statement are kept apart.
	values := n.SQLArgs()
	if len(n.Effects) == 1 {
		values = n.Effects[0].Data.Params
	}
	if i -= sig.Params().Len() - 1; i < len(values) {
		return values[i]
	}
	return nil
}
