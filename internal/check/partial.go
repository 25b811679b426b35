package check

import (
	"slices"
	"sync"
	"sync/atomic"

	"github.com/deliverylint/deliverylint/internal/check/impact"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// This file lets another goroutine see how far a rule is, for a run that shows its progress or
// runs out of time. A rule cannot be stopped, and may be deep in one search.

// progress is the part of a [Pass] that other goroutines may read while the rule runs.
type progress struct {
	reached atomic.Pointer[ir.Func]

	mu      sync.Mutex
	reports []decision // with copies of the findings, which the rule may still complete
}

func (p *progress) addReport(d decision) {
	d.finding = new(*d.finding)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.reports = append(p.reports, d)
}

// Reached returns the function that the rule has last turned to, or nil. It may be called while the rule runs.
func (p *Pass) Reached() *ir.Func { return p.progress.reached.Load() }

// SoFar returns a finished pass with what the rule has decided so far. It may be called while the rule runs.
//
// That is only the findings and their sites, since a site stays unsafe once it is reported. Any other
// verdict may still change with a path that the rule has yet to follow.
func (p *Pass) SoFar() *Pass {
	p.progress.mu.Lock()
	reports := slices.Clone(p.progress.reports)
	p.progress.mu.Unlock()

	done := NewPass(p.rule, p.Prog)
	for _, hit := range p.Limits.Hits() {
		done.Limits.Record(hit.Limit, hit.Func)
	}
	for _, d := range reports {
		done.violations[d.finding.Pos] = append(done.violations[d.finding.Pos], impact.Violation{Finding: d.finding, Site: d.site.code()})
		done.decide(d)
	}
	return done
}
