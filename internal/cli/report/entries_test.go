package report

import (
	"fmt"
	"go/token"
	"regexp"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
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
		Accept: []deliverylint.Acceptance{{Condition: "it may be lost", Text: "//deliverylint:notify REASON", Places: []token.Position{at("/repo/svc/bus.go", group, 0)}, Findings: 2}},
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
			"pay.go:4:2: warning", "fix: use an outbox (steps: deliverylint -plan svc/order/pay.go:4)",
			"suppress: if it may be lost (2 findings), put this above svc/bus.go:3:\n          //deliverylint:notify REASON\n",
			"pay.go:3:2: warning", "also at: svc/order/pay.go:2\n", "pay.go:1:2: warning",
		}, []string{"an obstacle", "example.com", "pay.go:5:2", "no consumer"}},
		"full":  {Options{Full: true}, []string{":4:2: warning", ":3:2: warning", ":2:2: warning", ":1:2: warning", ":5:2: warning"}, []string{"an obstacle"}},
		"plans": {Options{Plans: true}, []string{":4:2: warning", "fix: use an outbox\n", "no automatic fix: an obstacle", ":5:2: warning"}, []string{"(steps:"}},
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

// The message of an entry is not true of a place in another category, so that is named.
func TestEntryOfTwoCategories(t *testing.T) {
	list := []deliverylint.Finding{ranked(1, 1, deliverylint.PriorityLow), ranked(2, 1, deliverylint.PriorityLow), ranked(3, 1, deliverylint.PriorityLow)}
	list[2].Category = "inside-tx"
	const want = "  also at: svc/order/pay.go:2\n  also at: svc/order/pay.go:3 (as publishoutsidetx/inside-tx)\n"
	if out := render(t, "text", Options{}, list...); !strings.Contains(out, want) {
		t.Errorf("%q is not in:\n%s", want, out)
	}
}

// However long a report is, each entry has its accept line. Only the first ones show their source.
func TestLongReport(t *testing.T) {
	var list []deliverylint.Finding
	for i := range 100 {
		list = append(list, ranked(i+1, i%40+1, deliverylint.PriorityMedium))
	}
	out := render(t, "text", Options{Width: 80}, list...)
	if lines, sources := strings.Count(out, "//deliverylint:notify"), strings.Count(out, "s.save writes"); lines != 40 || sources == 0 || sources > 15 {
		t.Errorf("%d accept lines and %d excerpts in:\n%s", lines, sources, out)
	}
	for line := range strings.SplitSeq(out, "\n") {
		if columns(line) > 80 {
			t.Fatalf("too long: %s", line)
		}
	}
}

// The entries that one wider line accepts stand together, and show the bug and that line once.
func TestFamily(t *testing.T) {
	list := []deliverylint.Finding{ranked(1, 1, ""), ranked(2, 2, ""), ranked(3, 3, "")}
	wider := deliverylint.Acceptance{Condition: "all may be lost", Text: "publishers: {}", Places: []token.Position{{Filename: "/repo/.deliverylint.yml"}}, Findings: 2}
	list[0].Accept, list[2].Accept = append(list[0].Accept, wider), append(list[2].Accept, wider)
	out := render(t, "text", Options{}, list...)
	family, _, _ := strings.Cut(out, "pay.go:2:2: warning")
	for part, want := range map[string]int{
		": warning": 2, "  suppress: ": 2, "s.save writes": 1, "  fix: use an outbox": 1,
		"  fix: as above (steps: deliverylint -plan svc/order/pay.go:3)":          1,
		"  or: if all may be lost (2 findings), add this to .deliverylint.yml:\n": 1,
	} {
		if got := strings.Count(family, part); got != want {
			t.Errorf("%q stands %d times, want %d, in:\n%s", part, got, want, out)
		}
	}
}

// JSON lists the groups as the text does: by precedence, with the entries of one wider line together.
func TestOrderOfGroups(t *testing.T) {
	list := []deliverylint.Finding{ranked(1, 1, deliverylint.PriorityHigh), ranked(2, 2, ""), ranked(3, 3, ""), ranked(4, 4, deliverylint.PriorityLow)}
	wider := deliverylint.Acceptance{Text: "publishers: {}", Places: []token.Position{{Filename: "/repo/.deliverylint.yml"}}}
	list[0].Accept, list[2].Accept = append(list[0].Accept, wider), append(list[2].Accept, wider)
	list[3].Rank.Precedence = 1
	for format, pattern := range map[string]string{"text": `(\d):2: warning`, "json": `"id": "(\d)"`} {
		var order string
		for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(render(t, format, Options{}, list...), -1) {
			order += m[1]
		}
		if order != "4132" {
			t.Errorf("%s has the order %s, want 4132", format, order)
		}
	}
}

func TestProse(t *testing.T) {
	const text = "db.Exec (line 3) loses <b>it</b> for @me, see #1: run `x -fix`."
	const want = "` db.Exec ` (line 3) loses ` <b>it</b> ` for ` @me `, see ` #1 `: run ` x -fix `."
	if got := prose(text); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestManyErrorsAreCut(t *testing.T) {
	var out strings.Builder
	if err := (textWriter{}).Write(&out, &deliverylint.Report{Errors: make([]deliverylint.Error, 58)}); err != nil {
		t.Fatal(err)
	}
	if strings.Count(out.String(), "not checked") != 10 || !strings.Contains(out.String(), "and 48 more problems") {
		t.Error(&out)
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

func TestPlacesAreListedOnce(t *testing.T) {
	first, second := ranked(1, 1, deliverylint.PriorityLow), ranked(77, 1, deliverylint.PriorityLow)
	first.Accept[0].Places = []token.Position{first.Pos, second.Pos}
	for line := range 3 {
		pos := at(first.Pos.Filename, 3+line, 1)
		first.Flow = append(first.Flow, deliverylint.Step{Pos: pos, Message: "the same loss"})
		first.Accept[0].Places = append(first.Accept[0].Places, pos)
	}
	out := render(t, "text", Options{}, first, second)
	for _, part := range []string{":77", "also at: 1 more place", "the same loss"} {
		if strings.Count(out, part) != 1 {
			t.Errorf("want %q once in:\n%s", part, out)
		}
	}
}

// Neither its precedence nor a line that it shares with an error puts a warning before another error.
func TestErrorsComeFirst(t *testing.T) {
	list := []deliverylint.Finding{ranked(1, 1, ""), ranked(2, 2, ""), ranked(3, 3, "")}
	list[0].Rank.Precedence, list[1].Tier, list[2].Tier = 1, deliverylint.TierError, deliverylint.TierError
	wider := deliverylint.Acceptance{Text: "publishers: {}", Places: []token.Position{{Filename: "/repo/.deliverylint.yml"}}}
	list[0].Accept, list[1].Accept = append(list[0].Accept, wider), append(list[1].Accept, wider)
	if out := render(t, "text", Options{}, list...); strings.Index(out, ": warning") < strings.LastIndex(out, ": error") {
		t.Error(out)
	}
}

func TestFirstFixesAreShownUnwrapped(t *testing.T) {
	code := strings.Repeat("a + ", 40) + "b"
	list := []deliverylint.Finding{ranked(1, 1, "")} // it has no fix, and so does not count
	for i := 2; i <= 6; i++ {
		f := ranked(i, i, "")
		f.Fixes = []deliverylint.Fix{{Preview: deliverylint.Preview{Files: 1, Diff: "--- a.go\n+++ a.go\n@@ -1,0 +1,1 @@\n+" + code + "\n"}}}
		list = append(list, f)
	}
	for _, test := range []struct {
		opts Options
		want int
	}{{Options{}, 3}, {Options{Compared: true}, 3}, {Options{Full: true}, 5}} {
		if out := render(t, "text", test.opts, list...); strings.Count(out, code) != test.want || strings.Count(out, "(apply: ") != 5 {
			t.Errorf("want %d diffs and 5 commands in:\n%s", test.want, out)
		}
	}
}

func TestManyPlacesAreCounted(t *testing.T) {
	var list []deliverylint.Finding
	for line := 1; line <= 8; line++ {
		list = append(list, ranked(line, 1, ""))
	}
	check := func(opts Options, want string) {
		if out := render(t, "text", opts, list...); !strings.Contains(out, want) {
			t.Errorf("%q is not in:\n%s", want, out)
		}
	}
	check(Options{}, "also at: svc/order/pay.go:2, :3, :4, :5, :6 and 2 more")
	list[0].Accept[0].Places = slicex.Map(list, func(f deliverylint.Finding) token.Position { return f.Pos })
	check(Options{}, ":4, :5 and 3 more")
	check(Options{Full: true}, ":6, :7, :8:\n")
}
