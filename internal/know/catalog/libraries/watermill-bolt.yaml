library: watermill-bolt
modules: [github.com/ThreeDotsLabs/watermill-bolt]
packages: [github.com/ThreeDotsLabs/watermill-bolt/pkg/bolt]
broker: bolt
types:
  Publisher: {class: producer}
  TxPublisher: {class: producer}
functions:
  NewPublisher: {kind: outbox-publisher, handle: 0}
  NewTxPublisher: {kind: outbox-publisher, handle: 0}
  NewDelayedPublisher: {kind: outbox-publisher, handle: 0}
  Publisher.Publish: {kind: outbox-write, topic: 0, payload: 1}
  TxPublisher.Publish: {kind: outbox-write, topic: 0, payload: 1}
  DelayedBoltPublisher.Publish: {kind: outbox-write, topic: 0, payload: 1}
  Subscriber.Subscribe: {kind: receive, topic: 1, ack: explicit, on-error: redeliver}
