package futures

import (
	"context"
	"fmt"
	"log"
	"net/http"
	"sync"

	"cloud.google.com/go/pubsub/v2"
	"github.com/aws/aws-sdk-go-v2/service/eventbridge"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

func wrongFuture(ctx context.Context, p *pubsub.Publisher, m *pubsub.Message) {
	p.Publish(ctx, m) // want unawaited "never checked"
}

func rightFuture(ctx context.Context, p *pubsub.Publisher, m *pubsub.Message) error {
	_, err := p.Publish(ctx, m).Get(ctx) // verdict confirmed
	return err
}

func wrongDetached(ctx context.Context, p *pubsub.Publisher, m *pubsub.Message) error {
	result := p.Publish(ctx, m) // want unawaited "background goroutine"
	go func() { log.Print(result.Get(ctx)) }()
	return nil
}

func rightJoined(ctx context.Context, p *pubsub.Publisher, m *pubsub.Message) (err error) {
	var wg sync.WaitGroup
	wg.Add(1)
	result := p.Publish(ctx, m) // verdict confirmed-later
	go func() {
		defer wg.Done()
		_, err = result.Get(ctx)
	}()
	wg.Wait()
	return err
}

func wrongStream(nc *nats.Conn) error {
	js, _ := jetstream.New(nc)
	_, err := js.PublishAsync("orders", nil) // want unawaited "never checked"
	return err
}

func rightErrorHandler(nc *nats.Conn, h jetstream.MsgErrHandler) error {
	js, _ := jetstream.New(nc, jetstream.WithPublishAsyncErrHandler(h))
	_, err := js.PublishAsync("orders", nil) // verdict confirmed-later
	return err
}

func rightUnknownOptions(nc *nats.Conn, options []jetstream.JetStreamOpt) error {
	js, _ := jetstream.New(nc, options...)
	_, err := js.PublishAsync("orders", nil) // verdict producer-unresolved
	return err
}

func wrongExit(url string, names []string) {
	nc, _ := nats.Connect(url)
	for _, name := range names {
		nc.Publish("ready", []byte(name)) // want no-flush "never flushed"
	}
	fmt.Println("sent", len(names))
}

func rightClosed(url string) {
	nc, _ := nats.Connect(url)
	defer nc.Close()
	nc.Publish("ready", nil) // verdict no-confirmation
}

func rightKeepsRunning(url string) {
	nc, _ := nats.Connect(url)
	nc.Publish("ready", nil)
	http.ListenAndServe("localhost:8080", nil)
}

func wrongBatch(ctx context.Context, c *sqs.Client, in *sqs.SendMessageBatchInput) error {
	_, err := c.SendMessageBatch(ctx, in) // want partial-batch "rejected entries"
	return err
}

func wrongOtherField(ctx context.Context, c *eventbridge.Client, in *eventbridge.PutEventsInput) error {
	out, err := c.PutEvents(ctx, in) // want partial-batch "rejected entries"
	if out != nil {
		log.Print(out.ResultMetadata)
	}
	return err
}

func rightBatch(ctx context.Context, c *sqs.Client, in *sqs.SendMessageBatchInput) error {
	out, err := c.SendMessageBatch(ctx, in) // verdict confirmed
	if err == nil && len(out.Failed) > 0 {
		return fmt.Errorf("%d entries failed", len(out.Failed))
	}
	return err
}

func wrongRequired(nc *nats.Conn) error {
	return nc.Publish("billing.metrics", nil) // want no-confirms "required delivery"
}
