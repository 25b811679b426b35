library: go-micro-broker
modules:
  - go-micro.dev/v6
  - go-micro.dev/v5
  - go-micro.dev/v4
  - github.com/asim/go-micro/v3
  - github.com/micro/go-micro/v2
  - github.com/micro/go-micro
packages:
  - go-micro.dev/v6/broker
  - go-micro.dev/v5/broker
  - go-micro.dev/v4/broker
  - github.com/asim/go-micro/v3/broker
  - github.com/micro/go-micro/v2/broker
  - github.com/micro/go-micro/broker
broker: go-micro
types:
  Broker: {class: producer}
  Event: {class: message}
functions:
  Broker.Publish: {kind: publish, confirm: sync, topic: 0, payload: 1}
  Publish: {kind: publish, confirm: sync, topic: 0, payload: 1}
  Broker.Subscribe: {kind: handler, func: 1, topic: 0, ack: return, on-error: redeliver}
  Subscribe: {kind: handler, func: 1, topic: 0, ack: return, on-error: redeliver}
  Event.Ack: {kind: ack}
modes:
  # The default broker sends in a goroutine, and ignores the error of a handler. Plugins differ.
  Publish:
    - {confirm: unknown}
  Subscribe:
    - {doubt: unresolved}
