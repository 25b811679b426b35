package testdb

import (
	"slices"
	"sync"
)

// Sessions is the set of the open connections to one database, through the proxies of all
// processes. The zero value is an empty set. It is safe for concurrent use.
type Sessions[Session comparable] struct {
	// mu guards open.
	mu sync.Mutex
	// open holds the sessions in the order in which they were added.
	open []Session
}

// Add adds s to the set.
func (set *Sessions[Session]) Add(s Session) {
	set.mu.Lock()
	defer set.mu.Unlock()
	set.open = append(set.open, s)
}

// Remove removes s from the set.
func (set *Sessions[Session]) Remove(s Session) {
	set.mu.Lock()
	defer set.mu.Unlock()
	set.open = slices.DeleteFunc(set.open, func(other Session) bool { return other == s })
}

// All returns the sessions that are in the set now, oldest first.
func (set *Sessions[Session]) All() []Session {
	set.mu.Lock()
	defer set.mu.Unlock()
	return slices.Clone(set.open)
}

// Any reports whether matches returns true for any session in the set.
func (set *Sessions[Session]) Any(matches func(Session) bool) bool {
	return slices.ContainsFunc(set.All(), matches)
}
