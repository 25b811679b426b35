package driver

import (
	"fmt"
	"io"
	"slices"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/cli/report"
	"github.com/deliverylint/deliverylint/internal/compare/changes"
)

// printComparison ends a run with -compare. Whatever the format, it names the base and what was not compared.
func printComparison(w io.Writer, opts options, out *deliverylint.Report) {
	format := opts.outputs.standard()
	if opts.failsStrict(out) || format != "json" && opts.wantsTotals() {
		printTotals(w, opts, out)
	}
	switch format {
	case "json": // the report has all of it
		return
	case "text", "github", "markdown":
	default:
		report.WriteOmissions(w, out, report.Options{Paths: opts.Paths()})
	}
	advisesUnknown := printComparisonSummary(w, opts, out)
	printTurnedOff(w, opts, out)
	if step := stepAfterComparison(opts, out, advisesUnknown); step != "" && format == "text" && opts.context >= 0 {
		opts.say(w, "next: "+step)
	}
}

// printComparisonSummary prints the result and, for a pass, what to review. It reports whether it has advised -unknown.
func printComparisonSummary(w io.Writer, opts options, out *deliverylint.Report) (advisesUnknown bool) {
	summary := report.ComparisonSummary(out, opts.Paths())
	if changes.InCommitHook(opts.Env) { // it runs for each commit, so a pass stays short
		opts.sayClauses(w, summary)
		return false
	}
	opts.sayClauses(w, summary+report.CountReviews(out))
	return report.WriteLimitsOfPass(w, out, report.Options{Paths: opts.Paths(), Width: opts.columns, Unknown: opts.unknown})
}

// stepAfterComparison returns the most urgent thing to do, or "".
func stepAfterComparison(opts options, out *deliverylint.Report, advisesUnknown bool) string {
	required := slices.IndexFunc(out.Remaining, func(f deliverylint.RemainingFinding) bool { return slices.Contains(out.Unrepaired, f.Fingerprint) })
	// A named finding fails the run, so it comes before one that only has the same status.
	unproven := slices.IndexFunc(out.Gone, func(g deliverylint.GoneFinding) bool {
		return isUnproven(g) && slices.Contains(out.Unrepaired, g.Fingerprint)
	})
	if unproven < 0 && required < 0 {
		unproven = slices.IndexFunc(out.Gone, isUnproven)
	}
	switch {
	case slices.ContainsFunc(out.Findings, func(f deliverylint.Finding) bool { return len(f.Accept) == 0 }): // such as one about a comment
		return "follow the advice under each finding"
	case len(out.Findings) > 0:
		return "fix each finding, or suppress the finding with the comment shown under it"
	case len(out.Errors) > 0:
		return "correct the problems above, which may hide findings"
	case unproven >= 0:
		return "follow \"to do\" under what is not verified; `deliverylint explain -full " + out.Gone[unproven].Rule + "` lists what must hold"
	case required >= 0: // a line names all of its findings, so say which one is left
		f := out.Remaining[required]
		place := fmt.Sprintf("%s:%d", opts.Paths().Show(f.Pos.Filename), f.Pos.Line)
		return report.Printable("complete the fix of " + f.Name() + "; `" + opts.Flags().Line(hint.Lint.With("-plan").For(place)) + "` shows how")
	case report.CountOpenPlaces(out).NotChecked() > 0 && !opts.unknown && !advisesUnknown:
		return "add -unknown to see the new code that was not checked"
	}
	return ""
}

func isUnproven(g deliverylint.GoneFinding) bool { return g.Status == deliverylint.GoneNotProven }

// isInconclusive reports whether a comparison has left out code, or could not prove a repair.
func isInconclusive(out *deliverylint.Report) bool {
	return out.Comparison != nil && len(out.Comparison.NotCompared) > 0 || slices.ContainsFunc(out.Gone, isUnproven)
}
