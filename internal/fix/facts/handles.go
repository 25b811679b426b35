package facts

import (
	"go/ast"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
)

// Nearest returns the variables that satisfy match, by their spelling in p. If none does, it looks at
// their fields, and then at the fields of those.
func Nearest(p *edit.Package, vars []*types.Var, match func(*types.Var) bool) map[string]*types.Var {
	level, found := map[string]*types.Var{}, map[string]*types.Var{}
	for _, v := range vars {
		level[v.Name()] = v
	}
	for depth := 0; depth <= limit.FixFieldDepth.Max() && len(found) == 0; depth++ {
		next := map[string]*types.Var{}
		for text, v := range level {
			if match(v) {
				found[text] = v
			}
			for _, field := range edit.FieldsOf(v.Type()) {
				if field.Exported() || field.Pkg() == p.Types {
					next[text+"."+field.Name()] = field
				}
			}
		}
		level = next
	}
	return found
}

// Ingredients returns vars and the variables in x, which may be nil, with those that their values are made from.
func Ingredients(p *edit.Package, x ast.Expr, vars ...*types.Var) []*types.Var {
	add := func(values ...origin.Origin) {
		for _, o := range values {
			if o.Expr == nil {
				continue
			}
			for _, v := range o.Pkg.VarsIn(o.Expr) {
				if !edit.IsError(v.Type()) && !slices.Contains(vars, v) {
					vars = append(vars, v)
				}
			}
		}
	}
	add(origin.Origin{Pkg: p, Expr: x})
	for i := 0; i < len(vars); i++ {
		add(origin.Assignments(p.Module, vars[i])...)
	}
	return vars
}

// Opens returns the calls of library functions that make a value of type t, such as a pool.
func Opens(m *edit.Module, t types.Type) []origin.Origin {
	return slices.DeleteFunc(slices.Clone(origin.AllCalls(m)), func(o origin.Origin) bool {
		if !types.Identical(edit.FirstType(o.Pkg.Info.TypeOf(o.Expr)), t) {
			return true
		}
		_, fn := o.Call()
		return fn == nil || m.Declares(fn) || fn.Signature().Recv() != nil
	})
}
