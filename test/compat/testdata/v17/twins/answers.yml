# Answers to the questions of `deliverylint review`. Commit this file.
# Delete an entry to be asked again. Comments are kept.
version: 1
answers:
  - rule: publishoutsidetx/dual-write
    package: example.org/service
    function: Place
    call: ch.PublishWithContext
    effects:
      - publish placed
    answer: fine
    reason: reviewed
  - rule: publishoutsidetx/dual-write
    package: example.org/service
    function: Place
    call: ch.PublishWithContext
    effects:
      - publish placed
    index: 1
    answer: fine
    reason: reviewed
  - rule: publishoutsidetx/dual-write
    package: example.org/service
    function: Place
    call: ch.PublishWithContext
    effects:
      - publish reserved
    answer: fine
    reason: reviewed
  - rule: missinginbox/no-dedupe
    package: example.org/service
    function: Transfer
    call: db.Exec
    effects:
      - update wallets (add cents; where id)
    handlers:
      - Transfer
    answer: fine
    reason: reviewed
  - rule: missinginbox/no-dedupe
    package: example.org/service
    function: Transfer
    call: db.Exec
    effects:
      - update wallets (add cents; where id)
    handlers:
      - Transfer
    index: 1
    answer: fine
    reason: reviewed
  - rule: missinginbox/no-dedupe
    package: example.org/service
    function: Transfer
    call: db.Exec
    effects:
      - update wallets (add points; where id)
    handlers:
      - Transfer
    answer: fine
    reason: reviewed
