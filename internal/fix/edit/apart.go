package edit

import "github.com/deliverylint/deliverylint/internal/result/finding"

// Apart keeps only the safe fixes that overlap no earlier one, because some drivers
// apply no fix at all in a file where two overlap.
func Apart(list []finding.Finding) {
	var taken []finding.Edit
	for i := range list {
		kept := list[i].Fixes[:0:0]
		for _, fix := range list[i].FixesOf(finding.Safe) {
			if !anyConflict(taken, fix.Edits) {
				kept = append(kept, fix)
				taken = append(taken, fix.Edits...)
			}
		}
		list[i].Fixes = kept
	}
}

// anyConflict reports whether one of edits overlaps a taken one, or starts at the same offset.
func anyConflict(taken, edits []finding.Edit) bool {
	for _, a := range taken {
		for _, b := range edits {
			if a.File == b.File && (a.Start == b.Start || a.Start < b.End && b.Start < a.End) {
				return true
			}
		}
	}
	return false
}
