package state

import (
	"maps"
	"slices"
	"strings"
)

// A Request is an HTTP request of the service that has taken effect at a stubbed API.
type Request struct {
	// Name is the request's method, host and path, such as "POST mail.test/send".
	Name string
	// Resource is the URL of an idempotent request, such as a PUT, and is empty for others. The
	// request replaces the effect of any earlier request with the same Resource.
	Resource string
	// Row holds the fields of the request's body and the parameters of its URL.
	Row Row
	// Volatile holds the tokens and signatures in the request, which correct code may renew at any
	// time.
	Volatile []string
}

// RequestRow returns the fields of an HTTP request: the fields of its body, and one field for each
// element of url, which maps the name of a path segment or query parameter to its value.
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

// AddRequest returns the requests that are in effect once q follows the earlier requests. If q has
// a Resource, it replaces the earlier requests for that resource. The slice earlier is not
// modified.
func AddRequest(earlier []Request, q Request) []Request {
	isReplaced := func(e Request) bool { return e.Resource != "" && e.Resource == q.Resource }
	return append(slices.DeleteFunc(slices.Clone(earlier), isReplaced), q)
}

// Calls converts the service's HTTP requests to entries of the run's final state, one for each
// request. It replaces a request's volatile values, such as access tokens, by [Hidden], so that
// they are not compared. A value that also occurs in the test's messages or in the tables is
// ordinary data, and is kept.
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
