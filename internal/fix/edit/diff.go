package edit

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/rogpeppe/go-internal/diff"

	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// Diff returns a fix for p as a unified diff for a reader, or "" if it has no edits.
func (p *Package) Diff(fix finding.Fix) string {
	byFile := map[string][]finding.Edit{}
	for _, e := range fix.Edits {
		byFile[e.File] = append(byFile[e.File], e)
	}
	var out strings.Builder
	for _, name := range slices.Sorted(maps.Keys(byFile)) {
		home := p.Module.PackageOf(name)
		if home == nil || home.File(name) == nil {
			return ""
		}
		file := home.File(name)
		SortEdits(byFile[name])
		changed, ok := Apply(file.disk, byFile[name])
		if !ok {
			return ""
		}
		text, _ := normalize(file.reformat(changed))
		shown := filepath.Base(name)
		_, hunks, _ := strings.Cut(string(diff.Diff(shown, file.Text, shown, text)), "\n")
		out.WriteString(hunks)
	}
	return strings.TrimSuffix(out.String(), "\n")
}
