library: gocraft-work
modules: [github.com/gocraft/work]
packages: [github.com/gocraft/work]
broker: redis
types:
  Enqueuer: {class: producer}
  Job: {class: message}
functions:
  Enqueuer.Enqueue: {kind: publish, confirm: sync, topic: 0, payload: 1}
  Enqueuer.EnqueueIn: {kind: publish, confirm: sync, topic: 0, payload: 2}
  Enqueuer.EnqueueUnique: {kind: publish, confirm: sync, topic: 0, payload: 1}
  Enqueuer.EnqueueUniqueIn: {kind: publish, confirm: sync, topic: 0, payload: 2}
  WorkerPool.Job: {kind: handler, func: 1, topic: 0, ack: return, on-error: redeliver}
  WorkerPool.JobWithOptions: {kind: handler, func: 2, topic: 0, ack: return, on-error: redeliver}
