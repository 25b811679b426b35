library: go-amqp
modules: [github.com/Azure/go-amqp]
packages: [github.com/Azure/go-amqp]
broker: amqp
types:
  Sender: {class: producer}
  Message: {class: message}
functions:
  Sender.Send: {kind: publish, confirm: sync, payload: 1}
  Sender.SendWithReceipt: {kind: publish, confirm: async, payload: 1}
  SendReceipt.Wait: {kind: flush}
  Receiver.Receive: {kind: receive, ack: explicit, on-error: redeliver}
  Receiver.Prefetched: {kind: receive, ack: explicit, on-error: redeliver}
  Receiver.AcceptMessage: {kind: ack}
  Receiver.RejectMessage: {kind: nack, on-error: drop}
  Receiver.ReleaseMessage: {kind: requeue, on-error: redeliver}
  Receiver.ModifyMessage: {kind: requeue, on-error: redeliver}
clients:
  - {publishes: [SendWithReceipt], future: true}
