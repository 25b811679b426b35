package ssax

import (
	"go/types"

	"github.com/deliverylint/deliverylint/internal/catalog"
)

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
