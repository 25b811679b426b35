package compare

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/compare/changes"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file tells whether a change touches a finding.

// Touches reports whether a step of f is on an added or changed line, or whether lines
// were deleted between or next to its steps: the deleted code may have made it safe.
func Touches(changed *changes.Changes, f *finding.Finding) bool {
	story := changes.Place{From: f.Pos.Line, To: max(f.Pos.Line, f.End.Line)}
	for _, s := range f.Flow {
		if s.Pos.Filename == f.Pos.Filename && s.Pos.Line > 0 {
			story.From, story.To = min(story.From, s.Pos.Line), max(story.To, s.Pos.Line)
		}
	}
	return hasNewStep(changed, f) || changed.Removed(f.Pos.Filename, story)
}

// hasNewStep reports whether the site of f or a step of its flow is on a new or changed line.
func hasNewStep(changed *changes.Changes, f *finding.Finding) bool {
	site := changes.Place{From: f.Pos.Line, To: max(f.Pos.Line, f.End.Line)}
	return changed.Added(f.Pos.Filename, site) || slices.ContainsFunc(f.Flow, func(s finding.Step) bool {
		return changed.Added(s.Pos.Filename, changes.Place{From: s.Pos.Line, To: s.Pos.Line})
	})
}

// AsFinding returns a finding whose steps are the calls and the evidence of a site.
func AsFinding(r *verdict.Result) *finding.Finding {
	f := &finding.Finding{Pos: r.Site, End: r.End}
	for _, pos := range r.Calls {
		f.Flow = append(f.Flow, finding.Step{Pos: pos})
	}
	for _, why := range r.Reasons {
		if why.Pos.IsValid() {
			f.Flow = append(f.Flow, finding.Step{Pos: why.Pos})
		}
	}
	return f
}
