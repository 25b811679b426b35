package kafkatest

import (
	"context"
	"crypto/sha256"
	"fmt"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file keeps the records for a topic in StopAt from its consumers.
//
// They go to a twin of the topic, which no client is shown. So kfake still checks the sequence
// numbers of an idempotent producer, and the topic itself holds only the messages of the test.

const twinPrefix = "deliverytest_stopped_"

func isTwin(t kmsg.MetadataResponseTopic) bool {
	return t.Topic != nil && strings.HasPrefix(*t.Topic, twinPrefix)
}

// A topicRef names a topic as a request or an answer does, which has either of these.
type topicRef struct {
	name string
	id   [16]byte
}

// twinOf returns the twin of a topic, which it creates if it must.
func (s *server) twinOf(topic string) (topicRef, error) {
	name := fmt.Sprintf("%s%x", twinPrefix, sha256.Sum256([]byte(topic))) // the topic may have the longest name that is allowed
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

// divert readdresses the stopped publishes of a request. It returns the function that undoes that in the answer.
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
