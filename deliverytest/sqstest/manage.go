package sqstest

import (
	"encoding/json"
	"encoding/xml"
	"fmt"
	"maps"
	"net/url"
	"strconv"
	"strings"
)

// This file forwards the requests that manage queues, topics and subscriptions to moto, and follows what
// they change. The callers of manageQueue and manageTopic hold server.mu.

// maxDelay is the highest value of DelaySeconds.
const maxDelay = 900

// manageQueue carries out a request to SQS that is not about a single message.
func (s *server) manageQueue(action string, in object) (object, error) {
	name, _ := in["QueueName"].(string)
	if queueURL, ok := in["QueueUrl"].(string); ok {
		name = nameIn(queueURL)
		in["QueueUrl"] = name
	}
	if action != "CreateQueue" && action != "ListQueues" {
		if _, err := s.queueAt(name); err != nil {
			return nil, err
		}
	}
	attributes := map[string]string{}
	forMoto, _ := in["Attributes"].(object)
	for key, value := range forMoto {
		attributes[key] = fmt.Sprint(value)
		forMoto[key] = s.own(attributes[key])
	}
	// moto must not delay a message, or the server could not collect what a topic has delivered.
	delete(forMoto, "DelaySeconds")
	if err := checkQueue(action, name, attributes); err != nil {
		return nil, err
	}
	var raw json.RawMessage
	if err := s.sqs(action, in, &raw); err != nil {
		return nil, err
	}
	out := object{}
	if raw != nil {
		if err := json.Unmarshal([]byte(s.shown(string(raw))), &out); err != nil {
			return nil, err
		}
	}
	switch q := s.queues[name]; {
	case action == "CreateQueue" && q == nil:
		s.queues[name] = newQueue(name)
		s.queues[name].attributes = attributes
	case action == "SetQueueAttributes":
		maps.Copy(q.attributes, attributes)
	case action == "GetQueueAttributes":
		q.correctAttributes(out)
	case action == "PurgeQueue":
		q.messages = nil
	case action == "DeleteQueue":
		delete(s.queues, name)
		s.wake()
	}
	return out, nil
}

// checkQueue returns the error with which SQS refuses the attributes of a queue although moto takes them, or nil.
func checkQueue(action, name string, attributes map[string]string) error {
	if action == "CreateQueue" && strings.HasSuffix(name, fifoSuffix) && !strings.EqualFold(attributes["FifoQueue"], "true") {
		return invalid("InvalidParameterValue", "Only a queue with the attribute FifoQueue may have a name that ends in .fifo")
	}
	if text, isSet := attributes["DelaySeconds"]; isSet {
		if n, err := strconv.Atoi(text); err != nil || n < 0 || n > maxDelay {
			return invalid("InvalidAttributeValue", "DelaySeconds must be between 0 and %d", maxDelay)
		}
	}
	return nil
}

// correctAttributes replaces the values that moto cannot know in its response to GetQueueAttributes.
func (q *queue) correctAttributes(out object) {
	attributes, _ := out["Attributes"].(object)
	known := q.counts()
	known["DelaySeconds"] = q.number("DelaySeconds", 0)
	for name, n := range known {
		if attributes[name] != nil {
			attributes[name] = strconv.Itoa(n)
		}
	}
}

// manageTopic carries out a request to SNS that publishes nothing.
func (s *server) manageTopic(form url.Values) ([]byte, error) {
	action, queueName := form.Get("Action"), nameIn(form.Get("Endpoint"))
	switch {
	case action != "Subscribe":
	case form.Get("Protocol") != "sqs":
		// moto would connect to an HTTP endpoint itself, from outside the sandbox.
		return nil, unsupported(fmt.Sprintf("a subscription with the protocol %q. Only a queue can be subscribed", form.Get("Protocol")))
	case s.queues[queueName] == nil:
		return nil, fmt.Errorf("the queue %q is subscribed to a topic before it exists. %s", queueName, howToDeclare("Queue", queueName))
	}
	body, err := s.sns(form)
	if err != nil {
		return nil, err
	}
	switch t := s.topics[nameIn(form.Get("TopicArn"))]; {
	case action == "CreateTopic" && s.topics[form.Get("Name")] == nil:
		t = &topic{destination{"sns", form.Get("Name"), map[string]string{}}, map[string]string{}}
		for _, entry := range members(form, "Attributes.entry") {
			t.attributes[entry.Get("key")] = entry.Get("value")
		}
		s.topics[t.name] = t
	case action == "Unsubscribe":
		for _, t := range s.topics {
			delete(t.subscriptions, nameIn(form.Get("SubscriptionArn")))
		}
	case t == nil: // the request names no topic, or deletes one that does not exist
	case action == "SetTopicAttributes":
		t.attributes[form.Get("AttributeName")] = form.Get("AttributeValue")
	case action == "DeleteTopic":
		delete(s.topics, t.name)
	case action == "Subscribe":
		var out struct {
			ARN string `xml:"SubscribeResult>SubscriptionArn"`
		}
		err = xml.Unmarshal(body, &out)
		t.subscriptions[nameIn(out.ARN)] = queueName
	}
	return body, err
}
