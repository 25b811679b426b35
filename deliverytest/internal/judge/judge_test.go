package judge

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op/optest"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// An execution is a scenario together with the outcome that a test case makes up for it.
type execution struct {
	*plan.Scenario
	*Outcome
}

// executionOf returns a scenario of the kind named kindName whose outcome has the named
// differences. Unless kind is nil, the scenario injects that kind of fault at the named operation.
// A difference that ends with "+" or "-" is a number that is too high or too low.
func executionOf(kindName string, kind *fault.Kind, operation string, differences ...string) execution {
	named := fault.Table[slices.IndexFunc(fault.Table, func(k *fault.Kind) bool { return k.Name == kindName })]
	r := execution{&plan.Scenario{Kind: named, When: "WHEN"}, new(Outcome)}
	if kind != nil {
		r.Faults = []fault.Fault{{Kind: kind, Operation: optest.ID(operation)}}
	}
	for _, name := range differences {
		d := state.Difference{Name: name, Text: name}
		switch {
		case strings.HasPrefix(name, "copies of "):
			d.Kind = state.Duplicate
		case strings.HasPrefix(name, "extra "):
			d.Kind = state.Extra
		case strings.HasSuffix(name, "+"):
			d.Name = name[:len(name)-1]
			d.Got, d.Want = "2", "1"
		case strings.HasSuffix(name, "-"):
			d.Name = name[:len(name)-1]
			d.Got, d.Want = "0", "1"
		}
		r.Differences = append(r.Differences, d)
	}
	return r
}

func duplicate(differences ...string) execution {
	return executionOf("duplicate", nil, "", differences...)
}
func crash(operation string, differences ...string) execution {
	return executionOf("crash", fault.Crash, operation, differences...)
}
func fails(operation string, differences ...string) execution {
	return executionOf("failure", fault.Failure, operation, differences...)
}
func race(operation string, differences ...string) execution {
	return executionOf("race", fault.Pause, operation, differences...)
}

func (r execution) with(kind ProblemKind) execution { r.Err = &Problem{kind, "PROBLEM"}; return r }
func (r execution) swallowed() execution            { r.IsSwallowed = true; return r }

// accepting returns a Judge for a test that has called Accept with each of the given names.
func accepting(names ...string) *Judge {
	j := &Judge{Method: plan.Messages}
	for _, name := range names {
		j.Accepted = append(j.Accepted, Acceptance{name, "why", "a_test.go:1"})
	}
	return j
}

// decide lets j judge each execution, and returns how many of them fail.
func decide(j *Judge, executions []execution) (failures int) {
	for _, r := range executions {
		if j.Decide(r.Scenario, r.Outcome, "PATTERN").Failure != "" {
			failures++
		}
	}
	return failures
}

// TestCauses checks how failures are grouped, and pins the Accept that is suggested for each cause,
// since users store its text. It also checks that the scenarios pass once the suggestions are
// accepted.
func TestCauses(t *testing.T) {
	suggestion := regexp.MustCompile(`\.Accept\("(.*?)", "REASON"\)`)
	partial := func(r execution) execution { r.Want = make([]state.Snapshot, 2); return r }
	for _, test := range []struct {
		executions []execution
		acksEarly  bool
		// want holds the argument of the suggested Accept for each cause.
		want []string
	}{
		{executions: []execution{duplicate("a.n+", "extra b")}, want: []string{"duplicate: a.n too high, extra b"}},
		{
			executions: []execution{duplicate("extra b"), crash("COMMIT", "extra b"), race("COMMIT", "extra b")},
			want:       []string{"redelivery, race: extra b"},
		},
		{
			executions: []execution{duplicate("extra b"), crash("COMMIT", "extra b", "a.n-")},
			want:       []string{"redelivery: extra b", "crash: a.n too low"},
		},
		{
			executions: []execution{crash("COMMIT", "copies of t"), executionOf("duplicate race", fault.Pause, "COMMIT", "copies of t")},
			want:       []string{"crash, duplicate race: copies of t"},
		},
		{
			executions: []execution{crash("BEGIN", "missing a", "missing b"), fails("COMMIT", "missing b")},
			want:       []string{"crash: missing a; fault: missing b"},
		},
		{
			executions: []execution{crash("BEGIN", "missing a"), crash("COMMIT", "missing b")},
			want:       []string{"crash: missing a", "crash: missing b"},
		},
		{
			executions: []execution{partial(crash("BEGIN", "extra a")), partial(crash("COMMIT", "missing b"))},
			want:       []string{"crash: extra a, missing b"},
		},
		{
			executions: []execution{fails("BEGIN", "missing a").swallowed(), fails("COMMIT", "missing b").swallowed()},
			want:       []string{"failure: missing a, missing b"},
		},
		{
			executions: []execution{crash("COMMIT", "a.n-"), race("COMMIT", "a.n-")},
			want:       []string{"crash: a.n too low", "race: a.n too low"},
		},
		{
			executions: []execution{executionOf("duplicate race", fault.Pause, "COMMIT", "a.n+", "extra b"), fails("COMMIT", "a.n+")},
			want:       []string{"duplicate race: a.n too high, extra b", "failure: a.n too high"},
		},
		{
			executions: []execution{executionOf("duplicate race", fault.Pause, "COMMIT", "a.n+"), fails("COMMIT", "a.n+")},
			want:       []string{"duplicate race, failure: a.n too high"},
		},
		{
			executions: []execution{crash("publish t", "missing t"), executionOf("no queue", fault.NoQueue, "publish t", "missing t")},
			want:       []string{"crash: missing t", "no queue: missing t"},
		},
		{
			executions: []execution{duplicate(), executionOf("order", nil, "")},
			acksEarly:  true,
			want:       []string{"early acknowledgement"},
		},

		{executions: []execution{duplicate().with(Unacknowledged)}, want: []string{"duplicate: no acknowledgement"}},
		{executions: []execution{duplicate().with(Undeliverable)}, want: []string{"duplicate: dead letter"}},
		{executions: []execution{duplicate().with(Panicked)}, want: []string{"duplicate: panic"}},
		{executions: []execution{duplicate().with(Exited)}, want: []string{"duplicate: exit"}},
		{executions: []execution{crash("COMMIT").with(Unreached)}, want: []string{"crash: unreached step"}},
	} {
		j := &Judge{Method: plan.Requests, AcksEarly: test.acksEarly}
		decide(j, test.executions)
		var got []string
		for _, m := range suggestion.FindAllStringSubmatch(strings.Join(j.Causes(), "\n"), -1) {
			got = append(got, m[1])
		}
		if !slices.Equal(got, test.want) {
			t.Errorf("got %q, want %q", got, test.want)
		}
		j = accepting(got...)
		j.AcksEarly = test.acksEarly
		if decide(j, test.executions) > 0 || j.Unneeded() != nil {
			t.Errorf("with %q accepted, got %q and %v", got, j.Causes(), j.Unneeded())
		}
	}
}

func TestAdvice(t *testing.T) {
	changed := func(source, field, got, want string) execution {
		r := crash("COMMIT")
		r.Differences = []state.Difference{
			{Source: source, Field: field, Got: got, Want: want, Name: source + "." + field},
		}
		return r
	}
	for _, test := range []struct {
		execution execution
		want      string
	}{
		{crash("COMMIT").with(TimedOut), "-run 'PATTERN'"},
		{
			changed("tokens", "last_seen_at", `"<now>"`, "null"),
			`'PATTERN'` + "\n" + `If that only records a time of last use, add to Ignore: "tokens.last_seen_at"`,
		},
		{changed("orders", "paid_at", "null", `"<now>"`), `.Accept("crash: orders.paid_at", "REASON")`},
		{changed("a", "until", `"<now+60d>"`, `"<now+30d>"`), `"crash: a.until too late", "REASON")`},
		{changed("a", "until", `"2041-01-01"`, `"2041-01-31"`), `"crash: a.until too early", "REASON")`},
		{changed("inbox", "attempts", "2", "1"), `add to Ignore instead: "inbox.attempts"`},
	} {
		j := new(Judge)
		decide(j, []execution{test.execution})
		if !strings.HasSuffix(j.Causes()[0], test.want) {
			t.Errorf("got\n%s\nwant the end %s", j.Causes()[0], test.want)
		}
	}
}

func TestAcceptances(t *testing.T) {
	for _, test := range []struct {
		accepted  string
		execution execution
		passes    bool
	}{
		{"fault: missing a", crash("COMMIT", "missing a"), true},
		{"fault: missing a", executionOf("outage", fault.Outage, "COMMIT", "missing a"), true},
		{"fault: missing a", executionOf("no queue", fault.NoQueue, "publish t", "missing a"), false},
		{"fault: missing a", crash("COMMIT", "missing a", "missing b"), false},
		{"crash at BEGIN", crash("COMMIT", "missing a"), false},
		{"crash at COMMIT", fails("COMMIT", "missing a"), false},
		{"duplicate", duplicate("a.n"), false},
		{"ignored errors", fails("COMMIT", "missing a"), false},
		{"race", executionOf("duplicate race", fault.Pause, "COMMIT", "a.n"), false},
		{"crash at COMMIT", crash("COMMIT").with(Misuse), false},
		{"redelivery: a.n too high", crash("COMMIT", "a.n-"), false},
		{"crash, duplicate race: copies of t", duplicate("copies of t"), false},
		{"crash: missing a; fault: missing b", fails("COMMIT", "missing a"), false},

		// No report suggests the following forms of Accept, but users' tests contain them.
		{"duplicate: a.n", duplicate("a.n+"), true},
		{"copies of t", duplicate("copies of t"), true},
		{"crash at COMMIT", crash("COMMIT", "missing a", "missing b"), true},
		{"fault at COMMIT", fails("COMMIT", "missing a"), true},
		{"fault at COMMIT", race("COMMIT", "missing a"), false},
		{"race within UPDATE a", executionOf("race", fault.Hold, "UPDATE a", "a.n", "b.n"), true},
		{"race", race("COMMIT", "a.n"), true},
		{"ignored errors", fails("COMMIT", "missing a").swallowed(), true},
		{"crash: timeout", crash("COMMIT").with(TimedOut), true},
	} {
		v := accepting(test.accepted).Decide(test.execution.Scenario, test.execution.Outcome, "")
		if (v.Failure == "") != test.passes {
			t.Errorf("%s with %q accepted: got %+v", test.execution.Label(), test.accepted, v)
		}
	}
}

func TestUnneeded(t *testing.T) {
	j := accepting("crash at COMMIT")
	r := crash("COMMIT")
	v := j.Decide(r.Scenario, r.Outcome, "")
	const want = `[no scenario of Messages needs Accept("crash at COMMIT") at a_test.go:1; remove it]`
	if got := fmt.Sprint(j.Unneeded()); got != want || v.Failure != "" {
		t.Errorf("got %+v and %s, want %s", v, got, want)
	}
}

func TestOtherErrorIsMisuse(t *testing.T) {
	r := duplicate()
	r.Err = errors.New("no disk")
	v := accepting().Decide(r.Scenario, r.Outcome, "")
	if !v.IsMisuse || !strings.HasPrefix(v.Failure, "cannot tell what happens if WHEN: no disk") {
		t.Errorf("got %+v", v)
	}
}

func TestReport(t *testing.T) {
	j := &Judge{Method: plan.Requests, Locate: func(string) string { return "a.go:7" }}
	r := crash("COMMIT", "extra a", "missing b")
	r.Want = make([]state.Snapshot, 2)
	r.IsStranded = true
	r.Tolerated = []string{"copies of t"}
	r.Trace.Operation("A", "COMMIT", "CRASHES")
	decide(j, []execution{crash("BEGIN", "extra a"), r})
	const want = `if WHEN, extra a
and missing b
The request is not atomic: it has only some of its effects.
The relay has left a row unfinished. If a slower loop frees it, raise Timeout.
What happened (each letter is a process):
  A     COMMIT  [a.go:7]   <-- CRASHES
This cause fails 2 scenarios.
To repeat this scenario: go test -run 'PATTERN'
If this is intended: .Accept("crash: extra a, missing b", "REASON")
If what is extra is a dead letter or a log, list it in DeadLetters or Ignore.`
	if got := j.Causes(); len(got) != 1 || got[0] != want || !slices.Equal(j.Notes(), []string{"tolerated copies of t"}) {
		t.Errorf("got %q, and\n%s", j.Notes(), strings.Join(got, "\n"))
	}
	r = duplicate(strings.Split("abcde", "")...)
	if got := j.Decide(r.Scenario, r.Outcome, "").Failure; got != "if WHEN, a\nand b\nand c\nand 2 more" {
		t.Errorf("got\n%s", got)
	}
}
