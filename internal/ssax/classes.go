package ssax

import (
	"go/types"

	"github.com/deliverylint/deliverylint/internal/catalog"
)

// Classes tells what the values of a type are to a transaction.
type Classes struct {
	Cat  *catalog.Catalog
	memo map[types.Type]catalog.Class
	// carry tells whether a type can hold a handle or a function.
	carry map[types.Type]bool
	// Data tells whether messages and rows are made of values of a type.
	Data map[types.Type]bool
	// Carriers are the structs that deliveries are handed on in through channels, with
	// the broker's name.
	Carriers map[*types.Named]*Carrier
}

func NewClasses(cat *catalog.Catalog) *Classes {
	return &Classes{Cat: cat, memo: map[types.Type]catalog.Class{}, carry: map[types.Type]bool{}, Data: map[types.Type]bool{}, Carriers: map[*types.Named]*Carrier{}}
}

func (c *Classes) Of(t types.Type) catalog.Class {
	if t == nil {
		return ""
	}
	if got, ok := c.memo[t]; ok {
		return got
	}
	c.memo[t] = "" // cuts recursion through embedded pointers
	got := c.compute(t)
	c.memo[t] = got
	return got
}

func (c *Classes) compute(t types.Type) catalog.Class {
	t = types.Unalias(t)
	if p, ok := t.(*types.Pointer); ok {
		return c.Of(p.Elem())
	}
	n, ok := t.(*types.Named)
	if ok && acks(n) {
		return catalog.Message
	}
	if ok && n.Obj().Pkg() != nil {
		if e, ok := c.Cat.Type(n.Obj().Pkg().Path(), n.Obj().Name()); ok {
			return e.Class
		}
	}
	switch u := t.Underlying().(type) {
	case *types.Struct:
		if ok {
			return c.ofEmbedded(u)
		}
	case *types.Interface:
		return c.ofInterface(u)
	}
	return ""
}

// acks: a type that has Ack and a way to refuse is a delivery, unless it is where
// deliveries come from.
func acks(n *types.Named) bool {
	ack, refuse, source := false, false, false
	see := func(name string) {
		switch name {
		case "Ack":
			ack = true
		case "Nack", "Nak", "Reject", "Requeue":
			refuse = true
		case "Publish", "Consume", "Subscribe", "Receive", "Fetch":
			source = true
		}
	}
	for m := range n.Methods() {
		see(m.Name())
	}
	if s, ok := n.Underlying().(*types.Struct); ok { // promoted from what it embeds
		for f := range s.Fields() {
			if e := NamedOf(f.Type()); f.Embedded() && e != nil && e != n && acks(e) {
				return true
			}
		}
	}
	if i, ok := n.Underlying().(*types.Interface); ok {
		for m := range i.Methods() {
			see(m.Name())
		}
	}
	return ack && refuse && !source
}

// ofEmbedded: a struct that embeds a handle is one (type Txn struct{*sql.Tx}).
func (c *Classes) ofEmbedded(s *types.Struct) catalog.Class {
	for f := range s.Fields() {
		if !f.Embedded() {
			continue
		}
		if got := c.Of(f.Type()); got == catalog.Tx || got == catalog.Pool || got == catalog.Either {
			return got
		}
	}
	return ""
}

// ofInterface recognises the interfaces that users put before a handle (DBTX,
// Querier, Tx) by the signatures of the drivers they stand for.
func (c *Classes) ofInterface(i *types.Interface) catalog.Class {
	if i.NumMethods() == 0 || i.NumMethods() > 80 {
		return ""
	}
	sql, commit, rollback, begin := false, false, false, false
	for m := range i.Methods() {
		switch m.Name() {
		case "Exec", "ExecContext", "Query", "QueryContext", "QueryRow", "QueryRowContext":
			sql = sql || HandleByResult(m.Signature()) != ""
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

// HandleByResult is the catalog type that a method with this signature stands
// for, told by the driver's type among its results: "" if there is none.
func HandleByResult(sig *types.Signature) string {
	for v := range sig.Results().Variables() {
		n := NamedOf(v.Type())
		if n == nil || n.Obj().Pkg() == nil {
			continue
		}
		switch n.Obj().Pkg().Path() + "." + n.Obj().Name() {
		case "database/sql.Result", "database/sql.Rows", "database/sql.Row":
			return "database/sql.DB"
		case "github.com/jmoiron/sqlx.Rows", "github.com/jmoiron/sqlx.Row":
			return "github.com/jmoiron/sqlx.DB"
		case "github.com/jackc/pgx/v5/pgconn.CommandTag", "github.com/jackc/pgx/v5.Rows", "github.com/jackc/pgx/v5.Row":
			return "github.com/jackc/pgx/v5/pgxpool.Pool"
		case "github.com/jackc/pgconn.CommandTag", "github.com/jackc/pgx/v4.Rows", "github.com/jackc/pgx/v4.Row":
			return "github.com/jackc/pgx/v4/pgxpool.Pool"
		}
	}
	return ""
}

func IsTime(t types.Type) bool {
	n := NamedOf(t)
	return n != nil && n.Obj().Pkg() != nil && n.Obj().Pkg().Path() == "time" && n.Obj().Name() == "Time"
}

// Carries reports whether values of a type can be or hold a handle or a
// function. Others (an order, an id, a time) are not followed.
func (c *Classes) Carries(t types.Type, depth int) bool {
	if t == nil || depth == 0 {
		return false
	}
	if got, ok := c.carry[t]; ok {
		return got
	}
	c.carry[t] = false // cuts recursion
	got := c.computeCarries(t, depth)
	if got || depth == CarryDepth {
		c.carry[t] = got
	} else {
		delete(c.carry, t)
	}
	return got
}

const CarryDepth = 4

func (c *Classes) computeCarries(t types.Type, depth int) bool {
	if t, ok := t.(*types.Tuple); ok { // of a comma-ok form, taken apart later
		return t.Len() > 0 && c.Carries(t.At(0).Type(), depth)
	}
	if cl := c.Of(t); cl != "" && cl != catalog.Message {
		return true
	}
	if n, ok := types.Unalias(t).(*types.Named); ok && n.Obj().Pkg() != nil && c.Cat.HasPackage(n.Obj().Pkg().Path()) {
		return c.Of(t) != catalog.Message
	}
	switch u := t.Underlying().(type) {
	case *types.Signature, *types.Chan:
		return true
	case *types.Interface:
		return !IsError(t) && (u.NumMethods() > 0 || depth == CarryDepth)
	case *types.Pointer:
		return c.Carries(u.Elem(), depth)
	case *types.Slice:
		return c.Carries(u.Elem(), depth-1)
	case *types.Array:
		return c.Carries(u.Elem(), depth-1)
	case *types.Map:
		return c.Carries(u.Elem(), depth-1)
	case *types.Struct:
		for f := range u.Fields() {
			if c.Carries(f.Type(), depth-1) {
				return true
			}
		}
	}
	return false
}

// Deliveries change their type on the way: a client turns what a library gives it
// into messages of its own and hands these on through a channel, a consumer wraps
// each in a task for its workers. What is taken from a channel of such a type is a
// delivery, like what the library gives. It is told by the type, so that who makes
// the channel, and where it is kept, need not be known.

// Carrier is what is known of such a type: the broker of what it is made from, and the
// functions that send it.
type Carrier struct {
	Broker  string
	Feeders []string
}

func IsBool(t types.Type) bool {
	b, ok := t.Underlying().(*types.Basic)
	return ok && b.Kind() == types.Bool
}
