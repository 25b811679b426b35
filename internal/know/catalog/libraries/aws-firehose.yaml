library: aws-firehose
modules: [github.com/aws/aws-sdk-go-v2/service/firehose]
packages:
  - github.com/aws/aws-sdk-go-v2/service/firehose
broker: firehose
types:
  Client: {class: producer}
functions:
  Client.PutRecord: {kind: publish, confirm: sync, payload: 1}
  Client.PutRecordBatch: {kind: publish, confirm: sync, payload: 1}
clients:
  - {publishes: [PutRecordBatch], failures: [FailedPutCount, RequestResponses]}
