library: watermill-amqp
modules:
  - github.com/ThreeDotsLabs/watermill-amqp/v3
  - github.com/ThreeDotsLabs/watermill-amqp/v2
  - github.com/ThreeDotsLabs/watermill-amqp
packages:
  - github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp
  - github.com/ThreeDotsLabs/watermill-amqp/v2/pkg/amqp
  - github.com/ThreeDotsLabs/watermill-amqp/pkg/amqp
broker: amqp
types:
  Publisher: {class: producer}
functions:
  # Confirmed only with Publish.ConfirmDelivery in the configuration.
  Publisher.Publish: {kind: publish, confirm: none, topic: 0, payload: 1}
  Subscriber.Subscribe: {kind: receive, topic: 1, ack: explicit, on-error: redeliver}
  NewSubscriber: {kind: consumer}
  NewSubscriberWithConnection: {kind: consumer}
modes:
  NewSubscriber NewSubscriberWithConnection:
    - when: [Consume.NoRequeueOnNack=true]
      failed: rejected
      doubt: unresolved
      cause: NoRequeueOnNack discards it without a dead letter exchange
      remedy: give the queue an x-dead-letter-exchange, or turn NoRequeueOnNack off
    - {when: [Consume.NoRequeueOnNack=false]}
    - {when: [Consume.NoRequeueOnNack], doubt: unresolved}
clients:
  - name: watermill
    publishes: [Publish]
    create: [NewPublisher]
    traits:
      - {trait: no-confirms, when: ["Publish.ConfirmDelivery=|false", "Publish.Transactional=|false"]}
