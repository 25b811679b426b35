package main

import (
	"context"
	"go/token"
	"strings"

	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/internal/base/witness"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
	"github.com/deliverylint/deliverylint/internal/run/runner"
)

// A result has an entry for each case that answers in a module or service.
type result map[string]change

// A change counts the findings that a case hides and causes.
type change struct{ Hides, Causes int }

func (r result) add(other result) {
	for name, c := range other {
		r[name] = change{r[name].Hides + c.Hides, r[name].Causes + c.Causes}
	}
}

// measureModule loads and lowers the module in dir, and measures the rules on it.
// Packages that do not compile are left out.
func measureModule(ctx context.Context, dir string, heuristics bool) (result, error) {
	var programs []*engine.Result
	var err error
	inEarlierStages := witness.Observe("", func() {
		_, err = runner.Inspect(ctx, runner.Config{Dir: dir, Patterns: []string{"./..."}}, dir, func(m *runner.Module) {
			m.Program.Lowerer.Release()
			programs = append(programs, m.Program)
		})
	})
	if err != nil {
		return nil, err
	}
	r := result{}
	for _, name := range inEarlierStages {
		r[name] = change{}
	}
	for _, p := range programs {
		for _, rule := range analyzers.All() {
			r.add(measureRule(ctx, rule, p, heuristics))
		}
	}
	return r, ctx.Err()
}

// measureRule runs a rule, and then again without each case that has answered, and
// without each such heuristic if heuristics is set.
func measureRule(ctx context.Context, rule analyzers.Rule, p *engine.Result, heuristics bool) result {
	forget(p)
	baseline, answered := findingsWithout("", rule, p)
	r := result{}
	for _, name := range answered {
		if ctx.Err() != nil {
			break
		}
		switch {
		case !isHeuristic(name):
			r[name] = changeWithout(name, rule, p, baseline)
		case heuristics: // the results that rules share depend on heuristics, but not on cases
			forget(p)
			r[name] = changeWithout(name, rule, p, baseline)
			forget(p)
		default:
			r[name] = change{}
		}
	}
	return r
}

func isHeuristic(name string) bool { return strings.HasPrefix(name, heuristic.NamePrefix) }

// changeWithout compares the findings of a rule that lacks one case with the baseline. A later
// case may rely on that one, and panic without it. Then no change is counted.
func changeWithout(off string, rule analyzers.Rule, p *engine.Result, baseline map[token.Position]bool) change {
	defer func() {
		if recover() != nil {
			forget(p)
		}
	}()
	findings, _ := findingsWithout(off, rule, p)
	return change{Hides: countMissing(findings, baseline), Causes: countMissing(baseline, findings)}
}

// forget drops what earlier runs of the rules have computed.
func forget(p *engine.Result) {
	p.DropCaches()
	p.Recovery = recovery.Find(p.Program)
}

// findingsWithout runs a rule with one case switched off. It returns the positions of the
// findings and the cases that answered.
func findingsWithout(off string, rule analyzers.Rule, p *engine.Result) (map[token.Position]bool, []string) {
	found := map[token.Position]bool{}
	answered := witness.Observe(off, func() {
		for _, f := range check.Findings(rule.Name, rule.Run, p, nil) {
			found[f.Pos] = true
		}
	})
	return found, answered
}

// countMissing returns the number of elements of a that b lacks.
func countMissing(a, b map[token.Position]bool) (n int) {
	for pos := range a {
		if !b[pos] {
			n++
		}
	}
	return n
}
