package sqstest

import (
	"crypto/md5"
	"fmt"
)

// This file serves SendMessage and SendMessageBatch.

// maxQueueBytes is the largest size of a message or a batch for a queue.
const maxQueueBytes = 1 << 20

// A sendInput is the request SendMessage, or an entry of SendMessageBatch.
type sendInput struct {
	QueueUrl                string `json:",omitempty"`
	Id                      string `json:",omitempty"`
	MessageBody             string
	MessageGroupId          string               `json:",omitempty"`
	MessageDeduplicationId  string               `json:",omitempty"`
	DelaySeconds            *int                 `json:",omitempty"`
	MessageAttributes       map[string]attribute `json:",omitempty"`
	MessageSystemAttributes map[string]attribute `json:",omitempty"`
}

// A batchInput is a request to SQS with several entries for one queue.
type batchInput[Entry any] struct {
	QueueUrl string
	Entries  []Entry
}

func (c *client) sendMessage(in sendInput) (object, error) {
	q, publishes, err := c.prepareSends(in.QueueUrl, in)
	if err == nil {
		err = c.publishAll(&q.destination, publishes...)
	}
	switch {
	case err != nil:
		return nil, err
	case publishes[0].failure != nil:
		return nil, publishes[0].failure
	}
	return confirm(q, in, publishes[0]), nil
}

func (c *client) sendMessageBatch(in batchInput[sendInput]) (object, error) {
	q, publishes, err := c.prepareSends(in.QueueUrl, in.Entries...)
	if err == nil {
		err = c.publishBatchTo(&q.destination, maxQueueBytes, publishes)
	}
	if err != nil {
		return nil, err
	}
	successful, failed := []object{}, []failedEntry{}
	for i, p := range publishes {
		if p.failure == nil {
			successful = append(successful, confirm(q, in.Entries[i], p))
		} else {
			failed = append(failed, newFailedEntry(p.entryID, p.failure))
		}
	}
	return object{"Successful": successful, "Failed": failed}, nil
}

// prepareSends returns the queue with the given URL, and a publish for each message of a request.
func (c *client) prepareSends(queueURL string, inputs ...sendInput) (q *queue, publishes []*publish, err error) {
	for _, in := range inputs {
		m := &content{
			body: in.MessageBody, group: in.MessageGroupId, deduplicationID: in.MessageDeduplicationId,
			attributes: in.MessageAttributes, traceHeader: in.MessageSystemAttributes["AWSTraceHeader"].StringValue,
		}
		submit := func() ([]copyInQueue, error) { return c.submitToQueue(queueURL, in, m) }
		publishes = append(publishes, &publish{entryID: in.Id, content: m, submit: submit})
	}
	c.mu.Lock()
	q, err = c.queueAt(queueURL)
	c.mu.Unlock()
	if err != nil {
		c.refuseAll(nameIn(queueURL), err, howToDeclare("Queue", nameIn(queueURL)), publishes)
	}
	return q, publishes, err
}

// submitToQueue has moto check the message in, and sets the MessageId of its content m. The caller holds s.mu.
func (s *server) submitToQueue(queueURL string, in sendInput, m *content) ([]copyInQueue, error) {
	q, err := s.queueAt(queueURL)
	if err != nil {
		return nil, err
	}
	if err := m.checkForQueue(q.number("MaximumMessageSize", maxQueueBytes)); err != nil {
		return nil, err
	}
	if in.DelaySeconds != nil && *in.DelaySeconds < 0 {
		return nil, invalid("InvalidParameterValue", "DelaySeconds must be between 0 and %d", maxDelay)
	}
	var out struct{ MessageId string }
	in.QueueUrl, in.Id = q.name, ""
	q.hasLeftovers = true
	err = s.sqs("SendMessage", in, &out)
	m.id = out.MessageId
	return []copyInQueue{{q.name, m, in.DelaySeconds}}, err
}

// confirm returns the response for the message in, which q has taken as p. A duplicate has the MessageId
// of the first message, but its own checksums, since the SDKs verify those.
func confirm(q *queue, in sendInput, p *publish) object {
	out := object{"MessageId": p.id, "MD5OfMessageBody": fmt.Sprintf("%x", md5.Sum([]byte(in.MessageBody)))}
	if p.entryID != "" {
		out["Id"] = p.entryID
	}
	if len(in.MessageAttributes) > 0 {
		out["MD5OfMessageAttributes"] = checksumOf(in.MessageAttributes)
	}
	if q.isFIFO() {
		out["SequenceNumber"] = p.sequenceNumber()
	}
	return out
}
