package runner

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/baseline"
	"github.com/deliverylint/deliverylint/internal/finding"
	"github.com/deliverylint/deliverylint/internal/load"
	"github.com/deliverylint/deliverylint/internal/settings"
)

// coverage records which packages one job reported on.
type coverage struct {
	settings *settings.Settings
	// packages are those that the patterns name.
	packages map[string]bool
	// modules are the modules that were read whole: a package of theirs that isn't
	// among packages is gone.
	modules map[string]bool
	// roots are the root directories of the modules of packages.
	roots map[string]bool
}

// newCoverage returns the coverage of j. If affected is not nil, only those packages
// count.
func newCoverage(s *settings.Settings, j job, res *load.Result, affected map[string]bool) coverage {
	c := coverage{s, map[string]bool{}, map[string]bool{}, map[string]bool{}}
	for _, p := range res.Packages {
		if !p.Target || j.files != nil || affected != nil && !affected[p.Path] {
			continue
		}
		c.packages[p.Path], c.roots[p.ModuleDir] = true, true
		if j.whole && affected == nil && p.Module != "" {
			c.modules[p.Module] = true
		}
	}
	return c
}

// Covers reports whether the run would have produced the finding of e if it still
// existed. After any problem, that is unknown.
func (out *Result) Covers(e baseline.Entry) bool {
	if len(out.Problems) > 0 {
		return false
	}
	for _, c := range out.covered {
		if c.settings.Runs(e.Rule) && c.read(e.Package) {
			return true
		}
	}
	return false
}

// reportsStale reports whether findings about stale baseline entries are enabled.
func (out *Result) reportsStale() bool {
	return slices.ContainsFunc(out.covered, func(c coverage) bool { return c.settings.Runs(finding.BaselineName) })
}

func (c coverage) read(pkg string) bool {
	if c.packages[pkg] {
		return true
	}
	for module := range c.modules {
		if pkg == module || strings.HasPrefix(pkg, module+"/") {
			return true
		}
	}
	return false
}
