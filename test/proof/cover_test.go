package proof_test

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var heading = regexp.MustCompile(`(?m)^### (\S+)$`)

// sameHarm maps some categories to those whose stories show their harm.
var sameHarm = map[string]string{
	"requirements/pool-write":      "publishoutsidetx/outbox-outside-tx",
	"requirements/not-with-change": "publishoutsidetx/outbox-outside-tx",
	"requirements/unguarded-write": "assignstate/unguarded",
	"assignstate/unvalidated":      "assignstate/unguarded",
	"requirements/not-idempotent":  "missinginbox/no-dedupe",
}

// TestEveryCategory checks that each documented category has a story. Except for earlyack and
// arrival-time, whose edits can do harm, the story of a default category must include its fix.
func TestEveryCategory(t *testing.T) {
	pages, err := filepath.Glob("../../docs/rules/*.md")
	if err != nil || len(pages) == 0 {
		t.Fatal(pages, err)
	}
	for _, page := range pages {
		prefix := strings.TrimSuffix(filepath.Base(page), ".md") + "/"
		if slices.ContainsFunc(slices.Concat(producerStories, retryStories), func(name string) bool { return strings.HasPrefix(name, prefix) }) {
			continue // one story stands for the rule
		}
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		sections := heading.Split(string(text), -1)[1:]
		for i, m := range heading.FindAllStringSubmatch(string(text), -1) {
			rule := cmp.Or(sameHarm[prefix+m[1]], prefix+m[1])
			if rule == "requirements/cannot-verify" {
				continue // it claims no harm
			}
			if rule == "earlyack/no-reclaim" {
				continue // it needs Redis, so test/clients/stores executes it
			}
			if _, ok := outboxBreaks[rule]; ok {
				continue // TestProofObligations shows it
			}
			if !slices.ContainsFunc(stories(), func(s story) bool { return s.rule == rule }) {
				t.Errorf("%s has no story", rule)
			}
			summary, _, _ := strings.Cut(strings.TrimSpace(sections[i]), "\n")
			needsFix := prefix != "earlyack/" && rule != "assignstate/arrival-time" && !strings.Contains(summary, "off by default")
			if needsFix && !slices.ContainsFunc(stories(), func(s story) bool { return s.rule == rule && s.fix != "" }) {
				t.Errorf("%s has no story with a fix", rule)
			}
		}
	}
}
