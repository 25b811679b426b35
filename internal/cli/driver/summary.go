package driver

import (
	"fmt"
	"io"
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
		return
	}
	if opts.wantsTotals() || opts.strict {
		printTotals(w, opts, out)
	}
	opts.say(w, summary(out)+describeOmissions(opts, out))
	printNextStep(w, opts, out)
	printIgnoreHint(w, opts, out)
	printBaselineHint(w, opts, out)
}

// wantsTotals reports whether a flag asks for the number of sites with each verdict.
func (o *options) wantsTotals() bool { return o.unknown || o.sites || o.stats }

// failsStrict reports whether -strict makes the run fail because of unresolved sites.
func (o *options) failsStrict(out *deliverylint.Report) bool {
	return o.strict && slices.ContainsFunc(out.Sites, isUnresolved)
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
		text += "; " + phrase.Count(n, "state write") + " assumed to be in order (see -enable assignstate/unvalidated)"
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
	open := describeOpen(report.CountOpenPlaces(out))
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

// describeTotals says how many publishes and handlers were found, and how many sites have each verdict.
func describeTotals(out *deliverylint.Report) string {
	publishes := fmt.Sprintf("%d publishes", out.Publishes) // count would only add an s
	if out.Publishes == 1 {
		publishes = "1 publish"
	}
	text := fmt.Sprintf("%s, %s; sites: %s", publishes, phrase.Count(out.Handlers, "handler"), deliverylint.Count(out.Sites))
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
	add(places[report.InFinding], "within a finding")
	add(places[report.Unreached], "that no main reaches")
	add(places[report.OnRequest], "reported only on request")
	add(places[report.AssumedHarmless], "assumed harmless")
	return strings.Join(parts, ", ")
}
