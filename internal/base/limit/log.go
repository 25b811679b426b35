package limit

import (
	"maps"
	"slices"
	"sync"
)

// A Hit is a limit that was reached in a function.
type Hit struct {
	Limit Limit
	// Func is the symbol of the function, or "" if the limit applies to the
	// whole program.
	Func string
}

// A Log is a set of hits. It is safe for concurrent use. The zero value is an
// empty log, and a nil *Log discards what is recorded.
type Log struct {
	mu     sync.Mutex
	byFunc map[string][]Limit // sorted
}

// Record notes that l was reached in the function with the symbol fn.
func (log *Log) Record(l Limit, fn string) {
	if log == nil {
		return
	}
	log.mu.Lock()
	defer log.mu.Unlock()
	if i, found := slices.BinarySearch(log.byFunc[fn], l); !found {
		if log.byFunc == nil {
			log.byFunc = map[string][]Limit{}
		}
		log.byFunc[fn] = slices.Insert(log.byFunc[fn], i, l)
	}
}

// Exceeds reports whether n is greater than l.Max(), and records a hit in fn if so.
func (log *Log) Exceeds(l Limit, n int, fn string) bool {
	if n <= l.Max() {
		return false
	}
	log.Record(l, fn)
	return true
}

// Exhausted reports whether a budget that counts down from l.Max() is used up,
// and records a hit in fn if so.
func (log *Log) Exhausted(l Limit, remaining int, fn string) bool {
	if remaining > 0 {
		return false
	}
	log.Record(l, fn)
	return true
}

// Has reports whether l was reached in fn.
func (log *Log) Has(l Limit, fn string) bool {
	if log == nil {
		return false
	}
	log.mu.Lock()
	defer log.mu.Unlock()
	return slices.Contains(log.byFunc[fn], l)
}

// Find returns the first limit with the given impact that was reached in fn.
func (log *Log) Find(fn string, impact Impact) (Limit, bool) {
	if log == nil {
		return 0, false
	}
	log.mu.Lock()
	defer log.mu.Unlock()
	for _, l := range log.byFunc[fn] {
		if l.Impact() == impact {
			return l, true
		}
	}
	return 0, false
}

// Skipped reports whether the body of fn was left out because of its size.
func (log *Log) Skipped(fn string) bool {
	l, _ := log.Find(fn, SkipsCode) // these limits come first
	return l.SkipsFunction()
}

// Hits returns the recorded hits, sorted by function and limit.
func (log *Log) Hits() []Hit {
	if log == nil {
		return nil
	}
	log.mu.Lock()
	defer log.mu.Unlock()
	var hits []Hit
	for _, fn := range slices.Sorted(maps.Keys(log.byFunc)) {
		for _, l := range log.byFunc[fn] {
			hits = append(hits, Hit{l, fn})
		}
	}
	return hits
}
