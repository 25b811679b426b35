package docgen

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers"
)

const twoStories = "// Package demo finds things.\n//\n// # Categories\n//\n// first: it is lost. More of it.\n//\n//\tgo first()\n//\n" +
	"// second: it is doubled.\n//\n// plain: it is late.\n//\n// Instead, hurry.\n//\n// # How to fix\n//\n// Do it so.\n//\n// # Limits\n//\n// None: at all.\npackage demo\n"

func TestHelp(t *testing.T) {
	page, err := Parse(twoStories)
	if err != nil {
		t.Fatal(err)
	}
	got, err := page.Help("first")
	if err != nil {
		t.Fatal(err)
	}
	want := Help{
		Summary:  "It is lost.",
		Text:     "first: it is lost. More of it.\n\n    go first()\n\n# How to fix\n\nDo it so.\n",
		Markdown: "first: it is lost. More of it.\n\n```go\ngo first()\n```\n\n## How to fix\n\nDo it so.\n",
	}
	if got != want {
		t.Errorf("got %+v\nwant %+v", got, want)
	}
	if second, err := page.Help("second"); err != nil || strings.Contains(second.Text, "first") {
		t.Errorf("second: %q, %v", second.Text, err)
	}
	if _, err := page.Help("third"); err == nil {
		t.Error("help for a category that the page doesn't have")
	}
}

func TestBriefBorrowsExamples(t *testing.T) {
	const introduction = "// Package demo finds things.\n//\n//\twrong()\n//\n// Instead, do this:\n//\n//\tright()\n"
	page, err := Parse(strings.Replace(twoStories, "// Package demo finds things.\n", introduction, 1))
	if err != nil {
		t.Fatal(err)
	}
	for category, want := range map[string]string{
		"first":  "It is lost. More of it.\n\n    go first()\n\nInstead, do this:\n\n    right()\n",
		"plain":  "It is late.\n\nInstead, hurry.\n",
		"second": "It is doubled.\n\n    wrong()\n\nInstead, do this:\n\n    right()\n",
	} {
		if got := page.Brief(category); got != want {
			t.Errorf("%s: got %q, want %q", category, got, want)
		}
	}
}

// TestEachCategoryHasCorrectedCode checks that a plan can always fall back on the page of its rule.
func TestEachCategoryHasCorrectedCode(t *testing.T) {
	for _, rule := range analyzers.All() {
		page, err := Parse(rule.Doc)
		if err != nil {
			t.Fatal(err)
		}
		for name := range rule.Tier {
			if advice, code := page.Correction(name); advice == "" || code == "" {
				t.Errorf("%s/%s: got advice %q and code %q", rule.Name, name, advice, code)
			}
		}
	}
}
