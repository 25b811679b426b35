# Each mistake is shown here, those too that are reported only if asked for.
rules:
  publishunconfirmed/*: warning
  publishunkeyed/*: warning
  outboxrelay/*: warning
  effectunkeyed/*: warning
  poisonretry/*: warning
  outboxrelay/no-prune: off # the services run for seconds
  earlyack/given-up: warning
  publishoutsidetx/before-write: warning
messages:
  github.com/deliverylint/deliverylint/test/proof/services/nodedupe.creditedEvent: {id: ID}
  github.com/deliverylint/deliverylint/test/proof/services/checkoutside.credited: {id: ID}
  github.com/deliverylint/deliverylint/test/proof/services/volatilestore.credited: {id: ID}
  github.com/deliverylint/deliverylint/test/proof/services/unstablekey.credited: {id: ID}
  github.com/deliverylint/deliverylint/test/proof/services/unversioned.statusChanged: {version: Version}
  github.com/deliverylint/deliverylint/test/proof/services/arrivaltime.measured: {time: At}
tables:
  bookings: {version: version}
  tickets: {columns: {status: {transitions: {s0: [s1], s1: [s2], s2: [s3]}}}}
  shipments: {version: version}
topics:
  orders.paid: {ordered: false, reason: each story has its own orders}
