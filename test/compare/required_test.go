package compare

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint"
)

// TestRequiredLine checks when FILE:LINE passes if a publish has two findings, and a change removes the cause of one.
func TestRequiredLine(t *testing.T) {
	const ignored = "if _, err := js.Publish(`@.opened`, []byte(id)); err != nil { println(err) }\n"
	endpoint := func(body ...string) string {
		return "func Route() { http.HandleFunc(`POST /@`, open) }\n" +
			"func open(w http.ResponseWriter, r *http.Request) {\nid := r.FormValue(`id`)\n" + strings.Join(body, "") + "w.WriteHeader(201)\n}\n"
	}
	old := endpoint("if Open(id) != nil { w.WriteHeader(500) }\n", ignored) + fn("Open", insert)
	calls := endpoint("if Open(id) != nil { w.WriteHeader(500); return }\n")
	tests := []struct {
		name, now string
		passes    bool
	}{
		{"stored", calls + fn("Open", outbox) + enqueue + relay, true},
		{"deleted", calls + fn("Open", insert), false},
	}
	dir := moduleWithLibraries(t)
	for _, test := range tests {
		writePackage(t, dir, test.name, old)
	}
	commitAll(t, dir)
	before := run(t, deliverylint.Config{Dir: dir, SkipPlans: true}).Findings
	var lines []string
	for _, f := range before {
		lines = append(lines, fmt.Sprintf("%s:%d", f.Pos.Filename, f.Pos.Line))
	}
	if len(before) != 2*len(tests) || len(slices.Compact(slices.Sorted(slices.Values(lines)))) != len(tests) {
		t.Fatalf("want two findings on one line of each package, got %v", lines)
	}
	for _, test := range tests {
		writePackage(t, dir, test.name, test.now)
	}
	report := run(t, deliverylint.Config{Dir: dir, Compare: "HEAD", RequireRepaired: lines, SkipPlans: true})
	for _, test := range tests {
		for _, f := range before {
			if strings.HasSuffix(f.Package, "/"+test.name) && slices.Contains(report.Unrepaired, f.Fingerprint) == test.passes {
				t.Errorf("%s: %s passes: %v, want %v", test.name, f.Name(), !test.passes, test.passes)
			}
		}
	}

	// By itself, the finding that is only removed does not pass.
	i := slices.IndexFunc(before, func(f deliverylint.Finding) bool {
		return strings.HasSuffix(f.Package, "/stored") && f.Rule == "earlyack"
	})
	alone := []string{before[i].Fingerprint}
	if got := run(t, deliverylint.Config{Dir: dir, Compare: "HEAD", RequireRepaired: alone, SkipPlans: true}).Unrepaired; !slices.Equal(got, alone) {
		t.Errorf("got %v as unrepaired, want %v", got, alone)
	}
}
