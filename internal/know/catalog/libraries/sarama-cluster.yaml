library: sarama-cluster
modules: [github.com/bsm/sarama-cluster]
packages: [github.com/bsm/sarama-cluster]
broker: kafka
functions:
  Consumer.Messages: {kind: receive, ack: offset, on-error: skip}
  Consumer.MarkOffset: {kind: ack}
  Consumer.MarkOffsets: {kind: ack}
  Consumer.MarkPartitionOffset: {kind: ack}
  Consumer.CommitOffsets: {kind: ignore}
  Consumer.ResetOffset: {kind: ignore}
  OffsetStash.MarkOffset: {kind: ack}
  OffsetStash.MarkPartitionOffset: {kind: ack}
  PartitionConsumer.MarkOffset: {kind: ack}
