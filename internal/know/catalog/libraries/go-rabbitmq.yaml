library: go-rabbitmq
modules: [github.com/wagslane/go-rabbitmq]
packages: [github.com/wagslane/go-rabbitmq]
broker: amqp
types:
  Publisher: {class: producer}
  Delivery: {class: message}
messages:
  Delivery: {id: MessageId}
functions:
  Publisher.Publish: {kind: publish, confirm: none, payload: 0, key: 1}
  Publisher.PublishWithContext: {kind: publish, confirm: none, payload: 1, key: 2}
  Publisher.PublishWithDeferredConfirmWithContext: {kind: publish, confirm: async, payload: 1, key: 2}
  NewConsumer: {kind: consumer, topic: 1}
  # The handler returns what becomes of the delivery: Ack, NackDiscard,
  # NackRequeue, or Manual.
  Consumer.Run: {kind: handler, func: 0, ack: return, on-error: redeliver}
  # In versions 0.11 and 0.12, the constructor is given the handler.
  NewConsumer@old: {kind: handler, func: 1, topic: 2, ack: return, on-error: redeliver}
  # Until version 0.10, it only connects.
  Consumer.StartConsuming: {kind: handler, func: 0, topic: 1, ack: return, on-error: redeliver}
modes:
  Run:
    - {doubt: untraced}
  # With automatic acks, the handler's result is ignored.
  NewConsumer NewConsumer@old:
    - {when: [WithConsumerOptionsConsumerAutoAck=true], ack: auto, on-error: drop, early: true, report-here: true}
    - {when: ["WithConsumerOptionsConsumerAutoAck=|false"]}
    - {doubt: unresolved}
  StartConsuming:
    - {when: [WithConsumeOptionsConsumerAutoAck=true], ack: auto, on-error: drop, early: true, report-here: true}
    - {when: ["WithConsumeOptionsConsumerAutoAck=|false"]}
    - {doubt: unresolved}
errors:
  Ack: ack
  NackDiscard: nack
  NackRequeue: requeue
clients:
  # NotifyPublish also puts the channel in confirm mode.
  - publishes: [Publish, PublishWithContext]
    create: [NewPublisher]
    enable: [WithPublisherOptionsConfirm, NotifyPublish]
    results: [NotifyPublish]
  - publishes: [PublishWithDeferredConfirmWithContext]
    future: true
    enable: [WithPublisherOptionsConfirm, NotifyPublish]
    results: [NotifyPublish]
