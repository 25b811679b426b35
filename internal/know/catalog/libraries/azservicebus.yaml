library: azservicebus
modules: [github.com/Azure/azure-sdk-for-go/sdk/messaging/azservicebus]
packages: [github.com/Azure/azure-sdk-for-go/sdk/messaging/azservicebus]
broker: servicebus
types:
  Sender: {class: producer}
  ReceivedMessage: {class: message}
messages:
  ReceivedMessage: {id: MessageID}
functions:
  Sender.SendMessage: {kind: publish, confirm: sync, payload: 1}
  Sender.SendMessageBatch: {kind: publish, confirm: sync, payload: 1}
  Sender.SendAMQPAnnotatedMessage: {kind: publish, confirm: sync, payload: 1}
  Sender.ScheduleMessages: {kind: publish, confirm: sync, payload: 1}
  Sender.ScheduleAMQPAnnotatedMessages: {kind: publish, confirm: sync, payload: 1}
  Client.NewReceiverForQueue: {kind: consumer}
  Client.NewReceiverForSubscription: {kind: consumer}
  Client.AcceptSessionForQueue: {kind: consumer}
  Client.AcceptSessionForSubscription: {kind: consumer}
  Client.AcceptNextSessionForQueue: {kind: consumer}
  Client.AcceptNextSessionForSubscription: {kind: consumer}
  # Explicit unless the receiver's mode is ReceiveAndDelete.
  Receiver.ReceiveMessages: {kind: receive, ack: explicit, on-error: redeliver}
  Receiver.ReceiveDeferredMessages: {kind: receive, ack: explicit, on-error: redeliver}
  Receiver.CompleteMessage: {kind: ack}
  Receiver.AbandonMessage: {kind: requeue, on-error: redeliver}
  Receiver.DeferMessage: {kind: requeue, on-error: skip}
  Receiver.DeadLetterMessage: {kind: nack, on-error: drop}
  SessionReceiver.ReceiveMessages: {kind: receive, ack: explicit, on-error: redeliver}
  SessionReceiver.ReceiveDeferredMessages: {kind: receive, ack: explicit, on-error: redeliver}
  SessionReceiver.CompleteMessage: {kind: ack}
  SessionReceiver.AbandonMessage: {kind: requeue, on-error: redeliver}
  SessionReceiver.DeferMessage: {kind: requeue, on-error: skip}
  SessionReceiver.DeadLetterMessage: {kind: nack, on-error: drop}
modes:
  # ReceiveModeReceiveAndDelete is 1.
  NewReceiverForQueue NewReceiverForSubscription AcceptSessionForQueue AcceptSessionForSubscription AcceptNextSessionForQueue AcceptNextSessionForSubscription:
    - {when: [ReceiveMode=1], ack: auto, on-error: drop, early: true}
