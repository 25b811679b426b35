package edit

import (
	"errors"
	"go/parser"
	"go/types"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file lets a fix add files and generated packages to a module.

// Create returns a new file of p with the given text, to which edits may add. It returns nil if
// the package has a file of that name.
func (p *Package) Create(base, text string) *File {
	name := filepath.Join(p.Dir(), base)
	if f := p.created[name]; f != nil && string(f.Text) == text {
		return f
	}
	if _, err := p.Read(name); !errors.Is(err, fs.ErrNotExist) || p.created[name] != nil {
		return nil
	}
	syntax, err := parser.ParseFile(p.Fset, name, text, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		return nil
	}
	if p.created == nil {
		p.created = map[string]*File{}
	}
	p.created[name] = &File{Package: p, Name: name, Syntax: syntax, Text: []byte(text), disk: []byte(text), tokens: p.Fset.File(syntax.FileStart)}
	return p.created[name]
}

func (f *File) isNew() bool { return f.created[f.Name] == f }

// Dir returns the directory of p, or "" if it is only supposed.
func (p *Package) Dir() string {
	if len(p.Files) == 0 {
		return ""
	}
	return filepath.Dir(p.Fset.File(p.Files[0].FileStart).Name())
}

// NameFor returns a name for a new declaration of p. It is name, with a number if that is taken.
// Fixes that pass the same purpose get the same name, and can share the declaration.
func (p *Package) NameFor(name, purpose string) string {
	m, key := p.Module, p.Types.Path()+"."+name
	if m.names == nil {
		m.names = map[string][]string{}
	}
	if !slices.Contains(m.names[key], purpose) {
		m.names[key] = append(m.names[key], purpose)
	}
	skip := slices.Index(m.names[key], purpose)
	return UnusedName(name, func(candidate string) bool {
		if p.Types.Scope().Lookup(candidate) == nil {
			skip-- // each earlier purpose has one of the free names
		}
		return skip >= 0
	})
}

// A Generated is a package that is written if a fix that calls it is applied.
type Generated struct {
	finding.NewPackage
	Types *types.Package
	// Sources holds the package, after the generated ones that it imports.
	Sources []Source
	err     error
	// sizes caches sizeFor, by the names that a fix uses.
	sizes memo.Map[string, finding.Preview]
}

// GeneratedDir returns the root of the module of p, or "", and the directory for a generated package.
// That is beside an existing package dbtx, which it shares, or else in internal if the module has one.
func (p *Package) GeneratedDir(kind finding.Scaffold) (root, dir string) {
	root, err := p.Module.moduleRoot(filepath.Join(p.Dir(), string(kind)))
	if err != nil {
		return "", string(kind)
	}
	isDir := func(name string) bool {
		info, err := os.Stat(filepath.Join(root, name))
		return err == nil && info.IsDir()
	}
	if isDir("internal") && !isDir("dbtx") {
		return root, filepath.Join(root, "internal", string(kind))
	}
	return root, filepath.Join(root, string(kind))
}

// Generate makes the declarations of a generated package known to the module of p, without
// writing anything. A directory gets one package, so the first request decides its driver.
func (p *Package) Generate(want finding.NewPackage) (*Generated, error) {
	m := p.Module
	if m.generated == nil {
		m.generated, m.supposed = map[string]*Generated{}, map[string]*types.Package{}
	}
	g := m.generated[want.Dir]
	if g == nil {
		g = &Generated{NewPackage: want}
		g.Sources, g.err = Render(scaffoldOptions(want))
		m.generated[want.Dir] = g
		for _, source := range g.Sources {
			g.Types = p.declare(source)
			m.supposed[source.Path] = g.Types
		}
	}
	if g.NewPackage != want {
		return nil, errors.New("the fix of another finding generates an " + string(want.Kind) + " for another driver")
	}
	return g, g.err
}

func scaffoldOptions(p finding.NewPackage) scaffold.Options {
	o := scaffold.Options{Spec: scaffold.Spec{Kind: string(p.Kind), Driver: p.Driver}, Dir: p.Dir, Guess: true, MustCompile: true}
	if p.Kind == finding.Outbox {
		o.Broker, o.Core = "custom", true
	}
	return o
}

// Render returns the packages that o generates, each after those that it imports.
func Render(o scaffold.Options) ([]Source, error) {
	if entries, _ := os.ReadDir(o.Dir); len(entries) > 0 {
		return nil, errors.New("the directory for a generated " + o.Kind + " is taken")
	}
	cannot := errors.New("no " + o.Kind + " can be generated for this module")
	o.Complete, o.Migrations = true, "none"
	target, err := scaffold.Locate(o.Dir)
	if err != nil {
		return nil, cannot
	}
	plan, err := scaffold.NewPlan(o)
	if err != nil {
		return nil, cannot
	}
	if missing := plan.MissingImports(); o.MustCompile && len(missing) > 0 {
		return nil, errors.New("a generated " + o.Kind + " needs " + strings.Join(missing, " and ") + ", which the module does not use")
	}
	files := map[string][][]byte{}
	for _, file := range plan.Files {
		if strings.HasSuffix(file.Name, ".go") && !strings.HasSuffix(file.Name, "_test.go") {
			importPath := path.Join(path.Dir(target.ImportPath), filepath.Base(filepath.Dir(file.Name)))
			files[importPath] = append(files[importPath], file.Data)
		}
	}
	var sources []Source
	for _, importPath := range slices.Sorted(maps.Keys(files)) { // dbtx before the package that imports it
		sources = append(sources, Source{Path: importPath, Files: files[importPath]})
	}
	return sources, nil
}

// AddGenerated adds to p the packages and migrations that its fixes need, and the steps that
// then remain for the user. flags are those of the run.
func (p *Plan) AddGenerated(flags hint.Flags, now time.Time) error {
	needs := scaffold.Needs{Flags: flags}
	var packages []finding.NewPackage
	for _, f := range p.Fixed {
		fix, dir := f.Fixes[0], filepath.Dir(f.Pos.Filename)
		if c := fix.Column; c != nil {
			needs.Alterations = append(needs.Alterations, scaffold.Alteration{Dir: dir, Table: c.Table, Up: c.Add(), Down: c.Drop()})
		}
		if k := fix.Key; k != nil {
			needs.Alterations = append(needs.Alterations, scaffold.Alteration{Dir: dir, Table: k.Table, Up: k.Add(), Down: k.Drop(), AddsKey: true})
		}
		for _, pkg := range fix.Packages {
			if !slices.Contains(packages, pkg) {
				packages, needs.Packages = append(packages, pkg), append(needs.Packages, scaffoldOptions(pkg))
			}
		}
		for _, step := range fix.Steps {
			if !slices.ContainsFunc(p.Steps, step.Equal) {
				p.Steps = append(p.Steps, step)
			}
		}
		p.Unstarted = append(p.Unstarted, fix.Unstarted...)
	}
	slices.Sort(p.Unstarted)
	p.Unstarted = slices.Compact(p.Unstarted)
	for _, name := range slices.Sorted(maps.Keys(p.New)) {
		needs.Sources = append(needs.Sources, string(p.New[name]))
	}
	files, steps, err := scaffold.Provide(needs, now)
	for _, file := range files {
		if old, err := os.ReadFile(file.Name); err == nil {
			p.Old[file.Name] = old
		}
		p.New[file.Name] = file.Data
	}
	p.Steps = append(steps, p.Steps...)
	return err
}
