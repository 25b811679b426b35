package compare

import (
	"cmp"
	"go/token"
	"maps"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/compare/analyzed"
	"github.com/deliverylint/deliverylint/internal/compare/protection"
)

// This file says what a comparison has covered of the edited code. A pass rests on the protections
// that were compared, and says nothing of code that has none.

// A Coverage describes the edited code of a change that touches a write, a publish or a handler.
type Coverage struct {
	Protections []protection.Touched
	// NotChecked is sorted by position.
	NotChecked []UncheckedFunction
	// Files lists the files with that code.
	Files []string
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
	c := res.c
	old, now := newDiffReader(c.Base.Revision).editsOf(compared, slices.Sorted(maps.Keys(c.Now.Bodies)))
	oldDelivery, delivery := deliveryCode(c.Base.Tree, old, hasGap), deliveryCode(c.Now, now, hasGap)
	if len(oldDelivery)+len(delivery) == 0 {
		return nil
	}
	doubted := res.doubtedPlaces()
	isDoubted := func(call protection.Call) bool { return slices.ContainsFunc(doubted, call.IsOnLine) }
	files := slices.Concat(slices.Collect(maps.Keys(oldDelivery)), slices.Collect(maps.Keys(delivery)))
	return &Coverage{
		Protections: c.Flows.Touched(protection.Edits{Old: old.hasCall, Now: now.hasCall, IsDoubted: isDoubted}),
		NotChecked:  uncheckedFunctions(c.Now, delivery),
		Files:       slices.Compact(slices.Sorted(slices.Values(files))),
	}
}

// deliveryCode returns the edited declarations of t that lead to an effect, have a site, or run for a message.
func deliveryCode(t *analyzed.Tree, edited editedCode, hasGap func(file string) bool) editedCode {
	lines := map[string][]int{}
	add := func(pos token.Position) {
		if edited[pos.Filename] != nil {
			lines[pos.Filename] = append(lines[pos.Filename], pos.Line)
		}
	}
	for _, call := range protection.StepCalls(t.Flows) {
		add(call.Pos.Start())
	}
	for i := range t.Sites {
		add(t.Sites[i].Site)
	}
	for _, f := range t.Functions {
		switch {
		case !edited.has(f.Pos):
		case f.IsHandled:
			add(f.Pos)
		case f.UsesServers && f.Name != "main" && hasGap(f.Pos.Filename): // it may be the handler or the write that was not recognized
			add(f.Pos)
		}
	}
	delivery := editedCode{}
	for file, places := range edited {
		for _, p := range places {
			if slices.ContainsFunc(lines[file], p.Has) {
				delivery[file] = append(delivery[file], p)
			}
		}
	}
	return delivery
}

// doubtedPlaces returns the places of the findings and notes that the report shows, and of all losses.
func (res *Result) doubtedPlaces() (places []token.Position) {
	for _, f := range slices.Concat(res.Findings, res.Notes) {
		places = append(places, f.Pos)
	}
	for _, r := range res.Remaining {
		if r.IsEdited {
			places = append(places, r.Pos)
		}
	}
	for _, l := range res.losses {
		places = append(places, l.Path[len(l.Path)-1].Pos.Start())
	}
	for _, f := range res.hidden {
		places = append(places, f.Pos)
	}
	return places
}

// uncheckedFunctions returns the functions in some code of t that are on the path of a site which was not checked.
func uncheckedFunctions(t *analyzed.Tree, code editedCode) (list []UncheckedFunction) {
	for _, f := range t.Functions {
		if !code.has(f.Pos) {
			continue
		}
		body := editedCode{}
		for _, p := range code[f.Pos.Filename] {
			if p.Has(f.Pos.Line) {
				body[f.Pos.Filename] = append(body[f.Pos.Filename], p)
			}
		}
		unchecked := UncheckedFunction{Name: f.Name, Pos: f.Pos}
		for i := range t.Sites {
			if s := &t.Sites[i]; isNotChecked(s) && (body.has(s.Site) || slices.ContainsFunc(s.Calls, body.has)) {
				unchecked.Sites = append(unchecked.Sites, *s)
			}
		}
		if len(unchecked.Sites) > 0 {
			list = append(list, unchecked)
		}
	}
	slices.SortFunc(list, func(a, b UncheckedFunction) int {
		return cmp.Or(relpath.Compare(a.Pos.Filename, b.Pos.Filename), a.Pos.Line-b.Pos.Line, cmp.Compare(a.Name, b.Name))
	})
	return slices.CompactFunc(list, func(a, b UncheckedFunction) bool { return a.Pos == b.Pos }) // the instances of a generic function
}

// isNotChecked reports whether s could hold a bug of a category that runs, and the user has not accepted it.
func isNotChecked(s *verdict.Result) bool {
	return s.Verdict == verdict.Unknown && !s.Suppressed && s.Triage != verdict.Assumed && s.Reasons[0].Code != verdict.CategoryOff
}
