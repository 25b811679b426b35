package driver

import (
	"fmt"
	"go/token"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/gaps"
	"github.com/deliverylint/deliverylint/internal/cli/report"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// printClosing ends a run with what was found and, if there is one, the next step.
// The totals of the sites come first, and only with a flag that asks about sites.
func printClosing(w io.Writer, opts options, out *deliverylint.Report) {
	if out.Comparison != nil {
		printComparison(w, opts, out)
		return
	}
	if format := opts.outputs.standard(); format != "text" && format != "" {
		if opts.strict && unresolved(out.Sites) > 0 { // nothing else explains the exit code
			printTotals(w, opts, out)
		}
		return
	}
	if opts.unknown || opts.sites || opts.strict || opts.stats {
		printTotals(w, opts, out)
	}
	fmt.Fprintln(w, summary(out)+coverage(opts, out))
	printNextStep(w, opts, out)
}

// coverage returns the end of the summary, which keeps code that was not checked from passing for clean.
func coverage(opts options, out *deliverylint.Report) string {
	var text string
	switch places, hasGap := countUnchecked(out), slices.ContainsFunc(out.Gaps, func(g deliverylint.Gap) bool { return hidesCode(out, g) }); {
	case places > 0 && hasGap:
		text = count(places, "place") + " and some other code"
	case places > 0:
		text = count(places, "place")
	case hasGap:
		text = "some code"
	default:
		return ""
	}
	if opts.unknown {
		return "; " + text + " not checked"
	}
	return "; " + text + " not checked (see -unknown)"
}

// countUnchecked counts the places that could hold a further bug. It leaves out those that are
// assumed harmless, and those that a finding shows already.
func countUnchecked(out *deliverylint.Report) int {
	shown := map[token.Position]bool{}
	for _, f := range out.Findings {
		for _, step := range f.Flow {
			shown[step.Pos] = true
		}
	}
	for _, s := range out.Sites {
		if s.Verdict == deliverylint.VerdictUnsafe && !s.Suppressed && s.Kind == deliverylint.SiteDuplicateCheck {
			for _, pos := range s.Calls { // the work that a faulty check guards may lie in a helper
				shown[pos] = true
			}
		}
	}
	places := map[token.Position]bool{}
	for _, s := range out.Sites {
		if isUnresolved(s) && !isOptional(s) && s.Triage != deliverylint.TriageAssumed && !shown[s.Pos] {
			places[s.Pos] = true
		}
	}
	return len(places)
}

// hidesCode reports whether g stands for code that the unchecked places do not account for.
func hidesCode(out *deliverylint.Report, g deliverylint.Gap) bool {
	switch kind := gaps.Kind(g.Kind); {
	case kind == gaps.Schema, kind == gaps.AckMode, kind == gaps.Value: // the code was read, but does not tell
		return false
	case kind == gaps.Callee && out.Packages == 1 && g.Subject != gaps.CallerSubject: // there is no other code to read
		return false
	}
	return true
}

// countUnknown counts the unknown sites of one kind in the categories that are on.
func countUnknown(out *deliverylint.Report, triage deliverylint.Triage) int {
	return slicex.Count(out.Sites, func(s deliverylint.Site) bool {
		return isUnresolved(s) && !isOptional(s) && s.Triage == triage
	})
}

func unresolved(sites []deliverylint.Site) int { return slicex.Count(sites, isUnresolved) }

func isUnresolved(s deliverylint.Site) bool {
	return s.Verdict == deliverylint.VerdictUnknown && !s.Suppressed
}

// isOptional reports whether s would be a finding if its category were on.
func isOptional(s deliverylint.Site) bool {
	return isUnresolved(s) && string(s.Reasons[0].Code) == verdict.CategoryOff.String()
}

// printNextStep prints the step that needs the least work from the user.
func printNextStep(w io.Writer, opts options, out *deliverylint.Report) {
	var safe, unsafe, manual int
	for _, f := range out.Findings {
		switch {
		case len(f.FixesOf(deliverylint.ApplicabilitySafe)) > 0:
			safe++
		case len(f.Fixes) > 0:
			unsafe++
		case f.Rule != finding.DirectiveRule:
			manual++
		}
	}
	hasQuestions := countUnknown(out, deliverylint.TriageQuestion) > 0 || slices.ContainsFunc(out.Sites, isOptional)
	switch {
	case len(out.Errors) > 0:
		fmt.Fprintln(w, "next: correct the problems above, which may hide findings")
	case opts.unknown && hasQuestions:
		fmt.Fprintln(w, "next: to answer questions about this code, run", opts.command("review"))
	case opts.plan && manual > 0 && safe+unsafe == 0:
		fmt.Fprintln(w, "next: follow the numbered steps under each finding")
	case safe > 0 && opts.diff:
		fmt.Fprintf(w, "next: run without -diff to fix %s\n", count(safe, "finding"))
	case safe > 0:
		fmt.Fprintf(w, "next: run with -fix to fix %s\n", count(safe, "finding"))
	case unsafe > 0:
		fmt.Fprintf(w, "next: run with -fix -unsafe-fixes -diff to preview a fix for %s\n", count(unsafe, "finding"))
	case manual > 0 && !opts.plan:
		fmt.Fprintf(w, "next: run with -plan to see how to repair %s\n", count(manual, "finding"))
	case len(out.Findings) > 0:
		fmt.Fprintln(w, "next: follow the advice under each finding")
	}
	isWide := func(f deliverylint.Finding) bool {
		return len(f.Accept) > 0 && f.Accept[0].Findings > len(f.Accept[0].Places)
	}
	if opts.context >= 0 && !opts.plan && slices.ContainsFunc(out.Findings, isWide) {
		fmt.Fprintln(w, "to accept only one finding of an entry, put this above it: //deliverylint:ignore RULE "+finding.Placeholder)
	}
}

// printTotals prints the number of sites with each verdict, and what the unknown ones need.
// If only -strict asks for that, it says why the run fails.
func printTotals(w io.Writer, opts options, out *deliverylint.Report) {
	if !opts.unknown && !opts.sites && !opts.stats {
		if n := unresolved(out.Sites); n > 0 {
			fmt.Fprintf(w, "-strict fails on %s not checked (see -unknown)\n", count(n, "place"))
		}
		return
	}
	publishes := fmt.Sprintf("%d publishes", out.Publishes)
	if out.Publishes == 1 {
		publishes = "1 publish"
	}
	fmt.Fprintf(w, "%s, %s; sites: %s", publishes, count(out.Handlers, "handler"), deliverylint.Count(out.Sites))
	isHidden := func(s deliverylint.Site) bool { return s.Suppressed && s.Verdict != deliverylint.VerdictSafe }
	if n := slicex.Count(out.Sites, isHidden); n > 0 {
		fmt.Fprintf(w, "; %d suppressed", n)
	}
	if n := unresolved(out.Sites); n > 0 && opts.strict {
		fmt.Fprintf(w, "; -strict fails on %s", count(n, "unknown site"))
	}
	fmt.Fprintln(w)

	var parts []string
	add := func(n int, text string) {
		if n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, text))
		}
	}
	add(countUnknown(out, deliverylint.TriageQuestion), "for you to decide")
	add(countUnknown(out, deliverylint.TriageUnread), "in code that was not understood")
	add(countUnknown(out, deliverylint.TriageAssumed), "assumed harmless")
	add(slicex.Count(out.Sites, isOptional), "that a check which is turned off would report")
	if len(parts) > 0 {
		fmt.Fprintln(w, "unknown sites:", strings.Join(parts, ", "))
		fmt.Fprintln(w, "(a site is one rule's result for one call; the places below are fewer, since they are distinct calls that are neither assumed harmless nor part of a finding)")
	}
}

// command returns the command line that runs with one more word on the same packages.
func (o *options) command(word string) string {
	words := []string{"deliverylint", word}
	if !o.Changed && !slices.Equal(o.Patterns, []string{"./..."}) {
		for _, pattern := range o.Patterns {
			words = append(words, relpath.Argument(filepath.ToSlash(pattern)))
		}
	}
	return report.Printable(strings.Join(words, " "))
}

// rerun returns the command with the flags on which the findings depend.
func (o *options) rerun() string {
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
	return strings.Join(words, " ")
}
