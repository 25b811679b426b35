package lower

import (
	"go/types"

	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/front/generated"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// A typeInfo extends the catalog's classification of types with what is known
// about the types of the analyzed code.
type typeInfo struct {
	*ssax.Classifier
	cat       *catalog.Catalog
	analyzed  map[*types.Package]bool
	envelopes map[*types.Named]string // the broker of each
	// These cache isData, hasNoLineage, isRequest and holdsMessageID.
	data, noLineage, requests, idHolders typeTest
	payloads                             memo.Map[*types.Named, *ir.Payload] // caches findPayload
	// isUnknownMessage is [Lowerer.isUnknownMessage].
	isUnknownMessage func(types.Type) bool
}

// A typeTest caches a test for named types and for pointers to them. Other types are quick
// to test, and SSA creates a new one for each address and tuple.
type typeTest struct{ named, pointers memo.Map[*types.Named, bool] }

func (c *typeTest) get(t types.Type, test func(types.Type) bool) bool {
	results, base := &c.named, t
	if p, ok := t.(*types.Pointer); ok {
		results, base = &c.pointers, p.Elem()
	}
	if n, ok := base.(*types.Named); ok {
		return memo.Get(results, n, func(*types.Named) bool { return test(t) })
	}
	return test(t)
}

func newTypeInfo(cat *catalog.Catalog, units []*Unit) *typeInfo {
	ti := &typeInfo{
		Classifier: ssax.NewClassifier(cat),
		cat:        cat,
		analyzed:   map[*types.Package]bool{},
		envelopes:  map[*types.Named]string{},
	}
	for _, u := range units {
		ti.analyzed[u.Types] = true
	}
	return ti
}

// isAnalyzedType reports whether t is declared in the analyzed code.
func (ti *typeInfo) isAnalyzedType(t types.Type) bool {
	n := ssax.NamedOf(t)
	return n != nil && n.Obj().Pkg() != nil && ti.analyzed[n.Obj().Pkg()]
}

// isLibraryType reports whether t is a type from a catalogued package or a channel
// of one.
func (ti *typeInfo) isLibraryType(t types.Type) bool {
	if c, ok := t.Underlying().(*types.Chan); ok {
		t = c.Elem()
	}
	n := ssax.NamedOf(t)
	return n != nil && n.Obj().Pkg() != nil && ti.cat.HasPackage(n.Obj().Pkg().Path())
}

// isRecord reports whether t is a struct declared in the analyzed code, or a
// pointer to or slice of one.
func (ti *typeInfo) isRecord(t types.Type) bool {
	if !ti.isAnalyzedType(t) {
		return false
	}
	_, ok := ssax.NamedOf(t).Underlying().(*types.Struct)
	return ok
}

// deliveryOf reports whether t is a message or envelope type, and returns its
// broker if known.
func (ti *typeInfo) deliveryOf(t types.Type) (broker string, ok bool) {
	if ti.Of(t) == catalog.Message {
		return ti.brokerOf(t), true
	}
	return ti.envelopeBroker(t)
}

// envelopeBroker reports whether t is or points to an envelope, and returns its broker.
func (ti *typeInfo) envelopeBroker(t types.Type) (broker string, ok bool) {
	if n, isNamed := types.Unalias(typeutil.Dereference(t)).(*types.Named); isNamed {
		broker, ok = ti.envelopes[n.Origin()]
	}
	return broker, ok
}

// brokerOf returns the broker that the catalog lists for t, or "".
func (ti *typeInfo) brokerOf(t types.Type) string {
	s := ssax.TypeSymbol(t)
	e, _ := ti.cat.Type(s.Package, s.Name)
	return e.Broker
}

// holdsMessages reports whether t is a slice of messages or a user-defined struct
// with a message field, and returns their broker.
func (ti *typeInfo) holdsMessages(t types.Type) (broker string, ok bool) {
	if s, ok := t.Underlying().(*types.Slice); ok {
		return ti.brokerOf(s.Elem()), ti.Of(s.Elem()) == catalog.Message
	}
	n, ok := types.Unalias(typeutil.Dereference(t)).(*types.Named)
	if !ok || n.Obj().Pkg() == nil || !ti.analyzed[n.Obj().Pkg()] {
		return "", false
	}
	if s, ok := n.Underlying().(*types.Struct); ok {
		for f := range s.Fields() {
			if ti.Of(f.Type()) == catalog.Message {
				return ti.brokerOf(f.Type()), true
			}
		}
	}
	return "", false
}

// isMessageChan reports whether t is a channel of messages or envelopes.
func (ti *typeInfo) isMessageChan(t types.Type) bool {
	c, ok := t.Underlying().(*types.Chan)
	if !ok {
		return false
	}
	_, known := ti.deliveryOf(c.Elem())
	return known || ti.isUnknownMessage(c.Elem())
}

// isData reports whether t can be part of a message or row. Handles, contexts,
// errors, bools, functions and services cannot.
func (ti *typeInfo) isData(t types.Type) bool { return ti.data.get(t, ti.computeData) }

func (ti *typeInfo) computeData(t types.Type) bool {
	if ssax.IsContext(t) || ssax.IsError(t) || ssax.IsBool(t) {
		return false
	}
	if c := ti.Of(t); c != "" && c != catalog.Message {
		return false
	}
	if p, ok := t.Underlying().(*types.Pointer); ok {
		t = p.Elem()
		if _, ok := t.Underlying().(*types.Pointer); ok {
			return ti.isData(t)
		}
	}
	if _, role := generated.EntType(t); role == generated.EntEntity {
		return true
	}
	switch u := t.Underlying().(type) {
	case *types.Signature, *types.Chan:
		return false
	case *types.Struct:
		return !ssax.HasField(u, ti.isService)
	}
	return true
}

// isService reports whether a field of type t makes its struct a service rather
// than data.
func (ti *typeInfo) isService(t types.Type) bool {
	if c := ti.Of(t); c != "" && c != catalog.Message {
		return true
	}
	if ssax.IsError(t) {
		return false
	}
	switch u := t.Underlying().(type) {
	case *types.Signature, *types.Chan:
		return true
	case *types.Interface:
		return u.NumMethods() > 0
	}
	return false
}

// hasNoLineage reports whether t is a context, error, handle or function type, none
// of which carries data.
func (ti *typeInfo) hasNoLineage(t types.Type) bool { return ti.noLineage.get(t, ti.computeNoLineage) }

func (ti *typeInfo) computeNoLineage(t types.Type) bool {
	if ssax.IsContext(t) || ssax.IsError(t) {
		return true
	}
	switch ti.Of(t) {
	case catalog.Pool, catalog.Tx, catalog.Either, catalog.Producer:
		return true
	}
	return ssax.IsFunc(t)
}

// isRequest is [ssax.IsRequest].
func (ti *typeInfo) isRequest(t types.Type) bool { return ti.requests.get(t, ssax.IsRequest) }

// holdsMessageID reports whether t is among the [catalog.MessageIDHolders], points to one, or is a list of them.
func (ti *typeInfo) holdsMessageID(t types.Type) bool {
	named := ssax.NamedOf(t)
	return named != nil && ti.idHolders.get(named, func(t types.Type) bool { return catalog.MessageIDHolders.Has(ssax.QualifiedName(t)) })
}

// mayBeStore reports whether a method of t may query a store rather than inspect
// its receiver.
func (ti *typeInfo) mayBeStore(t types.Type) bool {
	return types.IsInterface(t) || ti.Of(t) != ""
}
