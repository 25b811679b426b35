// Package hint holds the commands that the output suggests, and the sentences around them.
//
// A [Command] says only what to do. The analysis creates it without knowing how the run was started,
// so it can be cached. [Flags.Line] adds the flags without which it would read other code or settings:
//
//	deliverylint -C orders -tags kafka review ./consumer
//
// A command that takes none of these flags, such as explain, may stand in plain text.
package hint

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
)

// A Subcommand is the first word of a command line.
type Subcommand string

// The subcommands that read code.
const (
	Lint     Subcommand = "" // the default, which is not spelled out
	Baseline Subcommand = "baseline"
	Declare  Subcommand = "declare"
	Map      Subcommand = "map"
	Review   Subcommand = "review"
	Scaffold Subcommand = "scaffold"
)

// A Command is a suggested run of deliverylint. Its words are not quoted.
type Command struct {
	Sub Subcommand
	// Args are its own flags and their values.
	Args []string
	// Targets are files and package patterns.
	Targets []string
	// Findings name the only findings that it is about, by ID or FILE:LINE.
	Findings []string
	// Dir, if set, is the absolute directory in which a scaffold must work.
	Dir string
}

// With returns the command that consists of s and args.
func (s Subcommand) With(args ...string) Command { return Command{Sub: s, Args: args} }

// On returns c for the given files or package patterns.
func (c Command) On(targets ...string) Command {
	c.Targets = targets
	return c
}

// For returns c for the named findings.
func (c Command) For(findings ...string) Command {
	c.Findings = findings
	return c
}

// In returns c, a scaffold command, for the module at root.
func (c Command) In(root string) Command {
	c.Dir = root
	return c
}

// Flags are those flags of a run that affect its findings. That leaves out -baseline, which only hides
// findings, and -test, which loads tests but does not analyze them.
type Flags struct {
	// Shell names directories for the shell into which a command is pasted. If it is zero, no -C is printed.
	Shell relpath.Paths
	// Dir is the absolute directory of the run.
	Dir                   string
	Tags, Config          string
	Enable, Also, Disable []string
	Doubtful              string
	All                   bool
	// Patterns accompany the names of findings. They are needed only for code that ./... does not match.
	Patterns []string
}

// Line returns c as a line for a shell, with those of the flags that apply to it.
func (f Flags) Line(c Command) string {
	if c.Sub == Scaffold { // it takes no choice of rules
		dir := cmp.Or(c.Dir, f.Dir)
		f = Flags{Shell: f.Shell, Dir: dir, Tags: f.Tags, Config: f.ConfigFrom(dir)}
	}
	if len(c.Findings) > 0 {
		c.Targets = slices.Concat(f.Patterns, c.Targets, c.Findings)
		f.Disable = nil // the names select enough, and scripts search a report for the names of rules
	}
	words := []string{"deliverylint"}
	add := func(flag string, values ...string) {
		if value := strings.Join(values, ","); value != "" {
			words = append(words, flag, value)
		}
	}
	add("-C", f.dirFromShell())
	add("-tags", f.Tags)
	add("-config", f.Config)
	add("-enable", f.Enable...)
	add("-also", f.Also...)
	add("-disable", f.Disable...)
	add("-doubtful", f.Doubtful)
	if f.All {
		words = append(words, "-all")
	}
	if c.Sub != Lint {
		words = append(words, string(c.Sub))
	}
	words = append(words, c.Args...)
	for _, target := range c.Targets {
		if strings.HasPrefix(target, "-") { // it would be read as a flag
			target = "./" + target
		}
		words = append(words, target)
	}
	return strings.Join(slicex.Map(words, quote), " ")
}

// dirFromShell returns the value of -C, or "" if none is needed.
func (f Flags) dirFromShell() string {
	if f.Shell.Dir == "" || f.Shell.Dir == f.Dir {
		return ""
	}
	return f.Shell.Show(f.Dir)
}

// ConfigFrom returns the value of -config that names the same file for a command that works in dir.
func (f Flags) ConfigFrom(dir string) string {
	if f.Config == "" || filepath.IsAbs(f.Config) {
		return f.Config
	}
	file := filepath.Join(f.Dir, f.Config)
	return relpath.Paths{Dir: dir, Root: filepath.Dir(file)}.Show(file)
}

// Go returns the start of a go command that works in the directory of the run.
func (f Flags) Go() string {
	if dir := f.dirFromShell(); dir != "" {
		return "go -C " + quote(dir)
	}
	return "go"
}

// GoBuild returns the line that compiles the code which the run reads.
func (f Flags) GoBuild() string {
	if f.Tags == "" {
		return "go build ./..."
	}
	return "go build -tags " + quote(f.Tags) + " ./..."
}

// quote returns word in a form that a shell takes literally.
func quote(word string) string {
	isSpecial := func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("./_-+:", r)
	}
	switch {
	case !strings.ContainsFunc(word, isSpecial):
		return word
	case !strings.ContainsAny(word, "\"$`!\\"): // these quotes also work on Windows
		return `"` + word + `"`
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}
