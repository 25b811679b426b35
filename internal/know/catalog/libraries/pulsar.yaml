library: pulsar
modules: [github.com/apache/pulsar-client-go]
packages: [github.com/apache/pulsar-client-go/pulsar]
broker: pulsar
types:
  Producer: {class: producer}
  Message: {class: message}
  ConsumerMessage: {class: message}
  ReaderMessage: {class: message}
functions:
  Producer.Send: {kind: publish, confirm: sync, payload: 1}
  Producer.SendAsync: {kind: publish, confirm: async, payload: 1}
  Producer.Flush: {kind: flush}
  Producer.FlushWithCtx: {kind: flush}
  Consumer.Receive: {kind: receive, ack: explicit, on-error: redeliver}
  Consumer.Chan: {kind: receive, ack: explicit, on-error: redeliver}
  Reader.Next: {kind: receive, ack: offset, on-error: skip}
  Consumer.Ack: {kind: ack}
  Consumer.AckID: {kind: ack}
  Consumer.AckIDList: {kind: ack}
  Consumer.AckCumulative: {kind: ack}
  Consumer.AckIDCumulative: {kind: ack}
  Consumer.AckWithTxn: {kind: ack}
  Consumer.Nack: {kind: nack, on-error: redeliver}
  Consumer.NackID: {kind: nack, on-error: redeliver}
  Consumer.ReconsumeLater: {kind: requeue, on-error: redeliver}
  Consumer.ReconsumeLaterWithCustomProperties: {kind: requeue, on-error: redeliver}
  # Pulsar's transactions hold publishes and acks, never database writes.
  Transaction.Commit: {kind: flush}
  Transaction.Abort: {kind: ignore}
modes:
  AckWithTxn:
    - {awaits-commit: true}
  Transaction.Commit:
    - {commits: true}
  AckCumulative AckIDCumulative:
    - {covers: earlier}
clients:
  - {publishes: [Send], key: [Key, OrderingKey]}
  - {publishes: [SendAsync], callback: 2, key: [Key, OrderingKey]}
