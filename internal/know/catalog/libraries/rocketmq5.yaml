library: rocketmq5
modules: [github.com/apache/rocketmq-clients/golang/v5]
packages: [github.com/apache/rocketmq-clients/golang/v5]
broker: rocketmq
types:
  Producer: {class: producer}
  MessageView: {class: message}
functions:
  Producer.Send: {kind: publish, confirm: sync, payload: 1}
  Producer.SendAsync: {kind: publish, confirm: async, payload: 1}
  # SendWithTransaction has no entry, so that its site is unknown. Its half message is published by
  # Transaction.Commit, and no rule checks that this follows the success of the change.
  Producer.BeginTransaction: {kind: ignore}
  Transaction.Commit: {kind: ignore}
  Transaction.RollBack: {kind: ignore}
  Producer.GracefulStop: {kind: ignore}
  # A message without an ack comes again when its invisible duration ends.
  SimpleConsumer.Receive: {kind: receive, ack: explicit, on-error: redeliver}
  SimpleConsumer.Ack: {kind: ack}
  SimpleConsumer.ChangeInvisibleDuration: {kind: requeue}
  SimpleConsumer.ChangeInvisibleDurationAsync: {kind: requeue}
  SimpleConsumer.Subscribe: {kind: ignore}
  SimpleConsumer.GracefulStop: {kind: ignore}
  PushConsumer.Ack: {kind: ack}
  PushConsumer.Subscribe: {kind: ignore}
  PushConsumer.GracefulStop: {kind: ignore}
handlers:
  - {interface: FuncMessageListener, method: Consume, ack: return, on-error: redeliver}
modes:
  ChangeInvisibleDuration ChangeInvisibleDurationAsync:
    - {lease: true}
errors:
  SUCCESS: ack
  FAILURE: requeue
clients:
  - {publishes: [SendAsync], callback: 2}
