package heuristic

import (
	"slices"
	"strings"
)

// IsKey: by its name a column is what a second insert would meet.
func IsKey(column string) bool {
	l := strings.ToLower(column)
	return slices.Contains([]string{"id", "uuid", "message_id", "event_id", "delivery_id", "msg_id", "request_id"}, l) || HasAny(l, "idempot", "dedup")
}
