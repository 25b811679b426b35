library: watermill-firestore
modules: [github.com/ThreeDotsLabs/watermill-firestore]
packages: [github.com/ThreeDotsLabs/watermill-firestore/pkg/firestore]
broker: firestore
types:
  Publisher: {class: producer}
  TransactionalPublisher: {class: producer}
functions:
  # Publish commits alone.
  Publisher.Publish: {kind: publish, confirm: sync, topic: 0, payload: 1}
  Publisher.PublishInTransaction: {kind: outbox-write, handle: 1, topic: 0, payload: 2}
  NewTransactionalPublisher: {kind: outbox-publisher, handle: 1}
  TransactionalPublisher.Publish: {kind: outbox-write, topic: 0, payload: 1}
  Subscriber.Subscribe: {kind: receive, topic: 1, ack: explicit, on-error: redeliver}
