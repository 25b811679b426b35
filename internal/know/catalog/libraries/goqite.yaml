library: goqite
modules: [maragu.dev/goqite, github.com/maragudk/goqite]
packages: [maragu.dev/goqite, github.com/maragudk/goqite]
broker: goqite
types:
  Queue: {class: producer}
  Message: {class: message}
functions:
  Queue.Send: {kind: publish, confirm: sync, payload: 1}
  Queue.SendTx: {kind: outbox-write, broker: goqite, handle: 1, payload: 2}
  Queue.SendAndGetID: {kind: publish, confirm: sync, payload: 1, only: [maragu.dev/goqite]}
  Queue.SendAndGetIDTx: {kind: outbox-write, broker: goqite, handle: 1, payload: 2, only: [maragu.dev/goqite]}
  Queue.Receive: {kind: receive, ack: explicit, on-error: redeliver}
  Queue.ReceiveTx: {kind: receive, handle: 1, ack: explicit, on-error: redeliver}
  Queue.ReceiveAndWait: {kind: receive, ack: explicit, on-error: redeliver}
  Queue.Delete: {kind: ack}
  Queue.DeleteTx: {kind: ack, handle: 1}
  Queue.Extend: {kind: ignore}
