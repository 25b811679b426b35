library: franz-go
modules: [github.com/twmb/franz-go]
packages: [github.com/twmb/franz-go/pkg/kgo]
broker: kafka
types:
  Client: {class: producer}
  GroupTransactSession: {class: producer}
  Record: {class: message}
  FetchTopicPartition: {class: message}
messages:
  Record: {id: [Topic, Partition, Offset, Timestamp.UnixNano]}
functions:
  NewClient: {kind: consumer}
  NewGroupTransactSession: {kind: consumer}
  GroupTransactSession.Client: {kind: ignore}
  Client.ProduceSync: {kind: publish, confirm: sync, payload: 1}
  Client.Produce: {kind: publish, confirm: async, payload: 1}
  Client.TryProduce: {kind: publish, confirm: async, payload: 1}
  Client.Flush: {kind: flush}
  FirstErrPromise.Err: {kind: flush}
  # The promise of each record is told that it has failed.
  Client.AbortBufferedRecords: {kind: ignore}
  GroupTransactSession.ProduceSync: {kind: publish, confirm: sync, payload: 1}
  GroupTransactSession.Produce: {kind: publish, confirm: async, payload: 1}
  GroupTransactSession.TryProduce: {kind: publish, confirm: async, payload: 1}
  # The default autocommit commits at the next poll what the poll before it
  # returned, whatever became of it.
  Client.PollFetches: {kind: receive, ack: offset, on-error: skip}
  Client.PollRecords: {kind: receive, ack: offset, on-error: skip}
  GroupTransactSession.PollFetches: {kind: receive, ack: offset, on-error: skip}
  GroupTransactSession.PollRecords: {kind: receive, ack: offset, on-error: skip}
  Client.CommitRecords: {kind: ack}
  Client.CommitMarkedOffsets: {kind: ack}
  Client.CommitUncommittedOffsets: {kind: ack}
  Client.CommitOffsets: {kind: ack}
  Client.CommitOffsetsSync: {kind: ack}
  Client.MarkCommitRecords: {kind: ack}
  Client.MarkCommitOffsets: {kind: ack}
  # In a share group, a status that is not constant may release the record.
  Client.MarkAcks: {kind: requeue}
  Record.Ack: {kind: requeue}
  Client.FlushAcks: {kind: ignore}
  Client.SetOffsets: {kind: requeue}
  # Kafka's own transactions hold publishes and offsets, never database writes.
  Client.BeginTransaction: {kind: ignore}
  Client.EndTransaction: {kind: flush}
  Client.EndAndBeginTransaction: {kind: flush}
  GroupTransactSession.Begin: {kind: ignore}
  GroupTransactSession.End: {kind: ack}
modes:
  PollRecords:
    - {when: ["#1=1"], ack: unknown, doubt: untraced, covers: message}
  PollFetches PollRecords:
    - {ack: unknown, doubt: untraced}
  # A session never commits on its own.
  NewGroupTransactSession:
    - {ack: offset}
  NewClient:
    - {when: [DisableAutoCommit], ack: offset}
    - {when: [AutoCommitMarks], ack: offset}
    - {when: [GreedyAutoCommit], ack: auto, on-error: skip, early: true, report-here: true}
    # The next poll accepts every record that has no status.
    - {when: [ShareGroup], ack: offset}
    - {when: [ConsumerGroup, "!DisableAutoCommit"], ack: auto, on-error: skip}
    - {when: ["!ConsumerGroup"], ack: none, on-error: skip}
    - {doubt: unresolved}
  CommitUncommittedOffsets:
    - {covers: polled}
  # TryAbort is false. It drops the records, and rewinds a session to its last commit.
  EndTransaction:
    - {when: ["#1=false"], kind: ignore}
    - {commits: true}
  EndAndBeginTransaction:
    - {when: ["#2=false"], kind: ignore}
    - {commits: true}
  End:
    - {when: ["#1=false"], kind: requeue}
    - {when: ["#1=true"], covers: polled, commits: true}
    - {covers: polled, commits: true, may-abort: true}
  CommitMarkedOffsets:
    - {covers: marked}
  # AckAccept is 1, AckRelease 2, AckReject 3 and AckRenew 4.
  Client.MarkAcks:
    - {when: ["#0=1", "#1"], kind: ack, covers: polled} # without records
  Client.MarkAcks Record.Ack:
    - {when: ["#0=1"], kind: ack, covers: message}
    - {when: ["#0=3"], kind: nack, on-error: skip}
    - {when: ["#0=4"], kind: ignore}
clients:
  - publishes: [ProduceSync]
    create: [NewClient, NewGroupTransactSession]
    future: true
    key: [Key]
    traits:
      # The client refuses to start with NoAck unless idempotent writes are off.
      - {trait: no-acks, when: [RequiredAcks=NoAck], fix: pkg.AllISRAcks()}
      - {trait: ignores-key, when: ["RecordPartitioner=RoundRobinPartitioner|StickyPartitioner|LeastBackupPartitioner"], fix: pkg.StickyKeyPartitioner(nil)}
      - {trait: custom-partitioner, when: ["RecordPartitioner=ManualPartitioner|BasicConsistentPartitioner|UniformBytesPartitioner|?"]}
  # Close fails the buffered records instead of sending them.
  - {publishes: [Produce, TryProduce], callback: 2, flush: [Flush, End], key: [Key]}
