package finding

import (
	"go/token"
	"slices"

	"golang.org/x/tools/go/analysis"
)

// Diagnostic is the finding as package-by-package drivers take it. Its message
// has f.Suggestion, and ends with the name that a comment silences it by. It
// carries no related places: golangci-lint would make an issue of each, so the
// message stands alone. pos and end are the site, and fixes are the edits that
// hold in the driver's own file set.
func (f *Finding) Diagnostic(pos, end token.Pos, fixes []analysis.SuggestedFix) analysis.Diagnostic {
	return analysis.Diagnostic{
		Pos:            pos,
		End:            end,
		Category:       f.Name(),
		Message:        WithSuggestion(f.Message, f.Suggestion) + " (" + f.Name() + ")",
		SuggestedFixes: fixes,
	}
}

// SuggestedFixes turns the finding's safe fixes into ones of a file set, and leaves
// out each fix that touches a file the set doesn't hold, or more than one file:
// drivers apply such fixes in part.
func (f *Finding) SuggestedFixes(fset *token.FileSet) []analysis.SuggestedFix {
	var out []analysis.SuggestedFix
	for _, fix := range f.FixesOf(Safe) {
		if len(fix.Edits) == 0 {
			continue
		}
		file := fileOf(fset, fix.Edits[0].File)
		isOutside := func(e Edit) bool { return e.File != file.Name() || e.Start < 0 || e.End > file.Size() }
		if file != nil && !slices.ContainsFunc(fix.Edits, isOutside) {
			out = append(out, fix.Suggested(file))
		}
	}
	return out
}

// Suggested returns the fix for a driver. All its edits must be in file.
func (fix Fix) Suggested(file *token.File) analysis.SuggestedFix {
	out := analysis.SuggestedFix{Message: fix.Message}
	for _, e := range fix.Edits {
		out.TextEdits = append(out.TextEdits, analysis.TextEdit{Pos: file.Pos(e.Start), End: file.Pos(e.End), NewText: []byte(e.NewText)})
	}
	return out
}

func fileOf(fset *token.FileSet, name string) *token.File {
	for f := range fset.Iterate {
		if f.Name() == name {
			return f
		}
	}
	return nil
}
