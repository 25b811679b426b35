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
