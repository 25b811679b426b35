library: aws-scheduler
modules: [github.com/aws/aws-sdk-go-v2/service/scheduler]
packages:
  - github.com/aws/aws-sdk-go-v2/service/scheduler
broker: eventbridge
types:
  Client: {class: producer}
functions:
  Client.CreateSchedule: {kind: publish, confirm: sync, payload: 1}
