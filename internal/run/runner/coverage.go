package runner

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/run/baseline"
	"github.com/deliverylint/deliverylint/internal/run/idle"
	"github.com/deliverylint/deliverylint/internal/run/settings"
)

// coverage records which rules and packages one job reported on.
type coverage struct {
	settings *settings.Settings
	scope
}

// A scope is the code that one job reported on.
type scope struct {
	// Packages are those that the patterns name.
	Packages map[string]bool
	// Modules are the modules that were read whole: a package of theirs that is not
	// among Packages is gone.
	Modules map[string]bool
	// Roots are the root directories of the modules of Packages.
	Roots map[string]bool
	// Dirs holds the root directory of each of those modules, by its path.
	Dirs map[string]string
	// Files has an entry for each of the user's files that was loaded, which is true for those of Packages.
	Files map[string]bool
	// IsPartial reports whether these modules may have findings that the job has not looked for.
	IsPartial bool
	// Unmatched are the requirements that match nothing in these modules.
	Unmatched []catalog.Requirement
	// Idle lists the entries in SettingsFile that have no effect in these modules.
	Idle         []idle.Entry
	SettingsFile string
}

// newScope returns the scope of j. If affected is not nil, only those packages count.
func newScope(j job, res *load.Result, affected map[string]bool) scope {
	c := scope{Packages: map[string]bool{}, Modules: map[string]bool{}, Roots: map[string]bool{}, Dirs: map[string]string{}, Files: map[string]bool{}}
	for _, p := range res.Packages {
		isCovered := p.Target && j.files == nil && (affected == nil || affected[p.Path])
		for _, f := range p.Files {
			if name := res.Fset.PositionFor(f.FileStart, false).Filename; p.IsOwn() {
				c.Files[name] = c.Files[name] || isCovered
			}
		}
		if !isCovered {
			continue
		}
		c.Packages[p.Path], c.Roots[p.ModuleDir], c.Dirs[p.Module] = true, true, p.ModuleDir
		if j.whole && affected == nil && p.Module != "" {
			c.Modules[p.Module] = true
		}
	}
	c.IsPartial = j.files != nil || slices.ContainsFunc(res.Packages, func(p *load.Package) bool {
		return p.Main && p.ForTest == "" && c.Roots[p.ModuleDir] && !c.Packages[p.Path]
	})
	return c
}

// Covers reports whether the run would have produced the finding of e if it still
// existed. After any problem, that is unknown. So it is in a shared module, unless the run has
// read each service that uses it.
func (res *Result) Covers(e baseline.Entry) bool {
	return len(res.Problems) == 0 && res.reportsOn(e) && res.coversUsers(res.moduleDirOf(e.Package))
}

// moduleDirOf returns the root of the innermost module of the run that may contain pkg, or "".
func (res *Result) moduleDirOf(pkg string) (root string) {
	longest := 0
	for _, c := range res.covered {
		for module, dir := range c.Dirs {
			if len(module) > longest && strings.HasPrefix(pkg+"/", module+"/") {
				longest, root = len(module), dir
			}
		}
	}
	return root
}

// reportsOn reports whether the run includes the rule and the code of e.
func (res *Result) reportsOn(e baseline.Entry) bool {
	stored := record{e.Rule, e.Package, e.Function}
	return slices.ContainsFunc(res.covered, func(c coverage) bool { return c.settings.Runs(e.Rule) && res.hasSeen(c, stored) })
}

// reportsStale reports whether findings about stale baseline entries are enabled.
func (res *Result) reportsStale() bool {
	return slices.ContainsFunc(res.covered, func(c coverage) bool { return c.settings.Runs(finding.BaselineName) })
}

func (c coverage) read(pkg string) bool {
	if c.Packages[pkg] {
		return true
	}
	for module := range c.Modules {
		if pkg == module || strings.HasPrefix(pkg, module+"/") {
			return true
		}
	}
	return false
}
