package migration

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// TestFoldersOfLibrary compares the keys that this package derives with those that deliverytest.Migrate
// builds from the same folders. The table gives the reason for each difference.
func TestFoldersOfLibrary(t *testing.T) {
	table, err := os.ReadFile("../../../deliverytest/internal/migration/testdata/folders.txt")
	if err != nil {
		t.Fatal(err)
	}
	for _, entry := range strings.Split(string(table), "\n=== ")[1:] {
		parts := strings.Split(entry, "\n> ")
		files := tree{}
		for _, part := range parts[1:] {
			path, text, _ := strings.Cut(part+"\n", "\n")
			files[path] = text
		}
		got := "unknown"
		found := New(nil, []string{files.write(t)}, nil, nil).Table("t")
		if found != nil {
			got = strings.Join(slices.Sorted(slices.Values(slices.Concat(found.Keys...))), " ")
		}
		heading := strings.Split(parts[0], "\n")
		want, isApplied := strings.CutPrefix(heading[1], "keys: ")
		if len(heading) > 2 {
			want, _, _ = strings.Cut(strings.TrimPrefix(heading[2], "linter: "), " (")
		}
		if isApplied && got != want {
			t.Errorf("%s: the keys are %q, want %q", heading[0], got, want)
		}
	}
}
