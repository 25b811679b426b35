package runner

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file gives findings what a suggested command needs to name them; see named.go.

// markSharedLines sets SharesLine for the findings that FILE:LINE does not identify, because their line
// has another finding. list must be sorted by position.
func markSharedLines(list []finding.Finding) {
	for i := 1; i < len(list); i++ {
		if a, b := &list[i-1], &list[i]; a.Pos.Filename == b.Pos.Filename && a.Pos.Line == b.Pos.Line {
			a.SharesLine, b.SharesLine = true, true
		}
	}
}

// setFingerprints gives the findings of one job their fingerprints, so that their repair plans can
// name them. Fingerprints are computed from a sorted list without duplicates, but list must keep its
// order, so they are computed on a copy.
func setFingerprints(list []finding.Finding) {
	distinct := finding.Dedup(slices.Clone(list))
	finding.Fingerprint(distinct)
	type key struct{ place, name string }
	keyOf := func(f *finding.Finding) key { return key{place: f.Pos.String(), name: f.Name()} }
	fingerprints := map[key]string{}
	for i := range distinct {
		fingerprints[keyOf(&distinct[i])] = distinct[i].Fingerprint
	}
	for i := range list {
		list[i].Fingerprint = fingerprints[keyOf(&list[i])]
	}
}
