# Findings that are known, so that -baseline leaves them out. Written by
# deliverylint baseline, which keeps states and reasons; -prune takes out what is
# gone. The state is todo, or accepted with a reason.
version: 1
findings:
- rule: publishoutsidetx/dual-write
  package: example.org/service
  function: Place
  fingerprint: 05f13689e11207a6db011921b097f26c
  topic: placed
  table: orders
  call: a20c4032
  state: todo
- rule: publishoutsidetx/dual-write
  package: example.org/service
  function: Place
  fingerprint: a844257ceb6eff7dfe9bd48b3f0f57b1
  topic: reserved
  table: orders
  call: de059afd
  state: todo
- rule: publishoutsidetx/dual-write
  package: example.org/service
  function: Place
  fingerprint: f3995821ef3da70eecd447d6502ae598
  topic: placed
  table: orders
  call: f9e84fd3
  state: todo
- rule: missinginbox/no-dedupe
  package: example.org/service
  function: Transfer
  fingerprint: 54de578d70334635583efdc31f5a0665
  table: wallets
  call: 5559250c
  state: todo
- rule: missinginbox/no-dedupe
  package: example.org/service
  function: Transfer
  fingerprint: e0c77e0badc24dd2bf287bd52142cb64
  table: wallets
  call: 60bba2cd
  state: todo
- rule: missinginbox/no-dedupe
  package: example.org/service
  function: Transfer
  fingerprint: e94a8d1c69c8d11fa778fc9b106b4dc7
  table: wallets
  call: e3f3cff0
  state: todo
