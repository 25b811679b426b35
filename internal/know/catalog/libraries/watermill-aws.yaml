library: watermill-aws
modules: [github.com/ThreeDotsLabs/watermill-aws]
packages:
  - github.com/ThreeDotsLabs/watermill-aws/sqs
  - github.com/ThreeDotsLabs/watermill-aws/sns
broker: sqs
types:
  Publisher: {class: producer}
functions:
  Publisher.Publish: {kind: publish, confirm: sync, topic: 0, payload: 1}
  Subscriber.Subscribe: {kind: receive, topic: 1, ack: explicit, on-error: redeliver}
