# from .deliverylint.yml
rules:
  publishoutsidetx/after-commit: error
  publishoutsidetx/before-write: warning
  publishoutsidetx/dual-write: "off"
  publishoutsidetx/inside-tx: error
  publishoutsidetx/outbox-outside-tx: warning
  checkthenact/check-outside-tx: error
  checkthenact/claim-ignored: warning
  checkthenact/mark-before-effect: "off"
  checkthenact/record-outside-tx: error
  checkthenact/volatile-store: warning
  missinginbox/no-dedupe: error
  missinginbox/unstable-key: warning
  assignstate/arrival-time: error
  assignstate/unguarded: warning
  earlyack/auto-ack: error
  earlyack/before-effect: warning
  earlyack/given-up: "off"
  earlyack/on-failure: error
  earlyack/out-of-order: warning
  deliverylint/directive: warning
  deliverylint/baseline: error
functions:
  (*example.org/lib.Client).Begin: {kind: begin, handle: recv, result: 1}
  (*example.org/lib.Client).Commit: {kind: commit, handle: none}
  (*example.org/lib.Client).Rollback: {kind: rollback, handle: 0}
  (*example.org/lib.Client).RunInTx: {kind: run-in-tx, handle: recv, func: 1, tx-param: 2, ctx-param: 3, retries: true}
  (*example.org/lib.Client).Bind: {kind: bind, handle: none, result: 1, sql: 2, entity: 3, op: upsert, clause: set, text: 6, func: 7, tx-param: 8, ctx-param: 9, topic: 10, key: 11, payload: 12, broker: kafka}
  (*example.org/lib.Client).Sql: {kind: sql, handle: 0, sql: 1, op: update, autocommit: true}
  (*example.org/lib.Client).Write: {kind: write, handle: recv, entity: 1, key: 2, op: delete, autocommit: true, clause: conflict, text: 6}
  (*example.org/lib.Client).Read: {kind: read, handle: none, entity: 1, key: 2, clause: lock, text: 4}
  (*example.org/lib.Client).Publish: {kind: publish, handle: 0, topic: 1, key: 2, payload: 3, confirm: async, transient: true, recipient: To, result: 7, func: 8, broker: kafka}
  (*example.org/lib.Client).PublishChannel: {kind: publish-channel, handle: recv, result: 1, topic: 2, confirm: none, broker: kafka}
  (*example.org/lib.Client).Flush: {kind: flush, handle: none, broker: kafka}
  (*example.org/lib.Client).OutboxWrite: {kind: outbox-write, handle: 0, topic: 1, key: 2, payload: 3, entity: 4, broker: kafka}
  (*example.org/lib.Client).OutboxPublisher: {kind: outbox-publisher, handle: recv, result: 1, topic: 2, broker: kafka}
  (*example.org/lib.Client).AfterCommit: {kind: after-commit, handle: none, func: 1}
  (*example.org/lib.Client).Consumer: {kind: consumer, broker: kafka}
  (*example.org/lib.Client).Receive: {kind: receive, handle: 0, result: 1, payload: 2, topic: 3, ack: explicit, on-error: drop, broker: kafka}
  (*example.org/lib.Client).Handler: {kind: handler, handle: recv, func: 1, topic: 2, ack: auto, on-error: skip, broker: kafka}
  (*example.org/lib.Client).Ack: {kind: ack, handle: none, broker: kafka}
  (*example.org/lib.Client).Nack: {kind: nack, handle: 0, on-error: redeliver, requeue: 2, broker: kafka}
  (*example.org/lib.Client).Requeue: {kind: requeue, handle: recv, on-error: drop, requeue: 2, broker: kafka}
  (*example.org/lib.Client).Verify: {kind: verify, handle: none, result: 1, payload: 2, broker: kafka}
  (*example.org/lib.Client).SideEffect: {kind: side-effect, handle: 0, key: 1, payload: 2}
  (*example.org/lib.Client).Dedupe: {kind: dedupe, handle: recv, key: 1, result: 2, op: save}
  (*example.org/lib.Client).Recall: {kind: recall, handle: none, key: 1}
  (*example.org/lib.Client).Remember: {kind: remember, handle: 0, key: 1}
  (*example.org/lib.Client).Forget: {kind: forget, handle: recv, key: 1}
  (*example.org/lib.Client).Script: {kind: script, handle: none, key: 1}
  (*example.org/lib.Client).Notify: {kind: notify, handle: 0, topic: 1, key: 2, payload: 3, broker: kafka}
  (*example.org/lib.Client).Ignore: {kind: ignore, expires: 0}
  example.org/lib.OpInsert: {kind: write, op: insert}
  example.org/lib.OpUpsert: {kind: write, op: upsert}
  example.org/lib.OpUpdate: {kind: write, op: update}
  example.org/lib.OpDelete: {kind: write, op: delete}
  example.org/lib.OpSave: {kind: write, op: save}
  example.org/lib.OpConditional: {kind: write, op: conditional}
  example.org/lib.OpIndex: {kind: write, op: index}
  example.org/lib.ClauseWhere: {kind: bind, clause: where}
  example.org/lib.ClauseSet: {kind: bind, clause: set}
  example.org/lib.ClauseConflict: {kind: bind, clause: conflict}
  example.org/lib.ClauseLock: {kind: bind, clause: lock}
  example.org/lib.ClauseSuffix: {kind: bind, clause: suffix}
  example.org/lib.ConfirmSync: {kind: publish, confirm: sync}
  example.org/lib.ConfirmAsync: {kind: publish, confirm: async}
  example.org/lib.ConfirmNone: {kind: publish, confirm: none}
  example.org/lib.AckReturn: {kind: receive, ack: return}
  example.org/lib.AckExplicit: {kind: receive, ack: explicit}
  example.org/lib.AckAuto: {kind: receive, ack: auto}
  example.org/lib.AckOffset: {kind: receive, ack: offset}
  example.org/lib.AckNone: {kind: receive, ack: none}
types:
  example.org/lib.Pool: {class: pool}
  example.org/lib.Tx: {class: tx}
  example.org/lib.Either: {class: either}
  example.org/lib.Message: {class: message, broker: kafka}
  example.org/lib.Producer: {class: producer, broker: kafka}
handlers:
  - {interface: example.org/lib.Handler, method: Handle, broker: kafka, ack: return, on-error: redeliver}
  - {param: example.org/lib.Message, method: Work, ack: explicit, on-error: skip}
outbox:
  tables: [messages_out]
  functions: [example.org/lib.Keep]
inbox:
  tables: [messages_in]
  functions: [example.org/lib.Once]
paths:
  exclude: [legacy, "**/gen"]
