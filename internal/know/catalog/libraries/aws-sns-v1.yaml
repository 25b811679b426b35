library: aws-sns-v1
modules: [github.com/aws/aws-sdk-go]
packages:
  - github.com/aws/aws-sdk-go/service/sns
  - github.com/aws/aws-sdk-go/service/sns/snsiface
broker: sns
types:
  SNS: {class: producer, only: [github.com/aws/aws-sdk-go/service/sns]}
  SNSAPI: {class: producer, only: [github.com/aws/aws-sdk-go/service/sns/snsiface]}
functions:
  SNS.Publish: {kind: publish, confirm: sync, payload: 0, recipient: PhoneNumber, only: [github.com/aws/aws-sdk-go/service/sns]}
  SNS.PublishWithContext: {kind: publish, confirm: sync, payload: 1, recipient: PhoneNumber, only: [github.com/aws/aws-sdk-go/service/sns]}
  SNSAPI.Publish: {kind: publish, confirm: sync, payload: 0, recipient: PhoneNumber, only: [github.com/aws/aws-sdk-go/service/sns/snsiface]}
  SNSAPI.PublishWithContext: {kind: publish, confirm: sync, payload: 1, recipient: PhoneNumber, only: [github.com/aws/aws-sdk-go/service/sns/snsiface]}
  SNS.PublishBatch: {kind: publish, confirm: sync, payload: 0, only: [github.com/aws/aws-sdk-go/service/sns]}
  SNS.PublishBatchWithContext: {kind: publish, confirm: sync, payload: 1, only: [github.com/aws/aws-sdk-go/service/sns]}
  SNSAPI.PublishBatch: {kind: publish, confirm: sync, payload: 0, only: [github.com/aws/aws-sdk-go/service/sns/snsiface]}
  SNSAPI.PublishBatchWithContext: {kind: publish, confirm: sync, payload: 1, only: [github.com/aws/aws-sdk-go/service/sns/snsiface]}
clients:
  - {publishes: [Publish, PublishWithContext], key: [MessageGroupId], ordered-suffix: .fifo}
  - {publishes: [PublishBatch, PublishBatchWithContext], failures: [Failed, Successful], batch: PublishBatchRequestEntries, key: [MessageGroupId], ordered-suffix: .fifo}
