package check

import (
	"cmp"
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/affected"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file lets a pass leave out the flows that a change cannot affect.
//
// A costly rule asks [Pass.Visits], [Pass.Affects] or [Pass.AffectsWrite] before a piece of work, and
// otherwise runs as usual. [Pass.Complete] then keeps its decisions on the affected paths, and takes the
// others from the record of an earlier revision. Rules let one decision depend on others, so their
// partial view could add or hide a finding. The result therefore stands only if it has no surprise:
// see [Record.agreesWith]. Otherwise the rule must run again, on the whole program.

// A journal holds what a pass needs to write a record, or to complete an earlier one.
type journal struct {
	decisions []decision
	// isSelective reports whether the rule has asked what to leave out. If not, it needs no record.
	isSelective bool

	// region and earlier are nil if the pass covers the whole program.
	region  *affected.Region
	earlier *Record
	// redone holds the writes of which all chains were checked.
	redone map[*ir.Node]bool
}

// StartRecord makes p keep its decisions for [Pass.Record]. If neither s nor earlier is nil, the rule
// leaves out what is outside s, and [Pass.Complete] must follow it. That modifies earlier.
func (p *Pass) StartRecord(s *affected.Region, earlier *Record) {
	p.journal = new(journal)
	if s == nil || earlier == nil {
		return
	}
	p.journal = &journal{region: s, earlier: earlier, redone: map[*ir.Node]bool{}}
	for _, hit := range earlier.Limits {
		if !s.IsInFlow(hit.Func) {
			p.Limits.Record(hit.Limit, hit.Func)
		}
	}
}

// Record returns the decisions since [Pass.StartRecord], or nil if the rule would have no use for them.
func (p *Pass) Record() *Record {
	if p.journal == nil || !p.journal.isSelective {
		return nil
	}
	return newRecord(p.journal.decisions, p.Limits.Hits())
}

// region returns the part of the program that the rule must visit, or nil for all of it.
func (p *Pass) region() *affected.Region {
	if p.journal == nil {
		return nil
	}
	p.journal.isSelective = true
	return p.journal.region
}

// Visits reports whether the rule must look at f.
func (p *Pass) Visits(f *ir.Func) bool { return p.region() == nil || p.region().Contains(f) }

// Affects reports whether the rule must decide on a call path.
func (p *Pass) Affects(path []ir.Call) bool { return p.region() == nil || p.region().Affects(path) }

// AffectsWrite reports whether the rule must decide on one of the chains to a write. It must then decide on all.
func (p *Pass) AffectsWrite(chains []paths.Chain) bool {
	i := slices.IndexFunc(chains, func(c paths.Chain) bool { return p.Affects(c.Path) || p.region().HasRival(c.Path) })
	if i >= 0 && p.region() != nil {
		path := chains[i].Path
		p.journal.redone[path[len(path)-1].Node] = true
	}
	return i >= 0
}

// A confinedRule is a state machine whose walk stays in the region of a pass.
type confinedRule struct {
	paths.Rule
	pass *Pass
}

// Options implements [paths.Rule].
func (r confinedRule) Options() paths.Options {
	opts := r.Rule.Options()
	isRoot, ignore := opts.IsRoot, opts.Ignore
	opts.IsRoot = func(f *ir.Func) bool { return r.pass.Visits(f) && (isRoot == nil || isRoot(f)) }
	opts.Ignore = func(f *ir.Func) bool { return !r.pass.Visits(f) || ignore != nil && ignore(f) }
	return opts
}

// Complete adds the earlier decisions on what the rule has left out. It reports whether the
// results of p can be used.
func (p *Pass) Complete() bool {
	j := p.journal
	if j == nil || j.region == nil {
		return true
	}
	merged, ok := j.merge()
	if !ok {
		return false
	}
	j.decisions, p.reports, p.results = nil, nil, map[token.Position]*verdict.Result{}
	for _, d := range merged {
		if d.category != "" && p.isReported(d.site) { // an omitted path came first
			d = decision{site: d.site}
		}
		p.decide(d)
	}
	return newRecord(j.decisions, nil).agreesWith(j.earlier, j.region)
}

// isRenewed reports whether the rule has decided anew on the paths of s.
func (j *journal) isRenewed(s Site) bool {
	return j.region.Affects(s.frames()) || len(s.Calls) > 0 && j.redone[s.Calls[len(s.Calls)-1].Node]
}

// merge returns the renewed decisions and the other earlier ones. The first decision on a site supplies
// its message, so each takes the place that it had. It reports false if an earlier one cites edited code.
func (j *journal) merge() ([]decision, bool) {
	type placed struct {
		decision
		index int
	}
	calls, ok := j.earlier.restore(j.region)
	if !ok {
		return nil, false
	}
	var all []placed
	vacated := map[decisionKey][]int{}
	for i := range j.earlier.Decisions {
		d := &j.earlier.Decisions[i]
		switch s := d.site(calls); {
		case j.isRenewed(s):
			key := j.earlier.keyOf(d)
			vacated[key] = append(vacated[key], i)
		case affected.Renumber(j.region.Moves, d, s.At.Node.Pos.File):
			all = append(all, placed{decision{s, d.Reason, d.Category, d.Finding}, i})
		default:
			return nil, false
		}
	}
	renewed := slices.DeleteFunc(j.decisions, func(d decision) bool { return !j.isRenewed(d.site) || j.region.IsSetup(d.site.At.Func) })
	for i, index := range places(newRecord(renewed, nil), vacated) {
		all = append(all, placed{renewed[i], index})
	}
	slices.SortStableFunc(all, func(a, b placed) int { return cmp.Compare(a.index, b.index) })
	merged := make([]decision, len(all))
	for i := range all {
		merged[i] = all[i].decision
	}
	return merged, true
}

// places returns an ascending index for each of the renewed decisions. They fill the places that their
// earlier forms have vacated, and a new one follows its predecessor.
func places(renewed *Record, vacated map[decisionKey][]int) (indices []int) {
	index := 0
	for i := range renewed.Decisions {
		if key := renewed.keyOf(&renewed.Decisions[i]); len(vacated[key]) > 0 {
			index, vacated[key] = vacated[key][0], vacated[key][1:]
		}
		indices = append(indices, index)
	}
	slices.Sort(indices) // keys are not unique, and must not reorder the decisions
	return indices
}
