package report

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint"
)

func TestTextGroupsByPublisherAndTopic(t *testing.T) {
	var r deliverylint.Report
	for i, topic := range []string{"room.{?}", "orders", "room.{?}", "room.{?}"} {
		r.Findings = append(r.Findings, deliverylint.Finding{Pos: at("a.go", i+1, 1), Publisher: "p.Send", Topic: topic})
	}
	for context, want := range map[int][]string{
		0:  {"a.go:1:1", "a.go:3:1", "a.go:4:1", "these 3 findings", `topics: {"room.*":`, "a.go:2:1"},
		-1: {"a.go:1:1", "a.go:2:1", "a.go:3:1", "a.go:4:1"},
	} {
		var out strings.Builder
		if err := (textWriter{Options{Context: context, ReadFile: readFile}}).Write(&out, &r); err != nil {
			t.Fatal(err)
		}
		rest, found := out.String(), false
		for _, part := range want {
			if _, rest, found = strings.Cut(rest, part); !found || strings.Contains(rest, part) {
				t.Fatalf("want %q once and in order in:\n%s", part, &out)
			}
		}
	}
}
