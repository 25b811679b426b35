package main

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	printedCommand = regexp.MustCompile(`\((apply|steps): deliverylint (.*)\)`)
	printedSetting = regexp.MustCompile(`(.*)\n +then run: deliverylint (.*)`)
	heading        = regexp.MustCompile(`(?m)^\S+: (error|warning) \(.*`)
)

// TestSlowPrintedCommands runs each command of a report alone, on a copy of its module. A plan must
// be that of the entry. An edit must remove the first finding of the entry, and none of another.
func TestSlowPrintedCommands(t *testing.T) {
	t.Setenv("DELIVERYLINT_CACHE", t.TempDir())
	for _, module := range []string{example, "../../testdata/decisions"} {
		entries := strings.Split(strings.TrimSpace(output(t, module)), "\n\n")
		groups := fingerprints(t, module)
		if len(entries) != len(groups) {
			t.Fatalf("%s has %d entries and %d groups", module, len(entries), len(groups))
		}
		for i, entry := range entries {
			edit := func(setting, args string) {
				left := slices.Concat(fingerprints(t, edited(t, module, setting, args))...)
				isGone := func(fingerprint string) bool { return !slices.Contains(left, fingerprint) }
				others := slices.Concat(slices.Concat(groups[:i], groups[i+1:])...)
				if !isGone(groups[i][0]) || slices.ContainsFunc(others, isGone) {
					t.Errorf("%s leaves %v; the entry has %v, and the others %v", args, left, groups[i], others)
				}
			}
			switch m := printedCommand.FindStringSubmatch(entry); {
			case m == nil:
				t.Errorf("no command in:\n%s", entry)
			case m[1] == "apply":
				edit("", m[2])
			default:
				plan := output(t, module, strings.Fields(m[2])...)
				if !slices.Equal(heading.FindAllString(plan, -1), heading.FindAllString(entry, -1)) || !strings.Contains(plan, "-require-repaired") {
					t.Errorf("%s prints:\n%s", m[2], plan)
				}
			}
			if m := printedSetting.FindStringSubmatch(entry); m != nil {
				edit(strings.TrimSpace(m[1]), m[2])
			}
		}
	}
}

// edited returns a copy of a module in which the command was run after a step, which is a setting or another command.
func edited(t *testing.T, module, step, args string) string {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(module)); err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(dir, ".deliverylint.yml")
	old, _ := os.ReadFile(file) // there may be none
	if first, ok := strings.CutPrefix(step, "deliverylint "); ok {
		output(t, dir, strings.Fields(first)...)
	} else if err := os.WriteFile(file, append(old, step+"\n"...), 0o666); err != nil {
		t.Fatal(err)
	}
	output(t, dir, strings.Fields(args)...)
	return dir
}

// fingerprints returns those of the findings in dir, by entry.
func fingerprints(t *testing.T, dir string) (groups [][]string) {
	var doc struct {
		Groups []struct{ Fingerprints []string }
	}
	if err := json.Unmarshal([]byte(output(t, dir, "-f", "json")), &doc); err != nil {
		t.Fatal(err)
	}
	for _, g := range doc.Groups {
		groups = append(groups, g.Fingerprints)
	}
	return groups
}

// output returns the standard output of a run that ends with exit code 0 or 1.
func output(t *testing.T, dir string, args ...string) string {
	t.Helper()
	var stderr strings.Builder
	cmd := exec.Command("deliverylint", args...)
	cmd.Dir, cmd.Stderr = dir, &stderr
	out, err := cmd.Output()
	if err != nil && cmd.ProcessState.ExitCode() != 1 {
		t.Fatalf("%s: %v\n%s%s", cmd, err, out, &stderr)
	}
	return string(out)
}
