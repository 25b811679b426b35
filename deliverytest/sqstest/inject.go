package sqstest

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file sends the test's messages. Their fields Queue and Topic hold plain names here.

// missing says what the process must do before the test can send m, as [op.Delivery.Missing] does.
func (c *client) missing(m Message) (string, error) {
	isFIFO := strings.HasSuffix(m.Queue+m.Topic, fifoSuffix)
	switch {
	case (m.Queue == "") == (m.Topic == ""):
		return "", errors.New("a Message needs either a Queue or a Topic")
	case isFIFO && m.Group == "":
		return "", errors.New("a Message to " + m.Queue + m.Topic + " needs a Group")
	case !isFIFO && m.DeduplicationID != "":
		return "", errors.New("only a Message to a FIFO queue or topic can have a DeduplicationID")
	case !utf8.ValidString(m.Body):
		return "", errors.New("the Body of a Message must be text. Encode binary data as its producer does, such as in base64")
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if m.Queue != "" {
		if !c.polled[m.Queue] {
			return "receive messages from the queue " + m.Queue, nil
		}
		return "", nil
	}
	t := c.topics[m.Topic]
	if t == nil {
		return "create the topic " + m.Topic + ", which Start does not declare with sqstest.Topic,", nil
	}
	for _, name := range t.subscriptions {
		if c.polled[name] {
			return "", nil
		}
	}
	return "receive messages from a queue that is subscribed to " + m.Topic, nil
}

// inject sends m with the given body, as [op.Delivery.Try] does. The message gets no delay and is not
// deduplicated, since it stands for a delivery.
func (s *server) inject(m Message, body string) (missing string, err error) {
	m.Body = body
	key, err := json.Marshal(m)
	if err != nil {
		return "", err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	copies, err := s.history.copiesOf(string(key), func() ([]copyInQueue, error) { return s.newCopies(m, cmp.Or(m.ID, uuidOf(string(key)))) })
	if err != nil {
		return "", fmt.Errorf("sending the Message to %s: %w", m.Queue+m.Topic, err)
	}
	isRead := false
	for _, c := range copies {
		if q := s.queues[c.queue]; q != nil {
			q.add(&message{content: c.content})
			if q.isFIFO() {
				s.history.first(q.keyOf(c.content), c.content) // The queue drops a retry with the same ID.
			}
			isRead = isRead || q.isRead
		}
	}
	s.wake()
	switch {
	case isRead:
		return "", nil
	case m.Topic != "":
		return "", fmt.Errorf("the Message to %s reaches no queue that the program reads. Check the filter policies", m.Topic)
	}
	return "keep the queue " + m.Queue, nil
}

// newCopies returns what the queues get of m, which has the given MessageId. The caller holds s.mu.
func (s *server) newCopies(m Message, id string) ([]copyInQueue, error) {
	c := &content{id: id, body: m.Body, group: m.Group, attributes: map[string]attribute{}, sent: time.Now(), sequence: s.history.nextSequence()}
	if strings.HasSuffix(m.Queue+m.Topic, fifoSuffix) {
		c.deduplicationID = cmp.Or(m.DeduplicationID, id)
	}
	form := url.Values{"Message": {m.Body}, "MessageGroupId": {m.Group}}
	for i, name := range sortedKeys(m.Attributes) {
		c.attributes[name] = attribute{DataType: "String", StringValue: m.Attributes[name]}
		entry := fmt.Sprintf("MessageAttributes.entry.%d.", i+1)
		form.Set(entry+"Name", name)
		form.Set(entry+"Value.DataType", "String")
		form.Set(entry+"Value.StringValue", m.Attributes[name])
	}
	if m.Queue != "" {
		if err := c.checkForQueue(maxQueueBytes); err != nil {
			return nil, err
		}
		return []copyInQueue{{queue: m.Queue, content: c}}, nil
	}
	copies, err := s.submitToTopic(m.Topic, form, c)
	for _, delivered := range copies {
		// Replace the random IDs of moto. As on AWS, the ID in a queue is not the one in the envelope.
		delivered.body = strings.ReplaceAll(delivered.body, c.id, id)
		delivered.id = uuidOf(delivered.queue + " " + id)
	}
	return copies, err
}

// uuidOf returns a UUID that depends only on text.
func uuidOf(text string) string {
	const versionOfAWS = 4
	sum := sha256.Sum256([]byte(text))
	return op.UUID(sum[:], versionOfAWS)
}
