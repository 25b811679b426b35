library: aws-eventbridge-v1
modules: [github.com/aws/aws-sdk-go]
packages:
  - github.com/aws/aws-sdk-go/service/eventbridge
  - github.com/aws/aws-sdk-go/service/eventbridge/eventbridgeiface
broker: eventbridge
types:
  EventBridge: {class: producer, only: [github.com/aws/aws-sdk-go/service/eventbridge]}
  EventBridgeAPI: {class: producer, only: [github.com/aws/aws-sdk-go/service/eventbridge/eventbridgeiface]}
functions:
  # A nil error does not say that every entry got through: FailedEntryCount does.
  EventBridge.PutEvents: {kind: publish, confirm: sync, payload: 0, only: [github.com/aws/aws-sdk-go/service/eventbridge]}
  EventBridge.PutEventsWithContext: {kind: publish, confirm: sync, payload: 1, only: [github.com/aws/aws-sdk-go/service/eventbridge]}
  EventBridgeAPI.PutEvents: {kind: publish, confirm: sync, payload: 0, only: [github.com/aws/aws-sdk-go/service/eventbridge/eventbridgeiface]}
  EventBridgeAPI.PutEventsWithContext: {kind: publish, confirm: sync, payload: 1, only: [github.com/aws/aws-sdk-go/service/eventbridge/eventbridgeiface]}
clients:
  - {publishes: [PutEvents, PutEventsWithContext], failures: [FailedEntryCount, Entries]}
