package heuristic

import (
	"slices"
	"strings"
)

// PutsAside: by its name, a function takes care of a delivery that could not be handled.
func PutsAside(name string) bool {
	l := strings.ToLower(name)
	return HasAny(l, "dlq", "deadletter", "poison", "retry", "requeue", "aside") || strings.HasSuffix(l, "error") ||
		l == "handlefailure" || strings.HasSuffix(l, "parsefailure")
}

// HandlesByName: a function's name says that it handles something.
func HandlesByName(name string) bool {
	if Handles(name) {
		return true
	}
	l := strings.ToLower(name)
	return strings.HasPrefix(l, "process") && slices.ContainsFunc([]string{"message", "msg", "event", "job", "task", "update", "delivery", "record", "command", "request"},
		func(what string) bool { return strings.HasSuffix(l, what) })
}
