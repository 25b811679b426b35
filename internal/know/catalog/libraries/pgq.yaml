library: pgq
modules: [go.dataddo.com/pgq]
packages: [go.dataddo.com/pgq]
broker: pgq
types:
  Publisher: {class: producer}
  MessageIncoming: {class: message}
functions:
  # Writes the message through the publisher's own pool: it commits alone.
  Publisher.Publish: {kind: publish, confirm: sync, topic: 1, payload: 2}
  NewConsumer: {kind: handler, func: 2, topic: 1, ack: return, on-error: redeliver}
  NewConsumerExt: {kind: handler, func: 2, topic: 1, ack: return, on-error: redeliver}
handlers:
  # The method returns (processed bool, err error): false hands the message
  # back, true drops it whatever the error.
  - {interface: MessageHandler, method: HandleMessage, ack: return, on-error: redeliver}
