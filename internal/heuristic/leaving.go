package heuristic

import (
	"slices"
	"strings"
)

// Effectful: by its name, a method that nobody has read changes something.
func Effectful(name string) bool {
	return slices.ContainsFunc([]string{"Save", "Create", "Insert", "Update", "Delete", "Publish", "Send", "Process", "Handle", "Execute"}, func(p string) bool {
		return strings.HasPrefix(name, p)
	})
}
