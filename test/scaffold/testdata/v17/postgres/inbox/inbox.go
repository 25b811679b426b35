// Package inbox prevents a redelivered message from being applied twice. It
// records the message in the same transaction as the message's effect:
//
//	first, err := inbox.Once(ctx, tx, "billing", messageID)
//	if err != nil {
//		return err // roll back; the broker redelivers
//	}
//	if !first {
//		return nil // a duplicate: acknowledge it
//	}
//	// apply the message in tx, commit, then acknowledge
//
// Effects outside the transaction, such as mail or calls to other services, need
// their own idempotency key. The inbox does not detect out-of-order messages:
// compare their version or time with the stored one.
package inbox

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"time"
	"unicode/utf8"
)

// The insert waits for any open transaction that has inserted the same record.
const insertRecord = `INSERT INTO inbox (consumer, message_id) VALUES ($1, $2) ON CONFLICT DO NOTHING`

// Once records in tx that consumer has handled the message, and reports whether
// this is the first time. If tx rolls back, so does the record.
//
// Each handler of a message needs its own consumer name. messageID must be the same
// in every delivery of the message.
func Once(ctx context.Context, tx *sql.Tx, consumer, messageID string) (first bool, err error) {
	if consumer == "" || messageID == "" {
		return false, errors.New("inbox: no consumer or no message ID")
	}
	// An ID that its column would refuse or truncate is recorded by its hash.
	if utf8.RuneCountInString(messageID) > 255 || !utf8.ValidString(messageID) || strings.ContainsRune(messageID, 0) {
		messageID = fmt.Sprintf("sha256:%x", sha256.Sum256([]byte(messageID)))
	}
	res, err := tx.ExecContext(ctx, insertRecord, consumer, messageID)
	if err != nil {
		return false, fmt.Errorf("inbox: recording %s for %s: %w", messageID, consumer, err)
	}
	n, err := res.RowsAffected()
	if err != nil {
		return false, fmt.Errorf("inbox: recording %s for %s: %w", messageID, consumer, err)
	}
	return n == 1, nil
}

// DefaultWindow is how long records are kept. It must exceed the time during which
// a message can be redelivered, or a late duplicate is applied again.
// For JetStream that is the stream's MaxAge, since a consumer can be recreated.
// Without a MaxAge no window is long enough.
// By default, asynq and River retry a job for about 20 days, and SQS keeps a message for up to 14.
const DefaultWindow = 30 * 24 * time.Hour

const deleteOld = `
DELETE FROM inbox WHERE ctid IN (
  SELECT ctid FROM inbox WHERE processed_at < now() - $1 * interval '1 second' LIMIT $2)`

// Prune deletes the records older than window, in chunks. The window must be positive.
func Prune(ctx context.Context, db *sql.DB, window time.Duration) error {
	if window <= 0 {
		return errors.New("inbox: the window must be positive")
	}
	const chunk = 1000
	for {
		res, err := db.ExecContext(ctx, deleteOld, window.Seconds(), chunk)
		if err != nil {
			return fmt.Errorf("inbox: pruning: %w", err)
		}
		if n, err := res.RowsAffected(); err != nil || n < chunk {
			return err
		}
	}
}

// PruneEvery prunes until ctx is done. Any number of processes may do so at once.
func PruneEvery(ctx context.Context, db *sql.DB, window, interval time.Duration) error {
	tick := time.NewTicker(interval)
	defer tick.Stop()
	for {
		if err := Prune(ctx, db, window); err != nil && ctx.Err() == nil {
			slog.ErrorContext(ctx, "inbox", "error", err)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
}
