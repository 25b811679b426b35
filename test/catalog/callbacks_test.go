package catalog

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// helperLibraries are the packages of which every function that takes a function has a description.
var helperLibraries = strings.Fields(`std golang.org/x/sync/... golang.org/x/time/rate
	github.com/alitto/pond github.com/alitto/pond/v2 github.com/panjf2000/ants/v2 github.com/sourcegraph/conc/...
	github.com/avast/retry-go/v4 github.com/avast/retry-go/v5 github.com/cenkalti/backoff/v4 github.com/cenkalti/backoff/v5
	github.com/sethvargo/go-retry github.com/sony/gobreaker github.com/sony/gobreaker/v2 github.com/hashicorp/go-multierror
	github.com/go-co-op/gocron github.com/go-co-op/gocron/v2 github.com/robfig/cron github.com/robfig/cron/v3
	github.com/samber/lo github.com/samber/lo/mutable github.com/samber/lo/parallel`)

// TestCallbacks compares callbacks.yaml with the exported API of these packages, in both directions.
func TestCallbacks(t *testing.T) {
	pkgs, _ := loadTypes(librariesDir, helperLibraries) // some packages of std have only tests
	for _, path := range helperLibraries[1:] {
		if pkgs[path] == nil && !strings.HasSuffix(path, "...") {
			t.Errorf("%s was not loaded", path)
		}
	}
	loaded, declared := map[string]bool{}, map[catalog.Symbol]bool{}
	for path, pkg := range pkgs {
		if root, _, _ := strings.Cut(path, "/"); root == "go" || root == "testing" || root == "vendor" || strings.Contains(path, "internal") {
			continue // no handler runs in these
		}
		for _, fn := range funcsOf(pkg) {
			symbol := ssax.MethodSymbol(fn).Unversioned()
			isPublic := fn.Exported() && (symbol.Type == "" || ast.IsExported(symbol.Type))
			if isPublic && takesFunc(fn) && catalog.CallbackOf(symbol).Runs == "" {
				t.Errorf("callbacks.yaml lacks %s", fn.FullName())
			}
			symbol.Name = strings.TrimRight(symbol.Name, "0123456789")
			loaded[symbol.Package], declared[symbol] = true, true
		}
	}
	// The entries for encoding/json describe its version 2, which comes with Go 1.27.
	loaded["encoding/json"] = pkgs["encoding/json/v2"] != nil
	for symbol := range catalog.CallbackSymbols() {
		if loaded[symbol.Package] && !declared[symbol] {
			t.Errorf("callbacks.yaml lists %s, which does not exist", symbol)
		}
	}
}

// funcsOf returns the functions and methods that pkg declares.
func funcsOf(pkg *types.Package) (funcs []*types.Func) {
	for _, name := range pkg.Scope().Names() {
		obj := pkg.Scope().Lookup(name)
		if fn, ok := obj.(*types.Func); ok {
			funcs = append(funcs, fn)
		} else if named, ok := obj.Type().(*types.Named); ok && named.Obj() == obj {
			funcs = slices.AppendSeq(funcs, named.Methods())
			if iface, ok := named.Underlying().(*types.Interface); ok {
				funcs = slices.AppendSeq(funcs, iface.ExplicitMethods())
			}
		}
	}
	return funcs
}

func takesFunc(fn *types.Func) bool {
	return slices.ContainsFunc(slices.Collect(fn.Signature().Params().Variables()), func(param *types.Var) bool {
		return ssax.IsFunc(param.Type()) || ssax.IsSlice(param.Type()) && ssax.IsFunc(ssax.ElementType(param.Type()))
	})
}
