package state

import (
	"maps"
	"slices"
	"strings"
)

// A Request is one by HTTP that has taken effect.
type Request struct {
	Name string
	// Resource is set if it replaces the effect of an earlier request with the same.
	Resource string
	Row      Row
	// Volatile holds the tokens and signatures in it, which right code may renew at any time.
	Volatile []string
}

// RequestRow returns the row for the body of a request, and the named parts of its URL.
func RequestRow(url map[string]string, body []byte) Row {
	row := Row{}
	if len(body) > 0 {
		row = Envelope("", "", nil, body).unfolded()
	}
	for name, value := range url {
		row[name] = Quote(TextOf([]byte(value)))
	}
	return row
}

// AddRequest returns the requests that are in effect after q.
func AddRequest(earlier []Request, q Request) []Request {
	isReplaced := func(e Request) bool { return e.Resource != "" && e.Resource == q.Resource }
	return append(slices.DeleteFunc(slices.Clone(earlier), isReplaced), q)
}

// Calls returns the entries for requests. A volatile value is hidden, and so is not compared, unless it is known.
func Calls(requests []Request, messages []string, tables map[string][]string) (entries Snapshot) {
	for _, q := range requests {
		row := maps.Clone(q.Row)
		for _, text := range q.Volatile {
			if IsKnown(text, messages, tables) {
				continue
			}
			for name, literal := range row {
				value := unquote(literal)
				if value == text || len(text) >= ShortestSecret && strings.Contains(value, text) {
					row[name] = Quote(strings.ReplaceAll(value, text, Hidden))
				}
			}
		}
		entries = append(entries, Entry{Source: CallPrefix + q.Name, Row: row})
	}
	return entries
}
