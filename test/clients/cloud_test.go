package main

import (
	"fmt"
	"slices"

	"cloud.google.com/go/pubsub/v2/apiv1/pubsubpb"
	"cloud.google.com/go/pubsub/v2/pstest"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"

	programs "github.com/deliverylint/deliverylint/test/clients/programs/sqs"
)

// createQueue creates a queue on moto, and returns its URL.
func (r *run) createQueue(client *sqs.Client, name, visibility string) *string {
	queue, err := client.CreateQueue(r.ctx, &sqs.CreateQueueInput{QueueName: &name, Attributes: map[string]string{"VisibilityTimeout": visibility}})
	r.check(err)
	r.later(func() { r.checked(client.DeleteQueue(r.ctx, &sqs.DeleteQueueInput{QueueUrl: queue.QueueUrl})) })
	return queue.QueueUrl
}

func (r *run) sqsSource() source {
	r.broker = r.shared.moto
	client := programs.Connect(r.shared.moto)
	queue := r.createQueue(client, r.topic, "2")
	return source{
		send: func(ids ...string) {
			for _, id := range ids {
				r.checked(client.SendMessage(r.ctx, &sqs.SendMessageInput{QueueUrl: queue, MessageBody: &id}))
			}
		},
		owes: func() bool {
			out, err := client.GetQueueAttributes(r.ctx, &sqs.GetQueueAttributesInput{QueueUrl: queue, AttributeNames: []types.QueueAttributeName{"All"}})
			r.check(err)
			return out.Attributes["ApproximateNumberOfMessages"] != "0" || out.Attributes["ApproximateNumberOfMessagesNotVisible"] != "0"
		},
	}
}

// sqsSink is a queue that does not exist until it is repaired.
func (r *run) sqsSink() sink {
	client := programs.Connect(r.shared.moto)
	var s sink
	r.broker, s.struck = r.intercept(r.shared.moto)
	var queue *string
	s.repair = func() { queue = r.createQueue(client, r.topic+"-out", "3600") }
	var arrived []string
	s.arrived = func() []string {
		out, err := client.ReceiveMessage(r.ctx, &sqs.ReceiveMessageInput{QueueUrl: queue, MaxNumberOfMessages: 10, WaitTimeSeconds: 1})
		r.check(err)
		for _, m := range out.Messages {
			arrived = append(arrived, *m.Body)
		}
		return arrived
	}
	return s
}

const project = "projects/test/"

// pstest returns the run's server.
func (r *run) pstest() *pstest.Server {
	if r.pubsub == nil {
		r.pubsub = pstest.NewServerWithAddress("127.0.0.1:0")
		r.later(func() { r.pubsub.Close() })
		r.broker = r.pubsub.Addr
	}
	return r.pubsub
}

// published returns the messages of a topic.
func (r *run) published(topic string) []*pstest.Message {
	return slices.DeleteFunc(r.pstest().Messages(), func(m *pstest.Message) bool { return m.Topic != topic })
}

func (r *run) pubsubSource() source {
	server := r.pstest()
	topic, subscription := project+"topics/"+r.topic, project+"subscriptions/"+r.topic
	r.checked(server.GServer.CreateTopic(r.ctx, &pubsubpb.Topic{Name: topic}))
	r.checked(server.GServer.CreateSubscription(r.ctx, &pubsubpb.Subscription{Name: subscription, Topic: topic, AckDeadlineSeconds: 10}))
	r.later(func() {
		r.checked(server.GServer.DeleteSubscription(r.ctx, &pubsubpb.DeleteSubscriptionRequest{Subscription: subscription}))
	})
	return source{
		send: func(ids ...string) {
			for _, id := range ids {
				server.Publish(topic, []byte(id), nil)
			}
		},
		// The deadlines of the outstanding messages pass.
		forget: func() {
			request := &pubsubpb.ModifyAckDeadlineRequest{Subscription: subscription}
			for _, m := range r.published(topic) {
				request.AckIds = append(request.AckIds, fmt.Sprint(m.ID, ":", m.Deliveries)) // as pstest forms them
			}
			r.checked(server.GServer.ModifyAckDeadline(r.ctx, request))
		},
		owes: func() bool {
			return slices.ContainsFunc(r.published(topic), func(m *pstest.Message) bool { return m.Acks == 0 })
		},
	}
}

// pubsubSink is a topic that does not exist until it is repaired.
func (r *run) pubsubSink() sink {
	server, topic := r.pstest(), project+"topics/"+r.topic+"-out"
	var s sink
	r.broker, s.struck = r.intercept(server.Addr)
	s.repair = func() { r.checked(server.GServer.CreateTopic(r.ctx, &pubsubpb.Topic{Name: topic})) }
	s.arrived = func() (ids []string) {
		for _, m := range r.published(topic) {
			ids = append(ids, string(m.Data))
		}
		return ids
	}
	return s
}
