# from req.yml
rules:
  publishoutsidetx/after-commit: warning
  publishoutsidetx/before-write: "off"
  publishoutsidetx/dual-write: warning
  publishoutsidetx/inside-tx: warning
  publishoutsidetx/outbox-error-ignored: warning
  publishoutsidetx/outbox-outside-tx: warning
  publishoutsidetx/outbox-uncommitted: warning
  publishunconfirmed/buffer-full: "off"
  publishunconfirmed/dropped-error: "off"
  publishunconfirmed/logged-error: "off"
  publishunconfirmed/no-acks: error
  publishunconfirmed/no-confirms: "off"
  publishunconfirmed/no-flush: "off"
  publishunconfirmed/partial-batch: "off"
  publishunconfirmed/unawaited: "off"
  publishunconfirmed/unread-results: "off"
  publishunkeyed/key-ignored: "off"
  publishunkeyed/no-key: "off"
  publishunkeyed/per-message-key: "off"
  checkthenact/check-outside-tx: warning
  checkthenact/claim-ignored: warning
  checkthenact/mark-before-effect: warning
  checkthenact/record-outside-tx: warning
  checkthenact/volatile-store: warning
  missinginbox/no-dedupe: error
  missinginbox/unstable-key: warning
  assignstate/arrival-time: warning
  assignstate/unguarded: warning
  earlyack/auto-ack: error
  earlyack/before-effect: warning
  earlyack/given-up: warning
  earlyack/on-failure: error
  earlyack/out-of-order: warning
  outboxrelay/cursor-gap: "off"
  outboxrelay/mark-before-confirm: warning
  outboxrelay/no-prune: "off"
  outboxrelay/no-relay: warning
  outboxrelay/not-locked: "off"
  outboxrelay/short-retention: "off"
  effectunkeyed/before-commit: "off"
  effectunkeyed/before-record: "off"
  effectunkeyed/key-per-attempt: "off"
  effectunkeyed/no-idempotency-key: "off"
  poisonretry/loses-place: "off"
  poisonretry/republish-not-atomic: "off"
  poisonretry/unbounded: "off"
  requirements/cannot-verify: warning
  requirements/not-idempotent: error
  requirements/not-with-change: error
  requirements/pool-write: error
  requirements/unguarded-write: error
  publishoutsidetx/removed: warning
  checkthenact/removed: warning
  missinginbox/removed: warning
  assignstate/removed: warning
  earlyack/removed: warning
  outboxrelay/removed: warning
  deliverylint/directive: warning
  deliverylint/baseline: warning
functions:
  (example.org/service/wallets.Store).Debit:
    handle: 0
    sql: "UPDATE wallets SET cents = cents - $1.Cents WHERE id = $1.ID"
require:
  no-pool-write-in-tx: true
  in-transaction:
  - table: closures
    with-each-change-of:
    - accounts
  guarded:
  - parcels.status
  idempotent-handlers: true
