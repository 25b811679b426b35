package review

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/explain"
	"github.com/deliverylint/deliverylint/internal/cli/answers"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// AddAnsweredSites adds an unknown site for each call that was answered "bug" but has no
// site in a partial program, because its handler is in an importing package. It must be
// called before [Run.Apply].
func (r *Run) AddAnsweredSites() {
	bugs := map[answers.Key]bool{}
	var rules []string
	for _, e := range r.Answers {
		if e.Answer == answers.Bug {
			bugs[e.Key()], rules = true, append(rules, e.Key().Rule)
		}
	}
	rules = names(rules)
	add := func(f *ir.Func, pos ir.Position, callee string, kind verdict.Kind) {
		for _, rule := range rules {
			s := verdict.Result{
				Rule: rule, Kind: kind, Site: pos.Start(), End: pos.End(), Package: f.Package, Function: f.Name, Callee: callee,
				Reasons: []verdict.Reason{verdict.NeedsModule.Reason()},
			}
			if bugs[keyOf(&s)] && !slices.ContainsFunc(r.Sites, func(x verdict.Result) bool { return verdict.Compare(x, s) == 0 }) {
				r.Sites = append(r.Sites, s)
			}
		}
	}
	for _, symbol := range r.Program.IR.Order {
		f := r.Program.IR.Funcs[symbol]
		if f.Synthetic || f.Test || !r.Program.IR.Targets[f.Package] {
			continue
		}
		add(f, f.Pos, explain.Title(r.Program.Program, f), verdict.Ack)
		for n := range f.Calls() {
			add(f, n.Pos, n.Text, verdict.Call)
		}
	}
	slices.SortStableFunc(r.Sites, verdict.Compare)
}
