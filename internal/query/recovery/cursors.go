package recovery

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// This file tells a position that a poll keeps from one that pages through a single pass.

// IsCursor reports whether the bound of s comes from an earlier read and outlives one pass
// over the table, unlike the position of a paginated scan.
func (ix *Index) IsCursor(s Statement, bound *ir.Lineage) bool {
	tracer := ix.tracer
	if from := tracer.At(s.Path, bound); !from.Has(ir.FromStored) || from.Has(ir.FromMessage) {
		return false
	}
	isOfOtherTable := func(r valueflow.Read) bool {
		return r.Table != "" && s.Effect.Table != "" && !r.SeemsToShareTable(s.Effect)
	}
	if slices.ContainsFunc(tracer.ReadsAt(s.Path, bound), isOfOtherTable) {
		return s.Table.IsOutbox || ix.IsPeriodic(s.Path[0].Func.Symbol) // a stored checkpoint
	}
	chains := [][]ir.Call{s.Path}
	for _, caller := range tracer.Callers(s.Path[0].Func) {
		chains = append(chains, append([]ir.Call{caller}, s.Path...))
	}
	return slices.ContainsFunc(chains, func(path []ir.Call) bool {
		f, inputs := path[0].Func, tracer.InputsAt(path, bound)
		inField := f.Method && slices.ContainsFunc(inputs.Params, func(r ir.LineageRef) bool { return r.Index == 0 && r.Field != "" })
		return inputs.Rest.Has(ir.FromStored) && (inField || polls(path[0]))
	})
}

// polls reports whether the innermost loop around c waits on a timer.
func polls(c ir.Call) bool {
	head := cfg.InnermostLoop(c.Func, c.Func.BlockOf(c.Node))
	return c.Func.Any(func(n *ir.Node) bool {
		return n.WaitsOnTimer && cfg.InLoop(c.Func, c.Func.BlockOf(n), head)
	})
}
