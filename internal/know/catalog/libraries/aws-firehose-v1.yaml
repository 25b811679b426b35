library: aws-firehose-v1
modules: [github.com/aws/aws-sdk-go]
packages:
  - github.com/aws/aws-sdk-go/service/firehose
  - github.com/aws/aws-sdk-go/service/firehose/firehoseiface
broker: firehose
types:
  Firehose: {class: producer, only: [github.com/aws/aws-sdk-go/service/firehose]}
  FirehoseAPI: {class: producer, only: [github.com/aws/aws-sdk-go/service/firehose/firehoseiface]}
functions:
  Firehose.PutRecord: {kind: publish, confirm: sync, payload: 0, only: [github.com/aws/aws-sdk-go/service/firehose]}
  Firehose.PutRecordWithContext: {kind: publish, confirm: sync, payload: 1, only: [github.com/aws/aws-sdk-go/service/firehose]}
  FirehoseAPI.PutRecord: {kind: publish, confirm: sync, payload: 0, only: [github.com/aws/aws-sdk-go/service/firehose/firehoseiface]}
  FirehoseAPI.PutRecordWithContext: {kind: publish, confirm: sync, payload: 1, only: [github.com/aws/aws-sdk-go/service/firehose/firehoseiface]}
  Firehose.PutRecordBatch: {kind: publish, confirm: sync, payload: 0, only: [github.com/aws/aws-sdk-go/service/firehose]}
  Firehose.PutRecordBatchWithContext: {kind: publish, confirm: sync, payload: 1, only: [github.com/aws/aws-sdk-go/service/firehose]}
  FirehoseAPI.PutRecordBatch: {kind: publish, confirm: sync, payload: 0, only: [github.com/aws/aws-sdk-go/service/firehose/firehoseiface]}
  FirehoseAPI.PutRecordBatchWithContext: {kind: publish, confirm: sync, payload: 1, only: [github.com/aws/aws-sdk-go/service/firehose/firehoseiface]}
clients:
  - {publishes: [PutRecordBatch, PutRecordBatchWithContext], failures: [FailedPutCount, RequestResponses]}
