package compare

import (
	"go/token"
	"maps"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/compare/protection"
	"github.com/deliverylint/deliverylint/internal/compare/repair"
)

// This file says what a comparison leaves to a reviewer. A pass shows only that no break was seen,
// so it names the edited code and vouches for none of its protections.

// A Coverage describes the edited code of a change that touches a write, a publish or a handler.
type Coverage struct {
	// Edited starts with the function whose edit is most likely to matter.
	Edited      []EditedFunction
	Protections []protection.Touched
	// NotChecked is sorted by position.
	NotChecked []UncheckedFunction
	// Files lists the files with that code.
	Files []string
}

// An EditedFunction is a function or variable whose delivery code the change edits.
type EditedFunction struct {
	Name string
	Pos  token.Position
	// InBase reports whether Pos is in the base, because only that has delivery code there.
	InBase bool
}

// An UncheckedFunction is an edited function on the path of unknown sites that could hold a bug.
type UncheckedFunction struct {
	Name  string
	Pos   token.Position
	Sites []verdict.Result
}

// Coverage describes the edits of the compared files. It returns nil if they touch no write, publish or handler.
// hasGap reports whether the module of a file has a handler, a publisher or a store that was not read.
func (res *Result) Coverage(compared []string, hasGap func(file string) bool) *Coverage {
	c, diff := res.c, newDiffReader(res.c.Base.Revision)
	old, now := diff.editsOf(compared, slices.Sorted(maps.Keys(c.Now.Bodies)))
	oldDelivery, delivery := findDeliveryCode(c.Base.Tree, old, hasGap), findDeliveryCode(c.Now, now, hasGap)
	edited := delivery.ranked(diff.editsCode)
	if len(edited) == 0 { // otherwise a function that only the base has may have been renamed
		edited = oldDelivery.ranked(func(file string, line int) bool {
			return c.Base.Renumber(token.Position{Filename: file, Line: line}).Line == 0
		})
		for i := range edited {
			edited[i].InBase = true
		}
	}
	if len(edited) == 0 {
		return nil
	}
	files := slices.Concat(slices.Collect(maps.Keys(oldDelivery.editedCode)), slices.Collect(maps.Keys(delivery.editedCode)))
	return &Coverage{
		Edited: edited,
		Protections: c.Flows.Touched(protection.Edits{
			Old: protection.Side{IsEdited: old.hasCall, Sites: c.Base.Sites}, Now: protection.Side{IsEdited: now.hasCall, Sites: c.Now.Sites},
			Losses: res.losses, Repairs: res.repairs(),
		}),
		NotChecked: delivery.unchecked(),
		Files:      slices.Compact(slices.Sorted(slices.Values(files))),
	}
}

// repairs returns the findings that are gone because their code has changed.
func (res *Result) repairs() (list []protection.Repair) {
	for _, g := range res.Gone {
		if f := g.Finding; g.Status != repair.Suppressed {
			list = append(list, protection.Repair{Rule: f.Rule, Package: f.Package, Function: f.Function})
		}
	}
	return list
}

// unchecked returns the functions of code that are on the path of a site which was not checked.
func (code deliveryCode) unchecked() (list []UncheckedFunction) {
	for _, f := range code.functions {
		x, ok := code.around(f.Pos)
		if !ok {
			continue
		}
		isInBody := func(pos token.Position) bool { return pos.Filename == f.Pos.Filename && x.lines.Has(pos.Line) }
		unchecked := UncheckedFunction{Name: f.Name, Pos: f.Pos}
		for i := range code.tree.Sites {
			if s := &code.tree.Sites[i]; isNotChecked(s) && (isInBody(s.Site) || slices.ContainsFunc(s.Calls, isInBody)) {
				unchecked.Sites = append(unchecked.Sites, *s)
			}
		}
		if len(unchecked.Sites) > 0 {
			list = append(list, unchecked)
		}
	}
	return list
}

// isNotChecked reports whether s could hold a bug of a category that runs, and the user has not accepted it.
func isNotChecked(s *verdict.Result) bool {
	return s.Verdict == verdict.Unknown && !s.Suppressed && s.Triage != verdict.Assumed && s.Reasons[0].Code != verdict.CategoryOff
}
