// Snapshot shows the differences between two builds of deliverylint on the test
// data and on a folder of checkouts. Run it from the root of the repository:
//
//	make snapshot OLD=main REPOS=~/checkouts ARGS='-parts findings,fixes'
//
// It prints each line that only the old build (-) or only the new build (+)
// produces, then the totals of each part and the CPU time of each command.
// Results are saved and reused until the binary or the checkout changes. The go
// command may update go.mod and go.sum in the checkouts.
//
// With -survey it needs no second build and no labels. It prints a row for the root module
// of each checkout, with the exit code, the CPU time of each phase, the memory and the
// limits reached, and then the unknown sites by cause. It also says whether the module is blind:
// no write of a handler was found, or a third of them could not be read. The totals count the
// blind modules by the gaps that their reports name. If -old is given, that build gets rows too.
// The new build then runs each of its commands, such as -compare and -fix, on a copy of the module.
//
//	make survey REPOS=~/checkouts
//
// The exit code is 0 if the builds agree, 1 if they differ, and 2 if a module
// could not be compared. A survey exits with 2 if a module
//
//   - crashes, times out, or gives an internal error or a finding without a position;
//   - has over 50,000 lines, and takes more than 1.5 times the CPU time for each line that -reference takes,
//     or more than 2.5 plain runs for -compare with a one-line edit; or
//   - has a write that missinginbox leaves to checkthenact, and that this rule does not examine.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"

	"github.com/deliverylint/deliverylint/test/internal/build"
)

func main() {
	differ, err := run(os.Args[1:], os.Stdout)
	if err != nil {
		fmt.Fprintln(os.Stderr, "snapshot:", err)
		os.Exit(2)
	}
	if differ {
		os.Exit(1)
	}
}

func run(args []string, w io.Writer) (differ bool, err error) {
	flags := flag.NewFlagSet("snapshot", flag.ExitOnError)
	var (
		oldSpec  = flags.String("old", "HEAD", "the old `build`: "+build.Forms)
		newSpec  = flags.String("new", ".", "the new `build`, in the same forms")
		names    = flags.String("parts", "findings,fingerprints,messages,fixes,verdicts,handlers,effects", "comma-separated `list` of parts to compare; add vet to run go vet too")
		repos    = flags.String("repos", "", "compare every module of the checkouts in `folder`")
		isSurvey = flags.Bool("survey", false, "print the cost, limits and unknown sites of each checkout instead of differences")
		standard = flags.String("reference", "element-hq+dendrite", "with -survey, the `checkout` with whose cost those of the others are compared")
		isSweep  = flags.Bool("sweep", true, "with -survey, also run each command on a copy of each checkout, and report the crashes")
		testdata = flags.Bool("testdata", true, "compare the test data and the example")
		save     = flags.String("save", "", "save the results of the new build in `folder` (default below bin/builds)")
	)
	if err := flags.Parse(args); err != nil {
		return false, err
	}
	if flags.NArg() > 0 {
		return false, fmt.Errorf("unexpected argument %q", flags.Arg(0))
	}
	parts, err := selectParts(*names)
	if err != nil {
		return false, err
	}
	var modules []build.Module
	if *repos != "" {
		if modules, err = build.FindModules(*repos); err != nil {
			return false, err
		}
	}
	if *isSurvey {
		specs := []string{*newSpec}
		flags.Visit(func(f *flag.Flag) {
			if f.Name == "old" {
				specs = []string{*oldSpec, *newSpec}
			}
		})
		modules = outermost(modules)
		err := survey(w, specs, *save, *standard, modules)
		if *isSweep {
			err = errors.Join(err, sweep(w, *newSpec, modules))
		}
		return false, err
	}
	if *testdata {
		modules = append(modules, build.Module{Checkout: "analysistest/testdata"}, build.Module{Checkout: "examples/shop"})
	}
	before, err := build.Open(*oldSpec, "")
	if err != nil {
		return false, err
	}
	after, err := build.Open(*newSpec, *save)
	if err != nil {
		return false, err
	}

	c := newComparison(before, after, parts)
	var errs []error
	for _, m := range modules {
		if err := c.compare(w, m); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", m.Name(), err))
		}
	}
	if c.compared == 0 {
		errs = append(errs, errors.New("no module was compared"))
	}
	return c.summarize(w), errors.Join(errs...)
}
