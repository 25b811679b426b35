library: faktory
modules: [github.com/contribsys/faktory, github.com/contribsys/faktory_worker_go]
packages: [github.com/contribsys/faktory/client, github.com/contribsys/faktory_worker_go]
broker: faktory
types:
  Client: {class: producer, only: [github.com/contribsys/faktory/client]}
functions:
  Client.Push: {kind: publish, confirm: sync, payload: 0, only: [github.com/contribsys/faktory/client]}
  Client.PushBulk: {kind: publish, confirm: sync, payload: 0, only: [github.com/contribsys/faktory/client]}
  Manager.Register: {kind: handler, func: 1, topic: 0, ack: return, on-error: redeliver, only: [github.com/contribsys/faktory_worker_go]}
