package report

import (
	"fmt"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint"
)

func TestTextGroupsByPublisher(t *testing.T) {
	var r deliverylint.Report
	for i, topic := range []string{"room.{?}", "orders", "room.{?}", "room.{?}"} {
		r.Findings = append(r.Findings, deliverylint.Finding{Pos: at("a.go", i+1, 1), Publisher: "p.Send" + topic[:1], Topic: topic})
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

func TestTextOfLongReport(t *testing.T) {
	var r deliverylint.Report
	for i := range 58 {
		r.Findings = append(r.Findings, deliverylint.Finding{Pos: at("a.go", i+1, 1), Message: "long", Publisher: "p.Send", Topic: fmt.Sprint("t", i%14)})
		r.Errors = append(r.Errors, deliverylint.Error{Message: "undefined"})
	}
	var out strings.Builder
	if err := (textWriter{Options{ReadFile: readFile}}).Write(&out, &r); err != nil {
		t.Fatal(err)
	}
	for part, want := range map[string]int{"a.go:": 58, "long": 1, `publishers: {"p.Send"`: 1, "topics:": 0, "undefined": 10, "and 48 more errors": 1} {
		if got := strings.Count(out.String(), part); got != want {
			t.Errorf("%q occurs %d times, want %d", part, got, want)
		}
	}
}
