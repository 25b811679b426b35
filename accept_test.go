package deliverylint_test

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint"
)

var (
	pasteModules = flag.String("paste", "", "a comma-separated list of modules to use in TestSlowPastedLines, instead of the test programs")
	pasteRounds  = flag.Int("rounds", 2, "the number of runs among which TestSlowPastedLines divides the entries of a large module")
)

// maxEntriesAlone is the number of entries up to which each gets a run of its own.
const maxEntriesAlone = 20

// TestSlowPastedLines pastes the accept line of every entry, and checks that it removes the
// findings of that entry and changes no others. In a small module each line is pasted alone, since
// another may hide its failure. In a large one, each round pastes every n-th line, and a last round the wider lines.
func TestSlowPastedLines(t *testing.T) {
	modules := []string{"analysistest/testdata", "examples/shop", "testdata/decisions"}
	if *pasteModules != "" {
		modules = strings.Split(*pasteModules, ",")
	}
	for _, module := range modules {
		t.Run(filepath.Base(module), func(t *testing.T) {
			dir := copyDir(t, module)
			report, err := deliverylint.Run(t.Context(), deliverylint.Config{Dir: dir})
			must(t, err)
			checkPlanSizes(t, report.Findings)
			groups := report.Groups()
			rounds := *pasteRounds
			if len(groups) <= maxEntriesAlone {
				rounds = len(groups)
			}
			for round := range rounds {
				var lines []deliverylint.Acceptance
				var kept []deliverylint.Finding
				for i, group := range groups {
					switch {
					case len(group[0].Accept) == 0 && group[0].Rule != "deliverylint":
						t.Errorf("%s has no accept line", group[0].Pos)
					case len(group[0].Accept) == 0, i%rounds != round:
						kept = append(kept, group...)
					case group[0].Accept[0].Findings != len(group):
						t.Errorf("%s: the line counts %d of %d findings", group[0].Pos, group[0].Accept[0].Findings, len(group))
					default:
						lines = append(lines, group[0].Accept[0])
					}
				}
				left, shift := paste(t, dir, lines)
				compareFindings(t, left, kept, shift)
			}
			checkWiderLines(t, dir, groups)
			t.Logf("%d groups", len(groups))
		})
	}
}

// checkWiderLines pastes the wider lines. They may overlap, so it checks that the entries that
// show one are gone, that no more findings are gone than the lines count, and that none is new.
func checkWiderLines(t *testing.T, dir string, groups [][]deliverylint.Finding) {
	lines, counted := map[string]deliverylint.Acceptance{}, 0
	var others []deliverylint.Finding
	total := 0
	for _, group := range groups {
		total += len(group)
		if accept := group[0].Accept; len(accept) < 2 {
			others = append(others, group...)
		} else if key := fmt.Sprint(accept[1]); lines[key].Text == "" {
			lines[key] = accept[1]
			counted += accept[1].Findings
		}
	}
	if len(lines) == 0 {
		return
	}
	left, shift := paste(t, dir, slices.Collect(maps.Values(lines)))
	for name := range describe(left, nil) {
		if !describe(others, shift)[name] {
			t.Errorf("after the wider lines: %s", name)
		}
	}
	if gone := total - len(left); gone > counted {
		t.Errorf("the wider lines remove %d findings, but count %d", gone, counted)
	}
}

// checkPlanSizes checks that each plan is short, and ends with the command that checks the repair.
func checkPlanSizes(t *testing.T, list []deliverylint.Finding) {
	const maxSteps, maxWords = 5, 40
	for _, f := range list {
		if f.Plan == nil {
			continue
		}
		steps := f.Plan.Steps
		if len(f.Plan.Automatic) > maxSteps || !strings.Contains(steps[len(steps)-1].Code, "-require-repaired") {
			t.Errorf("%s: the plan has the steps %+v", f.Pos, steps)
		}
		for _, step := range slices.Concat(steps, f.Plan.Automatic) {
			for line := range strings.Lines(step.Text) {
				if n := len(strings.Fields(line)); n > maxWords {
					t.Errorf("%s: a line has %d words: %s", f.Pos, n, line)
				}
			}
		}
	}
}

func lint(t *testing.T, dir string) deliverylint.Report {
	t.Helper()
	report, err := deliverylint.Run(t.Context(), deliverylint.Config{Dir: dir, SkipPlans: true, CacheDir: filepath.Join(dir, ".cache")})
	must(t, err)
	return report
}

// A shift holds, for each file, the lines above which a comment was inserted.
type shift map[string][]int

// paste returns the findings of dir with the lines pasted as a user would, and then restores the files.
func paste(t *testing.T, dir string, lines []deliverylint.Acceptance) ([]deliverylint.Finding, shift) {
	t.Helper()
	above, inserted := map[string]map[int]string{}, shift{}
	for _, a := range lines {
		for _, pos := range a.Places {
			if above[pos.Filename] == nil {
				above[pos.Filename] = map[int]string{}
			}
			above[pos.Filename][pos.Line] += a.Text + "\n"
			inserted[pos.Filename] = append(inserted[pos.Filename], pos.Line)
		}
	}
	for name, texts := range above {
		old, err := os.ReadFile(name)
		if err != nil {
			defer os.Remove(name)
		} else {
			defer os.WriteFile(name, old, 0o644)
		}
		var edited strings.Builder
		for i, line := range strings.SplitAfter(string(old), "\n") {
			edited.WriteString(texts[i+1] + line)
		}
		must(t, os.WriteFile(name, []byte(edited.String()+"\n"+texts[0]), 0o644)) // a setting goes at the end
	}
	report := lint(t, dir)
	for _, warning := range report.Warnings {
		if strings.Contains(warning, "no effect") && *pasteModules != "" {
			t.Errorf("after pasting: %s", warning)
		}
	}
	return report.Findings, inserted
}

// describe names the findings by their rule and their position after the shift.
func describe(list []deliverylint.Finding, inserted shift) map[string]bool {
	names := map[string]bool{}
	for _, f := range list {
		line := f.Pos.Line
		for _, at := range inserted[f.Pos.Filename] {
			if 0 < at && at <= f.Pos.Line {
				line++
			}
		}
		names[fmt.Sprintf("%s:%d:%d (%s)", f.Pos.Filename, line, f.Pos.Column, f.Name())] = true
	}
	return names
}

func compareFindings(t *testing.T, got, want []deliverylint.Finding, inserted shift) {
	t.Helper()
	gotNames, wantNames := describe(got, nil), describe(want, inserted)
	for _, name := range slices.Sorted(maps.Keys(gotNames)) {
		if !wantNames[name] {
			t.Errorf("is new, or was not accepted by its line: %s", name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(wantNames)) {
		if !gotNames[name] {
			t.Errorf("was removed by the line of another entry: %s", name)
		}
	}
}

// TestDecisions checks which line the report offers for each kind of entry.
func TestDecisions(t *testing.T) {
	var got []string
	for _, group := range lint(t, copyDir(t, "testdata/decisions")).Groups() {
		var functions []string
		for _, f := range group {
			functions = append(functions, f.Function)
		}
		slices.Sort(functions)
		text := strings.Join(functions, " ")
		for _, a := range group[0].Accept {
			text += fmt.Sprintf("\n\t%s [%s, %d]", a.Text, filepath.Base(a.Places[0].Filename), len(a.Places))
		}
		got = append(got, text+"\n")
	}
	slices.Sort(got)
	want, err := os.ReadFile("testdata/decisions/entries.txt")
	must(t, err)
	if text := strings.Join(got, ""); text != string(want) {
		t.Errorf("got:\n%s\nwant:\n%s", text, want)
	}
}
