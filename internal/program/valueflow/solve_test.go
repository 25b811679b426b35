package valueflow

import (
	"fmt"
	"slices"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/ir"
)

func TestFieldOfComputedValue(t *testing.T) {
	o := &ir.Lineage{Fields: []ir.FieldLineage{{Name: "ID", Of: &ir.Lineage{Sources: ir.FromStored}}}}
	for i := range limit.CopiedRefs.Max() + 1 {
		o.Refs = append(o.Refs, ir.LineageRef{Kind: ir.RefParam, Index: i, Field: "Order"})
		want := "Order.ID"
		if i == limit.CopiedRefs.Max() {
			want = "Order"
		}
		got := selectField(o, "ID")
		if got.Sources != ir.FromStored || len(got.Refs) != len(o.Refs) || slices.ContainsFunc(got.Refs, func(r ir.LineageRef) bool { return r.Field != want }) {
			t.Errorf("field of a value with %d references = %+v, want the fields %s", len(o.Refs), got, want)
		}
	}
}

// A recursive equation that adds a field in every round must end with the whole parameter.
func TestGrowingInputsAreMerged(t *testing.T) {
	f, g := new(ir.Func), NewGraph(new(ir.Program), nil, nil, nil)
	a, rounds := NewTracer(g), 0
	var v *flow
	v = g.newFlow(func(e *evaluation) {
		rounds++
		e.inputs = append(e.inputs, input{f, ir.LineageRef{Kind: ir.RefParam, Field: fmt.Sprint("F", rounds)}})
		v.users, e.isProvisional = append(v.users, v), true
	})
	a.update(v)
	for i := 0; i < len(g.stale) && i < 10*limit.FlowInputs.Max(); i++ {
		a.update(g.stale[i])
	}
	if want := []input{{f, ir.LineageRef{Kind: ir.RefParam}}}; !slices.Equal(v.inputs, want) || rounds > limit.FlowInputs.Max()+2 {
		t.Errorf("%d inputs after %d rounds, want the whole parameter", len(v.inputs), rounds)
	}
}

// A value with a long chain of reads behind its first part still lists the read in its last.
func TestNearestReadsAreVisited(t *testing.T) {
	g, most := NewGraph(new(ir.Program), nil, nil, nil), limit.StoredFlows.Max()
	read := func(table string, parts ...part) part {
		return part{flow: &flow{traits: traits{hasRead: true}, parts: parts, leaves: leaves{reads: []*markedRead{g.internRead(Read{Table: table})}}}}
	}
	for _, length := range []int{most - 2, 3 * most} {
		chain := read("0")
		for i := 1; i < length; i++ {
			chain = read(fmt.Sprint(i), chain)
		}
		var tables []string
		g.eachRead(limit.StoredFlows, func(r *markedRead) { tables = append(tables, r.Table) }, read("root", chain, read("near")).flow)
		if want := min(length+2, most+2); len(tables) != want || !slices.Contains(tables, "near") {
			t.Errorf("chain of %d: visited %d reads, want %d with the near one", length, len(tables), want)
		}
	}
}
