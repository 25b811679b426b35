// Package outboxrelayfix repairs the findings of outboxrelay.
package outboxrelayfix

import (
	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// Fix locks the rows of a relay that already selects, publishes and marks them in one
// transaction.
func Fix(p *edit.Package, f *finding.Finding) []finding.Fix {
	if f.Category != category.NotLocked && f.Category != category.LockEndsEarly {
		return nil
	}
	if len(f.Flow) == 0 || !f.UnlockedInTx {
		return fix.Decline("the rows are not selected, published and marked in one transaction")
	}
	s := p.Site(f.Flow[0].Pos)
	if s == nil {
		return fix.Decline("the query is not in this package")
	}
	query, err := rewrite.AmendSQL(s)
	if err == nil {
		err = query.SkipLocked()
	}
	if err != nil {
		return fix.Decline(err.Error())
	}
	e := s.Edits()
	query.Apply(e)
	return e.Unsafe("lock the selected rows", "the database supports SKIP LOCKED", "two instances may publish different rows at the same time")
}
