package kafkatest

import (
	"context"
	"crypto/sha256"
	"fmt"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file implements the test option StopAt, which withholds the service's records for certain
// topics from the consumers.
//
// The records go to a twin of the topic, a hidden topic that no client is shown. That way kfake
// still checks the sequence numbers of an idempotent producer, and the real topic holds only the
// test's messages.

// twinPrefix starts the name of each twin topic. If a topic is listed in the test option StopAt,
// the service's records for that topic go to a hidden twin instead, so that no consumer gets them.
const twinPrefix = "deliverytest_stopped_"

// isTwin reports whether t is a hidden topic that holds the records which the test option StopAt
// withholds from the consumers of another topic.
func isTwin(t kmsg.MetadataResponseTopic) bool {
	return t.Topic != nil && strings.HasPrefix(*t.Topic, twinPrefix)
}

// A topicRef identifies a topic as a request or a response does: by its name in older versions of
// the protocol, and by its ID in newer versions.
type topicRef struct {
	// name is the topic's name, or "" if the request or response identifies the topic by its ID.
	name string

	// id is the topic's UUID, or zero if the request or response identifies the topic by its name.
	id [16]byte
}

// twinOf returns the name and the ID of the hidden topic that gets the records which the test
// option StopAt withholds from the consumers of topic. It creates the hidden topic if necessary.
func (s *server) twinOf(topic string) (topicRef, error) {
	// The name has a hash, because the topic's own name may be too long to take a prefix.
	name := fmt.Sprintf("%s%x", twinPrefix, sha256.Sum256([]byte(topic)))
	if err := s.createTopics([]string{name}); err != nil {
		return topicRef{}, err
	}
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	request := kmsg.NewPtrMetadataRequest()
	request.Topics = []kmsg.MetadataRequestTopic{{Topic: &name}}
	response, err := request.RequestWith(ctx, s.admin)
	if err != nil {
		return topicRef{}, err
	}
	return topicRef{name, response.Topics[0].TopicID}, nil
}

// divert changes a produce request so that the records for topics in the test option StopAt go to
// hidden topics, which no consumer reads. It returns a function that puts the original topics back
// into the response.
func (c *client) divert(request *kmsg.ProduceRequest, publishes []*publish) (restore func(*kmsg.ProduceResponse), err error) {
	isStopped := map[string]bool{}
	for _, p := range publishes {
		isStopped[p.Topic] = p.isStopped
	}
	originals := map[topicRef]topicRef{}
	for i := range request.Topics {
		t := &request.Topics[i]
		c.mu.Lock()
		topic := c.nameOf(t.Topic, t.TopicID)
		c.mu.Unlock()
		if !isStopped[topic] {
			continue
		}
		twin, err := c.twinOf(topic)
		if err != nil {
			return nil, fmt.Errorf("stopping a publish to %s: %w", topic, err)
		}
		if t.Topic == "" {
			twin.name = ""
		} else {
			twin.id = [16]byte{}
		}
		originals[twin] = topicRef{t.Topic, t.TopicID}
		t.Topic, t.TopicID = twin.name, twin.id
	}
	return func(response *kmsg.ProduceResponse) {
		for i := range response.Topics {
			t := &response.Topics[i]
			if original, ok := originals[topicRef{t.Topic, t.TopicID}]; ok {
				t.Topic, t.TopicID = original.name, original.id
			}
		}
	}, nil
}

var _ op.SelfConsumer = (*client)(nil)

func (c *client) OwnTopics() (topics []string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for at := range c.isStored {
		if _, reads := c.fetched[at.topic]; reads {
			topics = append(topics, at.topic)
		}
	}
	return topics
}
