// Package phrase formats lists and words for messages and generated names.
package phrase

import (
	"fmt"
	"strings"
	"unicode/utf8"
)

// Abbreviate joins the first few names and counts the rest.
func Abbreviate(names []string) string {
	const shown = 3
	if len(names) > shown {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:shown], ", "), len(names)-shown)
	}
	return strings.Join(names, ", ")
}

// Count returns n with a noun whose plural is regular: "1 file", "2 files".
func Count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// Initial returns the first character of s, which may have several bytes.
func Initial(s string) string {
	_, size := utf8.DecodeRuneInString(s)
	return s[:size]
}

// UpperFirst returns s with its first character in upper case.
func UpperFirst(s string) string {
	first := Initial(s)
	return strings.ToUpper(first) + s[len(first):]
}

// LowerFirst returns s with its first character in lower case.
func LowerFirst(s string) string {
	first := Initial(s)
	return strings.ToLower(first) + s[len(first):]
}
