messages:
  github.com/deliverylint/deliverylint/test/proof.cancellation: {id: ID}
rules:
  publishunconfirmed/*: warning
  publishunkeyed/*: warning
  outboxrelay/*: warning
  effectunkeyed/*: warning
  poisonretry/*: warning
