package runner

import (
	"bytes"
	"cmp"
	"go/token"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/module"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/run/settings"
)

// This file handles the shared modules of a repository, which a go.work file or a local replace
// directive gives to its services:
//
//	platform/inbox/dedupe.go  // the decorator
//	orders/go.mod             // replace example.com/platform => ../platform
//	billing/go.mod            // likewise
//
// The job of each service reads the shared code as its own, and reports the faults that the service can
// reach. The results of all jobs are then merged, so that a fault stands once and names its services.
// A job on the shared module alone may find nothing there, since it lacks the handlers. It therefore
// cannot tell that a comment or a baseline entry is no longer needed.

// shares returns [load.Config.Shares] for j. A replacement outside the repository is another project's
// code, and one that the catalog describes is a patched copy of a library.
func (cfg Config) shares(j job, cat *catalog.Catalog) func(dir, importPath string) bool {
	repository := settings.Nearest(j.dir, ".git")
	return func(dir, importPath string) bool {
		return !cat.Lists(importPath) && (repository == "" || relpath.Within(repository, dir))
	}
}

// addServices sets Services and ServiceCall of the findings whose code other modules run.
func addServices(res *load.Result, program *engine.Result, list []finding.Finding) {
	packages, modules := map[string]*load.Package{}, map[string]bool{}
	for _, p := range res.Packages {
		if p.IsOwn() && p.ForTest == "" {
			packages[p.Path], modules[p.Module] = p, true
		}
	}
	if len(modules) < 2 {
		return
	}
	// The call graph joins the services that share a loop or a decorator, so a caller counts only
	// if its package can refer to the code of the finding.
	imports := func(from *load.Package, to string) bool {
		ownImports := func(path string) []string {
			if packages[path] == nil {
				return nil
			}
			return packages[path].Imports
		}
		return cfg.Reaches(func(path string) bool { return path == to }, ownImports, from.Path)
	}
	for i := range list {
		f, home := &list[i], packages[list[i].Package]
		if home == nil || f.Rule == finding.DirectiveRule {
			continue
		}
		for _, call := range callsInto(program, f) {
			p := packages[call.Func.Package]
			if p == nil || !p.Target || p.Module == home.Module || call.Node.Pos.Line == 0 || !imports(p, home.Path) {
				continue
			}
			f.ServiceCall = cmp.Or(f.ServiceCall, call.Node.Pos.Start())
			if name := serviceName(p.Module); !slices.Contains(f.Services, name) {
				f.Services = append(f.Services, name)
			}
		}
		if home.Shared && len(f.Services) == 0 { // a library or a container calls the code
			f.Services, f.ServiceCall = importer(res, func(p *load.Package) bool { return imports(p, home.Path) })
		}
	}
}

// callsInto returns the calls that lead to the function of f, or that create it, nearest first.
func callsInto(program *engine.Result, f *finding.Finding) (calls []ir.Call) {
	var start []*ir.Func
	for _, fn := range program.IR.Lookup(program.IR.InPackage(f.Package)...) {
		if fn.Name == f.Function {
			start = append(start, fn)
		}
	}
	seen := map[*ir.Func]bool{}
	for queue := start; len(queue) > 0; queue = queue[1:] {
		fn := queue[0]
		if seen[fn] {
			continue
		}
		seen[fn], queue = true, append(queue, program.IR.Lookup(fn.Parent)...)
		for _, call := range program.Calls.Edges().Callers[fn] {
			calls, queue = append(calls, call), append(queue, call.Func)
		}
	}
	return calls
}

// importer returns the service and the package clause of the first target that satisfies uses.
func importer(res *load.Result, uses func(*load.Package) bool) (services []string, pos token.Position) {
	for _, p := range res.Packages {
		if p.Target && p.ForTest == "" && len(p.Files) > 0 && uses(p) {
			return []string{serviceName(p.Module)}, res.Fset.Position(p.Files[0].Package)
		}
	}
	return nil, token.Position{}
}

// serviceName returns the last element of a module's path, without its major version.
func serviceName(modulePath string) string {
	prefix, _, _ := module.SplitPathVersion(modulePath)
	return path.Base(prefix)
}

// dedupAcrossServices is [finding.Dedup] for the findings of all jobs. The message of each names the
// services that any job has found for it.
func dedupAcrossServices(list []finding.Finding) []finding.Finding {
	type key struct {
		pos  token.Position
		name string
	}
	services := map[key][]string{}
	for _, f := range list {
		at := key{f.Pos, f.Name()}
		services[at] = append(services[at], f.Services...)
	}
	list = finding.Dedup(list)
	for i := range list {
		f := &list[i]
		if f.Services = slices.Compact(slices.Sorted(slices.Values(services[key{f.Pos, f.Name()}]))); len(f.Services) > 0 {
			f.Message += " (affects " + phrase.Abbreviate(f.Services) + ")"
		}
	}
	return list
}

// precedence ranks the results that several jobs have for one site. The highest stands for all.
func precedence(r verdict.Result) int {
	switch {
	case r.Verdict == verdict.Unsafe && !r.Suppressed: // it has a finding
		return 4
	case r.Verdict == verdict.Unsafe:
		return 3
	case !r.InShared: // the module's own job has not seen the callers
		return 0
	case r.Verdict == verdict.Unknown: // it must be safe for every service
		return 2
	}
	return 1
}

// dropSharedComplaints removes the findings about idle comments that a service needs, or may need.
func (res *Result) dropSharedComplaints() {
	res.Findings = slices.DeleteFunc(res.Findings, func(f finding.Finding) bool {
		return f.IsIdleComment && (slices.Contains(res.usedComments, f.Pos) || !res.coversUsers(res.moduleDirOf(f.Package)))
	})
}

// coversUsers reports whether the run has read each module that shares the one at root.
func (res *Result) coversUsers(root string) bool {
	isUnread := func(user string) bool {
		return !slices.ContainsFunc(res.covered, func(c coverage) bool { return c.Roots[user] })
	}
	return root == "" || res.users == nil || !slices.ContainsFunc(res.users.of(root), isUnread)
}

// A userIndex finds the modules of a repository that share another.
type userIndex struct {
	cfg   Config
	users memo.Map[string, []string]
}

func newUserIndex(cfg Config) *userIndex { return &userIndex{cfg: cfg} }

// of returns the roots of the modules that take the one at root from its directory, and import it.
func (x *userIndex) of(root string) []string {
	return memo.Get(&x.users, root, func(root string) (users []string) {
		top := cmp.Or(settings.Nearest(root, ".git"), x.cfg.RepoPaths().Root)
		for _, dir := range append(load.ModulesBelow(top), top) {
			if dir == root || !exists(filepath.Join(dir, "go.mod")) {
				continue
			}
			if slices.Contains(job{dir: dir}.localModules(x.cfg), root) && importsModule(dir, ModulePath(root)) {
				users = append(users, dir)
			}
		}
		return users
	})
}

// importsModule reports whether a Go file of the module at dir, other than a test, names a package of another.
func importsModule(dir, modulePath string) (found bool) {
	_ = filepath.WalkDir(dir, func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil: // the module's own job reports it
		case d.IsDir() && name != dir && exists(filepath.Join(name, "go.mod")):
			return fs.SkipDir
		case isGoFile(name) && !strings.HasSuffix(name, "_test.go"):
			text, _ := os.ReadFile(name)
			if found = bytes.Contains(text, []byte(`"`+modulePath+`"`)) || bytes.Contains(text, []byte(`"`+modulePath+`/`)); found {
				return fs.SkipAll
			}
		}
		return nil
	})
	return found
}
