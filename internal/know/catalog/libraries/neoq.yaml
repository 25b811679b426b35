library: neoq
modules: [github.com/acaloiaro/neoq]
packages: [github.com/acaloiaro/neoq, github.com/acaloiaro/neoq/handler]
broker: neoq
types:
  Neoq: {class: producer, only: [github.com/acaloiaro/neoq]}
functions:
  Neoq.Enqueue: {kind: publish, confirm: sync, payload: 1, only: [github.com/acaloiaro/neoq]}
  New: {kind: handler, func: 1, topic: 0, ack: return, on-error: redeliver, only: [github.com/acaloiaro/neoq/handler]}
  NewPeriodic: {kind: handler, func: 0, ack: return, on-error: redeliver, only: [github.com/acaloiaro/neoq/handler]}
