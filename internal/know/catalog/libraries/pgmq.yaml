library: pgmq-go
modules: [github.com/craigpastro/pgmq-go]
packages: [github.com/craigpastro/pgmq-go]
broker: pgmq
types:
  DB: {class: either}
  Message: {class: message}
functions:
  # A queue in the database: an outbox when db is the transaction of the change.
  Send: {kind: outbox-write, handle: 1, topic: 2, payload: 3}
  SendBatch: {kind: outbox-write, handle: 1, topic: 2, payload: 3}
  SendWithDelay: {kind: outbox-write, handle: 1, topic: 2, payload: 3}
  SendWithDelayTimestamp: {kind: outbox-write, handle: 1, topic: 2, payload: 3}
  SendBatchWithDelay: {kind: outbox-write, handle: 1, topic: 2, payload: 3}
  SendBatchWithDelayTimestamp: {kind: outbox-write, handle: 1, topic: 2, payload: 3}
  Read: {kind: receive, handle: 1, topic: 2, ack: explicit, on-error: redeliver}
  ReadBatch: {kind: receive, handle: 1, topic: 2, ack: explicit, on-error: redeliver}
  # Pop deletes what it returns.
  Pop: {kind: receive, handle: 1, topic: 2, ack: auto, on-error: drop}
  Delete: {kind: ack, handle: 1}
  DeleteBatch: {kind: ack, handle: 1}
  Archive: {kind: ack, handle: 1}
  ArchiveBatch: {kind: ack, handle: 1}
  SetVisibilityTimeout: {kind: requeue, handle: 1}
modes:
  SetVisibilityTimeout:
    - {lease: true}
