package runner

import (
	"cmp"
	"path"
	"path/filepath"
	"slices"

	"golang.org/x/mod/module"

	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file finds the calls by which services enter the shared code of a finding:
//
//	bus.Receive(ctx, "payments", s.OnPayment) // in orders; the fault is inside Receive
//
// The report names these services, a driver that cannot report in the shared code reports at such a
// call, and an ignore comment there accepts the finding for that service alone.

// addServiceCalls sets ServiceCalls of the findings in shared code. It drops those that are outside
// the patterns, and that only services outside them run.
func (a *Analysis) addServiceCalls(res *load.Result, program *engine.Result) {
	x := serviceIndex{res: res, program: program, packages: map[string]*load.Package{}}
	for _, p := range res.Packages {
		if p.IsOwn() && p.ForTest == "" {
			x.packages[p.Path] = p
		}
	}
	var kept []finding.Finding
	for _, f := range a.Findings {
		if home := x.packages[f.Package]; home != nil && home.Common {
			if f.ServiceCalls = x.callsOf(&f, home); len(f.ServiceCalls) == 0 && !home.Target {
				a.Sites = slices.DeleteFunc(a.Sites, func(s verdict.Result) bool { return s.Rule == f.Rule && s.Site == f.Pos })
				continue
			}
		}
		kept = append(kept, f)
	}
	a.Findings = kept
}

type serviceIndex struct {
	res      *load.Result
	program  *engine.Result
	packages map[string]*load.Package
}

// callsOf returns the calls by which the services that the run reports on lead to f, a finding in home.
func (x serviceIndex) callsOf(f *finding.Finding, home *load.Package) (calls []finding.ServiceCall) {
	// If the rule has judged each call chain, a service that is on none of the faulty ones has a guard.
	faulty := slices.DeleteFunc(slicex.Map(f.Through, x.serviceOf), func(dir string) bool { return dir == "" })
	isAffected := func(p *load.Package) bool {
		return (p.Target || home.Target) && (len(faulty) == 0 || slices.Contains(faulty, x.serviceOf(p.Path)))
	}
	entries := x.entriesTo(f)
	for _, call := range entries {
		if p := x.packages[call.Func.Package]; isAffected(p) {
			calls = append(calls, finding.ServiceCall{Service: x.nameOf(p), Pos: call.Node.Pos.Start()})
		}
	}
	if home.Target || len(calls) > 0 || len(entries) > 0 && len(faulty) == 0 {
		return calls
	}
	for _, p := range x.res.Packages { // a library or a container calls the code, so an importer stands in
		if p.ForTest == "" && len(p.Files) > 0 && isAffected(p) && x.imports(p.Path, home.Path) {
			return []finding.ServiceCall{{Service: x.nameOf(p), Pos: x.res.Fset.Position(p.Files[0].Package)}}
		}
	}
	return nil
}

// entriesTo searches backwards from the function of f, and returns the first call in a service on
// each way, nearest first. A closure counts as run by the function that creates it.
func (x serviceIndex) entriesTo(f *finding.Finding) (calls []ir.Call) {
	prog := x.program.IR
	queue := slices.DeleteFunc(prog.Lookup(prog.InPackage(f.Package)...), func(fn *ir.Func) bool { return fn.Name != f.Function })
	for seen := map[*ir.Func]bool{}; len(queue) > 0; queue = queue[1:] {
		fn := queue[0]
		if seen[fn] {
			continue
		}
		seen[fn], queue = true, append(queue, prog.Lookup(fn.Parent)...)
		for _, call := range x.program.Calls.Edges().Callers[fn] {
			// The call graph joins the services that share a loop or a decorator, so a caller counts only
			// if its package can refer to the code of the finding.
			if from := call.Func.Package; x.serviceOf(from) != "" && call.Node.Pos.Line > 0 && x.imports(from, f.Package) {
				calls = append(calls, call)
			} else {
				queue = append(queue, call.Func)
			}
		}
	}
	return calls
}

// serviceOf returns the directory of the service that a package belongs to, or "".
func (x serviceIndex) serviceOf(pkg string) string {
	switch p := x.packages[pkg]; {
	case p == nil, p.Shared:
		return ""
	case len(x.res.Scope.Services) > 0:
		return p.Service
	default:
		return p.ModuleDir
	}
}

// nameOf returns the name of the service of p: the last element of its directory or module path.
func (x serviceIndex) nameOf(p *load.Package) string {
	isNamesake := func(dir string) bool { return dir != p.Service && filepath.Base(dir) == filepath.Base(p.Service) }
	if slices.ContainsFunc(x.res.Scope.Services, isNamesake) { // as orders/api and billing/api are
		return relpath.Paths{Dir: p.ModuleDir}.Show(p.Service)
	}
	return serviceName(cmp.Or(filepath.ToSlash(p.Service), p.Module))
}

// serviceName returns the last element of a path, without its major version.
func serviceName(modulePath string) string {
	prefix, _, _ := module.SplitPathVersion(modulePath)
	return path.Base(prefix)
}

// imports reports whether one of the user's packages imports another, directly or not.
func (x serviceIndex) imports(from, to string) bool {
	ownImports := func(path string) []string {
		if p := x.packages[path]; p != nil {
			return p.Imports
		}
		return nil
	}
	return cfg.Reaches(func(path string) bool { return path == to }, ownImports, from)
}
