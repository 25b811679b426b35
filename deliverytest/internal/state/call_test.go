package state

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// TestGoldenFileListsSignature drops a header whose value is secret, or differs in each run.
func TestGoldenFileListsSignature(t *testing.T) {
	sending := func(header string, value func(run int) string) execution {
		return execution{at: time.Now(), runs: func(run int, _ time.Time) Snapshot {
			headers := map[string]string{}
			if header != "" {
				headers[header] = value(run)
			}
			return Calls([]Request{{Name: "POST h/hook", Row: RequestRow(nil, headers, []byte(`{"id": "e1"}`))}}, nil, nil)
		}}
	}
	fixed := func(int) string { return "k4Tn8Wq2" }
	fresh := func(run int) string { return fmt.Sprint("k4Tn8Wq2", run) }
	unsigned := sending("", nil)
	for header, signed := range map[string]execution{
		"X-Signature": sending("X-Signature", fresh), "X-Api-Key": sending("X-Api-Key", fixed), "X-Mac": sending("X-Mac", fresh),
	} {
		file := signed.record()
		if strings.Contains(file, "k4Tn8Wq2") || signed.check(t, file) != "" || sending(header, fixed).check(t, file) != "" {
			t.Errorf("the file has the value, or fails a signed call:\n%s", file)
		}
		if got := unsigned.check(t, file); got != "call:POST h/hook.(header)."+header {
			t.Errorf("without %s, got the differences %q", header, got)
		}
		// A file of an earlier version does not list the header.
		for _, version := range []string{`"version": 1`, `"version": 2, "recorded": []`} {
			old := "{" + version + `, "written": {"call:POST h/hook": [{"id": "e1"}]}, "deleted": {}, "unchanged": []}`
			if got := signed.check(t, old); got != "" {
				t.Errorf("with %s, %s differs", version, got)
			}
		}
	}
}

// TestHeaderOfSomeCalls compares two calls. Each header has a value that is new in each run.
func TestHeaderOfSomeCalls(t *testing.T) {
	var sent int
	calls := func(hasHeader ...bool) Snapshot {
		var requests []Request
		for i, has := range hasHeader {
			sent++
			headers := map[string]string{}
			if has {
				headers["X-Bookmark"] = fmt.Sprint("k4Tn", sent, "Wq")
			}
			requests = append(requests, Request{Name: "POST h/in", Row: RequestRow(nil, headers, fmt.Appendf(nil, `{"n": %d}`, i))})
		}
		return Calls(requests, nil, nil)
	}
	for _, isInFirst := range []bool{false, true} {
		want, ph := calls(isInFirst, true), NewPlaceholders(nil, "")
		ph.Learn([]Snapshot{want}, []Snapshot{calls(isInFirst, true)})
		if got := ph.Diff(want, calls(isInFirst, false)); (len(got) > 0) != isInFirst {
			t.Errorf("if the first call has the header is %t, got the differences %q", isInFirst, names(got))
		}
	}
}

// TestReplacedCalls compares lists of PUT requests to one URL. Each is written as HEADER=VALUE:PRICE.
// In a value, $ stands for a code that is new in each request, and @ for the current time.
func TestReplacedCalls(t *testing.T) {
	var sent int
	puts := func(list string) Snapshot {
		var requests []Request
		now := time.Now()
		for _, text := range strings.Fields(list) {
			sent++
			header, price, _ := strings.Cut(text, ":")
			name, value, _ := strings.Cut(header, "=")
			at := now.Add(time.Duration(sent) * time.Microsecond).Format(time.RFC3339Nano)
			value = strings.NewReplacer("$", fmt.Sprint("k4Tn", sent, "Wq"), "@", at).Replace(value)
			row := RequestRow(nil, map[string]string{name: value}, []byte(`{"sku": "tea", "price": `+price+`}`))
			requests = append(requests, Request{Name: "PUT h/price", Resource: "h/price?", Row: row})
		}
		return Calls(requests, nil, nil).At(clockAt(now))
	}
	const source = "call:PUT h/price"
	for _, c := range []struct{ want, got, ignored, pattern string }{
		{want: "T=a:1 T=b:1", got: "T=a:1 T=a:1 T=b:1 T=a:1 T=b:1"},
		{want: "T=a:1 T=b:1", got: "T=b:1", pattern: "(header).T.(replaced)"},
		{want: "T=1790345112:1 T=b:1", got: "T=b:1", pattern: "(header).T.(replaced)"},
		{want: "T=a:1 T=trial-2026-03-01:1 T=b:1", got: "T=a:1 T=b:1", pattern: "(header).T.(replaced)"},
		{want: "T=a:1 T=b:1 T=a:2 T=b:2", got: "T=a:1 T=b:1 T=b:2", pattern: "(header).T.(replaced)"},
		{want: "T=a:1 T=b:1", got: "T=a:2 T=b:1", ignored: "price"},
		{want: "T=a:1 T=b:1", got: "T=b:1", ignored: "(header).T.(replaced)"},
		{want: "T=a:1 T=b:1", got: "T=a:1", ignored: "(header).T.(replaced)", pattern: "(header).T"},
		{want: "Event=e1:1 Event=e2:2", got: "Event=e1:1 Event=e2:2 Event=e1:1", pattern: "(header).Event"},
		{want: "Salt=$:1 Salt=$:2", got: "Salt=$:2 Salt=$:2"},
		{want: "Sent=@:1 Sent=@:2", got: "Sent=@:2 Sent=@:2"},
		{want: "If-Match=a:1 If-Match=b:3", got: "If-Match=a:2 If-Match=b:3"},
	} {
		want, ph := puts(c.want), NewPlaceholders(nil, "")
		ph.Learn([]Snapshot{want}, []Snapshot{puts(c.want)})
		ignores := Patterns([]string{source + "." + c.ignored})
		got := ph.Diff(want.Without(ignores), puts(c.got).Without(ignores))
		if (len(got) == 0) != (c.pattern == "") || len(got) > 0 && got[0].Pattern() != source+"."+c.pattern {
			t.Errorf("%+v: got the differences %q", c, names(got))
		}
		if file := (Recorder{ph, nil, ignores, new(Secrets)}).Record(want).Encode(); strings.Contains(string(file), replacedField) {
			t.Errorf("the golden file has a replaced call:\n%s", file)
		}
	}
}
