package heuristic

import (
	"slices"
	"strings"
)

// IsWaiting: by its name, a row in a state is still to be worked off.
func IsWaiting(state string) bool {
	return slices.ContainsFunc([]string{
		"pending", "queued", "waiting", "scheduled", "unsent", "unprocessed", "todo", "requested", "new", "created",
	}, func(word string) bool { return strings.HasSuffix(strings.ToLower(state), word) })
}
