package libraries

import (
	"cmp"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file tells the unread calls of a store from those of another service. A store keeps
// data of the caller's choosing, whereas a service offers operations on things of its own.
// Any one sign of a store decides, because overlooking a write costs more than an unknown site.

// MayStoreData reports whether fn, for which [Index.MayChangeState] holds, may write to a store.
// Otherwise it calls another service, as an HTTP request does.
func (ix *Index) MayStoreData(fn *types.Func) bool {
	ix.mu.Lock()
	defer ix.mu.Unlock()
	importPath := fn.Pkg().Path()
	if ix.stores[importPath] || heuristic.StoragePath.Matches(importPath) || ix.reachesStore(cmp.Or(ix.forkedFrom(importPath), importPath)) {
		return true
	}
	owner := ownerOf(fn)
	switch {
	case heuristic.StorageVerb.Matches(fn.Name()), statementParam(fn.Signature()) >= 0:
		return true
	case heuristic.StoreHandle.Matches(owner.name), heuristic.StoredUnit.Matches(owner.name): // Table, or RowsInsertCall
		return true
	case owner.hasMethod("Commit") && owner.hasMethod("Rollback"):
		return true
	}
	return owner.has(writesRecords) || owner.has(owner.addsPayload)
}

// ownerOf returns the receiver of fn with its methods. A function stands alone.
func ownerOf(fn *types.Func) api {
	if recv := fn.Signature().Recv(); recv != nil && ssax.NamedOf(recv.Type()) != nil {
		return apiOf(ssax.NamedOf(recv.Type()))
	}
	return api{methods: []*types.Func{fn}}
}

// writesRecords reports whether m writes a unit of a store, as AddEntity does, or data that has
// no type in the library.
func writesRecords(m *types.Func) bool {
	name := m.Name()
	if classify.OpByName(name) == "" && !heuristic.StorageVerb.Matches(name) && !heuristic.AddVerb.Matches(name) {
		return false
	}
	return heuristic.StoredUnit.Matches(name) || ssax.CanFail(m.Signature()) && ssax.Param(m.Signature(), isUntypedData) >= 0
}

// addsPayload reports whether m is a step of a request builder that takes data without a type,
// as in Creator().WithProperties(object).Do(ctx).
func (a api) addsPayload(m *types.Func) bool {
	results := m.Signature().Results()
	return results.Len() == 1 && ssax.TypeName(results.At(0).Type()) == a.name && ssax.Param(m.Signature(), isUntypedData) >= 0
}

// isUntypedData reports whether t holds any value, or is a map of such.
func isUntypedData(t types.Type) bool {
	if fields, ok := t.Underlying().(*types.Map); ok {
		t = fields.Elem()
	}
	return isAny(t)
}

// reachesStore reports whether a package is or imports the client of a database, other than
// through a logger or similar library.
func (ix *Index) reachesStore(importPath string) bool {
	return memo.Visit(&ix.storing, importPath, func() bool {
		switch {
		case catalog.IsSQLDriver(importPath), heuristic.StoreLibrary.Matches(importPath), heuristic.RedisLibrary.Matches(importPath):
			return true
		case catalog.HasStdlibForm(importPath), heuristic.SupportLibrary.Matches(importPath):
			return false
		case ix.Catalog.Lists(importPath):
			return slices.ContainsFunc(ix.Catalog.EntriesOf(importPath), func(e catalog.Entry) bool { return e.Kind == catalog.Write || e.Kind == catalog.SQL })
		}
		return slices.ContainsFunc(ix.importsOf(importPath), ix.reachesStore)
	})
}
