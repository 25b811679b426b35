# Each mistake is shown here, those too that are reported only if asked for.
rules:
  earlyack/given-up: warning
  publishoutsidetx/before-write: warning
messages:
  github.com/deliverylint/deliverylint/proof/services/nodedupe.creditedEvent: {id: ID}
tables:
  shipments: {version: version}
