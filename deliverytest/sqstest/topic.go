package sqstest

import (
	"encoding/base64"
	"encoding/xml"
	"fmt"
	"maps"
	"net/url"
	"strings"
)

// This file serves Publish and PublishBatch of SNS, and collects what moto delivers to the subscribed queues.

// maxTopicBytes is the largest size of a message or a batch for a topic.
const maxTopicBytes = 256 << 10

// A topic is an SNS topic. It is guarded by server.mu.
type topic struct {
	destination
	// subscriptions maps the last part of each subscription's ARN to the name of its queue.
	subscriptions map[string]string
}

// members returns the elements of a list in a request of the query protocol. For the prefix "Tags.member",
// the parameter "Tags.member.1.Key" becomes "Key" in the first element.
func members(form url.Values, prefix string) (list []url.Values) {
	for {
		member := url.Values{}
		start := fmt.Sprintf("%s.%d.", prefix, len(list)+1)
		for name, values := range form {
			if rest, ok := strings.CutPrefix(name, start); ok {
				member[rest] = values
			}
		}
		if len(member) == 0 {
			return list
		}
		list = append(list, member)
	}
}

// A published is the result for one message that a topic has taken.
type published struct {
	Id             string `xml:",omitempty"`
	MessageId      string
	SequenceNumber string `xml:",omitempty"`
}

func newPublished(t *topic, p *publish) published {
	result := published{Id: p.entryID, MessageId: p.id}
	if t.isFIFO() {
		result.SequenceNumber = p.sequenceNumber()
	}
	return result
}

func (c *client) publishOne(form url.Values) ([]byte, error) {
	arn := form.Get("TopicArn") + form.Get("TargetArn")
	if form.Has("PhoneNumber") || strings.Contains(arn, ":endpoint/") {
		return nil, unsupported("a Publish to a phone number or to a mobile app")
	}
	t, publishes, err := c.preparePublishes(nameIn(arn), form)
	if err == nil {
		err = c.publishAll(&t.destination, publishes...)
	}
	switch {
	case err != nil:
		return nil, err
	case publishes[0].failure != nil:
		return nil, publishes[0].failure
	}
	type PublishResponse struct{ PublishResult published }
	return xml.Marshal(PublishResponse{newPublished(t, publishes[0])})
}

func (c *client) publishBatch(form url.Values) ([]byte, error) {
	t, publishes, err := c.preparePublishes(nameIn(form.Get("TopicArn")), members(form, "PublishBatchRequestEntries.member")...)
	if err == nil {
		err = c.publishBatchTo(&t.destination, maxTopicBytes, publishes)
	}
	if err != nil {
		return nil, err
	}
	type PublishBatchResponse struct {
		Successful []published   `xml:"PublishBatchResult>Successful>member"`
		Failed     []failedEntry `xml:"PublishBatchResult>Failed>member"`
	}
	var out PublishBatchResponse
	for _, p := range publishes {
		if p.failure == nil {
			out.Successful = append(out.Successful, newPublished(t, p))
		} else {
			out.Failed = append(out.Failed, newFailedEntry(p.entryID, p.failure))
		}
	}
	return xml.Marshal(out)
}

// preparePublishes returns the named topic, and a publish for each message of a request.
func (c *client) preparePublishes(name string, forms ...url.Values) (t *topic, publishes []*publish, err error) {
	for _, form := range forms {
		m := &content{
			body: form.Get("Message"), group: form.Get("MessageGroupId"), deduplicationID: form.Get("MessageDeduplicationId"),
			attributes: map[string]attribute{},
		}
		for _, entry := range members(form, "MessageAttributes.entry") {
			a := attribute{DataType: entry.Get("Value.DataType"), StringValue: entry.Get("Value.StringValue")}
			if entry.Has("Value.BinaryValue") {
				a.BinaryValue, err = base64.StdEncoding.DecodeString(entry.Get("Value.BinaryValue"))
				if err != nil {
					return nil, nil, invalid("InvalidParameter", "The attribute %s is not in base64", entry.Get("Name"))
				}
			}
			m.attributes[entry.Get("Name")] = a
		}
		submit := func() ([]copyInQueue, error) { return c.submitToTopic(name, form, m) }
		publishes = append(publishes, &publish{entryID: form.Get("Id"), content: m, subject: form.Get("Subject"), submit: submit})
	}
	c.mu.Lock()
	t = c.topics[name]
	c.mu.Unlock()
	if t == nil {
		c.refuseAll(name, errNoTopic, howToDeclare("Topic", name), publishes)
		return nil, nil, errNoTopic
	}
	return t, publishes, nil
}

// submitToTopic publishes a message on moto, sets the MessageId of its content m, and returns what the
// subscribed queues have got. The caller holds s.mu.
func (s *server) submitToTopic(name string, form url.Values, m *content) ([]copyInQueue, error) {
	t := s.topics[name]
	switch {
	case t == nil:
		return nil, errNoTopic
	case m.body == "":
		return nil, invalid("InvalidParameter", "Invalid parameter: Empty message")
	case m.size() > maxTopicBytes:
		return nil, invalid("InvalidParameter", "Invalid parameter: Message too long")
	}
	var queues []*queue
	for _, id := range sortedKeys(t.subscriptions) {
		q := s.queues[t.subscriptions[id]]
		if q == nil {
			return nil, unsupported("a publish to the topic " + name + " after its queue " + t.subscriptions[id] + " has been deleted")
		}
		if q.hasLeftovers {
			if err := s.sqs("PurgeQueue", object{"QueueUrl": q.name}, nil); err != nil {
				return nil, err
			}
		}
		q.hasLeftovers = true
		queues = append(queues, q)
	}

	form = maps.Clone(form)
	form.Del("Id")
	form.Del("TargetArn")
	form.Set("Action", "Publish")
	form.Set("TopicArn", arnOf("sns", name))
	if t.isFIFO() && m.deduplicationID != "" {
		form.Set("MessageDeduplicationId", m.deduplicationID) // moto makes none from the content
	} else if !t.isFIFO() {
		form.Del("MessageGroupId") // moto refuses it, although SNS passes it on for fair queues
	}
	body, err := s.sns(form)
	if err != nil {
		return nil, err
	}
	var out struct {
		MessageId string `xml:"PublishResult>MessageId"`
	}
	if err := xml.Unmarshal(body, &out); err != nil {
		return nil, err
	}
	m.id = out.MessageId
	return s.collect(queues, m)
}

// collect returns the copies of m that a topic has just delivered to the queues on moto. A queue has none
// if the filter policy of its subscription rejects m. The caller holds s.mu.
func (s *server) collect(queues []*queue, m *content) (copies []copyInQueue, err error) {
	for _, q := range queues {
		var out struct {
			Messages []struct{ MessageId, Body string }
		}
		// The request asks for no attributes, since moto fails on a binary one from a topic.
		if err := s.sqs("ReceiveMessage", object{"QueueUrl": q.name, "WaitTimeSeconds": 0}, &out); err != nil {
			return nil, err
		}
		for _, got := range out.Messages {
			delivered := *m
			delivered.id, delivered.body = got.MessageId, s.shown(got.Body)
			if isEnvelope := strings.Contains(got.Body, m.id); isEnvelope {
				delivered.attributes = nil // they are in the envelope
			}
			copies = append(copies, copyInQueue{queue: q.name, content: &delivered})
		}
	}
	return copies, nil
}
