# Answers to the questions of `deliverylint review`. Commit this file.
# Delete an entry to be asked again. Comments are kept.
version: 1
answers:
  - rule: earlyack
    package: example.org/service/credits
    function: Consume
    call: d.Ack
    handlers:
      - Consume
    overrides: safe
    answer: bug
    reason: commits are asynchronous
  - rule: publishoutsidetx/dual-write
    package: example.org/service/orders
    function: (*Service).Place
    call: Ch.PublishWithContext
    effects:
      - publish placed
    answer: accept
    reason: a lost order is entered by hand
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
  - rule: checkthenact
    package: example.org/service/parcels
    function: scan
    call: json.Unmarshal
    overrides: no-site
    answer: bug
    reason: the decoder drops the ID
