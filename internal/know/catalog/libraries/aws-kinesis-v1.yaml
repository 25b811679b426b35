library: aws-kinesis-v1
modules: [github.com/aws/aws-sdk-go]
packages:
  - github.com/aws/aws-sdk-go/service/kinesis
  - github.com/aws/aws-sdk-go/service/kinesis/kinesisiface
broker: kinesis
types:
  Kinesis: {class: producer, only: [github.com/aws/aws-sdk-go/service/kinesis]}
  KinesisAPI: {class: producer, only: [github.com/aws/aws-sdk-go/service/kinesis/kinesisiface]}
  Record: {class: message, only: [github.com/aws/aws-sdk-go/service/kinesis]}
functions:
  # A nil error of PutRecords does not say that every record got through.
  Kinesis.PutRecord: {kind: publish, confirm: sync, payload: 0, only: [github.com/aws/aws-sdk-go/service/kinesis]}
  Kinesis.PutRecordWithContext: {kind: publish, confirm: sync, payload: 1, only: [github.com/aws/aws-sdk-go/service/kinesis]}
  KinesisAPI.PutRecord: {kind: publish, confirm: sync, payload: 0, only: [github.com/aws/aws-sdk-go/service/kinesis/kinesisiface]}
  KinesisAPI.PutRecordWithContext: {kind: publish, confirm: sync, payload: 1, only: [github.com/aws/aws-sdk-go/service/kinesis/kinesisiface]}
  Kinesis.PutRecords: {kind: publish, confirm: sync, payload: 0, only: [github.com/aws/aws-sdk-go/service/kinesis]}
  Kinesis.PutRecordsWithContext: {kind: publish, confirm: sync, payload: 1, only: [github.com/aws/aws-sdk-go/service/kinesis]}
  KinesisAPI.PutRecords: {kind: publish, confirm: sync, payload: 0, only: [github.com/aws/aws-sdk-go/service/kinesis/kinesisiface]}
  KinesisAPI.PutRecordsWithContext: {kind: publish, confirm: sync, payload: 1, only: [github.com/aws/aws-sdk-go/service/kinesis/kinesisiface]}
  Kinesis.GetRecords: {kind: receive, ack: offset, on-error: skip, only: [github.com/aws/aws-sdk-go/service/kinesis]}
  Kinesis.GetRecordsWithContext: {kind: receive, ack: offset, on-error: skip, only: [github.com/aws/aws-sdk-go/service/kinesis]}
  KinesisAPI.GetRecords: {kind: receive, ack: offset, on-error: skip, only: [github.com/aws/aws-sdk-go/service/kinesis/kinesisiface]}
  KinesisAPI.GetRecordsWithContext: {kind: receive, ack: offset, on-error: skip, only: [github.com/aws/aws-sdk-go/service/kinesis/kinesisiface]}
  SubscribeToShardEventStream.Events: {kind: receive, ack: offset, on-error: skip, only: [github.com/aws/aws-sdk-go/service/kinesis]}
clients:
  - {publishes: [PutRecord, PutRecordWithContext], key: [PartitionKey, ExplicitHashKey]}
  - {publishes: [PutRecords, PutRecordsWithContext], failures: [FailedRecordCount, Records], batch: Records, key: [PartitionKey, ExplicitHashKey]}
