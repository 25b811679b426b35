library: river
modules: [github.com/riverqueue/river]
packages: [github.com/riverqueue/river]
broker: river
types:
  Client: {class: producer}
  Job: {class: message}
messages:
  Job: {id: ID}
functions:
  # Insert writes the job through the client's own pool: it commits alone.
  Client.Insert: {kind: publish, confirm: sync, payload: 1}
  Client.InsertMany: {kind: publish, confirm: sync, payload: 1}
  Client.InsertManyFast: {kind: publish, confirm: sync, payload: 1}
  Client.InsertTx: {kind: outbox-write, broker: river, handle: 1, payload: 2}
  Client.InsertManyTx: {kind: outbox-write, broker: river, handle: 1, payload: 2}
  Client.InsertManyFastTx: {kind: outbox-write, broker: river, handle: 1, payload: 2}
  # Completes the job in the transaction of its effect.
  JobCompleteTx: {kind: ack, handle: 1}
  # Does the same for the running step, which a retry then skips. A cursor only says where it resumes.
  ResumableSetStepTx: {kind: ack, handle: 1}
  ResumableSetStepCursorTx: {kind: ignore}
  # These change a job that is given by its ID.
  Client.JobRetry: {kind: side-effect}
  Client.JobRetryTx: {kind: side-effect}
  Client.JobCancel: {kind: side-effect, action: idempotent}
  Client.JobCancelTx: {kind: side-effect, action: idempotent}
  Client.JobUpdate: {kind: side-effect, action: idempotent}
  Client.JobUpdateTx: {kind: side-effect, action: idempotent}
  WorkFunc: {kind: handler, func: 0, ack: return, on-error: redeliver}
  AddWorker: {kind: handler, func: 1, ack: return, on-error: redeliver}
  AddWorkerSafely: {kind: handler, func: 1, ack: return, on-error: redeliver}
handlers:
  - {interface: Worker, method: Work, param: Job, ack: return, on-error: redeliver}
errors:
  JobCancel: nack
