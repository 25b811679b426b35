# from all.yml
rules:
  publishoutsidetx/after-commit: error
  publishoutsidetx/before-write: "off"
  publishoutsidetx/dual-write: error
  publishoutsidetx/inside-tx: error
  publishoutsidetx/outbox-outside-tx: error
  publishunconfirmed/buffer-full: warning
  publishunconfirmed/dropped-error: warning
  publishunconfirmed/logged-error: warning
  publishunconfirmed/no-acks: warning
  publishunconfirmed/no-confirms: warning
  publishunconfirmed/no-flush: warning
  publishunconfirmed/partial-batch: warning
  publishunconfirmed/unawaited: warning
  publishunconfirmed/unread-results: warning
  publishunkeyed/key-ignored: warning
  publishunkeyed/no-key: warning
  publishunkeyed/per-message-key: warning
  checkthenact/check-outside-tx: error
  checkthenact/claim-ignored: warning
  checkthenact/mark-before-effect: error
  checkthenact/record-outside-tx: error
  checkthenact/volatile-store: error
  missinginbox/no-dedupe: error
  missinginbox/unstable-key: error
  assignstate/arrival-time: warning
  assignstate/unguarded: warning
  earlyack/auto-ack: error
  earlyack/before-effect: error
  earlyack/given-up: "off"
  earlyack/on-failure: warning
  earlyack/out-of-order: error
  outboxrelay/cursor-gap: warning
  outboxrelay/mark-before-confirm: warning
  outboxrelay/no-prune: warning
  outboxrelay/no-relay: warning
  outboxrelay/not-locked: warning
  outboxrelay/short-retention: warning
  effectunkeyed/before-commit: warning
  effectunkeyed/before-record: warning
  effectunkeyed/key-per-attempt: warning
  effectunkeyed/no-idempotency-key: warning
  poisonretry/loses-place: warning
  poisonretry/republish-not-atomic: warning
  poisonretry/unbounded: warning
  deliverylint/directive: warning
  deliverylint/baseline: warning
topics:
  presence.*:
    delivery: best-effort
    reason: clients poll
  prices:
    ordered: true
    reason: partitioned by product
  audits:
    delivery: required
    ordered: false
    reason: kept by law
publishers:
  (example.org/lib.Feed).Send:
    delivery: repaired
    reason: nightly reindex
tables:
  page_views:
    role: log
    reason: statistics
  customers:
    role: cdc
    reason: captured
  sessions:
    role: cache
    reason: rebuilt
  ledger:
    role: state
    reason: money
  products:
    version: revision
  parcels:
    columns:
      status:
        final:
        - lost
      stage:
        transitions:
          open:
          - paid
          - void
          paid:
          - used
      seen_at:
        increasing: true
messages:
  example.org/lib.Paid:
    id: EventID
    version: Revision
    time: At
