package build

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// A SweptRun is one command of a sweep.
type SweptRun struct {
	Command string
	Exit    int
	Stderr  string
	// Faults lists the internal errors, and the findings that have no position.
	Faults []string
}

// sweepReport is the file, relative to the swept module, to which commands write their JSON report.
const sweepReport = ".sweep.json"

// sweptCommands are the commands that analyze a module. Flags that only add to the report share
// one run, and all runs share a cache. The comparison comes last, so that it finds the changed code there.
var sweptCommands = append([]string{
	"-plan -unknown -f text -o json=" + sweepReport,
	"-fix -unsafe-fixes -diff",
	"handlers",
}, briefCommands...)

// briefCommands are those of [Build.SweepBriefly].
var briefCommands = []string{
	"review -f json",
	"map -f json",
	"-compare HEAD -f text -o json=" + sweepReport,
}

// internalError matches the line that reports a panic, recovered or not.
var internalError = regexp.MustCompile(`.*(internal error (in|while) |runtime error: ).*|(?m)^(panic: |fatal error: |goroutine \d+ \[).*`)

// InternalError returns the first line of text that reports a panic, or "".
func InternalError(text string) string { return internalError.FindString(text) }

// Sweep runs each command on a copy of m that has one uncommitted change, and looks for faults
// of deliverylint itself. Findings, and packages that do not load, are no such faults.
// Each command gets the flags too.
func (b *Build) Sweep(m Module, flags ...string) ([]SweptRun, error) {
	return b.sweep(m, sweptCommands, flags)
}

// SweepBriefly is like [Build.Sweep] for a module whose fixes and handlers have tests of their own.
// It takes about a third of the time, since -plan and -fix analyze the edited code again.
func (b *Build) SweepBriefly(m Module) ([]SweptRun, error) {
	return b.sweep(m, briefCommands, nil)
}

func (b *Build) sweep(m Module, commands, flags []string) ([]SweptRun, error) {
	dir, err := os.MkdirTemp("", "deliverylint-sweep-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	copied, err := editedCopy(m, dir)
	if err != nil {
		return nil, err
	}
	var runs []SweptRun
	for _, command := range commands {
		run, err := b.sweepOne(copied, command, flags, filepath.Join(dir, "cache"))
		if err != nil {
			return runs, err
		}
		runs = append(runs, run)
	}
	return runs, nil
}

func (b *Build) sweepOne(m Module, command string, flags []string, cache string) (SweptRun, error) {
	var stderr strings.Builder
	cmd := m.Command(slices.Concat([]string{b.binary}, strings.Fields(command), flags, []string{"./..."})...)
	cmd.Env = append(cmd.Env, "DELIVERYLINT_CACHE="+cache)
	cmd.Stderr = &stderr // standard output quotes the module's source, which may speak of errors too
	if err := cmd.Run(); cmd.ProcessState == nil {
		return SweptRun{}, err
	}
	run := SweptRun{Command: command, Exit: cmd.ProcessState.ExitCode(), Stderr: stderr.String()}
	if line := InternalError(run.Stderr); line != "" {
		run.Faults = append(run.Faults, line)
	}
	if run.Exit < 0 || run.Exit > 2 {
		run.Faults = append(run.Faults, cmd.ProcessState.String())
	}
	file := filepath.Join(cmd.Dir, sweepReport)
	text, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return run, nil
	} else if err != nil {
		return run, err
	}
	run.Faults = append(run.Faults, reportFaults(string(text))...)
	return run, os.Remove(file)
}

// reportFaults returns the faults that a JSON report shows.
func reportFaults(text string) (faults []string) {
	report, err := ParseReport(text)
	if err != nil {
		return []string{err.Error()}
	}
	for _, e := range report.Errors {
		if line := InternalError(e.Message); line != "" {
			faults = append(faults, line)
		}
	}
	for _, f := range report.Findings {
		if f.File == "" || f.Line == 0 {
			faults = append(faults, fmt.Sprintf("a finding of %s in %s has no position: %s", f.Rule, f.Function, f.Message))
		}
	}
	return faults
}

// editedCopy makes a copy of m below dir that has one uncommitted line.
func editedCopy(m Module, dir string) (Module, error) {
	copied := Module{Checkout: filepath.Join(dir, "checkout"), Path: m.Path}
	if err := commitCopy(m, copied); err != nil {
		return Module{}, err
	}
	return copied, addInit(copied)
}

// commitCopy copies a checkout into a new repository with one commit.
func commitCopy(from, to Module) error {
	if err := os.CopyFS(to.Checkout, os.DirFS(from.Checkout)); err != nil {
		return err
	}
	if err := os.RemoveAll(filepath.Join(to.Checkout, ".git")); err != nil {
		return err
	}
	// This may update go.mod, which is not meant to be a change. The commands report a failure.
	_ = to.Command("go", "list", "-e", "-deps", "./...").Run()
	for _, args := range [][]string{{"init", "-q"}, {"add", "-A"}, {"commit", "-q", "--no-verify", "--no-gpg-sign", "-m", "base"}} {
		config := []string{"-C", to.Checkout, "-c", "user.name=sweep", "-c", "user.email=sweep@example.com"}
		if _, err := stdout("git", append(config, args...)...); err != nil {
			return err
		}
	}
	return nil
}

// addInit appends a function to a file that m compiles, since -compare
// analyzes no module that is unchanged.
func addInit(m Module) error {
	out, _ := m.Command("go", "list", "-e", "-f", "{{range .GoFiles}}{{$.Dir}}/{{println .}}{{end}}", "./...").Output()
	name, _, found := strings.Cut(string(out), "\n")
	if !found {
		return errors.New("go list finds no file to change")
	}
	text, err := os.ReadFile(name)
	if err != nil {
		return err
	}
	return os.WriteFile(name, append(text, "\nfunc init() { println() }\n"...), 0o666)
}
