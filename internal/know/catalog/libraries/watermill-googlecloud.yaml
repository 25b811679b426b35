library: watermill-googlecloud
modules:
  - github.com/ThreeDotsLabs/watermill-googlecloud/v2
  - github.com/ThreeDotsLabs/watermill-googlecloud
packages:
  - github.com/ThreeDotsLabs/watermill-googlecloud/v2/pkg/googlecloud
  - github.com/ThreeDotsLabs/watermill-googlecloud/pkg/googlecloud
broker: pubsub
types:
  Publisher: {class: producer}
functions:
  Publisher.Publish: {kind: publish, confirm: sync, topic: 0, payload: 1}
  Subscriber.Subscribe: {kind: receive, topic: 1, ack: explicit, on-error: redeliver}
