library: sarama
modules: [github.com/IBM/sarama, github.com/Shopify/sarama]
packages: [github.com/IBM/sarama, github.com/Shopify/sarama]
broker: kafka
types:
  SyncProducer: {class: producer}
  SyncProducerContext: {class: producer, only: [github.com/IBM/sarama]}
  AsyncProducer: {class: producer}
  ConsumerMessage: {class: message}
messages:
  ConsumerMessage: {id: [Topic, Partition, Offset, Timestamp.UnixNano]}
functions:
  NewConsumerGroup: {kind: consumer}
  NewConsumerGroupFromClient: {kind: consumer}
  NewConsumer: {kind: consumer}
  NewConsumerFromClient: {kind: consumer}
  SyncProducer.SendMessage: {kind: publish, confirm: sync, payload: 0}
  SyncProducer.SendMessages: {kind: publish, confirm: sync, payload: 0}
  SyncProducerContext.SendMessageContext: {kind: publish, confirm: sync, payload: 1, only: [github.com/IBM/sarama]}
  SyncProducerContext.SendMessagesContext: {kind: publish, confirm: sync, payload: 1, only: [github.com/IBM/sarama]}
  AsyncProducer.Input: {kind: publish-channel, confirm: async}
  AsyncProducer.Close: {kind: flush}
  ConsumerGroupClaim.Messages: {kind: receive, ack: offset, on-error: skip}
  PartitionConsumer.Messages: {kind: receive, ack: offset, on-error: skip}
  Broker.Fetch: {kind: receive, ack: offset, on-error: skip}
  ConsumerGroup.Consume: {kind: handler, func: 2, topic: 1, ack: offset, on-error: redeliver}
  # A mark covers every earlier offset of its partition.
  ConsumerGroupSession.MarkMessage: {kind: ack}
  ConsumerGroupSession.MarkOffset: {kind: ack}
  PartitionOffsetManager.MarkOffset: {kind: ack}
  # Commit sends only what was marked. ResetOffset changes the offset to commit but
  # does not rewind the claim, so the next mark passes the message.
  ConsumerGroupSession.Commit: {kind: ignore}
  ConsumerGroupSession.ResetOffset: {kind: ignore}
  PartitionOffsetManager.ResetOffset: {kind: ignore}
  OffsetManager.Commit: {kind: ignore}
  # Kafka's own transactions hold publishes and offsets, never database writes.
  SyncProducer.BeginTxn: {kind: ignore}
  SyncProducer.CommitTxn: {kind: flush}
  SyncProducer.AbortTxn: {kind: ignore}
  SyncProducer.AddMessageToTxn: {kind: ignore}
  SyncProducer.AddOffsetsToTxn: {kind: ignore}
  SyncProducer.AddMessageToTxnWithGroupMetadata: {kind: ignore, only: [github.com/IBM/sarama]}
  SyncProducer.AddOffsetsToTxnWithGroupMetadata: {kind: ignore, only: [github.com/IBM/sarama]}
  AsyncProducer.BeginTxn: {kind: ignore}
  AsyncProducer.CommitTxn: {kind: flush}
  AsyncProducer.AbortTxn: {kind: ignore}
  AsyncProducer.AddMessageToTxn: {kind: ignore}
  AsyncProducer.AddOffsetsToTxn: {kind: ignore}
  AsyncProducer.AddMessageToTxnWithGroupMetadata: {kind: ignore, only: [github.com/IBM/sarama]}
  AsyncProducer.AddOffsetsToTxnWithGroupMetadata: {kind: ignore, only: [github.com/IBM/sarama]}
modes:
  NewConsumerGroup:
    - {when: [Consumer.Offsets.AutoCommit.Enable=false], awaits-commit: true}
  CommitTxn:
    - {commits: true}
handlers:
  # Returning an error ends the session; the next one reads again from the last
  # mark. Reading on instead passes the message with the next mark.
  - {interface: ConsumerGroupHandler, method: ConsumeClaim, ack: offset, on-error: redeliver}
clients:
  - publishes: [SendMessage, SendMessages, SendMessageContext, SendMessagesContext]
    create: [NewSyncProducer, NewSyncProducerFromClient]
    key: [Key]
    traits:
      - {trait: no-acks, when: [Producer.RequiredAcks=0], fix: pkg.WaitForAll}
      - {trait: ignores-key, when: ["Producer.Partitioner=NewRandomPartitioner|NewRoundRobinPartitioner"], fix: pkg.NewHashPartitioner}
      - {trait: custom-partitioner, when: ["Producer.Partitioner=NewManualPartitioner|?"]}
  - name: sarama-async
    publishes: [Input]
    create: [NewAsyncProducer, NewAsyncProducerFromClient]
    results: [Errors]
    flush: [Close, AsyncClose, CommitTxn]
    key: [Key]
    traits:
      - {trait: discards-results, when: [Producer.Return.Errors=false, "Producer.Return.Successes=|false"]}
      - {trait: no-acks, when: [Producer.RequiredAcks=0], fix: pkg.WaitForAll}
      - {trait: ignores-key, when: ["Producer.Partitioner=NewRandomPartitioner|NewRoundRobinPartitioner"], fix: pkg.NewHashPartitioner}
      - {trait: custom-partitioner, when: ["Producer.Partitioner=NewManualPartitioner|?"]}
