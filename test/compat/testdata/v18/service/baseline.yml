# Findings that are known, so that -baseline leaves them out. Written by
# deliverylint baseline, which keeps states and reasons; -prune takes out what is
# gone. The state is todo, or accepted with a reason.
version: 1
findings:
- rule: missinginbox/no-dedupe
  package: example.org/service/credits
  function: credit
  fingerprint: af5283eb036bc3e5e1cdcbc67ecfa022
  table: accounts
  call: ac0bce2a
  state: todo
- rule: publishoutsidetx/dual-write
  package: example.org/service/orders
  function: (*Service).Place
  fingerprint: 5a72e9b9d2140aeb15eb8c31d4882959
  topic: placed
  table: orders
  call: c732d634
  state: todo
- rule: assignstate/unguarded
  package: example.org/service/parcels
  function: scan
  fingerprint: fd86bddb3a9443a91d53c476e2ff5a06
  table: parcels
  call: 8a1ab3e7
  state: todo
- rule: missinginbox/no-dedupe
  package: example.org/service/wallets
  function: (*Service).OnPaid
  fingerprint: 400cdae71d2efbfa9a068e56ac13131a
  table: wallets
  call: 5a46e8eb
  state: todo
- rule: missinginbox/no-dedupe
  package: example.org/service/wallets
  function: (*Service).OnRefunded
  fingerprint: f7f9fc3563d877df89950f04cb88fa15
  table: wallets
  call: 32b357ec
  state: todo
