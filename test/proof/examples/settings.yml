# The settings under which the tests lint the examples.
rules:
  effectunkeyed/*: warning
  outboxrelay/not-locked: warning
  outboxrelay/no-relay: warning
  poisonretry/*: warning
  publishoutsidetx/before-write: warning
  publishunconfirmed/no-confirms: warning
  publishunkeyed/*: warning
topics:
  parcels: {ordered: false, reason: each parcel has one message}
  prices: {ordered: true, reason: handlers keep the last price}
  parcels.dead-letter: {ordered: false, reason: no dead letter is about an order}
outbox:
  tables: [outgoing_events]
require:
  no-pool-write-in-tx: true
