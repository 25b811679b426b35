library: watermill-kafka
modules:
  - github.com/ThreeDotsLabs/watermill-kafka/v3
  - github.com/ThreeDotsLabs/watermill-kafka/v2
  - github.com/ThreeDotsLabs/watermill-kafka
packages:
  - github.com/ThreeDotsLabs/watermill-kafka/v3/pkg/kafka
  - github.com/ThreeDotsLabs/watermill-kafka/v2/pkg/kafka
  - github.com/ThreeDotsLabs/watermill-kafka/pkg/kafka
broker: kafka
types:
  Publisher: {class: producer}
functions:
  Publisher.Publish: {kind: publish, confirm: sync, topic: 0, payload: 1}
  Subscriber.Subscribe: {kind: receive, topic: 1, ack: explicit, on-error: redeliver}
clients:
  - name: watermill
    publishes: [Publish]
    create: [NewPublisher]
    traits:
      - {trait: omits-key, when: [Marshaler=DefaultMarshaler]}
      - {trait: custom-partitioner, when: ["Marshaler=NewWithPartitioningMarshaler|?"]}
