package report

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint"
)

func TestProseKeepsNamesWhole(t *testing.T) {
	for text, want := range map[string]string{
		"in (*T).m, then": "in ` (*T).m `, then",
		"((*T).m)":        "(` (*T).m `)",
		"(in (*T).m)":     "(in ` (*T).m `)",
		"(a.go:3)":        "(` a.go:3 `)",
		"calls t.m().":    "calls ` t.m() `.",
	} {
		if got := prose(text); got != want {
			t.Errorf("prose(%q) = %q, want %q", text, got, want)
		}
	}
}

func TestMarkdownListsErrorsFirst(t *testing.T) {
	out := written(t, "markdown", Options{}, &deliverylint.Report{Findings: []deliverylint.Finding{
		{Rule: "earlyack", Tier: deliverylint.TierWarning, Pos: at("/repo/a.go", 1, 1)},
		{Rule: "earlyack", Tier: deliverylint.TierError, Pos: at("/repo/b.go", 1, 1)},
	}})
	if first, second := strings.Index(out, "**error**"), strings.Index(out, "**warning**"); first < 0 || second < first {
		t.Errorf("the error does not precede the warning:\n%s", out)
	}
}
