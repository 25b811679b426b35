library: aws-sqs
modules: [github.com/aws/aws-sdk-go-v2/service/sqs]
packages:
  - github.com/aws/aws-sdk-go-v2/service/sqs
  - github.com/aws/aws-sdk-go-v2/service/sqs/types
broker: sqs
types:
  Client: {class: producer, only: [github.com/aws/aws-sdk-go-v2/service/sqs]}
  Message: {class: message, only: [github.com/aws/aws-sdk-go-v2/service/sqs/types]}
messages:
  Message: {id: MessageId}
functions:
  # A nil error of a batch call does not say that every entry got through.
  Client.SendMessage: {kind: publish, confirm: sync, payload: 1, only: [github.com/aws/aws-sdk-go-v2/service/sqs]}
  Client.SendMessageBatch: {kind: publish, confirm: sync, payload: 1, only: [github.com/aws/aws-sdk-go-v2/service/sqs]}
  Client.ReceiveMessage: {kind: receive, ack: explicit, on-error: redeliver, only: [github.com/aws/aws-sdk-go-v2/service/sqs]}
  Client.DeleteMessage: {kind: ack, only: [github.com/aws/aws-sdk-go-v2/service/sqs]}
  Client.DeleteMessageBatch: {kind: ack, only: [github.com/aws/aws-sdk-go-v2/service/sqs]}
  Client.ChangeMessageVisibility: {kind: requeue, only: [github.com/aws/aws-sdk-go-v2/service/sqs]}
  Client.ChangeMessageVisibilityBatch: {kind: requeue, only: [github.com/aws/aws-sdk-go-v2/service/sqs]}
modes:
  ChangeMessageVisibility ChangeMessageVisibilityBatch:
    - {lease: true}
clients:
  - {publishes: [SendMessage], key: [MessageGroupId], ordered-suffix: .fifo}
  - {publishes: [SendMessageBatch], failures: [Failed, Successful], batch: Entries, key: [MessageGroupId], ordered-suffix: .fifo}
