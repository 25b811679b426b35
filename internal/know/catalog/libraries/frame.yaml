# A service framework over gocloud's queues: an event that is emitted is published, and
# what registers for it takes it from the queue.
library: frame
modules: [github.com/pitabwire/frame/v2, github.com/pitabwire/frame]
packages:
  - github.com/pitabwire/frame/v2/events
  - github.com/pitabwire/frame/v2/queue
  - github.com/pitabwire/frame/events
  - github.com/pitabwire/frame/queue
broker: frame
types:
  Publisher: {class: producer, only: [github.com/pitabwire/frame/v2/queue, github.com/pitabwire/frame/queue]}
functions:
  Manager.Emit: {kind: publish, confirm: sync, topic: 1, payload: 2, only: [github.com/pitabwire/frame/v2/events, github.com/pitabwire/frame/events]}
  Manager.Publish: {kind: publish, confirm: sync, topic: 1, payload: 2, only: [github.com/pitabwire/frame/v2/queue, github.com/pitabwire/frame/queue]}
  Publisher.Publish: {kind: publish, confirm: sync, payload: 1, only: [github.com/pitabwire/frame/v2/queue, github.com/pitabwire/frame/queue]}
handlers:
  - {interface: EventI, method: Execute, ack: return, on-error: redeliver, only: [github.com/pitabwire/frame/v2/events, github.com/pitabwire/frame/events]}
  - {interface: SubscribeWorker, method: Handle, ack: return, on-error: redeliver, only: [github.com/pitabwire/frame/v2/queue, github.com/pitabwire/frame/queue]}
