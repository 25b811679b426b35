library: go-micro-events
modules: [go-micro.dev/v6, go-micro.dev/v5, go-micro.dev/v4]
packages:
  - go-micro.dev/v6/events
  - go-micro.dev/v5/events
  - go-micro.dev/v4/events
broker: go-micro
types:
  Stream: {class: producer}
  Event: {class: message}
functions:
  Stream.Publish: {kind: publish, confirm: sync, topic: 0, payload: 1}
  Stream.Consume: {kind: receive, topic: 0, ack: explicit, on-error: redeliver}
  Event.Ack: {kind: ack}
  Event.Nack: {kind: nack, on-error: redeliver}
  Consume: {kind: receive, topic: 0, ack: explicit, on-error: redeliver}
modes:
  # By default an event is acknowledged on delivery, and Ack and Nack do nothing.
  Consume:
    - {when: [WithAutoAck=false], ack: explicit, on-error: redeliver}
    - {when: ["WithAutoAck=|true"], ack: auto, on-error: drop, early: true}
    - {ack: unknown, on-error: unknown}
