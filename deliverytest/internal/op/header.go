package op

import (
	"regexp"
	"slices"

	"github.com/deliverylint/deliverylint/deliverytest/internal/words"
)

// A Header is one of a message. Its name may occur again.
type Header struct{ Name, Value string }

// idHeaders match the names of a header with the ID of a message, the most usual first.
var idHeaders = []*regexp.Regexp{words.IDHeader, words.FallbackIDHeader}

// WithHeaders returns m with the given headers. Unless m has an ID, one with a usual name becomes that.
// The values of a repeated name are joined.
func (m Message) WithHeaders(headers []Header) Message {
	for _, id := range idHeaders {
		i := slices.IndexFunc(headers, func(h Header) bool { return id.MatchString(h.Name) })
		if i >= 0 && m.ID == "" {
			m.ID = headers[i].Value
			headers = slices.Delete(slices.Clone(headers), i, i+1)
		}
	}
	m.Headers = map[string]string{}
	for _, h := range headers {
		if earlier, ok := m.Headers[h.Name]; ok {
			h.Value = earlier + ", " + h.Value
		}
		m.Headers[h.Name] = h.Value
	}
	return m
}

// IsForFailures reports whether a topic or queue is named like one that gets messages only after an error.
func IsForFailures(name string) bool { return words.FailureTopic.MatchString(name) }
