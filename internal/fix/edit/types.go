package edit

import (
	"go/ast"
	"go/types"
	"go/version"
	"slices"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
)

// IsError reports whether a type is error itself.
func IsError(t types.Type) bool {
	return t != nil && types.Identical(t, types.Universe.Lookup("error").Type())
}

// IsContext reports whether a type is context.Context.
func IsContext(t types.Type) bool { return isNamed(t, "context", "Context") }

// IsTime reports whether t is time.Time.
func IsTime(t types.Type) bool { return isNamed(t, "time", "Time") }

// EndsInError reports whether the last of some results is an error.
func EndsInError(results *types.Tuple) bool {
	return results.Len() > 0 && IsError(results.At(results.Len()-1).Type())
}

// TypeName is like [ssax.QualifiedName], but does not look through slices: a fix must not take
// a list of pools for a pool.
func TypeName(t types.Type) string {
	if NameOf(t) == nil {
		return ""
	}
	return ssax.QualifiedName(t)
}

func isNamed(t types.Type, pkg, name string) bool {
	named, ok := types.Unalias(t).(*types.Named)
	return ok && named.Obj().Pkg() != nil && named.Obj().Pkg().Path() == pkg && named.Obj().Name() == name
}

// NameOf returns the name of t or of the type that it points to, or nil.
func NameOf(t types.Type) *types.TypeName {
	if p, ok := types.Unalias(t).(*types.Pointer); ok {
		t = p.Elem()
	}
	if named, ok := types.Unalias(t).(*types.Named); ok {
		return named.Obj()
	}
	return nil
}

// FieldsOf returns the fields of the struct that t is or points to.
func FieldsOf(t types.Type) []*types.Var {
	if s := ssax.StructOf(t); s != nil {
		return slices.Collect(s.Fields())
	}
	return nil
}

// FirstType returns t, or its first element if it is a tuple.
func FirstType(t types.Type) types.Type {
	if tuple, ok := t.(*types.Tuple); ok && tuple.Len() > 0 {
		return tuple.At(0).Type()
	}
	return t
}

// Type spells t in the file of e.
func (e *Edits) Type(t types.Type) string {
	return types.TypeString(t, func(p *types.Package) string { return e.Import(p.Path()) })
}

// SpellsZero reports whether x is the zero value of t, as [Edits.Zero] spells it.
func (f *File) SpellsZero(x ast.Expr, t types.Type) bool { return f.Source(x) == f.Edits().Zero(t) }

// Zero spells the zero value of t in the file of e.
func (e *Edits) Zero(t types.Type) string {
	if _, ok := t.(*types.TypeParam); ok {
		return "*new(" + e.Type(t) + ")"
	}
	switch u := t.Underlying().(type) {
	case *types.Struct, *types.Array:
		return e.Type(t) + "{}"
	case *types.Basic:
		switch {
		case u.Info()&types.IsString != 0:
			return `""`
		case u.Info()&types.IsBoolean != 0:
			return "false"
		case u.Info()&types.IsNumeric != 0:
			return "0"
		}
	}
	return "nil"
}

// Any spells the empty interface in the language version of p.
func (p *Package) Any() string {
	if v := p.Types.GoVersion(); v != "" && version.Compare(v, "go1.18") < 0 {
		return "interface{}"
	}
	return "any"
}
