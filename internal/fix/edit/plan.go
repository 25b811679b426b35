package edit

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"go/format"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/atomicfile"
	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// A Plan is the combined result of the fixes of several findings.
type Plan struct {
	// Fixed are the findings whose fix is included, and Dropped the others.
	Fixed   []finding.Finding
	Dropped []Dropped
	// Hidden is the result of fix.Hidden, once the edited code has been analyzed.
	Hidden []finding.Finding
	// Unproven is the part of Fixed that the same analysis does not show to be safe.
	Unproven []Unproven
	// Old and New are the bytes of the files that change.
	Old, New map[string][]byte
	// Steps remain for the user, such as applying a migration.
	Steps []hint.Text
	// Unstarted names the functions that start its relays, if nothing calls them.
	Unstarted []string

	packageOf func(file string) *Package
	included  map[string]bool // the fixes in the plan, by editsKey
	edits     map[string][]finding.Edit
}

// Dropped is a finding whose fix can't be applied with the others.
type Dropped struct {
	Finding finding.Finding
	Why     string
}

// Unproven is a finding whose fix is applied, but is not known to make its operation safe.
type Unproven struct {
	Finding finding.Finding
	Why     string
}

// NewPlan takes the first fix of each finding, in order. It drops a fix that overlaps an
// earlier one, does not build with the earlier ones, or [Needs] one that is missing. A fix may edit several files.
func NewPlan(pkgs []*Package, list []finding.Finding) *Plan {
	p := &Plan{
		Old: map[string][]byte{}, New: map[string][]byte{},
		packageOf: byDir(pkgs), included: map[string]bool{}, edits: map[string][]finding.Edit{},
	}
	p.add(slices.DeleteFunc(shareFixes(list), func(f finding.Finding) bool {
		return len(f.Fixes) == 0 || len(f.Fixes[0].Edits) == 0
	}))
	incomplete := p.incomplete()
	if len(incomplete) == 0 {
		return p
	}
	p = NewPlan(pkgs, slices.DeleteFunc(slices.Clone(list), func(f finding.Finding) bool {
		return slices.ContainsFunc(incomplete, func(d Dropped) bool { return d.Finding.Rule == f.Rule && d.Finding.Pos == f.Pos })
	}))
	p.Dropped = append(p.Dropped, incomplete...)
	return p
}

// byDir is like [ByFile], but also finds the package of a file that a fix creates.
func byDir(pkgs []*Package) func(file string) *Package {
	dirs := map[string]*Package{}
	for _, p := range pkgs {
		dirs[p.Dir()] = p
	}
	existing := ByFile(pkgs)
	return func(file string) *Package { return cmp.Or(existing(file), dirs[filepath.Dir(file)]) }
}

// Extend applies the first of fixes on top of p, and reports whether that has changed p.New.
// The packages are those of the edited code.
func (p *Plan) Extend(edited []*Package, fixes []finding.Fix) bool {
	next := NewPlan(edited, []finding.Finding{{Fixes: fixes}})
	for name, text := range next.New {
		if p.New[name] == nil {
			p.Old[name] = next.Old[name]
		}
		p.New[name] = text
	}
	return len(next.New) > 0
}

// shareFixes returns a copy of list in which a finding that the fix of another one repairs
// has that fix instead of its own.
func shareFixes(list []finding.Finding) []finding.Finding {
	out := slices.Clone(list)
	for _, f := range list {
		if len(f.Fixes) == 0 {
			continue
		}
		for _, scope := range f.Fixes[0].Repairs {
			for i := range out {
				if scope.Contains(&out[i]) {
					out[i].Fixes = f.Fixes
				}
			}
		}
	}
	return out
}

// add adds the fixes of list. They nearly always fit together, so it validates them
// at once and bisects only if that fails.
func (p *Plan) add(list []finding.Finding) {
	switch err := p.addAll(list); {
	case err == nil:
		p.Fixed = append(p.Fixed, list...)
	case len(list) == 1:
		p.Dropped = append(p.Dropped, Dropped{list[0], err.Error()})
	default:
		p.add(list[:len(list)/2])
		p.add(list[len(list)/2:])
	}
}

var (
	errOverlap = errors.New("it changes what an earlier fix changes")
	errBuild   = errors.New("with the earlier fixes the package would not build")
)

// addAll adds all fixes of list, or returns an error and leaves the plan unchanged.
func (p *Plan) addAll(list []finding.Finding) error {
	edits, included := map[*File][]finding.Edit{}, map[string]bool{}
	for _, f := range list {
		key := editsKey(f.Fixes[0])
		if p.included[key] || included[key] {
			continue // two findings share one fix
		}
		included[key] = true
		if err := p.merge(edits, f.Fixes[0]); err != nil {
			return err
		}
	}
	texts := maps.Clone(p.New)
	for file, list := range edits {
		SortEdits(list)
		changed, ok := Apply(file.disk, file.withoutUnusedImports(list)) // each fix may remove only some uses
		if !ok {
			return errBuild
		}
		texts[file.Name] = file.reformat(changed)
	}
	var pkgs []*Package
	for name := range texts {
		if filepath.Ext(name) == ".go" {
			pkgs = append(pkgs, p.packageOf(name))
		}
	}
	if checkTogether(pkgs, texts) != nil {
		return errBuild
	}
	for file, list := range edits {
		p.edits[file.Name] = list
		if !file.isNew() {
			p.Old[file.Name] = file.disk
		}
	}
	p.New = texts
	maps.Copy(p.included, included)
	return nil
}

// merge adds the edits of a fix to edits, where each file starts with those of the plan.
func (p *Plan) merge(edits map[*File][]finding.Edit, fix finding.Fix) error {
	byFile := map[string][]finding.Edit{}
	for _, e := range fix.Edits {
		byFile[e.File] = append(byFile[e.File], e)
	}
	for _, f := range fix.Files {
		if pkg := p.packageOf(f.Name); pkg == nil || pkg.Create(filepath.Base(f.Name), f.Text) == nil {
			return errors.New("it cannot create " + filepath.Base(f.Name))
		}
		byFile[f.Name] = slices.Clip(byFile[f.Name]) // a file is written even without edits
	}
	for _, name := range slices.Sorted(maps.Keys(byFile)) {
		pkg := p.packageOf(name)
		if filepath.Ext(name) != ".go" { // the source of a query, whose generated file comes first
			pkg = p.packageOf(fix.Edits[0].File)
		}
		if pkg == nil {
			return errors.New("its file is not one that may be changed")
		}
		for _, needed := range fix.Packages {
			if _, err := pkg.Generate(needed); err != nil {
				return err
			}
		}
		file, err := pkg.target(name)
		if err != nil {
			return err
		}
		if edits[file] == nil {
			edits[file] = slices.Clone(p.edits[name])
		}
		fresh := slices.DeleteFunc(byFile[name], func(e finding.Edit) bool { return slices.Contains(edits[file], e) })
		if anyConflict(file.exclusive(edits[file]), file.exclusive(fresh)) {
			return errOverlap
		}
		edits[file] = append(edits[file], fresh...)
	}
	return nil
}

// exclusive returns the edits that may not share their position with others. That leaves out the
// insertions of imports and declarations, and those that have an order of their own.
func (f *File) exclusive(edits []finding.Edit) []finding.Edit {
	if f.Syntax == nil {
		return edits
	}
	return slices.DeleteFunc(slices.Clone(edits), func(e finding.Edit) bool {
		isImport, isDecl := f.encoding.textOffset(e.End) <= len(f.header()), e.Start == len(f.disk)
		return e.Start == e.End && (isImport || isDecl || e.Order != 0)
	})
}

// reformat formats the new bytes of f, if f was formatted before.
func (f *File) reformat(changed []byte) []byte {
	if f.Syntax == nil {
		return changed
	}
	text, _ := normalize(changed)
	clean, err := format.Source(text)
	if err != nil || bytes.Equal(clean, text) {
		return changed
	}
	if before, _ := format.Source(f.Text); !bytes.Equal(before, f.Text) {
		return changed
	}
	return slices.Concat(f.disk[:f.encoding.bom], []byte(f.encoding.diskEdit(finding.Edit{NewText: string(clean)}).NewText))
}

func editsKey(fix finding.Fix) string { return fmt.Sprintf("%#v", fix.Edits) }

// Write writes all files of the plan or, if it fails, none.
func (p *Plan) Write() error {
	var files []atomicfile.File
	var made []string
	for _, name := range slices.Sorted(maps.Keys(p.New)) {
		files = append(files, atomicfile.File{Name: name, Data: p.New[name], Old: p.Old[name]})
		// A directory that cannot be made is reported when its file is written.
		if dir := filepath.Dir(name); p.Old[name] == nil && os.Mkdir(dir, 0o777) == nil {
			made = append(made, dir)
		}
	}
	err := atomicfile.WriteAll(files)
	if err != nil {
		for _, dir := range made {
			os.Remove(dir)
		}
	}
	return err
}
