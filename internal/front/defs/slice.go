package defs

import (
	"cmp"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
)

// Edges is a set of the ways in which a value depends on others in its function.
type Edges uint8

const (
	// Copies lead from a conversion, load, tuple element or reslicing to its operand.
	Copies Edges = 1 << iota
	// Assignments lead from a phi or variable to the values assigned to it or its elements.
	Assignments
	// Fields and Elements lead from a selection to its struct or container.
	Fields
	Elements
	// Members lead from a struct or map to the values stored in it.
	Members
	// Operands lead from a call, closure, operator or index to its other inputs.
	Operands
	// Receivers are the Operands that lead from a method call to its receiver.
	Receivers
	// Writers lead from a variable to the calls that receive its address.
	Writers

	AllEdges = ^Edges(0)
)

// Slice walks the backward slice of roots within their function, depth first. It
// calls visit once for each value, and follows the edges that visit returns.
func Slice(visit func(ssa.Value) Edges, roots ...ssa.Value) {
	s := slicer{visit: visit}
	s.values(roots...)
}

// Find returns the first value in the slice of v along edges that satisfies match, or nil.
func Find(v ssa.Value, edges Edges, match func(ssa.Value) bool) (found ssa.Value) {
	Slice(func(v ssa.Value) Edges {
		if found == nil && !match(v) {
			return edges
		}
		found = cmp.Or(found, v)
		return 0
	}, v)
	return found
}

type slicer struct {
	visit func(ssa.Value) Edges
	seen  valueSet
}

func (s *slicer) values(values ...ssa.Value) {
	for _, v := range values {
		if v != nil && s.seen.add(v) {
			if edges := s.visit(v); edges != 0 {
				s.follow(v, edges)
			}
		}
	}
}

func (s *slicer) follow(v ssa.Value, edges Edges) {
	first, rest := Operands, Operands
	switch v := v.(type) {
	case *ssa.Call:
		if recv, _ := ssax.ReceiverAndArgs(&v.Call); edges&Receivers != 0 {
			s.values(recv)
		}
	case *ssa.Alloc, *ssa.FreeVar, *ssa.MakeMap:
		s.stores(v, Assignments, edges)
		return
	case *ssa.Phi:
		first, rest = Assignments, Assignments
	case *ssa.UnOp, *ssa.Extract, *ssa.Slice, *ssa.Convert, *ssa.ChangeType, *ssa.ChangeInterface, *ssa.MakeInterface, *ssa.TypeAssert:
		first = Copies
	case *ssa.Field, *ssa.FieldAddr:
		first = Fields
	case *ssa.Index, *ssa.IndexAddr, *ssa.Lookup, *ssa.Next, *ssa.Range:
		first = Elements
	}
	if instr, ok := v.(ssa.Instruction); ok && edges&(first|rest) != 0 {
		for _, operand := range ssax.AppendOperands(make([]ssa.Value, 0, 8), instr) {
			if edges&first != 0 {
				s.values(operand)
			}
			first = rest
		}
	}
}

// stores visits the values and calls that write through addr. A store is an edge of
// the given kind.
func (s *slicer) stores(addr ssa.Value, kind, edges Edges) {
	for _, use := range *addr.Referrers() {
		switch use := use.(type) {
		case *ssa.Store:
			if use.Addr == addr && edges&kind != 0 {
				s.values(use.Val)
			} else if element, ok := use.Addr.(*ssa.IndexAddr); ok && use.Val == addr && edges&Writers != 0 {
				if list, ok := element.X.(*ssa.Alloc); ok && list.Comment == "varargs" {
					s.stores(list, 0, Writers)
				}
			}
		case *ssa.MapUpdate:
			if use.Map == addr && edges&Members != 0 {
				s.values(use.Key, use.Value)
			}
		case *ssa.FieldAddr:
			s.stores(use, Members, edges)
		case *ssa.IndexAddr, *ssa.MakeInterface:
			s.stores(use.(ssa.Value), kind, edges)
		case *ssa.Slice:
			if kind == 0 { // the variadic argument that holds the address
				s.stores(use, 0, edges)
			}
		case *ssa.Call:
			if edges&Writers != 0 && use.Call.Value != addr {
				s.values(use)
			}
		}
	}
}
