# Findings that are known, so that -baseline leaves them out. Written by
# deliverylint baseline, which keeps states and reasons; -prune takes out what is
# gone. The state is todo, or accepted with a reason.
version: 1
findings:
- rule: earlyack/auto-ack
  package: example.org/service/consumer
  function: EmptyCarts
  fingerprint: 7f06b38ad85cccc757064f8c13d02caf
  state: accepted
  reason: "reviewed: duplicates are filtered upstream"
- rule: checkthenact/claim-ignored
  package: example.org/service/consumer
  function: Reserve
  fingerprint: 2abe7f63d62c6501939f93b5105c110b
  state: todo
- rule: publishoutsidetx/dual-write
  package: example.org/service/custom
  function: Reported
  fingerprint: 7b737875219ca1d30dbc3ad15af789ee
  state: todo
- rule: publishoutsidetx/outbox-outside-tx
  package: example.org/service/invoices
  function: Issue
  fingerprint: 83b4b8a4a756b82c7aa8b40bd46f3a22
  state: todo
- rule: assignstate/unguarded
  package: example.org/service/payments
  function: (*Service).Apply
  fingerprint: 7008a14926978671071a24fd302218aa
  state: todo
- rule: missinginbox/no-dedupe
  package: example.org/service/payments
  function: (*Service).Apply
  fingerprint: daf6d4cb66a93f3303ed7c52ac294a9d
  state: todo
- rule: publishoutsidetx/after-commit
  package: example.org/service/payments
  function: (*Service).Start
  fingerprint: 6501bf091e7cba587eb3000d715b37cd
  state: todo
- rule: publishoutsidetx/after-commit
  package: example.org/service/publishoutsidetx
  function: (*Service).Place
  fingerprint: 2bb9723f389fa380c107fc2eab4b29a6
  state: todo
- rule: publishoutsidetx/dual-write
  package: example.org/service/publishoutsidetx
  function: (*Typed).Add
  fingerprint: c2bc9cc68904743513bf668bd9be828e
  state: todo
- rule: publishoutsidetx/dual-write
  package: example.org/service/publishoutsidetx
  function: Canceler$1
  fingerprint: b375a51e6b49a604b05d02d0852563c0
  state: todo
- rule: publishoutsidetx/dual-write
  package: example.org/service/publishoutsidetx
  function: Service.Close
  fingerprint: d5846e4942d1baabb1b761c29b9531c6
  state: todo
- rule: publishoutsidetx/dual-write
  package: example.org/service/publishoutsidetx
  function: Service.Close
  fingerprint: f37f0bcf48eace08fe8042861876ab5c
  state: todo
