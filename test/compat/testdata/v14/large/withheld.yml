# Findings that are known, so that -baseline leaves them out. Written by
# deliverylint baseline, which keeps states and reasons; -prune takes out what is
# gone. The state is todo, or accepted with a reason.
version: 1
findings:
- rule: publishoutsidetx/dual-write
  package: example.org/large/crates
  function: Move
  fingerprint: 4fd3bb903517ffb2a73438afccf4de80
  state: todo
  reason: withheld as doubtful
- rule: publishoutsidetx/dual-write
  package: example.org/large/crates
  function: Move
  fingerprint: 84a0ac30472e4f85e8ff08a0995ccb4e
  state: todo
- rule: publishoutsidetx/dual-write
  package: example.org/large/crates
  function: Open
  fingerprint: 4e05ee104d21a83c4c798a28c85fff42
  state: todo
  reason: withheld as doubtful
- rule: publishoutsidetx/dual-write
  package: example.org/large/crates
  function: Pack
  fingerprint: a4a83606bb2d1753c37d624fe0bd6f7d
  state: todo
  reason: withheld as doubtful
