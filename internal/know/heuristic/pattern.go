package heuristic

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// A pattern returns the word that it finds in a name, or "". The constructors
// below take their words as one space-separated list.
type pattern func(name, folded string) string

type patterns []pattern

func (ps patterns) find(name, folded string) string {
	for _, p := range ps {
		if word := p(name, folded); word != "" {
			return word
		}
	}
	return ""
}

// and restricts p to the names that q also matches.
func (p pattern) and(q pattern) pattern {
	return func(name, folded string) string {
		if q(name, folded) == "" {
			return ""
		}
		return p(name, folded)
	}
}

// unless restricts p to the names that q does not match.
func (p pattern) unless(q pattern) pattern {
	return func(name, folded string) string {
		if q(name, folded) != "" {
			return ""
		}
		return p(name, folded)
	}
}

// on applies p to a part of the name.
func (p pattern) on(part func(string) string) pattern {
	return func(name, folded string) string { return p(part(name), part(folded)) }
}

// exact matches a folded name that equals a word.
func exact(list string) pattern {
	return byText(list, func(name, word string) bool { return name == word })
}

// prefix matches a folded name that starts with a word.
func prefix(list string) pattern { return byText(list, strings.HasPrefix) }

// suffix matches a folded name that ends with a word.
func suffix(list string) pattern { return byText(list, strings.HasSuffix) }

// substring matches a folded name that contains a word, even inside another word.
func substring(list string) pattern { return byText(list, strings.Contains) }

// word matches a name that contains a listed word, or its plural in s, as a whole
// word. It ignores case and the fold. A listed word may span several words of the
// name, as "ratelimit" does in rate_limits. One that ends in * matches any ending.
func word(list string) pattern { return byWord(list, false) }

// lastWord is like word but matches only at the end of the name.
func lastWord(list string) pattern { return byWord(list, true) }

//go:noinline
func byWord(list string, last bool) pattern {
	words := strings.Fields(list)
	return func(name, _ string) string {
		for start := range name {
			if !isBoundary(name, start) {
				continue
			}
			for _, w := range words {
				if end := wordEnd(name, start, w); end == len(name) || end >= 0 && !last {
					return strings.TrimSuffix(w, "*")
				}
			}
		}
		return ""
	}
}

// wordEnd returns the end of the listed word w if it occurs at name[i:], or -1.
func wordEnd(name string, i int, w string) int {
	const caseBit = 'a' - 'A'
	w, stem := strings.CutSuffix(w, "*")
	for j := range len(w) {
		if j > 0 && i < len(name) && (name[i] == '_' || name[i] == '-') {
			i++
		}
		if i == len(name) || name[i]|caseBit != w[j] {
			return -1
		}
		i++
	}
	for stem && !isBoundary(name, i) {
		i++
	}
	switch {
	case i < len(name) && name[i]|caseBit == 's' && isBoundary(name, i+1):
		return i + 1
	case isBoundary(name, i):
		return i
	}
	return -1
}

// isBoundary reports whether a word may start or end at byte i of name: next to a
// non-letter, or at the capital that starts a word, as in orderID and HTTPServer.
func isBoundary(name string, i int) bool {
	before, _ := utf8.DecodeLastRuneInString(name[:i])
	at, size := utf8.DecodeRuneInString(name[i:])
	after, _ := utf8.DecodeRuneInString(name[i+size:])
	if !unicode.IsLetter(before) || !unicode.IsLetter(at) {
		return true
	}
	return unicode.IsUpper(at) && (!unicode.IsUpper(before) || unicode.IsLower(after))
}

// camelPrefix matches a name that is a word, or a word followed by a capital.
func camelPrefix(list string) pattern {
	return byText(list, func(name, word string) bool {
		rest, ok := strings.CutPrefix(name, word)
		return ok && (rest == "" || 'A' <= rest[0] && rest[0] <= 'Z')
	})
}

//go:noinline
func byText(list string, matches func(name, word string) bool) pattern {
	words := strings.Fields(list)
	return func(_, folded string) string {
		for _, word := range words {
			if matches(folded, word) {
				return word
			}
		}
		return ""
	}
}

// anyWord matches a name if one of its [Words] is listed. It ignores the fold.
func anyWord(list string) pattern { return byParts(list, Words) }

// firstWord matches a name if the first of its [Words] is listed. It ignores the fold.
func firstWord(list string) pattern {
	return byParts(list, func(name string) []string {
		words := Words(name)
		return words[:min(1, len(words))]
	})
}

// byParts matches a name if one of the parts that split returns is listed.
//
//go:noinline
func byParts(list string, split func(string) []string) pattern {
	words := strings.Fields(list)
	return func(name, _ string) string {
		for _, part := range split(name) {
			if slices.Contains(words, part) {
				return part
			}
		}
		return ""
	}
}

// startsPhrase reports whether name is word followed by a capitalized word.
func startsPhrase(name, word string) bool {
	rest, ok := strings.CutPrefix(name, word)
	return ok && rest != "" && unicode.IsUpper(rune(rest[0]))
}

// logWord is the pattern of LogName. It finds "log" as one of several camel-case words.
func logWord(name, _ string) string {
	for run := range strings.FieldsFuncSeq(name, func(r rune) bool { return !unicode.IsLetter(r) }) {
		i := strings.Index(run, "Log")
		isLastWord := i > 0 && (run[i:] == "Log" || run[i:] == "Logs")
		if startsPhrase(run, "log") || i >= 0 && startsPhrase(run[i:], "Log") || isLastWord {
			return "log"
		}
	}
	return ""
}
