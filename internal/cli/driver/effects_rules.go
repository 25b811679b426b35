package driver

import (
	"cmp"
	"fmt"
	"go/token"
	"io"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/explain"
	"github.com/deliverylint/deliverylint/internal/cli/report"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// printRules prints, for each rule, the paths through the line and the verdicts of the
// sites that involve it. It reports whether there were any.
func (q *lineQuery) printRules(w io.Writer, v *view) (printed bool) {
	a := v.analyze(q.at)
	for _, rule := range v.Settings.Rules() {
		var b strings.Builder
		printSteps(&b, v, rule.Name, a.Traces[rule.Name].Steps)
		for _, r := range a.Sites {
			if r.Rule == rule.Name && q.involves(r, a.Findings) {
				printSite(&b, v, r)
			}
		}
		if b.Len() > 0 {
			fmt.Fprintf(w, "\n%s\n%s", rule.Name, &b)
			printed = true
		}
	}
	return printed
}

// involves reports whether the line holds the site r, one of its calls, its evidence,
// or a step of its finding.
func (q *lineQuery) involves(r verdict.Result, findings []finding.Finding) bool {
	positions := append([]token.Position{r.Site}, r.Calls...)
	for _, why := range r.Reasons {
		positions = append(positions, why.Pos)
	}
	for _, f := range findings {
		if f.Rule == r.Rule && f.Pos == r.Site {
			for _, step := range f.Flow {
				positions = append(positions, step.Pos)
			}
		}
	}
	return slices.ContainsFunc(positions, func(pos token.Position) bool { return q.at(lineOf(pos)) })
}

func lineOf(pos token.Position) ir.Position {
	return ir.Position{File: pos.Filename, Line: pos.Line}
}

func printSite(w io.Writer, v *view, r verdict.Result) {
	label := r.Verdict.String()
	if r.Suppressed && r.Verdict != verdict.Safe {
		label += " (suppressed)"
	}
	for _, why := range r.Reasons {
		text, advice := why.String(), why.Advice(r.Rule)
		if why.Code == verdict.FaultElsewhere { // no argument makes this command judge a second package
			text = "the publish has a fault outside this package, the only one that effects judges: " + why.Detail
			advice = "run `" + v.opts.Flags().Line(hint.Lint.With("-unknown", "-full").On("./...")) + "`, which reports that fault or says why it does not"
		}
		if r.Verdict == verdict.Unsafe {
			text = fmt.Sprintf("%s (%s/%s)", why.Detail, r.Rule, r.Category)
		} else if why.Pos.IsValid() {
			text += " (" + v.place(lineOf(why.Pos)) + ")"
		}
		fmt.Fprintf(w, "  %s at %s [%s]: %s\n", label, v.place(lineOf(r.Site)), why.ID(), report.Printable(text))
		if why.Case != "" {
			fmt.Fprintf(w, "    case: %s\n", why.Case)
		}
		if advice != "" {
			fmt.Fprintf(w, "    to resolve: %s\n", report.Printable(advice))
		}
	}
}

// maxPathsShown is the number of paths printed for one effect.
const maxPathsShown = 8

// printSteps prints each effect once, followed by the paths that reach it. Paths that
// complete a candidate come first.
func printSteps(w io.Writer, v *view, rule string, steps []paths.Step) {
	slices.SortStableFunc(steps, func(a, b paths.Step) int {
		return cmp.Or(cmp.Compare(len(b.Pairs), len(a.Pairs)), cmp.Compare(len(b.Notes), len(a.Notes)))
	})
	for _, group := range slicex.Group(steps, func(s paths.Step) string { return stepText(v, &s) }) {
		var list []string
		for i := range group {
			if text := pathText(v, rule, &group[i]); !slices.Contains(list, text) {
				list = append(list, text)
			}
		}
		fmt.Fprintf(w, "  %s\n%s", stepText(v, &group[0]), strings.Join(list[:min(len(list), maxPathsShown)], ""))
		if len(list) > maxPathsShown {
			fmt.Fprintf(w, "    ... %d more paths\n", len(list)-maxPathsShown)
		}
	}
}

// pathText describes the state before a step and the result of the step.
func pathText(v *view, rule string, s *paths.Step) string {
	lines := []string{"    after " + factsText(v, s)}
	for _, p := range s.Pairs {
		where := ", completed in a caller"
		if p.Candidate != nil {
			where = " at " + v.place(p.Candidate.ReportedFrame().Node.Pos)
		}
		lines = append(lines, rule+"/"+p.Category+": candidate"+where)
	}
	for _, why := range s.Notes {
		lines = append(lines, "disregarded: "+report.Printable(why.String()))
	}
	if len(s.Pairs) == 0 && len(s.After) > 0 {
		lines = append(lines, "adds: "+strings.Join(slicex.Map(s.After, factName), "; "))
	}
	return strings.Join(slices.Compact(lines), "\n      ") + "\n"
}

func stepText(v *view, s *paths.Step) string {
	text := string(s.Kind)
	if s.Effect != nil && s.Effect.Kind == s.Kind {
		text = explain.FormatEffect(s.Effect)
	}
	switch s.Kind {
	case catalog.Write, catalog.OutboxWrite, catalog.Read:
		switch {
		case s.Where >= 0:
			text += ", in an open transaction"
		case s.Where == paths.InPool:
			text += ", outside any transaction"
		default:
			text += ", in the caller's transaction, if any"
		}
	}
	if below := s.Path[1:]; len(below) > 0 {
		var names []string
		for _, l := range below {
			names = append(names, explain.Title(v.Program.Program, l.Func))
		}
		text += ", " + finding.Via(names...)
	}
	if s.Async() {
		text += ", in a goroutine"
	}
	return text
}

func factsText(v *view, s *paths.Step) string {
	var parts []string
	inTx := false
	for _, f := range s.Before {
		inTx = inTx || f.InTx
		parts = append(parts, factName(f)+" ("+whereText(v, s, f.Where)+")")
	}
	if len(parts) == 0 {
		parts = append(parts, "no effects")
	}
	if s.Open > 0 && !inTx {
		parts = append(parts, "a transaction is open")
	}
	return strings.Join(parts, "; ")
}

func factName(f paths.Fact) string {
	if f.InTx {
		return f.Name + " in the open transaction"
	}
	return f.Name
}

func whereText(v *view, s *paths.Step, w paths.Witness) string {
	n := w.Node()
	switch {
	case n == nil:
		return "in a caller"
	case n.Pos.File == s.Node().Pos.File:
		return fmt.Sprintf("%s, line %d", n.Text, n.Pos.Line)
	}
	return fmt.Sprintf("%s, %s", n.Text, v.place(n.Pos))
}
