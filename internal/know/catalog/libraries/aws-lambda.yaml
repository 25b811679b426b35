library: aws-lambda
modules: [github.com/aws/aws-lambda-go]
packages: [github.com/aws/aws-lambda-go/lambda, github.com/aws/aws-lambda-go/events]
broker: lambda
types:
  SQSEvent: {class: message, only: [github.com/aws/aws-lambda-go/events]}
  SQSMessage: {class: message, only: [github.com/aws/aws-lambda-go/events]}
  SNSEvent: {class: message, only: [github.com/aws/aws-lambda-go/events]}
  SNSEventRecord: {class: message, only: [github.com/aws/aws-lambda-go/events]}
  SNSEntity: {class: message, only: [github.com/aws/aws-lambda-go/events]}
  KinesisEvent: {class: message, only: [github.com/aws/aws-lambda-go/events]}
  KinesisEventRecord: {class: message, only: [github.com/aws/aws-lambda-go/events]}
  DynamoDBEvent: {class: message, only: [github.com/aws/aws-lambda-go/events]}
  DynamoDBEventRecord: {class: message, only: [github.com/aws/aws-lambda-go/events]}
  KafkaEvent: {class: message, only: [github.com/aws/aws-lambda-go/events]}
  KafkaRecord: {class: message, only: [github.com/aws/aws-lambda-go/events]}
  ActiveMQEvent: {class: message, only: [github.com/aws/aws-lambda-go/events]}
  RabbitMQEvent: {class: message, only: [github.com/aws/aws-lambda-go/events]}
  CloudWatchEvent: {class: message, only: [github.com/aws/aws-lambda-go/events]}
messages:
  SQSMessage: {id: MessageId}
functions:
  # Whoever invoked the function gets the error; queues and streams deliver
  # again.
  Start: {kind: handler, func: 0, ack: return, on-error: redeliver, only: [github.com/aws/aws-lambda-go/lambda]}
  StartWithContext: {kind: handler, func: 1, ack: return, on-error: redeliver, only: [github.com/aws/aws-lambda-go/lambda]}
  StartHandlerWithContext: {kind: handler, func: 1, ack: return, on-error: redeliver, only: [github.com/aws/aws-lambda-go/lambda]}
  StartWithOptions: {kind: handler, func: 0, ack: return, on-error: redeliver, only: [github.com/aws/aws-lambda-go/lambda]}
  StartHandlerFunc: {kind: handler, func: 0, ack: return, on-error: redeliver, only: [github.com/aws/aws-lambda-go/lambda]}
  StartHandler: {kind: handler, func: 0, ack: return, on-error: redeliver, only: [github.com/aws/aws-lambda-go/lambda]}
  NewHandler: {kind: handler, func: 0, ack: return, on-error: redeliver, only: [github.com/aws/aws-lambda-go/lambda]}
  NewHandlerWithOptions: {kind: handler, func: 0, ack: return, on-error: redeliver, only: [github.com/aws/aws-lambda-go/lambda]}
handlers:
  - {interface: Handler, method: Invoke, ack: return, on-error: redeliver, only: [github.com/aws/aws-lambda-go/lambda]}
