library: goka
modules: [github.com/lovoo/goka]
packages: [github.com/lovoo/goka]
broker: kafka
types:
  Emitter: {class: producer}
  Context: {class: message}
functions:
  Emitter.EmitSync: {kind: publish, confirm: sync, key: 0, payload: 1}
  Emitter.EmitSyncWithHeaders: {kind: publish, confirm: sync, key: 0, payload: 1}
  Emitter.Emit: {kind: publish, confirm: async, key: 0, payload: 1}
  Emitter.EmitWithHeaders: {kind: publish, confirm: async, key: 0, payload: 1}
  Emitter.Finish: {kind: flush}
  # The processor commits the offset only once its emits are confirmed.
  Context.Emit: {kind: publish, confirm: sync, topic: 0, key: 1, payload: 2}
  Context.Loopback: {kind: publish, confirm: sync, key: 0, payload: 1}
  # Fail stops the processor; the next run reads the message again.
  Context.Fail: {kind: nack, on-error: redeliver}
  # The group table is a topic: it is written with the emits.
  Context.SetValue: {kind: ignore}
  Context.Delete: {kind: ignore}
  Input: {kind: handler, func: 2, topic: 0, ack: return, on-error: redeliver}
  Inputs: {kind: handler, func: 2, topic: 0, ack: return, on-error: redeliver}
  Loop: {kind: handler, func: 1, ack: return, on-error: redeliver}
clients:
  - {publishes: [EmitSync, EmitSyncWithHeaders], key-arg: 0}
  - {publishes: [Emitter.Emit, EmitWithHeaders], future: true, key-arg: 0}
