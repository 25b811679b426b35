// Package changes says which lines of a git work tree differ from a revision.
package changes

import (
	"cmp"
	"maps"
	"slices"
)

// Changes are the changed lines of a work tree, files that git doesn't know yet
// included.
type Changes struct {
	// files are by absolute name.
	files map[string]*file
	// origins holds the former names of the renamed files, and renames is its inverse.
	origins, renames map[string]string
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

func (f *file) add(e edit) {
	f.edits = append(f.edits, e)
	if e.gone > 0 {
		f.removed = append(f.removed, Place{e.start - 1, e.start + e.come})
	}
	if e.come > 0 {
		f.added = append(f.added, Place{e.start, e.start + e.come - 1})
	}
}

// Place is a range of lines, both ends included.
type Place struct{ From, To int }

// Has reports whether p includes the line.
func (p Place) Has(line int) bool { return p.From <= line && line <= p.To }

func (p Place) meets(q Place) bool { return p.From <= q.To && q.From <= p.To }

// in returns the changes in a file, which may be none.
func (c *Changes) in(name string) *file { return cmp.Or(c.files[name], &file{}) }

// Files returns the sorted names of the changed files. A nil c has none.
func (c *Changes) Files() []string {
	if c == nil {
		return nil
	}
	return slices.Sorted(maps.Keys(c.files))
}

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

// contextLines is the number of unchanged lines that a code host shows on each side of an edit.
const contextLines = 3

// Shows reports whether the diff of a file has all of the lines, as changed lines or as their context.
func (c *Changes) Shows(name string, lines Place) bool {
	next := lines.From // the first line that is not known to be shown
	for _, e := range c.in(name).edits {
		if shown := (Place{e.start - contextLines, e.start + e.come - 1 + contextLines}); shown.Has(next) {
			next = shown.To + 1
		}
	}
	return c.New(name) || next > lines.To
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

// Origin returns the name that a file has in the revision.
func (c *Changes) Origin(name string) string { return cmp.Or(c.origins[name], name) }

// Rename returns the present name of a file of the revision.
func (c *Changes) Rename(name string) string { return cmp.Or(c.renames[name], name) }

// WithoutCorrections returns c without the edits that replace faulty lines of the revision and
// add no further ones. The result cannot renumber lines.
func (c *Changes) WithoutCorrections(isFaulty func(name string, lines Place) bool) *Changes {
	rest := &Changes{files: map[string]*file{}}
	for name, f := range c.files {
		rest.files[name] = &file{whole: f.whole}
		grown := 0
		for _, e := range f.edits {
			from := e.start - grown
			if e.come > e.gone || !isFaulty(c.Origin(name), Place{from, from + e.gone - 1}) {
				rest.files[name].add(e)
			}
			grown += e.come - e.gone
		}
	}
	return rest
}
