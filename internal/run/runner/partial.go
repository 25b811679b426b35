package runner

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
	"github.com/deliverylint/deliverylint/internal/run/answers"
	"github.com/deliverylint/deliverylint/internal/run/settings"
)

// dropUncertain removes the findings, with their sites, that a full run might withdraw because of
// what the unfinished rules have yet to find.
func (a *Analysis) dropUncertain(set *settings.Settings) {
	var dropped []finding.Finding
	a.Findings = slices.DeleteFunc(a.Findings, func(f finding.Finding) bool {
		isAnswered := func(e answers.Entry) bool { return e.Rule == f.Rule }
		switch {
		case a.isUnfinished(f.Rule) && slices.ContainsFunc(set.Answers.Entries, isAnswered):
			// An answer is matched to its site among all sites of its rule.
		case a.isUnfinished(rulename.PublishOutsideTx) && isEarlyMark(&f):
			// A lost event may stand for it; see twins.go.
		default:
			return false
		}
		dropped = append(dropped, f)
		return true
	})
	a.Sites = slices.DeleteFunc(a.Sites, func(s verdict.Result) bool {
		return slices.ContainsFunc(dropped, func(f finding.Finding) bool { return f.Rule == s.Rule && f.Pos == s.Site })
	})
}

func (a *Analysis) isUnfinished(rule string) bool { return slices.Contains(a.Unfinished, rule) }
