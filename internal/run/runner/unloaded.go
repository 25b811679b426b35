package runner

import (
	"cmp"
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
)

// This file decides whether code that fails to load concerns a change. A run on a change may pass
// beside a broken package, but only if the change could be checked without it. It could not if
//
//   - it is in that package, or in one that may call it, through imports or an interface; or
//   - the package lacks a dependency, and may call the change. A receive loop without its client is
//     no longer known to receive, so nothing would check the handlers that it is given.

// An unloaded describes a package with errors.
type unloaded struct {
	Package  string
	Problems []Problem
	// Callers holds the directories of the package and of those that may call it.
	Callers []string
	// Callees holds the files that its broken code may use.
	Callees []string
}

// concerns reports whether a changed Go file cannot be checked without u.
func (u unloaded) concerns(file string) bool {
	if !isGoFile(file) || strings.HasSuffix(file, "_test.go") {
		return false
	}
	return slices.Contains(u.Callers, filepath.Dir(file)) || u.lacksDependency() && slices.Contains(u.Callees, file)
}

func (u unloaded) lacksDependency() bool {
	return slices.ContainsFunc(u.Problems, func(p Problem) bool { return p.Missing != "" })
}

// ProblemsOf returns the problems of res, except those that are known not to concern the changed files.
func (res *Result) ProblemsOf(changed []string) []Problem {
	isBeside := map[Problem]bool{}
	for _, u := range res.unloaded { // several services may have one package
		concerns := slices.ContainsFunc(changed, u.concerns)
		for _, p := range u.Problems {
			wasBeside, isKnown := isBeside[p]
			isBeside[p] = !concerns && (wasBeside || !isKnown)
		}
	}
	return slices.DeleteFunc(slices.Clone(res.Problems), func(p Problem) bool { return isBeside[p] })
}

// findUnloaded describes the packages of res that have one of the errors.
func findUnloaded(res *load.Result, errs []load.Error) (list []unloaded) {
	if len(errs) == 0 {
		return nil
	}
	x := newUseIndex(res)
	for _, group := range slicex.Group(errs, func(e load.Error) string { return e.Package }) {
		path := group[0].Package
		if x.packages[path] == nil {
			continue // nothing is known of it
		}
		u := unloaded{Package: path, Problems: slicex.Map(group, problem), Callees: x.filesUsedBy(x.packages[path])}
		for caller := range cfg.Reachable(func(path string) []string { return x.callers[path] }, path) {
			u.Callers = append(u.Callers, x.packages[caller].Dir)
		}
		slices.Sort(u.Callers)
		list = append(list, u)
	}
	return list
}

// A useIndex says which of the user's code refers to which. Broken code has no types, so much of it goes by names.
type useIndex struct {
	fset     *token.FileSet
	packages map[string]*load.Package
	// callers holds the packages that import a package, or that call an interface which it may implement.
	callers map[string][]string
	// callbacks holds the names of the functions in the arguments of the calls of a package.
	callbacks map[string][]string
	// files holds the files that declare a function, constant or variable, and uses the names in those declarations.
	files, uses map[string][]string
}

func newUseIndex(res *load.Result) *useIndex {
	x := &useIndex{
		fset: res.Fset, packages: map[string]*load.Package{},
		callers: map[string][]string{}, callbacks: map[string][]string{}, files: map[string][]string{}, uses: map[string][]string{},
	}
	receivers := map[string][]*types.Func{} // the methods of each name
	importers := map[string][]string{}
	for _, p := range res.Packages {
		if !p.IsOwn() || p.ForTest != "" {
			continue
		}
		x.packages[p.Path] = p
		for _, path := range p.Imports {
			importers[path] = append(importers[path], p.Path)
		}
		for _, f := range p.Files {
			ast.Inspect(f, x.addDeclaration)
		}
		for _, obj := range p.Info.Defs {
			if fn, ok := obj.(*types.Func); ok && receiverOf(fn) != nil && !types.IsInterface(receiverOf(fn)) {
				receivers[fn.Name()] = append(receivers[fn.Name()], fn)
			}
		}
	}
	var implementers memo.Map[*types.Func, []string]
	packagesOf := func(fn *types.Func) []string { return x.packagesOf(fn, receivers[fn.Name()]) }
	for _, p := range x.packages {
		linked := x.linkedWith(p.Path, importers)
		x.addCalls(p, func(fn *types.Func) []string {
			all := memo.Get(&implementers, fn, packagesOf)
			if near := slices.DeleteFunc(slices.Clone(all), func(path string) bool { return !linked[path] }); len(near) > 0 {
				return near
			}
			return all // code that was not loaded chooses the implementation
		})
	}
	return x
}

// linkedWith returns the packages that share a program with path, given the direct users of each package.
func (x *useIndex) linkedWith(path string, users map[string][]string) map[string]bool {
	imports := func(path string) []string { return cmp.Or(x.packages[path], new(load.Package)).Imports }
	above := cfg.Reachable(func(path string) []string { return users[path] }, path)
	linked := map[string]bool{}
	for path := range cfg.Reachable(imports, slices.Collect(above)...) {
		linked[path] = true
	}
	return linked
}

// addDeclaration is a visitor for [ast.Inspect] that records the declarations at the top of a file.
func (x *useIndex) addDeclaration(n ast.Node) bool {
	var declared []*ast.Ident
	switch n := n.(type) {
	case *ast.FuncDecl:
		declared = []*ast.Ident{n.Name}
	case *ast.ValueSpec:
		if len(n.Values) > 0 {
			declared = n.Names
		}
	default:
		return true
	}
	for _, id := range declared {
		if id.Name != "_" {
			x.files[id.Name] = append(x.files[id.Name], x.fset.File(n.Pos()).Name())
			x.uses[id.Name] = append(x.uses[id.Name], namesIn(n, func(*ast.Ident) bool { return true })...)
		}
	}
	return false
}

// addCalls records what p imports and calls.
func (x *useIndex) addCalls(p *load.Package, packagesOf func(*types.Func) []string) {
	called := slices.Clone(p.Imports)
	isFunc := func(id *ast.Ident) bool {
		_, ok := p.Info.Uses[id].(*types.Func)
		return ok
	}
	for expr := range p.Info.Types {
		call, ok := expr.(*ast.CallExpr)
		if !ok {
			continue
		}
		if fn, ok := typeutil.Callee(p.Info, call).(*types.Func); ok {
			for _, path := range packagesOf(fn) {
				called = append(called, path)
				for _, arg := range call.Args {
					x.callbacks[path] = append(x.callbacks[path], namesIn(arg, isFunc)...)
				}
			}
		}
	}
	slices.Sort(called)
	for _, path := range slices.Compact(called) {
		x.callers[path] = append(x.callers[path], p.Path)
	}
}

// packagesOf returns the user's packages in which a call of fn may end, given the methods of its name.
// An interface of a library, such as error or io.Closer, would join all packages, and is not followed.
func (x *useIndex) packagesOf(fn *types.Func, namesakes []*types.Func) (paths []string) {
	if fn.Pkg() == nil || x.packages[fn.Pkg().Path()] == nil {
		return nil
	}
	if recv := receiverOf(fn); recv == nil || !types.IsInterface(recv) {
		return []string{fn.Pkg().Path()}
	}
	wanted := slices.Collect(receiverOf(fn).Underlying().(*types.Interface).Methods())
	for _, method := range namesakes {
		isLacking := func(m *types.Func) bool {
			found, _, _ := types.LookupFieldOrMethod(receiverOf(method), true, m.Pkg(), m.Name())
			return found == nil
		}
		if !slices.ContainsFunc(wanted, isLacking) {
			paths = append(paths, method.Pkg().Path())
		}
	}
	return paths
}

// filesUsedBy returns the files that declare what the broken functions of p may use, directly or not.
func (x *useIndex) filesUsedBy(p *load.Package) (files []string) {
	if len(p.Broken) == 0 {
		return nil
	}
	start := slices.AppendSeq(slices.Clone(x.callbacks[p.Path]), maps.Keys(p.Dropped))
	for name := range cfg.Reachable(func(name string) []string { return x.uses[name] }, start...) {
		files = append(files, x.files[name]...)
	}
	// A name means nothing in another program.
	near := map[string]bool{}
	for path := range x.linkedWith(p.Path, x.callers) {
		if q := x.packages[path]; q != nil {
			near[q.Dir] = true
		}
	}
	slices.Sort(files)
	return slices.DeleteFunc(slices.Compact(files), func(file string) bool { return !near[filepath.Dir(file)] })
}

// receiverOf returns the type of the receiver of fn, or nil.
func receiverOf(fn *types.Func) types.Type {
	if recv := fn.Signature().Recv(); recv != nil {
		return recv.Type()
	}
	return nil
}

// namesIn returns the distinct names of the identifiers below n that satisfy wanted.
func namesIn(n ast.Node, wanted func(*ast.Ident) bool) (names []string) {
	for n := range ast.Preorder(n) {
		if id, ok := n.(*ast.Ident); ok && wanted(id) {
			names = append(names, id.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
