// Package batches works on a batch in one loop and acknowledges it in another.
package batches

import (
	"context"
	"database/sql"
	"log"

	"cloud.google.com/go/pubsub/v2"
	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/nats-io/nats.go"
)

var db *sql.DB

func save(id string) error {
	_, err := db.Exec(`UPDATE orders SET paid = true WHERE id = $1`, id)
	return err
}

type envelope struct {
	id, order string
	ack, nack func()
}

// Receive wraps the messages for the workers below.
func Receive(ctx context.Context, sub *pubsub.Subscriber, out chan<- *envelope) error {
	return sub.Receive(ctx, func(_ context.Context, m *pubsub.Message) {
		out <- &envelope{m.ID, string(m.Data), m.Ack, m.Nack}
	})
}

// Collect passes on a batch whenever it is full.
func Collect(in <-chan *envelope, strict bool) {
	batch := map[string]*envelope{}
	for e := range in {
		if batch[e.id] = e; len(batch) < 50 {
			continue
		}
		if strict {
			rightFlag(batch)
		} else {
			wrongFlag(batch)
		}
		batch = map[string]*envelope{}
	}
}

func wrongFlag(batch map[string]*envelope) {
	again := map[string]bool{}
	for id, e := range batch {
		if err := save(e.order); err != nil { // want on-failure "still acks"
			log.Print(err)
			again[id] = false
		}
	}
	for id, e := range batch {
		if again[id] {
			e.nack()
			continue
		}
		e.ack()
	}
}

func rightFlag(batch map[string]*envelope) {
	again := map[string]bool{}
	for id, e := range batch {
		if err := save(e.order); err != nil {
			again[id] = true
		}
	}
	for id, e := range batch {
		if again[id] {
			e.nack()
			continue
		}
		e.ack()
	}
}

// WrongQueue notes only the messages without a body.
func WrongQueue(ctx context.Context, c *sqs.Client, url *string) {
	for {
		out, err := c.ReceiveMessage(ctx, &sqs.ReceiveMessageInput{QueueUrl: url})
		if err != nil {
			return
		}
		keep := map[string]struct{}{}
		for _, m := range out.Messages {
			if m.Body == nil {
				keep[aws.ToString(m.MessageId)] = struct{}{}
			} else if err := save(*m.Body); err != nil { // want on-failure "a later loop still acks"
				log.Print(err)
			}
		}
		for _, m := range out.Messages {
			if _, ok := keep[aws.ToString(m.MessageId)]; !ok {
				c.DeleteMessage(ctx, &sqs.DeleteMessageInput{QueueUrl: url, ReceiptHandle: m.ReceiptHandle})
			}
		}
	}
}

// RightQueue leaves the failed messages in the queue.
func RightQueue(ctx context.Context, c *sqs.Client, url *string) {
	for {
		out, err := c.ReceiveMessage(ctx, &sqs.ReceiveMessageInput{QueueUrl: url})
		if err != nil {
			return
		}
		keep := map[string]struct{}{}
		for _, m := range out.Messages {
			if err := save(*m.Body); err != nil {
				keep[aws.ToString(m.MessageId)] = struct{}{}
			}
		}
		for _, m := range out.Messages {
			if _, ok := keep[aws.ToString(m.MessageId)]; !ok {
				c.DeleteMessage(ctx, &sqs.DeleteMessageInput{QueueUrl: url, ReceiptHandle: m.ReceiptHandle})
			}
		}
	}
}

// WrongStream only logs the errors that it has collected.
func WrongStream(sub *nats.Subscription) {
	for {
		batch, _ := sub.Fetch(10)
		errs := make([]error, len(batch))
		for i, m := range batch {
			errs[i] = save(string(m.Data)) // want on-failure "a later loop still acks"
		}
		for i, m := range batch {
			if errs[i] != nil {
				log.Print(errs[i])
			}
			m.Ack()
		}
	}
}

// RightStream asks for those messages again.
func RightStream(sub *nats.Subscription) {
	for {
		batch, _ := sub.Fetch(10)
		errs := make([]error, len(batch))
		for i, m := range batch {
			errs[i] = save(string(m.Data))
		}
		for i, m := range batch {
			if errs[i] != nil {
				m.Nak()
			} else {
				m.Ack()
			}
		}
	}
}
