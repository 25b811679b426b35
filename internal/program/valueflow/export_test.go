package valueflow

import "github.com/deliverylint/deliverylint/internal/ir"

// FlowCount returns the number of summaries and inputs that the queries so far have solved.
func (tr *Tracer) FlowCount() int { return len(tr.graph.summaries) + len(tr.resolved) }

// TracedPaths traces o and returns the fields of inputs that the queries so far have resolved.
func (tr *Tracer) TracedPaths(f *ir.Func, o *ir.Lineage) (paths []string) {
	tr.Of(f, o)
	for in := range tr.resolved {
		paths = append(paths, in.ref.Field)
	}
	return paths
}
