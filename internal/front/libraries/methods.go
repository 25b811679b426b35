package libraries

import (
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file finds the methods of listed brokers and stores that the catalog does not describe. A new release
// of a client may add another way to acknowledge or to write, so such a call keeps a site from being safe.

// BrokerLibrary returns the library of t if that is a producer, a consumer or a message, or else "".
func BrokerLibrary(cat *catalog.Catalog, t catalog.Symbol) string {
	if entry, ok := cat.Type(t.Package, t.Name); ok && (entry.Class == catalog.Producer || entry.Class == catalog.Message) {
		return entry.Library
	}
	for _, e := range cat.EntriesOf(t.Package) {
		switch e.Kind {
		case catalog.Publish, catalog.Receive, catalog.Handler, catalog.Ack, catalog.Nack, catalog.Requeue:
			if e.Symbol.Type == t.Name && !catalog.StoreBrokers.Has(e.Broker) {
				return e.Library
			}
		}
	}
	return ""
}

// NeedsEntry reports whether method, which belongs to a type of the given [BrokerLibrary], may send
// or settle a message.
func NeedsEntry(library string, method *types.Func) bool {
	sig, name := method.Signature(), method.Name()
	switch {
	case sig.Params().Len() == 0 && sig.Results().Len() > 0 && !ssax.CanFail(sig) && !ssax.IsFunc(sig.Results().At(0).Type()): // a getter
		return false
	case catalog.InertMethods.Has(name), catalog.InertMethods.Has(library + "." + name):
		return false
	case heuristic.RedisLibrary.Matches(method.Pkg().Path()): // its commands are described by their names
		return catalog.QueueCommands.Has(name)
	}
	return true
}

// IsStoreType reports whether t is a handle or a query builder of a listed store. The clients of
// Redis count as brokers.
func IsStoreType(cat *catalog.Catalog, t catalog.Symbol) bool {
	if BrokerLibrary(cat, t) != "" || heuristic.RedisLibrary.Matches(t.Package) {
		return false
	}
	return slices.ContainsFunc(cat.EntriesOf(t.Package), func(e catalog.Entry) bool {
		return e.Symbol.Type == t.Name && (e.Kind == catalog.Write || e.Kind == catalog.SQL || e.IsWildcard())
	})
}

// MayRunStatement reports whether method, which belongs to a type for which [IsStoreType] holds, may
// change stored data. isBuilder says whether the catalog takes the other methods of that type for links of a chain.
func MayRunStatement(method *types.Func, isBuilder bool) bool {
	sig, name := method.Signature(), method.Name()
	switch {
	case ssax.CanFail(sig):
	case ssax.Param(sig, ssax.IsContext) < 0: // it cannot reach the server
		return false
	case sig.Results().Len() == 0, types.Identical(sig.Results().At(0).Type(), sig.Recv().Type()): // it only keeps the context
		return false
	}
	switch {
	case catalog.InertStoreMethods.Has(name), heuristic.HousekeepingVerb.Matches(name), heuristic.SchemaMethod.Matches(name):
		return false
	case heuristic.ReadVerb.Matches(name): // Scan runs whatever was built, which may be INSERT ... RETURNING
		return isBuilder
	}
	return true
}
