package kafkas

import (
	"context"
	"database/sql"
	"log"
	"net"

	"github.com/jackc/pgx/v5"
	"github.com/segmentio/kafka-go"
)

func keepOffset(db *sql.DB, m kafka.Message) error {
	_, err := db.Exec("INSERT INTO readings (id, body) VALUES ($1, $2) ON CONFLICT DO NOTHING", m.Key, m.Value)
	return err
}

// CommitsBeforeFailure is correct: the failed message is not among those that it commits.
func CommitsBeforeFailure(ctx context.Context, r *kafka.Reader, db *sql.DB, batch []kafka.Message) error {
	for i, m := range batch {
		if err := keepOffset(db, m); err != nil {
			r.CommitMessages(ctx, batch[:i]...)
			return err
		}
	}
	return r.CommitMessages(ctx, batch...)
}

// CommitsThroughFailure is off by one.
func CommitsThroughFailure(ctx context.Context, r *kafka.Reader, db *sql.DB, batch []kafka.Message) error {
	for i, m := range batch {
		if err := keepOffset(db, m); err != nil { // want on-failure
			r.CommitMessages(ctx, batch[:i+1]...)
			return err
		}
	}
	return r.CommitMessages(ctx, batch...)
}

// CollectsRows is correct: the rows report the error of the query.
func CollectsRows(ctx context.Context, r *kafka.Reader, conn *pgx.Conn, m kafka.Message) error {
	rows, _ := conn.Query(ctx, "UPDATE meters SET last = $2 WHERE id = $1 RETURNING id", m.Key, m.Value)
	if _, err := pgx.CollectOneRow(rows, pgx.RowTo[string]); err != nil {
		return err
	}
	return r.CommitMessages(ctx, m)
}

// LogsRowsError learns of the failure, and goes on.
func LogsRowsError(ctx context.Context, r *kafka.Reader, conn *pgx.Conn, m kafka.Message) error {
	rows, _ := conn.Query(ctx, "UPDATE meters SET last = $2 WHERE id = $1 RETURNING id", m.Key, m.Value) // want on-failure
	if _, err := pgx.CollectOneRow(rows, pgx.RowTo[string]); err != nil {
		log.Print(err)
	}
	return r.CommitMessages(ctx, m)
}

// ClosesRows never learns of it.
func ClosesRows(ctx context.Context, r *kafka.Reader, conn *pgx.Conn, m kafka.Message) error {
	rows, _ := conn.Query(ctx, "UPDATE meters SET last = $2 WHERE id = $1 RETURNING id", m.Key, m.Value) // want on-failure
	rows.Close()
	return r.CommitMessages(ctx, m)
}

func take(ctx context.Context, r *kafka.Reader) (kafka.Message, error) {
	m, err := r.FetchMessage(ctx)
	if err != nil {
		return m, err
	}
	return m, r.CommitMessages(ctx, m) // want before-effect "conn.Write"
}

// ForwardsTaken writes to a socket what its helper has already committed.
func ForwardsTaken(ctx context.Context, r *kafka.Reader, conn net.Conn) {
	for {
		if m, err := take(ctx, r); err == nil {
			conn.Write(m.Value)
		}
	}
}

func takeCommitted(ctx context.Context, r *kafka.Reader) (kafka.Message, error) {
	m, err := r.FetchMessage(ctx)
	if err != nil {
		return m, err
	}
	return m, r.CommitMessages(ctx, m)
}

// StoresTaken stores what its helper has already committed.
func StoresTaken(ctx context.Context, r *kafka.Reader, db *sql.DB) error {
	for {
		m, err := takeCommitted(ctx, r) // want before-effect
		if err != nil {
			return err
		}
		if err := keepOffset(db, m); err != nil {
			return err
		}
	}
}

// ForwardsThenCommits is correct.
func ForwardsThenCommits(ctx context.Context, r *kafka.Reader, conn net.Conn) error {
	for {
		m, err := r.FetchMessage(ctx)
		if err != nil {
			return err
		}
		if _, err := conn.Write(m.Value); err != nil {
			return err
		}
		r.CommitMessages(ctx, m)
	}
}
