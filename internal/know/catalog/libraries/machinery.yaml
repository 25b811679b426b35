library: machinery
modules: [github.com/RichardKnop/machinery/v2, github.com/RichardKnop/machinery]
packages: [github.com/RichardKnop/machinery/v2, github.com/RichardKnop/machinery/v1]
broker: machinery
types:
  Server: {class: producer}
functions:
  Server.SendTask: {kind: publish, confirm: sync, payload: 0}
  Server.SendTaskWithContext: {kind: publish, confirm: sync, payload: 1}
  Server.SendChain: {kind: publish, confirm: sync, payload: 0}
  Server.SendChainWithContext: {kind: publish, confirm: sync, payload: 1}
  Server.SendGroup: {kind: publish, confirm: sync, payload: 0}
  Server.SendGroupWithContext: {kind: publish, confirm: sync, payload: 1}
  Server.SendChord: {kind: publish, confirm: sync, payload: 0}
  Server.SendChordWithContext: {kind: publish, confirm: sync, payload: 1}
  # A task that returns a plain error is marked failed. It runs again after ErrRetryTaskLater,
  # with a retry count, or after a crash if the broker is AMQP, SQS or Pub/Sub.
  Server.RegisterTask: {kind: handler, func: 1, topic: 0, ack: return, on-error: skip}
  Server.RegisterTasks: {kind: handler, func: 0, ack: return, on-error: skip}
