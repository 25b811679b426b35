rules:
  publishunconfirmed/*: warning
  publishunkeyed/*: warning
  outboxrelay/*: warning
  effectunkeyed/*: warning
  poisonretry/*: warning
topics: {"*": {ordered: false, reason: "each run uses only one service"}}
