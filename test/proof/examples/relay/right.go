//go:build ignore

package relay

import (
	"context"

	"github.com/nats-io/nats.go"
)

func (o *Orders) sendNext(ctx context.Context) error {
	var id string
	var payload []byte
	tx, err := o.db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	//example:begin outboxrelay/not-locked:right
	row := tx.QueryRowContext(ctx, `SELECT id, payload FROM outgoing_events ORDER BY id LIMIT 1 FOR UPDATE`)
	//example:end
	if err := row.Scan(&id, &payload); err != nil {
		return err
	}
	//example:begin outboxrelay:right
	header := nats.Header{"outbox-id": {"orders/" + id}} // lets consumers tell a copy
	msg := &nats.Msg{Subject: "orders.paid", Data: payload, Header: header}
	if _, err := o.js.PublishMsg(ctx, msg); err != nil { // waits for the broker
		return err // the row stays for the next round
	}
	if _, err := tx.ExecContext(ctx, `DELETE FROM outgoing_events WHERE id = $1`, id); err != nil {
		return err
	}
	return tx.Commit()
	//example:end
}
