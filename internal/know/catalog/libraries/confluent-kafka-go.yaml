library: confluent-kafka-go
modules:
  - github.com/confluentinc/confluent-kafka-go/v2
  - github.com/confluentinc/confluent-kafka-go
  - gopkg.in/confluentinc/confluent-kafka-go.v1
packages:
  - github.com/confluentinc/confluent-kafka-go/v2/kafka
  - github.com/confluentinc/confluent-kafka-go/kafka
  - gopkg.in/confluentinc/confluent-kafka-go.v1/kafka
broker: kafka
types:
  Producer: {class: producer}
  Message: {class: message}
messages:
  Message: {id: [TopicPartition.Topic, TopicPartition.Partition, TopicPartition.Offset, Timestamp.UnixNano]}
functions:
  NewConsumer: {kind: consumer}
  # The returned error is about the local queue; the delivery channel or
  # Events tells of the broker.
  Producer.Produce: {kind: publish, confirm: async, payload: 0}
  Producer.ProduceChannel: {kind: publish-channel, confirm: async}
  Producer.Flush: {kind: flush}
  # With enable.auto.commit (the default) offsets are committed behind the
  # application; only the configuration tells.
  Consumer.Poll: {kind: receive, ack: offset, on-error: skip}
  Consumer.ReadMessage: {kind: receive, ack: offset, on-error: skip}
  Consumer.Events: {kind: receive, ack: offset, on-error: skip}
  Consumer.Commit: {kind: ack}
  Consumer.CommitMessage: {kind: ack}
  Consumer.CommitOffsets: {kind: ack}
  Consumer.StoreMessage: {kind: ack}
  Consumer.StoreOffsets: {kind: ack}
  Consumer.Seek: {kind: requeue}
  Consumer.SeekPartitions: {kind: requeue, only: [github.com/confluentinc/confluent-kafka-go/v2/kafka]}
  # Kafka's own transactions hold publishes and offsets, never database writes.
  Producer.InitTransactions: {kind: ignore}
  Producer.BeginTransaction: {kind: ignore}
  Producer.SendOffsetsToTransaction: {kind: ignore}
  Producer.CommitTransaction: {kind: flush}
  Producer.AbortTransaction: {kind: ignore}
modes:
  Poll ReadMessage Events:
    - {ack: unknown, doubt: untraced}
  NewConsumer:
    - {when: [enable.auto.commit=false], ack: offset, awaits-commit: true}
    - {when: [enable.auto.offset.store=false], ack: offset}
    - {when: [enable.auto.commit=true], ack: auto, on-error: skip, early: true}
    - {when: ["!enable.auto.commit"], ack: auto, on-error: skip, early: true}
    - {doubt: unresolved}
  # Commit sends the stored offsets. By default, each is stored as its message is read.
  Consumer.Commit:
    - {when: [enable.auto.offset.store=false], covers: marked}
    - {when: ["enable.auto.offset.store=|true"], covers: polled}
  StoreMessage StoreOffsets:
    - {when: [enable.auto.commit=false], awaits-commit: true}
  CommitTransaction:
    - {commits: true}
clients:
  # Close does not flush. A transaction fails to commit if one of its messages failed.
  - publishes: [Produce]
    create: [NewProducer]
    callback: 1
    results: [Events, CommitTransaction]
    flush: [Flush, CommitTransaction]
    key: [Key]
    partition: TopicPartition.Partition
    any-partition: PartitionAny
    traits:
      - {trait: no-acks, when: [acks=0], fix: '"all"'}
      - {trait: no-acks, when: [request.required.acks=0], fix: '"all"'}
      - {trait: ignores-key, when: [partitioner=random], fix: '"consistent_random"'}
  - publishes: [ProduceChannel]
    results: [Events, CommitTransaction]
    flush: [Flush, CommitTransaction]
    key: [Key]
    partition: TopicPartition.Partition
    any-partition: PartitionAny
