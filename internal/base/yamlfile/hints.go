package yamlfile

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/goccy/go-yaml/parser"
	"github.com/goccy/go-yaml/token"
)

// This file names the usual mistakes of typed and pasted text, which the parser's own errors obscure.

// clarify returns a plainer error than the parser's if its line has such a mistake.
func clarify(err error, text string) error {
	number, _ := Locate(err, 0)
	lines := strings.Split(text, "\n")
	if number < 1 || number > len(lines) {
		return err
	}
	switch line := strings.TrimLeft(lines[number-1], " "); {
	case strings.HasPrefix(line, "\t"):
		return &Error{number, "the line is indented with a tab, but YAML allows only spaces"}
	case strings.HasPrefix(line, "```"):
		return &Error{number, "the line is a Markdown code fence, which is not YAML: delete it"}
	}
	// A mistake is named only if its correction works. The parser may blame the line before it.
	for _, n := range []int{number, nextEntry(lines, number)} {
		for _, correct := range []correction{unindent, quoteValue} {
			if corrected, advice := correct(lines[n-1]); advice != "" && parsesThrough(lines, n, corrected) {
				return &Error{n, advice}
			}
		}
	}
	return err
}

// nextEntry returns the number of the next line that is neither blank nor a comment, or else number.
func nextEntry(lines []string, number int) int {
	return number + 1 + slices.IndexFunc(lines[number:], func(line string) bool {
		line = strings.TrimSpace(line)
		return line != "" && line[0] != '#'
	})
}

// parsesThrough reports whether the lines up to the given one are valid once that is replaced.
func parsesThrough(lines []string, number int, replacement string) bool {
	_, err := parse(strings.Join(append(slices.Clone(lines[:number-1]), replacement), "\n"), parser.AllowDuplicateMapKey())
	return err == nil
}

// A correction returns a line without one kind of mistake, and what to tell the user. The advice is ""
// if the line cannot have that mistake.
type correction func(line string) (corrected, advice string)

var (
	// pastedSection matches a line such as those of a report, with the report's indentation.
	pastedSection = regexp.MustCompile(`^ +([a-z]+): \{.*\{.*\}`)
	// blockValue matches a key or a dash, and an unquoted value.
	blockValue = regexp.MustCompile(`^( *(?:- +)?[^\s:{\["'-][^\s:]*: +| *- +)([^\s"'{|>#].*?)\s*$`)
)

func unindent(line string) (corrected, advice string) {
	if m := pastedSection.FindStringSubmatch(line); m != nil {
		return strings.TrimLeft(line, " "), m[1] + " starts a section, so remove the indentation of its line"
	}
	return line, ""
}

func quoteValue(line string) (corrected, advice string) {
	m := blockValue.FindStringSubmatch(line)
	if m == nil {
		return line, ""
	}
	value := m[2]
	if !strings.ContainsAny(value[:1], "*&![@`%") && !strings.Contains(value+" ", ": ") {
		return line, ""
	}
	return m[1] + strconv.Quote(value), quotingAdvice(value)
}

func quotingAdvice(value string) string {
	cause := "a colon before a space"
	if !strings.Contains(value+" ", ": ") {
		cause = value[:1] + " at its start"
	}
	return fmt.Sprintf("the value has %s, so put it in quotes: %q", cause, value)
}

// unquotedPattern matches a word that starts with *, up to the colon of a key or the end of a value.
var unquotedPattern = regexp.MustCompile(`(?:^|[\s\[{,])(\*[^\s,\]}]*?):?(?:[\s,\]}]|$)`)

// checkPatterns returns an error for a pattern such as *.go without quotes. YAML reads it as an
// alias, which a file without anchors cannot mean.
func checkPatterns(tokens token.Tokens, text string) error {
	first := func(kind token.Type) int {
		return slices.IndexFunc(tokens, func(t *token.Token) bool { return t.Type == kind })
	}
	alias := first(token.AliasType)
	if alias < 0 || first(token.AnchorType) >= 0 {
		return nil
	}
	number, lines := tokens[alias].Position.Line, strings.Split(text, "\n")
	if number < 1 || number > len(lines) {
		return nil
	}
	m := unquotedPattern.FindStringSubmatch(lines[number-1])
	if m == nil {
		return nil
	}
	return &Error{number, quotingAdvice(m[1])}
}

// oddSpace matches a character that only looks like a space, in the indentation or around the colon
// of a key. Text that is pasted from a web page often has no-break spaces there.
var oddSpace = regexp.MustCompile(`(?m)^[ -]*[^\s#"']*?([\x{A0}\x{2000}-\x{200B}\x{202F}\x{3000}])`)

// OddSpaceHint returns a clause for the end of an error about text. It names the first odd
// space, which may be the invisible cause, and is "" if there is none.
func OddSpaceHint(text []byte) string {
	m := oddSpace.FindSubmatchIndex(text)
	if m == nil {
		return ""
	}
	space, _ := utf8.DecodeRune(text[m[2]:])
	line := bytes.Count(text[:m[2]], []byte("\n")) + 1
	return fmt.Sprintf("; line %d has the character %U, which YAML does not read as a space", line, space)
}
