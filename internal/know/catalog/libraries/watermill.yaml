library: watermill
modules: [github.com/ThreeDotsLabs/watermill]
packages: [github.com/ThreeDotsLabs/watermill/message]
broker: watermill
types:
  Publisher: {class: producer}
  Message: {class: message}
messages:
  Message: {id: UUID}
functions:
  # What a Publisher reaches (a broker, a transaction's outbox) is told by where
  # it was made.
  Publisher.Publish: {kind: publish, confirm: sync, topic: 0, payload: 1}
  Subscriber.Subscribe: {kind: receive, topic: 1, ack: explicit, on-error: redeliver}
  # The messages that the function of AddHandler returns are published before
  # the delivery is acked.
  Router.AddHandler: {kind: handler, func: 5, topic: 1, ack: return, on-error: redeliver}
  Router.AddNoPublisherHandler: {kind: handler, func: 3, topic: 1, ack: return, on-error: redeliver}
  Router.AddConsumerHandler: {kind: handler, func: 3, topic: 1, ack: return, on-error: redeliver}
  NewRouter: {kind: consumer}
  NewDefaultRouter: {kind: consumer}
  Router.AddMiddleware: {kind: consumer}
  Handler.AddMiddleware: {kind: consumer}
  Message.Ack: {kind: ack}
  Message.Nack: {kind: nack, on-error: redeliver}
  Message.SetContext: {kind: ignore}
modes:
  AddMiddleware:
    - {when: [InstantAck], ack: auto, on-error: drop, early: true, report-here: true}
    # It records the key before the handler runs, and keeps it after a failure.
    - when: [Deduplicator.Middleware]
      failed: filtered
      doubt: unresolved
      cause: the Deduplicator middleware drops its redelivery
      remedy: remove the middleware, and record the message in the transaction of its work
    - {when: [IgnoreErrors.Middleware], doubt: unresolved}
clients:
  - {publishes: [Publish], abstract: true}
