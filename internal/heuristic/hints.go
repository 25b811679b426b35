package heuristic

import "strings"

// IsOutboxName says that one of the names is an outbox's.
func IsOutboxName(names []string) bool {
	for _, n := range names {
		l := strings.ToLower(strings.ReplaceAll(n, "_", ""))
		if strings.Contains(l, "outbox") || strings.Contains(l, "outgoingmessage") || strings.Contains(l, "pendingevent") ||
			strings.Contains(l, "eventstopublish") || strings.Contains(l, "messagestopublish") {
			return true
		}
	}
	return false
}
