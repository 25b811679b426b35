library: aws-sfn-v1
modules: [github.com/aws/aws-sdk-go]
packages:
  - github.com/aws/aws-sdk-go/service/sfn
  - github.com/aws/aws-sdk-go/service/sfn/sfniface
broker: stepfunctions
types:
  SFN: {class: producer, only: [github.com/aws/aws-sdk-go/service/sfn]}
  SFNAPI: {class: producer, only: [github.com/aws/aws-sdk-go/service/sfn/sfniface]}
functions:
  SFN.StartExecution: {kind: publish, confirm: sync, payload: 0, only: [github.com/aws/aws-sdk-go/service/sfn]}
  SFN.StartExecutionWithContext: {kind: publish, confirm: sync, payload: 1, only: [github.com/aws/aws-sdk-go/service/sfn]}
  SFNAPI.StartExecution: {kind: publish, confirm: sync, payload: 0, only: [github.com/aws/aws-sdk-go/service/sfn/sfniface]}
  SFNAPI.StartExecutionWithContext: {kind: publish, confirm: sync, payload: 1, only: [github.com/aws/aws-sdk-go/service/sfn/sfniface]}
  SFN.StartSyncExecution: {kind: side-effect, payload: 0, only: [github.com/aws/aws-sdk-go/service/sfn]}
  SFN.StartSyncExecutionWithContext: {kind: side-effect, payload: 1, only: [github.com/aws/aws-sdk-go/service/sfn]}
  SFNAPI.StartSyncExecution: {kind: side-effect, payload: 0, only: [github.com/aws/aws-sdk-go/service/sfn/sfniface]}
  SFNAPI.StartSyncExecutionWithContext: {kind: side-effect, payload: 1, only: [github.com/aws/aws-sdk-go/service/sfn/sfniface]}
