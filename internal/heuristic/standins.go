package heuristic

import (
	"slices"
	"strings"
)

// IsStandIn tells by a type's name, or that of its package, whether it stands in for
// what would reach a database or a broker.
func IsStandIn(t string) bool {
	dir, name, _ := strings.Cut(t[strings.LastIndexByte(t, '/')+1:], ".")
	words := append(Words(name), dir)
	return slices.ContainsFunc(words, func(w string) bool {
		switch w {
		case "mem", "memory", "inmem", "inmemory", "memstore", "memdb", "memrepo", "memorystore", "noop", "nop", "dummy", "null", "discard", "disabled", "stdout", "console":
			return true
		}
		return false
	})
}
