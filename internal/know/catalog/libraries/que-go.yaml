library: que-go
modules: [github.com/bgentry/que-go]
packages: [github.com/bgentry/que-go]
broker: que
types:
  Client: {class: producer}
  Job: {class: message}
functions:
  Client.Enqueue: {kind: publish, confirm: sync, payload: 0}
  Client.EnqueueInTx: {kind: outbox-write, broker: que, handle: 1, payload: 0}
  Client.LockJob: {kind: receive, ack: explicit, on-error: redeliver}
  Job.Delete: {kind: ack}
  # Done only gives the connection back; a job that was not deleted runs again.
  Job.Done: {kind: ignore}
  Job.Error: {kind: nack, on-error: redeliver}
  NewWorker: {kind: handler, func: 1, ack: return, on-error: redeliver}
  NewWorkerPool: {kind: handler, func: 1, ack: return, on-error: redeliver}
