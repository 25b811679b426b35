package runner

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/run/baseline"
	"github.com/deliverylint/deliverylint/internal/run/settings"
)

// This file reports a mistake once if two rules describe it.
//
// If code marks a message as handled and then publishes, checkthenact sees a mark before its
// work, and publishoutsidetx a write whose event can be lost. Only the latter is reported,
// because its repair, an outbox, settles both. If other work follows the mark, a crash loses
// that too, and both are reported.

// dropTwins returns reported without the findings that repeat one of all, and suppresses their
// sites. all includes the findings that comments hide, so one comment accepts the mistake.
func (a *Analysis) dropTwins(s *settings.Settings, reported, all []finding.Finding) []finding.Finding {
	for i := range reported {
		f := &reported[i]
		standsFor := func(mark finding.Finding) bool {
			return isEarlyMark(&mark) && mark.Check.OnlyPublishes && losesEventAfter(f, &mark)
		}
		if f.Route != nil && slices.ContainsFunc(reported, standsFor) { // a declaration would only uncover the mark
			f.Statements, f.Touched = nil, slices.Concat(f.Statements, f.Touched)
		}
		// Stored baselines have no entry for such a mark, and have given its number to the next one.
		f.IsNumberedLast = hasTwin(s, f, all)
	}
	shown := slices.Clone(reported)
	return slices.DeleteFunc(reported, func(mark finding.Finding) bool {
		isTwin := hasTwin(s, &mark, all) && mark.Check.OnlyPublishes
		for i, site := range a.Sites {
			if isTwin && site.Rule == mark.Rule && site.Site == mark.Pos {
				a.Sites[i].Suppressed, a.Sites[i].ReportedAs = true, nameOfTwin(&mark, shown)
			}
		}
		return isTwin
	})
}

// hasTwin reports whether mark is an early mark, and one of all reports the loss of its event at least as firmly.
func hasTwin(s *settings.Settings, mark *finding.Finding, all []finding.Finding) bool {
	return isEarlyMark(mark) && slices.ContainsFunc(all, func(f finding.Finding) bool {
		s.Retier(&f)
		isLessSevere := mark.Tier == finding.Error && f.Tier != finding.Error
		isLessSure := f.IsDoubtful() && !mark.IsDoubtful()
		return losesEventAfter(&f, mark) && s.Reports(&f) && !isLessSevere && !isLessSure
	})
}

// nameOfTwin returns the name of the finding of list that stands for mark, or "" if the user has accepted it.
func nameOfTwin(mark *finding.Finding, list []finding.Finding) string {
	for _, f := range list {
		if losesEventAfter(&f, mark) {
			return f.Name()
		}
	}
	return ""
}

func isEarlyMark(f *finding.Finding) bool {
	return f.Category == category.MarkBeforeEffect && f.Check != nil
}

// losesEventAfter reports whether f is about the same write and publish as mark.
func losesEventAfter(f, mark *finding.Finding) bool {
	switch f.Category {
	case category.DualWrite, category.AfterCommit, category.OutboxOutsideTx:
		return f.Pos == mark.Check.Effect && len(f.Flow) > 0 && f.Flow[0].Pos == mark.Pos
	}
	return false
}

// isTwin reports whether e lists a finding that another now stands for. A stored baseline
// may list both, which must not fail a run.
func (res *Result) isTwin(e baseline.Entry, matcher *baseline.Matcher) bool {
	return slices.ContainsFunc(res.Sites, func(s verdict.Result) bool {
		f := finding.Finding{Rule: s.Rule, Category: s.Category, Package: s.Package, Function: s.Function, Callee: s.Callee}
		return s.Suppressed && s.Category == category.MarkBeforeEffect && matcher.Matches(e, &f)
	})
}
