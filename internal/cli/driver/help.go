package driver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"runtime/debug"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/internal/cli/docgen"
	"github.com/deliverylint/deliverylint/internal/cli/report"
	"github.com/deliverylint/deliverylint/internal/know/finding"
	"github.com/deliverylint/deliverylint/internal/run/settings"
)

// directivePage explains the findings about ignore comments.
const directivePage = `deliverylint/directive

Reports ignore comments that name no valid rule, give no reason or suppress no
finding, and annotations with an unknown property. These are valid:

    //deliverylint:ignore publishoutsidetx the event is a hint, readers poll
    //nolint:deliverylint // this package only demonstrates

A comment applies to the code that starts on its line, or on the next line if it
stands alone. On a declaration it covers the declaration, and on the package
clause the file. A comment without a reason is reported but still applies.
`

// baselinePage explains the findings about a baseline.
const baselinePage = `deliverylint/baseline

Reports baseline entries whose finding no longer exists. Such an entry could hide
a later finding with the same fingerprint. To remove them, run:

    deliverylint baseline -prune ./...

Entries are checked only for the packages and rules of a run without errors.
Renaming a function makes its entries stale and its findings new.
`

// usage prints the help text.
func usage(w io.Writer) {
	fmt.Fprint(w, `deliverylint finds Go code where a crash, retry or delay can lose a message,
apply it twice, or let it overwrite newer state.

Usage:
  deliverylint [flags] [packages]      lint packages (default ./...)
  go vet -vettool=$(which deliverylint) ./...

Commands:
`)
	tab := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	for _, c := range commands() {
		fmt.Fprintf(tab, "  %s\t%s\n", strings.TrimSpace("deliverylint "+c.name+" "+c.args), c.help)
	}
	tab.Flush()
	fmt.Fprintf(w, `
Packages:
  -C dir            change to dir first; printed paths are relative to it
  -changed          treat the arguments as changed files, and report on their
                    packages and all packages that import them
  -tags list        comma-separated build tags
  -test             also read test files, without linting them
  -all              also analyze functions that reach no supported library

Rules:
  -enable list      run only these rules or rule/category pairs (rule/* for all)
  -disable list     skip these rules or rule/category pairs
  -tier tier        lowest tier to report: error or warning (default warning)
  -config file      settings file (default: the nearest .deliverylint.yml)

New findings only:
  -compare rev      analyze a git revision too; report what the change breaks, and
                    what became of old findings; merge-base is the target branch
  -new-from rev     report only findings that touch lines changed since a revision
  -baseline file    hide the findings listed in file

Verdicts:
  -unknown          list undecided sites by cause, and how to resolve them
  -sites            list every site with its verdict and reasons
  -strict           exit with code 1 if a site is unknown or a repair is not proven

Fixes:
  -fix              apply the safe fixes and report the remaining findings
  -unsafe-fixes     with -fix: also apply unsafe fixes and print their assumptions
  -diff             with -fix: print a patch instead of changing files
  -plan             print each fix's assumptions, or why there is none and a plan

Running:
  -cache on|off     reuse the results of earlier runs (default on)
  -timeout d        after a time such as 5m, print what was decided and exit with 2

Output:
  -f format         report format (default text):
                    %s
  -o format=file    write a report to file, or - for standard output; repeatable
  -full             print every finding in full, not one entry for each cause
  -c n              lines of source context; -1 prints one line per finding
  -q                print no summary or warnings on standard error
  -stats            print counts, timings and the limits reached
  -version          print the version
  -h                print help

Rules and default tiers (see deliverylint explain RULE):
`, strings.Join(report.Formats(), ", "))
	printRules(w)
	fmt.Fprint(w, `
Exit codes: 0 no findings, 1 findings, 2 invalid input or incomplete analysis.
`)
}

// printRules lists the rules with the default tier of each category.
func printRules(w io.Writer) {
	for _, r := range analyzers.All() {
		fmt.Fprintf(w, "  %s\n", r.Name)
		for _, category := range slices.Sorted(maps.Keys(r.Tier)) {
			tier := string(r.Tier[category])
			if slices.Contains(r.Optional, category) {
				tier = "off"
			}
			fmt.Fprintf(w, "    %-22s%s\n", category, tier)
		}
		if finding.IsRemovedName(r.Name + "/" + finding.RemovedCategory) {
			fmt.Fprintf(w, "    %-22s%s, with -compare\n", finding.RemovedCategory, finding.Warning)
		}
	}
}

func isHelpFlag(arg string) bool { return arg == "-h" || arg == "-help" || arg == "--help" }

func runHelp(ctx context.Context, env Env, args []string) (int, error) {
	if len(args) == 0 || isHelpFlag(args[0]) || args[0] == "version" {
		usage(env.Stdout)
		return exitClean, nil
	}
	if c, ok := findCommand(args[0]); ok {
		return c.run(ctx, env, []string{"-h"})
	}
	return runExplain(ctx, env, args)
}

func runVersion(_ context.Context, env Env, _ []string) (int, error) {
	text := release()
	if info, ok := debug.ReadBuildInfo(); ok {
		text += " " + info.GoVersion
	}
	fmt.Fprintln(env.Stdout, "deliverylint", text)
	return exitClean, nil
}

// release returns the version of the module, or the revision it was built from.
func release() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return "(unknown)"
	}
	return cmp.Or(info.Main.Version, "(devel)")
}

// runExplain prints the page of a rule; the name of a category stands for its
// rule.
func runExplain(_ context.Context, env Env, args []string) (int, error) {
	if len(args) == 0 || isHelpFlag(args[0]) {
		fmt.Fprintln(env.Stdout, "deliverylint explain RULE prints the page of a rule or category:")
		printRules(env.Stdout)
		return exitClean, nil
	}
	if len(args) != 1 {
		return exitFailed, errors.New("explain takes one rule")
	}
	full := settings.Qualify(analyzers.All(), args[0])
	if err := settings.CheckName(analyzers.All(), full); err != nil {
		return exitFailed, err
	}
	switch name, _, _ := strings.Cut(full, "/"); {
	case finding.IsRemovedName(full):
		fmt.Fprint(env.Stdout, removedPage)
	case full == finding.BaselineName:
		fmt.Fprint(env.Stdout, baselinePage)
	case name == finding.DirectiveRule:
		fmt.Fprint(env.Stdout, directivePage)
	default:
		rules := analyzers.All()
		i := slices.IndexFunc(rules, func(r analyzers.Rule) bool { return r.Name == name })
		page, err := docgen.Parse(rules[i].Doc)
		if err != nil {
			return exitFailed, err
		}
		fmt.Fprint(env.Stdout, page.Text())
	}
	return exitClean, nil
}
