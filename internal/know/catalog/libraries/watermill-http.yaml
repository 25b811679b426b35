library: watermill-http
modules:
  - github.com/ThreeDotsLabs/watermill-http/v2
  - github.com/ThreeDotsLabs/watermill-http
packages:
  - github.com/ThreeDotsLabs/watermill-http/v2/pkg/http
  - github.com/ThreeDotsLabs/watermill-http/pkg/http
broker: http
types:
  Publisher: {class: producer}
functions:
  Publisher.Publish: {kind: publish, confirm: sync, topic: 0, payload: 1}
  Subscriber.Subscribe: {kind: receive, topic: 1, ack: explicit, on-error: redeliver}
