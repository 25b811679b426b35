library: watermill-nats-streaming
modules: [github.com/ThreeDotsLabs/watermill-nats]
packages: [github.com/ThreeDotsLabs/watermill-nats/pkg/nats]
broker: nats
types:
  StreamingPublisher: {class: producer}
functions:
  StreamingPublisher.Publish: {kind: publish, confirm: sync, topic: 0, payload: 1}
  StreamingSubscriber.Subscribe: {kind: receive, topic: 1, ack: explicit, on-error: redeliver}
