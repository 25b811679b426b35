package edit

import (
	"go/ast"
	"go/token"
	"go/types"
	"reflect"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/memo"
)

// A Func is a function declaration or literal.
type Func struct {
	// File can be edited only if ReadOnly is nil.
	*File
	ReadOnly error
	Node     ast.Node
}

// FuncAt returns the innermost function at a position, or nil if the module has none there.
func (m *Module) FuncAt(pos token.Position) *Func { return memo.Get(&m.funcs, pos, m.findFunc) }

func (m *Module) findFunc(pos token.Position) *Func {
	p := m.PackageOf(pos.Filename)
	if p == nil {
		return nil
	}
	for _, syntax := range p.Files {
		tokens := p.Fset.File(syntax.FileStart)
		if tokens.Name() != pos.Filename || pos.Line < 1 || pos.Line > tokens.LineCount() {
			continue
		}
		file, err := p.Open(pos.Filename)
		if err != nil {
			file = memo.Get(&m.readOnly, syntax, p.forReading)
		}
		at := Site{File: file, Around: file.PathTo(tokens.LineStart(pos.Line) + token.Pos(pos.Column-1))}
		if n := at.Function(); n != nil {
			return &Func{file, err, n}
		}
	}
	return nil
}

// A Module is the set of packages whose syntax fixers can read.
type Module struct {
	Packages []*Package
	// Siblings are the analyzed packages of the project's other modules. They are not indexed.
	Siblings []*Package
	// Complete reports whether Packages holds all code that uses their exported names.
	Complete bool
	// IsSealed reports whether a fix must depend on no file but those of Packages.
	IsSealed bool
	// HasEffects reports whether code may reach a store, a broker or another service. Package facts sets it.
	HasEffects func(*Package, ast.Node) bool
	// CopiedHeaders caches, by name, whether the code passes a received header on to other messages.
	CopiedHeaders memo.Map[string, bool]

	// base is the module that this one extends, or nil. copies maps its packages to those of this one.
	base   *Module
	copies map[*Package]*Package

	shared map[reflect.Type]any // see Shared

	packageOf func(file string) *Package
	paths     map[string]*Package
	commands  map[string][]*Package // see CommandsWith
	byMethod  map[string][]*types.TypeName
	named     memo.Map[string, []types.Object]
	runtimes  memo.Map[*types.Package, *Runtime]
	funcs     memo.Map[token.Position, *Func]
	readOnly  memo.Map[*ast.File, *File] // the files of funcs that may not be edited
	queries   memo.Map[string, *File]    // see Package.queryFile
	imports   memo.Map[string, bool]
	generated map[string]*Generated     // by directory
	supposed  map[string]*types.Package // the packages of generated, by import path
	names     map[string][]string       // see Package.NameFor
}

// Declares reports whether an object belongs to one of the module's packages.
func (m *Module) Declares(obj types.Object) bool {
	return obj.Pkg() != nil && m.byPath(obj.Pkg().Path()) != nil
}

// Site finds the call at a position in any package of the module; see [Package.Site].
func (m *Module) Site(pos token.Position) *Site {
	if p := m.PackageOf(pos.Filename); p != nil {
		return p.Site(pos)
	}
	return nil
}

// PackageOf returns the package that contains a file, or nil.
func (m *Module) PackageOf(file string) *Package {
	if m.packageOf == nil {
		m.packageOf = ByFile(m.Packages)
	}
	return m.packageOf(file)
}

// Imports reports whether a package of m imports one whose path starts with prefix.
func (m *Module) Imports(prefix string) bool {
	matches := func(imp *types.Package) bool { return strings.HasPrefix(imp.Path(), prefix) }
	return memo.Get(&m.imports, prefix, func(string) bool {
		return slices.ContainsFunc(m.Packages, func(p *Package) bool { return slices.ContainsFunc(p.Types.Imports(), matches) })
	})
}

// CommandsWith returns the main packages of m whose programs contain the package with an import path.
func (m *Module) CommandsWith(path string) []*Package {
	if m.commands == nil {
		m.commands = map[string][]*Package{}
		for _, main := range m.Packages {
			if main.Types.Name() != "main" {
				continue
			}
			for _, part := range typeutil.Dependencies(main.Types) {
				m.commands[part.Path()] = append(m.commands[part.Path()], main)
			}
		}
	}
	return m.commands[path]
}

// byPath returns the package with an import path, or nil.
func (m *Module) byPath(path string) *Package {
	if m.paths == nil {
		m.paths = map[string]*Package{}
		for _, p := range m.Packages {
			m.paths[p.Types.Path()] = p
		}
	}
	return m.paths[path]
}

// Lookup returns the package-level objects with a name.
func (m *Module) Lookup(name string) []types.Object {
	return memo.Get(&m.named, name, func(string) (objects []types.Object) {
		for _, p := range m.Packages {
			if obj := p.Types.Scope().Lookup(name); obj != nil {
				objects = append(objects, obj)
			}
		}
		return objects
	})
}

// Shared returns the one value of type T that belongs to m, which is zero at first. Other packages keep
// there what they have computed about the module.
func Shared[T any](m *Module) *T {
	key := reflect.TypeFor[T]()
	if m.shared == nil {
		m.shared = map[reflect.Type]any{}
	}
	if m.shared[key] == nil {
		m.shared[key] = new(T)
	}
	return m.shared[key].(*T)
}
