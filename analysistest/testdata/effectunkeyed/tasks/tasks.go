// Package tasks enqueues a further task, whose ID lets the queue drop a duplicate.
package tasks

import (
	"context"
	"time"

	"github.com/google/uuid"
	"github.com/hibiken/asynq"
)

var client *asynq.Client

func Register(mux *asynq.ServeMux) {
	mux.HandleFunc("option", wrongOption)
	mux.HandleFunc("helper", wrongHelper)
	mux.HandleFunc("derived", rightDerived)
	mux.HandleFunc("unique", rightUnique)
	mux.HandleFunc("overridden", rightOverridden)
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
