// Package outbox implements a transactional outbox. Enqueue stores a message in
// the transaction of the change it describes, so both commit or neither does. A
// Relay then publishes the stored messages.
//
// Delivery is at least once: a relay that dies after publishing a row and before
// marking it publishes it again. Consumers must deduplicate by Message.ID.
//
// Messages with the same key are published in insertion order. That is also commit order if
// each transaction updates the entity's row before it calls Enqueue. Messages without a key
// share one.
package outbox

import (
	"cmp"
	"context"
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

// Owner is stored with each message, and a relay skips those of other owners. So services can share
// the table. A program may set it before it uses this package: to a name of its own if it has another broker
// than the other programs of the module, or to "" if its relay sends for all services. Waiting messages
// keep their owner, so let them drain before you change it.
var Owner = "example.org/wired/outbox"

// A Message is an event to publish. Its key is AggregateType with AggregateID if it has those, or else Key.
// If it has an AggregateType but no Topic, it needs an AggregateID and a Type.
type Message struct {
	// ID is the same in every delivery of the message. Enqueue generates one if it
	// is empty. It must be a UUID.
	ID string
	// AggregateType is the kind of entity, such as "order". It defaults to Topic.
	AggregateType string
	// AggregateID identifies the entity. It defaults to Key.
	AggregateID string
	// Type is the kind of event, such as "OrderPaid".
	Type string
	// Payload is the body. With a Topic, nil stays nil: a tombstone in Kafka.
	Payload []byte

	// Topic is the topic, subject or routing key. If it is empty, the publisher
	// derives one from AggregateType and also sends AggregateID and Type.
	Topic string
	// Key orders messages across topics. It is also the partition key, for brokers that have one.
	Key []byte
	// Headers are sent with the message.
	Headers []Header
}

// A Header is a message header. Key must be valid UTF-8 and may be repeated.
type Header struct {
	Key   string `json:"key"`
	Value []byte `json:"value"`
}

// A row whose type starts with callPrefix holds the arguments of a call. Its first header, which
// is not sent, keeps other relays from sending them as a message.
const callPrefix, callHeader = "outbox-call://", "outbox-envelope"

// ownerHeader is the first header of any other row, and is not sent. Its field "owner" has the row's Owner.
const ownerHeader = "outbox-owner"

// ownerMark returns the text with which the column headers starts in the rows of Owner.
func ownerMark() string {
	if Owner == "" {
		return `[{"key":"` + ownerHeader + `"}`
	}
	name, _ := json.Marshal(Owner) // a string always has an encoding
	return `[{"key":"` + ownerHeader + `","owner":` + string(name) + `}`
}

// TxKey is the key under which a transaction helper may put its *sql.Tx into a context.
type TxKey struct{}

const insertMessage = `
INSERT INTO outbox (id, aggregatetype, aggregateid, type, payload, topic, message_key, headers, tombstone)
VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9)`

// Enqueue stores msg in tx. The message is published after tx commits, and never if
// tx rolls back.
func Enqueue(ctx context.Context, tx *sql.Tx, msg Message) error {
	args, err := msg.insertArgs()
	if err != nil {
		return err
	}
	_, err = tx.ExecContext(ctx, insertMessage, args...)
	if err != nil {
		return fmt.Errorf("outbox: storing a message for %s %s: %w", msg.AggregateType, msg.AggregateID, err)
	}
	return nil
}

// insertArgs completes m and returns the arguments of insertMessage.
func (m *Message) insertArgs() (args []any, err error) {
	if err := m.setDefaults(); err != nil {
		return nil, err
	}
	headers, err := m.storedHeaders()
	key := sql.Null[[]byte]{V: m.Key, Valid: m.Key != nil}
	tombstone := m.Payload == nil && (m.Topic != "" || m.AggregateType == "")
	return []any{m.ID, m.AggregateType, m.AggregateID, m.Type, append([]byte{}, m.Payload...), m.Topic, key, headers, tombstone}, err
}

// storedHeaders returns the JSON for the column headers, whose first element tells which relay sends the row.
func (m *Message) storedHeaders() (string, error) {
	list := ownerMark()
	if strings.HasPrefix(m.Type, callPrefix) {
		list = `[{"key":"` + callHeader + `"}`
	}
	for _, h := range m.Headers {
		element, err := json.Marshal(h)
		if err != nil {
			return "", err
		}
		list += "," + string(element)
	}
	return list + "]", nil
}

// setDefaults checks the required fields and fills in the ID and the ordering key.
func (m *Message) setDefaults() (err error) {
	if m.Topic == "" && m.AggregateType != "" && (m.AggregateID == "" || m.Type == "") {
		return errors.New("outbox: a message needs a Topic, or an AggregateType, an AggregateID and a Type")
	}
	if slices.ContainsFunc(m.Headers, func(h Header) bool { return !utf8.ValidString(h.Key) }) {
		return errors.New("outbox: a header key is not valid UTF-8")
	}
	m.AggregateType = cmp.Or(m.AggregateType, fitColumn(m.Topic))
	m.AggregateID = cmp.Or(m.AggregateID, fitColumn(string(m.Key)))
	if m.ID == "" {
		m.ID, err = newID()
	}
	return err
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
