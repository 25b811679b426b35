package report

import (
	"fmt"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint"
)

// ranked returns a finding at a line, in the group with the given number.
func ranked(line, group int, priority deliverylint.Priority) deliverylint.Finding {
	const file = "/repo/svc/order/pay.go"
	return deliverylint.Finding{
		Rule: "publishoutsidetx", Category: "dual-write", Tier: deliverylint.TierWarning, Pos: at(file, line, 2),
		Message: "s.events.PublishOrderPlaced follows s.orders.Save (line 3) with no transaction: if it fails, the change is stored without its event",
		Flow:    []deliverylint.Step{{Pos: at(file, 8, 12), Message: "s.save writes"}, {Pos: at(file, 15, 9), Message: "s.bus.Publish publishes: a crash before it loses the event"}},
		Group:   deliverylint.Group{ID: fmt.Sprint(group), Kind: deliverylint.GroupPublisher, Subject: "example.com/svc/internal/bus.Client.Send"},
		Rank:    deliverylint.Rank{Priority: priority},
		Topic:   "{example.com/svc/internal/bus.Client.prefix}.users", Consumers: []deliverylint.Consumer{},
		NoFix: &deliverylint.NoFix{Reason: "an obstacle", Next: "run `deliverylint scaffold inbox`"}, Advice: "use an outbox",
	}
}

func render(t *testing.T, format string, opts Options, list ...deliverylint.Finding) string {
	t.Helper()
	opts.ReadFile, opts.Paths.Dir, opts.Paths.Root = readFile, "/repo", "/repo"
	w, err := New(format, opts)
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	if err := w.Write(&out, &deliverylint.Report{Findings: list}); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestEntries(t *testing.T) {
	low, medium, high := deliverylint.PriorityLow, deliverylint.PriorityMedium, deliverylint.PriorityHigh
	list := []deliverylint.Finding{ranked(1, 1, low), ranked(2, 2, low), ranked(3, 2, medium), ranked(4, 3, high), ranked(5, 1, low)}
	for name, test := range map[string]struct {
		opts          Options
		order, absent []string
	}{
		"default": {Options{}, []string{
			"pay.go:4:2: warning", `no consumer of the event on "{bus.Client.prefix}.users"`, "to do: use an outbox",
			"pay.go:3:2: warning", "1 more finding with the publisher bus.Client.Send: svc/order/pay.go:2\n", "pay.go:1:2: warning",
		}, []string{"an obstacle", "example.com", "pay.go:5:2", "Less likely"}},
		"full":  {Options{Full: true}, []string{":4:2: warning", ":3:2: warning", ":2:2: warning", ":1:2: warning", ":5:2: warning"}, []string{"an obstacle"}},
		"plans": {Options{Plans: true}, []string{":4:2: warning", "no fix: an obstacle", ":5:2: warning"}, []string{"to do"}},
		"lines": {Options{Context: -1}, []string{":1:2: s.", ":2:2: s.", ":3:2: s.", ":4:2: s.", ":5:2: s."}, []string{"\n ", "…"}},
	} {
		out := render(t, "text", test.opts, list...)
		rest, found := out, false
		for _, part := range test.order {
			if _, rest, found = strings.Cut(rest, part); !found {
				t.Fatalf("%s: %q is missing or out of order in:\n%s", name, part, out)
			}
		}
		for _, part := range test.absent {
			if strings.Contains(out, part) {
				t.Errorf("%s: %q is in:\n%s", name, part, out)
			}
		}
	}
}

func TestHundredFindingsFit(t *testing.T) {
	for _, groups := range []int{1, 10, 40, 100} {
		var list []deliverylint.Finding
		for i := range 100 {
			list = append(list, ranked(i+1, i%groups, deliverylint.PriorityMedium))
		}
		lines := strings.Split(render(t, "text", Options{Width: 80}, list...), "\n")
		if len(lines) > 190 { // the summary takes up to ten more
			t.Errorf("%d groups take %d lines", groups, len(lines))
		}
		for _, line := range lines {
			if isBrief := strings.Contains(line, ":2: s.events"); columns(line) > 80 && !isBrief {
				t.Fatalf("too long: %s", line)
			}
		}
	}
}

func TestLongReportShortensLowPriority(t *testing.T) {
	list := []deliverylint.Finding{ranked(1, 1, deliverylint.PriorityMedium)}
	for line := 2; line <= 41; line++ {
		list = append(list, ranked(line, line/2*2, deliverylint.PriorityLow))
	}
	first, rest, _ := strings.Cut(render(t, "text", Options{}, list...), "Less likely to do harm")
	const line = "stored without its event (publishoutsidetx/dual-write); 1 more finding with the publisher bus.Client.Send\n"
	if strings.Count(first, ": warning") != 1 || strings.Count(rest, line) != 20 {
		t.Error(first, rest)
	}
}

func TestManyErrorsAreCut(t *testing.T) {
	var out strings.Builder
	if err := (textWriter{}).Write(&out, &deliverylint.Report{Errors: make([]deliverylint.Error, 58)}); err != nil {
		t.Fatal(err)
	}
	if strings.Count(out.String(), "not analyzed") != 10 || !strings.Contains(out.String(), "and 48 more errors") {
		t.Error(&out)
	}
}

func TestMissingModuleIsOneLine(t *testing.T) {
	var list []deliverylint.Error
	for _, text := range []string{
		"a.org/m/x (a.org/m@v1.2.0: not found)", "a.org/m/y (a.org/m@v1.2.0: not found)", "a.org/n (a.org/n@v1.0.0: not found)",
		"b.org/m (module lookup disabled)", "b.org/m/sub (module lookup disabled)", "b.org/mm (module lookup disabled)",
	} {
		list = append(list, deliverylint.Error{Message: "could not import " + text})
	}
	out := textWriter{}.render(&deliverylint.Report{Errors: list})
	if strings.Count(out, "\n") != 4 || strings.Count(out, "the same for 1 more import") != 2 {
		t.Error(out)
	}
}

func TestAnnotationsGoToDifferentGroups(t *testing.T) {
	var list []deliverylint.Finding
	for line := 1; line <= 29; line++ { // one group of 20, then nine of one
		list = append(list, ranked(line, max(line, 20), deliverylint.PriorityMedium))
	}
	out := render(t, "github", Options{}, list...)
	for _, want := range []string{",line=1,", "19 more findings with", ",line=21,", ",line=29,", "19 more have no annotation"} {
		if !strings.Contains(out, want) {
			t.Errorf("%q is missing", want)
		}
	}
}
