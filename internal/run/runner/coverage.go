package runner

import (
	"maps"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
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
		isCovered := p.Target && j.reportsOnAll(p.Dir) && (affected == nil || affected[p.Path])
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
	c.IsPartial = j.files != nil && !j.hasPackages || len(j.partialDirs) > 0 || slices.ContainsFunc(res.Packages, func(p *load.Package) bool {
		return p.Main && p.ForTest == "" && c.Roots[p.ModuleDir] && !c.Packages[p.Path]
	})
	return c
}

// covers reports whether the run would have produced the finding of e if it still existed. config is
// the result of baselineConfig.
func (res *Result) covers(e baseline.Entry, config string) bool {
	switch {
	case len(res.Problems) > 0:
		return false
	case !res.coversUsers(res.moduleDirOf(e.Package)): // a service may have the finding in this shared module
		return false
	case res.isOnRequest(e):
		return false
	case e.Rule == finding.DirectiveName && !res.judgesComments():
		return false
	}
	return res.reportsOn(e, config)
}

// isOnRequest reports whether the function of e has a finding of its category that only -also would show.
func (res *Result) isOnRequest(e baseline.Entry) bool {
	isOff := func(why verdict.Reason) bool { return why.Code == verdict.CategoryOff && why.Symbol == e.Rule }
	return slices.ContainsFunc(res.Sites, func(s verdict.Result) bool {
		return s.Package == e.Package && s.Function == e.Function && slices.ContainsFunc(s.Reasons, isOff)
	})
}

// judgesComments reports whether the flags and patterns let the run tell that a comment hides nothing.
func (res *Result) judgesComments() bool {
	return len(res.TurnedOff) == 0 && !slices.ContainsFunc(res.covered, func(c coverage) bool { return len(c.Modules) == 0 })
}

// baselineConfig returns the value of [baseline.Entry.Config] for this run and the named baseline.
func (res *Result) baselineConfig(cfg Config, file string) string {
	var roots []string
	for _, c := range res.covered {
		roots = slices.AppendSeq(roots, maps.Keys(c.Roots))
	}
	return cfg.recordedConfig(cfg.Abs(file), roots...)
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

// reportsOn reports whether the run, under the named -config, includes the rule and the code of e.
func (res *Result) reportsOn(e baseline.Entry, config string) bool {
	stored := record{e.Rule, e.Package, e.Function, e.Config != config}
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
