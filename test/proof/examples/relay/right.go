//go:build ignore

package relay

import (
	"context"

	"github.com/nats-io/nats.go/jetstream"
)

func (o *Orders) sendNext(ctx context.Context) error {
	var id string
	var payload []byte
	//example:begin relay/sql
	tx, err := o.db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	//example:begin outboxrelay:right
	row := tx.QueryRowContext(ctx, `SELECT id, payload FROM order_outbox ORDER BY id LIMIT 1 FOR UPDATE`)
	if err := row.Scan(&id, &payload); err != nil {
		return err
	}
	if _, err := o.js.Publish(ctx, "orders.paid", payload, jetstream.WithMsgID(id)); err != nil { // waits for the broker
		return err // the row stays for the next round
	}
	if _, err := tx.ExecContext(ctx, `DELETE FROM order_outbox WHERE id = $1`, id); err != nil {
		return err
	}
	return tx.Commit()
	//example:end
	//example:end
}
