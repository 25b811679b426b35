package judge

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/result"
)

// A run is a trial with its outcome.
type run struct {
	*plan.Trial
	*Outcome
}

// at returns a run that has the named differences.
func at(check string, kind *fault.Kind, step string, differences ...string) run {
	r := run{&plan.Trial{Check: check, When: "WHEN", Fault: fault.Fault{Kind: kind, Step: step}}, new(Outcome)}
	for _, name := range differences {
		d := result.Difference{Name: name, Text: name}
		if strings.HasPrefix(name, "copies of ") {
			d.Kind = result.Copy
		}
		r.Differences = append(r.Differences, d)
	}
	return r
}

func duplicate(differences ...string) run { return at("duplicate", nil, "", differences...) }
func crash(step string, differences ...string) run {
	return at("crash", fault.Crash, step, differences...)
}
func fails(step string, differences ...string) run {
	return at("failure", fault.Failure, step, differences...)
}
func race(step string, differences ...string) run {
	return at("race", fault.Pause, step, differences...)
}

func (r run) with(kind ProblemKind) run { r.Err = &Problem{kind, "PROBLEM"}; return r }
func (r run) swallowed() run            { r.IsSwallowed = true; return r }

func accepting(names ...string) *Judge {
	j := &Judge{Question: plan.Messages}
	for _, name := range names {
		j.Accepted = append(j.Accepted, Acceptance{name, "why", "a_test.go:1"})
	}
	return j
}

// Users store these names. Each run must also pass with what it suggests.
func TestSuggestions(t *testing.T) {
	suggestion := regexp.MustCompile(`\.Accept\("(.*?)", "REASON"\)`)
	for _, test := range []struct {
		earlier   []run
		run       run
		acksEarly bool
		want      string
	}{
		{run: duplicate("a.n", "extra b"), want: "duplicate: a.n; duplicate: extra b"},
		{run: duplicate("copies of t"), want: "copies of t"},
		{run: duplicate(), acksEarly: true, want: "early acknowledgement"},
		{run: crash("COMMIT", "missing a"), want: "crash at COMMIT"},
		{run: crash("COMMIT", "copies of t"), want: "copies of t"},
		{run: race("COMMIT", "a.n"), want: "race: a.n"},
		{run: at("race", fault.Hold, "UPDATE a", "a.n", "b.n"), want: "race within UPDATE a"},

		{earlier: []run{race("UPDATE a", "a.n")}, run: race("COMMIT", "a.n", "b.n"), want: "race"},
		{earlier: []run{crash("COMMIT", "missing a")}, run: fails("COMMIT", "missing a"), want: "fault at COMMIT"},
		{earlier: []run{crash("BEGIN", "missing a")}, run: fails("COMMIT", "missing a"), want: "failure at COMMIT"},
		{earlier: []run{fails("BEGIN", "missing a").swallowed()}, run: fails("COMMIT", "missing a").swallowed(), want: "ignored errors"},

		{run: duplicate().with(Unacknowledged), want: "duplicate: no acknowledgement"},
		{run: duplicate().with(Undeliverable), want: "duplicate: dead letter"},
		{run: duplicate().with(Panicked), want: "duplicate: panic"},
		{run: duplicate().with(Exited), want: "duplicate: exit"},
		{run: crash("COMMIT").with(TimedOut), want: "crash: timeout"},
		{run: crash("COMMIT").with(Unreached), want: "crash: unreached step"},
	} {
		j := &Judge{AcksEarly: test.acksEarly}
		for _, r := range test.earlier {
			j.Decide(r.Trial, r.Outcome, "")
		}
		var got []string
		for _, m := range suggestion.FindAllStringSubmatch(j.Decide(test.run.Trial, test.run.Outcome, "").Failure, -1) {
			got = append(got, m[1])
		}
		if strings.Join(got, "; ") != test.want {
			t.Errorf("got %q, want %s", got, test.want)
		}
		j = accepting(got...)
		j.AcksEarly = test.acksEarly
		if v := j.Decide(test.run.Trial, test.run.Outcome, ""); v.Failure != "" || len(v.Accepted) != len(got) || j.Unneeded() != nil {
			t.Errorf("with %q accepted, got %+v and %v", got, v, j.Unneeded())
		}
	}
}

func TestAcceptances(t *testing.T) {
	for _, test := range []struct {
		accepted string
		run      run
		passes   bool
	}{
		{"fault: missing a", crash("COMMIT", "missing a"), true},
		{"fault: missing a", at("outage", fault.Outage, "COMMIT", "missing a"), true},
		{"fault: missing a", at("no queue", fault.NoQueue, "publish t", "missing a"), false},
		{"fault: missing a", crash("COMMIT", "missing a", "missing b"), false},
		{"crash at BEGIN", crash("COMMIT", "missing a"), false},
		{"crash at COMMIT", fails("COMMIT", "missing a"), false},
		{"duplicate", duplicate("a.n"), false},
		{"ignored errors", fails("COMMIT", "missing a"), false},
		{"race", at("duplicate race", fault.Pause, "COMMIT", "a.n"), false},
		{"crash at COMMIT", crash("COMMIT").with(Misuse), false},
	} {
		if v := accepting(test.accepted).Decide(test.run.Trial, test.run.Outcome, ""); (v.Failure == "") != test.passes {
			t.Errorf("%s with %q accepted: got %+v", test.run.Label(), test.accepted, v)
		}
	}
}

func TestUnneeded(t *testing.T) {
	j, r := accepting("crash at COMMIT"), crash("COMMIT")
	v := j.Decide(r.Trial, r.Outcome, "")
	if got, want := fmt.Sprint(j.Unneeded()), `[no run of Messages needs Accept("crash at COMMIT") at a_test.go:1; remove it]`; got != want || v.Failure != "" {
		t.Errorf("got %+v and %s, want %s", v, got, want)
	}
}

func TestOtherErrorIsMisuse(t *testing.T) {
	r := duplicate()
	r.Err = errors.New("no disk")
	if v := accepting().Decide(r.Trial, r.Outcome, ""); !v.IsMisuse || !strings.HasPrefix(v.Failure, "cannot tell what happens if WHEN: no disk") {
		t.Errorf("got %+v", v)
	}
}

func TestReport(t *testing.T) {
	j, r := &Judge{Question: plan.Requests}, crash("COMMIT", "extra a", "missing b")
	r.Want, r.IsStranded = make([]result.Result, 2), true
	r.Story.Step("A", "COMMIT", "CRASHES")
	const harms, end = "if WHEN, extra a\nand missing b\n", "To repeat this run: go test -run 'PATTERN'\nIf this is intended: .Accept(\"crash at COMMIT\", \"REASON\")"
	for _, want := range []string{
		harms + "The request has neither all of its effects nor none.\nThe relay has left a row unfinished. If a slower loop frees it, raise Timeout.\n" +
			"What happened (each letter is a process):\n  A     COMMIT   <-- CRASHES\n" + end + "\nIf what is extra is a dead letter or a log, list it in DeadLetters or Ignore.",
		harms + end, // the same harms get no second story
	} {
		if got := j.Decide(r.Trial, r.Outcome, "PATTERN").Failure; got != want {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
	}
	r = duplicate(strings.Split("abcdefghijklm", "")...)
	if got := j.Decide(r.Trial, r.Outcome, "").Failure; !strings.Contains(got, "and j\nand 3 more differences\nWhat") {
		t.Errorf("got\n%s", got)
	}
}

func TestAllowance(t *testing.T) {
	entry := func(source, field, value string) result.Entry {
		return result.Entry{Source: source, Row: result.Row{"id": "7", field: value}}
	}
	row, event := entry("orders", "n", "1"), entry("publish:t", "body", "1")
	right, copied := result.Result{row, event}, result.Result{row, event, event}
	counted := result.Result{row, event, entry("attempts", "n", "1")}
	state := func(kind *fault.Kind, isInRelay bool) fault.State {
		return fault.State{Fault: fault.Fault{Kind: kind}, Phase: fault.Active, IsInRelay: isInRelay}
	}
	concurrent := Relay{IsConcurrent: true, Topics: []string{"t"}}
	for _, test := range []struct {
		name                     string
		fault                    fault.State
		relay                    Relay
		hasDeadLetter, inboxRows bool
		ignored                  []string
		got                      result.Result
		want                     string
	}{
		{name: "a copy without a fault", relay: concurrent, got: copied, want: "copies of t"},
		{name: "a copy after a relay's crash", fault: state(fault.Crash, true), got: copied},
		{name: "a copy after a function's crash", fault: state(fault.Crash, false), got: copied, want: "copies of t"},
		{name: "a copy after a program's crash", fault: state(fault.Crash, false), relay: concurrent, got: copied},
		{name: "a copy from a program without a relay", fault: state(fault.Crash, false), relay: Relay{IsConcurrent: true}, got: copied, want: "copies of t"},
		{name: "a copy on another topic", fault: state(fault.Crash, false), relay: Relay{IsConcurrent: true, Topics: []string{"u"}}, got: copied, want: "copies of t"},
		{name: "a copy from a rival", fault: state(fault.Pause, true), relay: Relay{IsConcurrent: true, HasRivalPublished: true}, got: copied, want: "copies of t"},
		{name: "a copy after a lapsed claim", fault: state(fault.Pause, true), relay: Relay{IsConcurrent: true, HasRivalPublished: true, HasLapsed: true}, got: copied},
		{name: "a copy from the paused relay", fault: state(fault.Pause, true), relay: concurrent, got: copied},
		{name: "a lost event", fault: state(fault.Failure, true), got: result.Result{row}, want: "missing publish:t"},
		{name: "a parked event", fault: state(fault.Failure, true), hasDeadLetter: true, got: result.Result{row}},
		{name: "attempts after a fault", fault: state(fault.Failure, false), got: counted},
		{name: "attempts without one", got: counted, want: "extra attempts"},
		{name: "an ignored table", ignored: []string{"att*"}, got: counted},
		{name: "a late message is recorded", inboxRows: true, got: append(right[:2:2], entry("inbox", "id", "1"))},
		{name: "a late message has an effect", inboxRows: true, got: result.Result{entry("orders", "n", "2"), event}, want: "orders.n"},
	} {
		a := Allow(&test.fault, test.relay, test.hasDeadLetter, test.ignored)
		a.InboxRows = test.inboxRows
		if got := names(a.Differences(result.NewMasks(nil).Diff, []result.Result{right}, test.got)); got != test.want {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
	}
	// Of two results that are equally near, the one that names the event is the clearer.
	for _, want := range [][]result.Result{{right, nil}, {nil, right}} {
		if got := names(Allowance{}.Differences(result.NewMasks(nil).Diff, want, result.Result{row})); got != "missing publish:t" {
			t.Errorf("got %q", got)
		}
	}
}

func names(differences []result.Difference) string {
	var all []string
	for _, d := range differences {
		all = append(all, d.Name)
	}
	return strings.Join(slices.Compact(all), "; ")
}
