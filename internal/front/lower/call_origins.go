package lower

import (
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// originsOf returns the values that vs derive from, ignoring services, handles,
// contexts and constants.
func (ix *funcIndex) originsOf(vs ...ssa.Value) []ir.Origin {
	var out []ir.Origin
	budget := limit.OriginSteps.Max()
	defs.Slice(func(v ssa.Value) defs.Edges {
		if v.Parent() == nil || !ix.spend(limit.OriginSteps, &budget) {
			return 0
		}
		isData := ix.types.isData(v.Type())
		if isData {
			out = ix.addOrigin(out, v)
		}
		switch v.(type) {
		case *ssa.Call, *ssa.MakeClosure: // possibly a query under construction
			return defs.Operands
		case *ssa.FreeVar, *ssa.MakeMap:
			return defs.Members
		}
		if isData {
			return defs.AllEdges
		}
		return 0
	}, vs...)
	return out
}

// directOriginsOf returns the parameters, variables and call results that vs are
// copies or fields of. For a struct literal, it includes the values copied whole
// into its fields.
func (ix *funcIndex) directOriginsOf(vs []ssa.Value) []ir.Origin {
	var out []ir.Origin
	var variables []ssa.Value
	follow := func(edges defs.Edges) func(ssa.Value) defs.Edges {
		return func(v ssa.Value) defs.Edges {
			if out = ix.addOrigin(out, v); len(ix.fieldStores[allocOf(v)]) > 0 {
				variables = append(variables, v)
			}
			return defs.Copies | defs.Assignments | defs.Elements | edges
		}
	}
	defs.Slice(follow(defs.Fields), slices.DeleteFunc(slices.Clone(vs), func(v ssa.Value) bool { return !ix.types.isData(v.Type()) })...)
	defs.Slice(follow(defs.Members), variables...)
	return out
}

// addOrigin adds v to list if it is a parameter, variable or call.
func (ix *funcIndex) addOrigin(list []ir.Origin, v ssa.Value) []ir.Origin {
	var o ir.Origin
	switch v := v.(type) {
	case *ssa.Parameter:
		o = ir.Origin{Kind: ir.OriginParam, Index: ix.paramIndex(v)}
	case *ssa.FreeVar:
		o = ir.Origin{Kind: ir.OriginFree, Index: ix.freeIndex(v)}
	case *ssa.Call:
		o = ir.Origin{Kind: ir.OriginCall, Index: ix.nodeID(v)}
	case *ssa.Alloc:
		o = ir.Origin{Kind: ir.OriginLocal, Index: ix.cellIndex(v)}
	}
	if o.Kind == 0 || slices.Contains(list, o) {
		return list
	}
	return append(list, o)
}
