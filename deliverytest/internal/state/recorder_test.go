package state

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// An execution simulates running a user's test once, with two fault-free runs, to write or to check
// a golden file.
type execution struct {
	// at is when the first fault-free run begins.
	at time.Time
	// seed holds the initial rows of each table, as JSON.
	seed map[string][]string
	// messages is the text of the messages that the simulated test sends.
	messages string
	// ignored holds the patterns of the simulated test's Ignore list.
	ignored []string
	// env holds the environment variables of the simulated test.
	env []string
	// runs returns the final state of fault-free run 0 or 1, which begins at the time now.
	runs func(run int, now time.Time) Snapshot
}

// recorder returns a Recorder that has learned from both fault-free runs of e, and the final state
// of the first run.
func (e execution) recorder() (Recorder, Snapshot) {
	later := e.at.Add(3 * time.Second)
	ph := NewPlaceholders(e.seed, e.messages)
	first := e.runs(0, e.at).At(clockAt(e.at))
	ph.Learn([]Snapshot{first}, []Snapshot{e.runs(1, later).At(clockAt(later))})
	secrets := new(Secrets)
	secrets.AddEnv(e.env)
	return Recorder{ph, e.seed, Patterns(e.ignored), secrets}, first
}

// record returns the content of the golden file that e writes.
func (e execution) record() string {
	rec, snap := e.recorder()
	return string(rec.Record(snap).Encode())
}

// check returns the names of the differences between the final state of e and the golden file with
// the given content.
func (e execution) check(t *testing.T, file string) string {
	t.Helper()
	f, err := Decode("file", []byte(file))
	if err != nil {
		t.Fatal(err)
	}
	rec, snap := e.recorder()
	return names(rec.Diff(f, snap))
}

// constant returns a value for execution.runs that gives every run the same final state, which [of]
// builds from lines.
func constant(lines ...string) func(int, time.Time) Snapshot {
	return func(int, time.Time) Snapshot { return of(lines...) }
}

// TestGoldenFileHolds checks that a golden file with a date or a time still matches on later days
// and in another time zone, and that it still detects a change to how the service computes the
// value.
func TestGoldenFileHolds(t *testing.T) {
	type f = func(now time.Time) string
	format := func(layout string, years, months, days int) f {
		return func(now time.Time) string { return now.AddDate(years, months, days).Format(layout) }
	}
	fixed := func(text string) f { return func(time.Time) string { return text } }
	startOf := func(months, day int) f {
		return func(now time.Time) string {
			return time.Date(now.Year(), now.Month()+time.Month(months), day, 0, 0, 0, 0, now.Location()).Format(time.RFC3339)
		}
	}
	doorsAt := func(clock string) f {
		return func(now time.Time) string { return "Doors open at " + clock + ". Sent " + now.Format("Jan 2, 2006") }
	}
	const local = "2006-01-02T15:04:05.999999"
	for name, test := range map[string]struct{ right, edited f }{
		"a fixed date":       {fixed("2026-03-03"), fixed("2026-02-04")},
		"a fixed today":      {fixed("2027-01-05T09:30:00Z"), fixed("2026-01-05T09:30:00Z")},
		"a time to come":     {format(time.RFC3339Nano, 0, 0, 14), format(time.RFC3339Nano, 0, 0, 3)},
		"a short time":       {func(now time.Time) string { return now.Add(30 * time.Second).Format(time.RFC3339Nano) }, func(now time.Time) string { return now.Add(90 * time.Second).Format(time.RFC3339Nano) }},
		"a Unix time":        {func(now time.Time) string { return fmt.Sprint(now.UnixMilli()) }, func(now time.Time) string { return fmt.Sprint(now.Unix()) }},
		"a local time":       {format(local, 0, 0, 0), format(local, 0, 0, 1)},
		"a month ahead":      {format(time.RFC3339, 0, 1, 0), format(time.RFC3339, 0, 2, 0)},
		"a year ahead":       {format(time.DateOnly, 1, 0, 0), format(time.DateOnly, 3, 0, 0)},
		"a due date":         {format(time.DateOnly, 0, 0, 30), format(time.DateOnly, 0, 0, -3)},
		"yesterday":          {format("STMT_20060102", 0, 0, -1), format("STMT_20060102", 0, 0, 40)},
		"the next month":     {startOf(1, 1), startOf(3, 1)},
		"the end of a month": {startOf(1, 0), startOf(3, 0)},
		"the next Monday":    {func(now time.Time) string { return now.AddDate(0, 0, 7-int(now.Weekday()+6)%7).Format(time.DateOnly) }, format(time.DateOnly, 0, 0, 40)},
		"this hour":          {func(now time.Time) string { return now.Truncate(time.Hour).Format(time.RFC3339) }, format(time.RFC3339, 0, 0, 2)},
		"a year in a number": {format("INV-2006-x", 0, 0, 0), format("ORD-2006-x", 0, 0, 0)},
		"a month":            {format("2006-01", 0, 0, 0), fixed("2020-01")},
		"a date in words":    {format("on Jan 2, 2006", 0, 0, 0), format("by Jan 2, 2006", 0, 0, 0)},
		"a time in words":    {format("on Jan 2, 2006 at 3:04 PM.", 0, 0, 0), format("on Jan 2, 2006 at 3:04 PM!", 0, 0, 0)},
		"a time first":       {format("3:04 PM on Jan 2, 2006", 0, 0, 0), format("3:04 PM by Jan 2, 2006", 0, 0, 0)},
		"a time in a zone":   {format("3:04 PM EST on Jan 2, 2006", 0, 0, 0), format("3:04 PM CET on Jan 2, 2006", 0, 0, 0)},
		"another time":       {doorsAt("19:30"), doorsAt("18:30")},
		"a time in Germany":  {format("am 02.01.2006 15:04:05", 0, 0, 0), format("ab 02.01.2006 15:04:05", 0, 0, 0)},
		"a date in HTTP":     {format(time.RFC1123, 0, 0, 0), fixed("")},
	} {
		of := func(value f, at time.Time) execution {
			return execution{at: at.Add(time.Microsecond), runs: func(_ int, now time.Time) Snapshot { return one(Quote(value(now))) }}
		}
		east := time.FixedZone("UTC", 7*3600)
		file := of(test.right, start.In(east)).record()
		for _, later := range []time.Duration{time.Minute, 9 * time.Hour, day, 26*day + 5*time.Hour, 54 * day, 359*day + 13*time.Hour, 420 * day, 1500 * day} {
			for _, zone := range []*time.Location{east, time.UTC} {
				at := start.Add(later).In(zone)
				if got := of(test.right, at).check(t, file); got != "" {
					t.Errorf("%s fails at %v with %s:\n%s", name, at, test.right(at), file)
				}
				if got := of(test.edited, at).check(t, file); got != "t.v" {
					t.Errorf("the edit of %s gives %q at %v", name, got, at)
				}
			}
		}
	}
}

func TestGoldenFileShowsEdits(t *testing.T) {
	seed := func(a, b int) map[string][]string {
		return map[string][]string{"offers": {`{"buyer": ` + id(a) + `, "seller": ` + id(b) + "}"}, "t": nil}
	}
	move := func(a, b int) func(int, time.Time) Snapshot {
		return constant(`t {"k": 1, "from": ` + id(a) + `, "to": ` + id(b) + "}")
	}
	body := func(text string) func(int, time.Time) Snapshot {
		return func(int, time.Time) Snapshot {
			return Snapshot{{Source: "publish:e", Row: Envelope("", "", nil, []byte(text))}}
		}
	}
	sent := func(key, id string, headers map[string]string) func(int, time.Time) Snapshot {
		return func(int, time.Time) Snapshot {
			return Snapshot{{Source: "publish:e", Row: Envelope(key, id, headers, []byte("a"))}}
		}
	}
	withLines := func(first, second int) func(int, time.Time) Snapshot {
		return func(run int, _ time.Time) Snapshot {
			return of(`t {"id": `+id(10*run+1)+`, "n": 1}`, `t {"id": `+id(10*run+2)+`, "n": 2}`, `publish:e {"n": 1, "t": `+id(10*run+first)+"}", `publish:e {"n": 2, "t": `+id(10*run+second)+"}")
		}
	}
	tokens := map[string][]string{"t": {`{"k": 1, "seen": null, "n": 0}`}}
	touch := func(n int) func(int, time.Time) Snapshot {
		return constant(`-t {"k": 1, "seen": null, "n": 0}`, fmt.Sprintf(`t {"k": 1, "seen": "2020-01-01", "n": %d}`, n))
	}
	derived := func(n int) func(int, time.Time) Snapshot {
		return constant(`t {"k": 1, "v": ` + strings.Replace(id(n), "-4", "-5", 1) + "}")
	}
	for _, test := range []struct {
		name          string
		before, after execution
		want          string
	}{
		{"new UUIDs in the messages", execution{messages: id(1) + id(2), runs: move(1, 2)}, execution{messages: id(3) + id(1), runs: move(3, 1)}, ""},
		{"swapped ones", execution{messages: id(1) + id(2), runs: move(1, 2)}, execution{messages: id(1) + id(2), runs: move(2, 1)}, "t.from; t.to"},
		{"new UUIDs in the seed", execution{seed: seed(1, 2), runs: move(1, 2)}, execution{seed: seed(3, 4), runs: move(3, 4)}, ""},
		{"swapped ones there", execution{seed: seed(1, 2), runs: move(1, 2)}, execution{seed: seed(1, 2), runs: move(2, 1)}, "t.from; t.to"},
		{"new UUIDs in the test", execution{runs: move(1, 2)}, execution{runs: move(3, 4)}, ""},
		{"swapped constants", execution{runs: move(1, 2)}, execution{runs: move(2, 1)}, "t.from; t.to"},
		{"another derived key", execution{runs: derived(1)}, execution{runs: derived(2)}, "t.v"},
		{"the same links", execution{runs: withLines(1, 2)}, execution{runs: withLines(1, 2)}, ""},
		{"crossed links", execution{runs: withLines(1, 2)}, execution{runs: withLines(2, 1)}, "publish:e.t"},
		{"base64", execution{runs: body(`{"data": {"n": 1}}`)}, execution{runs: body(`{"data": "eyJuIjogMX0="}`)}, "publish:e.data.(encoding)"},
		{"JSON in a string", execution{runs: body(`{"data": {"n": 1}}`)}, execution{runs: body(`{"data": "{\"n\": 1}"}`)}, "publish:e.data.(encoding)"},
		{"an added ID and header", execution{runs: sent("k", "", nil)}, execution{runs: sent("k", "1", map[string]string{"a": "b"})}, ""},
		{"another ID", execution{runs: sent("k", "1", nil)}, execution{runs: sent("k", "2", nil)}, "publish:e.(id)"},
		{"a lost header", execution{runs: sent("k", "", map[string]string{"a": "b"})}, execution{runs: sent("k", "", nil)}, "publish:e.(header).a"},
		{"a field is ignored later", execution{seed: tokens, runs: touch(0)}, execution{seed: tokens, runs: touch(0), ignored: []string{"t.seen"}}, ""},
		{"and another is lost", execution{seed: tokens, runs: touch(1)}, execution{seed: tokens, runs: touch(0), ignored: []string{"t.seen"}}, "missing t"},
	} {
		test.before.at, test.after.at = start, start.Add(time.Hour)
		if got := test.after.check(t, test.before.record()); got != test.want {
			t.Errorf("%s: got %q, want %q from\n%s", test.name, got, test.want, test.before.record())
		}
	}
}

// everyPlaceholder is a simulated test whose final state has a value for each kind of placeholder
// that a golden file can contain.
var everyPlaceholder = execution{
	at: start, messages: id(7), seed: map[string][]string{"shops": {`{"id": ` + id(8) + "}"}, "t": nil},
	runs: func(run int, now time.Time) Snapshot {
		serial := 1001 + run*SequenceOffset
		return of(fmt.Sprintf(`t {"id": %d, "message": %s, "shop": %s, "other": %s, "due": %q, "day": "2026-02-01", "number": "INV%d", "mail": "see /r/k3j%dh", "note": "for %s", "fee": %d.%d}`,
			serial, id(7), id(8), id(9), now.Add(2*time.Hour).Format(time.RFC3339), serial, run, id(20 + run)[1:37], 720, run+1),
			fmt.Sprintf(`publish:e {"t": %d, "data": "eyJuIjogMX0="}`, serial))
	},
}

// version1File is a golden file of version 1, as users have stored it. Do not change it.
const version1File = `{"version": 1, "deleted": {}, "unchanged": ["shops"], "written": {
		"publish:e": [{"data.n": 1, "t": "<new t.id>"}],
		"t": [{"day": "<time>", "due": "<time>", "fee": "<new t.fee>", "id": "<new t.id>", "mail": "<new t.mail>", "message": "<UUID 1>",
			"note": "for <new UUID>", "number": "INV<new t.id>", "other": "<UUID>", "shop": "<ID of row 1 of shops>"}]}}`

// version2File is a golden file of version 2, as users have stored it. Do not change it.
const version2File = `{
	"version": 2,
	"recorded": ["2027-01-05T09:59:07Z", "2027-01-05T10:00:07Z", "2027-01-05T10:00:09Z"],
	"written": {
		"publish:e": [
			{"data.(encoding)": "base64", "data.n": 1, "t": "<new t.id>"}
		],
		"t": [
			{"day": "2026-02-01", "due": "<now+2h>", "fee": "<varies>", "id": "<new t.id>", "mail": "see /r/<new t.mail>", "message": "<UUID 1>", "note": "for <new t.note>", "number": "INV<new t.id>", "other": "00000009-0000-4000-8000-000000000000", "shop": "<shops.id of row 1>"}
		]
	},
	"deleted": {},
	"unchanged": ["shops"]
}
`

func TestStoredGoldenFiles(t *testing.T) {
	version3File := strings.Replace(version2File, `"version": 2`, `"version": 3`, 1)
	if got := everyPlaceholder.record(); got != version3File {
		t.Errorf("got\n%s", got)
	}
	later := everyPlaceholder
	later.at = start.AddDate(1, 2, 3)
	for _, file := range []string{version1File, version2File, version3File} {
		if got := later.check(t, file); got != "" {
			t.Errorf("got %q from\n%s", got, file)
		}
		if got := later.check(t, strings.Replace(file, `"t": "<new t.id>"`, `"t": 5`, 1)); got != "publish:e.t" {
			t.Errorf("an edit gives %q with\n%s", got, file)
		}
	}
}

func TestDamagedGoldenFile(t *testing.T) {
	for file, want := range map[string]string{
		`{"version": 1}`: `f:1: the file has the sections ["version"], but must have`,
		`{"version": 1, "written": {}, "deleted": {}, "unchanged": [], "writen": {}}`: "f:1: the file has the sections",
		`{"version": 4}`:                    "f:1: the file has version 4",
		"{\"version\": 1,\n\"written\": 5}": "f:2: unexpected number",
		"\n<<<<<<<":                         "f:2: invalid character",
	} {
		if _, err := Decode("f", []byte(file)); !strings.HasPrefix(fmt.Sprint(err), want) {
			t.Errorf("%s gives %v", file, err)
		}
	}
}
