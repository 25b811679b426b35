library: taskq
modules: [github.com/vmihailenco/taskq/v3]
packages: [github.com/vmihailenco/taskq/v3]
broker: taskq
types:
  Queue: {class: producer}
  Message: {class: message}
functions:
  Queue.Add: {kind: publish, confirm: sync, payload: 0}
  QueueConsumer.Add: {kind: publish, confirm: sync, payload: 0}
  NewHandler: {kind: handler, func: 0, ack: return, on-error: redeliver}
  RegisterTask: {kind: handler, func: 0, ack: return, on-error: redeliver}
  TaskMap.Register: {kind: handler, func: 0, ack: return, on-error: redeliver}
handlers:
  - {interface: Handler, method: HandleMessage, ack: return, on-error: redeliver}
