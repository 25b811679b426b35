library: outboxer
modules: [github.com/italolelis/outboxer]
packages: [github.com/italolelis/outboxer]
broker: outbox
functions:
  # Send writes the row through the store's own pool: it commits alone.
  Outboxer.Send: {kind: publish, confirm: sync, payload: 1}
  # Runs the function in the transaction of the row and commits it.
  Outboxer.SendWithinTx: {kind: run-in-tx, func: 2, tx-param: 0}
  DataStore.Add: {kind: publish, confirm: sync, payload: 1}
  DataStore.AddWithinTx: {kind: run-in-tx, func: 2, tx-param: 0}
  ExecerContext.ExecContext: {kind: sql, sql: 1}
  # The relay's publish.
  EventStream.Send: {kind: publish, confirm: sync, payload: 1}
