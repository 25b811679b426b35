package publishoutsidetxfix

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// fixJob inserts a job in the transaction of the change. Its queue is in the same database, so no
// outbox is put in front of it.
func fixJob(p *edit.Package, f *finding.Finding) []finding.Fix {
	job, half := p.Site(f.Pos), otherHalf(p, f)
	kind := cmp.Or(f.FormerCategory, f.Category) // it tells where the insert stands
	var rows []*row
	switch {
	case job == nil:
	case kind == category.OutboxOutsideTx:
		rows = selfRows(job)
	default:
		rows = rowsOf(job)
	}
	var results []finding.Fix
	for _, r := range rows {
		results = append(results, r.offer(kind, half)...)
	}
	if len(fix.Offered(results)) == 0 && kind == category.OutboxOutsideTx && len(f.Flow) == 2 {
		results = slices.Concat(results, throughTx(job, half), throughTx(half, job))
	}
	if len(fix.Offered(results)) == 0 && job != nil {
		results = append(results, passJobDown(job, half, kind, rows)...)
	}
	switch {
	case len(fix.Offered(results)) > 1:
		return fix.Decline("several rewrites fit, and the code does not show which is intended")
	case len(results) > 0:
		return byEvidence(f, results)
	}
	return fix.Decline("no call that takes the transaction of the change can replace this one")
}
