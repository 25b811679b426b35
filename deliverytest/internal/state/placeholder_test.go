package state

import (
	"encoding/base64"
	"fmt"
	"math/rand"
	"strings"
	"testing"
	"time"
)

// start is when the first fault-free run of these tests begins. The second fault-free run begins 10
// seconds after start, and the run with a fault 20 seconds after start.
var start = time.Date(2027, 1, 5, 10, 0, 7, 0, time.UTC)

// clockAt returns the clock of a run that lasts one second from began.
func clockAt(began time.Time) Clock {
	return Clock{Epoch: began.Add(-time.Minute), Began: began, Ended: began.Add(time.Second)}
}

// clockOf returns the clock of the run with the given index. Runs begin ten seconds apart.
func clockOf(run int) Clock {
	c := clockAt(start.Add(time.Duration(run) * 10 * time.Second))
	c.Epoch = start.Add(-time.Minute)
	return c
}

// compare learns placeholders from the final states first and second of two fault-free runs, and
// returns the names of the differences between first and got. It returns "cannot tell" if the two
// fault-free runs still differ. The timestamps in got may have been moved back by the shifts.
func compare(seed map[string][]string, messages string, first, second, got Snapshot, shifts ...time.Duration) string {
	ph := NewPlaceholders(seed, messages)
	first, second = first.At(clockOf(0)), second.At(clockOf(1))
	c := clockOf(2)
	c.Shifts = shifts
	ph.Learn([]Snapshot{first}, []Snapshot{second})
	if len(ph.Diff(first, second)) > 0 {
		return "cannot tell"
	}
	return names(append(ph.Diff(first, got.At(c)), ph.Reordered(first, got.At(c))...))
}

// id returns the n-th of a series of UUIDs, as a JSON string.
func id(n int) string { return fmt.Sprintf(`"%08d-0000-4000-8000-000000000000"`, n) }

// at returns, as a JSON string, a reading of the clock during the given run, plus the offset d.
func at(run int, d time.Duration) string {
	return `"` + clockOf(run).Began.Add(d+time.Millisecond).Format(time.RFC3339Nano) + `"`
}

// one returns a snapshot with one row in the table t, whose field v has the given JSON value.
func one(value string) Snapshot { return of(`t {"k": 1, "v": ` + value + "}") }

func TestValues(t *testing.T) {
	unix := func(run int, d time.Duration) string { return fmt.Sprint(clockOf(run).Began.Add(d).Unix()) }
	const month = 30 * day
	for _, test := range []struct{ name, first, second, got, want string }{
		{"serial", "1001", "1501", "1002", ""},
		{"serial is missing", "1001", "1501", "null", "t.v"},
		{"amount", "1001", "1001", "1002", "t.v"},
		{"small number", "1", "2", "3", "cannot tell"},
		{"random amount", "1000.5", "2000.5", "1000.5", "cannot tell"},
		{"amount by the clock", "720.01", "720.51", "720.91", ""},
		{"that amount twice", "720.01", "720.51", "1441.82", "t.v"},
		{"word", `"paid"`, `"FAILED"`, `"open"`, "cannot tell"},
		{"token", `"k3j2h"`, `"p0q9z"`, `"b7b7b"`, ""},
		{"token in a text", `"paid 450: /r/k3j2h"`, `"paid 450: /r/p0q9z"`, `"paid 450: /r/-b7_b7b"`, ""},
		{"other text", `"paid 450: /r/k3j2h"`, `"paid 450: /r/p0q9z"`, `"paid 0: /r/b7b7b"`, "t.v"},
		{"other path", `"/r/k3j2h/paid"`, `"/r/p0q9z/paid"`, `"/r/b7b7b/open"`, "t.v"},
		{"other script", `"ϩ"`, `"ם"`, `"Ϫ"`, ""},
		{"clock in a text", `"at 15:16:05"`, `"at 15:16:06"`, `"at 15:17:15"`, ""},
		{"new UUID", id(1), id(2), id(3), ""},
		{"given UUID", id(1), id(1), id(3), "t.v"},

		{"now", at(0, 0), at(1, 0), at(2, 0), ""},
		{"now in seconds", `"2027-01-05T10:00:07Z"`, `"2027-01-05T10:00:07Z"`, `"2027-01-05T10:00:27Z"`, ""},
		{"a month from now", at(0, month), at(1, month), at(2, month), ""},
		{"two months", at(0, month), at(1, month), at(2, 2*month), "t.v"},
		{"a minute more", at(0, time.Minute), at(1, time.Minute), at(2, 2*time.Minute), "t.v"},
		{"a Unix time", unix(0, month), unix(1, month), unix(2, month), ""},
		{"a later one", unix(0, month), unix(1, month), unix(2, 2*month), "t.v"},
		{"a count that looks like one", "1800004096", "1800004096", "1800008192", "t.v"},
		{"an ID that looks like one", "1800004096", "1611111111", "1999999999", ""},
		{"a snowflake ID", "2140000000000000001", "2140000040000000001", "2140000080000000001", ""},
		{"given time", at(0, 0), at(0, 0), at(0, time.Millisecond), "t.v"},
		{"future date", `"2041-01-31"`, `"2041-01-31"`, `"2041-03-02"`, "t.v"},
		{"tomorrow", `"2027-01-05"`, `"2027-01-05"`, `"2027-01-06"`, "t.v"},
		{"the next minute", `"2027-01-05 11:00"`, `"2027-01-05 11:01"`, `"2027-01-05 11:01"`, ""},
	} {
		if got := compare(nil, "", one(test.first), one(test.second), one(test.got)); got != test.want {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
	}
}

func TestIDOfDuplicate(t *testing.T) {
	const seeded = `{"id": "e0", "state": "new", "cents": 0}`
	for _, test := range []struct {
		// event is the message that comes twice.
		event string
		// beside is another entry of the run, or "".
		beside string
		want   IDKind
	}{
		{`{"to": "ann", "cents": 5}`, "", NoID},
		{`{"user_id": "ann", "cents": 5}`, "", NoID},
		{`{"event_id": "x"}`, "", MessageID},
		{`{"id": "new", "cents": 5}`, "", NoID},
		{`{"id": "x", "kind": "deposit"}`, `publish:e {"id": "x", "kind": "withdrawal"}`, NoID},
		{`{"id": "x"}`, `publish:other {"id": "x", "cents": 5}`, MessageID},
		{`{"note": ` + id(1) + "}", "", UniqueValue},
		{`{"wallet": ` + id(1) + `, "cents": 5}`, `publish:e {"wallet": ` + id(1) + `, "cents": 7}`, NoID},
		{`{"order": "e1"}`, `orders {"id": "e1"}`, UniqueValue},
		{`{"user_id": "ann"}`, `orders {"id": "e1", "user_id": "ann"}`, NoID},
		{`{"order_id": "e0"}`, "", UniqueValue},
		{`{"wallet_id": "bob"}`, "", NoID},
		{`{"wallet": "ann", "n": 2}`, `moves {"wallet": "ann", "version": 2}`, UniqueValue},
		{`{"wallet": "ann"}`, `moves {"wallet": "ann", "version": 2}`, NoID},
	} {
		want := of("publish:e "+test.event, "-orders "+seeded, `orders {"id": "e0", "state": "paid", "cents": 5}`,
			`-orders {"id": "bob", "cents": 0}`, `orders {"id": "bob", "cents": 5}`)
		if test.beside != "" {
			want = append(want, of(test.beside)...)
		}
		ph := NewPlaceholders(map[string][]string{"orders": {seeded}}, `{"ID": "m1", "Who": "ann"}`)
		ph.UniqueKeys = map[string][][]string{"orders": {{"id"}}, "moves": {{"wallet", "version"}}}
		if d := ph.Diff(want, append(want, want[0])); len(d) != 1 || d[0].Kind != Duplicate || d[0].ID != test.want {
			t.Errorf("%s beside %s: got %+v", test.event, test.beside, d)
		}
	}
}

func TestClockIsNoID(t *testing.T) {
	now := time.Date(2027, 1, 5, 10, 0, 30, 5, time.UTC)
	event := of(fmt.Sprintf(`publish:e {"event_id": "7 %s"}`, now.Format(time.RFC3339Nano)))
	event = event.At(Clock{Epoch: now, Began: now.Add(-time.Second), Ended: now.Add(time.Second)})
	if d := NewPlaceholders(nil, "").Diff(event, append(event, event...)); len(d) != 1 || d[0].Kind != Duplicate || d[0].ID != NoID {
		t.Errorf("got %+v", d)
	}
}

// A message that is sent again with a new ID is an extra message, and not out of order.
func TestRepeatIsInOrder(t *testing.T) {
	event := func(n, step int) string {
		return fmt.Sprintf(`publish:e {"key": "k", "event_id": %s, "step": %d}`, id(n), step)
	}
	want := of(event(1, 1), event(2, 2))
	if got := NewPlaceholders(nil, "").Reordered(want, of(event(3, 1), event(4, 2), event(5, 1))); got != nil {
		t.Errorf("got %q for a repeat", names(got))
	}
	if got := NewPlaceholders(nil, "").Reordered(want, of(event(4, 2), event(3, 1))); got == nil {
		t.Error("a changed order passes")
	}
}

func TestMessageForPerson(t *testing.T) {
	emails := of(`publish:e {"order_id": `+id(1)+`, "id": "a"}`, `publish:e {"order_id": `+id(1)+`, "id": "b"}`)
	for _, isForPerson := range []bool{false, true} {
		emails[0].IsForPerson, emails[1].IsForPerson = isForPerson, isForPerson
		ph := NewPlaceholders(nil, "")
		if d := ph.Diff(emails, append(emails, emails[0])); len(d) != 1 || (d[0].ID == NoID) != isForPerson {
			t.Errorf("with IsForPerson %t, a copy gives %+v", isForPerson, d)
		}
		if d := ph.Reordered(emails, Snapshot{emails[1], emails[0]}); (d == nil) != isForPerson {
			t.Errorf("with IsForPerson %t, another order gives %+v", isForPerson, d)
		}
	}
}

// The generated relay sends different keys concurrently, whatever else their messages share.
func TestOrderOfGeneratedOutbox(t *testing.T) {
	const row = `outbox {"position": 1, "aggregatetype": "t", "type": "t", "payload": {}, "created_at": 0, ` +
		`"published_at": 0, "attempts": 0, "retry_at": null, "id": %q, "aggregateid": %q}`
	a, b := `publish:e {"(id)": "a", "account_id": "ann"}`, `publish:e {"(id)": "b", "account_id": "ann"}`
	for secondKey, want := range map[string]string{"k1": "order of publish:e", "k2": ""} {
		rows := of(fmt.Sprintf(row, "a", "k1"), fmt.Sprintf(row, "b", secondKey))
		got := NewPlaceholders(nil, "").Reordered(append(of(a, b), rows...), append(of(b, a), rows...))
		if names(got) != want {
			t.Errorf("with the keys k1 and %s, got %q, want %q", secondKey, names(got), want)
		}
	}
}

func TestShiftedTimes(t *testing.T) {
	const by = time.Hour + 433*time.Second
	fixed := func(d time.Duration) string {
		return `"` + time.Date(2041, 1, 1, 9, 0, 0, 0, time.UTC).Add(d).Format(time.RFC3339) + `"`
	}
	for _, test := range []struct{ first, second, got, want string }{
		{at(0, 0), at(1, 0), at(2, -by), ""},
		{at(0, day), at(1, day), at(2, day-2*by), ""},
		{at(0, time.Hour), at(1, time.Hour), at(2, 2*time.Hour-by), "t.v"},
		{fixed(0), fixed(0), fixed(-by), ""},
		{fixed(0), fixed(0), fixed(time.Hour - by), "t.v"},
	} {
		if got := compare(nil, "", one(test.first), one(test.second), one(test.got), by, by); got != test.want {
			t.Errorf("%s after %s: got %q, want %q", test.got, test.first, got, test.want)
		}
	}
}

// A delayed duplicate sets the expiry of its row again. The other row keeps its shifted expiry.
func TestRenewedTimeBesideShiftedTime(t *testing.T) {
	const by = 50*time.Minute + 13*time.Second
	rows := func(ann, bob string) Snapshot {
		return of(`t {"id": "ann", "v": `+ann+`}`, `t {"id": "bob", "v": `+bob+`}`)
	}
	ph := NewPlaceholders(nil, "")
	ph.Learn([]Snapshot{rows(at(0, day), at(0, day)).At(clockOf(0))}, []Snapshot{rows(at(1, day), at(1, day)).At(clockOf(1))})
	c := clockOf(2)
	c.Shifts = []time.Duration{by}
	ann := at(2, day-by)
	for _, bob := range []string{ann, at(2, day-by+time.Millisecond)} {
		for renewed, want := range map[string]string{at(2, day): "", at(2, 2*day): "t.v"} {
			if got := names(ph.Diff(rows(ann, bob).At(c), rows(ann, renewed).At(c))); got != want {
				t.Errorf("%s after %s: got %q, want %q", renewed, bob, got, want)
			}
		}
	}
}

func TestRows(t *testing.T) {
	text := func(id int, v string) Snapshot { return of(fmt.Sprintf(`t {"id": %d, "v": %q}`, id, v)) }
	balance := func(n string) Snapshot { return of(`-t {"k": 1, "v": 9000}`, `t {"k": 1, "v": `+n+"}") }
	// withLines returns two orders, for the customers a and b, and two order lines. The arguments
	// first and second say to which order, 1 or 2, each line belongs.
	withLines := func(run int, a, b string, first, second int) Snapshot {
		return of(`orders {"id": `+id(run+1)+`, "who": "`+a+`"}`, `orders {"id": `+id(run+2)+`, "who": "`+b+`"}`,
			`lines {"n": 1, "order": `+id(run+first)+"}", `lines {"n": 2, "order": `+id(run+second)+"}")
	}
	nanos := func(row, event int) Snapshot {
		id := func(run int) int64 { return clockOf(run).Began.UnixNano() + 7 }
		return of(fmt.Sprintf(`t {"id": "ORD-%d"}`, id(row)), fmt.Sprintf(`publish:e {"k": 1, "order": "ORD-%d"}`, id(event)))
	}
	ticks := func(a, b int) Snapshot {
		return of(fmt.Sprintf(`t {"k": 1, "v": "at 15:16:0%d"}`, a), fmt.Sprintf(`t {"k": 2, "v": "at 15:16:0%d"}`, b))
	}
	claimed := func(a, b int) Snapshot { return of(`t {"k": 1, "by": `+id(a)+"}", `t {"k": 2, "by": `+id(b)+"}") }
	event := func(n int) string { return `publish:e {"k": 1, "id": ` + id(n) + "}" }
	headed := func(headers ...string) (snap Snapshot) {
		for i := 0; i < len(headers); i += 2 {
			snap = append(snap, Entry{Source: "publish:e", Row: Envelope("", "", map[string]string{"tenant": headers[i], "trace": headers[i+1]}, []byte("a"))})
		}
		return snap
	}
	sent := func(field string, states ...string) (snap Snapshot) {
		for _, s := range states {
			who, state, _ := strings.Cut(s, " ")
			snap = append(snap, of(fmt.Sprintf(`publish:e {%q: %q, "state": %q}`, field, who, state))...)
		}
		return snap
	}
	keyed, keyless := sent("key", "ann opened", "bob opened", "ann closed"), sent("who", "ann opened", "bob opened", "ann closed")
	for _, test := range []struct {
		name               string
		first, second, got Snapshot
		want               string
	}{
		{"serial in a text", text(1001, "INV001001 of 2"), text(1501, "INV001501 of 2"), text(1002, "INV001002 of 2"), ""},
		{"a small ID in a text", text(1001, "code 001001"), text(1501, "code 001501"), text(7, "code 000007"), ""},
		{"serial of no row", text(1001, "order 1001"), text(1501, "order 1501"), text(1002, "order 1001"), "t.v"},
		{"a balance is no ID", balance("8280"), balance("8279"), balance("7559"), "t.v"},
		{"a balance by the clock", balance("8280"), balance("8279"), balance("8278"), ""},
		{"a random balance", balance("8280"), balance("5000"), balance("8280"), "cannot tell"},

		{"event of no row", of(`t {"id": `+id(1)+"}", event(1)), of(`t {"id": `+id(2)+"}", event(2)), of(`t {"id": `+id(3)+"}", event(4)), "publish:e.id"},
		{"an ID from the clock", nanos(0, 0), nanos(1, 1), nanos(2, 2), ""},
		{"one of no row", nanos(0, 0), nanos(1, 1), nanos(2, 1), "publish:e.order"},
		{"a clock ticks in one run", ticks(1, 2), ticks(2, 2), ticks(3, 3), ""},
		{"a clock ticks in the other", ticks(1, 1), ticks(1, 2), ticks(3, 3), ""},
		{"renamed IDs", withLines(10, "a", "b", 1, 2), withLines(20, "a", "b", 1, 2), withLines(30, "b", "a", 2, 1), ""},
		{"the wrong parent", withLines(10, "a", "b", 1, 2), withLines(20, "a", "b", 1, 2), withLines(30, "a", "b", 2, 2), "lines.order"},
		{"equal parents", withLines(10, "a", "a", 1, 2), withLines(20, "a", "a", 1, 2), withLines(30, "a", "a", 2, 1), ""},
		{"one of equal parents", withLines(10, "a", "a", 1, 2), withLines(20, "a", "a", 1, 2), withLines(30, "a", "a", 2, 2), "lines.order"},
		{"a wrong field of a parent", withLines(10, "a", "b", 1, 2), withLines(20, "a", "b", 1, 2), withLines(30, "a", "c", 1, 2), "orders.who"},
		{"the ID of a process", claimed(1, 1), claimed(2, 2), claimed(3, 4), ""},

		{"a duplicate", of(event(1)), of(event(2)), of(event(3), event(3), event(4)), "copies of e; extra publish:e"},
		{"a duplicate with a new trace", headed("a", "k3j2h"), headed("a", "p0q9z"), headed("a", "b7b7b", "a", "c8c8c"), "copies of e"},
		{"lost header", headed("a", "k3j2h"), headed("a", "p0q9z"), headed("", "b7b7b"), "publish:e.(header).tenant"},

		{"different keys out of order", keyed, keyed, sent("key", "bob opened", "ann opened", "ann closed"), ""},
		{"one key out of order", keyed, keyed, sent("key", "bob opened", "ann closed", "ann opened"), "order of publish:e"},
		{"a duplicate comes late", keyed, keyed, sent("key", "ann opened", "bob opened", "ann closed", "ann opened"), "copies of e"},
		{"different entities out of order", keyless, keyless, sent("who", "bob opened", "ann opened", "ann closed"), ""},
		{"one entity out of order", keyless, keyless, sent("who", "bob opened", "ann closed", "ann opened"), "order of publish:e"},

		{"a map in a state", of(`state:s {"key": "a", "value": 1}`, `state:s {"key": "b", "value": 2}`), of(`state:s {"key": "a", "value": 1}`, `state:s {"key": "b", "value": 2}`),
			of(`state:s {"key": "a", "value": 2}`, `state:s {"key": "b", "value": 1}`), "state:s.value"},
	} {
		if got := compare(nil, "ann bob", test.first, test.second, test.got); got != test.want {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
	}
}

// TestRandomValues checks that random tokens of many formats are never reported as a difference.
// Like the engine, it learns from one more fault-free run before it accepts that there is a
// difference.
func TestRandomValues(t *testing.T) {
	random := rand.New(rand.NewSource(1))
	bytes := func(n int) []byte { b := make([]byte, n); random.Read(b); return b }
	for name, generate := range map[string]func() string{
		"hex": func() string { return fmt.Sprintf(`"see /r/%x for 450"`, bytes(16)) },
		"bcrypt": func() string {
			return `"$2a$10$` + strings.ReplaceAll(base64.StdEncoding.EncodeToString(bytes(42))[:53], "+", ".") + `"`
		},
		"base64": func() string { return `"a token=` + base64.StdEncoding.EncodeToString(bytes(16)) + `"` },
		"URL":    func() string { return `"tok_` + base64.RawURLEncoding.EncodeToString(bytes(16)) + `"` },
		"JWT": func() string {
			return `"eyJ9.` + base64.RawURLEncoding.EncodeToString(bytes(30)) + "." + base64.RawURLEncoding.EncodeToString(bytes(30)) + `"`
		},
		"bytea":   func() string { return fmt.Sprintf(`"\\x%x"`, bytes(16)) },
		"int31":   func() string { return fmt.Sprint(random.Int31()) },
		"int63":   func() string { return fmt.Sprint(random.Int63()) },
		"code":    func() string { return fmt.Sprintf(`"%06d"`, random.Intn(1e6)) },
		"invoice": func() string { return fmt.Sprintf(`"INV-20270105-%08d"`, random.Intn(1e8)) },
	} {
		for range 25 {
			ph := NewPlaceholders(nil, "")
			first := one(generate()).At(clockOf(0))
			ph.Learn([]Snapshot{first}, []Snapshot{one(generate()).At(clockOf(1))})
			for range 10 {
				got := one(generate()).At(clockOf(2))
				if len(ph.Diff(first, got)) > 0 {
					ph.Learn([]Snapshot{first}, []Snapshot{one(generate()).At(clockOf(3))})
				}
				if d := ph.Diff(first, got); len(d) > 0 {
					t.Errorf("%s: after %v, %v gives: %s", name, first[0].Row, got[0].Row, d[0].Text)
				}
			}
		}
	}
}
