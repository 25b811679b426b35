library: azure-service-bus-go
modules: [github.com/Azure/azure-service-bus-go]
packages: [github.com/Azure/azure-service-bus-go]
broker: servicebus
types:
  Queue: {class: producer}
  Topic: {class: producer}
  Message: {class: message}
functions:
  Queue.Send: {kind: publish, confirm: sync, payload: 1}
  Queue.SendBatch: {kind: publish, confirm: sync, payload: 1}
  Queue.ScheduleAt: {kind: publish, confirm: sync, payload: 2}
  Topic.Send: {kind: publish, confirm: sync, payload: 1}
  Topic.SendBatch: {kind: publish, confirm: sync, payload: 1}
  Topic.ScheduleAt: {kind: publish, confirm: sync, payload: 2}
  Sender.Send: {kind: publish, confirm: sync, payload: 1}
  Receiver.Listen: {kind: handler, func: 1, ack: explicit, on-error: redeliver}
  Subscription.Receive: {kind: handler, func: 1, ack: explicit, on-error: redeliver}
  Subscription.ReceiveOne: {kind: handler, func: 1, ack: explicit, on-error: redeliver}
  Queue.Receive: {kind: handler, func: 1, ack: explicit, on-error: redeliver}
  Queue.ReceiveOne: {kind: handler, func: 1, ack: explicit, on-error: redeliver}
  Message.Complete: {kind: ack}
  Message.Abandon: {kind: requeue, on-error: redeliver}
  Message.Defer: {kind: requeue, on-error: skip}
  Message.DeadLetter: {kind: nack, on-error: drop}
  Message.DeadLetterWithInfo: {kind: nack, on-error: drop}
handlers:
  - {interface: Handler, method: Handle, ack: explicit, on-error: redeliver}
