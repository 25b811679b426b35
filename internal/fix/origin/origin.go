package origin

import (
	"go/ast"
	"go/types"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
)

// An Origin is where a value comes from: an expression that is not traced further, or a
// parameter. The zero Origin is unknown; equal known origins denote the same value.
//
// Safe fixes need to know that two expressions must denote the same pool or publisher,
// whereas the engine's value flow says what they may denote. The trace is flow-insensitive
// and field-based: it follows a variable, parameter or field only if all of its assignments
// lead to one origin. It stops at calls, so two calls of one constructor stay apart.
// Assignments through reflection are not seen.
type Origin struct {
	Pkg  *edit.Package
	Expr ast.Expr
	// Index selects a result of the call Expr or, if Out is set, the argument through
	// whose address the call stores the value.
	Index int
	Out   bool
	Param *types.Var
	// fields is the path of fields selected from the value.
	fields string
}

// parameter describes a parameter of a declared function, or of a function literal that
// is argument number arg of passedTo. Both are unset if the callers are unknown.
type parameter struct {
	index    int
	of       *types.Func
	passedTo Origin
	arg      int
}

// Call returns the call that produces the value and its callee. Either may be nil.
func (o Origin) Call() (*ast.CallExpr, *types.Func) {
	call, ok := o.Expr.(*ast.CallExpr)
	if !ok || o.fields != "" {
		return nil, nil
	}
	fn, _ := typeutil.Callee(o.Pkg.Info, call).(*types.Func)
	return call, fn
}

// Same reports whether two values are known to be identical.
func (o Origin) Same(other Origin) bool { return o != Origin{} && o == other }

// Distinct reports whether the code deliberately keeps two values apart: they are two
// parameters of one function, or are built with different arguments in one package.
func (o Origin) Distinct(other Origin) bool {
	if o.fields != "" || other.fields != "" {
		return false
	}
	if o.Param != nil && other.Param != nil {
		return o.Param != other.Param && o.Param.Parent() == other.Param.Parent() && types.Identical(o.Param.Type(), other.Param.Type())
	}
	a, f := o.Call()
	b, g := other.Call()
	return f != nil && f == g && o.Pkg == other.Pkg && types.ExprString(a) != types.ExprString(b)
}

// OriginOf returns the origin of an expression of p.
func OriginOf(m *edit.Module, p *edit.Package, x ast.Expr) Origin {
	switch x := ast.Unparen(x).(type) {
	case nil:
		return Origin{}
	case *ast.Ident:
		return OriginOfVar(m, p.Info.ObjectOf(x))
	case *ast.SelectorExpr:
		o := OriginOfVar(m, p.Info.Uses[x.Sel])
		if o == (Origin{}) {
			if o = OriginOf(m, p, x.X); o != (Origin{}) {
				o.fields += "." + x.Sel.Name
			}
		}
		return o
	default:
		return Origin{Pkg: p, Expr: x}
	}
}

// OriginOfVar returns the origin of a variable, parameter or field.
func OriginOfVar(m *edit.Module, obj types.Object) Origin {
	v, ok := obj.(*types.Var)
	if !ok {
		return Origin{}
	}
	v = v.Origin()
	o, ok := cachesOf(m).origins[v]
	if ok {
		return o
	}
	if cachesOf(m).origins == nil {
		cachesOf(m).origins = map[*types.Var]Origin{}
	}
	cachesOf(m).origins[v] = Origin{} // a cycle is unknown
	switch param, isParam := indexOf(m).params[v]; {
	case !isParam && seesAllUses(m, v):
		o = commonOrigin(m, Assignments(m, v))
	case isParam && len(Assignments(m, v)) == 0:
		if o = commonOrigin(m, arguments(m, param)); o == (Origin{}) {
			o = Origin{Param: v}
		}
	}
	cachesOf(m).origins[v] = o
	return o
}

// Arguments returns the expressions that are passed for the parameter v, or nil unless all are known.
func Arguments(m *edit.Module, v *types.Var) []Origin {
	return arguments(m, indexOf(m).params[v.Origin()])
}

// PassedTo returns the call that receives the function literal whose parameter o is.
func PassedTo(m *edit.Module, o Origin) Origin {
	if o.fields != "" {
		return Origin{}
	}
	return ownOrigins(m, indexOf(m).params[o.Param].passedTo)[0]
}

// Uses returns the number of references to an object.
func Uses(m *edit.Module, obj types.Object) int { return indexOf(m).uses[obj] }

// IsNeverSet reports whether the module builds the struct of a field, but assigns the field nowhere.
func IsNeverSet(m *edit.Module, field *types.Var) bool {
	return len(Assignments(m, field)) == 0 && indexOf(m).inLiteral[field.Origin()] && seesAllUses(m, field)
}

func seesAllUses(m *edit.Module, obj types.Object) bool {
	return m.Declares(obj) && (m.Complete || !obj.Exported() || obj.Pkg().Name() == "main")
}

// commonOrigin returns the origin that all sources share.
func commonOrigin(m *edit.Module, sources []Origin) Origin {
	var common Origin
	for i, o := range sources {
		if _, isCall := o.Expr.(*ast.CallExpr); !isCall {
			o = OriginOf(m, o.Pkg, o.Expr)
		}
		if i > 0 && o != common {
			return Origin{}
		}
		common = o
	}
	return common
}

// arguments returns the expressions passed for a parameter, or nil unless all are known.
func arguments(m *edit.Module, param parameter) []Origin {
	var callee types.Object
	if _, fn := param.passedTo.Call(); fn != nil && !fn.Signature().Variadic() {
		callee = fn.Origin().Signature().Params().At(param.arg)
	} else if param.of != nil {
		callee = param.of
	}
	if callee == nil || !seesAllUses(m, callee) || Uses(m, callee) != len(indexOf(m).calls[callee]) {
		return nil
	}
	sig, ok := callee.Type().Underlying().(*types.Signature)
	if !ok || sig.Variadic() && param.index == sig.Params().Len()-1 {
		return nil
	}
	var args []Origin
	for _, site := range ownOrigins(m, indexOf(m).calls[callee]...) {
		call, _ := site.Call()
		if len(call.Args) <= param.index {
			return nil
		}
		args = append(args, Origin{Pkg: site.Pkg, Expr: call.Args[param.index]})
	}
	return args
}
