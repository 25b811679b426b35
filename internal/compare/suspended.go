package compare

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/compare/analyzed"
	"github.com/deliverylint/deliverylint/internal/compare/match"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file keeps the comments and baseline entries that a broken consumer has only suspended:
//
//	ch.Consume(queue, "", true, ...) // the change turns on autoAck
//
//	//deliverylint:ignore checkthenact one consumer reads the queue
//	func seal(id string) error
//
// No message comes twice now, so the comment silences nothing. The repair needs it again.

// keepSuspendedComments sets res.Suspended, and drops the findings about untouched comments in those
// functions. res must hold only the new findings.
func (res *Result) keepSuspendedComments() {
	base := res.c.Base
	res.Suspended = functionsBehind(base, res.brokenConsumers())
	res.Findings = slices.DeleteFunc(res.Findings, func(f finding.Finding) bool {
		if !f.IsIdleComment || base.Adds(f.Pos) {
			return false
		}
		if f.Function == "" { // the comment covers a file
			return slices.ContainsFunc(base.Sites, func(s verdict.Result) bool {
				return base.Renumber(s.Site).Filename == f.Pos.Filename && res.Suspended[match.Function(s.Package, s.Function)]
			})
		}
		return res.Suspended[match.Function(f.Package, f.Function)]
	})
}

// brokenConsumers returns the functions in and above the findings of res that lose a message.
func (res *Result) brokenConsumers() (functions []string) {
	for _, f := range res.Findings {
		if f.Rule != rulename.EarlyAck {
			continue
		}
		functions = append(functions, match.Function(f.Package, f.Function))
		if i, ok := slices.BinarySearchFunc(res.c.Now.Sites, verdict.Result{Rule: f.Rule, Site: f.Pos}, verdict.Compare); ok {
			functions = slices.Concat(functions, res.c.Now.Sites[i].Footprint.Entries, res.c.Now.Sites[i].Handlers)
		}
	}
	for _, r := range res.removals {
		if r.Rule == rulename.EarlyAck && !r.isAccepted && !r.IsNote {
			functions = append(functions, match.Function(r.Path[0].Package, r.Path[0].Function))
		}
	}
	return functions
}

// functionsBehind returns the functions with a site of r that is not safe, and that one of the consumers reaches.
func functionsBehind(r *analyzed.Commit, consumers []string) map[string]bool {
	behind := map[string]bool{}
	for _, s := range r.Sites {
		function := match.Function(s.Package, s.Function)
		callers := slices.Concat([]string{function}, s.Footprint.Entries, s.Handlers)
		isReached := slices.ContainsFunc(callers, func(name string) bool { return slices.Contains(consumers, name) })
		if isReached && s.Verdict != verdict.Safe {
			behind[function] = true
		}
	}
	return behind
}
