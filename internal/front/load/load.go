// Package load reads Go packages from source: the packages of the main module
// with function bodies, everything else as declarations only. Nothing is
// compiled and no C toolchain runs.
//
// With a cache, a load skips the steps whose inputs an edit has not changed: the
// listing of packages (cache_listing.go), the removal of a dependency's bodies
// (summary.go), and the selection of its declarations (cache_selection.go). A result is
// stored only under the contents that were read (cache_journal.go), and only if the listing
// agrees with them (cache_agreement.go).
package load

import (
	"context"
	"go/ast"
	"go/token"
	"go/types"

	"github.com/deliverylint/deliverylint/internal/base/cache"
	"github.com/deliverylint/deliverylint/internal/base/pacer"
	"github.com/deliverylint/deliverylint/internal/base/repo"
)

// Config says what to load and how.
type Config struct {
	// Dir is the working directory, in which the go command runs.
	Dir string
	// Patterns name the target packages, as for go list. None means ".".
	Patterns []string
	// Whole reads all packages of the modules around the patterns, so that calls
	// link as they do in a run over everything. The targets stay those that the
	// patterns name, and so do the errors.
	Whole bool
	// Tags are build tags, separated by commas.
	Tags string
	// Tests asks for test variants and external test packages too.
	Tests bool
	// Overlay holds the bytes of files, by absolute name, that are read in the place
	// of those on disk.
	Overlay map[string][]byte
	// Env is appended to the process's environment.
	Env []string
	// Bodies reports whether a package outside the main module and the standard
	// library is read with function bodies. imports are its direct imports, sources
	// the texts of its files. Calls may be concurrent. If nil, none is.
	Bodies func(importPath string, imports []string, sources [][]byte) bool
	// Candidate is a cheap filter that needs no source. If it is not nil, Bodies
	// is called only for the packages that it accepts.
	Candidate func(importPath string, imports []string) bool
	// Shares reports whether a package of a module that a directory replaces is the project's
	// own code, rather than a copy of a library; see [Package.Shared]. If nil, none is.
	Shares func(module repo.Replacement, importPath string) bool
	// Cache, if not nil, holds listings of packages and the declarations of dependencies.
	// BodiesKey must differ between runs whose Bodies or Candidate functions do.
	Cache     *cache.Cache
	BodiesKey string
	// Progress, if not nil, is called after each package that was type-checked,
	// never concurrently.
	Progress func(done, total int)

	// modFile, if set, is a copy of go.mod that the go command may update.
	modFile string
	// skipsVendor takes the dependencies from the module cache, even if there is a vendor directory.
	skipsVendor bool
	// keepsCopies reads the shared modules from the vendor directory, if they are there.
	keepsCopies bool
	// journal is shared by the listings of one load.
	journal *journal
}

// Package is a package that was read with function bodies.
type Package struct {
	// ID is unique in a result; a test variant's ends in " [p.test]".
	ID string
	// Path is the import path, Name the name in the package clause.
	Path, Name string
	// Module is the path of the package's module, ModuleDir its root.
	Module, ModuleDir string
	// Dir holds the package's files.
	Dir string
	// Files are the parsed files, with comments in packages that are Main or Target.
	Files []*ast.File
	// Types is the type-checked package. It may be incomplete if there were errors.
	Types *types.Package
	// Info has all that go/ssa needs.
	Info *types.Info
	// Imports are the paths of the packages imported directly, sorted.
	Imports []string
	// ForTest is the path of the package whose test this variant is built for. A
	// variant that is not an external test package also holds the files of the
	// plain package, which is a target of its own.
	ForTest string
	// Target reports whether the patterns name the package.
	Target bool
	// Main reports whether the package is part of the main module or workspace.
	Main bool
	// Linked reports whether the package is Main, and its import path leads through a symbolic link.
	Linked bool
	// Sibling reports whether the package is in a module without targets that belongs to the same
	// project: one of the workspace, a local replacement, or one with the same owner.
	Sibling bool
	// Shared reports whether the package is a Sibling whose source is in the project: its module is in
	// the workspace, or [Config.Shares] accepts it. It is analyzed as part of the services that import it.
	Shared bool
	// Service is the directory of the package's service if its module has several, and otherwise "".
	Service string
	// Common reports whether the package is Shared, or is outside the services of its module and several import it.
	Common bool
	// Included reports whether the package is Common and no target, and the patterns name the whole of a
	// module or service that imports it.
	Included bool
	// Broken holds the functions that have type errors, refer to ill-typed code, or
	// use C. Their bodies are nil, so that the rest is well-typed.
	Broken map[*ast.FuncDecl]bool
	// Dropped holds the identifiers in those bodies.
	Dropped map[string]bool
	// Generated holds the names of the files that have the header of generated code.
	Generated map[string]bool
}

// IsOwn reports whether p is the user's code rather than a library.
func (p *Package) IsOwn() bool { return p.Main || p.Shared }

// IsReported reports whether the findings in p are wanted.
func (p *Package) IsReported() bool { return p.Target || p.Included }

// Error is something that could not be loaded or type-checked.
type Error struct {
	// Pos is where it is; the file name is empty if that is not known.
	Pos token.Position
	// Package is the import path of the package in which it occurred.
	Package string
	// Message says what is wrong.
	Message string
	// Missing is the module or package whose absence causes the error, or "".
	Missing string
	// Remedy says how to make the package load, in the imperative. It may be "".
	Remedy string
}

// Result is what was loaded.
type Result struct {
	// Fset has the positions of all files.
	Fset *token.FileSet
	// Packages are those with function bodies, dependencies first.
	Packages []*Package
	// Types are all packages that were type-checked, by import path. A dependency
	// that only function bodies need is not among them. A package read without
	// bodies declares what is exported and what that needs; one rebuilt for the
	// test of another package is listed by its ID. Test variants of the targets are
	// in Packages only.
	Types map[string]*types.Package
	// Imports is the import graph of all packages, loaded or not.
	Imports ImportGraph
	// Partial holds those of Types that declare only what other packages need: those
	// that no package with bodies imports.
	Partial map[string]bool
	// UnreadLocal lists the imported files of modules that a directory replaces, if their function bodies were not read.
	UnreadLocal []string
	// Scope places the targets in their repository.
	Scope repo.Scope
	// Outdated holds the paths of the shared modules whose vendored copies differ from their directories.
	// ReadCopies reports whether those copies were read, because the code does not compile without them.
	Outdated   []string
	ReadCopies bool
	// Errors are sorted by position and free of duplicates.
	Errors []Error
	// OtherErrors are those of the packages that were read only because of [Config.Whole].
	OtherErrors []Error
	// Crashed reports whether reading a package has panicked.
	Crashed bool
	// GoVersion is the version of the go command, such as "go1.26.8".
	GoVersion string
}

// Load reads the packages that cfg names and what they depend on. It fails only
// if nothing could be loaded; all else that goes wrong is in Result.Errors.
func Load(ctx context.Context, cfg Config) (*Result, error) {
	g, err := List(ctx, cfg)
	if err != nil {
		return nil, err
	}
	return g.Load(ctx)
}

// A Graph is the import graph of the packages to load.
type Graph struct{ loader *loader }

// List runs the go command, which is the first step of [Load].
func List(ctx context.Context, cfg Config) (Graph, error) {
	env, err := readGoEnv(ctx, cfg)
	if err == nil {
		err = env.check()
	}
	if err != nil {
		return Graph{}, err
	}
	if env.updatesModules() && !env.isWorkspace() && cfg.modFile == "" {
		return listUpdating(ctx, cfg, env)
	}
	l, err := list(ctx, cfg, env)
	return Graph{l}, err
}

// Load parses and type-checks the packages of g. It may be called once.
func (g Graph) Load(ctx context.Context) (*Result, error) {
	res, err := g.loader.load(ctx)
	cfg := g.loader.cfg
	if err != nil || len(res.Outdated) == 0 || len(res.Errors) == 0 || cfg.keepsCopies {
		return res, err
	}
	cfg.keepsCopies = true // a shared module may have changed its API or its imports
	if copied, err := Load(ctx, cfg); err == nil && len(copied.Errors) < len(res.Errors) {
		return copied, nil
	}
	return res, nil
}

func (l *loader) load(ctx context.Context) (*Result, error) {
	if err := l.parseAll(ctx); err != nil {
		return nil, err
	}
	lines := 0
	for _, n := range l.needed {
		lines += n.linesWithBodies()
	}
	pacer.Expect(heapPerLine * uint64(lines))
	if err := l.checkAll(ctx); err != nil {
		return nil, err
	}
	return l.result(), nil
}

// heapPerLine is a low estimate of the peak heap of a run, in bytes for each line of code.
const heapPerLine = 7500

// linesWithBodies counts the lines of the function bodies that will be analyzed.
func (n *node) linesWithBodies() (lines int) {
	for _, f := range n.files {
		for _, decl := range f.syntax.Decls {
			if fn, ok := decl.(*ast.FuncDecl); ok && n.bodies && fn.Body != nil {
				lines += max(f.tokens.Line(fn.Body.Rbrace)-f.tokens.Line(fn.Body.Lbrace), 0)
			}
		}
	}
	return lines
}
