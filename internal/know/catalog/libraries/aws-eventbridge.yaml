library: aws-eventbridge
modules: [github.com/aws/aws-sdk-go-v2/service/eventbridge]
packages:
  - github.com/aws/aws-sdk-go-v2/service/eventbridge
broker: eventbridge
types:
  Client: {class: producer}
functions:
  # A nil error does not say that every entry got through: FailedEntryCount does.
  Client.PutEvents: {kind: publish, confirm: sync, payload: 1}
clients:
  - {publishes: [PutEvents], failures: [FailedEntryCount, Entries]}
