library: gue
modules:
  - github.com/vgarvardt/gue/v6
  - github.com/vgarvardt/gue/v5
  - github.com/vgarvardt/gue/v4
  - github.com/vgarvardt/gue/v3
  - github.com/vgarvardt/gue/v2
packages:
  - github.com/vgarvardt/gue/v6
  - github.com/vgarvardt/gue/v5
  - github.com/vgarvardt/gue/v4
  - github.com/vgarvardt/gue/v3
  - github.com/vgarvardt/gue/v2
broker: gue
types:
  Client: {class: producer}
  Job: {class: message}
functions:
  # Enqueue writes the job through the client's own pool: it commits alone.
  Client.Enqueue: {kind: publish, confirm: sync, payload: 1}
  Client.EnqueueTx: {kind: outbox-write, broker: gue, handle: 2, payload: 1}
  Client.EnqueueWithID: {kind: publish, confirm: sync, payload: 1, key: 2, only: [github.com/vgarvardt/gue/v6, github.com/vgarvardt/gue/v5]}
  Client.EnqueueTxWithID: {kind: outbox-write, broker: gue, handle: 3, payload: 1, key: 2, only: [github.com/vgarvardt/gue/v6, github.com/vgarvardt/gue/v5]}
  Client.EnqueueBatch: {kind: publish, confirm: sync, payload: 1, only: [github.com/vgarvardt/gue/v6, github.com/vgarvardt/gue/v5]}
  Client.EnqueueBatchTx: {kind: outbox-write, broker: gue, handle: 2, payload: 1, only: [github.com/vgarvardt/gue/v6, github.com/vgarvardt/gue/v5]}
  NewWorkerPool: {kind: handler, func: 1, ack: return, on-error: redeliver}
  NewWorker: {kind: handler, func: 1, ack: return, on-error: redeliver}
  Client.LockJob: {kind: receive, ack: explicit, on-error: redeliver}
  Client.LockNextScheduledJob: {kind: receive, ack: explicit, on-error: redeliver, only: [github.com/vgarvardt/gue/v5]}
  Client.LockJobByID: {kind: receive, ack: explicit, on-error: redeliver}
  # The transaction that locks the job: what is written in it commits with the
  # job's end, even if the handler returns an error.
  Job.Tx: {kind: bind}
  Job.Delete: {kind: ack}
  Job.Done: {kind: ack}
  Job.Error: {kind: nack, on-error: redeliver}
modes:
  Job.Tx:
    - {job-tx: true}
errors:
  ErrDiscardJob: ack
