package heuristic

import (
	"slices"
	"strings"
	"unicode"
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

// camelPrefix matches a name that is a word, or a word followed by a capital.
func camelPrefix(list string) pattern {
	return byText(list, func(name, word string) bool {
		rest, ok := strings.CutPrefix(name, word)
		return ok && (rest == "" || 'A' <= rest[0] && rest[0] <= 'Z')
	})
}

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

// logWord is the pattern of LogName. It finds "audit" at either end of a run of
// letters, and "log" as one of several camel-case words.
func logWord(name, _ string) string {
	for run := range strings.FieldsFuncSeq(name, func(r rune) bool { return !unicode.IsLetter(r) }) {
		if lower := strings.ToLower(run); strings.HasPrefix(lower, "audit") || strings.HasSuffix(lower, "audit") {
			return "audit"
		}
		i := strings.Index(run, "Log")
		if startsPhrase(run, "log") || i >= 0 && startsPhrase(run[i:], "Log") || i > 0 && (run[i:] == "Log" || run[i:] == "Logs") {
			return "log"
		}
	}
	return ""
}
