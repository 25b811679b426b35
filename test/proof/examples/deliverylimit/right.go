//go:build ignore

package deliverylimit

import (
	"database/sql"
	"encoding/json"

	"github.com/rabbitmq/amqp091-go"
)

// Run consumes until the channel is closed.
func Run(ch *amqp091.Channel, db *sql.DB) error {
	//example:begin poisonretry:right
	if _, err := ch.QueueDeclare("returns.failed", true, false, false, false, nil); err != nil {
		return err
	}
	_, err := ch.QueueDeclare("returns", true, false, false, false, amqp091.Table{
		"x-queue-type": "quorum", "x-delivery-limit": 10,
		"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "returns.failed",
	})
	//example:end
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
	if err := json.Unmarshal(d.Body, &parcel); err != nil {
		return d.Reject(true)
	}
	if _, err := db.Exec(`INSERT INTO parcels (id) VALUES ($1) ON CONFLICT (id) DO NOTHING`, parcel.ID); err != nil {
		return err
	}
	return d.Ack(false)
}
