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
  NewSubscriber: {kind: consumer, only: [github.com/ThreeDotsLabs/watermill-nats/v2/pkg/nats]}
  NewSubscriberWithNatsConn: {kind: consumer, only: [github.com/ThreeDotsLabs/watermill-nats/v2/pkg/nats]}
# With JetStream disabled, both sides use core NATS.
modes:
  NewSubscriber NewSubscriberWithNatsConn:
    - {when: [JetStream.Disabled=true], ack: auto, on-error: drop}
    - {when: [JetStream.Disabled=false]}
    - {when: [JetStream.Disabled], doubt: unresolved}
clients:
  - name: watermill
    publishes: [Publish]
    create: [NewPublisher, NewPublisherWithNatsConn]
    traits:
      - {trait: volatile, when: [JetStream.Disabled=true]}
