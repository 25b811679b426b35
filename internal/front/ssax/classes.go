package ssax

import (
	"cmp"
	"go/types"
	"slices"
	"sync"

	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/front/generated"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// Classifier assigns catalog classes, such as transaction, pool or message, to
// types. It caches its results and is safe for concurrent use.
type Classifier struct {
	cat         *catalog.Catalog
	classes     memo.Map[*types.Named, catalog.Class] // cache of Of
	holdsHandle memo.Map[types.Type, bool]            // cache of MayHoldHandle

	mu     sync.Mutex // guards search
	search memo.Search[types.Type, bool]
}

// NewClassifier returns a classifier for the types in cat.
func NewClassifier(cat *catalog.Catalog) *Classifier {
	return &Classifier{cat: cat}
}

// Of returns the class of t, or "" if it has none.
func (c *Classifier) Of(t types.Type) catalog.Class {
	switch t := types.Unalias(t).(type) {
	case *types.Named:
		return memo.Get(&c.classes, t, func(t *types.Named) catalog.Class { return c.compute(t, map[types.Type]bool{}) })
	case *types.Pointer:
		return c.Of(t.Elem())
	case *types.Interface, *types.TypeParam:
		return c.ofInterface(t.Underlying().(*types.Interface))
	}
	return ""
}

// compute classifies t unless it has been seen, because embedding can be cyclic.
func (c *Classifier) compute(t types.Type, seen map[types.Type]bool) catalog.Class {
	t = types.Unalias(t)
	if seen[t] {
		return ""
	}
	seen[t] = true
	if _, role := generated.EntType(t); role == generated.EntEntity {
		return "" // it embeds a handle, but is data
	} else if role == generated.EntTx {
		return catalog.Tx
	} else if role != generated.NotEnt {
		return catalog.Either
	}
	n, ok := t.(*types.Named)
	if ok && n.Obj().Name() == "Unit" && IsUnitPackage(n.Obj().Pkg()) {
		return catalog.Tx
	}
	if ok && hasAckMethods(n) {
		return catalog.Message
	}
	if ok && n.Obj().Pkg() != nil {
		if e, ok := c.cat.Type(n.Obj().Pkg().Path(), n.Obj().Name()); ok {
			return e.Class
		}
	}
	switch u := t.Underlying().(type) {
	case *types.Struct:
		if ok {
			return c.ofEmbedded(u, seen)
		}
	case *types.Interface:
		return c.ofInterface(u)
	}
	return ""
}

// hasAckMethods reports whether n looks like a delivered message: it has methods to
// acknowledge and to reject, but none to publish or subscribe.
//
// The types that embed n are listed in outer, because embedding can be cyclic.
func hasAckMethods(n *types.Named, outer ...*types.Named) bool {
	if slices.Contains(outer, n) {
		return false
	}
	if s, ok := n.Underlying().(*types.Struct); ok { // promoted methods
		for f := range s.Fields() {
			if e := NamedOf(f.Type()); f.Embedded() && e != nil && hasAckMethods(e, append(outer, n)...) {
				return true
			}
		}
	}
	return HasMethodLike(n, heuristic.AckMethod) && HasMethodLike(n, heuristic.RejectMethod) && !HasMethodLike(n, heuristic.BrokerClientMethod)
}

// HasMethodLike reports whether the name of one of the [Methods] of n matches rule.
func HasMethodLike(n *types.Named, rule *heuristic.Rule) bool {
	for m := range Methods(n) {
		if rule.Matches(m.Name()) {
			return true
		}
	}
	return false
}

// ofEmbedded returns the class of the database handle that s embeds, as in struct{
// *sql.Tx }.
func (c *Classifier) ofEmbedded(s *types.Struct, seen map[types.Type]bool) catalog.Class {
	for f := range s.Fields() {
		if !f.Embedded() {
			continue
		}
		if got := c.compute(typeutil.Dereference(f.Type()), seen); got == catalog.Tx || got == catalog.Pool || got == catalog.Either {
			return got
		}
	}
	return ""
}

// ofInterface classifies a user-defined interface such as DBTX by the driver
// methods that it declares.
func (c *Classifier) ofInterface(i *types.Interface) catalog.Class {
	if i.NumMethods() == 0 || i.NumMethods() > limit.HandleMethods.Max() {
		return ""
	}
	sql, commit, rollback, begin := false, false, false, false
	for m := range i.Methods() {
		switch m.Name() {
		case "Exec", "ExecContext", "Query", "QueryContext", "QueryRow", "QueryRowContext":
			sql = sql || DriverByResult(m.Signature()) != ""
		case "Commit":
			commit = true
		case "Rollback":
			rollback = true
		case "Begin", "BeginTx":
			begin = true
		}
	}
	switch {
	case sql && commit && rollback:
		return catalog.Tx
	case sql && begin:
		return catalog.Pool
	case sql:
		return catalog.Either
	}
	return ""
}

// DriverByResult returns the qualified name of the driver handle whose result types
// appear in sig, or "".
func DriverByResult(sig *types.Signature) (driver string) {
	for v := range sig.Results().Variables() {
		t := TypeSymbol(v.Type())
		driver = cmp.Or(driver, catalog.DriverReturning(t.Package, t.Name))
	}
	return driver
}

// IsTime reports whether the named type behind t is time.Time.
func IsTime(t types.Type) bool { return TypeSymbol(t) == catalog.Symbol{Package: "time", Name: "Time"} }

// MayHoldHandle reports whether a value of type t can be or contain a handle,
// channel or function.
func (c *Classifier) MayHoldHandle(t types.Type) bool {
	switch t := t.(type) { // these types are too many to cache
	case nil, *types.Basic:
		return false
	case *types.Pointer:
		return c.MayHoldHandle(t.Elem())
	case *types.Slice:
		return c.MayHoldHandle(t.Elem())
	case *types.Array:
		return c.MayHoldHandle(t.Elem())
	}
	return memo.Get(&c.holdsHandle, t, func(t types.Type) bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		return c.reachesHandle(t)
	})
}

// reachesHandle is the search behind MayHoldHandle. The caller holds c.mu.
func (c *Classifier) reachesHandle(t types.Type) bool {
	if p, ok := t.(*types.Pointer); ok {
		return c.reachesHandle(p.Elem())
	}
	return memo.Visit(&c.search, t, func() bool { return c.computeMayHoldHandle(t) })
}

func (c *Classifier) computeMayHoldHandle(t types.Type) bool {
	if t, ok := t.(*types.Tuple); ok { // a comma-ok result
		return t.Len() > 0 && c.reachesHandle(t.At(0).Type())
	}
	if cl := c.Of(t); cl != "" && cl != catalog.Message {
		return true
	}
	if n, ok := types.Unalias(t).(*types.Named); ok && n.Obj().Pkg() != nil && c.cat.HasPackage(n.Obj().Pkg().Path()) {
		return c.Of(t) != catalog.Message
	}
	switch u := t.Underlying().(type) {
	case *types.Signature, *types.Chan:
		return true
	case *types.Interface:
		return !IsError(t)
	case interface{ Elem() types.Type }:
		return c.reachesHandle(u.Elem())
	case *types.Struct:
		return HasField(u, c.reachesHandle)
	}
	return false
}

// IsBool reports whether the underlying type of t is bool.
func IsBool(t types.Type) bool {
	b, ok := t.Underlying().(*types.Basic)
	return ok && b.Kind() == types.Bool
}
