package libraries

import (
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file decides which packages are store clients.

// An api is a named type with its exported methods.
type api struct {
	name    string
	methods []*types.Func
}

// apisOf returns the types of pkg that have exported methods and may be handles.
func apisOf(pkg *types.Package) []api {
	var out []api
	for _, name := range pkg.Scope().Names() {
		obj, isType := pkg.Scope().Lookup(name).(*types.TypeName)
		if !isType || obj.IsAlias() {
			continue
		}
		named, ok := obj.Type().(*types.Named)
		if !ok {
			continue
		}
		if a := apiOf(named); len(a.methods) > 0 && !a.isColumnValue() {
			out = append(out, a)
		}
	}
	return out
}

func apiOf(named *types.Named) api {
	methods := ssax.Methods(named)
	return api{named.Obj().Name(), slices.DeleteFunc(slices.Collect(methods), func(m *types.Func) bool { return !m.Exported() })}
}

func (a api) has(is func(*types.Func) bool) bool { return slices.ContainsFunc(a.methods, is) }

func (a api) hasMethod(name string) bool {
	return a.has(func(m *types.Func) bool { return m.Name() == name })
}

// isColumnValue reports whether a is a driver.Valuer, whose Set and Get only convert a value.
func (a api) isColumnValue() bool {
	return a.has(func(m *types.Func) bool {
		results := m.Signature().Results()
		return m.Name() == "Value" && results.Len() == 2 && ssax.QualifiedName(results.At(0).Type()) == "database/sql/driver.Value"
	})
}

// isStore reports whether pkg is the client of a database that is better described by its API
// than by its source.
func (ix *Index) isStore(pkg *types.Package) bool {
	importPath := pkg.Path()
	if ix.forkedFrom(importPath) != "" || !ix.reachesOut(importPath) {
		return false
	}
	apis := apisOf(pkg)
	if ix.prog.Bodies[importPath] && (ix.wrapsListedClient(importPath) || !slices.ContainsFunc(apis, api.mapsObjects)) {
		return false
	}
	if heuristic.StoreLibrary.Matches(importPath) {
		return true
	}
	if ix.usesSQL(importPath) {
		return slices.ContainsFunc(apis, api.readsAndWrites) || slices.ContainsFunc(apis, api.mapsObjects)
	}
	return slices.ContainsFunc(apis, func(a api) bool { return heuristic.StoreHandle.Matches(a.name) && a.readsAndWrites() })
}

func (ix *Index) usesSQL(importPath string) bool {
	return slices.ContainsFunc(ix.importsOf(importPath), catalog.IsSQLDriver)
}

// wrapsListedClient reports whether a package imports a listed ORM, store client or broker. Its
// source then says more than its API.
func (ix *Index) wrapsListedClient(importPath string) bool {
	return slices.ContainsFunc(ix.importsOf(importPath), func(imported string) bool {
		return !catalog.IsSQLDriver(imported) && slices.ContainsFunc(ix.Catalog.EntriesOf(imported), func(e catalog.Entry) bool {
			return e.Kind == catalog.Write || e.Kind == catalog.Publish
		})
	})
}

// mapsObjects reports whether a inserts values of any type. It then builds its statements by
// reflection, so its source does not show them.
func (a api) mapsObjects() bool {
	takesAny := func(m *types.Func) bool {
		return statementParam(m.Signature()) < 0 && ssax.Param(m.Signature(), isAny) >= 0
	}
	inserts := func(m *types.Func) bool { return writeOp(m.Name()) == catalog.Insert && takesAny(m) }
	takesRecord := func(m *types.Func) bool { return heuristic.ModelMethod.Matches(m.Name()) && takesAny(m) }
	return a.readsAndWrites() && a.has(inserts) || a.has(executes) && a.has(takesRecord)
}

// executes reports whether m runs a query that was built before.
func executes(m *types.Func) bool {
	return ssax.CanFail(m.Signature()) && heuristic.ExecuteVerb.Matches(m.Name())
}

func (a api) readsAndWrites() bool {
	return a.has(func(m *types.Func) bool { return ssax.CanFail(m.Signature()) && writeOp(m.Name()) != "" }) &&
		a.has(func(m *types.Func) bool { return ssax.CanFail(m.Signature()) && heuristic.ReadVerb.Matches(m.Name()) })
}

// statementParam returns the index of the string that is named like a statement, or [catalog.NoArg].
func statementParam(sig *types.Signature) int {
	if i := ssax.Param(sig, ssax.IsString); i >= 0 && heuristic.StatementParam.Matches(sig.Params().At(i).Name()) {
		return i
	}
	return catalog.NoArg
}
