package state

import (
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/url"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fuzztest"
)

// madeUp is a secret that each kind of escaping changes.
const madeUp = `Qv7.mossy "gate"<9>/Kp&x`

func TestPrintable(t *testing.T) {
	var s Secrets
	s.AddEnv([]string{"API_KEY=" + madeUp, "DB_PASSWORD=postgres", "A_TOKEN=abcdef12", "B_TOKEN=ef12ghij"})
	marshaled, _ := json.Marshal(madeUp)
	picture := strings.Repeat("\xff\x00", 50)
	for text, want := range map[string]string{
		"key " + madeUp + ".":                 "key xxxxx.",
		strings.ToUpper(madeUp):               "xxxxx",
		string(marshaled):                     `"xxxxx"`,
		fmt.Sprintf("%q", Quote(madeUp)):      `"\"xxxxx\""`,
		"?k=" + url.QueryEscape(madeUp):       "?k=xxxxx",
		hex.EncodeToString([]byte(madeUp)):    "xxxxx",
		Shorten("key "+madeUp, 15):            "key xxxxx...",
		"abcdef12ghij":                        "xxxxx",
		"postgres://postgres:postgres@db/a":   "postgres://postgres:xxxxx@db/a",
		"user=postgres password=postgres":     "user=postgres password=xxxxx",
		"the postgres driver":                 "the postgres driver",
		"{app:unknown@tcp(db)/a ann@a.test}":  "{app:xxxxx@tcp(db)/a ann@a.test}",
		"http://a.test:80/users/ann@a.test":   "http://a.test:80/users/ann@a.test",
		"a\x1b[2J\x00\r\u009b\u202e\xff\n\té": `a\u001b[2J\u0000\u000d\u009b\u202e\xff` + "\n\té",
		Quote(TextOf([]byte(picture))):        Quote(summaryOf(picture)),
		`\xff00`:                              `\xff00`,
	} {
		if got := s.Printable(text); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
	for before := range 3 {
		text := base64.StdEncoding.EncodeToString([]byte(strings.Repeat("a", before) + madeUp + "z"))
		if got := s.Printable(text); !strings.Contains(got, Hidden) || len(got) > len(Hidden)+8 {
			t.Errorf("%s: got %s", text, got)
		}
	}
	if line := strings.Repeat("long ", 1e5); !strings.HasSuffix(s.Printable(line), "... "+summaryOf(line)) {
		t.Error("a long line is not cut")
	}
}

// FuzzPrintable checks that no text around a secret keeps it from being hidden, and that the result
// is harmless to a terminal.
func FuzzPrintable(f *testing.F) {
	var s Secrets
	s.AddEnv([]string{"API_KEY=" + madeUp, "DB_PASSWORD=pw"})
	fuzztest.RunN(f, 1000, []string{"a://u:pw@h u:p@tcp(h) password=pw \\xff00 Qv7.mos...\x1b"}, func(t *testing.T, text string) {
		got := s.Printable(text + madeUp + text)
		if strings.Contains(got, madeUp) || !utf8.ValidString(got) || strings.ContainsAny(got, "\x00\x1b\r") {
			t.Errorf("got %q", got)
		}
	})
}

func TestMatches(t *testing.T) {
	for pair, want := range map[[2]string]bool{
		{"a", "a"}: true, {"a", "ab"}: false, {"a.xxxxx", "a.b"}: true, {"a.xxxxx", "a."}: false, {"a.xxxxx.c", "a.b.d"}: false,
		{"xxxxx:xxxxx", "a:b"}: true, {"xxxxx:xxxxx", ":b"}: false, {"xxxxxxxxxx42", "123456789042"}: false,
	} {
		if got := Matches(pair[0], pair[1]); got != want {
			t.Errorf("Matches(%q, %q) = %t", pair[0], pair[1], got)
		}
	}
}

func TestGoldenFileHasNoSecret(t *testing.T) {
	with := func(secret, status string) execution {
		return execution{at: time.Now(), env: []string{"API_KEY=" + secret}, runs: constant(
			fmt.Sprintf(`calls {"auth": "Bearer %s", "api_key": %[1]q, "status": %q}`, secret, status))}
	}
	file := with("k4Tn8Wq2Zr", "paid").record()
	if strings.Contains(file, "k4Tn8Wq2Zr") {
		t.Errorf("the file has the secret:\n%s", file)
	}
	for _, other := range []string{"k4Tn8Wq2Zr", "Zr2qW8nT4k", "test", "0b9e1c52-7a41-4c8e-9d3f-5b6a7c8d9e0f"} {
		if got := with(other, "paid").check(t, file); got != "" {
			t.Errorf("with the secret %s, %s differs", other, got)
		}
	}
	if got := with("k4Tn8Wq2Zr", "open").check(t, file); got != "calls.status" {
		t.Errorf("got the differences %q", got)
	}

	// An earlier release has recorded the secret. Its file passes, but is not fit to be kept.
	old := strings.ReplaceAll(file, Hidden, "k4Tn8Wq2Zr")
	if got := with("k4Tn8Wq2Zr", "paid").check(t, old); got != "" {
		t.Errorf("in the old file, %s differs", got)
	}
	rec, _ := with("k4Tn8Wq2Zr", "paid").recorder()
	for text, want := range map[string]bool{file: true, old: false} {
		if f, _ := Decode("file", []byte(text)); rec.IsFit(f) != want {
			t.Errorf("IsFit is not %t for:\n%s", want, text)
		}
	}

	named := func(secret string, count int) execution {
		return execution{at: time.Now(), env: []string{"API_KEY=" + secret}, runs: constant(
			fmt.Sprintf(`redis:quota:%s {"id": 1, "by": {%[1]q: %d}}`, secret, count))}
	}
	file = named("k4Tn8Wq2Zr", 1).record()
	if strings.Contains(file, "k4Tn8Wq2Zr") || named("Zr2qW8nT4k", 1).check(t, file) != "" || named("Zr2qW8nT4k", 2).check(t, file) == "" {
		t.Errorf("a secret in a name shows, or the row is not compared:\n%s", file)
	}
}

// TestGoldenFileOnAnotherMachine records with a password that is also a part of several names, and
// compares without that password, as CI does without the developer's .env file.
func TestGoldenFileOnAnotherMachine(t *testing.T) {
	with := func(env []string, count int, more ...string) execution {
		return execution{at: time.Now(), env: env, runs: constant(append(more,
			fmt.Sprintf(`inventory {"id": 1, "count": %d}`, count), `publish:inventory.reserved {"inventory_id": 1}`)...)}
	}
	file := with([]string{"DB=postgres://inventory:inventory@db/shop"}, 1).record()
	if got := with(nil, 1).check(t, file); got != "" {
		t.Errorf("without the password, %s differs", got)
	}
	if got := with(nil, 1, `processed_events {"id": "e1"}`).check(t, file); got != "" {
		t.Errorf("with a new table, %s differs", got)
	}
	if got := with(nil, 2).check(t, file); got != "xxxxx.count" {
		t.Errorf("with another count, got the differences %q", got)
	}
}

// TestHiddenNameStandsForOneText renames one of two topics whose names hide the same password.
func TestHiddenNameStandsForOneText(t *testing.T) {
	with := func(env []string, topic string) execution {
		return execution{at: time.Now(), env: env, runs: constant(`publish:inventory.counted {"id": 1}`, "publish:"+topic+` {"id": 1}`)}
	}
	password := []string{"DB_PASSWORD=inventory"}
	file := with(password, "inventory.reserved").record()
	for _, env := range [][]string{password, nil} {
		if with(env, "inventory.reserved").check(t, file) != "" || with(env, "warehouse.reserved").check(t, file) == "" {
			t.Errorf("with %q, the right topic fails or the wrong topic passes", env)
		}
	}
}

// TestUnchangedTableWithHiddenName starts to write to a table that the file lists as "xxxxx".
func TestUnchangedTableWithHiddenName(t *testing.T) {
	with := func(env []string, more ...string) execution {
		seed := map[string][]string{"orders": nil, "inventory": nil}
		return execution{at: time.Now(), env: env, seed: seed, runs: constant(append(more, `orders {"id": 1}`)...)}
	}
	password := []string{"DB_PASSWORD=inventory"}
	file := with(password).record()
	for _, env := range [][]string{password, nil} {
		if with(env).check(t, file) != "" || with(env, `inventory {"count": 0}`).check(t, file) == "" {
			t.Errorf("with %q, the right state fails or the write passes", env)
		}
	}
}

func TestGoldenFileHasNoLargeValue(t *testing.T) {
	filler := strings.Repeat("some words ", 4000)
	items := `[` + strings.Repeat(`{"sku": "tea"}, `, 2000) + `{}]`
	start := time.Date(2027, 1, 5, 10, 0, 0, 0, time.UTC)
	for name, line := range map[string]func(word string, now time.Time) string{
		"text": func(word string, now time.Time) string {
			return fmt.Sprintf(`mails {"id": 1, "text": "%s at %s, due %s or %s: %s"}`, filler,
				now.Format(time.RFC3339Nano), now.AddDate(0, 0, 30).Format(time.DateOnly), now.Format("Jan 2, 2006"), word)
		},
		"bytes": func(word string, _ time.Time) string {
			return fmt.Sprintf(`pictures {"id": 1, "data": "\\xff%x"}`, filler[:300]+word)
		},
		"call": func(word string, _ time.Time) string {
			return fmt.Sprintf(`call:upload {"items": %s, "last": %q}`, items, word)
		},
	} {
		at := func(day int, word string) execution {
			return execution{at: start.AddDate(0, 0, day), runs: func(_ int, now time.Time) Snapshot { return of(line(word, now)) }}
		}
		file := at(0, "paid").record()
		if len(file) > 500 || at(40, "paid").check(t, file) != "" || at(0, "open").check(t, file) == "" {
			t.Errorf("%s: the file is large, fails on a later day, or hides a change:\n%.600s", name, file)
		}
		// An earlier release has recorded the value in full.
		whole := &GoldenFile{Version: FileVersion, entries: of(line("paid", start)), recorded: clockAt(start)}
		if got := at(0, "paid").check(t, string(whole.Encode())); got != "" {
			t.Errorf("%s: in the old file, %s differs", name, got)
		}
	}
}

func TestLongValuesShowThatTheyDiffer(t *testing.T) {
	for _, start := range []string{strings.Repeat("a", 300), `\\xff` + strings.Repeat("00", 300)} {
		row := func(end string) Snapshot { return of(`files {"id": 1, "data": "` + start + end + `"}`) }
		_, values, _ := strings.Cut(NewPlaceholders(nil, "").Diff(row("0a"), row("0b"))[0].Text, "got ")
		if got, want, _ := strings.Cut(values, ", want "); got == want || !strings.Contains(got, " bytes, sha256 ") {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
