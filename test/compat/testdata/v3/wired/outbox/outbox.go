// Package outbox is a transactional outbox behind the program's broker clients. A wrapped
// client call whose context carries a transaction stores its message in that transaction,
// and a relay sends it after the commit. Delivery is at least once.
package outbox

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"
)

// A Message is a stored client call. Type is its route. Messages of a route with the same
// AggregateType and AggregateID, by default Topic and Key, are a sequence and keep their order.
type Message struct {
	ID, Type, AggregateType, AggregateID, Topic string
	Key, Payload                                []byte
	Headers                                     []Header
}

// A Header is a message header.
type Header struct {
	Key   string `json:"key"`
	Value []byte `json:"value"`
}

const insertMessage = `
INSERT INTO outbox (id, aggregatetype, aggregateid, type, payload, topic, message_key, headers, tombstone)
VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9)`

// insertArgs returns the arguments of insertMessage.
func (m *Message) insertArgs() ([]any, error) {
	if slices.ContainsFunc(m.Headers, func(h Header) bool { return !utf8.ValidString(h.Key) }) {
		return nil, errors.New("a header key is not valid UTF-8")
	}
	id, idErr := newID()
	headers, err := json.Marshal(m.Headers)
	return []any{
		id, cmp.Or(m.AggregateType, fitColumn(m.Topic)), cmp.Or(m.AggregateID, fitColumn(string(m.Key))), m.Type,
		append([]byte{}, m.Payload...), m.Topic, sql.Null[[]byte]{V: m.Key, Valid: m.Key != nil}, string(headers), m.Payload == nil,
	}, cmp.Or(idErr, err)
}

// fitColumn returns s if a varchar(255) of any character set can hold it, or else its hash.
func fitColumn(s string) string {
	if len(s) <= 255 && !strings.ContainsFunc(s, func(r rune) bool { return r < ' ' || r > '~' }) {
		return s
	}
	return fmt.Sprintf("%x", sha256.Sum256([]byte(s)))
}

// newID returns a random UUID.
func newID() (string, error) {
	var b [16]byte
	_, err := rand.Read(b[:])
	b[6], b[8] = b[6]&0x0f|0x40, b[8]&0x3f|0x80
	return fmt.Sprintf("%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:]), err
}
