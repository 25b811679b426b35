# Turn on categories that are off by default.
rules:
  publishunconfirmed/*: warning
  publishunkeyed/*: warning
  outboxrelay/*: warning
  effectunkeyed/*: warning
  poisonretry/*: warning
  publishoutsidetx/before-write: warning

# No message of a carrier changes an order that was handed over at the counter.
tables:
  orders: {columns: {shipping: {final: [handed over]}}}
