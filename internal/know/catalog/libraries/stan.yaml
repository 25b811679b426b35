library: stan.go
modules: [github.com/nats-io/stan.go]
packages: [github.com/nats-io/stan.go]
broker: nats
types:
  Conn: {class: producer}
  Msg: {class: message}
functions:
  Conn.Publish: {kind: publish, confirm: sync, topic: 0, payload: 1}
  Conn.PublishAsync: {kind: publish, confirm: async, topic: 0, payload: 1}
  # Without SetManualAckMode() stan acks when the callback returns.
  Conn.Subscribe: {kind: handler, topic: 0, func: 1, ack: explicit, on-error: redeliver}
  Conn.QueueSubscribe: {kind: handler, topic: 0, func: 2, ack: explicit, on-error: redeliver}
  Msg.Ack: {kind: ack}
modes:
  # The server forgets a subscription without a durable name when its client goes away.
  Subscribe QueueSubscribe:
    - {when: [SetManualAckMode, DurableName], ack: explicit, on-error: redeliver}
    - {when: [SetManualAckMode, "!DurableName"], ack: explicit, on-error: redeliver, doubt: volatile}
    - {when: [SetManualAckMode], ack: explicit, on-error: redeliver, doubt: unresolved}
    - {when: ["!SetManualAckMode"], ack: return, on-error: skip}
    - {ack: unknown, on-error: unknown}
clients:
  - {publishes: [PublishAsync], callback: 2}
