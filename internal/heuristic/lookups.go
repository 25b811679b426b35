package heuristic

import "strings"

// NamesLock tells by its name what keeps others out: Lock, TryLock, WithLock.
func NamesLock(name string) bool {
	name = name[strings.LastIndexByte(name, '.')+1:]
	return strings.Contains(name, "Lock") || strings.HasPrefix(name, "lock") || strings.Contains(name, "Mutex")
}
