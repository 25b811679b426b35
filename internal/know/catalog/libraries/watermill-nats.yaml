library: watermill-nats
modules:
  - github.com/ThreeDotsLabs/watermill-nats/v2
packages:
  - github.com/ThreeDotsLabs/watermill-nats/v2/pkg/nats
  - github.com/ThreeDotsLabs/watermill-nats/v2/pkg/jetstream
broker: nats
types:
  Publisher: {class: producer}
functions:
  Publisher.Publish: {kind: publish, confirm: sync, topic: 0, payload: 1}
  Subscriber.Subscribe: {kind: receive, topic: 1, ack: explicit, on-error: redeliver}
