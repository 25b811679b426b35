package fix

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/memo"
)

// A Module is the set of packages in which [Module.Origin] traces values.
//
// Safe fixes need to know that two expressions must denote the same pool or publisher,
// whereas the engine's value flow says what they may denote. The trace is flow-insensitive
// and field-based: it follows a variable, parameter or field only if all of its assignments
// lead to one origin. It stops at calls, so two calls of one constructor stay apart.
// Assignments through reflection are not seen.
type Module struct {
	Packages []*Package
	// Siblings are the analyzed packages of the project's other modules. They are not indexed.
	Siblings []*Package
	// Complete reports whether Packages holds all code that uses their exported names.
	Complete bool
	// Wiring is set in a dry run that supposes a wired outbox. It maps the end of each call
	// that wiring has examined to the reason why it cannot be wrapped, or to nil.
	Wiring map[token.Position]error
	// CopiedHeaders caches, by name, whether the code passes a received header on to other messages.
	CopiedHeaders memo.Map[string, bool]

	// base is the module that this one extends, or nil. copies maps its packages to those of this one.
	base   *Module
	copies map[*Package]*Package

	indexed  *index
	indirect map[ast.Node][]Origin // see indirectCalls
	origins  map[*types.Var]Origin

	packageOf func(file string) *Package
	paths     map[string]*Package
	byMethod  map[string][]*types.TypeName
	named     memo.Map[string, []types.Object]
	runtimes  memo.Map[*types.Package, *Runtime]
	funcs     memo.Map[token.Position, *Func]
	called    memo.Map[ast.Node, []*Func]                   // see Below
	readOnly  memo.Map[*ast.File, *File]                    // the files of funcs that may not be edited
	fieldUses memo.Map[ast.Node, map[*types.Var][]fieldUse] // see fieldUsesBelow
	imports   memo.Map[string, bool]
	generated map[string]*Generated     // by directory
	supposed  map[string]*types.Package // the packages of generated, by import path
	names     map[string][]string       // see Package.NameFor
}

// An Origin is where a value comes from: an expression that is not traced further, or a
// parameter. The zero Origin is unknown; equal known origins denote the same value.
type Origin struct {
	Pkg  *Package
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

// Origin returns the origin of an expression of p.
func (m *Module) Origin(p *Package, x ast.Expr) Origin {
	switch x := ast.Unparen(x).(type) {
	case nil:
		return Origin{}
	case *ast.Ident:
		return m.OriginOf(p.Info.ObjectOf(x))
	case *ast.SelectorExpr:
		o := m.OriginOf(p.Info.Uses[x.Sel])
		if o == (Origin{}) {
			if o = m.Origin(p, x.X); o != (Origin{}) {
				o.fields += "." + x.Sel.Name
			}
		}
		return o
	default:
		return Origin{Pkg: p, Expr: x}
	}
}

// OriginOf returns the origin of a variable, parameter or field.
func (m *Module) OriginOf(obj types.Object) Origin {
	v, ok := obj.(*types.Var)
	if !ok {
		return Origin{}
	}
	v = v.Origin()
	o, ok := m.origins[v]
	if ok {
		return o
	}
	if m.origins == nil {
		m.origins = map[*types.Var]Origin{}
	}
	m.origins[v] = Origin{} // a cycle is unknown
	switch param, isParam := m.index().params[v]; {
	case !isParam && m.seesAllUses(v):
		o = m.common(m.Assignments(v))
	case isParam && len(m.Assignments(v)) == 0:
		if o = m.common(m.arguments(param)); o == (Origin{}) {
			o = Origin{Param: v}
		}
	}
	m.origins[v] = o
	return o
}

// Arguments returns the expressions that are passed for the parameter v, or nil unless all are known.
func (m *Module) Arguments(v *types.Var) []Origin {
	return m.arguments(m.index().params[v.Origin()])
}

// PassedTo returns the call that receives the function literal whose parameter o is.
func (m *Module) PassedTo(o Origin) Origin {
	if o.fields != "" {
		return Origin{}
	}
	return m.own(m.index().params[o.Param].passedTo)[0]
}

// Uses returns the number of references to an object.
func (m *Module) Uses(obj types.Object) int { return m.index().uses[obj] }

// IsNeverSet reports whether the module builds the struct of a field, but assigns the field nowhere.
func (m *Module) IsNeverSet(field *types.Var) bool {
	return len(m.Assignments(field)) == 0 && m.index().inLiteral[field.Origin()] && m.seesAllUses(field)
}

// Declares reports whether an object belongs to one of the module's packages.
func (m *Module) Declares(obj types.Object) bool {
	return obj.Pkg() != nil && m.byPath(obj.Pkg().Path()) != nil
}

func (m *Module) seesAllUses(obj types.Object) bool {
	return m.Declares(obj) && (m.Complete || !obj.Exported() || obj.Pkg().Name() == "main")
}

// common returns the origin that all sources share.
func (m *Module) common(sources []Origin) Origin {
	var common Origin
	for i, o := range sources {
		if _, isCall := o.Expr.(*ast.CallExpr); !isCall {
			o = m.Origin(o.Pkg, o.Expr)
		}
		if i > 0 && o != common {
			return Origin{}
		}
		common = o
	}
	return common
}

// arguments returns the expressions passed for a parameter, or nil unless all are known.
func (m *Module) arguments(param parameter) []Origin {
	var callee types.Object
	if _, fn := param.passedTo.Call(); fn != nil && !fn.Signature().Variadic() {
		callee = fn.Origin().Signature().Params().At(param.arg)
	} else if param.of != nil {
		callee = param.of
	}
	if callee == nil || !m.seesAllUses(callee) || m.Uses(callee) != len(m.index().calls[callee]) {
		return nil
	}
	sig, ok := callee.Type().Underlying().(*types.Signature)
	if !ok || sig.Variadic() && param.index == sig.Params().Len()-1 {
		return nil
	}
	var args []Origin
	for _, site := range m.own(m.index().calls[callee]...) {
		call, _ := site.Call()
		if len(call.Args) <= param.index {
			return nil
		}
		args = append(args, Origin{Pkg: site.Pkg, Expr: call.Args[param.index]})
	}
	return args
}

// Site finds the call at a position in any package of the module; see [Package.Site].
func (m *Module) Site(pos token.Position) *Site {
	if p := m.PackageOf(pos.Filename); p != nil {
		return p.Site(pos)
	}
	return nil
}

// PackageOf returns the package that contains a file, or nil.
func (m *Module) PackageOf(file string) *Package {
	if m.packageOf == nil {
		m.packageOf = ByFile(m.Packages)
	}
	return m.packageOf(file)
}

// Imports reports whether a package of m imports one whose path starts with prefix.
func (m *Module) Imports(prefix string) bool {
	matches := func(imp *types.Package) bool { return strings.HasPrefix(imp.Path(), prefix) }
	return m.imports.Get(prefix, func(string) bool {
		return slices.ContainsFunc(m.Packages, func(p *Package) bool { return slices.ContainsFunc(p.Types.Imports(), matches) })
	})
}

// byPath returns the package with an import path, or nil.
func (m *Module) byPath(path string) *Package {
	if m.paths == nil {
		m.paths = map[string]*Package{}
		for _, p := range m.Packages {
			m.paths[p.Types.Path()] = p
		}
	}
	return m.paths[path]
}

// Lookup returns the package-level objects with a name.
func (m *Module) Lookup(name string) []types.Object {
	return m.named.Get(name, func(string) (objects []types.Object) {
		for _, p := range m.Packages {
			if obj := p.Types.Scope().Lookup(name); obj != nil {
				objects = append(objects, obj)
			}
		}
		return objects
	})
}
