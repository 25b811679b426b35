library: watermill-redisstream
modules:
  - github.com/ThreeDotsLabs/watermill-redisstream
packages:
  - github.com/ThreeDotsLabs/watermill-redisstream/pkg/redisstream
broker: redis
types:
  Publisher: {class: producer}
functions:
  Publisher.Publish: {kind: publish, confirm: sync, topic: 0, payload: 1}
  Subscriber.Subscribe: {kind: receive, topic: 1, ack: explicit, on-error: redeliver}
