package libraries

import (
	"go/types"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// MayConnect reports whether fn belongs to an unlisted library that reaches a database or the
// network, and may use it.
func (ix *Index) MayConnect(fn *types.Func) bool {
	ix.mu.Lock()
	defer ix.mu.Unlock()
	return fn.Pkg() != nil && ix.isUnlisted(fn.Pkg().Path()) && ix.reachesOut(fn.Pkg().Path()) &&
		ssax.CanFail(fn.Signature()) && !heuristic.HousekeepingVerb.Matches(fn.Name())
}

// MayChangeState reports whether fn, for which [Index.MayConnect] holds, may change something
// outside the process.
func (ix *Index) MayChangeState(fn *types.Func) bool {
	ix.mu.Lock()
	defer ix.mu.Unlock()
	sig := fn.Signature()
	switch {
	case heuristic.ReadVerb.Matches(fn.Name()):
		return false
	case heuristic.SchemaMethod.Matches(fn.Name()) && ix.stores[fn.Pkg().Path()]:
		return false
	case sig.Recv() != nil && heuristic.ReadRequest.Matches(ssax.TypeName(sig.Recv().Type())):
		return false
	case writeOp(fn.Name()) == "" && heuristic.ClientType.Matches(ssax.TypeName(sig.Results().At(0).Type())): // it returns another client
		return false
	case ssax.Param(sig, ssax.IsFunc) >= 0 && !ix.Describes(fn.Pkg().Path()): // a retry loop or worker pool, whose callback is analyzed
		return false
	case ssax.Param(sig, ssax.IsRequest) >= 0, sig.Recv() != nil && ssax.IsRequest(sig.Recv().Type()): // it serves a request
		return false
	}
	return ssax.Param(sig, ssax.IsContext) >= 0 || ssax.Param(sig, ix.holdsConnection) >= 0 || sig.Recv() != nil && ix.isClient(sig.Recv().Type())
}

// isClient reports whether the methods of t may use a connection. An interface hides its
// fields, so its name or package decides.
func (ix *Index) isClient(t types.Type) bool {
	if named := ssax.NamedOf(t); named != nil && types.IsInterface(named) {
		return heuristic.ClientType.Matches(named.Obj().Name()) || ix.Describes(named.Obj().Pkg().Path())
	}
	return ix.holdsConnection(t)
}

// holdsConnection reports whether t is, or has a field that leads to, a network connection,
// an HTTP client or a database handle.
func (ix *Index) holdsConnection(t types.Type) bool {
	t = ssax.ElementType(t)
	return memo.Visit(&ix.connected, t, func() bool {
		if named := ssax.NamedOf(t); named != nil && named.Obj().Pkg() != nil {
			importPath, name := named.Obj().Pkg().Path(), named.Obj().Name()
			if entry, ok := ix.Catalog.Type(importPath, name); ok || catalog.IsConnection(importPath, name) {
				return entry.Class != catalog.Message
			}
			if !ix.reachesOut(importPath) || catalog.ConnectingPackages.Has(importPath) {
				return false
			}
		}
		return ssax.HasField(t, ix.holdsConnection)
	})
}
