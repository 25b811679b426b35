library: nats-jetstream
modules: [github.com/nats-io/nats.go]
packages: [github.com/nats-io/nats.go/jetstream]
broker: nats
types:
  JetStream: {class: producer}
  Publisher: {class: producer}
  Msg: {class: message}
messages:
  # The time tells apart the messages of a stream that was deleted and created again.
  Msg: {id: [Metadata.Stream, Metadata.Sequence.Stream, Metadata.Timestamp.UnixNano], id-header: Headers.outbox-id}
functions:
  # The AckPolicy of the configuration decides.
  StreamConsumerManager.CreateOrUpdateConsumer: {kind: consumer}
  StreamConsumerManager.CreateConsumer: {kind: consumer}
  StreamConsumerManager.UpdateConsumer: {kind: consumer}
  StreamConsumerManager.CreateOrUpdatePushConsumer: {kind: consumer}
  StreamConsumerManager.CreatePushConsumer: {kind: consumer}
  StreamConsumerManager.UpdatePushConsumer: {kind: consumer}
  StreamConsumerManager.Consumer: {kind: consumer}
  StreamConsumerManager.PushConsumer: {kind: consumer}
  StreamConsumerManager.OrderedConsumer: {kind: consumer}
  ConsumerManager.CreateOrUpdateConsumer: {kind: consumer}
  ConsumerManager.CreateConsumer: {kind: consumer}
  ConsumerManager.UpdateConsumer: {kind: consumer}
  ConsumerManager.CreateOrUpdatePushConsumer: {kind: consumer}
  ConsumerManager.CreatePushConsumer: {kind: consumer}
  ConsumerManager.UpdatePushConsumer: {kind: consumer}
  ConsumerManager.Consumer: {kind: consumer}
  ConsumerManager.PushConsumer: {kind: consumer}
  ConsumerManager.OrderedConsumer: {kind: consumer}
  Publisher.Publish: {kind: publish, confirm: sync, topic: 1, payload: 2}
  Publisher.PublishMsg: {kind: publish, confirm: sync, payload: 1}
  Publisher.PublishAsync: {kind: publish, confirm: async, topic: 0, payload: 1}
  Publisher.PublishMsgAsync: {kind: publish, confirm: async, payload: 0}
  Publisher.PublishAsyncComplete: {kind: flush}
  PubAckFuture.Ok: {kind: flush}
  PubAckFuture.Err: {kind: flush}
  Consumer.Consume: {kind: handler, func: 0, ack: explicit, on-error: redeliver}
  PushConsumer.Consume: {kind: handler, func: 0, ack: explicit, on-error: redeliver}
  Consumer.Next: {kind: receive, result: 0, ack: explicit, on-error: redeliver}
  # The results of these read the same consumer, with its options.
  Consumer.Fetch: {kind: ignore}
  Consumer.FetchBytes: {kind: ignore}
  Consumer.FetchNoWait: {kind: ignore}
  Consumer.Messages: {kind: ignore}
  MessagesContext.Next: {kind: receive, result: 0, ack: explicit, on-error: redeliver}
  MessageBatch.Messages: {kind: receive, result: 0, ack: explicit, on-error: redeliver}
  Msg.Ack: {kind: ack}
  Msg.DoubleAck: {kind: ack}
  Msg.Term: {kind: nack, on-error: skip}
  Msg.TermWithReason: {kind: nack, on-error: skip}
  Msg.Nak: {kind: requeue}
  Msg.NakWithDelay: {kind: requeue}
  Msg.InProgress: {kind: ignore}
  Stream.DeleteMsg: {kind: ignore}
  Stream.SecureDeleteMsg: {kind: ignore}
  KeyValue.Get: {kind: read, handle: none, key: 1}
  KeyValue.GetRevision: {kind: read, handle: none, key: 1}
  KeyValue.Put: {kind: write, handle: none, op: upsert, autocommit: true}
  KeyValue.PutString: {kind: write, handle: none, op: upsert, autocommit: true}
  KeyValue.Update: {kind: write, handle: none, op: conditional, autocommit: true}
  KeyValue.Delete: {kind: write, handle: none, op: delete, autocommit: true}
  KeyValue.Purge: {kind: write, handle: none, op: delete, autocommit: true}
  KeyValue.Create: {kind: dedupe, key: 1}
modes:
  Consume Next MessageBatch.Messages:
    - {doubt: untraced}
  # The message may be the one that is being handled.
  DeleteMsg SecureDeleteMsg:
    - {doubt: unresolved}
  # AckAllPolicy is 1 and AckNonePolicy is 2.
  CreateOrUpdateConsumer CreateConsumer UpdateConsumer CreateOrUpdatePushConsumer CreatePushConsumer UpdatePushConsumer:
    - {when: ["AckPolicy=|0"]}
    - {when: [AckPolicy=1], covers: earlier}
    - {when: [AckPolicy=2], ack: auto, on-error: drop, early: true}
    - {doubt: unresolved}
  OrderedConsumer:
    - ack: auto
      on-error: drop
      cause: an ordered consumer does not redeliver
      remedy: use a durable consumer with explicit acks
names:
  CreateOrUpdateConsumer CreateConsumer UpdateConsumer CreateOrUpdatePushConsumer CreatePushConsumer UpdatePushConsumer: [Durable, Name]
  StreamConsumerManager.Consumer StreamConsumerManager.PushConsumer: ["#2"]
  ConsumerManager.Consumer ConsumerManager.PushConsumer: ["#1"]
clients:
  # PublishAsyncComplete waits for the answers but does not report failures.
  - publishes: [PublishAsync, PublishMsgAsync]
    create: [New, NewWithAPIPrefix, NewWithDomain]
    future: true
    results: [WithPublishAsyncErrHandler]
