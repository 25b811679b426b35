package project

import (
	"flag"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers"
)

var update = flag.Bool("update", false, "rewrite the help in docs/commands.md")

// TestCommandReference checks that docs/commands.md has a section for each command, and
// that its transcripts of "deliverylint help" are current.
func TestCommandReference(t *testing.T) {
	const name = "docs/commands.md"
	page := pages(t)[name]

	overview, _ := commandHelp(t)
	for _, m := range regexp.MustCompile(`(?m)^  deliverylint (\w+)`).FindAllStringSubmatch(overview, -1) {
		if !regexp.MustCompile(`(?m)^## .*\b` + m[1] + `\b`).MatchString(page) {
			t.Errorf("%s has no section for the command %s", name, m[1])
		}
	}

	transcript := regexp.MustCompile("(?s)(```console\n\\$ deliverylint help (\\w+)\n).*?```")
	// The settings page lists the rules and their tiers.
	ruleList := regexp.MustCompile(`(?m)^Rules and default tiers.*\n(  .*\n)+`)
	want := transcript.ReplaceAllStringFunc(page, func(block string) string {
		m := transcript.FindStringSubmatch(block)
		help, ok := commandHelp(t, m[2])
		if !ok {
			t.Errorf("%s: %s", m[2], help)
		}
		return m[1] + ruleList.ReplaceAllString(help, "...\n") + "```"
	})
	if *update {
		if err := os.WriteFile(name, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if page != want {
		t.Errorf("%s is out of date: run go test ./test/project -run CommandReference -update", name)
	}
}

// TestHelpStandsAlone checks that the help and the rule pages, which the binary prints,
// cite no file of this repository except by its URL.
func TestHelpStandsAlone(t *testing.T) {
	topics := []string{"lint", "review", "map", "baseline", "declare", "config", "scaffold", "cache"}
	cited := regexp.MustCompile(`[\s(](docs/\S+|[A-Z]+\.md)`)
	texts := pages(t)
	printed := map[string]string{}
	for _, command := range topics {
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
