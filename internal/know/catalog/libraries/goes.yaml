library: goes
modules: [github.com/modernice/goes]
packages: [github.com/modernice/goes/event, github.com/modernice/goes/command]
broker: goes
types:
  Publisher: {class: producer, only: [github.com/modernice/goes/event]}
  Bus: {class: producer}
functions:
  Publisher.Publish: {kind: publish, confirm: sync, payload: 1, only: [github.com/modernice/goes/event]}
  Store.Insert: {kind: write, handle: none, op: insert, autocommit: true, only: [github.com/modernice/goes/event]}
  Store.Delete: {kind: write, handle: none, op: delete, autocommit: true, only: [github.com/modernice/goes/event]}
  Subscriber.Subscribe: {kind: receive, ack: auto, on-error: drop, only: [github.com/modernice/goes/event]}
  Dispatcher.Dispatch: {kind: publish, confirm: sync, payload: 1, only: [github.com/modernice/goes/command]}
