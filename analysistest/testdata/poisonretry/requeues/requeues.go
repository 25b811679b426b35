// Package requeues returns failed messages to RabbitMQ.
package requeues

import (
	"database/sql"
	"encoding/json"
	"errors"
	"log"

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

func WrongAlways(ch *amqp.Channel, db *sql.DB) error {
	if _, err := ch.QueueDeclare("always", true, false, false, false, nil); err != nil {
		return err
	}
	deliveries, err := ch.Consume("always", "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		if err := apply(db, d.Body); err != nil {
			d.Nack(false, true) // want unbounded "apply fails"
			continue
		}
		d.Ack(false)
	}
	return nil
}

func WrongUndecodable(ch *amqp.Channel, db *sql.DB) error {
	if _, err := ch.QueueDeclare("undecodable", true, false, false, false, nil); err != nil {
		return err
	}
	deliveries, err := ch.Consume("undecodable", "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		var id int
		if err := json.Unmarshal(d.Body, &id); err != nil {
			d.Nack(false, true) // want unbounded "json.Unmarshal fails"
			continue
		}
		if _, err := db.Exec(`DELETE FROM carts WHERE id = $1`, id); err != nil {
			d.Nack(false, true) // an outage ends
			continue
		}
		d.Ack(false)
	}
	return nil
}

func WrongOnlyLogsCount(ch *amqp.Channel, db *sql.DB) error {
	if _, err := ch.QueueDeclare("onlylogscount", true, false, false, false, nil); err != nil {
		return err
	}
	deliveries, err := ch.Consume("onlylogscount", "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		if err := apply(db, d.Body); err != nil {
			log.Print(d.Redelivered)
			d.Nack(false, true) // want unbounded "no limit"
			continue
		}
		d.Ack(false)
	}
	return nil
}

func WrongHelper(ch *amqp.Channel, db *sql.DB) error {
	if _, err := ch.QueueDeclare("helper", true, false, false, false, nil); err != nil {
		return err
	}
	deliveries, err := ch.Consume("helper", "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		if err := apply(db, d.Body); err != nil {
			reject(d, true) // want unbounded "reject"
			continue
		}
		d.Ack(false)
	}
	return nil
}

func RightHelperDrops(ch *amqp.Channel, db *sql.DB) error {
	if _, err := ch.QueueDeclare("helperdrops", true, false, false, false, nil); err != nil {
		return err
	}
	deliveries, err := ch.Consume("helperdrops", "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		if err := apply(db, d.Body); err != nil {
			reject(d, false)
			continue
		}
		d.Ack(false)
	}
	return nil
}

func reject(d amqp.Delivery, requeue bool) { d.Reject(requeue) }

func RightLimit(ch *amqp.Channel, db *sql.DB) error {
	if _, err := ch.QueueDeclare("limit", true, false, false, false, amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": 5}); err != nil {
		return err
	}
	deliveries, err := ch.Consume("limit", "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		if err := apply(db, d.Body); err != nil {
			d.Reject(true) // verdict delivery-limit
			continue
		}
		if err := apply(db, d.Body[1:]); err != nil {
			d.Nack(false, true) // verdict broker-settings
			continue
		}
		d.Ack(false)
	}
	return nil
}

func RightOnce(ch *amqp.Channel, db *sql.DB) error {
	if _, err := ch.QueueDeclare("once", true, false, false, false, nil); err != nil {
		return err
	}
	deliveries, err := ch.Consume("once", "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		if err := apply(db, d.Body); err != nil {
			d.Nack(false, !d.Redelivered) // verdict attempts-counted
			continue
		}
		d.Ack(false)
	}
	return nil
}

func RightClassified(ch *amqp.Channel, db *sql.DB) error {
	if _, err := ch.QueueDeclare("classified", true, false, false, false, nil); err != nil {
		return err
	}
	deliveries, err := ch.Consume("classified", "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		if err := apply(db, d.Body); err != nil {
			if errors.Is(err, errInvalid) {
				d.Reject(false)
			} else {
				d.Nack(false, true) // verdict conditional-retry
			}
			continue
		}
		d.Ack(false)
	}
	return nil
}

func RightDeclaredElsewhere(ch *amqp.Channel, db *sql.DB) error {
	deliveries, err := ch.Consume("declaredelsewhere", "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		if err := apply(db, d.Body); err != nil {
			d.Nack(false, true) // verdict broker-settings
			continue
		}
		d.Ack(false)
	}
	return nil
}
