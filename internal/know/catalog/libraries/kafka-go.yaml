library: kafka-go
modules: [github.com/segmentio/kafka-go]
packages: [github.com/segmentio/kafka-go]
broker: kafka
types:
  Writer: {class: producer}
  Message: {class: message}
messages:
  Message: {id: [Topic, Partition, Offset, Time.UnixNano]}
functions:
  # Its configuration has a GroupID or not.
  NewReader: {kind: consumer}
  # A Writer with Async: true returns before the broker has the message; the
  # constructor tells, not the call.
  Writer.WriteMessages: {kind: publish, confirm: sync, payload: 1}
  Writer.Close: {kind: flush}
  Conn.Write: {kind: publish, confirm: sync, payload: 0}
  Conn.WriteMessages: {kind: publish, confirm: sync, payload: 0}
  Conn.WriteCompressedMessages: {kind: publish, confirm: sync, payload: 1}
  Conn.WriteCompressedMessagesAt: {kind: publish, confirm: sync, payload: 1}
  Client.Produce: {kind: publish, confirm: sync, payload: 1}
  # ReadMessage commits before it returns (with a GroupID); FetchMessage leaves
  # the commit to the caller, and a later commit passes what was left out.
  Reader.ReadMessage: {kind: receive, ack: auto, on-error: skip}
  Reader.FetchMessage: {kind: receive, ack: offset, on-error: skip}
  Reader.CommitMessages: {kind: ack}
  # These fail in a group, so they are no requeue.
  Reader.SetOffset: {kind: ignore}
  Reader.SetOffsetAt: {kind: ignore}
  Conn.SetRequiredAcks: {kind: ignore}
  Conn.ReadMessage: {kind: receive, ack: offset, on-error: skip}
  Batch.ReadMessage: {kind: receive, ack: offset, on-error: skip}
  Client.Fetch: {kind: receive, ack: offset, on-error: skip}
  # These fill the buffer that they are given.
  Conn.Read: {kind: receive, payload: 0, ack: offset, on-error: skip}
  Batch.Read: {kind: receive, payload: 0, ack: offset, on-error: skip}
  Generation.CommitOffsets: {kind: ack}
  Client.OffsetCommit: {kind: ack}
  # Offsets that are part of a Kafka transaction commit with its publishes.
  Client.TxnOffsetCommit: {kind: ignore}
modes:
  Reader.ReadMessage:
    - {ack: unknown, on-error: unknown}
  SetRequiredAcks:
    - {when: ["#0=-1|1"]}
    - {doubt: unresolved}
  NewReader:
    - {when: [GroupID=], ack: none, on-error: skip}
    - {when: [GroupID, "!CommitInterval"], fallback: true, ack: auto, on-error: skip, early: true, commits-first: true}
    - {when: [GroupID, CommitInterval=0], fallback: true, ack: auto, on-error: skip, early: true, commits-first: true}
    - {when: [GroupID], fallback: true, ack: auto, on-error: skip, early: true}
  # A Completion callback may wait for the broker.
  Writer.WriteMessages:
    - {when: [Async=true, "!Completion"], buffers: true}
clients:
  # The broker's refusal comes in the response, with a nil error. RecordErrors
  # only adds details to some refusals.
  - {name: kafka-go-client, publishes: [Client.Produce], failures: [Error]}
  # Without RequiredAcks, Produce returns neither a response nor an error.
  - name: kafka-go-request
    create: [ProduceRequest]
    traits:
      - {trait: no-acks, when: ["RequiredAcks=|0"], fix: pkg.RequireAll}
  - publishes: [Writer.WriteMessages]
    create: [Writer, NewWriter]
    flush: [Close]
    key: [Key]
    traits:
      # A literal defaults to RequireNone, whereas NewWriter turns 0 into RequireAll.
      - {trait: no-acks, in: Writer, when: ["RequiredAcks=|0"], fix: pkg.RequireAll}
      - {trait: no-acks, in: NewWriter, when: [Writer.RequiredAcks=0]}
      - {trait: discards-results, when: [Async=true, "!Completion"]}
      - {trait: async, when: [Async=true]}
      # The default is RoundRobin.
      - {trait: ignores-key, when: ["Balancer=|RoundRobin|LeastBytes"], fix: "&pkg.Hash{}"}
      - {trait: custom-partitioner, when: ["Balancer=?"]}
