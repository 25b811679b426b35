package outbox

import (
	"context"
	"database/sql"
	"time"

	"example.com/written/dbtx"
)

// Go replaces a go statement whose purpose is not to wait for the broker. If ctx carries
// a transaction, publishing only stores a row, and Go calls publish before it returns.
func Go(ctx context.Context, publish func()) {
	if dbtx.Carries(ctx) {
		publish()
		return
	}
	go publish()
}

// AfterCommit calls f when the unit of ctx has committed, and never if it rolls back.
// Without a unit, it calls f at once.
func AfterCommit(ctx context.Context, f func()) {
	if !dbtx.OnCommit(ctx, func(*sql.DB) { f() }) {
		f()
	}
}

// AfterSend is like AfterCommit, but in a unit f runs in a new goroutine, once the unit's
// messages have been sent or sendTimeout has passed. It is for the work that follows
// the publishes in a function passed to Go.
func AfterSend(ctx context.Context, f func()) {
	postponed := dbtx.OnCommit(ctx, func(db *sql.DB) {
		go func() {
			if db != nil {
				awaitRelay(db)
			}
			f()
		}()
	})
	if !postponed {
		f()
	}
}

const (
	sendTimeout = 10 * time.Second
	sendPoll    = 250 * time.Millisecond

	selectBacklog = `SELECT coalesce(min(position), 0), coalesce(max(position), 0) FROM outbox WHERE published_at IS NULL`
)

// awaitRelay waits until the rows that are unpublished now have been published. It polls,
// because the relay may be in another process, and gives up on any error.
func awaitRelay(db *sql.DB) {
	ctx, cancel := context.WithTimeout(context.Background(), sendTimeout)
	defer cancel()
	var first, last int64
	err := db.QueryRowContext(ctx, selectBacklog).Scan(&first, &last)
	for err == nil && first != 0 && first <= last {
		time.Sleep(sendPoll)
		err = db.QueryRowContext(ctx, selectBacklog).Scan(&first, new(int64))
	}
}
