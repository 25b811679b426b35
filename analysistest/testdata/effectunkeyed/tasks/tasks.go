// Package tasks enqueues a further task, whose ID lets the queue drop a duplicate.
package tasks

import (
	"context"
	"database/sql"
	"time"

	"github.com/google/uuid"
	"github.com/hibiken/asynq"
)

var (
	client *asynq.Client
	db     *sql.DB
)

func Register(mux *asynq.ServeMux) {
	mux.HandleFunc("option", wrongOption)
	mux.HandleFunc("helper", wrongHelper)
	mux.HandleFunc("derived", rightDerived)
	mux.HandleFunc("unique", rightUnique)
	mux.HandleFunc("overridden", rightOverridden)
	mux.HandleFunc("options", rightOptionOfHelper)
	mux.HandleFunc("stored", rightStored)
	mux.HandleFunc("relayed", rightHandledHere)
}

func wrongOption(ctx context.Context, t *asynq.Task) error {
	_, err := client.EnqueueContext(ctx, asynq.NewTask("next", t.Payload()), asynq.TaskID(uuid.NewString())) // want key-per-attempt "new TaskID"
	return err
}

func wrongHelper(_ context.Context, t *asynq.Task) error {
	_, err := client.Enqueue(newTask(uuid.NewString(), t.Payload())) // want key-per-attempt "new TaskID"
	return err
}

func rightDerived(_ context.Context, t *asynq.Task) error {
	_, err := client.Enqueue(newTask(string(t.Payload()), t.Payload()))
	return err
}

func newTask(id string, body []byte) *asynq.Task {
	return asynq.NewTask("next", body, asynq.TaskID("next:"+id))
}

func rightUnique(_ context.Context, t *asynq.Task) error {
	_, err := client.Enqueue(asynq.NewTask("next", t.Payload()), asynq.TaskID(uuid.NewString()), asynq.Unique(time.Hour))
	return err
}

func rightOverridden(_ context.Context, t *asynq.Task) error {
	return enqueue(t.Payload(), asynq.TaskID(string(t.Payload())))
}

func enqueue(body []byte, options ...asynq.Option) error {
	_, err := client.Enqueue(asynq.NewTask("next", body), append([]asynq.Option{asynq.TaskID(uuid.NewString())}, options...)...)
	return err
}

func rightOptionOfHelper(_ context.Context, t *asynq.Task) error {
	return enqueue(t.Payload(), optionsFor(t)...)
}

func optionsFor(t *asynq.Task) []asynq.Option { return []asynq.Option{keyed(string(t.Payload()))} }

func keyed(id string) asynq.Option { return asynq.TaskID(id) }

// rightStored replaces the ID in the cart, so the task of an earlier attempt can tell that it is void.
func rightStored(ctx context.Context, t *asynq.Task) error {
	id := uuid.NewString()
	if _, err := db.ExecContext(ctx, "UPDATE carts SET task_id = $2 WHERE id = $1", t.Payload(), id); err != nil {
		return err
	}
	_, err := client.Enqueue(asynq.NewTask("next", t.Payload()), asynq.TaskID(id)) // verdict possible-guard
	return err
}

// rightHandledHere enqueues a task for rightDerived, which a duplicate does not harm.
func rightHandledHere(_ context.Context, t *asynq.Task) error {
	_, err := client.Enqueue(asynq.NewTask("derived", t.Payload()), asynq.TaskID(uuid.NewString())) // verdict possible-guard
	return err
}
