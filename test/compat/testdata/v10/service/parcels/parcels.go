package parcels

import (
	"context"
	"database/sql"
	"encoding/json"

	amqp "github.com/rabbitmq/amqp091-go"
)

type Scanned struct {
	ID, Status string
}

func Consume(ctx context.Context, db *sql.DB, ch *amqp.Channel) error {
	deliveries, err := ch.Consume("scanned", "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		if err := scan(ctx, db, d.Body); err != nil {
			d.Nack(false, true)
			continue
		}
		d.Ack(false)
	}
	return nil
}

func scan(ctx context.Context, db *sql.DB, body []byte) error {
	var s Scanned
	if err := json.Unmarshal(body, &s); err != nil {
		return err
	}
	if _, err := db.ExecContext(ctx, "UPDATE parcels SET status = $2 WHERE id = $1", s.ID, s.Status); err != nil {
		return err
	}
	_, err := db.ExecContext(ctx, "INSERT INTO scans (parcel_id, status) VALUES ($1, $2)", s.ID, s.Status)
	return err
}
