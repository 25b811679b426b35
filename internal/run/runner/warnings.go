package runner

import (
	"fmt"
	"go/ast"
	"go/token"
	"path/filepath"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/repo"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/run/answers"
	"github.com/deliverylint/deliverylint/internal/run/idle"
	"github.com/deliverylint/deliverylint/internal/run/settings"
)

// This file warns of input that does not do what its author expects: files that are not read, settings
// and comments that have no effect (which are called idle), and reasons that were never filled in.
// The functions examine one job. The methods of Result run once all jobs have ended.

// warn adds the warnings that res does not have yet.
func (res *Result) warn(warnings ...string) {
	for _, w := range warnings {
		if !slices.Contains(res.Warnings, w) {
			res.Warnings = append(res.Warnings, w)
		}
	}
}

// settingsWarnings describes ignored settings files, unused path patterns and missing reasons.
func settingsWarnings(cfg Config, j job, s *settings.Settings) []string {
	var warnings []string
	if cfg.SettingsFile == "" {
		for _, file := range settings.Ignored(j.configDir()) {
			warnings = append(warnings, cfg.show(file)+": not read: settings belong in "+settings.FileName)
		}
	}
	for _, file := range settings.IgnoredAnswers(j.configDir()) {
		warnings = append(warnings, cfg.show(file)+": not read: answers belong in "+answers.FileName)
	}
	for _, place := range s.Placeholders {
		warnings = append(warnings, place+": "+finding.PlaceholderWarning)
	}
	root := ModuleRoot(j.configDir())
	for _, pattern := range s.UnusedExcludes(root, func() []string { return cfg.repository().Inputs(root) }) {
		warnings = append(warnings, fmt.Sprintf("%s: the pattern %q matches no file", pattern.Source, pattern.Name))
	}
	return warnings
}

// inputWarnings describes the settings, files and migrations that had no effect on a job.
func inputWarnings(cfg Config, j job, s *settings.Settings, loaded *load.Result, program *engine.Result) []string {
	warnings, _ := idle.Unresolved(s, loaded, program.IR.Files)
	warnings = append(warnings, idle.Comments(cfg.idleModule(s, loaded, program), j.reportsOn)...)
	warnings = append(warnings, placeholderComments(cfg, j, s, loaded)...)
	for _, file := range j.unloadedFiles(loaded) {
		warnings = append(warnings, cfg.show(file)+": not read: build constraints exclude it")
	}
	for _, module := range loaded.Outdated {
		read := "the module was checked, but the copy is built"
		if loaded.ReadCopies {
			read = "only the copy was checked"
		}
		const format = "%s: the vendored copy of %s is out of date: %s; vendor it again"
		warnings = append(warnings, fmt.Sprintf(format, cfg.show(filepath.Join(ModuleRoot(j.dir), "go.mod")), module, read))
	}
	for _, file := range program.Store.Schema().Skipped() {
		const problem = "not read, so the unique keys of all tables are unknown"
		warnings = append(warnings, fmt.Sprintf("%s: %s: %s", cfg.show(file.Path), problem, file.Reason))
	}
	for _, c := range program.Store.Schema().Conflicts() {
		const format = "the unique keys of %s are unknown, because they differ in %s and %s; a run in a service uses its own"
		warnings = append(warnings, fmt.Sprintf(format, c.Table, cfg.show(c.Services[0]), cfg.show(c.Services[1])))
	}
	for _, pos := range program.Store.Schema().CutOff() {
		const problem = "a quote or comment is not closed, " +
			"so the unique keys of the tables that this file names are unknown"
		warnings = append(warnings, fmt.Sprintf("%s:%d: %s", cfg.show(pos.Filename), pos.Line, problem))
	}
	return warnings
}

// idleModule describes an analyzed module to package idle.
func (cfg Config) idleModule(s *settings.Settings, loaded *load.Result, program *engine.Result) idle.Module {
	return idle.Module{
		Settings:    s,
		Loaded:      loaded,
		Program:     program,
		IsFullyRead: isFullyRead(loaded, program),
		Show:        cfg.show,
	}
}

// placeholderComments describes the comments that were pasted from a report without filling in the
// reason, and so still have the word [finding.Placeholder]. Such comments keep their effect.
func placeholderComments(cfg Config, j job, s *settings.Settings, loaded *load.Result) (warnings []string) {
	for _, p := range loaded.Packages {
		for _, file := range p.Files {
			name := loaded.Fset.Position(file.Package).Filename
			isLinted := p.Target && j.reportsOn(name) && !s.Excludes(name, p.ModuleDir)
			if !isLinted {
				continue
			}
			for _, line := range placeholderLines(loaded.Fset, file) {
				warnings = append(warnings, fmt.Sprintf("%s:%d: %s", cfg.show(name), line, finding.PlaceholderWarning))
			}
		}
	}
	return warnings
}

// placeholderLines returns the lines of the comments in file whose reason is the placeholder.
func placeholderLines(fset *token.FileSet, file *ast.File) (lines []int) {
	for _, group := range file.Comments {
		for _, c := range group.List {
			if finding.HasPlaceholder(c.Text) {
				lines = append(lines, fset.Position(c.Pos()).Line)
			}
		}
	}
	return lines
}

// warnOfMisplacedSettings warns of the settings files in the directories of packages.
func (res *Result) warnOfMisplacedSettings(cfg Config) {
	if cfg.SettingsFile != "" {
		return
	}
	for _, p := range res.Analyzed {
		for _, file := range settings.Misplaced(p.Dir) {
			if len(repo.Modules(filepath.Dir(file))) == 0 { // otherwise it may configure the modules below
				res.warn(cfg.show(file) + ": not read: settings belong beside go.mod")
			}
		}
	}
}

// warnOfIdleEntries warns of the entries of a settings file that are idle in all modules that share the file.
func (res *Result) warnOfIdleEntries(cfg Config) {
	for _, c := range res.covered {
		if len(c.Idle) == 0 {
			continue
		}
		if c.SettingsFile != "" && hasUnreadModule(cfg, c.SettingsFile, res.covered) {
			continue // the entries may have an effect in that module
		}
		for _, entry := range c.Idle {
			overrules := func(other coverage) bool {
				return other.SettingsFile == c.SettingsFile && other.overrulesIdle(entry)
			}
			if !slices.ContainsFunc(res.covered, overrules) {
				res.warn(entry.Source + ": " + entry.Why)
			}
		}
	}
}

// overrulesIdle reports whether the job of c knows better than another job, which has found entry idle.
func (c coverage) overrulesIdle(entry idle.Entry) bool {
	i := slices.IndexFunc(c.Idle, func(e idle.Entry) bool { return e.Source == entry.Source && e.Name == entry.Name })
	if i < 0 { // the entry has an effect here
		return true
	}
	// The job that has the function or topic which the entry names gives the more useful warning.
	return entry.IsAbsent && !c.Idle[i].IsAbsent
}
