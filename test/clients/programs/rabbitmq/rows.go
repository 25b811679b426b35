// Package rabbitmq holds the rows for rabbitmq/amqp091-go.
package rabbitmq

import (
	"context"
	"errors"
	"log"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/deliverylint/deliverylint/test/clients/programs/env"
	"github.com/deliverylint/deliverylint/test/clients/programs/store"
)

var errRefused = errors.New("the broker has refused the message")

func dial() *amqp.Connection {
	conn, err := amqp.Dial(env.Broker)
	if err != nil {
		log.Fatal(err)
	}
	return conn
}

// AutoAck shows that with autoAck, a delivery is final.
func AutoAck(ctx context.Context) error {
	const topic = "rabbitmq-AutoAck"
	ch, err := dial().Channel()
	if err != nil {
		return err
	}
	deliveries, err := ch.Consume(topic, "", true, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		if err := store.Save(ctx, string(d.Body)); err != nil {
			return err
		}
	}
	return nil
}

// AutoAckWithContext shows the same for ConsumeWithContext.
func AutoAckWithContext(ctx context.Context) error {
	const topic = "rabbitmq-AutoAckWithContext"
	ch, err := dial().Channel()
	if err != nil {
		return err
	}
	deliveries, err := ch.ConsumeWithContext(ctx, topic, "", true, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		if err := store.Save(ctx, string(d.Body)); err != nil {
			return err
		}
	}
	return nil
}

// AckAfter acknowledges after the work, and stops after a failure.
func AckAfter(ctx context.Context) error {
	const topic = "rabbitmq-AckAfter"
	ch, err := dial().Channel()
	if err != nil {
		return err
	}
	deliveries, err := ch.Consume(topic, "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		if err := store.Save(ctx, string(d.Body)); err != nil {
			return err
		}
		if err := d.Ack(false); err != nil {
			return err
		}
	}
	return nil
}

// AckBefore acknowledges by the delivery's tag before the work.
func AckBefore(ctx context.Context) error {
	const topic = "rabbitmq-AckBefore"
	ch, err := dial().Channel()
	if err != nil {
		return err
	}
	deliveries, err := ch.Consume(topic, "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		if err := ch.Ack(d.DeliveryTag, false); err != nil {
			return err
		}
		if err := store.Save(ctx, string(d.Body)); err != nil {
			return err
		}
	}
	return nil
}

// SkipFailed shows that a skipped delivery returns when the channel closes.
func SkipFailed(ctx context.Context) error {
	const topic = "rabbitmq-SkipFailed"
	ch, err := dial().Channel()
	if err != nil {
		return err
	}
	deliveries, err := ch.Consume(topic, "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		if err := store.Save(ctx, string(d.Body)); err != nil {
			log.Print(err)
			continue
		}
		if err := d.Ack(false); err != nil {
			return err
		}
	}
	return nil
}

// AckMultiple shows that an Ack of multiple deliveries covers one that was skipped.
func AckMultiple(ctx context.Context) error {
	const topic = "rabbitmq-AckMultiple"
	ch, err := dial().Channel()
	if err != nil {
		return err
	}
	deliveries, err := ch.Consume(topic, "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		if err := store.Save(ctx, string(d.Body)); err != nil {
			log.Print(err)
			continue
		}
		if err := d.Ack(true); err != nil {
			return err
		}
	}
	return nil
}

// AckMultipleConcurrently shows that it also covers one that is still in progress.
func AckMultipleConcurrently(ctx context.Context) error {
	const topic = "rabbitmq-AckMultipleConcurrently"
	ch, err := dial().Channel()
	if err != nil {
		return err
	}
	deliveries, err := ch.Consume(topic, "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		go func() {
			if err := store.Save(ctx, string(d.Body)); err != nil {
				log.Fatal(err)
			}
			if err := d.Ack(true); err != nil {
				log.Fatal(err)
			}
		}()
	}
	return nil
}

// NackRequeue requeues a failed delivery.
func NackRequeue(ctx context.Context) error {
	const topic = "rabbitmq-NackRequeue"
	ch, err := dial().Channel()
	if err != nil {
		return err
	}
	deliveries, err := ch.Consume(topic, "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		if err := store.Save(ctx, string(d.Body)); err != nil {
			if err := d.Nack(false, true); err != nil {
				return err
			}
			continue
		}
		if err := d.Ack(false); err != nil {
			return err
		}
	}
	return nil
}

// RejectDiscards rejects a failed delivery on a queue without a dead-letter exchange.
func RejectDiscards(ctx context.Context) error {
	const topic = "rabbitmq-RejectDiscards"
	ch, err := dial().Channel()
	if err != nil {
		return err
	}
	if _, err := ch.QueueDeclare(topic, true, false, false, false, nil); err != nil {
		return err
	}
	deliveries, err := ch.Consume(topic, "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		if err := store.Save(ctx, string(d.Body)); err != nil {
			if err := d.Reject(false); err != nil {
				return err
			}
			continue
		}
		if err := d.Ack(false); err != nil {
			return err
		}
	}
	return nil
}

// GetAckAfter polls with Get, and acknowledges after the work.
func GetAckAfter(ctx context.Context) error {
	const topic = "rabbitmq-GetAckAfter"
	ch, err := dial().Channel()
	if err != nil {
		return err
	}
	for {
		d, ok, err := ch.Get(topic, false)
		if err != nil {
			return err
		}
		if !ok {
			time.Sleep(100 * time.Millisecond)
			continue
		}
		if err := store.Save(ctx, string(d.Body)); err != nil {
			return err
		}
		if err := d.Ack(false); err != nil {
			return err
		}
	}
}

// GetAutoAck polls with Get and autoAck.
func GetAutoAck(ctx context.Context) error {
	const topic = "rabbitmq-GetAutoAck"
	ch, err := dial().Channel()
	if err != nil {
		return err
	}
	for {
		d, ok, err := ch.Get(topic, true)
		if err != nil {
			return err
		}
		if !ok {
			time.Sleep(100 * time.Millisecond)
			continue
		}
		if err := store.Save(ctx, string(d.Body)); err != nil {
			return err
		}
	}
}

// AckInsideTx shows that on a transactional channel, an Ack takes effect at TxCommit.
func AckInsideTx(ctx context.Context) error {
	const topic = "rabbitmq-AckInsideTx"
	ch, err := dial().Channel()
	if err != nil {
		return err
	}
	if err := ch.Tx(); err != nil {
		return err
	}
	deliveries, err := ch.Consume(topic, "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		if err := d.Ack(false); err != nil {
			return err
		}
		if err := store.Save(ctx, string(d.Body)); err != nil {
			return err
		}
		if err := ch.TxCommit(); err != nil {
			return err
		}
	}
	return nil
}

// ForwardUnconfirmed shows that without confirms, Publish succeeds for a message that is refused.
func ForwardUnconfirmed(ctx context.Context) error {
	const topic, output = "rabbitmq-ForwardUnconfirmed", "rabbitmq-ForwardUnconfirmed-out"
	ch, err := dial().Channel()
	if err != nil {
		return err
	}
	deliveries, err := ch.Consume(topic, "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		if err := ch.PublishWithContext(ctx, "", output, false, false, amqp.Publishing{Body: d.Body}); err != nil {
			return err
		}
		if err := d.Ack(false); err != nil {
			return err
		}
	}
	return nil
}

// ForwardWait tests a deferred confirmation and then acknowledges.
func ForwardWait(ctx context.Context) error {
	const topic, output = "rabbitmq-ForwardWait", "rabbitmq-ForwardWait-out"
	ch, err := dial().Channel()
	if err != nil {
		return err
	}
	if err := ch.Confirm(false); err != nil {
		return err
	}
	deliveries, err := ch.Consume(topic, "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		confirmation, err := ch.PublishWithDeferredConfirmWithContext(ctx, "", output, false, false, amqp.Publishing{Body: d.Body})
		if err != nil {
			return err
		}
		if !confirmation.Wait() {
			return errRefused
		}
		if err := d.Ack(false); err != nil {
			return err
		}
	}
	return nil
}

// ForwardWaitContext shows that WaitContext returns a nil error for a refusal.
func ForwardWaitContext(ctx context.Context) error {
	const topic, output = "rabbitmq-ForwardWaitContext", "rabbitmq-ForwardWaitContext-out"
	ch, err := dial().Channel()
	if err != nil {
		return err
	}
	if err := ch.Confirm(false); err != nil {
		return err
	}
	deliveries, err := ch.Consume(topic, "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		confirmation, err := ch.PublishWithDeferredConfirmWithContext(ctx, "", output, false, false, amqp.Publishing{Body: d.Body})
		if err != nil {
			return err
		}
		if _, err := confirmation.WaitContext(ctx); err != nil {
			return err
		}
		if err := d.Ack(false); err != nil {
			return err
		}
	}
	return nil
}

// ForwardDone shows that Done is also closed for a refusal.
func ForwardDone(ctx context.Context) error {
	const topic, output = "rabbitmq-ForwardDone", "rabbitmq-ForwardDone-out"
	ch, err := dial().Channel()
	if err != nil {
		return err
	}
	if err := ch.Confirm(false); err != nil {
		return err
	}
	deliveries, err := ch.Consume(topic, "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		confirmation, err := ch.PublishWithDeferredConfirmWithContext(ctx, "", output, false, false, amqp.Publishing{Body: d.Body})
		if err != nil {
			return err
		}
		<-confirmation.Done()
		if err := d.Ack(false); err != nil {
			return err
		}
	}
	return nil
}

// ForwardNotifyPublish tests the confirmation from NotifyPublish and then acknowledges.
func ForwardNotifyPublish(ctx context.Context) error {
	const topic, output = "rabbitmq-ForwardNotifyPublish", "rabbitmq-ForwardNotifyPublish-out"
	ch, err := dial().Channel()
	if err != nil {
		return err
	}
	if err := ch.Confirm(false); err != nil {
		return err
	}
	confirmations := ch.NotifyPublish(make(chan amqp.Confirmation, 1))
	deliveries, err := ch.Consume(topic, "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		if err := ch.PublishWithContext(ctx, "", output, false, false, amqp.Publishing{Body: d.Body}); err != nil {
			return err
		}
		if c := <-confirmations; !c.Ack {
			return errRefused
		}
		if err := d.Ack(false); err != nil {
			return err
		}
	}
	return nil
}

// ForwardAfterTx publishes in a transaction of another channel, and acknowledges after TxCommit.
func ForwardAfterTx(ctx context.Context) error {
	const topic, output = "rabbitmq-ForwardAfterTx", "rabbitmq-ForwardAfterTx-out"
	ch, err := dial().Channel()
	if err != nil {
		return err
	}
	out, err := dial().Channel()
	if err != nil {
		return err
	}
	if err := out.Tx(); err != nil {
		return err
	}
	deliveries, err := ch.Consume(topic, "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		if err := out.PublishWithContext(ctx, "", output, false, false, amqp.Publishing{Body: d.Body}); err != nil {
			return err
		}
		if err := out.TxCommit(); err != nil {
			return err
		}
		if err := d.Ack(false); err != nil {
			return err
		}
	}
	return nil
}

// RelayUnconfirmed marks a row that was only written to the socket.
func RelayUnconfirmed(ctx context.Context) error {
	const output = "rabbitmq-RelayUnconfirmed-out"
	ch, err := dial().Channel()
	if err != nil {
		return err
	}
	for range time.Tick(100 * time.Millisecond) {
		events, err := store.Unsent(ctx)
		if err != nil {
			return err
		}
		for _, e := range events {
			if err := ch.PublishWithContext(ctx, "", output, false, false, amqp.Publishing{Body: []byte(e.Payload)}); err != nil {
				return err
			}
			if err := store.MarkSent(ctx, e.ID); err != nil {
				return err
			}
		}
	}
	return nil
}

// RelayAcked marks a row after Done, if Acked is true.
func RelayAcked(ctx context.Context) error {
	const output = "rabbitmq-RelayAcked-out"
	ch, err := dial().Channel()
	if err != nil {
		return err
	}
	if err := ch.Confirm(false); err != nil {
		return err
	}
	for range time.Tick(100 * time.Millisecond) {
		events, err := store.Unsent(ctx)
		if err != nil {
			return err
		}
		for _, e := range events {
			confirmation, err := ch.PublishWithDeferredConfirmWithContext(ctx, "", output, false, false, amqp.Publishing{Body: []byte(e.Payload)})
			if err != nil {
				return err
			}
			<-confirmation.Done()
			if !confirmation.Acked() {
				return errRefused
			}
			if err := store.MarkSent(ctx, e.ID); err != nil {
				return err
			}
		}
	}
	return nil
}

// RelayInsideTx marks a row before TxCommit.
func RelayInsideTx(ctx context.Context) error {
	const output = "rabbitmq-RelayInsideTx-out"
	ch, err := dial().Channel()
	if err != nil {
		return err
	}
	if err := ch.Tx(); err != nil {
		return err
	}
	for range time.Tick(100 * time.Millisecond) {
		events, err := store.Unsent(ctx)
		if err != nil {
			return err
		}
		for _, e := range events {
			if err := ch.PublishWithContext(ctx, "", output, false, false, amqp.Publishing{Body: []byte(e.Payload)}); err != nil {
				return err
			}
			if err := store.MarkSent(ctx, e.ID); err != nil {
				return err
			}
			if err := ch.TxCommit(); err != nil {
				return err
			}
		}
	}
	return nil
}
