package plugin

import (
	"fmt"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis"

	"github.com/deliverylint/deliverylint/internal/cli/shares"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file reconciles the two readers of //nolint:deliverylint. The analysis applies such a
// comment itself, and golangci-lint then hides whatever the plugin reports on its lines.

// nolintAnalyzer reports each such comment, which golangci-lint hides and so counts as used.
// Otherwise nolintlint would call the comment unused, and --fix would delete it.
//
// Passing on the hidden findings instead would not do: a comment also accepts an undecided
// site, and may cover more lines than golangci-lint's reading of it does.
func nolintAnalyzer() *analysis.Analyzer {
	run := func(pass *analysis.Pass) (any, error) {
		for _, file := range pass.Files {
			for _, group := range file.Comments {
				for _, c := range group.List {
					if namesLinter(c.Text) && !isRedirected(pass.Fset, c.Pos()) {
						pass.Reportf(c.Pos(), "this comment was applied")
					}
				}
			}
		}
		return nil, nil
	}
	return &analysis.Analyzer{Name: "deliverynolint", Doc: "tell nolintlint that //nolint:deliverylint is used", Run: run}
}

// namesLinter reports whether text starts with a nolint comment that lists the plugin.
func namesLinter(text string) bool {
	list, ok := strings.CutPrefix(strings.TrimLeft(text, "/ "), "nolint:")
	list, _, _ = strings.Cut(list, "//")
	return ok && slices.ContainsFunc(strings.Split(list, ","), func(name string) bool {
		return strings.EqualFold(strings.TrimSpace(name), linterName)
	})
}

// isRedirected reports whether a //line comment, other than cgo's, gives pos another place.
// golangci-lint would then not hide a report there.
func isRedirected(fset *token.FileSet, pos token.Pos) bool {
	actual := fset.PositionFor(pos, false)
	return filepath.Ext(actual.Filename) == ".go" && fset.Position(pos) != actual
}

// exposeComplaints moves each finding about such a comment, for example that it gives no reason,
// to the line above. The comment would otherwise hide it.
func exposeComplaints(m *shares.Module) {
	for file, list := range m.Findings {
		for i, f := range list {
			comment, _, _ := strings.Cut(f.Message, " ")
			if f.Rule != finding.DirectiveRule || !namesLinter(comment) {
				continue
			}
			list[i].Message = fmt.Sprintf("line %d: %s", f.Pos.Line, f.Message)
			list[i].Pos.Line, list[i].Pos.Column, list[i].End = lineAboveComments(file, f.Pos.Line), 1, token.Position{}
		}
	}
}

// lineAboveComments returns the last line before the given one that is not only a comment, or 1.
func lineAboveComments(file string, line int) int {
	data, _ := os.ReadFile(file) // reporting fails with the error
	lines := strings.Split(string(data), "\n")
	above := min(line-1, len(lines))
	for above > 1 && strings.HasPrefix(strings.TrimSpace(lines[above-1]), "//") {
		above--
	}
	return max(above, 1)
}
