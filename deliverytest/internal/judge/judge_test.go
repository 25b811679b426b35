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
	r := execution{&plan.Scenario{Kind: named, Subject: "message 1", When: "WHEN"}, new(Outcome)}
	if kind != nil {
		r.Faults = []fault.Fault{{Kind: kind, Operation: optest.ID(operation)}}
	}
	for _, name := range differences {
		d := state.Difference{Source: "orders", Text: name}
		if row, field, hasRow := strings.Cut(name, "/"); hasRow { // as in ann/a.n+
			d.Row, name = row, field
		}
		d.Name = name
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
func (r execution) reordering(topic string) execution {
	r.Reordered = []state.Difference{{Kind: state.Reordered, Name: "order of " + topic}}
	return r
}
func (r execution) swallowed() execution { r.IsSwallowed = true; return r }

// accepting returns a Judge for a test that has called Accept with each of the given names. A
// repeat of one of the executions has the same outcome.
func accepting(executions []execution, names ...string) *Judge {
	j := &Judge{Method: plan.Messages, AddedByRestart: func() []state.Difference { return nil }}
	j.FaultFree = state.Snapshot{{Source: "orders"}}
	for _, name := range names {
		j.Accepted = append(j.Accepted, Acceptance{name, "why", "a_test.go:1"})
	}
	j.Repeat = func(scenarios []*plan.Scenario) (outcomes []*Outcome) {
		for _, s := range scenarios {
			i := slices.IndexFunc(executions, func(r execution) bool { return r.Scenario == s })
			outcomes = append(outcomes, executions[i].Outcome)
		}
		return outcomes
	}
	return j
}

// decide lets j judge each execution, and returns how many of them do not pass.
func decide(j *Judge, executions []execution) (failures int) {
	for _, r := range executions {
		if j.Decide(r.Scenario, []*Outcome{r.Outcome}, "PATTERN").Status != Passed {
			failures++
		}
	}
	return failures
}

// output returns all that a test prints for the failures of the executions.
func output(executions ...execution) string {
	j := accepting(executions)
	j.Locate = func(string) string { return "shop/a.go:7" }
	decide(j, executions)
	return strings.Join(j.Reports(), "\n")
}

// TestGroups checks how failures are grouped, and pins the Accept that is suggested for each group,
// since users store its text. It also checks that the scenarios pass once all suggestions are
// accepted, and that none of the suggestions is then unneeded.
func TestGroups(t *testing.T) {
	suggestion := regexp.MustCompile(`\.Accept\("(.*?)", "REASON"\)`)
	shutdown := func(differences ...string) execution {
		return executionOf("shutdown", fault.Shutdown, "COMMIT", differences...)
	}
	for _, test := range []struct {
		executions []execution
		acksEarly  bool
		// want holds the argument of the suggested Accept for each group.
		want []string
	}{
		{executions: []execution{duplicate("extra b", "a.n+")}, want: []string{"duplicate: a.n too high + extra b"}},
		{
			executions: []execution{duplicate("extra b"), crash("COMMIT", "extra b"), shutdown("extra b"), race("COMMIT", "extra b")},
			want:       []string{"redelivery: extra b", "race: extra b"},
		},
		{
			executions: []execution{
				duplicate("ann/a.n-", "bob/a.n+"), crash("COMMIT", "ann/a.n-", "bob/a.n+"), fails("COMMIT", "ann/a.n+", "bob/a.n-"),
			},
			want: []string{"crash, duplicate: a.n too high + a.n too low", "failure: a.n too high + a.n too low"},
		},
		{
			executions: []execution{crash("COMMIT", "ann/a.n-", "bob/a.n+"), fails("COMMIT", "ann/a.n+", "bob/a.n-")},
			want:       []string{"crash: a.n too high + a.n too low", "failure: a.n too high + a.n too low"},
		},
		{
			executions: []execution{duplicate("extra b"), crash("COMMIT", "extra b", "a.n-")},
			want:       []string{"duplicate: extra b", "crash: a.n too low + extra b"},
		},
		{
			executions: []execution{crash("COMMIT", "copies of t"), executionOf("duplicate race", fault.Pause, "COMMIT", "copies of t")},
			want:       []string{"crash: copies of t", "duplicate race: copies of t"},
		},
		{
			executions: []execution{crash("BEGIN", "missing a", "missing b"), fails("COMMIT", "missing b"), crash("COMMIT", "missing b")},
			want:       []string{"crash: missing a + missing b", "crash, failure: missing b"},
		},
		{
			executions: []execution{crash("COMMIT", "missing a"), shutdown("missing a")},
			want:       []string{"crash: missing a", "shutdown: missing a"},
		},
		{
			executions: []execution{fails("BEGIN", "missing a").swallowed(), fails("COMMIT", "missing b").swallowed()},
			want:       []string{"failure: missing a", "failure: missing b"},
		},
		{
			executions: []execution{crash("COMMIT", "a.n-").reordering("t"), race("COMMIT").reordering("t")},
			want:       []string{"crash: a.n too low", "sometimes order of t"},
		},
		{
			executions: []execution{duplicate(), executionOf("order", nil, ""), duplicate("a.n+")},
			acksEarly:  true,
			want:       []string{"early acknowledgement", "duplicate: a.n too high"},
		},

		{executions: []execution{duplicate().with(Unacknowledged)}, want: []string{"duplicate: no acknowledgement"}},
		{executions: []execution{duplicate().with(Undeliverable)}, want: []string{"duplicate: dead letter"}},
		{executions: []execution{duplicate().with(Panicked)}, want: []string{"duplicate: panic"}},
		{executions: []execution{duplicate().with(Exited)}, want: []string{"duplicate: exit"}},
		{executions: []execution{duplicate().with(RareExit), crash("COMMIT").with(RareExit)}, want: []string{"sometimes rare exit"}},
		{executions: []execution{crash("COMMIT").with(Unreached)}, want: []string{"crash: unreached step"}},
	} {
		j := accepting(test.executions)
		j.AcksEarly = test.acksEarly
		decide(j, test.executions)
		var got []string
		for _, m := range suggestion.FindAllStringSubmatch(strings.Join(j.Reports(), "\n"), -1) {
			got = append(got, m[1])
		}
		if !slices.Equal(got, test.want) {
			t.Errorf("got %q, want %q", got, test.want)
		}
		j = accepting(test.executions, got...)
		j.AcksEarly = test.acksEarly
		if decide(j, test.executions) > 0 || j.Unneeded() != nil {
			t.Errorf("with %q accepted, got %q and %v", got, j.Reports(), j.Unneeded())
		}
	}
}

// A repeat with further wrong results is another failure, and so does not confirm the first.
func TestRepeatWithMore(t *testing.T) {
	first := crash("COMMIT", "missing a")
	repeat := execution{first.Scenario, crash("COMMIT", "missing a", "missing b").Outcome}
	j := accepting([]execution{repeat})
	decide(j, []execution{first})
	if got := strings.Join(j.Reports(), "\n"); !strings.Contains(got, `.Accept("sometimes crash: missing a"`) {
		t.Errorf("got\n%s", got)
	}
}

func TestAdvice(t *testing.T) {
	change := func(source, field, got, want string) state.Difference {
		return state.Difference{Source: source, Field: field, Got: got, Want: want, Name: source + "." + field}
	}
	differing := func(differences ...state.Difference) execution {
		r := crash("COMMIT")
		r.Differences = differences
		return r
	}
	aged := func(r execution, before ...state.Difference) execution {
		r.BeforeShifts = [][]state.Difference{before}
		return r
	}
	inRelay := func(r execution) execution { r.IsInRelay = true; return r }
	const ignore = "^If this data does not matter[^\n]* add to Ignore: "
	const noIgnore = "^Failure 1 of 1"
	backoff := change("outbox", "due", `"<now+2m>"`, `"<now+1m>"`)
	for _, test := range []struct {
		execution execution
		want      string
	}{
		{crash("COMMIT").with(TimedOut), "-run 'PATTERN'$"},
		{differing(change("tokens", "last_seen_at", `"<now>"`, "null")), ignore + `"tokens.last_seen_at"\n`},
		{differing(change("outbox", "attempts", "2", "1"), backoff), ignore + `"outbox.attempts", "outbox.due"\n`},
		{inRelay(differing(backoff)), ignore + `"outbox.due"\n`},
		{inRelay(differing(change("plans", "paid_until", `"<now+200d>"`, `"<now+100d>"`))), noIgnore + ".*in one transaction"},
		{inRelay(differing(change("wallets", "cents", "2", "1"))), noIgnore},
		{differing(change(state.CallPrefix+"PUT api/prices", "(header).Tenant", `"a"`, `"b"`)), ignore + `"[^"]*Tenant"\n`},
		{differing(change(state.CallPrefix+"PUT api/prices", "(header).Tenant.(replaced).0", `"a"`, `"b"`)), noIgnore},
		{differing(change("redis:price:*", "value", `"old"`, `"new"`)), noIgnore},
		{aged(differing(change("holds", "status", `"expired"`, `"held"`)), change("outbox", "attempts", "2", "1")), ignore + `"outbox.attempts"\n`},
		{differing(change("redis:hits:*", "value", "2", "1")), ignore + `"redis:hits:\*"\n`},
		{differing(change("outbox", "attempts", "2", "1"), change("outbox", "sent", "false", "true")), noIgnore},
		{differing(change("orders", "paid_at", "null", `"<now>"`)), noIgnore + `.*Accept\("crash: orders.paid_at", `},
		{differing(change("a", "until", `"<now+60d>"`, `"<now+30d>"`)), noIgnore + `.*"crash: a.until too late"`},
		{differing(change("a", "until", `"2041-01-01"`, `"2041-01-31"`)), `"crash: a.until too early"`},
		{race("COMMIT", "a.n-"), "explain checkthenact$"},
		{fails("COMMIT", "a.n-").swallowed(), "explain earlyack$"},
	} {
		if got := output(test.execution); !regexp.MustCompile("(?s)" + test.want).MatchString(got) {
			t.Errorf("got\n%s\nwant %s", got, test.want)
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

		{"crash: missing a + missing b", crash("COMMIT", "missing a", "missing b"), true},
		{"crash: missing a + missing b", crash("COMMIT", "missing a"), false},
		{"crash: missing a", executionOf("late answer", fault.AmbiguousFailure, "COMMIT", "missing a"), false},
		{"crash: missing a", executionOf("shutdown", fault.Shutdown, "COMMIT", "missing a"), false},
		{"sometimes crash: missing a", crash("COMMIT", "missing a"), true},

		// No report suggests the following forms of Accept, but users' tests contain them.
		{"duplicate: a.n", duplicate("a.n+"), true},
		{"copies of t", duplicate("copies of t"), true},
		{"crash: missing a, missing b", crash("COMMIT", "missing b"), true},
		{"crash: missing a; fault: missing b", crash("COMMIT", "missing a", "missing b"), true},
		{"fault: missing a", executionOf("late answer", fault.AmbiguousFailure, "COMMIT", "missing a"), true},
		{"crash: order of t", crash("COMMIT").reordering("t"), true},
		{"order of t", crash("COMMIT").reordering("t"), true},
		{"crash at COMMIT", crash("COMMIT", "missing a", "missing b"), true},
		{"fault at COMMIT", fails("COMMIT", "missing a"), true},
		{"fault at COMMIT", race("COMMIT", "missing a"), false},
		{"race within UPDATE a", executionOf("race", fault.Hold, "UPDATE a", "a.n", "b.n"), true},
		{"race", race("COMMIT", "a.n"), true},
		{"ignored errors", fails("COMMIT", "missing a").swallowed(), true},
		{"crash: timeout", crash("COMMIT").with(TimedOut), true},
	} {
		v := accepting(nil, test.accepted).Decide(test.execution.Scenario, []*Outcome{test.execution.Outcome}, "")
		if (v.Status == Passed) != test.passes {
			t.Errorf("%s with %q accepted: got %+v", test.execution.Label(), test.accepted, v)
		}
	}
}

func TestUnneeded(t *testing.T) {
	j := accepting(nil, "crash at COMMIT", "sometimes crash: a.n")
	const want = `[no scenario of Messages needs Accept("crash at COMMIT") at a_test.go:1; remove it. ` +
		`If its failure depends on chance, write "sometimes crash at COMMIT" instead]`
	if failures := decide(j, []execution{crash("COMMIT")}); fmt.Sprint(j.Unneeded()) != want || failures > 0 {
		t.Errorf("got %d failures and %v, want %s", failures, j.Unneeded(), want)
	}
}

func TestOtherErrorIsMisuse(t *testing.T) {
	r := duplicate()
	r.Err = errors.New("no disk")
	v := accepting(nil).Decide(r.Scenario, []*Outcome{r.Outcome}, "")
	if v.Status != Aborted || !strings.HasPrefix(v.Text, "cannot tell what happens if WHEN: no disk") {
		t.Errorf("got %+v", v)
	}
}

func TestReport(t *testing.T) {
	r := duplicate("a.n+", "extra b")
	r.Trace.Delivers("A", "message 1", `{"id": "e1"}`)
	r.Trace.Operation("A", "UPDATE a", "")
	const want = `Failure 1 of 1: if WHEN, a.n+ (and 1 more)
Failure 1: Message 1 is applied twice if the broker redelivers it.
a.n+
extra b

Message 1 is {"id": "e1"}.
1. Message 1 is delivered.
     shop/a.go:7  UPDATE a

2 of 3 scenarios fail in this way. To run only this one:
  go test -run 'PATTERN'
If this result is acceptable, add this before .Messages:
  .Accept("redelivery: a.n too high + extra b", "REASON")
The usual fix is to make the handler idempotent:
  deliverylint explain missinginbox`
	if got := output(crash("BEGIN", "a.n+", "extra b"), r, crash("COMMIT")); got != want {
		t.Errorf("got\n%s", got)
	}
}

// Only the first reports have a trace, but each has its differences and its Accept.
func TestManyReports(t *testing.T) {
	var executions []execution
	for i := range 8 {
		r := crash("COMMIT", fmt.Sprint("missing t", i))
		r.Trace.Operation("A", "COMMIT", "CRASHES")
		executions = append(executions, r)
	}
	got := output(executions...)
	for text, want := range map[string]int{"CRASHES": 5, "To see the trace": 3, " of 8: ": 8, ".Accept(": 8} {
		if strings.Count(got, text) != want {
			t.Errorf("want %q %d times in\n%s", text, want, got)
		}
	}
}
