library: oagudo-outbox
modules: [github.com/oagudo/outbox]
packages: [github.com/oagudo/outbox]
broker: outbox
functions:
  # Both run the function in a transaction of their own and commit it.
  Writer.Write: {kind: run-in-tx, func: 1, tx-param: 1}
  Writer.WriteOne: {kind: run-in-tx, func: 2, tx-param: 1}
  # Writes in the transaction of the function that it is given to.
  MessageWriter.Store: {kind: outbox-write, payload: 1}
  UnmanagedWriter.Store: {kind: outbox-write, handle: 1, payload: 2}
  # The relay's publish.
  MessagePublisher.Publish: {kind: publish, confirm: sync, payload: 1}
