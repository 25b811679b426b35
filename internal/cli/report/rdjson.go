package report

import (
	"cmp"
	"go/token"
	"io"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/compare/changes"
)

// rdjsonWriter writes a DiagnosticResult of the Reviewdog Diagnostic Format.
// reviewdog finds the repository's root itself, so paths are relative to the
// working directory.
type rdjsonWriter struct{ opts Options }

type rdResult struct {
	Source      rdSource       `json:"source"`
	Diagnostics []rdDiagnostic `json:"diagnostics"`
}

type rdSource struct {
	Name string `json:"name"`
	URL  string `json:"url"`
}

type rdDiagnostic struct {
	Message     string         `json:"message"`
	Location    rdLocation     `json:"location"`
	Severity    string         `json:"severity"`
	Code        rdCode         `json:"code"`
	Suggestions []rdSuggestion `json:"suggestions,omitempty"`
	Related     []rdRelated    `json:"related_locations,omitempty"`
}

type rdCode struct {
	Value string `json:"value"`
}

type rdLocation struct {
	Path  string   `json:"path"`
	Range *rdRange `json:"range,omitempty"`
}

type rdRange struct {
	Start rdPosition  `json:"start"`
	End   *rdPosition `json:"end,omitempty"`
}

type rdPosition struct {
	Line   int `json:"line"`
	Column int `json:"column,omitempty"`
}

type rdSuggestion struct {
	Range rdRange `json:"range"`
	Text  string  `json:"text"`
}

type rdRelated struct {
	Message  string     `json:"message"`
	Location rdLocation `json:"location"`
}

func (d rdjsonWriter) Write(w io.Writer, r *deliverylint.Report) error {
	out := rdResult{Source: rdSource{Name: "deliverylint", URL: homepage}, Diagnostics: []rdDiagnostic{}}
	src := newSource(d.opts.ReadFile)
	for i := range r.Findings {
		out.Diagnostics = append(out.Diagnostics, d.finding(src, &r.Findings[i]))
	}
	for _, p := range r.Errors {
		at := token.Position{Filename: p.File, Line: p.Line, Column: p.Column}
		out.Diagnostics = append(out.Diagnostics, rdDiagnostic{
			Message: p.Message, Location: d.location(at, token.Position{}), Severity: "ERROR", Code: rdCode{notAnalysed},
		})
	}
	for _, m := range omissions(r) {
		m.pos.Line = max(m.pos.Line, 1) // a review comment needs a line
		out.Diagnostics = append(out.Diagnostics, rdDiagnostic{
			Message: m.sentence(), Location: d.location(m.pos, token.Position{}), Severity: "INFO", Code: rdCode{NotComparedName},
		})
	}
	return WriteJSON(w, out)
}

func (d rdjsonWriter) finding(src *source, f *deliverylint.Finding) rdDiagnostic {
	attached := d.opts.attach(f, func(fix deliverylint.Fix) string {
		_, obstacle := d.suggestion(src, f, fix)
		return obstacle
	})
	out := rdDiagnostic{
		Message: attached.message, Location: d.location(f.Pos, f.End),
		Severity: strings.ToUpper(string(f.Tier)), Code: rdCode{f.Name()},
	}
	for _, s := range f.Flow {
		out.Related = append(out.Related, rdRelated{s.Message, d.location(s.Pos, token.Position{})})
	}
	for _, fix := range attached.fixes {
		s, _ := d.suggestion(src, f, fix)
		out.Suggestions = append(out.Suggestions, s)
	}
	return out
}

func (d rdjsonWriter) location(from, to token.Position) rdLocation {
	out := rdLocation{Path: cmp.Or(d.opts.Paths.Show(from.Filename), noFile)}
	if from.Line > 0 {
		out.Range = &rdRange{Start: rdPosition{from.Line, from.Column}}
		if to.Line >= from.Line {
			out.Range.End = &rdPosition{to.Line, to.Column}
		}
	}
	return out
}

// longestSuggestion is how many lines a suggestion may replace. Edits far apart,
// such as one that adds an import, would repeat all code between them.
const longestSuggestion = 200

// suggestion returns a fix of f as one text for one range of the file with f, or else the obstacle to that.
// Separate suggestions could be accepted one by one.
func (d rdjsonWriter) suggestion(src *source, f *deliverylint.Finding, fix deliverylint.Fix) (_ rdSuggestion, obstacle string) {
	file := f.Pos.Filename
	c, isJoined := src.oneChange(fix.Edits)
	start, hasStart := src.spotAt(file, c.start)
	end, hasEnd := src.spotAt(file, c.end)
	switch {
	case slices.ContainsFunc(fix.Edits, func(e deliverylint.Edit) bool { return e.File != file }):
		return rdSuggestion{}, "it edits another file"
	case !isJoined, !hasStart, !hasEnd:
		return rdSuggestion{}, "its file could not be read"
	case end.line-start.line >= longestSuggestion:
		return rdSuggestion{}, "its edits are too far apart"
	case !d.isInDiff(file, start.line, end.line), !d.isInDiff(file, f.Pos.Line, max(f.Pos.Line, f.End.Line)):
		return rdSuggestion{}, "it concerns lines outside the diff"
	}
	return rdSuggestion{
		Range: rdRange{Start: rdPosition{start.line, start.column}, End: &rdPosition{end.line, end.column}},
		Text:  c.text,
	}, ""
}

// isInDiff reports whether a review may show the lines. GitHub takes a suggestion for no others.
func (d rdjsonWriter) isInDiff(file string, from, to int) bool {
	s := d.opts.Suggestions
	return s == nil || s.Diff == nil || s.Diff.Shows(file, changes.Place{From: from, To: to})
}
