library: pgx-outbox
modules: [github.com/nikolayk812/pgx-outbox]
packages: [github.com/nikolayk812/pgx-outbox]
broker: outbox
functions:
  Writer.Write: {kind: outbox-write, handle: 1, payload: 2}
  Writer.WriteBatch: {kind: outbox-write, handle: 1, payload: 2}
  # The relay's publish.
  Publisher.Publish: {kind: publish, confirm: sync, payload: 1}
