# Findings that are known, so that -baseline leaves them out. Written by
# deliverylint baseline, which keeps states and reasons; -prune takes out what is
# gone. The state is todo, or accepted with a reason.
version: 1
findings:
- rule: publishoutsidetx/dual-write
  package: example.org/bays
  function: OnArrival
  fingerprint: 8cdbd4d863d49f2803c68cad0c152f90
  state: todo
- rule: checkthenact/mark-before-effect
  package: example.org/bays
  function: OnMove
  fingerprint: 854e8c0638574b0c4e484f96e685f34d
  state: todo
- rule: publishoutsidetx/dual-write
  package: example.org/bays
  function: OnMove
  fingerprint: 495b5e0831a27e981123e5c1c451eab0
  state: todo
- rule: publishoutsidetx/dual-write
  package: example.org/bays
  function: OnUnload
  fingerprint: 57526d948513481d7660769f7d20d983
  state: todo
