package state

import (
	"slices"
	"strings"
)

// This file recognizes the outbox table that the command deliverylint generates. The table is known
// by its exact columns, whatever its name is. Only for that table does the library know what each
// column means.

// firstOutboxColumns lists the columns of version 1 of the generated outbox table.
const firstOutboxColumns = "position id aggregatetype aggregateid type payload created_at published_at attempts retry_at"

// generatedOutboxes lists the columns of each version of the generated outbox table.
var generatedOutboxes = [][]string{
	strings.Fields(firstOutboxColumns),
	strings.Fields(firstOutboxColumns + " topic message_key headers tombstone refusals last_error parked_at"),
}

// isGeneratedOutboxRow reports whether e is a table row with exactly the columns of a generated
// outbox.
func (e Entry) isGeneratedOutboxRow() bool {
	if !IsTable(e.Source) || e.Row["aggregatetype"] == "" {
		return false
	}
	has := map[string]bool{}
	for field := range e.Row {
		column, _, _ := strings.Cut(field, ".")
		has[column] = true
	}
	return slices.ContainsFunc(generatedOutboxes, func(columns []string) bool {
		return len(columns) == len(has) && !slices.ContainsFunc(columns, func(c string) bool { return !has[c] })
	})
}

// RelayAttempts returns a filter that selects the columns in which the generated relay records its
// failed attempts, for each generated outbox table that has a row in snap.
func (snap Snapshot) RelayAttempts() Filter {
	isOutbox := map[string]bool{}
	for _, e := range snap {
		isOutbox[e.Source] = isOutbox[e.Source] || e.isGeneratedOutboxRow()
	}
	return func(source, field string) bool {
		column, _, _ := strings.Cut(field, ".")
		return isOutbox[source] && slices.Contains([]string{"attempts", "retry_at", "refusals", "last_error"}, column)
	}
}

// outboxKeys maps the ID of each row of a generated outbox in snap to the key within which the
// generated relay keeps the order of messages. Both are JSON literals. A row without a key is left
// out.
func (snap Snapshot) outboxKeys() map[string]string {
	keys := map[string]string{}
	for _, e := range snap {
		if e.isGeneratedOutboxRow() && !isBlank(e.Row["aggregateid"]) {
			keys[e.Row["id"]] = e.Row["aggregateid"]
		}
	}
	return keys
}
