package engine

import (
	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
)

// This file finds the first failure of an end-to-end test while its other scenarios are still running.
// What it finds is only shown to the user. The verdicts come from [Test.Outcomes].

// previewScenarios receives the given number of scenarios from t.finished, until one of them has failed.
// It passes that failure to [Spec.OnFailure]. The error is that of a further fault-free run.
func (t *Test) previewScenarios(count int) error {
	j := t.NewJudge(nil)
	for range count {
		scenario := <-t.finished
		if t.outdated.Load() != nil {
			return nil
		}
		for _, e := range t.executions[scenario]() {
			summary, err := t.preview(j, scenario, e)
			if err != nil {
				return err
			}
			if summary != "" && t.outdated.Load() == nil {
				t.OnFailure(summary)
				return nil
			}
		}
	}
	return nil
}

// preview describes the failure of e, a run of the scenario, in one line. It returns "" if e passes, or if
// that depends on runs which must wait for the end of the other scenarios. Only if e seems to have failed
// does preview make a fault-free run, which may show that the wrong value is a generated one.
func (t *Test) preview(j *judge.Judge, scenario *plan.Scenario, e *execution) (summary string, err error) {
	if e.Variant != nil {
		scenario = e.Variant
	}
	if e.Err != nil {
		return j.Preview(scenario, &e.Outcome), nil
	}
	if needsOtherRuns(scenario, e) {
		return "", nil
	}
	summarize := func() string {
		copied := *e
		t.findDifferences(&copied, nil)
		return j.Preview(scenario, t.completeOutcome(scenario, &copied))
	}
	summary = summarize()
	if summary == "" || !t.comparedAt.Before(e.ended) {
		return summary, nil
	}
	if err := t.learn(t.template); err != nil {
		return "", err
	}
	return summarize(), nil
}

// needsOtherRuns reports whether [Test.compare] may need more than a fault-free run to judge e, a run of
// the scenario.
func needsOtherRuns(scenario *plan.Scenario, e *execution) bool {
	switch scenario.Script {
	case plan.SlowRelay, plan.Spread, plan.SpreadOverReplicas: // these ask whether the order matters
		return true
	}
	return scenario.Swap > 0 || scenario.Plainer != nil || e.faults.HasEndedByTime()
}
