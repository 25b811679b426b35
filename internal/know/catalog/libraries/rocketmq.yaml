library: rocketmq
modules: [github.com/apache/rocketmq-client-go/v2]
packages: [github.com/apache/rocketmq-client-go/v2, github.com/apache/rocketmq-client-go/v2/primitive, github.com/apache/rocketmq-client-go/v2/consumer]
broker: rocketmq
types:
  Producer: {class: producer, only: [github.com/apache/rocketmq-client-go/v2]}
  MessageExt: {class: message, only: [github.com/apache/rocketmq-client-go/v2/primitive]}
functions:
  Producer.SendSync: {kind: publish, confirm: sync, payload: 1, only: [github.com/apache/rocketmq-client-go/v2]}
  Producer.SendAsync: {kind: publish, confirm: async, payload: 2, only: [github.com/apache/rocketmq-client-go/v2]}
  Producer.SendOneWay: {kind: publish, confirm: none, payload: 1, only: [github.com/apache/rocketmq-client-go/v2]}
  Producer.Request: {kind: publish, confirm: sync, payload: 2, only: [github.com/apache/rocketmq-client-go/v2]}
  Producer.RequestAsync: {kind: publish, confirm: async, payload: 3, only: [github.com/apache/rocketmq-client-go/v2]}
  # A half message: consumers see it only once the listener says that the local
  # transaction committed, and the broker asks when nobody says.
  TransactionProducer.SendMessageInTransaction: {kind: ignore, only: [github.com/apache/rocketmq-client-go/v2]}
  NewPushConsumer: {kind: consumer, only: [github.com/apache/rocketmq-client-go/v2, github.com/apache/rocketmq-client-go/v2/consumer]}
  NewPullConsumer: {kind: consumer, only: [github.com/apache/rocketmq-client-go/v2]}
  PushConsumer.Subscribe: {kind: handler, func: 2, topic: 0, ack: return, on-error: redeliver, only: [github.com/apache/rocketmq-client-go/v2]}
  pushConsumer.Subscribe: {kind: handler, func: 2, topic: 0, ack: return, on-error: redeliver, only: [github.com/apache/rocketmq-client-go/v2/consumer]}
  PullConsumer.Pull: {kind: receive, ack: offset, on-error: skip, only: [github.com/apache/rocketmq-client-go/v2]}
  PullConsumer.PullFrom: {kind: receive, ack: offset, on-error: skip, only: [github.com/apache/rocketmq-client-go/v2]}
  PullConsumer.Poll: {kind: receive, ack: explicit, on-error: redeliver, only: [github.com/apache/rocketmq-client-go/v2]}
  PullConsumer.ACK: {kind: requeue, on-error: redeliver, only: [github.com/apache/rocketmq-client-go/v2]}
  PullConsumer.UpdateOffset: {kind: ack, only: [github.com/apache/rocketmq-client-go/v2]}
  PullConsumer.PersistOffset: {kind: ack, only: [github.com/apache/rocketmq-client-go/v2]}
modes:
  PushConsumer.Subscribe pushConsumer.Subscribe PullConsumer.Poll:
    - {doubt: untraced}
  # BroadCasting is 0 and Clustering is 1. Without AutoCommit, an orderly consumer has other results.
  NewPushConsumer:
    - when: [WithConsumerOrder=true, "WithAutoCommit=|true"]
      ignores: [ConsumeRetryLater, Rollback]
      cause: an orderly consumer retries only after SuspendCurrentQueueAMoment
      remedy: return consumer.SuspendCurrentQueueAMoment
    - when: ["WithConsumerOrder=|false", WithConsumerModel=0]
      on-error: skip
      ignores: [ConsumeRetryLater, Rollback, SuspendCurrentQueueAMoment]
      cause: a broadcasting consumer does not retry
      remedy: retry in the handler, or consume with the model Clustering
    - {when: ["WithConsumerOrder=|false", "WithConsumerModel=|1"]}
    - {doubt: unresolved}
  NewPullConsumer:
    - {when: ["WithConsumerModel=|1"]}
    - {doubt: unresolved}
  # ConsumeSuccess is 0. Any other result sends the messages back to the broker.
  PullConsumer.ACK:
    - {when: ["#2=0"], kind: ack}
# Only the ConsumeResult decides; the error beside it is merely logged.
errors:
  ConsumeSuccess: ack
  ConsumeRetryLater: requeue
  Rollback: requeue
  SuspendCurrentQueueAMoment: requeue
clients:
  # A flush or replica timeout is not an error.
  - {publishes: [SendSync], status: Status}
  - {publishes: [SendAsync], callback: 1}
