// Package memo caches the results of pure functions.
//
// Its types have functions in place of methods. The compiler instantiates a function only where
// it is called, but the methods of a generic type in each package whose types can reach that
// type, also through unexported fields. The analysis has hundreds of such fields.
package memo

import "sync"

// A Map holds one computed value for each key. It is safe for concurrent use, and
// its zero value is empty.
type Map[K comparable, V any] struct {
	mu     sync.RWMutex
	values map[K]V
}

// Get returns the value for key, calling compute if there is none. compute runs
// without a lock, so it may use m; of concurrent results, the first is kept.
func Get[K comparable, V any](m *Map[K, V], key K, compute func(K) V) V {
	m.mu.RLock()
	value, ok := m.values[key]
	m.mu.RUnlock()
	if ok {
		return value
	}
	value = compute(key)
	m.mu.Lock()
	if m.values == nil {
		m.values = map[K]V{}
	}
	if first, ok := m.values[key]; ok {
		value = first
	} else {
		m.values[key] = value
	}
	m.mu.Unlock()
	return value
}

// Lookup returns the value for key, if it has been computed.
func Lookup[K comparable, V any](m *Map[K, V], key K) (V, bool) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	value, ok := m.values[key]
	return value, ok
}

// A Once is like a [Map] for values that are costly: a caller waits for a computation in
// progress instead of repeating it. A computation must not ask for its own key.
type Once[K comparable, V any] struct{ values Map[K, func() V] }

// GetOnce returns the value for key, calling compute if it is the first to ask.
func GetOnce[K comparable, V any](o *Once[K, V], key K, compute func() V) V {
	value, ok := Lookup(&o.values, key)
	if !ok {
		value = Get(&o.values, key, func(K) func() V { return sync.OnceValue(compute) })
	}
	return value()
}
