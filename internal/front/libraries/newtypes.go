package libraries

import (
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// An UnlistedClient is a producer or a consumer in the package of a listed broker, of which the catalog
// says nothing. A new release of the library may have added it.
type UnlistedClient struct {
	library string
	// role is Publish or Receive if the name of the type says which, and kinds holds the kinds that
	// methods of other types of the package have, by their names.
	role  catalog.Kind
	kinds map[string]catalog.Kind
}

// FindUnlistedClient returns t as an UnlistedClient, or nil if it is none. Either its name says what it
// is, or it has a method that is named like one with which another type sends or receives.
func FindUnlistedClient(cat *catalog.Catalog, t types.Type) *UnlistedClient {
	name := ssax.TypeSymbol(t)
	if _, isListed := cat.Type(name.Package, name.Name); isListed || heuristic.RedisLibrary.Matches(name.Package) {
		return nil
	}
	c, isClient := &UnlistedClient{kinds: map[string]catalog.Kind{}}, false
	for _, e := range cat.EntriesOf(name.Package) {
		switch {
		case e.Symbol.Type == name.Name:
			return nil
		case e.Symbol.Type == "" || catalog.StoreBrokers.Has(e.Broker):
		case slices.Contains(transfers, e.Kind):
			method, _, _ := types.LookupFieldOrMethod(t, true, nil, e.Symbol.Name)
			_, isMethod := method.(*types.Func)
			c.library, c.kinds[e.Symbol.Name], isClient = e.Library, e.Kind, isClient || isMethod
		case e.Kind == catalog.Ack, e.Kind == catalog.Nack, e.Kind == catalog.Requeue:
			c.kinds[e.Symbol.Name] = e.Kind
		}
	}
	switch {
	case c.library == "", catalog.InertTypes.Has(name.Package + "." + name.Name):
		return nil
	case heuristic.SendingType.Matches(name.Name):
		c.role = catalog.Publish
	case heuristic.ReceivingType.Matches(name.Name):
		c.role = catalog.Receive
	case !isClient:
		return nil
	}
	return c
}

// transfers holds the kinds of the calls that send or receive a message.
var transfers = []catalog.Kind{catalog.Publish, catalog.Receive, catalog.Handler}

// NeedsEntry reports whether a method of c may send, receive or settle a message, and returns
// its likely kind, if there is one.
func (c *UnlistedClient) NeedsEntry(method *types.Func) (likely catalog.Kind, ok bool) {
	if kind, ok := c.kinds[method.Name()]; ok {
		return kind, true
	}
	if !NeedsEntry(c.library, method) {
		return likely, false
	}
	return c.role, true
}
