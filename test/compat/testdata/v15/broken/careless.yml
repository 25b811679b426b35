# Findings that are known, so that -baseline leaves them out. Written by
# deliverylint baseline, which keeps states and reasons; -prune takes out what is
# gone. The state is todo, or accepted with a reason.
version: 1
findings:
- rule: outboxrelay/mark-before-confirm
  package: example.org/wired/outbox
  function: (*orderedRelay).sendPage
  fingerprint: c94b36ea251abe861945fc9c6a5964ad
  state: todo
