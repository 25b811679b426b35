package compare

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/compare/protection"
	"github.com/deliverylint/deliverylint/internal/compare/repair"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file notes the places that were unknown already, and now show a way to lose a message.
// The base proved nothing there, so they never fail the run.

func (res *Result) addNewDoubts() {
	c, diff := res.c, newDiffReader(res.c.Base.Revision)
	var notes []finding.Finding
	for was, is := range c.Pairs.All {
		l, ok := protection.NewDoubt(was, is)
		if !ok {
			continue
		}
		r := removal{Loss: l, at: l.Path[0]}
		isAtSite := func(g repair.Gone) bool { return g.Status == repair.NotProven && r.at.IsOnLine(g.Pos) }
		switch f := r.finding(); {
		case c.TimedOut, c.NowMayLack(is.Site.Filename), c.BaseMayLack(is.Site.Filename): // the reasons differ for that cause alone
		case diff.accepts(r):
		case slices.ContainsFunc(slices.Concat(res.Findings, res.Notes, notes), r.isToldBy), slices.ContainsFunc(res.Gone, isAtSite):
		case c.ApplySettings(&f):
			f.Comment = diff.places[r.at.Pos.File][r.at.Pos.Line]
			notes = append(notes, f)
		}
	}
	finding.Fingerprint(notes)
	res.Notes = append(res.Notes, notes...)
}
