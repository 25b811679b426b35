// Package changes says which lines of a git work tree differ from a revision.
package changes

import (
	"cmp"
	"slices"
)

// Changes are the changed lines of a work tree, files that git doesn't know yet
// included.
type Changes struct {
	// files are by absolute name.
	files map[string]*file
	// Untracked lists the files that git neither tracks nor ignores.
	Untracked []string
}

// file is what changed in one file.
type file struct {
	// whole says that all of it is new.
	whole bool
	// added are the lines that are new or changed, removed where lines are gone or
	// changed: Place.From is the line above, Place.To the one below.
	added, removed []Place
	edits          []edit
}

// An edit replaces gone lines with come others, from line start of the new file on.
type edit struct{ start, gone, come int }

// Place is a range of lines, both ends included.
type Place struct{ From, To int }

func (p Place) meets(q Place) bool { return p.From <= q.To && q.From <= p.To }

// in returns the changes in a file, which may be none.
func (c *Changes) in(name string) *file { return cmp.Or(c.files[name], &file{}) }

// New reports whether a file is new as a whole.
func (c *Changes) New(name string) bool { return c.in(name).whole }

// Added reports whether one of the lines is new or changed.
func (c *Changes) Added(name string, lines Place) bool {
	return c.New(name) || slices.ContainsFunc(c.in(name).added, lines.meets)
}

// Removed reports whether lines are gone, or others stand in their place, among
// these lines or next to them.
func (c *Changes) Removed(name string, lines Place) bool {
	return slices.ContainsFunc(c.in(name).removed, lines.meets)
}

// Renumber returns the present number of a line of the revision, or 0 if the line has changed.
func (c *Changes) Renumber(name string, line int) int {
	for _, e := range c.in(name).edits {
		switch {
		case line < e.start:
			return line
		case line < e.start+e.gone:
			return 0
		}
		line += e.come - e.gone
	}
	return line
}
