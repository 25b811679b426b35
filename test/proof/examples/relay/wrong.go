package relay

import "context"

func (o *Orders) sendNext(ctx context.Context) error {
	var id string
	var payload []byte
	//example:begin outboxrelay/not-locked:wrong
	row := o.db.QueryRowContext(ctx, `SELECT id, payload FROM outgoing_events ORDER BY id LIMIT 1`)
	//example:end
	if err := row.Scan(&id, &payload); err != nil {
		return err
	}
	//example:begin outboxrelay:wrong
	if _, err := o.db.ExecContext(ctx, `DELETE FROM outgoing_events WHERE id = $1`, id); err != nil {
		return err
	}
	_, err := o.js.Publish(ctx, "orders.paid", payload) // a failure loses the event
	//example:end
	return err
}
