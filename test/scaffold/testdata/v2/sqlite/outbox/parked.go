package outbox

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
)

const (
	isParked = `published_at IS NULL AND parked_at IS NOT NULL`

	selectParked = selectRows + ` WHERE ` + isParked + ` AND position > ? ORDER BY position LIMIT ?`
	replayParked = `UPDATE outbox SET parked_at = NULL, retry_at = NULL, attempts = 0, refusals = 0 WHERE id = ? AND ` + isParked
	deleteParked = `DELETE FROM outbox WHERE id = ? AND ` + isParked
)

// ErrNotParked is returned by Replay and Discard if no parked message has the ID.
var ErrNotParked = errors.New("outbox: no such parked message")

// A ParkedMessage was refused Relay.MaxAttempts times and is no longer retried. Later
// messages with the same ordering key wait until it is replayed or discarded.
type ParkedMessage struct {
	Message
	// Position is the message's place in the outbox.
	Position int64
	// Attempts counts all failed attempts, including those during an outage.
	Attempts  int
	LastError string
}

// Parked returns up to limit parked messages after the given position, oldest first.
// To list all, start at 0 and pass the last Position until the result is empty.
func (r *Relay) Parked(ctx context.Context, after int64, limit int) ([]ParkedMessage, error) {
	result, err := r.db.QueryContext(ctx, selectParked, after, limit)
	if err != nil {
		return nil, fmt.Errorf("outbox: listing parked messages: %w", err)
	}
	rows, err := scan(result)
	if err != nil {
		return nil, err
	}
	parked := make([]ParkedMessage, len(rows))
	for i, row := range rows {
		parked[i] = ParkedMessage{Message: row.msg, Position: row.position, Attempts: row.attempts, LastError: row.lastError}
	}
	return parked, nil
}

// Replay returns a parked message to its place in the outbox and resets its attempts.
func (r *Relay) Replay(ctx context.Context, id string) error {
	res, err := r.db.ExecContext(ctx, replayParked, id)
	if err != nil {
		return fmt.Errorf("outbox: replaying %s: %w", id, err)
	}
	return checkWasParked(res)
}

// Discard deletes a parked message for good and so releases the messages behind it.
func (r *Relay) Discard(ctx context.Context, id string) error {
	res, err := r.db.ExecContext(ctx, deleteParked, id)
	if err != nil {
		return fmt.Errorf("outbox: discarding %s: %w", id, err)
	}
	return checkWasParked(res)
}

func checkWasParked(res sql.Result) error {
	if n, err := res.RowsAffected(); err != nil || n > 0 {
		return err
	}
	return ErrNotParked
}
