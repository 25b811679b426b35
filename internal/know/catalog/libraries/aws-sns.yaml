library: aws-sns
modules: [github.com/aws/aws-sdk-go-v2/service/sns]
packages:
  - github.com/aws/aws-sdk-go-v2/service/sns
broker: sns
types:
  Client: {class: producer}
functions:
  Client.Publish: {kind: publish, confirm: sync, payload: 1, recipient: PhoneNumber}
  Client.PublishBatch: {kind: publish, confirm: sync, payload: 1}
clients:
  - {publishes: [Publish], key: [MessageGroupId], ordered-suffix: .fifo}
  - {publishes: [PublishBatch], failures: [Failed, Successful], batch: PublishBatchRequestEntries, key: [MessageGroupId], ordered-suffix: .fifo}
