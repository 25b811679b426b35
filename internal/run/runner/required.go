package runner

import (
	"fmt"
	"go/token"
	"maps"
	"path/filepath"
	"slices"

	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/analyzers/requirements"
	"github.com/deliverylint/deliverylint/internal/base/repo"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/run/settings"
)

// This file finds the requirements that match nothing, and those that a change has removed.

// unmatchedIn returns the requirements that match nothing in a module, if all of it was read.
func unmatchedIn(set *settings.Settings, res *load.Result, program *engine.Result) (list []catalog.Requirement) {
	switch {
	case !slices.ContainsFunc(set.Rules(), func(r analyzers.Rule) bool { return r.Name == requirements.Name }):
		return nil
	case !isFullyRead(res, program):
		return nil
	}
	for _, u := range requirements.Uses(program) {
		if len(u.Sites) == 0 && !u.Awaited {
			list = append(list, u.Requirement)
		}
	}
	return list
}

// isFullyRead reports whether all code of a module was analyzed, so that what was not found does not exist.
func isFullyRead(res *load.Result, program *engine.Result) bool {
	return len(res.Errors)+len(program.IR.Broken)+len(program.IR.Failures) == 0 && !program.IR.Targets["command-line-arguments"]
}

// addRequirements adds what the requirements match in m.
func (out *SettingsReport) addRequirements(m *Module) {
	for _, u := range requirements.Uses(m.Program) {
		source := fmt.Sprintf("%s:%d", u.File, u.Line)
		out.add(EntryEffect{Source: source, Name: "require: " + u.String(), Matches: u.Sites, Required: true, Complying: u.Complying})
	}
	read := newScope(m.job, m.Loaded, nil)
	read.Unmatched = unmatchedIn(m.Settings, m.Loaded, m.Program)
	out.covered = append(out.covered, coverage{m.Settings, read})
}

// unmatchedProblems returns a problem for each requirement that matches nothing in any of its modules.
func unmatchedProblems(cfg Config, covered []coverage) (problems []Problem) {
	for _, c := range covered {
		for _, r := range c.Unmatched {
			p := Problem{File: cfg.Abs(r.File), Line: r.Line, Message: fmt.Sprintf("require: %s matches nothing: %s", r, lacking[r.Kind])}
			if r.File == cfg.MoreSettings.Name { // its lines are not known
				p = Problem{Message: r.File + ": " + p.Message}
			}
			if !mayMatchElsewhere(cfg, r, covered) && !slices.Contains(problems, p) {
				problems = append(problems, p)
			}
		}
	}
	return problems
}

var lacking = map[catalog.RequirementKind]string{
	catalog.NoPoolWrite:        "no write was found in a transaction",
	catalog.InTransaction:      "no such write was found",
	catalog.WithEachChange:     "no write of that table was found",
	catalog.GuardedColumn:      "no update of that column was found",
	catalog.IdempotentHandlers: "no handler was found",
}

// mayMatchElsewhere reports whether another module that shares the settings of r matches it, or was not read.
func mayMatchElsewhere(cfg Config, r catalog.Requirement, covered []coverage) bool {
	for _, c := range covered {
		if slices.Contains(c.settings.Catalog.Requirements(), r) && !slices.Contains(c.Unmatched, r) {
			return true
		}
	}
	return hasUnreadModule(cfg, cfg.Abs(r.File), covered)
}

// hasUnreadModule reports whether a settings file applies to a module that was not read.
func hasUnreadModule(cfg Config, file string, covered []coverage) bool {
	isRead := map[string]bool{}
	for _, c := range covered {
		maps.Copy(isRead, c.Roots)
	}
	dir := filepath.Dir(file)
	if exists(filepath.Join(dir, "go.mod")) && cfg.repository().Workspace(dir).File == "" { // the settings are those of this module
		return !isRead[dir] && settings.Find(dir) == file
	}
	return slices.ContainsFunc(repo.Modules(dir), func(module string) bool {
		return !isRead[module] && settings.Find(module) == file
	})
}

// noteDroppedRequirements adds a note for each requirement of old that no longer holds for its module.
func (res *Result) noteDroppedRequirements(cfg Config, old *Result) {
	var notes []finding.Finding
	for _, was := range old.covered {
		for _, r := range was.enforced() {
			isDropped := slices.ContainsFunc(res.covered, func(is coverage) bool {
				return is.sharesModule(was) && !slices.ContainsFunc(is.enforced(), r.Restates)
			})
			if isDropped && !slices.ContainsFunc(notes, func(f finding.Finding) bool { return f.Callee == r.String() && f.Pos.Filename == cfg.Abs(r.File) }) {
				pos := token.Position{Filename: cfg.Abs(r.File), Line: r.Line, Column: 1}
				notes = append(notes, finding.Finding{
					Rule: requirements.Name, Category: requirements.Category(r), Tier: finding.Warning, Evidence: finding.Declared,
					Pos: pos, End: pos, Callee: r.String(), Message: "the settings no longer require " + r.String(),
				})
			}
		}
	}
	finding.Fingerprint(notes)
	res.Notes = slices.Concat(res.Notes, notes)
}

// enforced returns the requirements whose categories are turned on.
func (c coverage) enforced() []catalog.Requirement {
	return slices.DeleteFunc(c.settings.Catalog.Requirements(), func(r catalog.Requirement) bool {
		return !c.settings.Runs(requirements.Name + "/" + requirements.Category(r))
	})
}

func (c coverage) sharesModule(other coverage) bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(c.Roots)), func(root string) bool { return other.Roots[root] })
}
