package repair

import (
	"go/ast"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/know/finding"
)

// This file reads the code around a call.

// variables returns the variables in scope at the call, innermost first.
func (c call) variables() []*types.Var {
	if c.site == nil {
		return nil
	}
	return c.site.Vars(c.site.Around[0].Pos())
}

// inLoop reports whether the call is in a loop of its function.
func (c call) inLoop() bool { return c.site != nil && c.site.Innermost() != c.site.Function() }

// inGoroutine reports whether a go statement of its declaration encloses the call.
func (c call) inGoroutine() bool {
	return c.site != nil && slices.ContainsFunc(c.site.Around, func(n ast.Node) bool { _, ok := n.(*ast.GoStmt); return ok })
}

// returnsError reports whether the last result of the function of the call is an error.
func (c call) returnsError() bool { return c.site == nil || endsInError(c.site.Results()) }

// results returns the results of the callee, or nil if they are not known.
func (c call) results() *types.Tuple {
	if !c.isCall() {
		return nil
	}
	if sig, ok := c.site.Info.TypeOf(c.site.Call.Fun).Underlying().(*types.Signature); ok {
		return sig.Results()
	}
	return nil
}

// yieldsData reports whether the call has a result other than an error.
func (c call) yieldsData() bool {
	results := c.results()
	return results.Len() > 1 || results.Len() == 1 && !endsInError(results)
}

func endsInError(results *types.Tuple) bool {
	return results.Len() > 0 && fix.IsError(results.At(results.Len()-1).Type())
}

// callsBeside returns the other outermost calls in the function of at that satisfy match.
func (p *planner) callsBeside(at call, match func(call) bool) []call {
	if at.site == nil {
		return nil
	}
	s := at.site
	var out []call
	ast.Inspect(s.Body(), func(n ast.Node) bool {
		syntax, ok := n.(*ast.CallExpr)
		if !ok || fix.Encloses(syntax, s.Around[0]) {
			return true
		}
		pos, end := s.Fset.Position(syntax.Pos()), s.Fset.Position(syntax.End())
		c := call{finding.Call{Pos: pos, End: end, Callee: calleeName(syntax), Function: at.Function}, p.locate(pos, end)}
		if !c.isCall() || overlaps(c, at) || !match(c) {
			return true
		}
		out = append(out, c)
		return false
	})
	return out
}

// calleeName returns the first callee of a chain such as cache.Del(key).Err().
func calleeName(c *ast.CallExpr) string {
	switch fun := ast.Unparen(c.Fun).(type) {
	case *ast.FuncLit:
		return "the function literal"
	case *ast.SelectorExpr:
		if inner, ok := fun.X.(*ast.CallExpr); ok {
			return calleeName(inner)
		}
	}
	return types.ExprString(c.Fun)
}

// has reports whether the call or one of its callees has one of the effects.
func (c call) has(effects fix.Effects) bool {
	return c.isCall() && c.site.EffectsOf(c.site.Call).Any(effects)
}

// precedes reports whether a is above b in the source.
func precedes(a, b call) bool {
	return a.site != nil && b.site != nil && a.site.Around[0].Pos() < b.site.Around[0].Pos()
}

// runsBefore reports whether a is above b, and not in a branch that returns before b.
func runsBefore(a, b call) bool {
	return precedes(a, b) && !slices.ContainsFunc(a.site.Around, func(n ast.Node) bool {
		list := fix.Statements(n)
		if len(list) == 0 || fix.Encloses(n, b.site.Around[0]) {
			return false
		}
		_, returns := list[len(list)-1].(*ast.ReturnStmt)
		return returns
	})
}

// overlaps reports whether one of two calls contains the other.
func overlaps(a, b call) bool {
	return a.isCall() && b.isCall() && (fix.Encloses(a.site.Call, b.site.Call) || fix.Encloses(b.site.Call, a.site.Call))
}
