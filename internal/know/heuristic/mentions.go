package heuristic

import (
	"iter"
	"strings"
	"unicode"
)

// This file finds where a file of any language may name a table. Such a file cannot be
// parsed as SQL: a statement may be quoted, split or generated. Texts are in lower case.

// PruningTargets returns the parts of text in which the name of a table would show that
// its rows are deleted or expire.
func PruningTargets(text string) []string {
	var parts []string
	for _, phrase := range []string{"delete from", "partition of", "retention_policy(", "create_parent("} {
		parts = append(parts, operandsOf(text, phrase)...)
	}
	for line := range strings.Lines(text) {
		if args, ok := deleteArguments(line); ok { // db.DeleteAll(ctx, outboxTable)
			parts = append(parts, args)
		}
	}
	for statement := range strings.SplitSeq(text, ";") { // CREATE TABLE outbox (...) PARTITION BY RANGE
		last := 0
		for _, phrase := range []string{"partition by range", "ttl_expir"} {
			for start := range occurrences(statement, phrase) {
				last = max(last, start)
			}
		}
		if last > 0 {
			parts = append(parts, statement[:last])
		}
	}
	return parts
}

// ReadTargets returns the parts of text in which the name of a table would show that it is read.
func ReadTargets(text string) []string {
	var parts []string
	for start, end := range occurrences(text, "from") {
		startsWord := start == 0 || !isIdentRune(rune(text[start-1]))
		if rest := text[end:]; startsWord && len(trimSpace(rest)) < len(rest) {
			parts = append(parts, firstField(rest))
		}
	}
	return parts
}

// operandsOf returns the field that follows each occurrence of phrase.
func operandsOf(text, phrase string) []string {
	var operands []string
	for _, end := range occurrences(text, phrase) {
		operands = append(operands, firstField(text[end:]))
	}
	return operands
}

// deleteArguments returns the rest of line after the first call whose name contains "delete".
func deleteArguments(line string) (string, bool) {
	for _, end := range occurrences(line, "delete") {
		if args, ok := strings.CutPrefix(strings.TrimLeftFunc(line[end:], isIdentRune), "("); ok {
			return args, true
		}
	}
	return "", false
}

// occurrences yields the start and end of each occurrence of phrase, whose words may be
// separated by any white space.
func occurrences(text, phrase string) iter.Seq2[int, int] {
	first, others, _ := strings.Cut(phrase, " ")
	return func(yield func(start, end int) bool) {
		for _, rest, found := strings.Cut(text, first); found; _, rest, found = strings.Cut(rest, first) {
			if tail, ok := cutWords(rest, others); ok && !yield(len(text)-len(rest)-len(first), len(text)-len(tail)) {
				return
			}
		}
	}
}

// cutWords removes the given words, each after white space, from the start of s.
func cutWords(s, words string) (rest string, ok bool) {
	for word := range strings.FieldsSeq(words) {
		trimmed := trimSpace(s)
		if len(trimmed) == len(s) || !strings.HasPrefix(trimmed, word) {
			return "", false
		}
		s = trimmed[len(word):]
	}
	return s, true
}

func firstField(s string) string {
	for field := range strings.FieldsSeq(s) {
		return field
	}
	return ""
}

func trimSpace(s string) string { return strings.TrimLeftFunc(s, unicode.IsSpace) }

func isIdentRune(r rune) bool { return r == '_' || unicode.IsLetter(r) || unicode.IsDigit(r) }
