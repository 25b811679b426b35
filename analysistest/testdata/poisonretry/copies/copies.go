// Package copies publishes a failed message for another attempt.
package copies

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"

	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"
	amqp "github.com/rabbitmq/amqp091-go"
)

var errInvalid = errors.New("invalid order")

func apply(db *sql.DB, body []byte) error {
	var id int
	if err := json.Unmarshal(body, &id); err != nil {
		return errors.Join(errInvalid, err)
	}
	_, err := db.Exec(`DELETE FROM carts WHERE id = $1`, id)
	return err
}

func WrongAckFirst(ch *amqp.Channel, db *sql.DB) error {
	deliveries, err := ch.Consume("ackfirst", "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		if err := apply(db, d.Body); err != nil {
			d.Ack(false)
			ch.Publish("", "later", false, false, amqp.Publishing{Body: d.Body}) // want republish-not-atomic "after d.Ack"
			continue
		}
		d.Ack(false)
	}
	return nil
}

func WrongUnconfirmed(ch *amqp.Channel, db *sql.DB) error {
	deliveries, err := ch.Consume("unconfirmed", "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		if err := apply(db, d.Body); err != nil {
			if err := later(ch, d.Body); err != nil { // want republish-not-atomic "no confirmation"
				return err
			}
		}
		d.Ack(false)
	}
	return nil
}

func later(ch *amqp.Channel, body []byte) error {
	return ch.Publish("", "later", false, false, amqp.Publishing{Body: body})
}

func RightConfirmed(ch *amqp.Channel, db *sql.DB) error {
	if err := ch.Confirm(false); err != nil {
		return err
	}
	deliveries, err := ch.Consume("confirmed", "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		if err := apply(db, d.Body); err != nil {
			confirm, err := ch.PublishWithDeferredConfirm("", "later", false, false, amqp.Publishing{Body: d.Body}) // verdict copy-confirmed
			if err != nil || !confirm.Wait() {
				d.Nack(false, true)
				continue
			}
		}
		d.Ack(false)
	}
	return nil
}

func RightForwards(ch *amqp.Channel, db *sql.DB) error {
	deliveries, err := ch.Consume("forwards", "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		if err := later(ch, d.Body); err != nil {
			return err
		}
		d.Ack(false)
	}
	return nil
}

func WrongKeepsOriginal(ctx context.Context, c *sqs.Client, queue *string, db *sql.DB, m types.Message) error {
	if err := apply(db, []byte(*m.Body)); err != nil {
		_, err = c.SendMessage(ctx, &sqs.SendMessageInput{QueueUrl: queue, MessageBody: m.Body}) // want republish-not-atomic "both are delivered"
		return err
	}
	_, err := c.DeleteMessage(ctx, &sqs.DeleteMessageInput{QueueUrl: queue, ReceiptHandle: m.ReceiptHandle})
	return err
}
