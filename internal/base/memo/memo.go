// Package memo caches the results of pure functions.
package memo

import "sync"

// A Map holds one computed value for each key. It is safe for concurrent use, and
// its zero value is empty.
type Map[K comparable, V any] struct {
	mu     sync.RWMutex
	values map[K]V
}

// Lookup returns the value for key, if it has been computed.
func (m *Map[K, V]) Lookup(key K) (V, bool) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	value, ok := m.values[key]
	return value, ok
}

// Get returns the value for key, calling compute if there is none. compute runs
// without a lock, so it may use m; of concurrent results, the first is kept.
func (m *Map[K, V]) Get(key K, compute func(K) V) V {
	value, ok := m.Lookup(key)
	if ok {
		return value
	}
	value = compute(key)
	m.mu.Lock()
	defer m.mu.Unlock()
	if first, ok := m.values[key]; ok {
		return first
	}
	if m.values == nil {
		m.values = map[K]V{}
	}
	m.values[key] = value
	return value
}

// A Once is like a [Map] for values that are costly: a caller waits for a computation in
// progress instead of repeating it. A computation must not ask for its own key.
type Once[K comparable, V any] struct{ values Map[K, func() V] }

// Get returns the value for key, calling compute if it is the first to ask.
func (o *Once[K, V]) Get(key K, compute func() V) V {
	value, ok := o.values.Lookup(key)
	if !ok {
		value = o.values.Get(key, func(K) func() V { return sync.OnceValue(compute) })
	}
	return value()
}
