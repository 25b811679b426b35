package report

import (
	"cmp"
	"fmt"
	"go/token"
	"io"
	"slices"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
)

// This file lays out the text report of a comparison, which has one entry for each line that fails it.

// A lineKey identifies a line of a file.
type lineKey struct {
	file string
	line int
}

func lineOf(pos token.Position) lineKey { return lineKey{pos.Filename, pos.Line} }

// writeByLine prints an entry for the first finding on each line. It also names the other findings
// there, and the notes that follow from the same edit. It returns the remaining notes.
func (t textWriter) writeByLine(w io.Writer, r *deliverylint.Report) (notes []deliverylint.Finding) {
	notes = slices.Clone(r.Notes)
	src, previews := newSource(t.opts.ReadFile), 0
	for _, list := range slicex.Group(slices.Concat(r.Groups()...), func(f deliverylint.Finding) lineKey { return lineOf(f.Pos) }) {
		e := t.newEntry(&list[0])
		e.addStory(src)
		var others []deliverylint.Finding
		for _, note := range notes {
			if lineOf(cmp.Or(note.SameEditAs, note.Pos)) == lineOf(e.f.Pos) {
				e.add("note", fmt.Sprintf("%s at %s: %s", note.Name(), t.line(note.Pos), note.Message))
			} else {
				others = append(others, note)
			}
		}
		notes = others
		if e.choosePreview(previews) {
			previews++
		}
		e.addRepair(list[:1])
		e.addAcceptance(true)
		for i := 1; i < len(list); i++ {
			e.f = &list[i]
			e.add("also", fmt.Sprintf("%s: %s (%s); to fix it, %s", e.f.Tier, e.f.Message, e.f.Name(), repair(e.f)))
			if !slices.ContainsFunc(list[:i], func(f deliverylint.Finding) bool { return f.Name() == e.f.Name() }) {
				e.addAcceptance(false)
			}
		}
		fmt.Fprintln(w, e.String())
	}
	return notes
}
