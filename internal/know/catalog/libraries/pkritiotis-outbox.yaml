library: pkritiotis-outbox
modules: [github.com/pkritiotis/outbox]
packages: [github.com/pkritiotis/outbox]
broker: outbox
functions:
  Publisher.Send: {kind: outbox-write, handle: 1, payload: 0}
  Store.AddRecordTx: {kind: outbox-write, handle: 1, payload: 0}
  # The relay's publish.
  MessageBroker.Send: {kind: publish, confirm: sync, payload: 0}
