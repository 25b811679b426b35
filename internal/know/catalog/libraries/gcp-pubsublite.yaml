library: gcp-pubsublite
modules: [cloud.google.com/go/pubsublite]
packages: [cloud.google.com/go/pubsublite/pscompat]
broker: pubsub
types:
  PublisherClient: {class: producer}
functions:
  PublisherClient.Publish: {kind: publish, confirm: async, payload: 1}
  PublisherClient.Stop: {kind: flush}
  SubscriberClient.Receive: {kind: handler, func: 1, ack: explicit, on-error: redeliver}
clients:
  - {publishes: [Publish], future: true, results: [Error], key: [OrderingKey]}
