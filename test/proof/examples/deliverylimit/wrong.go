// Package deliverylimit requeues the messages that fail.
package deliverylimit

import (
	"database/sql"
	"encoding/json"

	"github.com/rabbitmq/amqp091-go"
)

// Run consumes until the channel is closed.
func Run(ch *amqp091.Channel, db *sql.DB) error {
	_, err := ch.QueueDeclare("returns", true, false, false, false, nil)
	if err != nil {
		return err
	}
	deliveries, err := ch.Consume("returns", "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		if err := handle(db, d); err != nil {
			return err
		}
	}
	return nil
}

func handle(db *sql.DB, d amqp091.Delivery) error {
	var parcel struct{ ID string }
	//example:begin poisonretry:wrong
	if err := json.Unmarshal(d.Body, &parcel); err != nil {
		return d.Reject(true) // it comes back and fails forever
	}
	//example:end
	if _, err := db.Exec(`INSERT INTO parcels (id) VALUES ($1) ON CONFLICT (id) DO NOTHING`, parcel.ID); err != nil {
		return err
	}
	return d.Ack(false)
}
