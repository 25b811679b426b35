package runner

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/check/explain"
	fixfacts "github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file runs the rules in the background, and watches how far they are.

// maxParallelRules bounds memory: each running rule holds its own path summaries.
const maxParallelRules = 4

// A ruleRun is one run of a rule. Only the goroutine that waits uses isFinished and err.
type ruleRun struct {
	rule       analyzers.Rule
	pass       *check.Pass
	hasStarted atomic.Bool
	isFinished bool
	err        error // the panic of the rule
}

type ruleRuns []*ruleRun

// A ruleEnd says that a rule has returned, or has panicked with err.
type ruleEnd struct {
	run *ruleRun
	err error
}

func newRuleRuns(p *engine.Result, rules []analyzers.Rule, traceAt func(ir.Position) bool) (runs ruleRuns) {
	for _, rule := range rules {
		pass := check.NewPass(rule.Name, p)
		if traceAt != nil {
			pass.Trace = &paths.Trace{At: traceAt}
		}
		runs = append(runs, &ruleRun{rule: rule, pass: pass})
	}
	return runs
}

// start runs the rules a few at a time, and starts no more once ctx is done.
func (runs ruleRuns) start(ctx context.Context) <-chan ruleEnd {
	waiting, ended := make(chan *ruleRun, len(runs)), make(chan ruleEnd, len(runs))
	// The slowest rule starts first, since the phase lasts until it ends.
	slowest := slices.IndexFunc(runs, func(r *ruleRun) bool { return r.rule.Name == rulename.EarlyAck })
	if slowest >= 0 {
		waiting <- runs[slowest]
	}
	for i, r := range runs {
		if i != slowest {
			waiting <- r
		}
	}
	close(waiting)
	for range min(runtime.GOMAXPROCS(0), maxParallelRules) {
		go func() {
			for r := range waiting {
				if ctx.Err() != nil {
					return
				}
				r.hasStarted.Store(true)
				ended <- ruleEnd{r, crash.Try(func() { fixfacts.Record(r.rule.Name, r.rule.Run, r.pass) })}
			}
		}()
	}
	return ended
}

// wait returns once all rules have ended or ctx is done. It calls progress, which may be nil, each second.
func (runs ruleRuns) wait(ctx context.Context, ended <-chan ruleEnd, progress func(string)) {
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	finished := 0
	finish := func(end ruleEnd) {
		end.run.isFinished, end.run.err = true, end.err
		finished++
	}
	for finished < len(runs) && ctx.Err() == nil {
		select {
		case end := <-ended:
			finish(end)
		case <-ctx.Done():
		case <-tick.C:
			if progress != nil {
				status := fmt.Sprintf("running the rules, %d of %d done; %s", finished, len(runs), runs.describeRunning())
				progress(strings.TrimSuffix(status, "; "))
			}
		}
	}
	for len(ended) > 0 { // select may have preferred ctx to a finished rule
		finish(<-ended)
	}
}

// describeRunning names the rules that are running, and the functions that they have reached.
func (runs ruleRuns) describeRunning() string {
	var parts []string
	for _, r := range runs {
		if r.isFinished || !r.hasStarted.Load() {
			continue
		}
		place := "its start"
		if f := r.pass.Reached(); f != nil {
			place = explain.QualifiedTitle(r.pass.Prog.Program, new(ir.Func), f)
		}
		parts = append(parts, r.rule.Name+" at "+place)
	}
	return strings.Join(parts, ", ")
}
