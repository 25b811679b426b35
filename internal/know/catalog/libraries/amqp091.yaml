library: amqp091
modules: [github.com/rabbitmq/amqp091-go, github.com/streadway/amqp]
packages: [github.com/rabbitmq/amqp091-go, github.com/streadway/amqp]
broker: amqp
types:
  Channel: {class: producer}
  Delivery: {class: message}
messages:
  Delivery: {id: MessageId}
functions:
  # The error of Publish is the socket's: what the broker did comes only
  # through Confirm and NotifyPublish.
  Channel.Publish: {kind: publish, confirm: none, topic: 0, key: 1, payload: 4}
  Channel.PublishWithContext: {kind: publish, confirm: none, topic: 1, key: 2, payload: 5, only: [github.com/rabbitmq/amqp091-go]}
  Channel.PublishWithDeferredConfirm: {kind: publish, confirm: async, topic: 0, key: 1, payload: 4, only: [github.com/rabbitmq/amqp091-go]}
  Channel.PublishWithDeferredConfirmWithContext: {kind: publish, confirm: async, topic: 1, key: 2, payload: 5, only: [github.com/rabbitmq/amqp091-go]}
  DeferredConfirmation.Wait: {kind: flush, only: [github.com/rabbitmq/amqp091-go]}
  DeferredConfirmation.WaitContext: {kind: flush, only: [github.com/rabbitmq/amqp091-go]}
  DeferredConfirmation.Done: {kind: flush, only: [github.com/rabbitmq/amqp091-go]}
  DeferredConfirmation.Acked: {kind: flush, only: [github.com/rabbitmq/amqp091-go]}
  # Explicit unless the autoAck argument is true.
  Channel.Consume: {kind: receive, topic: 0, result: 0, ack: explicit, on-error: redeliver}
  Channel.ConsumeWithContext: {kind: receive, topic: 1, result: 0, ack: explicit, on-error: redeliver, only: [github.com/rabbitmq/amqp091-go]}
  Channel.Get: {kind: receive, topic: 0, result: 0, ack: explicit, on-error: redeliver}
  Delivery.Ack: {kind: ack}
  Delivery.Nack: {kind: nack, requeue: 1}
  Delivery.Reject: {kind: nack, requeue: 0}
  Channel.Ack: {kind: ack}
  Channel.Nack: {kind: nack, requeue: 2}
  Channel.Reject: {kind: nack, requeue: 1}
  Acknowledger.Ack: {kind: ack}
  Acknowledger.Nack: {kind: nack, requeue: 2}
  Acknowledger.Reject: {kind: nack, requeue: 1}
  # AMQP's transactions hold publishes and acks, never database writes.
  Channel.Tx: {kind: ignore}
  Channel.TxCommit: {kind: flush}
  Channel.TxRollback: {kind: ignore}
modes:
  TxCommit:
    - {commits: true}
  # The argument is autoAck.
  Consume:
    - {when: ["#2=true"], ack: auto, on-error: drop, early: true}
    - {when: ["#2=false"], ack: explicit, on-error: redeliver}
    - {ack: unknown, on-error: unknown}
  ConsumeWithContext:
    - {when: ["#3=true"], ack: auto, on-error: drop, early: true}
    - {when: ["#3=false"], ack: explicit, on-error: redeliver}
    - {ack: unknown, on-error: unknown}
  Get:
    - {when: ["#1=true"], ack: auto, on-error: drop, early: true}
    - {when: ["#1=false"], ack: explicit, on-error: redeliver}
    - {ack: unknown, on-error: unknown}
  # The argument is multiple.
  Delivery.Ack:
    - {when: ["#0=true"], covers: earlier}
  Channel.Ack Acknowledger.Ack:
    - {when: ["#1=true"], covers: earlier}
clients:
  - publishes: [Publish, PublishWithContext]
    create: [Channel]
    enable: [Confirm, Tx]
    results: [NotifyPublish, NotifyConfirm, TxCommit]
    reply: ReplyTo
  # The future is nil unless the channel is in confirm mode.
  - publishes: [PublishWithDeferredConfirm, PublishWithDeferredConfirmWithContext]
    future: true
    enable: [Confirm, Tx]
    results: [NotifyPublish, NotifyConfirm, TxCommit]
    reply: ReplyTo
