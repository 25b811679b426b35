# Findings that are known, so that -baseline leaves them out. Written by
# deliverylint baseline, which keeps states and reasons; -prune takes out what is
# gone. The state is todo, or accepted with a reason.
version: 1
findings:
- rule: outboxrelay/no-relay
  package: example.org/wired/outbox
  function: Enqueue
  fingerprint: 2bdcc95c1b4df990f91c60e20cb258f0
  state: todo
