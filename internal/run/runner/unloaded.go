package runner

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/front/load"
)

// This file decides whether a change needs a package that fails to load. A changed package needs
//
//   - each package of each program that includes it, since main can pass a value from any of them to
//     any other, as it passes a handler to a receive loop; and
//   - its importers and its imports, which is all that is known of a library.
//
// A run on a change may pass beside any other broken package.

// An unloaded describes a package with errors.
type unloaded struct {
	// Dir is "" if no file of the package was read.
	Package, Dir string
	Problems     []Problem
	// Remedy is as in [load.Error].
	Remedy string
	// Dependents holds the directories of the packages that need it, including its own.
	Dependents []string
}

// concerns reports whether a changed file cannot be checked without u.
func (u unloaded) concerns(file string) bool {
	return relpath.IsGoFile(file) && !strings.HasSuffix(file, "_test.go") && slices.Contains(u.Dependents, filepath.Dir(file))
}

// findUnloaded describes the packages of res that have one of the errors, in the order of loading.
// Only the packages for which counts holds are listed as dependents.
func findUnloaded(res *load.Result, errs []load.Error, counts func(*load.Package) bool) (list []unloaded) {
	if len(errs) == 0 {
		return nil
	}
	own := map[string]*load.Package{}
	for _, p := range res.Packages {
		if p.IsOwn() && p.ForTest == "" {
			own[p.Path] = p
		}
	}
	groups := slicex.Group(errs, func(e load.Error) string { return e.Package })
	// A cause is loaded before its consequences. A package without files comes last, since its importer says more.
	rank := func(group []load.Error) int {
		if i := slices.Index(res.Packages, own[group[0].Package]); i >= 0 {
			return i
		}
		return len(res.Packages)
	}
	slices.SortStableFunc(groups, func(a, b []load.Error) int { return rank(a) - rank(b) })
	for _, group := range groups {
		first := group[0]
		if _, isKnown := res.Imports[first.Package]; !isKnown {
			continue // any change may need it
		}
		// Two packages need each other or neither does, so search from the broken one.
		related := res.Imports.Above(first.Package)
		mains := slices.DeleteFunc(slices.Clone(related), func(path string) bool { return own[path] == nil || own[path].Name != "main" })
		related = append(related, res.Imports.Below(append(mains, first.Package)...)...)

		u := unloaded{Package: first.Package, Problems: slicex.Map(group, problem), Remedy: first.Remedy}
		if p := own[first.Package]; p != nil {
			u.Dir = p.Dir
		} else if first.Pos.Filename != "" { // it could not be type-checked at all
			u.Dependents = []string{filepath.Dir(first.Pos.Filename)}
		}
		for _, path := range related {
			if p := own[path]; p != nil && counts(p) {
				u.Dependents = append(u.Dependents, p.Dir)
			}
		}
		slices.Sort(u.Dependents)
		u.Dependents = slices.Compact(u.Dependents)
		list = append(list, u)
	}
	return list
}

// neededBy returns those of the packages that the changed files need.
func neededBy(list []unloaded, changed []string) []unloaded {
	return slices.DeleteFunc(slices.Clone(list), func(u unloaded) bool { return !slices.ContainsFunc(changed, u.concerns) })
}

// ProblemsOf returns the problems that may concern the changed files. They include those of
// packages outside the patterns, which res.Problems lacks.
func (res *Result) ProblemsOf(changed []string) []Problem {
	isBeside := map[Problem]bool{}
	for _, u := range res.unloaded {
		for _, p := range u.Problems {
			isBeside[p] = true
		}
	}
	problems := slices.DeleteFunc(slices.Clone(res.Problems), func(p Problem) bool { return isBeside[p] })
	for _, u := range neededBy(res.unloaded, changed) { // several services may have one package
		problems = append(problems, u.Problems...)
	}
	return sortProblems(problems)
}

// LoadAdvice says how to get the changed files checked, if they need other code that does not load.
// Otherwise it returns "".
func (res *Result) LoadAdvice(cfg Config, changed []string) string {
	return loadAdvice(cfg, res.unloaded, changed)
}

func loadAdvice(cfg Config, list []unloaded, changed []string) string {
	isOutside := func(p Problem) bool { return p.Missing != "" || !slices.Contains(changed, p.File) }
	for _, u := range neededBy(list, changed) {
		if !slices.ContainsFunc(u.Problems, isOutside) {
			continue // the errors say it all
		}
		advice := fmt.Sprintf("the change needs package %s, which does not load: %s", u.Package, u.Remedy)
		isChanged := slices.ContainsFunc(changed, func(file string) bool { return filepath.Dir(file) == u.Dir })
		if root := ModuleRoot(u.Dir); u.Dir != "" && !isChanged && root != u.Dir { // the root would exclude the whole module
			advice += fmt.Sprintf(", or add %s to paths.exclude if it has no part in handling or sending messages", Config{Dir: root}.show(u.Dir))
		}
		return advice
	}
	return ""
}
