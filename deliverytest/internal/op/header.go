package op

import (
	"regexp"
	"slices"

	"github.com/deliverylint/deliverylint/deliverytest/internal/words"
)

// A Header is a header of a published message. A message may have several headers with the same
// name.
type Header struct {
	// Name is the header's name, such as "message-id".
	Name string

	// Value is the header's value as text.
	Value string
}

// idHeaders match the names of headers that usually hold the ID of a message. A header that matches
// the first pattern is preferred.
var idHeaders = []*regexp.Regexp{words.IDHeader, words.FallbackIDHeader}

// WithHeaders returns a copy of m whose Headers field holds the given headers. The values of a
// repeated name are joined with commas. If m has no ID, a header with a typical name for an ID,
// such as "message-id", becomes the ID and is left out of Headers.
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

// IsForFailures reports whether the name of a topic or queue, such as "orders.dlq" or
// "orders-retry", suggests that the topic or queue gets messages only after an error.
func IsForFailures(name string) bool { return words.FailureTopic.MatchString(name) }
