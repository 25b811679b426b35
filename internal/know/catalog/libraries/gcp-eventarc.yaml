library: gcp-eventarc
modules: [cloud.google.com/go/eventarc]
packages: [cloud.google.com/go/eventarc/publishing/apiv1]
broker: eventarc
types:
  PublisherClient: {class: producer}
functions:
  PublisherClient.Publish: {kind: publish, confirm: sync, payload: 1}
  PublisherClient.PublishEvents: {kind: publish, confirm: sync, payload: 1}
  PublisherClient.PublishChannelConnectionEvents: {kind: publish, confirm: sync, payload: 1}
