package project

import (
	"regexp"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers"
)

// commandNames returns the commands that the help lists.
func commandNames(t *testing.T) []string {
	list, _ := runCommand(t, "help", "commands")
	var names []string
	for _, m := range regexp.MustCompile(`(?m)^  (\w+) `).FindAllStringSubmatch(list, -1) {
		names = append(names, m[1])
	}
	if len(names) == 0 {
		t.Fatalf("the help lists no command:\n%s", list)
	}
	return names
}

func TestEachCommandHasItsOwnHelp(t *testing.T) {
	overview, _ := commandHelp(t)
	if n := strings.Count(overview, "\n"); n > 24 {
		t.Errorf("the overview has %d lines", n)
	}
	owners := map[string]string{overview: "the overview"}
	for _, name := range commandNames(t) {
		help, ok := runCommand(t, "help", name)
		if !ok || owners[help] != "" {
			t.Errorf("help %s fails, or repeats that of %s:\n%s", name, owners[help], help)
		}
		owners[help] = name
	}
}

// TestExplain checks that each rule and category is explained on one screen, with a correction.
// A rule shows wrong and corrected code.
func TestExplain(t *testing.T) {
	shape := regexp.MustCompile(`(?s)\n\n    \S.*\n\nInstead, .*\n\n    \S`)
	for _, r := range analyzers.All() {
		names := []string{r.Name}
		for category := range r.Tier {
			names = append(names, r.Name+"/"+category)
		}
		seen := map[string]bool{}
		for _, name := range names {
			text, ok := runCommand(t, "explain", name)
			body := strings.TrimPrefix(text, name)
			isCorrected := shape.MatchString(text) || name != r.Name && strings.Contains(text, "\n\nInstead, ")
			if !ok || seen[body] || !isCorrected || strings.Count(text, "\n") > 32 {
				t.Errorf("explain %s:\n%s", name, text)
			}
			seen[body] = true
		}
	}
}

// TestHelpStandsAlone checks that the help and the rule pages, which the binary prints,
// cite no file of this repository except by its URL.
func TestHelpStandsAlone(t *testing.T) {
	cited := regexp.MustCompile(`[\s(](docs/\S+|[A-Z]+\.md)`)
	texts := pages(t)
	printed := map[string]string{}
	for _, command := range commandNames(t) {
		printed[command], _ = commandHelp(t, command)
	}
	for _, r := range analyzers.All() {
		_, printed[r.Name], _ = strings.Cut(texts["docs/rules/"+r.Name+".md"], "-->")
	}
	for topic, text := range printed {
		if file := cited.FindString(text); file != "" {
			t.Errorf("the help of %s cites%s", topic, file)
		}
	}
}
