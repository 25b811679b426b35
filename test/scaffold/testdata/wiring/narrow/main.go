// Each client is behind an interface with one method.
package main

import (
	"context"
	"database/sql"

	"github.com/nats-io/nats.go"
	"github.com/redis/go-redis/v9"
)

type sender interface{ PublishMsg(*nats.Msg) error }

type appender interface {
	XAdd(context.Context, *redis.XAddArgs) *redis.StringCmd
}

type teams struct {
	db     *sql.DB
	conn   sender
	stream appender
}

func (t teams) add(ctx context.Context, id string) error {
	if _, err := t.db.ExecContext(ctx, "INSERT INTO teams (id) VALUES ($1)", id); err != nil {
		return err
	}
	return t.conn.PublishMsg(&nats.Msg{Subject: "teams.added", Data: []byte(id)})
}

func (t teams) remove(ctx context.Context, id string) error {
	if _, err := t.db.ExecContext(ctx, "DELETE FROM teams WHERE id = $1", id); err != nil {
		return err
	}
	return t.stream.XAdd(ctx, &redis.XAddArgs{Stream: "removed", Values: []string{"id", id}}).Err()
}

func main() {
	db, _ := sql.Open("pgx", "")
	conn, _ := nats.Connect("")
	t := teams{db, conn, redis.NewClient(&redis.Options{})}
	t.add(context.Background(), "a")
	t.remove(context.Background(), "a")
}
