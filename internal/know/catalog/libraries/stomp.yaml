library: go-stomp
modules: [github.com/go-stomp/stomp/v3]
packages: [github.com/go-stomp/stomp/v3]
broker: stomp
types:
  Conn: {class: producer}
  Transaction: {class: producer}
  Message: {class: message}
functions:
  # Waits for the broker only with the option SendOpt.Receipt.
  Conn.Send: {kind: publish, confirm: none, topic: 0, payload: 2}
  Transaction.Send: {kind: publish, confirm: none, topic: 0, payload: 2}
  Conn.Subscribe: {kind: consumer, topic: 0}
  Subscription.Read: {kind: receive, ack: explicit, on-error: redeliver}
  Conn.Ack: {kind: ack}
  Conn.Nack: {kind: nack}
  Transaction.Ack: {kind: ack}
  Transaction.Nack: {kind: nack}
  # STOMP's transactions hold publishes and acks, never database writes.
  Conn.Begin: {kind: ignore}
  Conn.BeginWithError: {kind: ignore}
  Transaction.Commit: {kind: flush}
  Transaction.CommitWithReceipt: {kind: flush}
  Transaction.Abort: {kind: ignore}
  Transaction.AbortWithReceipt: {kind: ignore}
modes:
  Transaction.Ack:
    - {awaits-commit: true}
  Commit CommitWithReceipt:
    - {commits: true}
  Read:
    - {doubt: untraced}
  # AckAuto is 0, AckClient is 1 and AckClientIndividual is 2.
  Subscribe:
    - {when: ["#1=0"], ack: auto, on-error: drop, early: true, report-here: true}
    - {when: ["#1=1"], ack: explicit, on-error: redeliver, covers: earlier}
    - {when: ["#1=2"], ack: explicit, on-error: redeliver}
    - {doubt: unresolved}
