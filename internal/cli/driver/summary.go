package driver

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/cli/report"
)

// This file prints the lines that follow the report. They say how much was found, and how much could
// not be checked:
//
//	1 finding (1 error, 0 warnings) in 4 packages; 2 places not checked (see -unknown)
//
// The advice after them comes from hints.go.

// printClosing ends a run with its summary and, if there is one, the next step.
// The totals of the sites come first, and only with a flag that asks about sites.
func printClosing(w io.Writer, opts options, out *deliverylint.Report) {
	if out.Comparison != nil {
		printComparison(w, opts, out)
		return
	}
	if format := opts.outputs.standard(); format != "text" && format != "" { // a program reads the output
		if opts.failsStrict(out) { // nothing else explains the exit code
			printTotals(w, opts, out)
		}
		if out.Withheld > 0 && format != "json" && format != "markdown" { // those say it themselves
			opts.say(w, report.DescribeWithheld(out))
		}
		return
	}
	if opts.unknown && !opts.wantsTotals() {
		printScope(w, opts, out)
	}
	if opts.wantsTotals() || opts.strict {
		printTotals(w, opts, out)
	}
	switch omissions, isClean := describeOmissions(opts, out), len(out.Findings)+out.Unnamed+len(out.Errors) == 0; {
	case !opts.isUnfinished || !isClean:
		opts.sayClauses(w, summary(opts, out)+omissions)
	case omissions != "": // "no findings" would hide what -fix has left to do
		opts.sayClauses(w, strings.TrimPrefix(omissions, "; "))
	}
	printTurnedOff(w, opts, out)
	if !opts.hasStepsToFinish { // or else those come next
		printNextStep(w, opts, out)
	}
}

// summary says how many findings there are, and how many the flags have hidden.
func summary(opts options, out *deliverylint.Report) string {
	text := describeFindings(out)
	switch broken := brokenPackages(out); {
	case len(out.Errors) == 0:
		text += " in " + phrase.Count(out.Packages, "package")
	case broken > 0:
		text = fmt.Sprintf("incomplete: %d of %s checked in full; %s", max(out.Packages-broken, 0), phrase.Count(out.Packages, "package"), text)
	default: // the problem concerns a rule, a module or the settings
		text = "incomplete: " + text + " so far"
	}
	switch entries := len(out.Groups()); {
	case entries > 0 && opts.omitsFindings():
		text += ", which -unknown does not list"
	case entries < len(out.Findings) && opts.context >= 0:
		text += ", shown as " + report.CountEntries(entries)
	}
	if out.Baselined > 0 {
		text += fmt.Sprintf("; %d in the baseline", out.Baselined)
	}
	if out.Unchanged > 0 {
		text += fmt.Sprintf("; %d in unchanged code", out.Unchanged)
	}
	if out.Unnamed > 0 && len(out.Findings) > 0 {
		text += "; " + phrase.Count(out.Unnamed, "other finding") + " not shown"
	}
	if n := len(report.MergeErrors(out.Errors)); n > 0 {
		text += fmt.Sprintf("; %s that kept code from being checked", phrase.Count(n, "problem"))
	}
	return text
}

// describeFindings returns the first words of the summary. They are "no findings" only if the
// arguments hide none.
func describeFindings(out *deliverylint.Report) string {
	switch n := len(out.Findings); {
	case n > 0:
		failures := slicex.Count(out.Findings, func(f deliverylint.Finding) bool { return f.Tier == deliverylint.TierError })
		return fmt.Sprintf("%s (%s, %s)", phrase.Count(n, "finding"), phrase.Count(failures, "error"), phrase.Count(n-failures, "warning"))
	case out.Unnamed == 1: // as after -fix FILE:LINE
		return "1 other finding remains"
	case out.Unnamed > 1:
		return fmt.Sprintf("%d other findings remain", out.Unnamed)
	}
	return "no findings"
}

// brokenPackages counts the packages in whose Go files there are errors.
func brokenPackages(out *deliverylint.Report) int {
	dirs := map[string]bool{}
	for _, e := range out.Errors {
		if filepath.Ext(e.File) == ".go" {
			dirs[filepath.Dir(e.File)] = true
		}
	}
	return len(dirs)
}

// printTurnedOff names the rules that -enable has turned off, since the same flag of other linters only adds some.
// With -sites it is the way to list the sites of one rule, as the command of a plan does.
func printTurnedOff(w io.Writer, opts options, out *deliverylint.Report) {
	if len(opts.Enable) == 0 || opts.sites {
		return
	}
	var names []string
	for _, name := range out.TurnedOff {
		switch rule, _, isCategory := strings.Cut(name, "/"); {
		case slices.Contains(opts.Disable, name), slices.Contains(opts.Disable, rule): // the user has asked for that
		case isCategory:
			names = append(names, "the rest of "+rule)
		default:
			names = append(names, rule)
		}
	}
	if len(names) > 0 {
		opts.sayClauses(w, "-enable runs only the rules that it names (-also adds them); not run: "+strings.Join(slices.Compact(names), ", "))
	}
}

// wantsTotals reports whether a flag asks for the number of sites with each verdict.
func (o *options) wantsTotals() bool { return o.listsAllUnknown() || o.sites || o.stats }

// listsAllUnknown reports whether -unknown lists each unknown site, and not only those that the summary counts.
// -strict fails on any of them, and a user who names a rule wants to see all that it has left open.
func (o *options) listsAllUnknown() bool {
	namesRules := len(o.Enable) > 0 || len(o.Also) > 0
	return o.unknown && (o.full || o.strict || namesRules)
}

// omitsFindings reports whether the text on standard output leaves out the findings, as -unknown does by itself.
func (o *options) omitsFindings() bool {
	asksForFindings := o.plan || o.full || o.context < 0 || o.Compare != ""
	return o.unknown && !asksForFindings && !o.quiet // -q has no summary that would count them
}

// failsStrict reports whether -strict makes the run fail because of unresolved sites or withheld findings.
func (o *options) failsStrict(out *deliverylint.Report) bool {
	return o.strict && (out.Withheld > 0 || slices.ContainsFunc(out.Sites, isUnresolved))
}

// isUnresolved reports whether the verdict on s is unknown, and the user has not suppressed it.
func isUnresolved(s deliverylint.Site) bool {
	return s.Verdict == deliverylint.VerdictUnknown && !s.Suppressed
}

// describeOmissions returns the clauses of the summary about withheld findings and unchecked code.
func describeOmissions(opts options, out *deliverylint.Report) string {
	text := report.Withheld(out, opts.Paths())
	if n := report.CountOpenPlaces(out).NotChecked(); n > 0 {
		text += "; " + phrase.Count(n, "place") + " not checked"
		if !opts.unknown {
			text += " (see -unknown)"
		}
	}
	if n := out.Unvalidated; n > 0 {
		text += "; " + phrase.Count(n, "state write") + " assumed to be in order (see -also assignstate/unvalidated)"
	}
	if tables := out.UnseenRelays; len(tables) > 0 {
		text += fmt.Sprintf("; no relay was seen for %s (if it runs elsewhere, add `tables: {%s: {role: cdc, reason: ...}}` to the settings)",
			report.Printable(phrase.Abbreviate(tables)), report.Printable(tables[0]))
	}
	return text
}

// printTotals prints the number of sites with each verdict, and the reasons for the unknown ones.
// If no flag asks for the totals, it prints only why -strict fails, if it does.
func printTotals(w io.Writer, opts options, out *deliverylint.Report) {
	places := report.CountOpenPlaces(out)
	places[report.InWithheld] = max(places[report.InWithheld], out.Withheld) // a new caller has no site
	open := describeOpen(places)
	failsStrict := opts.failsStrict(out)
	if !opts.wantsTotals() {
		if failsStrict {
			opts.say(w, "-strict fails on "+open+"; see -unknown")
		}
		return
	}
	fmt.Fprintln(w, describeTotals(out))
	switch {
	case failsStrict:
		opts.say(w, "-strict fails on "+open)
	case open != "":
		opts.say(w, open)
	}
}

// printScope says what was found, and what -unknown has left out. The summary has the only count of its list.
func printScope(w io.Writer, opts options, out *deliverylint.Report) {
	text := describeScope(out)
	if report.CountOpenPlaces(out).Uncounted() > 0 {
		text += "; add -full to also list the places that are assumed harmless, reported only on request, or part of a finding"
	}
	opts.say(w, text)
}

// describeScope says how many publishes and handlers were found.
func describeScope(out *deliverylint.Report) string {
	publishes := fmt.Sprintf("%d publishes", out.Publishes) // count would only add an s
	if out.Publishes == 1 {
		publishes = "1 publish"
	}
	return publishes + ", " + phrase.Count(out.Handlers, "handler")
}

// describeTotals is like describeScope, and also says how many sites have each verdict.
func describeTotals(out *deliverylint.Report) string {
	text := fmt.Sprintf("%s; sites: %s", describeScope(out), deliverylint.Count(out.Sites))
	isHidden := func(s deliverylint.Site) bool { return s.Suppressed && s.Verdict != deliverylint.VerdictSafe }
	if n := slicex.Count(out.Sites, isHidden); n > 0 {
		text += fmt.Sprintf("; %d suppressed", n)
	}
	return text
}

// describeOpen lists the places that are neither safe nor a finding, or returns "". For example:
//
//	3 places not checked (1 for you to decide), 2 places assumed harmless
func describeOpen(places report.OpenPlaces) string {
	var parts []string
	add := func(n int, text string) {
		if n > 0 {
			parts = append(parts, phrase.Count(n, "place")+" "+text)
		}
	}
	notChecked := "not checked"
	if n := places[report.ForUser]; n > 0 {
		notChecked += fmt.Sprintf(" (%d for you to decide)", n)
	}
	add(places.NotChecked(), notChecked)
	add(places[report.InFinding], "already shown in a finding")
	add(places[report.InWithheld], "with a hidden finding")
	add(places[report.Unreached], "that no main reaches")
	add(places[report.OnRequest], "reported only on request")
	add(places[report.AssumedHarmless], "assumed harmless")
	return strings.Join(parts, ", ")
}
