library: asynq
modules: [github.com/hibiken/asynq]
packages: [github.com/hibiken/asynq]
broker: redis
types:
  Client: {class: producer}
  Task: {class: message}
functions:
  Client.Enqueue: {kind: publish, confirm: sync, payload: 0}
  Client.EnqueueContext: {kind: publish, confirm: sync, payload: 1}
  # A cron line; each run enqueues a task of its own.
  Scheduler.Register: {kind: ignore}
  ServeMux.HandleFunc: {kind: handler, func: 1, topic: 0, ack: return, on-error: redeliver}
  ServeMux.Handle: {kind: handler, func: 1, topic: 0, ack: return, on-error: redeliver}
handlers:
  - {interface: Handler, method: ProcessTask, ack: return, on-error: redeliver}
errors:
  SkipRetry: nack
  RevokeTask: ack
