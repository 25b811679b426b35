package paths

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/limit"
)

func TestLargeRecursionIsAbandoned(t *testing.T) {
	for _, recursive := range []bool{false, true} {
		var table summaryTable
		record := new(funcRecord)
		entry := func() *summaryEntry { return &summaryEntry{record: record, value: new(funcSummary), index: -1} }
		root := entry()
		table.solve(root, func() *funcSummary {
			for range limit.RecursiveWalks.Max() + 1 {
				table.solve(entry(), func() *funcSummary {
					if recursive {
						table.solve(root, nil)
					}
					return new(funcSummary)
				})
			}
			return new(funcSummary)
		})
		if record.isAbandoned != recursive {
			t.Errorf("recursive = %v, abandoned = %v", recursive, record.isAbandoned)
		}
	}
}
