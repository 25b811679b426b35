package edit

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/atomicfile"
	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// A Change collects the edits of a fix that may span files and packages. Repeating an
// edit has no effect, within a change or across the fixes of a [Plan]. The plan formats
// each file that was formatted before.
type Change struct {
	files     []*Edits
	packages  []finding.NewPackage
	steps     []hint.Text
	unstarted []string
}

// Change begins a fix that may edit any package of the module.
func (*Package) Change() *Change { return &Change{} }

// IsEmpty reports whether no file has been opened for edits.
func (c *Change) IsEmpty() bool { return len(c.files) == 0 }

// In returns the edits of one file.
func (c *Change) In(f *File) *Edits {
	for _, e := range c.files {
		if e.file == f {
			return e
		}
	}
	c.files = append(c.files, f.Edits())
	return c.files[len(c.files)-1]
}

// Include makes edits part of the change. It must precede other edits of their file.
func (c *Change) Include(e *Edits) { c.files = append(c.files, e) }

// Needs makes the change generate a package.
func (c *Change) Needs(g *Generated) { c.packages = append(c.packages, g.NewPackage) }

// Leaves adds a step that remains for the user.
func (c *Change) Leaves(step string) { c.LeavesHint(hint.Say(step)) }

// LeavesHint is like Leaves, for a step with a command.
func (c *Change) LeavesHint(step hint.Text) { c.steps = append(c.steps, step) }

// LeavesUnstarted records that the change adds a relay, and no call of start, the function that runs it.
func (c *Change) LeavesUnstarted(start string) {
	c.unstarted = append(c.unstarted, start)
	c.Leaves("Call " + start + " in each program that uses the package.")
}

// Unsafe returns the change as a fix that is correct under the assumptions. It declines
// if the result does not type-check.
func (c *Change) Unsafe(message string, assumptions ...string) []finding.Fix {
	edits, err := c.validate()
	if err != nil { // its text is about code that the user cannot see
		return []finding.Fix{{Declined: &finding.NoFix{Reason: "the rewritten code would not compile"}}}
	}
	fix := finding.Fix{Message: message, Edits: edits, Applicability: finding.Unsafe, Packages: c.packages, Steps: c.steps, Unstarted: c.unstarted}
	for _, e := range c.files {
		if e.file.isNew() {
			fix.Files = append(fix.Files, finding.NewFile{Name: e.file.Name, Text: string(e.file.Text)})
		}
	}
	return Assuming([]finding.Fix{fix}, assumptions...)
}

// Files returns the edited files by name, without checking their types.
func (c *Change) Files() (files []atomicfile.File, err error) {
	for _, e := range c.files {
		list := slicex.Map(slices.Concat(e.importLines(), e.list), e.file.encoding.diskEdit)
		// An insertion comes before a replacement that starts at the same place.
		slices.SortStableFunc(list, func(a, b finding.Edit) int { return cmp.Or(a.Start-b.Start, a.End-b.End) })
		text, ok := Apply(e.file.disk, list)
		if !ok {
			return nil, fmt.Errorf("%s: two edits overlap", e.file.Name)
		}
		files = append(files, atomicfile.File{Name: e.file.Name, Old: e.file.disk, Data: e.file.reformat(text)})
	}
	slices.SortFunc(files, func(a, b atomicfile.File) int { return cmp.Compare(a.Name, b.Name) })
	return files, nil
}

func (c *Change) validate() ([]finding.Edit, error) {
	var all []finding.Edit
	var pkgs []*Package
	texts := map[string][]byte{}
	for _, e := range c.files {
		var list []finding.Edit
		for _, edit := range slices.Concat(e.importLines(), e.file.trimBlankLines(e.list)) {
			if edit = e.file.encoding.diskEdit(edit); !slices.Contains(list, edit) {
				list = append(list, edit)
			}
		}
		SortEdits(list)
		list = e.file.withoutUnusedImports(list)
		text, ok := Apply(e.file.disk, list)
		if !ok || e.invalid {
			return nil, fmt.Errorf("an edit or import does not fit package %s", e.file.Types.Name())
		}
		texts[e.file.Name], pkgs = text, append(pkgs, e.file.Package)
		all = append(all, list...)
	}
	return all, checkTogether(pkgs, texts)
}
