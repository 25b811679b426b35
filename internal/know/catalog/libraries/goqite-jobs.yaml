library: goqite-jobs
modules: [maragu.dev/goqite, github.com/maragudk/goqite]
packages: [maragu.dev/goqite/jobs, github.com/maragudk/goqite/jobs]
broker: goqite
functions:
  Create: {kind: publish, handle: 1, confirm: sync, topic: 2, payload: 3}
  CreateTx: {kind: outbox-write, broker: goqite, handle: 1, topic: 3, payload: 4}
  Runner.Register: {kind: handler, func: 1, topic: 0, ack: return, on-error: redeliver}
