package driver

import (
	"flag"
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/spell"
	"github.com/deliverylint/deliverylint/internal/cli/report"
	"github.com/deliverylint/deliverylint/internal/run/runner"
)

// This file answers a command or flag of golangci-lint, staticcheck or ruff with a hint to ours.
// They are not accepted as aliases, since few of them mean quite the same.

// foreignCommands maps their commands to our arguments.
var foreignCommands = map[string]string{
	"run": "./...", "check": "./...", "vet": "./...", "fix": "-fix ./...", "init": "config init",
	"rule": "explain", "rules": "explain", "linter": "explain", "linters": "explain", "clean": "cache clean",
}

// foreignCommand returns an error if word is a command of other linters, and no package in dir.
func foreignCommand(word, dir string) error {
	meant := foreignCommands[word]
	switch {
	case meant == "" && word != "completion", word == runner.ModulePath(dir), runner.CheckDir(resolve(dir, word)) == nil:
		return nil
	case meant == "":
		return fmt.Errorf("no command %s (there are no scripts for shell completion)", word)
	}
	return fmt.Errorf("no command %s (did you mean deliverylint %s?)", word, meant)
}

// A habit is a group of their flags with one hint.
type habit struct {
	flags string // separated by spaces
	// ours is the flag that a command must have for the hint to hold, or "".
	ours, hint string
}

var habits = []habit{
	{"format output-format out-format", "f", "did you mean -f?"},
	{"output output-file output.json.path output.sarif.path output.text.path output.checkstyle.path output.junit-xml.path output.code-climate.path",
		"o", "did you mean -o?"},
	{"context", "c", "did you mean -c?"},
	{"new-from-rev", "compare", "did you mean -compare REV, or -new-from REV?"},
	{"new-from-merge-base", "compare", "did you mean -compare BRANCH..., or -new-from BRANCH...?"},
	{"new n new-from-patch", "compare", "did you mean -compare HEAD, or -new-from HEAD?"},
	{"new-from-rev new-from-merge-base new n", "new-from", "did you mean -new-from?"},
	{"checks select enable-only disable-all default", "enable", "did you mean -enable? It runs only the rules that it names"},
	{"E extend-select", "also", "did you mean -also?"},
	{"enable-all preview", "enable", "did you mean -enable all?"},
	{"D ignore extend-ignore", "disable", "did you mean -disable?"},
	{"explain list-checks", "", "did you mean deliverylint explain?"},
	{"build-tags", "tags", "did you mean -tags?"},
	{"no-cache", "cache", "did you mean -cache off?"},
	{"cache-dir", "cache", "set DELIVERYLINT_CACHE to move the cache"},
	{"statistics show-stats verbose v", "stats", "did you mean -stats?"},
	{"quiet silent", "q", "did you mean -q?"},
	{"severity fail", "tier", "did you mean -tier?"},
	{"exclude extend-exclude exclude-dirs exclude-files skip-dirs skip-files", "config", "write the patterns under paths.exclude in .deliverylint.yml"},
	{"per-file-ignores extend-per-file-ignores", "config", "write the patterns under paths.disable in .deliverylint.yml"},
	{"no-config isolated", "config", "to run without settings, use -config with an empty file"},
	{"show-settings", "config", "did you mean deliverylint config print?"},
	{"show-ignored ignore-noqa", "sites", "use -sites, which also lists the places that comments suppress"},
	{"add-noqa", "baseline", "did you mean deliverylint baseline?"},
	{"issues-exit-code", "exit-zero", "did you mean -exit-zero?"},
	{"color no-color", "", "set FORCE_COLOR=1 to turn color on, or NO_COLOR=1 to turn it off"},
	{"concurrency j", "", "set GOMAXPROCS to use fewer cores"},
}

// flagError adds the flag that was probably meant, or where to look, to an error of set.
func flagError(set *flag.FlagSet, err error) error {
	if name, ok := strings.CutPrefix(err.Error(), "flag provided but not defined: -"); ok {
		if hint := flagHint(set, name); hint != "" {
			return fmt.Errorf("%w (%s)", err, hint)
		}
	}
	return fmt.Errorf("%w (%s -h lists the flags)", err, set.Name())
}

// flagHint returns the hint for a flag that set lacks, or "".
func flagHint(set *flag.FlagSet, name string) string {
	if slices.Contains(report.Formats(), name) && set.Lookup("f") != nil {
		return "did you mean -f " + name + "?"
	}
	for _, h := range habits {
		if slices.Contains(strings.Fields(h.flags), name) && (h.ours == "" || set.Lookup(h.ours) != nil) {
			return h.hint
		}
	}
	var known []string
	set.VisitAll(func(f *flag.Flag) { known = append(known, f.Name) })
	if meant := spell.Nearest(name, known); meant != "" {
		return "did you mean -" + meant + "?"
	}
	return ""
}
