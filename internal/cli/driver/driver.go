// Package driver is the command line of deliverylint: it parses the arguments,
// starts the analysis and prints the results.
package driver

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/spell"
	"github.com/deliverylint/deliverylint/internal/cli/report"
	"github.com/deliverylint/deliverylint/internal/run/runner"
)

// The exit codes. A run that could not analyse everything still reports what it
// found, in every format.
const (
	exitClean    = 0
	exitFindings = 1
	exitFailed   = 2
)

// Env is what a run takes from its process. Tests bring their own.
type Env struct {
	// Dir is the directory that -C and the patterns are relative to.
	Dir            string
	Stdout, Stderr io.Writer
	// Stdin may be nil. Terminal is the same file if it is a terminal, and otherwise nil.
	Stdin    io.Reader
	Terminal *os.File
	// Environ is the environment, for the go command and for NO_COLOR, FORCE_COLOR and TERM.
	Environ []string
	// StdoutTerminal and StderrTerminal say whether a person reads along.
	StdoutTerminal, StderrTerminal bool
	// Columns is the width of the terminal on standard output, or 0.
	Columns int
	// Program is how the command was called; -vettool needs no more.
	Program string
	// Now tells the time, for -stats and the progress line.
	Now func() time.Time
	// UserCacheDir is the parent of the default cache directory, or "" for none.
	UserCacheDir string

	cancel context.CancelCauseFunc // stops the command
}

// Process is the environment of this process.
func Process() (Env, error) {
	dir, err := os.Getwd()
	if err != nil {
		return Env{}, fmt.Errorf("finding the working directory: %w", err)
	}
	userCache, _ := os.UserCacheDir() // without one, nothing is cached
	var terminal *os.File
	if isTerminal(os.Stdin) {
		terminal = os.Stdin
	}
	return Env{
		Dir: dir, Stdin: os.Stdin, Terminal: terminal, Stdout: os.Stdout, Stderr: os.Stderr, Environ: os.Environ(),
		StdoutTerminal: acceptsEscapes(os.Stdout), StderrTerminal: acceptsEscapes(os.Stderr), Columns: columnsOf(os.Stdout),
		Program: os.Args[0], Now: time.Now, UserCacheDir: userCache,
	}, nil
}

// Main runs the command line without the program's name and returns the exit
// code.
func Main(ctx context.Context, env Env, args []string) int {
	ctx, env.cancel = context.WithCancelCause(ctx)
	defer env.cancel(nil)
	code, err := dispatch(ctx, env, args)
	if err != nil && ctx.Err() != nil {
		err = fmt.Errorf("%w%s", context.Cause(ctx), runner.StoppedAt(err))
	}
	switch {
	case errors.Is(err, flag.ErrHelp):
		return exitClean
	case err != nil:
		fmt.Fprintf(env.Stderr, "deliverylint: %s\n", report.Printable(runner.OneLine(err)))
		return exitFailed
	}
	return code
}

// command is a subcommand: its name, its one-line help and what it does.
type command struct {
	group      commandGroup
	name, help string
	run        func(context.Context, Env, []string) (int, error)
}

// A commandGroup is a heading in the list of commands.
type commandGroup string

const (
	everyday      commandGroup = "Everyday"
	investigating commandGroup = "Investigate"
	rare          commandGroup = "Rarely needed"
)

// commands returns the commands in the order of the help, which keeps each group together.
func commands() []command {
	return []command{
		{everyday, "lint", "report findings; the default command", runLint},
		{everyday, "explain", "show a rule's bug and the corrected code, or list the rules", runExplain},
		{everyday, "scaffold", "generate an outbox or inbox package", runScaffold},
		{everyday, "baseline", "record the current findings, for -baseline to suppress", runBaseline},
		{everyday, "config", "create, validate or print the settings", runConfig},
		{investigating, "review", "record whether each possible failure is a bug", runReview},
		{investigating, "map", "show each flow of messages and what can go wrong on it", runMap},
		{investigating, "handlers", "list the message handlers that were found", runHandlers},
		{investigating, "effects", "show why a line is or is not reported", runEffects},
		{rare, "declare", "generate the comments that Bazel's nogo needs", runDeclare},
		{rare, "cache", "describe or empty the cache", runCache},
		{rare, "help", "print the help of a command or rule", runHelp},
		{rare, "version", "print the version", runVersion},
	}
}

func findCommand(name string) (command, bool) {
	for _, c := range commands() {
		if c.name == name {
			return c, true
		}
	}
	return command{}, false
}

// nearestCommand returns the command that name may be a misspelling of, or "".
func nearestCommand(name string) string {
	return spell.Nearest(name, slicex.Map(commands(), func(c command) string { return c.name }))
}

// dispatch runs the command named by the first argument that is not a flag.
func dispatch(ctx context.Context, env Env, args []string) (_ int, err error) {
	defer crash.Recover(&err)
	if isVet(args) {
		return vet(ctx, env, args)
	}
	if len(args) == 1 && isHelpFlag(args[0]) {
		return runHelp(ctx, env, nil)
	}
	var o options
	set := flag.NewFlagSet("deliverylint", flag.ContinueOnError)
	set.SetOutput(io.Discard)
	o.register(set)
	if set.Parse(args) != nil || o.Changed {
		return runLint(ctx, env, args)
	}
	flags := args[:len(args)-set.NArg()]
	c, ok := findCommand(set.Arg(0))
	if err := foreignCommand(set.Arg(0), resolve(env.Dir, o.Dir)); err != nil {
		return exitFailed, err
	}
	if meant := nearestCommand(set.Arg(0)); !ok && meant != "" {
		code, err := runLint(ctx, env, args)
		if err != nil && strings.HasPrefix(err.Error(), "no command or package "+set.Arg(0)) {
			err = fmt.Errorf("no command or package %s (did you mean deliverylint %s?)", set.Arg(0), meant)
		}
		return code, err
	}
	if !ok {
		return runLint(ctx, env, args)
	}
	// A module may be named like a command; its path is a package pattern here.
	isBareCommand := set.NArg() == 1 && slices.Contains([]string{"cache", "map", "review"}, c.name)
	mayBePattern := len(flags) > 0 || c.name == "lint" || isBareCommand
	if mayBePattern && c.name == runner.ModulePath(resolve(env.Dir, o.Dir)) {
		return runLint(ctx, env, args)
	}
	if c.name == "help" || c.name == "explain" {
		flags = nil
	}
	return c.run(ctx, env, slices.Concat(flags, set.Args()[1:]))
}
