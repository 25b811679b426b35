package driver

import (
	"maps"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/internal/cli/report"
	"github.com/deliverylint/deliverylint/internal/result/docgen"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// removedPage explains the category removed of a rule, given as rule/removed.
func removedPage(name string) string {
	rule, _, _ := strings.Cut(name, "/")
	return `With -compare, ` + name + ` reports a protection that the previous revision had:

` + removedProtections[rule] + `

Restore or replace it. If the removal is deliberate, give the reason in a comment above the statement:

    //deliverylint:ignore ` + name + ` REASON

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
		Name: finding.BaselineName, Tier: deliverylint.TierWarning, Summary: "The finding of a baseline entry no longer exists.",
		Text: baselinePage, Markdown: baselinePage,
	})
}

// removedProtections says what the category removed reports for each rule.
var removedProtections = map[string]string{
	rulename.PublishOutsideTx: `  - An outbox row is no longer stored, has left the transaction of its change, or has an error
    ignored that does not fail the commit. One that now gives way to an earlier row gets a note.
  - A message or exchange is no longer durable, or a producer waits only for the leader.
  - A step after a commit had a context that outlived the request, and now ends with it.`,
	rulename.CheckThenAct: `  - A lock or a status check is dropped or weakened, or a handler's guard admits a duplicate.
    A lock that an argument turns on and off is not compared.
  - A lock or an inbox row has left the transaction of its work.
  - The work now runs after its claim has failed, or has changed no row. A claim in Redis in
    front of an inbox gets a note, and the failure of a lookup is not compared.
  - Two consumers now share the scope of an inbox.`,
	rulename.MissingInbox: `  - An inbox row, a conflict clause or a unique key is dropped, or its table is no longer durable.
  - The key gains a random value, a time, a host, an address or a position, or comes from another field.
  - The lookup no longer finds the record: their keys differ, or it has a time window.
  - The ID by which a broker drops the copies of a message was stable, and is now random or gone.`,
	rulename.AssignState: `  - A version check is dropped, reversed or weakened, or a guard admits a further state.
  - The version is no longer stored, or the current time replaces it.
  - A partition key comes from another field, or messages now run in goroutines.
  - A topic that the program creates had one partition, and now has more.`,
	rulename.EarlyAck: `  - A message is now acknowledged before its work, or after that work has failed.
  - A message is no longer acknowledged after its work has succeeded.
  - A failure that was retried now gives the message up, with no copy kept.
  - A queue, stream or consumer is less durable, a new consumer starts at the newest message,
    or a job has one attempt.`,
	rulename.OutboxRelay: `  - The relay can mark a row without a successful publish, or marks more rows than it has sent.
  - It selects only recent rows, deletes rows by their age, or sets one aside at its first failure.
  - It sorts its rows otherwise, or sends them concurrently. Further copies of it get a note.
  - It has lost the lock of its rows or transaction, is no longer started, or its table is no longer
    durable. The loss of a session's lock can pass.`,
}
