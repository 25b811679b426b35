package outbox

import (
	"context"
	"database/sql"
	"errors"
)

const (
	isParked = `published_at IS NULL AND parked_at IS NOT NULL`

	selectParked = `SELECT ` + messageColumns + `, coalesce(last_error, '') FROM outbox WHERE ` + isParked + ` AND position > $1 ORDER BY position LIMIT $2`
	replayParked = `UPDATE outbox SET parked_at = NULL, retry_at = NULL, attempts = 0, refusals = 0 WHERE id = $1 AND ` + isParked
	deleteParked = `DELETE FROM outbox WHERE id = $1 AND ` + isParked
)

// ErrNotParked is returned by Replay and Discard if no parked message has the ID.
var ErrNotParked = errors.New("outbox: no such parked message")

// A ParkedMessage was refused, or has failed too often, and is no longer retried. Later
// messages with the same ordering key wait until it is replayed or discarded. Those without a key do not.
type ParkedMessage struct {
	Message
	Position  int64 // in the outbox
	Attempts  int   // including those during an outage
	LastError string
}

// Parked returns up to limit parked messages after the given position, oldest first.
// To list all, start at 0 and pass the last Position until the result is empty.
func (r *Relay) Parked(ctx context.Context, after int64, limit int) ([]ParkedMessage, error) {
	result, err := r.db.QueryContext(ctx, selectParked, after, limit)
	if err != nil {
		return nil, err
	}
	defer result.Close()
	parked := []ParkedMessage{}
	for result.Next() {
		var reason string
		w, err := scanMessage(result, &reason)
		if err != nil {
			return nil, err
		}
		parked = append(parked, ParkedMessage{Message: w.msg, Position: w.position, Attempts: w.attempts, LastError: reason})
	}
	return parked, result.Err()
}

// Replay returns a parked message to its place in the outbox and resets its attempts.
func (r *Relay) Replay(ctx context.Context, id string) error {
	return checkWasParked(r.db.ExecContext(ctx, replayParked, id))
}

// Discard deletes a parked message for good and so releases the messages behind it.
func (r *Relay) Discard(ctx context.Context, id string) error {
	return checkWasParked(r.db.ExecContext(ctx, deleteParked, id))
}

func checkWasParked(res sql.Result, err error) error {
	if err != nil {
		return err
	}
	if n, err := res.RowsAffected(); err != nil || n > 0 {
		return err
	}
	return ErrNotParked
}
