package modes

import (
	"context"
	"log"
	"time"

	wamqp "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/message/router/middleware"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/redis/go-redis/v9"
	"github.com/riverqueue/river"
	"github.com/segmentio/kafka-go"
	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"
)

// The options of a consumer hold for the batches and iterators that are made from it.

func FetchAckAll(ctx context.Context, s jetstream.Stream) {
	c, _ := s.CreateConsumer(ctx, jetstream.ConsumerConfig{Durable: "fetch-all", AckPolicy: jetstream.AckAllPolicy})
	for {
		batch, _ := c.FetchNoWait(10)
		for m := range batch.Messages() {
			if save(m.Data()) != nil { // earlyack: on-failure
				continue
			}
			m.Ack()
		}
	}
}

func FetchAckEach(ctx context.Context, s jetstream.Stream) {
	c, _ := s.CreateConsumer(ctx, jetstream.ConsumerConfig{Durable: "fetch-each"})
	for {
		batch, _ := c.Fetch(10)
		for m := range batch.Messages() {
			if save(m.Data()) != nil {
				continue
			}
			m.Ack() // earlyack: ack-after-effects
		}
	}
}

func IterateAckNone(ctx context.Context, s jetstream.Stream) {
	c, _ := s.CreateConsumer(ctx, jetstream.ConsumerConfig{Durable: "iterate", AckPolicy: jetstream.AckNonePolicy})
	messages, _ := c.Messages()
	for {
		m, err := messages.Next() // earlyack: auto-ack
		if err != nil || save(m.Data()) != nil {
			return
		}
	}
}

func CallbackAckAll(ctx context.Context, s jetstream.Stream) {
	c, _ := s.CreateConsumer(ctx, jetstream.ConsumerConfig{Durable: "callback", AckPolicy: jetstream.AckAllPolicy})
	c.Consume(func(m jetstream.Msg) {
		if save(m.Data()) != nil { // earlyack: on-failure
			return
		}
		m.Ack()
	})
}

// What the catalog or the code does not show is never safe.

func OptionsUnseen(c jetstream.Consumer) {
	c.Consume(func(m jetstream.Msg) {
		if save(m.Data()) == nil {
			m.Ack() // earlyack: ack-mode-unresolved
		}
	})
}

func MethodUnlisted(js nats.JetStreamContext) {
	js.Subscribe("a", func(m *nats.Msg) {
		meta, _ := m.Metadata()
		js.DeleteMsg("S", meta.Sequence.Stream)
		if save(m.Data) == nil {
			m.Ack() // earlyack: method-unlisted
		}
	}, nats.Durable("explicit"), nats.ManualAck())
}

func EmptyReply(js nats.JetStreamContext) {
	js.Subscribe("a", func(m *nats.Msg) {
		m.Respond(nil)
		if save(m.Data) == nil {
			m.Ack() // earlyack: method-unlisted
		}
	}, nats.Durable("explicit"), nats.ManualAck())
}

func MethodsInert(js nats.JetStreamContext) {
	js.Subscribe("a", func(m *nats.Msg) {
		log.Print(m.Metadata())
		log.Print(js.StreamInfo("S"))
		if save(m.Data) == nil {
			m.Ack() // earlyack: ack-after-effects
		}
	}, nats.Durable("explicit"), nats.ManualAck())
}

// Middleware and subscribers of Watermill.

func DefaultRouter(in message.Subscriber) {
	r := message.NewDefaultRouter(nil)
	r.AddMiddleware(middleware.InstantAck) // earlyack: auto-ack
	r.AddConsumerHandler("h", "a", in, func(m *message.Message) error { return save(m.Payload) })
}

func Deduplicated(in message.Subscriber, seen *middleware.Deduplicator) {
	r := message.NewDefaultRouter(nil)
	r.AddMiddleware(middleware.Recoverer, seen.Middleware)
	r.AddConsumerHandler("h", "a", in, func(m *message.Message) error {
		return save(m.Payload) // earlyack: on-failure
	})
}

// It is no finding, since the catalog in this repository names a dead letter exchange.
func NotRequeued() {
	in, _ := wamqp.NewSubscriber(wamqp.Config{Consume: wamqp.ConsumeConfig{NoRequeueOnNack: true}}, nil)
	message.NewDefaultRouter(nil).AddConsumerHandler("h", "a", in, func(m *message.Message) error { // earlyack: at-most-once
		return save(m.Payload)
	})
}

func Requeued() {
	in, _ := wamqp.NewSubscriber(wamqp.NewDurableQueueConfig("amqp://"), nil)
	message.NewDefaultRouter(nil).AddConsumerHandler("h", "a", in, func(m *message.Message) error { // earlyack: ack-after-effects
		return save(m.Payload)
	})
}

// Results that make River run a job again.

type Order struct{ ID []byte }

func (Order) Kind() string { return "order" }

func Jobs(workers *river.Workers) {
	river.AddWorker(workers, river.WorkFunc(func(ctx context.Context, j *river.Job[Order]) error { // earlyack: ack-after-effects
		if save(j.Args.ID) != nil {
			return later()
		}
		return nil
	}))
	river.AddWorker(workers, river.WorkFunc(func(ctx context.Context, j *river.Job[Order]) error { // earlyack: ack-after-effects
		river.ResumableStep(ctx, "save", nil, func(context.Context) error { return save(j.Args.ID) })
		return nil
	}))
	river.AddWorker(workers, river.WorkFunc(func(ctx context.Context, j *river.Job[Order]) error {
		river.ResumableStep(ctx, "save", nil, func(context.Context) error {
			if err := save(j.Args.ID); err != nil { // earlyack: on-failure
				log.Print(err)
			}
			return nil
		})
		return nil
	}))
	river.AddWorker(workers, river.WorkFunc(func(ctx context.Context, j *river.Job[Order]) error { // earlyack: rejected
		if err := save(j.Args.ID); err != nil {
			return river.JobCancel(err)
		}
		return nil
	}))
}

func later() error { return river.JobSnooze(time.Minute) }

// A pipeline sends its acknowledgements when it is executed.

func QueuedAcks(ctx context.Context, c *redis.Client) {
	streams, _ := c.XReadGroup(ctx, &redis.XReadGroupArgs{Streams: []string{"a", "0"}}).Result()
	pipe := c.Pipeline()
	for _, m := range streams[0].Messages {
		pipe.XAck(ctx, "a", "g", m.ID) // earlyack: ack-after-effects
		if save([]byte(m.ID)) != nil {
			return
		}
	}
	pipe.Exec(ctx)
}

func QueuedAckOfFailure(ctx context.Context, c *redis.Client) {
	streams, _ := c.XReadGroup(ctx, &redis.XReadGroupArgs{Streams: []string{"a", "0"}}).Result()
	pipe := c.Pipeline()
	for _, m := range streams[0].Messages {
		pipe.XAck(ctx, "a", "g", m.ID) // earlyack: before-effect
		if save([]byte(m.ID)) != nil {
			break
		}
	}
	pipe.Exec(ctx)
}

// The readers above ask for the pending entries of another stream.
func OnlyNewEntries(ctx context.Context, c *redis.Client) {
	streams, _ := c.XReadGroup(ctx, &redis.XReadGroupArgs{Streams: []string{"b", ">"}}).Result()
	for _, m := range streams[0].Messages {
		if save([]byte(m.ID)) != nil { // earlyack: on-failure
			continue
		}
		c.XAck(ctx, "b", "g", m.ID)
	}
}

// A change stream repeats changes only if it resumes.

func ResumedChanges(ctx context.Context, from *mongo.Collection, token bson.Raw) {
	opts := options.ChangeStream()
	if token != nil {
		opts.SetResumeAfter(token)
	}
	changes, _ := from.Watch(ctx, mongo.Pipeline{}, opts)
	for changes.Next(ctx) {
		var change struct{ Account string }
		changes.Decode(&change)
		db.Exec("UPDATE accounts SET balance = balance + 1 WHERE id = $1", change.Account) // missinginbox: no-dedupe
	}
}

func LiveChanges(ctx context.Context, from *mongo.Collection) {
	changes, _ := from.Watch(ctx, mongo.Pipeline{})
	for changes.Next(ctx) {
		var change struct{ Account string }
		changes.Decode(&change)
		db.Exec("UPDATE accounts SET balance = balance + 1 WHERE id = $1", change.Account) // missinginbox: not-redelivered
	}
}

func AcksTurnedOff(ctx context.Context, body []byte) error {
	w := kafka.NewWriter(kafka.WriterConfig{Topic: "a"})
	w.RequiredAcks = kafka.RequireNone // publishunconfirmed: no-acks
	return w.WriteMessages(ctx, kafka.Message{Value: body})
}
