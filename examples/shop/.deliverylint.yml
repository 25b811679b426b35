# Turn on categories that are off by default.
rules:
  publishunconfirmed/*: warning
  publishunkeyed/*: warning
  outboxrelay/*: warning
  effectunkeyed/*: warning
  poisonretry/*: warning
  publishoutsidetx/before-write: warning

# An order is packed, then sent, and then handed over. It never goes back.
tables:
  orders: {columns: {shipping: {transitions: {packed: [sent], sent: [handed over]}}}}
