library: gcp-pubsub
modules: [cloud.google.com/go/pubsub, cloud.google.com/go/pubsub/v2, cloud.google.com/go]
packages:
  - cloud.google.com/go/pubsub
  - cloud.google.com/go/pubsub/v2
  - cloud.google.com/go/internal/pubsub
broker: pubsub
types:
  Topic: {class: producer, only: [cloud.google.com/go/pubsub]}
  Publisher: {class: producer, only: [cloud.google.com/go/pubsub/v2]}
  # pubsub.Message, PublishResult and AckResult are names for types of the internal
  # package since v1.10; before, Message and PublishResult were declared in pubsub.
  Message: {class: message, except: [cloud.google.com/go/pubsub/v2]}
messages:
  Message: {id: ID}
functions:
  # Publish puts the message into a batch; PublishResult.Get tells of the
  # broker.
  Topic.Publish: {kind: publish, confirm: async, payload: 1, only: [cloud.google.com/go/pubsub]}
  Topic.Flush: {kind: flush, only: [cloud.google.com/go/pubsub]}
  Topic.Stop: {kind: flush, only: [cloud.google.com/go/pubsub]}
  Publisher.Publish: {kind: publish, confirm: async, payload: 1, only: [cloud.google.com/go/pubsub/v2]}
  Publisher.Flush: {kind: flush, only: [cloud.google.com/go/pubsub/v2]}
  Publisher.Stop: {kind: flush, only: [cloud.google.com/go/pubsub/v2]}
  PublishResult.Get: {kind: flush, except: [cloud.google.com/go/pubsub/v2]}
  PublishResult.Ready: {kind: flush, except: [cloud.google.com/go/pubsub/v2]}
  Subscription.Receive: {kind: handler, func: 1, ack: explicit, on-error: redeliver, only: [cloud.google.com/go/pubsub]}
  Subscriber.Receive: {kind: handler, func: 1, ack: explicit, on-error: redeliver, only: [cloud.google.com/go/pubsub/v2]}
  Message.Ack: {kind: ack, except: [cloud.google.com/go/pubsub/v2]}
  Message.AckWithResult: {kind: ack, only: [cloud.google.com/go/internal/pubsub]}
  Message.Nack: {kind: nack, on-error: redeliver, except: [cloud.google.com/go/pubsub/v2]}
  Message.NackWithResult: {kind: nack, on-error: redeliver, only: [cloud.google.com/go/internal/pubsub]}
clients:
  - {publishes: [Publish], future: true, key: [OrderingKey]}
