package driver

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/deliverylint/deliverylint/internal/cli/report"
)

// usage prints the overview, which must fit on one screen.
func usage(w io.Writer) {
	fmt.Fprint(w, `deliverylint finds Go code where a crash, retry or delay can lose a message,
apply it twice, or let it overwrite newer state.

Usage:
  deliverylint ./...                   report the findings in this module
  deliverylint -compare merge-base     report only what this git branch adds
  deliverylint -plan FILE:LINE         show how to fix one finding
  deliverylint -fix ./...              apply the safe fixes (all: -unsafe-fixes)

Each finding shows a bug, how to fix it, and a line that suppresses it.
To suppress one finding, put this comment above its line:
  //deliverylint:ignore RULE why it does no harm

More help:
  deliverylint explain RULE            the bug, and the corrected code
  deliverylint help test               how to reproduce a bug in a test
  deliverylint help agents             the instructions for a coding agent
  deliverylint help lint               all flags
  deliverylint help commands           all commands
  deliverylint help COMMAND            the flags of one command

Exit codes: 0 no findings, 1 findings, 2 invalid input or incomplete analysis.
`)
}

func commandsUsage(w io.Writer) {
	fmt.Fprint(w, "Usage: deliverylint COMMAND [flags] [arguments]\n")
	var heading commandGroup
	for _, c := range commands() {
		if c.group != heading {
			heading = c.group
			fmt.Fprintf(w, "\n%s:\n", heading)
		}
		fmt.Fprintf(w, "  %-10s %s\n", c.name, c.help)
	}
	fmt.Fprint(w, "\ndeliverylint help COMMAND describes a command and its flags.\n"+
		"deliverylint help test is about tests, and deliverylint help agents about coding agents.\n")
}

func lintUsage(w io.Writer) {
	fmt.Fprintf(w, `Usage: deliverylint [lint] [flags] [packages or findings]
       go vet -vettool=$(which deliverylint) [packages]

Lint reports the findings in the packages, which default to the pattern "./...".
To report, plan or fix only some findings, name each by FILE:LINE or fingerprint.

New findings only:
  -compare rev      also analyze a git revision, and report what changed since;
                    the word merge-base means the commit where the branch began
  -require-repaired list
                    with -compare: exit with 1 unless these findings of the
                    revision are repaired; give fingerprints or FILE:LINE;
                    the report lists what is left for you to check
  -baseline file    suppress the findings listed in file

Fixes:
  -fix              apply the safe fixes and report the remaining findings
  -unsafe-fixes     with -fix: also apply fixes that rest on assumptions; they
                    may add an outbox, an inbox and migrations, but some need
                    the scaffold command first, which the report then shows;
                    without -fix: attach them to a sarif or rdjson report
  -diff             with -fix: print a patch instead of changing files
  -plan             print how to fix each finding

Packages:
  -C dir            change to dir first; printed paths are relative to it
  -tags list        comma-separated build tags

Rules (deliverylint explain lists them):
  -also list        also run these rules or rule/category pairs
  -disable list     skip these rules or rule/category pairs
  -config file      settings file (default: the nearest .deliverylint.yml)

Coverage (a site is a place that a rule checks):
  -unknown          list the places that the summary counts as not checked, and
                    what to do; with -full, -strict, -enable or -also, list
                    each unknown site
  -strict           exit with 1 if a site is unknown, a fix is not verified,
                    or a changed file is not compared

Running:
  -timeout d        stop after a time such as 5m, report, and exit with 2
  -exit-zero        exit with 0 in place of 1; errors still give 2

Output:
  -o format=file    write a report to file, or - for standard output; repeatable
  -f format         short for -o format=- (default text); the formats are
      %s
  -full             print every finding in full, not one for each group
  -c n              lines of source context; -1 prints one line per finding
  -q                print no summary, warnings or log of progress
  -version          print the version
  -h                print help

Rarely needed:
  -new-from rev     report only findings on lines changed since a revision
  -changed          treat the arguments as changed files, and report on their
                    packages, and on the imports and importers of those, also
                    in the other modules of the repository
  -test             also read test files, without linting them
  -all              also analyze functions that reach no supported library
  -enable list      run only these rules or rule/category pairs; rule/* includes
                    the categories that are off by default; the word all stands
                    for every rule
  -tier tier        lowest severity to report: error or warning (the default)
  -doubtful mode    show or withhold low-confidence findings, which rest on a
                    name or a possible callee; auto, the default, hides them
                    in a module of over 40,000 lines
  -sites            list every site with its verdict: safe, unsafe or unknown
  -stats            print counts, timings and the limits reached
  -cache on|off     reuse the results of earlier runs (default on)

Exit codes: 0 no findings, 1 findings, 2 invalid input or incomplete analysis.
Set FORCE_COLOR=1 for color without a terminal, or NO_COLOR=1 for none.
Set DELIVERYLINT_STACK=1 to print the stack of an internal error.
`, strings.Join(report.Formats(), ", "))
}

// printing returns a usage function that prints text.
func printing(text string) func(io.Writer) {
	return func(w io.Writer) { fmt.Fprint(w, text) }
}

func isHelpFlag(arg string) bool { return arg == "-h" || arg == "-help" || arg == "--help" }

func runHelp(ctx context.Context, env Env, args []string) (int, error) {
	switch {
	case len(args) == 0:
		usage(env.Stdout)
		return exitClean, nil
	case args[0] == "commands", isHelpFlag(args[0]):
		commandsUsage(env.Stdout)
		return exitClean, nil
	case args[0] == "agents":
		fmt.Fprint(env.Stdout, agentsHelp)
		return exitClean, nil
	case args[0] == "test":
		return exitClean, printTestHelp(env.Stdout, args[1:])
	}
	if c, ok := findCommand(args[0]); ok {
		return c.run(ctx, env, []string{"-h"})
	}
	return runExplain(ctx, env, args)
}
