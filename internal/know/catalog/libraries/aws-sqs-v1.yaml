library: aws-sqs-v1
modules: [github.com/aws/aws-sdk-go]
packages:
  - github.com/aws/aws-sdk-go/service/sqs
  - github.com/aws/aws-sdk-go/service/sqs/sqsiface
broker: sqs
types:
  SQS: {class: producer, only: [github.com/aws/aws-sdk-go/service/sqs]}
  SQSAPI: {class: producer, only: [github.com/aws/aws-sdk-go/service/sqs/sqsiface]}
  Message: {class: message, only: [github.com/aws/aws-sdk-go/service/sqs]}
messages:
  Message: {id: MessageId}
functions:
  # A nil error of a batch call does not say that every entry got through.
  SQS.SendMessage: {kind: publish, confirm: sync, payload: 0, only: [github.com/aws/aws-sdk-go/service/sqs]}
  SQS.SendMessageWithContext: {kind: publish, confirm: sync, payload: 1, only: [github.com/aws/aws-sdk-go/service/sqs]}
  SQSAPI.SendMessage: {kind: publish, confirm: sync, payload: 0, only: [github.com/aws/aws-sdk-go/service/sqs/sqsiface]}
  SQSAPI.SendMessageWithContext: {kind: publish, confirm: sync, payload: 1, only: [github.com/aws/aws-sdk-go/service/sqs/sqsiface]}
  SQS.SendMessageBatch: {kind: publish, confirm: sync, payload: 0, only: [github.com/aws/aws-sdk-go/service/sqs]}
  SQS.SendMessageBatchWithContext: {kind: publish, confirm: sync, payload: 1, only: [github.com/aws/aws-sdk-go/service/sqs]}
  SQSAPI.SendMessageBatch: {kind: publish, confirm: sync, payload: 0, only: [github.com/aws/aws-sdk-go/service/sqs/sqsiface]}
  SQSAPI.SendMessageBatchWithContext: {kind: publish, confirm: sync, payload: 1, only: [github.com/aws/aws-sdk-go/service/sqs/sqsiface]}
  SQS.ReceiveMessage: {kind: receive, ack: explicit, on-error: redeliver, only: [github.com/aws/aws-sdk-go/service/sqs]}
  SQS.ReceiveMessageRequest: {kind: receive, ack: explicit, on-error: redeliver, only: [github.com/aws/aws-sdk-go/service/sqs]}
  SQS.ReceiveMessageWithContext: {kind: receive, ack: explicit, on-error: redeliver, only: [github.com/aws/aws-sdk-go/service/sqs]}
  SQSAPI.ReceiveMessage: {kind: receive, ack: explicit, on-error: redeliver, only: [github.com/aws/aws-sdk-go/service/sqs/sqsiface]}
  SQSAPI.ReceiveMessageRequest: {kind: receive, ack: explicit, on-error: redeliver, only: [github.com/aws/aws-sdk-go/service/sqs/sqsiface]}
  SQSAPI.ReceiveMessageWithContext: {kind: receive, ack: explicit, on-error: redeliver, only: [github.com/aws/aws-sdk-go/service/sqs/sqsiface]}
  SQS.DeleteMessage: {kind: ack, only: [github.com/aws/aws-sdk-go/service/sqs]}
  SQS.DeleteMessageWithContext: {kind: ack, only: [github.com/aws/aws-sdk-go/service/sqs]}
  SQSAPI.DeleteMessage: {kind: ack, only: [github.com/aws/aws-sdk-go/service/sqs/sqsiface]}
  SQSAPI.DeleteMessageWithContext: {kind: ack, only: [github.com/aws/aws-sdk-go/service/sqs/sqsiface]}
  SQS.DeleteMessageBatch: {kind: ack, only: [github.com/aws/aws-sdk-go/service/sqs]}
  SQS.DeleteMessageBatchWithContext: {kind: ack, only: [github.com/aws/aws-sdk-go/service/sqs]}
  SQSAPI.DeleteMessageBatch: {kind: ack, only: [github.com/aws/aws-sdk-go/service/sqs/sqsiface]}
  SQSAPI.DeleteMessageBatchWithContext: {kind: ack, only: [github.com/aws/aws-sdk-go/service/sqs/sqsiface]}
  SQS.ChangeMessageVisibility: {kind: requeue, only: [github.com/aws/aws-sdk-go/service/sqs]}
  SQS.ChangeMessageVisibilityWithContext: {kind: requeue, only: [github.com/aws/aws-sdk-go/service/sqs]}
  SQSAPI.ChangeMessageVisibility: {kind: requeue, only: [github.com/aws/aws-sdk-go/service/sqs/sqsiface]}
  SQSAPI.ChangeMessageVisibilityWithContext: {kind: requeue, only: [github.com/aws/aws-sdk-go/service/sqs/sqsiface]}
  SQS.ChangeMessageVisibilityBatch: {kind: requeue, only: [github.com/aws/aws-sdk-go/service/sqs]}
  SQS.ChangeMessageVisibilityBatchWithContext: {kind: requeue, only: [github.com/aws/aws-sdk-go/service/sqs]}
  SQSAPI.ChangeMessageVisibilityBatch: {kind: requeue, only: [github.com/aws/aws-sdk-go/service/sqs/sqsiface]}
  SQSAPI.ChangeMessageVisibilityBatchWithContext: {kind: requeue, only: [github.com/aws/aws-sdk-go/service/sqs/sqsiface]}
modes:
  ChangeMessageVisibility ChangeMessageVisibilityWithContext ChangeMessageVisibilityBatch ChangeMessageVisibilityBatchWithContext:
    - {lease: true}
clients:
  - {publishes: [SendMessage, SendMessageWithContext], key: [MessageGroupId], ordered-suffix: .fifo}
  - {publishes: [SendMessageBatch, SendMessageBatchWithContext], failures: [Failed, Successful], batch: Entries, key: [MessageGroupId], ordered-suffix: .fifo}
