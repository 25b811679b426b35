// Package witness lets "make witnesses" observe the named cases and name heuristics, and
// switch one of them off. Outside [Observe] it does nothing.
package witness

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"
)

type observation struct {
	off string

	mu       sync.Mutex
	answered map[string]bool
}

var current atomic.Pointer[observation]

// Observe calls run with the case named off, if any, switched off. It returns the sorted
// names of the cases that answered. It affects the whole process, so no other analysis may
// run meanwhile.
func Observe(off string, run func()) []string {
	o := &observation{off: off, answered: map[string]bool{}}
	current.Store(o)
	defer current.Store(nil)
	run()
	o.mu.Lock()
	defer o.mu.Unlock()
	return slices.Sorted(maps.Keys(o.answered))
}

// Active reports whether [Observe] is running.
func Active() bool { return current.Load() != nil }

// Admit records that the named case has an answer, and reports whether it may give it.
func Admit(name string) bool {
	o := current.Load()
	if o == nil {
		return true
	}
	if name == o.off {
		return false
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.answered[name] = true
	return true
}
