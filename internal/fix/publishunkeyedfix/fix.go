// Package publishunkeyedfix repairs the findings of publishunkeyed.
package publishunkeyedfix

import (
	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// Fix makes a producer choose the partition by the hash of the key.
func Fix(p *edit.Package, f *finding.Finding) []finding.Fix {
	if f.Category != category.KeyIgnored {
		return fix.Decline("the code does not show which value identifies the entity")
	}
	edits, err := rewrite.SetOption(p, f, rewrite.First)
	if err != nil {
		return fix.Decline(err.Error())
	}
	return edits.Unsafe("partition by the hash of the key", "no key has more traffic than one partition can take", "other producers of the topic use the same hash function")
}
