package sqstest

import (
	"crypto/md5"
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// This file has the contents of a message, and the form in which a consumer gets them.

// A content is what the sender has put into a message, and what SQS has added when it took the message.
// It does not change once a queue holds it.
type content struct {
	id, body               string
	group, deduplicationID string
	attributes             map[string]attribute
	// traceHeader is the system attribute AWSTraceHeader.
	traceHeader string
	// sequence orders the messages of a FIFO queue.
	sequence int64
	sent     time.Time
	// origin names the queue or topic to which the service has sent the message. It is "" for a message
	// from the test.
	origin string
}

// An attribute is the value of a message attribute, with the field names of the JSON protocol.
type attribute struct {
	DataType    string
	StringValue string `json:",omitempty"`
	BinaryValue []byte `json:",omitempty"`
}

// value returns the text or the bytes of a.
func (a attribute) value() string { return a.StringValue + string(a.BinaryValue) }

// sequenceNumber returns the SequenceNumber of c. It has 20 digits and does not fit into an int64, as on AWS.
func (c *content) sequenceNumber() string { return fmt.Sprintf("18%018d", c.sequence) }

// size returns the number of bytes that count toward the limit of a message or a batch.
func (c *content) size() int {
	n := len(c.body)
	for name, a := range c.attributes {
		n += len(name) + len(a.DataType) + len(a.value())
	}
	return n
}

// checkForQueue returns the error with which SQS refuses c although moto takes it, or nil. limit is the
// queue's MaximumMessageSize.
func (c *content) checkForQueue(limit int) error {
	const maxAttributes = 10
	isForbidden := func(r rune) bool { return r < ' ' && r != '\t' && r != '\n' && r != '\r' || r == 0xFFFE || r == 0xFFFF }
	switch {
	case c.body == "":
		return invalid("MissingParameter", "The request must contain the parameter MessageBody")
	case strings.ContainsFunc(c.body, isForbidden):
		return invalid("InvalidMessageContents", "The body has a character that XML does not allow")
	case len(c.attributes) > maxAttributes:
		return invalid("InvalidParameterValue", "A message may have at most %d attributes", maxAttributes)
	case c.size() > limit:
		return invalid("InvalidParameterValue", "A message may have at most %d bytes", limit)
	}
	return nil
}

// encode returns the delivery r as an element of the response to the request in. It has only the
// attributes that the request asks for.
func (r *receipt) encode(in receiveInput) object {
	m := r.message
	system := map[string]string{
		"SenderId":                         shownAccount,
		"SentTimestamp":                    strconv.FormatInt(m.sent.UnixMilli(), 10),
		"ApproximateFirstReceiveTimestamp": strconv.FormatInt(m.firstReceived.UnixMilli(), 10),
		"ApproximateReceiveCount":          strconv.Itoa(m.receives),
		"MessageGroupId":                   m.group,
		"AWSTraceHeader":                   m.traceHeader,
	}
	if r.queue.isFIFO() {
		system["MessageDeduplicationId"], system["SequenceNumber"] = m.deduplicationID, m.sequenceNumber()
	}
	wanted := slices.Concat(in.AttributeNames, in.MessageSystemAttributeNames)
	for name, value := range system {
		if value == "" || !slices.Contains(wanted, "All") && !slices.Contains(wanted, name) {
			delete(system, name)
		}
	}
	attributes := map[string]attribute{}
	for name, a := range m.attributes {
		if slices.ContainsFunc(in.MessageAttributeNames, func(pattern string) bool { return selects(pattern, name) }) {
			attributes[name] = a
		}
	}
	out := object{"MessageId": m.id, "ReceiptHandle": r.handle, "Body": m.body, "MD5OfBody": fmt.Sprintf("%x", md5.Sum([]byte(m.body)))}
	if len(system) > 0 {
		out["Attributes"] = system
	}
	if len(attributes) > 0 {
		out["MessageAttributes"], out["MD5OfMessageAttributes"] = attributes, checksumOf(attributes)
	}
	return out
}

// selects reports whether an element of MessageAttributeNames, such as "All" or "trace.*", asks for the
// named attribute.
func selects(pattern, name string) bool {
	prefix, isPrefix := strings.CutSuffix(pattern, ".*")
	return pattern == "All" || pattern == "*" || pattern == name || isPrefix && strings.HasPrefix(name, prefix)
}

// checksumOf returns MD5OfMessageAttributes.
func checksumOf(attributes map[string]attribute) string {
	var encoded []byte
	add := func(text string) {
		encoded = append(binary.BigEndian.AppendUint32(encoded, uint32(len(text))), text...)
	}
	for _, name := range sortedKeys(attributes) {
		a := attributes[name]
		add(name)
		add(a.DataType)
		if a.BinaryValue == nil {
			encoded = append(encoded, 1)
		} else {
			encoded = append(encoded, 2)
		}
		add(a.value())
	}
	return fmt.Sprintf("%x", md5.Sum(encoded))
}
