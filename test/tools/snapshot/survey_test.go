package main

import (
	"io"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/test/internal/build"
)

func TestMeasure(t *testing.T) {
	got := measure(build.Result{
		Stderr: "limit reached:      path-states (256) in f\nrules:              2s (1.5s CPU)\nmemory from system: 70 MB\n",
		Output: `{"findings": [{}], "errors": [{"message": "undefined: x"}],
			"sites": [{"verdict": "unknown", "reasons": [{"code": "limit"}]}, {"verdict": "safe", "reasons": [{"code": "claimed"}]}]}`,
	})
	want := measurement{
		phases: map[string]time.Duration{"rules": 1500 * time.Millisecond}, memory: "70", limits: []string{"path-states"},
		findings: 1, unknown: map[string]int{"limit": 1}, census: census{sight: sightUnseen},
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
	for want, r := range map[string]build.Result{
		"no report: panic":                     {Stderr: "panic: oops\ngoroutine 1"},
		"warning: the search for fixes failed": {Stderr: "warning: the search for fixes failed: internal error in f", Output: "{}"},
		"earlyack failed":                      {Output: `{"errors": [{"message": "earlyack failed: nil map"}]}`},
		"timed out":                            {Output: `{"errors": [{"message": "timed out after 5m0s: earlyack did not finish"}]}`},
	} {
		if got := measure(r).failure; !strings.HasPrefix(got, want) {
			t.Errorf("failure = %q, want %q", got, want)
		}
	}
}

func TestDroppedWrites(t *testing.T) {
	got := measure(build.Result{Output: `{"sites": [
		{"rule": "missinginbox", "file": "a.go", "line": 1, "reasons": [{"code": "unlocked-guard"}]},
		{"rule": "missinginbox", "file": "a.go", "line": 2, "reasons": [{"code": "possible-guard"}, {"code": "unlocked-guard"}]},
		{"rule": "missinginbox", "file": "a.go", "line": 3, "reasons": [{"code": "possible-guard"}]},
		{"rule": "assignstate", "file": "a.go", "line": 4, "reasons": [{"code": "unlocked-guard"}], "calls": [{"file": "a.go", "line": 2}]},
		{"rule": "checkthenact", "file": "a.go", "line": 5, "calls": [{"file": "a.go", "line": 1}]}]}`}).dropped
	if want := []build.Position{{File: "a.go", Line: 2}}; !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestCensus(t *testing.T) {
	site := func(verdict build.Verdict, code string) build.Site {
		return build.Site{Rule: "missinginbox", Verdict: verdict, Reasons: []build.Reason{{Code: code}}}
	}
	safe, doubt := site(build.Safe, "idempotent"), site(build.Unknown, "possible-guard")
	for want, report := range map[string]build.Report{
		"unseen; blind, no gap named": {Sites: []build.Site{{Rule: "earlyack"}}},
		"unread; blind, gap: statement": {
			Sites: []build.Site{safe, doubt, site(build.Unknown, "sql-unresolved")},
			Gaps:  []build.Gap{{Kind: "statement"}, {Kind: "statement"}},
		},
		"read": {Sites: []build.Site{safe, safe, doubt, site(build.Unknown, "limit/path-states")}},
	} {
		if got := strings.Join(takeCensus(&report).causes(), "; "); got != want {
			t.Errorf("causes = %q, want %q", got, want)
		}
	}
}

func TestOutermost(t *testing.T) {
	root, sibling := build.Module{Checkout: "a", Path: "."}, build.Module{Checkout: "ab", Path: "api"}
	got := outermost([]build.Module{root, {Checkout: "a", Path: "tools"}, sibling})
	if want := []build.Module{root, sibling}; !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestCosts(t *testing.T) {
	run := func(module string, lines int, cpu time.Duration) cost {
		return cost{module: module, lines: lines, cpu: cpu}
	}
	reference := run("a", 100_000, 20*time.Second)
	for _, test := range []struct {
		costs []cost
		want  string
	}{
		{[]cost{reference, run("b", 200_000, 59*time.Second), run("small", 50_000, time.Hour)}, ""},
		{[]cost{reference, run("b", 200_000, 62*time.Second)}, "b: a line costs 1.55 times as much as in a"},
		{[]cost{run("b", 200_000, time.Second)}, "the costs were not checked"},
		{[]cost{run("small", 1_000, time.Hour)}, ""},
	} {
		err := checkCosts(io.Discard, test.costs, "a")
		if (err == nil) != (test.want == "") || err != nil && !strings.HasPrefix(err.Error(), test.want) {
			t.Errorf("%v: got %v, want %q", test.costs, err, test.want)
		}
	}
}

func TestComparisonCosts(t *testing.T) {
	measured := func(module string, compared time.Duration) cost {
		return cost{module: module, comparison: build.ComparisonCost{Plain: 10 * time.Second, Compared: compared}}
	}
	var out strings.Builder
	err := checkComparisons(&out, []cost{{module: "small"}, measured("a", 25*time.Second), measured("b", 26*time.Second)})
	if want := "b: -compare costs 2.60 plain runs; at most 2.5 are allowed"; err == nil || err.Error() != want {
		t.Errorf("got %v, want %q", err, want)
	}
	if want := "worst 2.60 (b)"; !strings.Contains(out.String(), want) {
		t.Errorf("got %q, want %q in it", &out, want)
	}
}
