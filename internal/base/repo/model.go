package repo

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"golang.org/x/mod/modfile"

	"github.com/deliverylint/deliverylint/internal/base/envvar"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
)

// A Model describes the repository around a working directory. It reads each file when that is
// first needed, so it must not outlive a run. It is safe for concurrent use.
type Model struct {
	dir, gowork string
	all         func() []string
	modules     memo.Map[string, *Module]
	inputs      memo.Map[string, []string]
	links       memo.Map[string, []string]
	sizes       memo.Map[string, map[string]Size]
}

// New returns the model for a run in dir. Of environ, only GOWORK matters.
func New(dir string, environ []string) *Model {
	m := &Model{dir: dir, gowork: envvar.Get(environ, "GOWORK")}
	m.all = sync.OnceValue(func() []string { return withListed(Modules(m.Root()), m.Root(), m.Workspace(dir).Modules) })
	return m
}

// Root returns the directory that holds the team's code. Outside git, that is the nearest one that
// holds the workspace or module of the run, and the modules that it takes from directories.
func (m *Model) Root() string {
	if root := GitRoot(m.dir); root != "" {
		return root
	}
	module := cmp.Or(textfile.ModuleRoot(m.dir), m.dir)
	root := cmp.Or(textfile.WorkspaceRoot(m.dir), module)
	for _, r := range m.Module(module).replaced {
		for r.isRelative && !relpath.Within(root, r.Dir) && root != filepath.Dir(root) {
			root = filepath.Dir(root)
		}
	}
	return root
}

// All returns the roots of all modules of the repository. The caller must not modify them.
func (m *Model) All() []string { return m.all() }

// A Workspace is a go.work file. Its zero value stands for none.
type Workspace struct {
	File string
	// Modules holds the roots of the modules that it lists.
	Modules []string
	// Err says why the file could not be read.
	Err error

	replace []*modfile.Replace
}

// Workspace returns the workspace that the go command uses in dir.
func (m *Model) Workspace(dir string) Workspace {
	switch root := textfile.WorkspaceRoot(dir); {
	case m.gowork == "off":
		return Workspace{}
	case m.gowork != "" && m.gowork != "auto":
		return readWorkspace(m.gowork)
	case root == "":
		return Workspace{}
	default:
		return readWorkspace(filepath.Join(root, "go.work"))
	}
}

func readWorkspace(name string) Workspace {
	w := Workspace{File: name}
	data, err := os.ReadFile(w.File)
	if err != nil {
		return Workspace{File: w.File, Err: err}
	}
	file, err := modfile.ParseWork(w.File, data, nil)
	if err != nil {
		return Workspace{File: w.File, Err: err}
	}
	for _, use := range file.Use {
		w.Modules = append(w.Modules, relpath.Resolve(filepath.Dir(w.File), use.Path))
	}
	w.replace = file.Replace
	return w
}

// A Module is a module of the repository.
type Module struct {
	// Dir is its root, and Path its module path, or "" if that cannot be read.
	Dir, Path string
	// Workspace is the one that lists it, if any.
	Workspace Workspace
	// IsOmitted reports whether it lies below a go.work file that does not list it. The go command
	// then loads it only with GOWORK=off.
	IsOmitted bool

	replaced []Replacement
	required []*modfile.Require
	imports  func() map[string]bool
}

// Module returns the module whose root is dir.
func (m *Model) Module(dir string) *Module { return memo.Get(&m.modules, dir, m.readModule) }

func (m *Model) readModule(dir string) *Module {
	mod := &Module{Dir: dir, Workspace: m.Workspace(dir)}
	mod.imports = sync.OnceValue(mod.readImports)
	target := resolve(dir)
	isModule := func(listed string) bool { return resolve(listed) == target }
	if w := mod.Workspace; w.File != "" && w.Err == nil && IsModule(dir) && !slices.ContainsFunc(w.Modules, isModule) {
		mod.Workspace, mod.IsOmitted = Workspace{}, true
	}
	data, _ := os.ReadFile(filepath.Join(dir, "go.mod"))
	mod.Path = modfile.ModulePath(data)
	if file, err := modfile.Parse("go.mod", data, nil); err == nil {
		mod.required = file.Require
		mod.replaced = slices.Concat(
			replacements(dir, file.Replace, file.Require),
			replacements(filepath.Dir(mod.Workspace.File), mod.Workspace.replace, file.Require))
	}
	return mod
}

// replacements returns the directives of a file in dir that name a directory.
func replacements(dir string, directives []*modfile.Replace, required []*modfile.Require) (list []Replacement) {
	for _, d := range directives {
		if !modfile.IsDirectoryPath(d.New.Path) {
			continue
		}
		r := Replacement{Path: d.Old.Path, Dir: relpath.Resolve(dir, d.New.Path), isRelative: !filepath.IsAbs(d.New.Path)}
		if i := slices.IndexFunc(required, func(q *modfile.Require) bool { return q.Mod.Path == r.Path }); i >= 0 {
			r.Version = required[i].Mod.Version
		}
		list = append(list, r)
	}
	return list
}

// Inputs returns dir, the root of a module, and the roots of the modules that it takes from
// directories and may import, directly or not. A change to any other module does not affect it.
func (m *Model) Inputs(dir string) []string {
	return slices.Clone(memo.Get(&m.inputs, dir, m.findInputs))
}

func (m *Model) findInputs(dir string) []string {
	service := m.Module(dir)
	offered := slices.Clone(service.replaced)
	for _, listed := range service.Workspace.Modules { // the replacements of each hold for all
		member := m.Module(listed)
		offered = append(append(offered, member.replaced...), Replacement{Path: member.Path, Dir: listed})
	}
	inputs := []string{dir}
	for i := 0; i < len(inputs); i++ {
		for _, r := range offered {
			// Any dependency may import a library, whereas only the team's code imports its modules.
			if !slices.Contains(inputs, r.Dir) && (service.isFork(r) || m.Module(inputs[i]).importsFrom(r.Path, offered)) {
				inputs = append(inputs, r.Dir)
			}
		}
	}
	return inputs
}

// Users returns the roots of the other modules that have the one at dir among their [Model.Inputs].
func (m *Model) Users(dir string) (users []string) {
	target := resolve(dir)
	isModule := func(input string) bool { return resolve(input) == target }
	for _, other := range m.All() {
		if other != dir && slices.ContainsFunc(m.Inputs(other), isModule) {
			users = append(users, other)
		}
	}
	return users
}

// importsFrom reports whether mod imports a package of the module with the given path.
// Of the offered modules and mod itself, a package belongs to that with the longest matching path.
func (mod *Module) importsFrom(path string, offered []Replacement) bool {
	for pkg := range mod.imports() {
		isInner := func(r Replacement) bool { return len(r.Path) > len(path) && Contains(r.Path, pkg) }
		if Contains(path, pkg) && !isInner(Replacement{Path: mod.Path}) && !slices.ContainsFunc(offered, isInner) {
			return true
		}
	}
	return false
}

// Contains reports whether the import path pkg is at or below a module's path.
func Contains(module, pkg string) bool { return strings.HasPrefix(pkg+"/", module+"/") }
