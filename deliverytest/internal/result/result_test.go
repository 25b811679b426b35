package result

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// of returns a result from lines of a source and the JSON of a row.
func of(lines ...string) (r Result) {
	for _, line := range lines {
		source, row, _ := strings.Cut(line, " ")
		r = append(r, Entry{Source: source, Row: flatten("value", []byte(row))})
	}
	return r
}

func names(list []Difference) (names []string) {
	for _, d := range list {
		names = append(names, d.Name)
	}
	return names
}

func TestMessage(t *testing.T) {
	type record struct{ Key, Value []byte }
	for _, test := range []struct {
		body any
		want string
	}{
		{"a < b", `{"body": "a < b"}`},
		{[]byte(`{"a": [1, {"b": null}], "c": {}}`), `{"a.0": 1, "a.1.b": null, "c": {}}`},
		{[]byte{0xff}, `{"body": "\\xff"}`},
		{record{Value: []byte(`{"id": 12345678901234567890}`)}, `{"Key": null, "Value.id": 12345678901234567890}`},
		{"{not JSON", `{"body": "{not JSON"}`},
	} {
		if row, err := Message(test.body); err != nil || row.String() != test.want {
			t.Errorf("Message(%v) = %v, %v, want %s", test.body, row, err, test.want)
		}
	}
}

func TestDiff(t *testing.T) {
	id := func(n int) string { return fmt.Sprintf(`"%08d-0000-4000-8000-000000000000"`, n) }
	at := func(d time.Duration) string {
		return `"` + time.Now().Truncate(time.Hour).Add(d).Format(time.RFC3339Nano) + `"`
	}
	row := func(source, field, value string) string {
		return fmt.Sprintf(`%s {"k": 1, %q: %s}`, source, field, value)
	}
	one := func(value string) Result { return of(row("t", "v", value)) }
	text := func(id int, v string) Result { return of(fmt.Sprintf(`t {"id": %d, "v": %q}`, id, v)) }
	for _, test := range []struct {
		name               string
		first, second, got Result
		want               []string
	}{
		{"serial", one("1001"), one("1501"), one("1002"), nil},
		{"serial is missing", one("1001"), one("1501"), one("null"), []string{"t.v"}},
		{"amount", one("1001"), one("1001"), one("1002"), []string{"t.v"}},
		{"small number", one("1"), one("2"), one("3"), []string{"t.v"}},
		{"word", one(`"paid"`), one(`"FAILED"`), one(`"open"`), []string{"t.v"}},
		{"token", one(`"k3j2h"`), one(`"p0q9z"`), one(`"b7b7b"`), nil},
		{"serial in a text", text(1001, "order 001001 of 2"), text(1501, "order 001501 of 2"), text(1002, "order 001002 of 2"), nil},
		{"other text", text(1001, "order 1001"), text(1501, "order 1501"), text(1002, "refund 1002"), []string{"t.v"}},
		{"serial of no row", text(1001, "order 1001"), text(1501, "order 1501"), text(1002, "order 1001"), []string{"t.v"}},
		{"clock in a text", one(`"at 15:16:05"`), one(`"at 15:16:06"`), one(`"at 15:17:00"`), nil},
		{"new UUID", one(id(1)), one(id(2)), one(id(3)), nil},
		{"given UUID", one(id(1)), one(id(1)), one(id(3)), []string{"t.v"}},
		{"clock in seconds", one(at(0)), one(at(0)), one(at(time.Second)), nil},
		{"given time", one(at(time.Millisecond)), one(at(time.Millisecond)), one(at(2 * time.Millisecond)), []string{"t.v"}},
		{"old time", one(`"2020-01-01"`), one(`"2020-01-01"`), one(`"2020-01-02"`), []string{"t.v"}},
		{"large amount", one("1500000000"), one("1500000000"), one("1500000001"), []string{"t.v"}},
		{
			"event of no row",
			of(row("t", "id", id(1)), row("publish:e", "id", id(1))), of(row("t", "id", id(2)), row("publish:e", "id", id(2))),
			of(row("t", "id", id(3)), row("publish:e", "id", id(4))), []string{"publish:e.id"},
		},
		{
			"copy", of(row("publish:e", "id", id(1))), of(row("publish:e", "id", id(2))),
			of(row("publish:e", "id", id(3)), row("publish:e", "id", id(3)), row("publish:e", "id", id(4))), []string{"copies of e", "extra publish:e"},
		},
	} {
		m := NewMasks(nil)
		m.Learn(test.first, test.second)
		if got := names(m.Diff(test.first, test.got)); !slices.Equal(got, test.want) {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
	}
}

// TestFile checks that a file holds for a result with other given UUIDs and times, but not if they have changed places.
func TestFile(t *testing.T) {
	record := func(messages, from, to, at string) *File {
		r := of(fmt.Sprintf(`moves {"from": %q, "to": %q, "at": %q, "note": "a \"b\"\n"}`, from, to, at))
		m := NewMasks(nil)
		m.Learn(r, r)
		return m.Record(r, nil, Patterns(nil), messages)
	}
	const a, b, c = "aaaaaaaa-0000-4000-8000-000000000000", "bbbbbbbb-0000-4000-8000-000000000000", "cccccccc-0000-4000-8000-000000000000"
	stored, err := Decode("file", record(a+b, a, b, "2026-06-01T10:00:00Z").Encode())
	if err != nil {
		t.Fatal(err)
	}
	if got := stored.Diff(record(c+a, c, a, time.Now().Format(time.RFC3339Nano)), Patterns(nil)); len(got) > 0 {
		t.Errorf("other UUIDs and times give %v", got)
	}
	if got := names(stored.Diff(record(a+b, b, a, "2026-06-01T10:00:00Z"), Patterns(nil))); !slices.Equal(got, []string{"moves.from", "moves.to"}) {
		t.Errorf("swapped UUIDs give %q", got)
	}
	const zero = "00000000-0000-0000-0000-000000000000"
	if got := names(stored.Diff(record(a+b, a, zero, time.Time{}.Format(time.RFC3339)), Patterns(nil))); !slices.Equal(got, []string{"moves.at", "moves.to"}) {
		t.Errorf("zero values give %q", got)
	}
}

// TestFileHoldsTomorrow checks that a file has no date of today in the number of an order.
func TestFileHoldsTomorrow(t *testing.T) {
	record := func(format string, day time.Time) string {
		r := of(fmt.Sprintf(`orders {"number": "`+format+`"}`, day.Format("20060102")))
		m := NewMasks(nil)
		m.Learn(r, r)
		return string(m.Record(r, nil, Patterns(nil), "").Encode())
	}
	today, longAgo := time.Now(), time.Date(2020, 1, 2, 0, 0, 0, 0, time.UTC)
	for _, format := range []string{"ORD-%s-001", "ORD_%s_001", "ORD%s001"} {
		if got := record(format, today); got != record(format, today.AddDate(0, 0, 1)) || !strings.Contains(got, "001") {
			t.Errorf("today gives %s", got)
		}
		if got := record(format, longAgo); !strings.Contains(got, "20200102") {
			t.Errorf("an old date gives %s", got)
		}
	}
}

func TestFileNamesRowsOfSeed(t *testing.T) {
	const a, b = "11111111-1111-4111-8111-111111111111", "22222222-2222-4222-8222-222222222222"
	seed := map[string][]string{"wallets": {`{"id": "` + a + `"}`, `{"id": "` + b + `"}`}}
	file := NewMasks(seed).Record(of(`moves {"from": "`+b+`"}`), seed, Patterns(nil), "")
	if got := string(file.Encode()); !strings.Contains(got, `{"from": "<ID of row 2 of wallets>"}`) {
		t.Errorf("the file does not name the row:\n%s", got)
	}
}

func TestPatterns(t *testing.T) {
	r := of(`orders {"id": 1, "payload": {"trace": {"id": 2}, "n": 3}}`, `audit_log {"id": 4}`, `publish:orders.placed {"payload": 5}`)
	if got, want := fmt.Sprint(r.Without(Patterns([]string{"audit*", "orders.payload.trace", "orders.placed"}))),
		`[{orders {"id": 1, "payload.n": 3} false} {publish:orders.placed {"payload": 5} false}]`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
