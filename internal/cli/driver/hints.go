package driver

import (
	"io"
	"os"
	"slices"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/cli/report"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/run/baseline"
)

// This file chooses the one next step that ends a text report.

// command returns a printable command line for the packages of this run.
func (o *options) command(sub hint.Subcommand, args ...string) string {
	return report.Printable(o.Command(sub.With(args...)))
}

// repairCounts holds the number of findings by the easiest way to repair them.
type repairCounts struct {
	safe   int // with -fix
	unsafe int // with -fix -unsafe-fixes
	manual int // by following a plan
	// enabled counts those of manual that get a fix after the steps under "to enable a fix".
	enabled int
}

func countRepairs(findings []deliverylint.Finding) (n repairCounts) {
	for _, f := range findings {
		switch {
		case len(f.FixesOf(deliverylint.ApplicabilitySafe)) > 0:
			n.safe++
		case len(f.Fixes) > 0:
			n.unsafe++
		case f.Rule != finding.DirectiveRule: // a finding about a comment has no plan
			n.manual++
			if f.FixSetting != nil || f.FixHint != nil {
				n.enabled++
			}
		}
	}
	return n
}

// maxEntriesToRepair is the length up to which a first report suggests repairing its findings, rather than putting them off.
const maxEntriesToRepair = 5

// printNextStep prints the step that needs the least work from the user.
func printNextStep(w io.Writer, opts options, out *deliverylint.Report) {
	repairs := countRepairs(out.Findings)
	onlyManual := repairs.manual > 0 && repairs.safe+repairs.unsafe == 0
	hasQuestions := slices.ContainsFunc(out.Sites, func(s deliverylint.Site) bool {
		return isUnresolved(s) && s.Triage == deliverylint.TriageQuestion
	})
	switch {
	case len(out.Errors) > 0:
		opts.say(w, "next: correct the problems above, which may hide findings")
	case opts.unknown && hasQuestions:
		opts.sayWithCode(w, "next: to answer questions about this code, run", opts.command(hint.Review))
	case opts.omitsFindings() && report.CountOpenPlaces(out).NotChecked() > 0:
		opts.say(w, "next: follow the advice under each place that was not checked")
	case opts.omitsFindings() && len(out.Findings) > 0:
		opts.say(w, "next: run without -unknown to see "+phrase.Count(len(out.Findings), "finding"))
	case isFirstReport(opts, out) && len(out.Groups()) > maxEntriesToRepair: // each entry has the command that repairs it
		opts.sayWithCode(w, "next: to leave these findings for later, and fail only for those that a branch adds, run",
			opts.command(hint.Lint, "-compare", "merge-base"))
	case opts.plan && onlyManual:
		opts.say(w, "next: fix each finding, and run the check in its plan")
	case opts.hasLeftOutFix && opts.unsafeFixes && repairs.safe+repairs.unsafe > 0:
		opts.say(w, "next: a fix was left out for the reason above; resolve that and run again, or run with -plan to fix it by hand")
	case repairs.safe > 0 && opts.diff:
		opts.say(w, "next: run without -diff to fix "+phrase.Count(repairs.safe, "finding"))
	case repairs.safe > 0:
		opts.say(w, "next: run with -fix to fix "+phrase.Count(repairs.safe, "finding"))
	case repairs.unsafe > 0:
		opts.say(w, "next: run with -fix -unsafe-fixes -diff to preview a fix for "+phrase.Count(repairs.unsafe, "finding"))
	case repairs.enabled > 0 && !opts.diff && opts.context >= 0: // otherwise the report does not show those steps
		opts.say(w, `next: follow the steps under "to enable a fix" for `+phrase.Count(repairs.enabled, "finding"))
	case repairs.manual > 0 && opts.diff: // -plan excludes -diff
		opts.say(w, "next: run with -plan in place of -fix -diff to see how to fix "+phrase.Count(repairs.manual, "finding"))
	case repairs.manual > 0 && !opts.plan:
		opts.say(w, "next: run with -plan to see how to fix "+phrase.Count(repairs.manual, "finding"))
	case len(out.Findings) > 0:
		opts.say(w, "next: follow the advice under each finding")
	}
}

// isFirstReport reports whether out is a full report with findings, for a user who has not yet chosen how to deal with them.
func isFirstReport(opts options, out *deliverylint.Report) bool {
	_, err := os.Stat(opts.Abs(baseline.FileName))
	hasBaseline := err == nil || opts.Baseline != ""
	showsSubset := opts.NewFrom != "" || opts.Changed || out.Unnamed > 0 || len(opts.Enable)+len(opts.Disable) > 0
	isRepairing := opts.fix || opts.plan
	isTerse := opts.context < 0 // -c=-1
	return len(out.Findings) > 0 && len(out.Errors) == 0 && !hasBaseline && !showsSubset && !isRepairing && !isTerse
}
