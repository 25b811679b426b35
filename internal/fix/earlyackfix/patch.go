package earlyackfix

import (
	"go/ast"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// A patch collects the edits and assumptions of one fix.
type patch struct {
	// Edits are those of the file in which the fix starts.
	*edit.Edits
	change      *edit.Change
	assumptions []string

	// reported holds the calls whose failure the fix already passes on, with what then happens.
	reported map[*ast.CallExpr]retries
	// fallible holds the functions to which the fix adds an error result.
	fallible map[ast.Node]bool
	// replaced holds the exits that the fix has rewritten.
	replaced map[ast.Stmt]bool
	// pending is the ack that the fix adds at the end of the code in acked, or nil.
	pending *delivery
	acked   edit.Span
	// loops counts the retry loops that the fix adds, and exits the failures that it gives a new exit.
	loops, exits int
	// repeatsPublish reports whether another attempt sends a message again.
	repeatsPublish bool
}

func newRewrite(s *edit.Site) *patch {
	change := s.Change()
	return &patch{
		Edits: change.In(s.File), change: change,
		reported: map[*ast.CallExpr]retries{}, fallible: map[ast.Node]bool{}, replaced: map[ast.Stmt]bool{},
	}
}

func (r *patch) assume(assumption string) { r.assumptions = append(r.assumptions, assumption) }

// offer returns the fix. It is always unsafe, because it repeats work that ran at
// most once before.
func (r *patch) offer(message string) []finding.Fix {
	return r.change.Unsafe(message, append([]string{"handling a message twice is harmless"}, r.assumptions...)...)
}

// work is what a handler does for a message, and may fail to do.
const work = facts.ReadsStore | facts.WritesStore | facts.Publishes | facts.CallsOut

// effectsOf returns what the call at s may do. Unlike EffectsOf, it includes the functions that are
// passed for a parameter, such as the handlers of a generic consumer.
func effectsOf(s *edit.Site) facts.Effects {
	effects := facts.EffectsOf(s.Package, s.Call)
	for _, fn := range facts.Callees(s.Package, s.Call) {
		effects |= facts.EffectsOf(fn.Package, fn.Node)
	}
	return effects
}

// workIn returns the calls in root that do work and are not part of another call.
func workIn(f *edit.File, root ast.Node) (sites []*edit.Site) {
	ast.Inspect(root, func(n ast.Node) bool {
		call, isCall := n.(*ast.CallExpr)
		if isCall && effectsOf(f.Enclosing(call)).Any(work) {
			sites = append(sites, f.Enclosing(call))
		}
		return !isCall && !edit.Is[*ast.FuncLit](n)
	})
	return sites
}

// canFail reports whether the call at s has an error.
func canFail(s *edit.Site) bool {
	return edit.EndsInError(s.ResultsOf(s.Call)) || facts.IsGormResult(s)
}
