package state

import (
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// inEnvelope returns an execution whose runs publish the result of body in base64, in the field Body.
func inEnvelope(at time.Time, body func(run int, now time.Time) []byte) execution {
	return execution{at: at, runs: func(run int, now time.Time) Snapshot {
		row, _ := Message(map[string]any{"Topic": "bikes", "Body": body(run, now)})
		return Snapshot{{Source: "publish:e", Row: row}}
	}}
}

// rented returns a Protocol Buffers message with a name, a count, the time and a map, whose entries
// have another order in each run.
func rented(count byte) func(int, time.Time) []byte {
	return func(run int, now time.Time) []byte {
		entries := []string{"\x22\x05\x0a\x01a\x10\x01", "\x22\x05\x0a\x01b\x10\x02"}
		raw := binary.AppendUvarint([]byte{0x0a, 2, 'b', '7', 0x10, count, 0x18}, uint64(now.UnixMilli()))
		first := (run + now.Minute()) % 2
		return append(raw, entries[first]+entries[1-first]...)
	}
}

func TestProtobufInBase64(t *testing.T) {
	file := inEnvelope(start, rented(3)).record()
	if want := `"Body": "base64 of 1=b7 2=3 3=<now in ms> 4={1=a 2=1} 4={1=b 2=2}"`; !strings.Contains(file, want) {
		t.Errorf("the file lacks %s:\n%s", want, file)
	}
	const old = `{"version": 2, "recorded": ["2027-01-05T09:59:07Z", "2027-01-05T10:00:07Z", "2027-01-05T10:00:09Z"], "deleted": {},
		"unchanged": [], "written": {"publish:e": [{"Body": "<new publish:e.Body>=", "Topic": "bikes"}]}}`
	for minutes := range 300 {
		later := start.Add(time.Duration(minutes) * 61001 * time.Millisecond)
		same, edited := inEnvelope(later, rented(3)), inEnvelope(later, rented(13))
		if got := []string{same.check(t, file), edited.check(t, file), same.check(t, old)}; !slices.Equal(got, []string{"", "publish:e.Body", ""}) {
			t.Fatalf("at %v, the same message, an edited one and an old file give %q", later, got)
		}
	}
	if got := inEnvelope(start, rented(3)).check(t, strings.Replace(old, "bikes", "cars", 1)); got == "" {
		t.Error("an old file no longer shows a change beside the body")
	}
}

// A token that has the form of a Protocol Buffers message in only some runs stays one token.
func TestTokenLikeProtobuf(t *testing.T) {
	like := one(Quote(base64.StdEncoding.EncodeToString([]byte("\x0912345678"))))
	for _, runs := range [][3]Snapshot{{like, one(`"k3j2hQx9Zp0q"`), like}, {one(`"k3j2hQx9Zp0q"`), one(`"b7b7bQx9Zp1r"`), like}} {
		if got := compare(nil, "", runs[0], runs[1], runs[2]); got != "" {
			t.Errorf("%v gives %q", runs, got)
		}
	}
}

func TestMasked(t *testing.T) {
	sealed := func(run int, _ time.Time) []byte { return []byte(strings.Repeat(string(rune('p'+run)), 30)) }
	field := func(name string, value func(run int) string) execution {
		return execution{at: start, runs: func(run int, _ time.Time) Snapshot {
			return of(fmt.Sprintf(`publish:e {"k": 1, %q: %s}`, name, value(run)))
		}}
	}
	token := func(repeats int) func(int) string {
		return func(run int) string { return Quote(strings.Repeat(fmt.Sprint("k", run), repeats)) }
	}
	for name, c := range map[string]struct {
		execution
		want string
	}{
		"an encrypted body": {inEnvelope(start, sealed), "publish:e.Body"},
		"a decoded body":    {inEnvelope(start, rented(3)), ""},
		"a long value":      {field("blob", token(100)), "publish:e.blob"},
		"a token":           {field("receipt", token(16)), ""},
		"an ID":             {field("data", id), ""},
	} {
		rec, snap := c.recorder()
		if got := strings.Join(rec.Masked(snap), " "); got != c.want {
			t.Errorf("%s gives %q, want %q", name, got, c.want)
		}
	}
}

func TestEncodedTwice(t *testing.T) {
	stored := func(payload string) execution {
		return execution{at: start, runs: constant("t " + WithEncodings(`{"note": "[1]", "payload": `+payload+"}", []string{"payload"}))}
	}
	once, twice := stored(`{"n": 1}`), stored(Quote(`{"n": 1}`))
	old := strings.Replace(once.record(), `"version": 3`, `"version": 2`, 1) // which had both alike
	got := []string{twice.check(t, once.record()), once.check(t, twice.record()), twice.check(t, twice.record()), twice.check(t, old)}
	if want := []string{"t.payload.(encoding)", "t.payload.(encoding)", "", ""}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
