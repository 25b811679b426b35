# Findings that are known, so that -baseline leaves them out. Written by
# deliverylint baseline, which keeps states and reasons; -prune takes out what is
# gone. The state is todo, or accepted with a reason.
version: 1
findings:
- rule: checkthenact/record-outside-tx
  package: example.org/billing
  function: (*service).onPaid
  fingerprint: ec443280f46138ba86d059118fe57443
  state: todo
- rule: checkthenact/record-outside-tx
  package: example.org/orders
  function: (*service).onPaid
  fingerprint: 9097003d6a5cafda98c140bb5366c542
  state: todo
- rule: earlyack/on-failure
  package: example.org/platform/bus
  function: Receive
  fingerprint: 1c46f21df8ee06ce5b6904dc934c8010
  state: todo
- rule: checkthenact/record-outside-tx
  package: example.org/platform/dedupe
  function: Once
  fingerprint: 184d42fb342b84131017495648ef1684
  state: todo
