library: aws-kinesis
modules: [github.com/aws/aws-sdk-go-v2/service/kinesis]
packages:
  - github.com/aws/aws-sdk-go-v2/service/kinesis
  - github.com/aws/aws-sdk-go-v2/service/kinesis/types
broker: kinesis
types:
  Client: {class: producer, only: [github.com/aws/aws-sdk-go-v2/service/kinesis]}
  Record: {class: message, only: [github.com/aws/aws-sdk-go-v2/service/kinesis/types]}
functions:
  # A nil error of PutRecords does not say that every record got through.
  Client.PutRecord: {kind: publish, confirm: sync, payload: 1, only: [github.com/aws/aws-sdk-go-v2/service/kinesis]}
  Client.PutRecords: {kind: publish, confirm: sync, payload: 1, only: [github.com/aws/aws-sdk-go-v2/service/kinesis]}
  Client.GetRecords: {kind: receive, ack: offset, on-error: skip, only: [github.com/aws/aws-sdk-go-v2/service/kinesis]}
  SubscribeToShardEventStream.Events: {kind: receive, ack: offset, on-error: skip, only: [github.com/aws/aws-sdk-go-v2/service/kinesis]}
  SubscribeToShardEventStreamReader.Events: {kind: receive, ack: offset, on-error: skip, only: [github.com/aws/aws-sdk-go-v2/service/kinesis]}
clients:
  - {publishes: [PutRecord], key: [PartitionKey, ExplicitHashKey]}
  - {publishes: [PutRecords], failures: [FailedRecordCount, Records], batch: Records, key: [PartitionKey, ExplicitHashKey]}
