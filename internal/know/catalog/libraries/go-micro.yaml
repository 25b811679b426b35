library: go-micro
modules:
  - go-micro.dev/v6
  - go-micro.dev/v5
  - go-micro.dev/v4
  - github.com/asim/go-micro/v3
  - github.com/micro/go-micro/v2
packages:
  - go-micro.dev/v6
  - go-micro.dev/v5
  - go-micro.dev/v4
  - github.com/asim/go-micro/v3
  - github.com/micro/go-micro/v2
broker: go-micro
types:
  Event: {class: producer}
functions:
  Event.Publish: {kind: publish, confirm: sync, payload: 1}
  RegisterSubscriber: {kind: handler, func: 2, methods: true, topic: 0, ack: return, on-error: redeliver}
modes:
  # Both depend on the broker; see go-micro-broker.yaml.
  Publish:
    - {confirm: unknown}
  RegisterSubscriber:
    - {doubt: unresolved}
