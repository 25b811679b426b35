package driver

import (
	"maps"
	"slices"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/internal/cli/docgen"
	"github.com/deliverylint/deliverylint/internal/cli/report"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// removedPage explains the category removed of a rule, given as rule/removed.
func removedPage(name string) string {
	return `With -compare, the category removed reports a protection that the previous revision
had: a shared transaction, an outbox row, a claim, a condition, a lock, a unique key,
a test of an error or row count, or the order of a publish and its mark.

Restore or replace it. If the removal is deliberate, put a comment above the statement:

    //deliverylint:ignore ` + name + ` only one worker runs

In a migration, begin it with -- instead. Later runs do not report it as unused.
`
}

// ruleTable is what reports say of each category: its part of the rule's page.
func ruleTable() []report.Rule {
	var table []report.Rule
	for _, r := range analyzers.All() {
		page, err := docgen.Parse(r.Doc)
		for _, category := range slices.Sorted(maps.Keys(r.Tier)) {
			row := report.Rule{Name: r.Name + "/" + category, Tier: deliverylint.Tier(r.Tier[category])}
			// A page that says nothing of a category fails a test; the report doesn't.
			if err == nil {
				if help, err := page.Help(category); err == nil {
					row.Summary, row.Text, row.Markdown = help.Summary, help.Text, help.Markdown
				}
			}
			table = append(table, row)
		}
	}
	for _, name := range finding.RemovedNames() {
		table = append(table, report.Rule{
			Name: name, Tier: deliverylint.TierWarning, Summary: "The change removes a protection that the previous revision had.",
			Text: removedPage(name), Markdown: removedPage(name),
		})
	}
	return append(table, report.Rule{
		Name: finding.DirectiveName, Tier: deliverylint.TierWarning, Summary: "A comment that is meant to silence a rule is wrong.",
		Text: directivePage, Markdown: directivePage,
	}, report.Rule{
		Name: finding.BaselineName, Tier: deliverylint.TierWarning, Summary: "Nothing is found any more of an entry of the baseline.",
		Text: baselinePage, Markdown: baselinePage,
	})
}
