package runner

import (
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file reports a faulty helper once, however many handlers call it.
//
// Only the report is folded. Comments, baselines and comparisons see the finding of each
// handler, so none of them depends on which one stands for the others.

// FoldHelpers keeps one of the findings that share a cause, and adds the others to its steps.
// It keeps the first error, or else the first finding.
func FoldHelpers(list []finding.Finding) []finding.Finding {
	var kept []finding.Finding
	for i, f := range list {
		group := sameCause(list, i)
		firstError := slices.IndexFunc(group, func(j int) bool { return list[j].Tier == finding.Error })
		if i != group[max(firstError, 0)] {
			continue
		}
		if len(group) > 1 {
			f.Message += fmt.Sprintf(" (%s causes this in %d places)", f.Cause.Function, len(group))
		}
		for _, j := range group {
			if j != i {
				step := finding.Step{Pos: list[j].Pos, Message: f.Cause.Function + " has the same fault for this caller"}
				f.Flow, f.Folded = append(slices.Clip(f.Flow), step), append(f.Folded, list[j])
			}
		}
		kept = append(kept, f)
	}
	return kept
}

// sameCause returns the indexes of the findings that are reported as one with list[i], including i.
func sameCause(list []finding.Finding, i int) (group []int) {
	if list[i].Cause == (finding.Helper{}) {
		return []int{i}
	}
	for j := range list {
		if list[j].Cause == list[i].Cause && list[j].Name() == list[i].Name() {
			group = append(group, j)
		}
	}
	return group
}
