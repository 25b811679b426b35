library: gocloud-pubsub
modules: [gocloud.dev]
packages: [gocloud.dev/pubsub]
broker: gocloud
types:
  Topic: {class: producer}
  Message: {class: message}
functions:
  Topic.Send: {kind: publish, confirm: sync, payload: 1}
  Subscription.Receive: {kind: receive, ack: explicit, on-error: redeliver}
  Message.Ack: {kind: ack}
  Message.Nack: {kind: nack, on-error: redeliver}
