package libraries

import (
	"go/types"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file finds the methods of listed brokers that the catalog does not describe. A new release
// of a client may add another way to acknowledge, so such a call keeps a site from being safe.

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
