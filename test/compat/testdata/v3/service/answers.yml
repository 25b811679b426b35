# Answers to the questions of `deliverylint review`. Commit this file.
# Delete an entry to be asked again. Comments are kept.
version: 1
answers:
  - rule: publishoutsidetx/dual-write
    package: example.org/service/orders
    function: (*Service).Place
    call: Ch.PublishWithContext
    effects:
      - publish placed
    answer: fine
    reason: a nightly job sends missing orders
  - rule: publishunconfirmed/no-confirms
    package: example.org/service/orders
    function: (*Service).Place
    call: Ch.PublishWithContext
    effects:
      - publish placed
    answer: bug
    reason: the broker restarts weekly
  - rule: assignstate/unguarded
    package: example.org/service/parcels
    function: scan
    call: db.ExecContext
    effects:
      - update parcels (set status; where id)
    handlers:
      - Consume
    answer: fine
    reason: one scanner sends them in order
  - rule: missinginbox
    package: example.org/service/parcels
    function: scan
    call: db.ExecContext
    effects:
      - insert scans
    handlers:
      - Consume
    answer: bug
