package driver

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/cli/report"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/run/runner"
)

// This file builds the command lines that the output suggests. They repeat the flags and patterns of
// this run, so that they see the same findings when pasted into the same shell:
//
//	deliverylint -C orders -tags kafka review ./consumer

// command returns a command line for the packages of this run, with a subcommand or flag such as "review".
func (o *options) command(action string) string {
	words := append([]string{o.commandPrefix(), action}, o.packageArguments()...)
	return report.Printable(strings.Join(words, " "))
}

// commandPrefix returns the program's name, followed by those flags of this run that affect its findings.
// That leaves out -baseline, which only hides findings, and -test, which loads tests but does not analyze them.
func (o *options) commandPrefix() string {
	words := []string{"deliverylint"}
	add := func(flag, value string) {
		if value != "" {
			words = append(words, flag, relpath.Argument(value))
		}
	}
	if o.Dir != o.startDir {
		add("-C", relpath.Paths{Dir: o.startDir}.Show(o.Dir))
	}
	add("-tags", o.Tags)
	add("-config", o.SettingsFile)
	add("-enable", strings.Join(o.Enable, ","))
	add("-also", strings.Join(o.Also, ","))
	add("-disable", strings.Join(o.Disable, ","))
	if o.All {
		words = append(words, "-all")
	}
	return strings.Join(words, " ")
}

// scaffoldCommand returns the start of a command that generates a package in the module of a file.
func (o *options) scaffoldCommand(file string) string {
	return commandIn(o.startDir, runner.ModuleRoot(filepath.Dir(file)), o.Tags) + " scaffold"
}

// commandIn returns the program's name with the flags that make it work in dir, for a shell in startDir.
func commandIn(startDir, dir, tags string) string {
	o := options{startDir: startDir}
	o.Dir, o.Tags = dir, tags
	return o.commandPrefix()
}

// entryCommandPrefix is like commandPrefix but leaves out -disable. It returns "" if the run lacks that flag.
// See [report.Options.EntryCommand] for the reason.
func (o *options) entryCommandPrefix() string {
	if len(o.Disable) == 0 {
		return ""
	}
	enabled := *o
	enabled.Disable = nil
	return enabled.commandPrefix()
}

// portableCommandPrefix returns the value of [report.Options.PortableCommand].
func (o *options) portableCommandPrefix() string {
	var reading options
	reading.Tags, reading.SettingsFile, reading.All = o.Tags, o.SettingsFile, o.All
	return reading.commandPrefix()
}

// rerunPatterns returns the patterns that a command needs to see the findings of out again.
// It returns nil if the default pattern ./... is enough.
func (o *options) rerunPatterns(out *deliverylint.Report) []string {
	if !slices.ContainsFunc(out.Findings, o.needsPattern) {
		return nil
	}
	return o.packageArguments()
}

// adHocPackage is the import path that the go command gives to a package made of file arguments.
const adHocPackage = "command-line-arguments"

// needsPattern reports whether a command about f needs a pattern, because ./... does not match its file.
func (o *options) needsPattern(f deliverylint.Finding) bool {
	switch {
	case f.Rule == finding.DirectiveRule: // it is about a comment or the baseline, and not about code
		return false
	case f.Package == adHocPackage:
		return true
	case !relpath.Within(runner.ModuleRoot(o.Dir), f.Pos.Filename): // as in ../billing, of the same workspace
		return true
	}
	// Look for a directory such as testdata or _examples below the module's root.
	module := relpath.Paths{Dir: runner.ModuleRoot(filepath.Dir(f.Pos.Filename))}
	return slices.ContainsFunc(strings.Split(module.Show(f.Pos.Filename), "/"), runner.IsSkippedName)
}

// packageArguments returns the arguments that name packages and files, quoted for a shell.
// It leaves out the default pattern, the files of -changed, and the names of findings.
func (o *options) packageArguments() (words []string) {
	if o.Changed || slices.Equal(o.Patterns, []string{"./..."}) {
		return nil
	}
	for _, pattern := range o.Patterns {
		if !o.NamesFinding(pattern) {
			words = append(words, relpath.Argument(filepath.ToSlash(pattern)))
		}
	}
	return words
}
