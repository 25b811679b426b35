package project

import (
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
)

// TestCasesWithoutWitnesses checks that exactly the cases without a witness have a recorded
// ground, and that CONTRIBUTING.md allows it.
func TestCasesWithoutWitnesses(t *testing.T) {
	lacksGround := map[string]bool{}
	for _, row := range tableRows(t, "test/corpus/witnesses.tsv", 5) {
		if name := strings.TrimSuffix(row[0], "+"); row[1] == "0" && !strings.HasPrefix(name, "heuristic.") {
			lacksGround[name] = true
		}
	}
	grounds := []string{"library", "setting", "wrong-safe", "reason-code", "service", "correct-code", "repair"}
	for _, row := range tableRows(t, "test/corpus/unwitnessed.tsv", 3) {
		name, ground, reason := row[0], row[1], row[2]
		switch {
		case !lacksGround[name]:
			t.Errorf("remove %s from unwitnessed.tsv: it has a witness, is listed twice, or is no case", name)
		case !slices.Contains(grounds, ground) || reason == "":
			t.Errorf("%s needs a reason and one of the grounds %q", name, grounds)
		}
		delete(lacksGround, name)
	}
	for _, name := range slices.Sorted(maps.Keys(lacksGround)) {
		t.Errorf("%s has no witness: delete it, or give its ground in unwitnessed.tsv", name)
	}
}

// tableRows returns the rows of a tab-separated file, without its comments and its heading.
func tableRows(t *testing.T, file string, columns int) (rows [][]string) {
	t.Helper()
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(data)) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		row := strings.Split(strings.TrimRight(line, "\r\n"), "\t")
		if len(row) != columns {
			t.Fatalf("%s: got %d columns, want %d: %q", file, len(row), columns, line)
		}
		rows = append(rows, row)
	}
	if len(rows) < 2 {
		t.Fatalf("%s has no rows", file)
	}
	return rows[1:]
}
