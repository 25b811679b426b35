library: eventhorizon
modules: [github.com/looplab/eventhorizon]
packages:
  - github.com/looplab/eventhorizon
  - github.com/looplab/eventhorizon/eventbus/kafka
  - github.com/looplab/eventhorizon/eventbus/gcp
  - github.com/looplab/eventhorizon/eventbus/nats
  - github.com/looplab/eventhorizon/eventbus/redis
  - github.com/looplab/eventhorizon/outbox/mongodb
broker: eventhorizon
types:
  EventBus: {class: producer, except: [github.com/looplab/eventhorizon/outbox/mongodb]}
functions:
  # A bus and an outbox are EventHandlers: handing an event to one publishes or
  # stores it.
  EventBus.HandleEvent: {kind: publish, confirm: sync, payload: 1, except: [github.com/looplab/eventhorizon/outbox/mongodb]}
  EventBus.AddHandler: {kind: handler, func: 2, ack: return, on-error: redeliver, except: [github.com/looplab/eventhorizon/outbox/mongodb]}
  # Stores the event in the session that the context carries.
  Outbox.HandleEvent: {kind: outbox-write, handle: 0, payload: 1, only: [github.com/looplab/eventhorizon, github.com/looplab/eventhorizon/outbox/mongodb]}
  EventStore.Save: {kind: write, handle: none, op: conditional, autocommit: true, only: [github.com/looplab/eventhorizon]}
handlers:
  - {interface: EventHandler, method: HandleEvent, ack: return, on-error: redeliver, only: [github.com/looplab/eventhorizon]}
