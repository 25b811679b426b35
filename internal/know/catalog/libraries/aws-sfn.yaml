library: aws-sfn
modules: [github.com/aws/aws-sdk-go-v2/service/sfn]
packages:
  - github.com/aws/aws-sdk-go-v2/service/sfn
broker: stepfunctions
types:
  Client: {class: producer}
functions:
  Client.StartExecution: {kind: publish, confirm: sync, payload: 1}
  Client.StartSyncExecution: {kind: side-effect, payload: 1}
