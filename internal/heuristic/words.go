package heuristic

import (
	"strings"
	"unicode"
)

// Words splits an identifier into lower-case words at non-letters and before each
// run of capitals.
func Words(name string) []string {
	var out []string
	start, last := 0, rune(0)
	end := func(i int) {
		if i > start {
			out = append(out, strings.ToLower(name[start:i]))
		}
		start = i
	}
	for i, c := range name {
		switch {
		case !unicode.IsLetter(c):
			end(i)
			start = i + len(string(c))
		case unicode.IsUpper(c) && !unicode.IsUpper(last):
			end(i)
		}
		last = c
	}
	end(len(name))
	return out
}
