package driver

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/cli/report"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/docgen"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/obligation"
	"github.com/deliverylint/deliverylint/internal/run/settings"
)

const explainUsage = `Usage: deliverylint explain [-full] [RULE | RULE/CATEGORY | CODE]

Explain shows a bug, why it matters, and the corrected code. Give it the name
that a finding has in parentheses, such as missinginbox/no-dedupe.
Without a name, it describes each rule, and lists its categories and severities.

Given a reason code that -sites or -unknown prints, such as schema-unresolved,
it shows the verdict, what the code means, and how to resolve an unknown site.

  -full   print the rule's whole page, with its fixes, settings and limits
`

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
An entry still hides its finding after the function is renamed.
`

// notComparedPage explains the name under which CI reports list what a comparison has left out.
const notComparedPage = `deliverylint/not-compared

Names a changed file that -compare could not check, and gives the reason: for
example, it is behind a build tag, in an excluded path, or cannot be read.
A bug that the change adds there is not reported, so review the file yourself.

It is not a finding, and fails the run only with -strict.
`

// sizePage explains the note about a change of which doubtful findings are shown.
const sizePage = `deliverylint/size

Says that a change alters which low-confidence findings are shown: those that rest on a
guess from a name, or on a possible callee. It takes the module across the limit
of 40,000 lines, above which they are hidden, or it edits doubtful or guesses in
the settings. To decide at any size, add one of these to the settings:

    doubtful: show
    doubtful: withhold
`

func runExplain(_ context.Context, env Env, args []string) (int, error) {
	set := flag.NewFlagSet("deliverylint explain", flag.ContinueOnError)
	full := set.Bool("full", false, "")
	names, err := parseFlags(env, set, args, printing(explainUsage))
	switch {
	case err != nil:
		return exitFailed, flagError(set, err)
	case len(names) > 1:
		return exitFailed, errors.New("explain takes one rule")
	case len(names) == 0:
		fmt.Fprintln(env.Stdout, "Rules, categories and default severities (see deliverylint explain RULE/CATEGORY):")
		if err := printRules(env.Stdout); err != nil {
			return exitFailed, err
		}
		return exitClean, nil
	}
	text, err := explanation(settings.Qualify(analyzers.All(), names[0]), *full)
	if err != nil {
		return exitFailed, err
	}
	fmt.Fprint(env.Stdout, text)
	return exitClean, nil
}

// explanation returns the text for a rule, a rule/category pair or a reason code.
func explanation(name string, full bool) (string, error) {
	switch name {
	case report.NotComparedName:
		return notComparedPage, nil
	case finding.SizeName:
		return sizePage, nil
	}
	rules := analyzers.All()
	if err := settings.CheckName(rules, name); err != nil {
		if code, ok := verdict.Lookup(name); ok {
			return codePage(name, code), nil
		}
		return "", err
	}
	ruleName, category, _ := strings.Cut(name, "/")
	switch {
	case finding.IsRemovedName(name):
		return removedPage(name), nil
	case name == finding.BaselineName:
		return baselinePage, nil
	case ruleName == finding.DirectiveRule:
		return directivePage, nil
	}
	i := slices.IndexFunc(rules, func(r analyzers.Rule) bool { return r.Name == ruleName })
	page, err := docgen.Parse(rules[i].Doc)
	if err != nil {
		return "", err
	}
	if full {
		return page.Text() + "\n" + obligation.Checklist(ruleName), nil
	}
	text := fmt.Sprintf("%s\n\n%s\n", name, page.Brief(category))
	if category == "" {
		const perLine = 4
		var lines []string
		for names := range slices.Chunk(slices.Sorted(maps.Keys(rules[i].Tier)), perLine) {
			lines = append(lines, strings.Join(names, ", "))
		}
		text += "Categories: " + strings.Join(lines, ",\n  ") + "\n"
	}
	return text + "More: deliverylint explain -full " + ruleName + "\n", nil
}

// codePage explains a reason code.
func codePage(name string, code verdict.Code) string {
	text := fmt.Sprintf("%s\n\nVerdict: %s\nMeaning: %s\n", name, code.Verdict(), code.Description())
	if remedy := code.Remedy(); remedy != "" {
		text += "Remedy:  " + remedy + "\n"
	}
	return text
}

// printRules describes the rules, and lists the default tier of each category.
func printRules(w io.Writer) error {
	for _, r := range analyzers.All() {
		page, err := docgen.Parse(r.Doc)
		if err != nil {
			return err
		}
		fmt.Fprintf(w, "\n%s\n", r.Name)
		for line := range strings.Lines(page.Synopsis()) {
			fmt.Fprint(w, "  ", line)
		}
		for _, name := range slices.Sorted(maps.Keys(r.Tier)) {
			tier := string(r.Tier[name])
			switch {
			case slices.Contains(r.Optional, name):
				tier = "off"
			case r.Tier[name] == finding.Error: // its less certain findings are warnings
				tier = "up to error"
			}
			if name == category.NoRelay {
				tier += "; on request if nothing reads the outbox"
			}
			fmt.Fprintf(w, "    %-22s%s\n", name, tier)
		}
		if finding.IsRemovedName(r.Name + "/" + finding.RemovedCategory) {
			fmt.Fprintf(w, "    %-22s%s, with -compare\n", finding.RemovedCategory, finding.Warning)
		}
	}
	return nil
}
