package edit

import (
	"bytes"
	"cmp"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/rogpeppe/go-internal/diff"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// Diff returns the edits of a fix to existing files as a unified diff for a reader, or "" if it has none.
func (p *Package) Diff(fix finding.Fix) string {
	byFile := map[string][]finding.Edit{}
	for _, e := range fix.Edits {
		if !creates(fix, e.File) {
			byFile[e.File] = append(byFile[e.File], e)
		}
	}
	var out strings.Builder
	for _, name := range slices.Sorted(maps.Keys(byFile)) {
		file, err := cmp.Or(p.Module.PackageOf(name), p).target(name)
		if err != nil {
			return ""
		}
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

func creates(fix finding.Fix, name string) bool {
	return slices.ContainsFunc(fix.Files, func(f finding.NewFile) bool { return f.Name == name })
}

// Preview returns the diff and the size of a fix for p.
func (p *Package) Preview(fix finding.Fix) finding.Preview {
	out := finding.Preview{Diff: p.Diff(fix), Files: len(fix.Files)}
	out.NeedsMigration = fix.Column != nil || fix.Key != nil || len(fix.Packages) > 0
	for line := range strings.Lines(out.Diff) {
		switch {
		case strings.HasPrefix(line, "+++ "): // a file's header, whose "---" line was counted as a removal
			out.Files++
			out.Removed--
		case line[0] == '+':
			out.Added++
		case line[0] == '-':
			out.Removed++
		}
	}
	for _, file := range fix.Files {
		out.Added += strings.Count(file.Text, "\n")
	}
	for _, e := range fix.Edits {
		if creates(fix, e.File) {
			out.Added += strings.Count(e.NewText, "\n")
		}
	}
	for _, want := range fix.Packages {
		if generated, err := p.Generate(want); err == nil {
			size := generated.sizeFor(fix)
			out.Files, out.Added = out.Files+size.Files, out.Added+size.Added
		}
	}
	return out
}

// sizeFor returns the size of the Go files that -fix writes for g, which has only the parts that a fix calls.
func (g *Generated) sizeFor(fix finding.Fix) finding.Preview {
	var code string
	for _, e := range fix.Edits {
		code += e.NewText + "\n"
	}
	for _, file := range fix.Files {
		code += file.Text
	}
	isUnused := func(name string) bool { return !strings.Contains(code, "."+name) }
	return memo.Get(&g.sizes, strings.Join(slices.DeleteFunc(g.Types.Scope().Names(), isUnused), " "), func(string) (size finding.Preview) {
		// The fixer has rendered the package already, so this does not fail.
		files, _, _ := scaffold.Provide(scaffold.Needs{Packages: []scaffold.Options{scaffoldOptions(g.NewPackage)}, Sources: []string{code}}, time.Time{})
		for _, file := range files {
			if filepath.Ext(file.Name) == ".go" {
				size.Files++
				size.Added += bytes.Count(file.Data, []byte("\n"))
			}
		}
		return size
	})
}
