// Each function builds two clients for one server, which differ in their database.
package main

import (
	"context"
	"database/sql"

	"github.com/hibiken/asynq"
	"github.com/redis/go-redis/v9"
)

func inLiteral(number int) *redis.Client {
	return redis.NewClient(&redis.Options{Addr: "redis:6379", DB: number})
}

func inField(index int) *redis.Client {
	options := &redis.Options{Addr: "redis:6379"}
	options.DB = index
	return redis.NewClient(options)
}

type config struct{ number int }

func (c config) open() *asynq.Client {
	return asynq.NewClient(asynq.RedisClientOpt{Addr: "redis:6379", DB: c.number})
}

func join(ctx context.Context, db *sql.DB, a, b *redis.Client, tasks *asynq.Client) {
	db.ExecContext(ctx, "INSERT INTO members (name) VALUES ('ann')")
	a.XAdd(ctx, &redis.XAddArgs{Stream: "joined"})
	b.XAdd(ctx, &redis.XAddArgs{Stream: "joined"})
	tasks.Enqueue(asynq.NewTask("greet", nil))
}

func main() {
	db, _ := sql.Open("pgx", "")
	join(context.Background(), db, inLiteral(3), inField(3), config{number: 3}.open())
	println(inLiteral(4), inField(4), config{number: 4}.open())
}
