package lower

import (
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"
	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
)

// This file finds the methods and idempotency keys of outgoing requests.

var httpMethods = []string{"GET", "HEAD", "OPTIONS", "POST", "PUT", "PATCH", "DELETE"}

// requestMethod returns the HTTP method that c is given as a constant or in a request,
// or that the name of a net/http helper implies. It returns "" if there is no single one.
func (ix *funcIndex) requestMethod(c *ssa.CallCommon) string {
	for _, a := range c.Args {
		if k, ok := a.(*ssa.Const); ok && slices.Contains(httpMethods, ssax.ConstValue(k).Name) {
			return ssax.ConstValue(k).Name
		}
		if isHTTPRequest(a) {
			if methods := ix.methodsOf(a); len(methods) == 1 && slices.Contains(httpMethods, methods[0]) {
				return methods[0]
			}
		}
	}
	if fn := c.StaticCallee(); fn != nil && fn.Pkg != nil && fn.Pkg.Pkg.Path() == "net/http" {
		switch fn.Name() {
		case "Post", "PostForm":
			return "POST"
		case "Get", "Head":
			return "GET"
		}
	}
	return ""
}

func isHTTPRequest(v ssa.Value) bool {
	return typeutil.IsPointerToTypeWithName(v.Type(), "net/http.Request")
}

// methodsOf returns the distinct methods of a request, with "" for one that is not constant.
func (ix *funcIndex) methodsOf(request ssa.Value) []string {
	var methods []string
	add := func(v defs.Value) {
		method, _ := ix.constant(v)
		methods = append(methods, method)
	}
	requests := []defs.Value{defs.Local(request)}
	for i := 0; i < len(requests); i++ {
		contents := ix.tracer.Contents(requests[i])
		for _, m := range contents.Members {
			if m.Field == "Method" {
				add(m.Value)
			}
		}
		for _, def := range contents.Defs {
			switch x := def.SSA.(type) {
			case *ssa.Alloc, *ssa.Const:
			case *ssa.Call: // NewRequest takes the method first; Clone and WithContext keep it
				at := slices.IndexFunc(x.Call.Args, func(a ssa.Value) bool { return ssax.IsString(a.Type()) || isHTTPRequest(a) })
				if at < 0 {
					return nil
				}
				if arg := def.With(x.Call.Args[at]); !isHTTPRequest(arg.SSA) {
					add(arg)
				} else if !slices.Contains(requests, arg) {
					requests = append(requests, arg)
				}
			default:
				return nil
			}
		}
	}
	slices.Sort(methods)
	return slices.Compact(methods)
}

// linkKey records the calls that may follow, and those that carry, the key that set sets.
func (ix *funcIndex) linkKey(key *ir.RetryOption, set ssa.Instruction) {
	var holders []ssa.Value
	switch set := set.(type) {
	case *ssa.Store:
		holders = containers(set.Addr)
	case *ssa.MapUpdate:
		holders = containers(set.Map)
	case *ssa.Call:
		recv, _ := ssax.ReceiverAndArgs(&set.Call)
		holders = append(containers(recv), set)
	}
	home := set.Block()
	later := slices.Clone(home.Instrs[slices.Index(home.Instrs, set):])
	for block := range cfg.Reachable(func(b *ssa.BasicBlock) []*ssa.BasicBlock {
		return slices.DeleteFunc(slices.Clone(b.Succs), func(next *ssa.BasicBlock) bool { return next == home })
	}, home) {
		if !block.Dominates(home) {
			later = append(later, block.Instrs...)
		}
	}
	for _, instr := range later {
		if call, ok := instr.(ssa.CallInstruction); ok {
			key.Before = append(key.Before, ix.nodeID(call))
			if instr == set || ix.carries(call.Common(), holders) {
				key.CarriedBy = append(key.CarriedBy, ix.nodeID(call))
			}
		}
	}
}

// containers returns v and the values that it is a copy or a part of.
func containers(v ssa.Value) (out []ssa.Value) {
	defs.Slice(func(v ssa.Value) defs.Edges {
		out = append(out, v)
		if call, ok := v.(*ssa.Call); ok { // req.Header(), or a setter that returns its receiver
			recv, _ := ssax.ReceiverAndArgs(&call.Call)
			if ssax.IsMap(v.Type()) || recv != nil && types.Identical(recv.Type(), v.Type()) {
				return defs.Receivers
			}
		}
		return defs.Copies | defs.Assignments | defs.Fields | defs.Elements
	}, v)
	return out
}

// carries reports whether an operand of c is built from one of holders. The response
// to a request does not carry its key.
func (ix *funcIndex) carries(c *ssa.CallCommon, holders []ssa.Value) (found bool) {
	isHolder := func(v ssa.Value) bool { return slices.Contains(holders, v) }
	defs.Slice(func(v ssa.Value) defs.Edges {
		found = found || isHolder(v)
		switch v := v.(type) {
		case *ssa.Field, *ssa.FieldAddr:
			found = found || slices.ContainsFunc(containers(v), isHolder)
			return 0
		case *ssa.Call:
			if ix.entries.has(v) {
				return 0
			}
		}
		return defs.AllEdges
	}, append([]ssa.Value{c.Value}, c.Args...)...)
	return found
}
