package heuristic

import "strings"

// KeepsDeliveries: the rows of a table are deliveries of messages or jobs, and tell how
// their own handling went. What is delivered to a door is an entity like any other.
func KeepsDeliveries(table string) bool {
	name := strings.ToLower(table[strings.LastIndexByte(table, '.')+1:])
	if strings.TrimSuffix(name, "s") == "notification" || strings.Contains(name, "deliver") && HasAny(name, "message", "event", "notif", "mail", "sms", "push") {
		return true
	}
	return HasAny(strings.ToLower(table), "inbox", "outbox", "processed", "dedup", "idempot", "attempt", "job", "task_queue", "webhook_event", "hook", "dead_letter", "retry", "retries")
}

// NamesColumn: a field is stored in a column, by their names.
func NamesColumn(field, column string) bool {
	f, c := NormalizeName(field[strings.LastIndexByte(field, '.')+1:]), NormalizeName(column)
	return strings.HasSuffix(f, c) || strings.HasSuffix(c, f)
}
