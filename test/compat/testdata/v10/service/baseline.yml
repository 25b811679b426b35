# Findings that are known, so that -baseline leaves them out. Written by
# deliverylint baseline, which keeps states and reasons; -prune takes out what is
# gone. The state is todo, or accepted with a reason.
version: 1
findings:
- rule: missinginbox/no-dedupe
  package: example.org/service/credits
  function: credit
  fingerprint: af5283eb036bc3e5e1cdcbc67ecfa022
  state: todo
- rule: requirements/not-idempotent
  package: example.org/service/credits
  function: credit
  fingerprint: b23cb869bc7cd39e43d2680ea07d4a62
  state: todo
- rule: requirements/not-with-change
  package: example.org/service/credits
  function: credit
  fingerprint: 8fb53217a19ce1d3571292ddfc116b3f
  state: todo
- rule: publishoutsidetx/dual-write
  package: example.org/service/orders
  function: (*Service).Place
  fingerprint: 5a72e9b9d2140aeb15eb8c31d4882959
  state: todo
- rule: assignstate/unguarded
  package: example.org/service/parcels
  function: scan
  fingerprint: fd86bddb3a9443a91d53c476e2ff5a06
  state: todo
- rule: requirements/cannot-verify
  package: example.org/service/parcels
  function: scan
  fingerprint: c4e45e21e4eff92109b165d69e8eddc4
  state: todo
- rule: requirements/unguarded-write
  package: example.org/service/parcels
  function: scan
  fingerprint: 94fa203ced55556a10b5a17387c93ed1
  state: todo
- rule: requirements/not-with-change
  package: example.org/service/wallets
  function: (*Service).Close
  fingerprint: 54fb6be464d4a0fbb6d3e913869e98ca
  state: todo
- rule: requirements/pool-write
  package: example.org/service/wallets
  function: (*Service).Close
  fingerprint: 6679cf11f081e9b9146d1f31cb973caf
  state: todo
- rule: missinginbox/no-dedupe
  package: example.org/service/wallets
  function: (*Service).OnPaid
  fingerprint: 400cdae71d2efbfa9a068e56ac13131a
  state: todo
- rule: requirements/not-idempotent
  package: example.org/service/wallets
  function: (*Service).OnPaid
  fingerprint: a2be31bd5cbb1d322f952a989a317fb3
  state: todo
- rule: missinginbox/no-dedupe
  package: example.org/service/wallets
  function: (*Service).OnRefunded
  fingerprint: f7f9fc3563d877df89950f04cb88fa15
  state: todo
- rule: requirements/not-idempotent
  package: example.org/service/wallets
  function: (*Service).OnRefunded
  fingerprint: 8584c044e2445596fddc103247efe929
  state: todo
