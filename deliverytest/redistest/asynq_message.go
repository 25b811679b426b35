package redistest

import (
	"cmp"
	"encoding/binary"
	"errors"
	"regexp"
	"slices"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file reads and writes the protocol buffers in which asynq stores tasks and heartbeats.

// These are the numbers of fields in asynq's file asynq.proto.
const (
	// The fields of TaskMessage.
	typeField, payloadField, idField, queueField, retryField   = 1, 2, 3, 4, 5
	timeoutField, uniqueKeyField, retentionField, headersField = 8, 10, 12, 15

	// queuesField is the field of ServerInfo that maps the names of queues to their priorities.
	queuesField = 5

	// The fields of an element of a map.
	keyField, valueField = 1, 2
)

// These are the wire types of protocol buffers that asynq uses.
const varintType, bytesType = 0, 2

// A protobuf holds the fields of a protocol buffer by their numbers.
type protobuf struct {
	// texts holds the values of each string, byte string or nested message.
	texts map[uint64][]string

	// numbers holds the value of each integer.
	numbers map[uint64]uint64
}

// errProtobuf is the error for an argument of a script that is not the expected protocol buffer.
var errProtobuf = errors.New("it sends a message that asynq " + asynqVersions + " does not send")

func parseProtobuf(encoded string) (protobuf, error) {
	p := protobuf{map[uint64][]string{}, map[uint64]uint64{}}
	for b := []byte(encoded); len(b) > 0; {
		tag, tagSize := binary.Uvarint(b)
		if tagSize <= 0 {
			return p, errProtobuf
		}
		n, size := binary.Uvarint(b[tagSize:])
		if size <= 0 {
			return p, errProtobuf
		}
		b = b[tagSize+size:]
		switch field, wireType := tag>>3, tag&7; {
		case wireType == varintType:
			p.numbers[field] = n
		case wireType == bytesType && n <= uint64(len(b)):
			p.texts[field] = append(p.texts[field], string(b[:n]))
			b = b[n:]
		default:
			return p, errProtobuf
		}
	}
	return p, nil
}

// text returns the value of a string field, or "" if p lacks the field.
func (p protobuf) text(field uint64) string {
	if texts := p.texts[field]; len(texts) > 0 {
		return texts[len(texts)-1]
	}
	return ""
}

// mapping returns the value of a map field. A value that is no string is returned as "".
func (p protobuf) mapping(field uint64) (map[string]string, error) {
	all := map[string]string{}
	for _, encoded := range p.texts[field] {
		element, err := parseProtobuf(encoded)
		if err != nil {
			return nil, err
		}
		all[element.text(keyField)] = element.text(valueField)
	}
	return all, nil
}

func appendNumber(b []byte, field, n uint64) []byte {
	return binary.AppendUvarint(binary.AppendUvarint(b, field<<3|varintType), n)
}

func appendText(b []byte, field uint64, text string) []byte {
	b = binary.AppendUvarint(b, field<<3|bytesType)
	return append(binary.AppendUvarint(b, uint64(len(text))), text...)
}

// A taskMessage holds the fields of asynq's TaskMessage that the proxy needs.
type taskMessage struct {
	// typeName is the task's type, such as "email:welcome".
	typeName string

	// payload, id and headers are what the task's handler gets.
	payload, id string
	headers     map[string]string

	// queueName is the name of the task's queue.
	queueName string

	// maxRetry is the number of retries after which the task is archived.
	maxRetry uint64

	// timeout is the time limit for one attempt, and retention is for how long the task is kept
	// after it is done. Both are in seconds.
	timeout, retention uint64

	// uniqueKey is the key of the lock that the option Unique takes, or "".
	uniqueKey string
}

func parseTaskMessage(encoded string) (taskMessage, error) {
	p, err := parseProtobuf(encoded)
	if err != nil {
		return taskMessage{}, err
	}
	headers, err := p.mapping(headersField)
	return taskMessage{
		typeName: p.text(typeField), payload: p.text(payloadField), id: p.text(idField), headers: headers,
		queueName: p.text(queueField), maxRetry: p.numbers[retryField], timeout: p.numbers[timeoutField],
		retention: p.numbers[retentionField], uniqueKey: p.text(uniqueKeyField),
	}, err
}

func (m taskMessage) encode() string {
	b := appendText(nil, typeField, m.typeName)
	b = appendText(b, payloadField, m.payload)
	b = appendText(b, idField, m.id)
	b = appendText(b, queueField, m.queueName)
	b = appendNumber(b, retryField, m.maxRetry)
	b = appendNumber(b, timeoutField, m.timeout)
	b = appendText(b, uniqueKeyField, m.uniqueKey)
	b = appendNumber(b, retentionField, m.retention)
	for name, text := range m.headers {
		b = appendText(b, headersField, string(appendText(appendText(nil, keyField, name), valueField, text)))
	}
	return string(b)
}

// randomID matches the kind of ID that asynq draws for each enqueue without the option TaskID.
var randomID = regexp.MustCompile(`^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$`)

// published returns the task as a message of the final state. It leaves out a random ID, which would
// make a task that is enqueued again look like a different task.
func (m taskMessage) published() op.Message {
	message := op.Message{Topic: m.typeName, Body: []byte(m.payload)}
	if !randomID.MatchString(m.id) {
		message.ID = m.id
	}
	headers := headersOf(m.headers)
	if m.queueName != defaultQueue {
		headers = append(headers, op.Header{Name: "(queue)", Value: m.queueName})
	}
	return message.WithHeaders(headers)
}

// headersOf returns the elements of a map as headers, sorted by their names.
func headersOf(values map[string]string) (headers []op.Header) {
	for name, text := range values {
		headers = append(headers, op.Header{Name: name, Value: text})
	}
	slices.SortFunc(headers, func(a, b op.Header) int { return cmp.Compare(a.Name, b.Name) })
	return headers
}
