# Answers to the questions of `deliverylint review`. Commit this file.
# Delete an entry to be asked again. Comments are kept.
version: 1
answers:
  - rule: missinginbox/no-dedupe
    package: example.org/service/credits
    function: credit
    call: db.ExecContext
    effects:
      - update accounts (add balance; where id)
    handlers:
      - Consume
      - credit
    answer: fine
    reason: reviewed
  - rule: publishoutsidetx/dual-write
    package: example.org/service/orders
    function: (*Service).Place
    call: Ch.PublishWithContext
    effects:
      - publish placed
    answer: fine
    reason: reviewed
  - rule: publishunconfirmed/no-confirms
    package: example.org/service/orders
    function: (*Service).Place
    call: Ch.PublishWithContext
    effects:
      - publish placed
    answer: fine
    reason: reviewed
  - rule: assignstate/unguarded
    package: example.org/service/parcels
    function: scan
    call: db.ExecContext
    effects:
      - update parcels (set status; where id)
    handlers:
      - Consume
    answer: fine
    reason: reviewed
  - rule: missinginbox
    package: example.org/service/parcels
    function: scan
    call: db.ExecContext
    effects:
      - insert scans
    handlers:
      - Consume
    answer: fine
    reason: reviewed
  - rule: missinginbox/no-dedupe
    package: example.org/service/wallets
    function: (*Service).OnPaid
    call: Store.Credit
    effects:
      - update wallets (add cents; where id)
    handlers:
      - (*Service).OnPaid
    answer: fine
    reason: reviewed
  - rule: missinginbox/no-dedupe
    package: example.org/service/wallets
    function: (*Service).OnRefunded
    call: Store.Debit
    effects:
      - update wallets (add cents; where id)
    handlers:
      - (*Service).OnRefunded
    answer: fine
    reason: reviewed
