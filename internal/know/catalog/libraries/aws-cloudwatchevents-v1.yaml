library: aws-cloudwatchevents-v1
modules: [github.com/aws/aws-sdk-go]
packages:
  - github.com/aws/aws-sdk-go/service/cloudwatchevents
  - github.com/aws/aws-sdk-go/service/cloudwatchevents/cloudwatcheventsiface
broker: eventbridge
types:
  CloudWatchEvents: {class: producer, only: [github.com/aws/aws-sdk-go/service/cloudwatchevents]}
  CloudWatchEventsAPI: {class: producer, only: [github.com/aws/aws-sdk-go/service/cloudwatchevents/cloudwatcheventsiface]}
functions:
  # A nil error does not say that every entry got through: FailedEntryCount does.
  CloudWatchEvents.PutEvents: {kind: publish, confirm: sync, payload: 0, only: [github.com/aws/aws-sdk-go/service/cloudwatchevents]}
  CloudWatchEvents.PutEventsWithContext: {kind: publish, confirm: sync, payload: 1, only: [github.com/aws/aws-sdk-go/service/cloudwatchevents]}
  CloudWatchEventsAPI.PutEvents: {kind: publish, confirm: sync, payload: 0, only: [github.com/aws/aws-sdk-go/service/cloudwatchevents/cloudwatcheventsiface]}
  CloudWatchEventsAPI.PutEventsWithContext: {kind: publish, confirm: sync, payload: 1, only: [github.com/aws/aws-sdk-go/service/cloudwatchevents/cloudwatcheventsiface]}
clients:
  - {publishes: [PutEvents, PutEventsWithContext], failures: [FailedEntryCount, Entries]}
