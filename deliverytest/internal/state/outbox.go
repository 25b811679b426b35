package state

import (
	"slices"
	"strings"
)

// This file recognizes the outbox table that the command deliverylint generates. The table is known
// by its exact columns, whatever its name is. Only for that table does the library know what each
// column means.

// generatedOutboxes holds the sorted columns of each version of the generated outbox table.
var generatedOutboxes = []string{
	"aggregateid aggregatetype attempts created_at id payload position published_at retry_at type",
	"aggregateid aggregatetype attempts created_at headers id last_error message_key parked_at payload " +
		"position published_at refusals retry_at tombstone topic type",
}

// outboxRows returns the table rows in snap that have exactly the columns of a generated outbox.
func (snap Snapshot) outboxRows() Snapshot {
	return slices.DeleteFunc(slices.Clone(snap), func(e Entry) bool {
		columns := map[string]bool{}
		for field := range e.Row {
			columns[columnOf(field)] = true
		}
		return !IsTable(e.Source) || !slices.Contains(generatedOutboxes, strings.Join(sortedKeys(columns), " "))
	})
}

// columnOf returns the column that holds a field of a table row, such as "payload" for the field
// "payload.cents".
func columnOf(field string) string { return strings.SplitN(field, ".", 2)[0] }

// RelayAttempts returns a filter that selects the columns in which the generated relay records its
// failed attempts, for each generated outbox table that has a row in snap.
func (snap Snapshot) RelayAttempts() Filter {
	rows := snap.outboxRows()
	return func(source, field string) bool {
		return slices.Contains([]string{"attempts", "retry_at", "refusals", "last_error"}, columnOf(field)) && rows.Has(source)
	}
}
