library: nats.go
modules: [github.com/nats-io/nats.go]
packages: [github.com/nats-io/nats.go]
broker: nats
types:
  Conn: {class: producer}
  EncodedConn: {class: producer}
  JetStreamContext: {class: producer}
  JetStream: {class: producer}
  Msg: {class: message}
messages:
  # The time tells apart the messages of a stream that was deleted and created again.
  Msg: {id: [Metadata.Stream, Metadata.Sequence.Stream, Metadata.Timestamp.UnixNano], id-header: Header.outbox-id}
functions:
  JetStreamManager.AddConsumer: {kind: consumer}
  JetStreamManager.UpdateConsumer: {kind: consumer}
  JetStream.PullSubscribe: {kind: consumer, topic: 0}
  JetStream.SubscribeSync: {kind: consumer, topic: 0}
  JetStream.QueueSubscribeSync: {kind: consumer, topic: 0}
  Conn.SubscribeSync: {kind: consumer, topic: 0}
  Conn.QueueSubscribeSync: {kind: consumer, topic: 0}
  # Core NATS writes into a buffer: no answer comes back, and with no
  # subscriber there the message is gone.
  Conn.Publish: {kind: publish, confirm: none, topic: 0, payload: 1}
  Conn.PublishMsg: {kind: publish, confirm: none, payload: 0}
  Conn.PublishRequest: {kind: publish, confirm: none, topic: 0, payload: 2}
  # A request waits for its answer: it is a call of another service.
  Conn.Request: {kind: side-effect, payload: 1}
  Conn.RequestWithContext: {kind: side-effect, payload: 2}
  Conn.RequestMsg: {kind: side-effect, payload: 0}
  Conn.RequestMsgWithContext: {kind: side-effect, payload: 1}
  Conn.Flush: {kind: flush}
  Conn.FlushTimeout: {kind: flush}
  Conn.FlushWithContext: {kind: flush}
  Conn.RTT: {kind: flush} # it times a flush
  EncodedConn.Publish: {kind: publish, confirm: none, topic: 0, payload: 1}
  EncodedConn.PublishRequest: {kind: publish, confirm: none, topic: 0, payload: 2}
  EncodedConn.Request: {kind: side-effect, payload: 1}
  EncodedConn.RequestWithContext: {kind: side-effect, payload: 2}
  EncodedConn.Flush: {kind: flush}
  EncodedConn.FlushTimeout: {kind: flush}
  Conn.Subscribe: {kind: handler, topic: 0, func: 1, ack: auto, on-error: drop}
  Conn.QueueSubscribe: {kind: handler, topic: 0, func: 2, ack: auto, on-error: drop}
  EncodedConn.Subscribe: {kind: handler, topic: 0, func: 1, ack: auto, on-error: drop}
  EncodedConn.QueueSubscribe: {kind: handler, topic: 0, func: 2, ack: auto, on-error: drop}
  # These fill the channel that is their payload argument.
  Conn.ChanSubscribe: {kind: receive, topic: 0, payload: 1, ack: auto, on-error: drop}
  Conn.ChanQueueSubscribe: {kind: receive, topic: 0, payload: 2, ack: auto, on-error: drop}
  Conn.QueueSubscribeSyncWithChan: {kind: receive, topic: 0, payload: 2, ack: auto, on-error: drop}
  EncodedConn.BindRecvChan: {kind: receive, topic: 0, payload: 1, ack: auto, on-error: drop}
  EncodedConn.BindRecvQueueChan: {kind: receive, topic: 0, payload: 2, ack: auto, on-error: drop}
  # A Subscription may be core NATS or JetStream; a message of core NATS has
  # nothing to settle.
  Subscription.NextMsg: {kind: receive, result: 0, ack: explicit, on-error: redeliver}
  Subscription.NextMsgWithContext: {kind: receive, result: 0, ack: explicit, on-error: redeliver}
  Subscription.Fetch: {kind: receive, result: 0, ack: explicit, on-error: redeliver}
  Subscription.FetchBatch: {kind: receive, result: 0, ack: explicit, on-error: redeliver}
  Subscription.Msgs: {kind: receive, result: 0, ack: explicit, on-error: redeliver}
  Subscription.MsgsTimeout: {kind: receive, result: 0, ack: explicit, on-error: redeliver}
  JetStream.Publish: {kind: publish, confirm: sync, topic: 0, payload: 1}
  JetStream.PublishMsg: {kind: publish, confirm: sync, payload: 0}
  JetStream.PublishAsync: {kind: publish, confirm: async, topic: 0, payload: 1}
  JetStream.PublishMsgAsync: {kind: publish, confirm: async, payload: 0}
  JetStream.PublishAsyncComplete: {kind: flush}
  PubAckFuture.Ok: {kind: flush}
  PubAckFuture.Err: {kind: flush}
  # Without ManualAck() JetStream acks when the callback returns. A crash or
  # an expired AckWait still redelivers.
  JetStream.Subscribe: {kind: handler, topic: 0, func: 1, ack: explicit, on-error: redeliver}
  JetStream.QueueSubscribe: {kind: handler, topic: 0, func: 2, ack: explicit, on-error: redeliver}
  JetStream.ChanSubscribe: {kind: receive, topic: 0, payload: 1, ack: explicit, on-error: redeliver}
  JetStream.ChanQueueSubscribe: {kind: receive, topic: 0, payload: 2, ack: explicit, on-error: redeliver}
  Msg.Ack: {kind: ack}
  Msg.AckSync: {kind: ack}
  Msg.Term: {kind: nack, on-error: skip}
  Msg.Nak: {kind: requeue}
  Msg.NakWithDelay: {kind: requeue}
  Msg.InProgress: {kind: ignore}
  # The answer to a request: who asked is told nothing when it is lost, and
  # asks again.
  Msg.Respond: {kind: ignore}
  Msg.RespondMsg: {kind: ignore}
  KeyValue.Get: {kind: read, handle: none, key: 0}
  KeyValue.GetRevision: {kind: read, handle: none, key: 0}
  KeyValue.Put: {kind: write, handle: none, op: upsert, autocommit: true}
  KeyValue.PutString: {kind: write, handle: none, op: upsert, autocommit: true}
  KeyValue.Update: {kind: write, handle: none, op: conditional, autocommit: true}
  KeyValue.Delete: {kind: write, handle: none, op: delete, autocommit: true}
  KeyValue.Purge: {kind: write, handle: none, op: delete, autocommit: true}
  KeyValue.Create: {kind: dedupe, key: 0}
modes:
  NextMsg NextMsgWithContext Fetch FetchBatch Msgs MsgsTimeout:
    - {doubt: untraced}
  # JetStream takes an empty reply for an acknowledgement.
  Respond:
    - {when: ["#0"], doubt: unresolved}
  Conn.SubscribeSync Conn.QueueSubscribeSync:
    - {ack: auto, on-error: drop}
  JetStream.Subscribe JetStream.QueueSubscribe:
    - {when: [AckNone], ack: auto, on-error: drop, early: true}
    - when: [OrderedConsumer]
      ack: auto
      on-error: drop
      cause: an ordered consumer does not redeliver
      remedy: use a durable consumer with explicit acks
    - {when: [ManualAck, AckAll], ack: explicit, on-error: redeliver, covers: earlier}
    - {when: [ManualAck], ack: explicit, on-error: redeliver}
    - {when: ["!ManualAck", AckAll], ack: return, on-error: skip, covers: earlier}
    - {when: ["!ManualAck"], ack: return, on-error: skip}
    - {ack: unknown, on-error: unknown}
  PullSubscribe JetStream.SubscribeSync JetStream.QueueSubscribeSync JetStream.ChanSubscribe JetStream.ChanQueueSubscribe:
    - {when: [AckNone], ack: auto, on-error: drop, early: true}
    - when: [OrderedConsumer]
      ack: auto
      on-error: drop
      cause: an ordered consumer does not redeliver
      remedy: use a durable consumer with explicit acks
    - {when: [AckAll], covers: earlier}
  # Unlike in package jetstream, the zero AckPolicy is AckNonePolicy. AckAllPolicy is 1.
  AddConsumer UpdateConsumer:
    - {when: ["AckPolicy=|0"], ack: auto, on-error: drop, early: true, report-here: true}
    - {when: [AckPolicy=1], covers: earlier}
    - {when: [AckPolicy=2]}
    - {doubt: unresolved}
names:
  AddConsumer UpdateConsumer: [Durable, Name]
  JetStream.Subscribe JetStream.SubscribeSync JetStream.ChanSubscribe: [Bind, Durable, ConsumerName]
  JetStream.QueueSubscribe JetStream.QueueSubscribeSync JetStream.ChanQueueSubscribe PullSubscribe: [Bind, Durable, ConsumerName, "#1"]
clients:
  # Close writes the buffer to the socket, and so does a request.
  - publishes: [Conn.Publish, Conn.PublishMsg, Conn.PublishRequest]
    create: [Connect]
    flush: [Flush, FlushTimeout, FlushWithContext, RTT, Drain, Close, Request, RequestMsg, RequestWithContext]
  - name: nats-context
    publishes: [PublishAsync, PublishMsgAsync]
    create: [JetStream]
    future: true
    results: [PublishAsyncErrHandler]
