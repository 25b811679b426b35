package sqstest

import (
	"errors"
	"fmt"
	"maps"
	"net/url"
	"strconv"
	"strings"
)

// This file creates the queues and topics that the test declares.

// A declaration holds the options of one call of [Queue] or [Topic].
type declaration struct {
	attributes    Attributes
	redrive       *Redrive
	subscriptions []Subscription
}

func (a Attributes) addToQueue(d *declaration)   { maps.Copy(d.attributes, a) }
func (a Attributes) addToTopic(d *declaration)   { maps.Copy(d.attributes, a) }
func (r Redrive) addToQueue(d *declaration)      { d.redrive = &r }
func (s Subscription) addToTopic(d *declaration) { d.subscriptions = append(d.subscriptions, s) }

// declareQueue creates a queue unless it exists, as it does when Start is called again after a crash.
func (s *server) declareQueue(name string, options []QueueOption) error {
	d := declaration{attributes: Attributes{}}
	for _, option := range options {
		option.addToQueue(&d)
	}
	attributes := object{}
	for key, value := range d.attributes {
		attributes[key] = value
	}
	if strings.HasSuffix(name, fifoSuffix) {
		attributes["FifoQueue"] = "true"
	}
	if r := d.redrive; r != nil {
		if r.MaxReceiveCount < 1 {
			return errors.New("the Redrive needs a MaxReceiveCount")
		}
		attributes["RedrivePolicy"] = fmt.Sprintf(`{"deadLetterTargetArn": %q, "maxReceiveCount": %d}`, arnOf("sqs", nameIn(r.Queue)), r.MaxReceiveCount)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.queues[name] != nil {
		return nil
	}
	_, err := s.manageQueue("CreateQueue", object{"QueueName": name, "Attributes": attributes})
	return err
}

// declareTopic creates a topic and its subscriptions, unless the topic exists.
func (s *server) declareTopic(name string, options []TopicOption) error {
	d := declaration{attributes: Attributes{}}
	for _, option := range options {
		option.addToTopic(&d)
	}
	if strings.HasSuffix(name, fifoSuffix) {
		d.attributes["FifoTopic"] = "true"
	}
	requests := []url.Values{d.attributes.addTo(url.Values{"Action": {"CreateTopic"}, "Name": {name}})}
	for _, sub := range d.subscriptions {
		attributes := Attributes{"RawMessageDelivery": strconv.FormatBool(sub.Raw)}
		maps.Copy(attributes, sub.Attributes)
		requests = append(requests, attributes.addTo(url.Values{
			"Action": {"Subscribe"}, "TopicArn": {arnOf("sns", name)}, "Protocol": {"sqs"}, "Endpoint": {arnOf("sqs", nameIn(sub.Queue))},
		}))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.topics[name] != nil {
		return nil
	}
	for _, form := range requests {
		if _, err := s.manageTopic(form); err != nil {
			return err
		}
	}
	return nil
}

// addTo adds a to a request to SNS, and returns that request.
func (a Attributes) addTo(form url.Values) url.Values {
	for i, name := range sortedKeys(a) {
		form.Set(fmt.Sprintf("Attributes.entry.%d.key", i+1), name)
		form.Set(fmt.Sprintf("Attributes.entry.%d.value", i+1), a[name])
	}
	return form
}
