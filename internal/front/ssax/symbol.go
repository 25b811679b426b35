package ssax

import (
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"
	xtypeutil "golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file names functions and types. A function has three kinds of name: a symbol that identifies it
// in the IR ([FuncSymbol]), a short name for messages ([DisplayName]), and the [catalog.Symbol] under
// which the catalog and annotations refer to it ([CatalogSymbols]).

// DeclaredSuffix ends the symbol of the wrapper through which an interface calls a method
// whose effect a comment or setting declares.
const DeclaredSuffix = "$declared"

// FuncSymbol returns the name that identifies fn within the program. The symbol of
// a generic instance includes its type arguments.
func FuncSymbol(fn *ssa.Function) string {
	if fn.Parent() != nil {
		return FuncSymbol(fn.Parent()) + "$" + strings.TrimPrefix(fn.Name(), fn.Parent().Name()+"$")
	}
	return fn.String()
}

// DisplayName returns the name of fn without its package and type arguments, such as (*Service).Pay.
func DisplayName(fn *ssa.Function) string {
	if fn.Parent() != nil {
		return DisplayName(fn.Parent()) + "$" + strings.TrimPrefix(fn.Name(), fn.Parent().Name()+"$")
	}
	name, recv := ir.WithoutTypeArgs(fn.Name()), fn.Signature.Recv()
	if recv == nil {
		return name
	}
	if _, ok := recv.Type().(*types.Pointer); ok {
		return "(*" + TypeName(recv.Type()) + ")." + name
	}
	return TypeName(recv.Type()) + "." + name
}

// TypeName returns the unqualified name of the named type behind t, or "".
func TypeName(t types.Type) string {
	if n := NamedOf(t); n != nil {
		return n.Obj().Name()
	}
	return ""
}

// CatalogSymbols returns the symbols under which the catalog may list f: first with
// its declared receiver type, then with the static receiver type at the call.
func CatalogSymbols(f *types.Func, static types.Type) (symbols []catalog.Symbol) {
	if f = f.Origin(); f.Pkg() == nil {
		return nil
	}
	recv := f.Signature().Recv()
	if recv == nil {
		return []catalog.Symbol{ObjectSymbol(f)}
	}
	for _, t := range []types.Type{recv.Type(), static} {
		if owner := TypeSymbol(t); owner.Package != "" {
			symbols = append(symbols, catalog.Symbol{Package: owner.Package, Type: owner.Name, Name: f.Name()})
		}
	}
	return slices.Compact(symbols)
}

// ObjectSymbol returns the package and name of obj, or the zero Symbol if it is nil or predeclared.
func ObjectSymbol(obj types.Object) catalog.Symbol {
	if obj == nil || obj.Pkg() == nil {
		return catalog.Symbol{}
	}
	return catalog.Symbol{Package: obj.Pkg().Path(), Name: obj.Name()}
}

// TypeSymbol is like [ObjectSymbol] for the named type behind t.
func TypeSymbol(t types.Type) catalog.Symbol {
	if n := NamedOf(t); n != nil {
		return ObjectSymbol(n.Obj())
	}
	return catalog.Symbol{}
}

// PackageOf returns the import path of the package that declares fn, or "".
func PackageOf(fn *ssa.Function) string {
	for f := fn; f != nil; f = f.Parent() {
		if f.Pkg != nil {
			return f.Pkg.Pkg.Path()
		}
		if o := f.Origin(); o != nil && o.Pkg != nil {
			return o.Pkg.Pkg.Path()
		}
		if obj := f.Object(); obj != nil && obj.Pkg() != nil {
			return obj.Pkg().Path()
		}
	}
	return ""
}

// IsUninstantiated reports whether fn, or the function that encloses it, is generic
// and has no concrete type arguments.
func IsUninstantiated(fn *ssa.Function) bool {
	fn = Outermost(fn)
	isGeneric := fn.TypeParams().Len() > 0 && len(fn.TypeArgs()) == 0
	// Package ssa makes a wrapper for an instance whose type arguments contain type parameters,
	// and marks it only by this description.
	return isGeneric || strings.HasPrefix(fn.Synthetic, "instantiation wrapper")
}

// A MethodKey is equal for an interface method and its implementations. Comparing it
// first avoids most calls of [types.Implements].
type MethodKey struct {
	name      string
	signature uint32
}

// KeyOfMethod returns the key of the methods with the given name and signature.
func KeyOfMethod(name string, sig *types.Signature) MethodKey {
	return MethodKey{name, xtypeutil.Hasher{}.Hash(sig)}
}

// FuncKey returns the annotation key of f: pkg.Func or pkg.Type.Method.
func FuncKey(f *types.Func) string {
	if symbols := CatalogSymbols(f, nil); len(symbols) > 0 {
		return symbols[0].String()
	}
	return ""
}

// MethodSymbol is like [ObjectSymbol], but includes the type that declares fn, if any.
func MethodSymbol(fn *types.Func) catalog.Symbol {
	symbol := ObjectSymbol(fn)
	if recv := fn.Signature().Recv(); recv != nil {
		symbol.Type = TypeName(recv.Type())
	}
	return symbol
}
