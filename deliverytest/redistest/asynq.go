package redistest

import (
	"cmp"
	"context"
	"crypto/sha1"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// These are asynq's defaults for a task.
const (
	defaultQueue    = "default"
	defaultMaxRetry = 25
	defaultTimeout  = 30 * time.Minute
)

// NoRetry is the value of [Task.MaxRetry] for a task that is archived at its first failure.
const NoRetry = -1

// A Task is a task of the library asynq that the test sends to the service. A field that is left out
// has asynq's default.
//
// When the test sends a task twice, the duplicate stands for a redelivery. It therefore has the same
// ID, and arrives even if the queue still has the first task.
type Task struct {
	// Type is the task's type, such as "email:welcome", by which the worker chooses a handler.
	Type string

	// Queue is the name of the task's queue. The default is "default".
	Queue string `json:",omitempty"`

	// ID is the task's ID. The default is a UUID that depends only on Type, Queue, Headers and Body.
	ID string `json:",omitempty"`

	// Headers holds the task's headers, which asynq reads from version 0.26 on.
	Headers map[string]string `json:",omitempty"`

	// Body is the task's payload. It may hold any bytes.
	Body string

	// MaxRetry is how often the task is retried before it is archived. The default is 25. For no
	// retry at all, use [NoRetry].
	MaxRetry int `json:",omitempty"`

	// Timeout is the time limit for one attempt, in whole seconds. The default is 30 minutes.
	Timeout time.Duration `json:",omitempty"`

	// Retention is for how long asynq keeps the task after it is done, in whole seconds.
	Retention time.Duration `json:",omitempty"`
}

// TaskSender returns the handler for a program that is a worker of asynq. Call it in the test's Start
// function. The handler waits until the program reads the task's queue, and then enqueues the task in
// the database that the program uses.
func TaskSender(p *deliverytest.Process) deliverytest.Handler[Task] {
	host := op.HostOf(p)
	c, _ := attach(host)
	if c != nil {
		c.isBroker.Store(true)
	}
	return func(_ context.Context, t Task) error {
		m, err := t.message()
		if err != nil {
			host.Refuse("redistest.Task: " + err.Error())
			return err
		}
		return host.Send(c.taskDelivery(m))
	}
}

// message returns t with the defaults filled in.
func (t Task) message() (taskMessage, error) {
	switch {
	case strings.TrimSpace(t.Type) == "":
		return taskMessage{}, errors.New("it needs a Type")
	case t.Timeout != 0 && t.Timeout < time.Second, t.Retention != 0 && t.Retention < time.Second:
		return taskMessage{}, errors.New("a Timeout or Retention must be at least a second")
	}
	m := taskMessage{
		typeName: t.Type, payload: t.Body, headers: t.Headers, queueName: cmp.Or(t.Queue, defaultQueue),
		maxRetry:  uint64(max(0, cmp.Or(t.MaxRetry, defaultMaxRetry))),
		timeout:   uint64(cmp.Or(t.Timeout, defaultTimeout) / time.Second),
		retention: uint64(t.Retention / time.Second),
	}
	sum := sha1.Sum(fmt.Appendf(nil, "%q %q %q %q", m.typeName, m.queueName, m.headers, m.payload))
	const nameBased = 5
	m.id = cmp.Or(t.ID, op.UUID(sum[:], nameBased))
	return m, nil
}

// taskDelivery returns the delivery of one of the test's tasks to the process c.
func (c *client) taskDelivery(m taskMessage) op.Delivery {
	// find returns the task's queue, or else what the process must do. Its caller must hold server.mu.
	find := func() (q queue, missing string) {
		i := slices.IndexFunc(c.worker.queues, func(q queue) bool { return q.name == m.queueName })
		if i < 0 {
			return q, "read asynq's queue " + m.queueName
		}
		return c.worker.queues[i], ""
	}
	return op.Delivery{
		Topic: m.typeName, Body: m.payload,
		Missing: func() (string, error) {
			c.mu.Lock()
			defer c.mu.Unlock()
			_, missing := find()
			return missing, nil
		},
		Try: func(body string) (string, error) {
			c.mu.Lock()
			defer c.mu.Unlock()
			q, missing := find()
			if missing != "" {
				return missing, nil
			}
			sent := m
			sent.payload = body
			return "", c.sendTask(q, sent)
		},
	}
}
