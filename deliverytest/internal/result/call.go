package result

import (
	"maps"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Hidden stands for a secret.
const Hidden = "xxxxx"

// A Request is one by HTTP that has taken effect.
type Request struct {
	Name string
	// Resource is set if it replaces the effect of an earlier request with the same.
	Resource string
	Row      Row
	// Secrets holds the values in it that may be secret.
	Secrets []string
}

// RequestRow returns the row for the body of a request, and the named parts of its URL.
func RequestRow(url map[string]string, body []byte) Row {
	row := Row{}
	if len(body) > 0 {
		row = Envelope("", "", nil, body)
	}
	for name, value := range url {
		row[name] = quote(textOf([]byte(value)))
	}
	return row
}

// AddRequest returns the requests that are in effect after q.
func AddRequest(earlier []Request, q Request) []Request {
	return append(slices.DeleteFunc(slices.Clone(earlier), func(e Request) bool { return e.Resource != "" && e.Resource == q.Resource }), q)
}

// Calls returns the entries for requests. Their shape does not tell a secret from an ID, but their origin
// does: what may be a secret is hidden, unless it is in the messages of the test, or is a value in a table.
func Calls(requests []Request, messages []string, tables map[string][]string) (entries Result) {
	for _, q := range requests {
		row := maps.Clone(q.Row)
		for name, literal := range row {
			if text := unquote(literal); slices.Contains(q.Secrets, text) && !IsKnown(text, messages, tables) {
				row[name] = quote(Hidden)
			}
		}
		entries = append(entries, Entry{Source: Call + q.Name, Row: row})
	}
	return entries
}

// IsKnown reports whether text is a word in one of the messages, or a whole value in a table.
func IsKnown(text string, messages []string, tables map[string][]string) bool {
	literal := quote(text)
	for _, rows := range tables {
		if slices.ContainsFunc(rows, func(row string) bool { return strings.Contains(row, literal) }) {
			return true
		}
	}
	return slices.ContainsFunc(messages, func(m string) bool {
		parts := strings.Split(m, text)
		for i := 1; i < len(parts); i++ {
			before, _ := utf8.DecodeLastRuneInString(parts[i-1])
			if after, _ := utf8.DecodeRuneInString(parts[i]); !unicode.In(before, unicode.L, unicode.N) && !unicode.In(after, unicode.L, unicode.N) {
				return true
			}
		}
		return false
	})
}
