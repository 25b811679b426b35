package verdict

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/limit"
)

var update = flag.Bool("update", false, "rewrite the table of codes in docs/verdicts.md")

func TestCodes(t *testing.T) {
	seen := map[string]bool{}
	for _, c := range Codes() {
		if c.String() == "" || c.Description() == "" || seen[c.String()] {
			t.Errorf("code %d (%s) is incomplete or has a duplicate name", c, c)
		}
		seen[c.String()] = true
		if c.Verdict() == Safe && (c.Basis() == Name || c.Basis() == Limit) {
			t.Errorf("%s is safe but rests on a %s", c, c.Basis())
		}
		if (c.Reason().Advice("rule") != "") != (c.Verdict() == Unknown) {
			t.Errorf("%s: exactly the unknown codes must have advice", c)
		}
	}
}

func TestAdd(t *testing.T) {
	depth, states := Reached(limit.CallDepth, "f"), Reached(limit.PathStates, "f")
	for _, test := range []struct {
		add  []Reason
		want string
	}{
		{nil, "unknown []"},
		{[]Reason{{}, Relay.Reason(), Relay.With("again")}, "safe [relay]"},
		{[]Reason{Relay.Reason(), depth, states}, "unknown [limit/call-depth limit/path-states]"},
		{[]Reason{Relay.Reason(), Finding.Reason(), depth}, "unsafe [finding]"},
	} {
		for range 2 { // in both orders
			var r Result
			for _, reason := range test.add {
				r.Add(reason)
			}
			var ids []string
			for _, reason := range r.Reasons {
				ids = append(ids, reason.ID())
			}
			slices.Sort(ids)
			if got := fmt.Sprint(r.Verdict, ids); got != test.want {
				t.Errorf("adding %v gives %s, want %s", test.add, got, test.want)
			}
			slices.Reverse(test.add)
		}
	}
}

// codeTable returns a titled table of the codes with a verdict and basis, or "" if there is none.
func codeTable(v Verdict, b Basis) string {
	var rows strings.Builder
	for _, c := range Codes() {
		if c.Verdict() != v || c.Basis() != b {
			continue
		}
		name := c.String()
		if c == LimitReached {
			name += "/NAME"
		}
		fmt.Fprintf(&rows, "| `%s` | %s |\n", name, c.Description())
	}
	if rows.Len() == 0 {
		return ""
	}
	return fmt.Sprintf("\n### Verdict `%s`, basis `%s`\n\n| Code | Meaning |\n|---|---|\n%s", v, b, &rows)
}

// TestDocs checks the last section of the manual page against the table of codes.
func TestDocs(t *testing.T) {
	const page, heading = "../../../docs/verdicts.md", "\n## Reason codes\n"
	var bases []Basis
	for _, c := range Codes() {
		if !slices.Contains(bases, c.Basis()) {
			bases = append(bases, c.Basis())
		}
	}
	var want strings.Builder
	for _, v := range []Verdict{Unsafe, Unknown, Safe} {
		for _, b := range bases {
			want.WriteString(codeTable(v, b))
		}
	}
	data, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	prose, table, _ := strings.Cut(string(data), heading)
	if *update {
		if err := os.WriteFile(page, []byte(prose+heading+want.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if table != want.String() {
		t.Errorf("%s is out of date: run go test ./internal/base/verdict -update", page)
	}
}
