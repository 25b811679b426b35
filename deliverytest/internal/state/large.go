package state

import (
	"slices"
	"sync"
)

// This file saves work on large values, such as an upload that each run of a test sends again.

// A Memo remembers the results of a function for the latest few large texts. The zero Memo is ready
// to use. It is safe for concurrent use.
type Memo[V any] struct {
	// mu guards entries.
	mu sync.Mutex
	// entries holds the remembered results, oldest first.
	entries []memoEntry[V]
}

// A memoEntry is one result in a [Memo].
type memoEntry[V any] struct {
	// key holds the arguments of the function.
	key [2]string
	// result computes the result at its first call, and returns it.
	result func() V
}

// Of returns the result of compute, which must depend only on name and text. It does not call
// compute again for a large text that it has seen lately, so the caller must not modify the result.
func (m *Memo[V]) Of(name, text string, compute func() V) V {
	const smallest, kept = 32 << 10, 8
	if len(text) < smallest {
		return compute()
	}
	key := [2]string{name, text}
	m.mu.Lock()
	i := slices.IndexFunc(m.entries, func(e memoEntry[V]) bool { return e.key == key })
	if i < 0 {
		m.entries = slices.Delete(m.entries, 0, max(0, len(m.entries)+1-kept))
		i = len(m.entries)
		m.entries = append(m.entries, memoEntry[V]{key, sync.OnceValue(compute)})
	}
	result := m.entries[i].result
	m.mu.Unlock()
	return result()
}

// A tokenFinder finds the matches of [tokenPattern], and is much faster than that on a large text.
type tokenFinder struct{}

// FindAllStringIndex returns the start and the end of each UUID and time in text.
func (tokenFinder) FindAllStringIndex(text string, _ int) (matches [][]int) {
	for _, window := range tokenWindows(text) {
		for _, m := range tokenPattern.FindAllStringIndex(text[window[0]:window[1]], -1) {
			matches = append(matches, []int{window[0] + m[0], window[0] + m[1]})
		}
	}
	return matches
}

// tokensIn returns the UUIDs and times in text.
func tokensIn(text string) (tokens []string) {
	for _, m := range (tokenFinder{}).FindAllStringIndex(text, -1) {
		tokens = append(tokens, text[m[0]:m[1]])
	}
	return tokens
}

// tokenWindows returns the start and the end of each stretch of text in which a UUID, a time or a
// date may lie. Finding those is much faster than matching a large text with a regular expression.
func tokenWindows(text string) (windows [][2]int) {
	const reach = 40
	digits := 0
	for i := range len(text) {
		digits++
		if text[i] < '0' || text[i] > '9' {
			digits = 0
		}
		isYear := digits >= 4 && text[i-3:i-1] == "20"
		isHyphen := text[i] == '-' && i+5 < len(text) && (text[i+5] == '-' || text[i+3] == '-')
		switch n := len(windows); {
		case !isYear && !isHyphen && digits < 10:
		case n > 0 && i-reach <= windows[n-1][1]:
			windows[n-1][1] = min(len(text), i+reach)
		default:
			windows = append(windows, [2]int{max(0, i-reach), min(len(text), i+reach)})
		}
	}
	return windows
}
