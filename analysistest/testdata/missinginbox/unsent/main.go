// Unsent has handlers for a job that it enqueues, one that it never does, and one of another module.
package main

import (
	"context"
	"database/sql"

	"github.com/hibiken/asynq"
)

var db *sql.DB

func newWash() *asynq.Task { return asynq.NewTask("car:wash", nil) }

func newWax() *asynq.Task { return asynq.NewTask("car:wax", nil) }

func wash(_ context.Context, t *asynq.Task) error {
	_, err := db.Exec("UPDATE cars SET owed = owed + 5 WHERE id = $1", t.Payload()) // want no-dedupe "adds to"
	return err
}

func wax(_ context.Context, t *asynq.Task) error {
	_, err := db.Exec("UPDATE cars SET owed = owed + 9 WHERE id = $1", t.Payload()) // verdict failure-unproven
	return err
}

func dry(_ context.Context, t *asynq.Task) error {
	_, err := db.Exec("UPDATE cars SET owed = owed + 2 WHERE id = $1", t.Payload()) // want no-dedupe "adds to"
	return err
}

func main() {
	asynq.NewClient(asynq.RedisClientOpt{}).Enqueue(newWash())
	mux := asynq.NewServeMux()
	mux.HandleFunc("car:wash", wash)
	mux.HandleFunc("car:wax", wax)
	mux.HandleFunc("car:dry", dry)
	asynq.NewServer(asynq.RedisClientOpt{}, asynq.Config{}).Run(mux)
}
