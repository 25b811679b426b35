package store

import (
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/lower"
	"github.com/deliverylint/deliverylint/internal/sqltext"
)

// raise is a column of a row that is already there to which the insert adds.
func raise(e *ir.Effect) *Repeat {
	for _, c := range e.Data.Clauses {
		if c.Kind != lower.Raised {
			continue
		}
		for _, set := range sqltext.ParseText("UPDATE t SET " + c.Text)[0].Set {
			if set.From == sqltext.FromDelta && !heuristic.Counts(set.Name) {
				return &Repeat{Kind: RepeatAdd, Column: set.Name}
			}
		}
	}
	return nil
}
