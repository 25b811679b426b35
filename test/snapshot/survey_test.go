package main

import (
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
		findings: 1, unknown: map[string]int{"limit": 1},
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
	for want, r := range map[string]build.Result{
		"no report: panic": {Stderr: "panic: oops\ngoroutine 1"},
		"earlyack failed":  {Output: `{"errors": [{"message": "earlyack failed: nil map"}]}`},
		"timed out":        {Output: `{"errors": [{"message": "timed out after 5m0s: earlyack did not finish"}]}`},
	} {
		if got := measure(r).failure; !strings.HasPrefix(got, want) {
			t.Errorf("failure = %q, want %q", got, want)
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
