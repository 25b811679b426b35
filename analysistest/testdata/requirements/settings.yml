require:
  no-pool-write-in-tx: true
  in-transaction:
    - table: outbox
      with-each-change-of: [orders]
    - function: example.org/testdata/requirements/plain.audit
    - table: processed
  guarded: [tickets.status, prices.version, items.stock, parcels.status, seats.status, lifts.status]
  idempotent-handlers: true
tables:
  lifts: {version: seen}
