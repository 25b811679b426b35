# Turn on categories that are off by default.
rules:
  publishunconfirmed/*: warning
  publishunkeyed/*: warning
  outboxrelay/*: warning
  effectunkeyed/*: warning
  poisonretry/*: warning
  publishoutsidetx/before-write: warning
