package facts

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file runs the linter's rules to learn their verdicts on the steps of a handler. Unlike findings,
// verdicts also say why a call is safe. repeat.go permits a retry only on such evidence.

// Rules holds the rules whose verdicts [MayRepeat] needs. The caller passes them in, since the packages
// of the rules import this one.
type Rules struct{ MissingInbox, CheckThenAct, AssignState, EffectUnkeyed func(*check.Pass) }

// ruleVerdicts holds what the rules say, whether or not the settings turn them on or hide their findings.
// A rule covers the whole module, so one that [Record] has not seen runs only when a check first needs its verdicts.
type ruleVerdicts struct {
	pass       *check.Pass         // of no rule; it tells which calls the analysis cannot follow
	duplicates func() observations // of missinginbox: may a write run twice?
	claims     func() observations // of checkthenact: does a duplicate check work?
	order      func() observations // of assignstate: may a write run after that of a newer message?
	requests   func() observations // of effectunkeyed: may a request to another service be sent twice?
}

// verdictsOf returns the verdicts on m. The rules run only once for each module.
func (p *Program) verdictsOf(m *edit.Module, rules Rules) *ruleVerdicts {
	verdicts := edit.Shared[ruleVerdicts](m.Original())
	if verdicts.pass == nil {
		onDemand := func(name string, rule func(*check.Pass)) func() observations {
			return func() observations {
				return memo.Get(&model.Shared[recorded](p.prog.Program).byRule, name, func(string) observations { return observe(check.NewPass("", p.prog), rule) })
			}
		}
		*verdicts = ruleVerdicts{
			pass:       check.NewPass("", p.prog),
			duplicates: onDemand(rulename.MissingInbox, rules.MissingInbox),
			claims:     onDemand(rulename.CheckThenAct, rules.CheckThenAct),
			order:      onDemand(rulename.AssignState, rules.AssignState),
			requests:   onDemand(rulename.EffectUnkeyed, rules.EffectUnkeyed),
		}
	}
	return verdicts
}

// An observation is the verdict of a rule on one site, as reached by one chain of calls.
type observation struct {
	check.Site
	verdict.Reason
}

// observations holds the verdicts of one rule by the last call of their chains.
type observations map[*ir.Node][]observation

// recorded holds the verdicts of the rules that have run on a program.
type recorded struct {
	byRule memo.Map[string, observations]
}

// Record runs the named rule, and keeps its verdicts if a fix may need them.
func Record(name string, rule func(*check.Pass), pass *check.Pass) {
	switch name {
	case rulename.MissingInbox, rulename.CheckThenAct, rulename.AssignState, rulename.EffectUnkeyed:
		all := observe(pass, rule)
		if !slices.Contains(pass.On, category.Unvalidated) { // its findings are no verdicts on the code
			memo.Get(&model.Shared[recorded](pass.Prog.Program).byRule, name, func(string) observations { return all })
		}
	default:
		rule(pass)
	}
}

// observe runs a rule and returns its verdicts.
func observe(pass *check.Pass, rule func(*check.Pass)) observations {
	all := observations{}
	pass.Observe = func(s check.Site, why verdict.Reason) {
		if len(s.Calls) == 0 {
			s.Calls = []ir.Call{s.At}
		}
		if leaf := s.Calls[len(s.Calls)-1].Node; why.IsValid() {
			all[leaf] = append(all[leaf], observation{Site: s, Reason: why})
		}
	}
	rule(pass)
	return all
}

// on returns the verdicts on st whose chains start in a function on the path of st.
func (all observations) on(st step) (reasons []verdict.Reason) {
	for _, o := range all[st.Node] {
		// A verdict that is reported at a call of its chain holds only for paths through that call.
		// Any other is reported at an assignment to a field, and may hold for any path.
		isElsewhere := slices.Contains(o.Calls, o.Site.At) && !slices.Contains(st.path, o.Site.At)
		if paths.OnPath(st.path, o.Calls[0].Func) && !isElsewhere {
			reasons = append(reasons, o.Reason)
		}
	}
	return reasons
}

// alongPath returns the verdicts whose chain is exactly the path of st, or all verdicts if there are none.
// The chain matters, since another caller in the same handler may pass other values to the statement.
func (all observations) alongPath(st step) observations {
	var own []observation
	for _, o := range all[st.Node] {
		if slices.Equal(o.Calls, st.path) {
			own = append(own, o)
		}
	}
	if own == nil {
		return all
	}
	return observations{st.Node: own}
}

// provesSafe reports whether there are verdicts on st, and each is safe for a reason that is not in except.
func (all observations) provesSafe(st step, except ...verdict.Code) bool {
	reasons := all.on(st)
	return reasons != nil && !slices.ContainsFunc(reasons, func(why verdict.Reason) bool {
		return !why.IsSafe() || slices.Contains(except, why.Code)
	})
}
