package heuristic

import (
	"strings"
	"unicode"
)

// Words are the words of a name, in camel case or with other signs between them, in lower case.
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
