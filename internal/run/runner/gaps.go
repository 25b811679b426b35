package runner

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/check/gaps"
	"github.com/deliverylint/deliverylint/internal/compare/changes"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
	"github.com/deliverylint/deliverylint/internal/run/settings"
)

// findGaps returns the gaps of j, given its sites that are reported. The absence of a site
// means something only if the duplicates rule has finished on the whole module.
func (a *Analysis) findGaps(j job, set *settings.Settings, program *engine.Result, sites []verdict.Result) []gaps.Gap {
	whole := j.whole && j.changed == nil && set.Runs(rulename.MissingInbox+"/no-dedupe") && len(a.Errors)+len(a.Unfinished) == 0
	return slices.DeleteFunc(gaps.Find(program, sites, whole), func(g gaps.Gap) bool {
		return len(g.Sites) == 0 && set.Excludes(g.Pos.Filename, ModuleRoot(j.configDir()))
	})
}

// changedGaps returns the gaps that have a place on a changed line.
func changedGaps(changed *changes.Changes, list []gaps.Gap) []gaps.Gap {
	return slices.DeleteFunc(slices.Clone(list), func(g gaps.Gap) bool {
		for _, pos := range append(slices.Clip(g.Sites), g.Pos) {
			if changed.Added(pos.Filename, changes.Place{From: pos.Line, To: pos.Line}) {
				return false
			}
		}
		return true
	})
}

// addedGaps returns the gaps that are new since old, or that have more sites.
func addedGaps(list, old []gaps.Gap) []gaps.Gap {
	return slices.DeleteFunc(slices.Clone(list), func(g gaps.Gap) bool {
		return slices.ContainsFunc(old, func(o gaps.Gap) bool {
			return o.Kind == g.Kind && o.Subject == g.Subject && len(o.Sites) >= len(g.Sites)
		})
	})
}

// majorGapsNear returns the major gaps of the modules that are analyzed together with one of the files.
func majorGapsNear(cfg Config, files []string, list []gaps.Gap) []gaps.Gap {
	return slices.DeleteFunc(slices.Clone(list), func(g gaps.Gap) bool {
		isNear := func(file string) bool { return Problem{File: g.Pos.Filename}.mayAffect(cfg, file) }
		return !g.Major || !slices.ContainsFunc(files, isNear)
	})
}
