# Answers to the questions of `deliverylint review`. Commit this file.
# Delete an entry to be asked again. Comments are kept.
version: 1
answers:
  - rule: publishoutsidetx/dual-write
    package: example.org/shop/internal/catalogue
    function: (*Service).SetPrice
    call: s.announce
    effects:
      - publish shop
    answer: fine
    reason: reviewed
  - rule: missinginbox/no-dedupe
    package: example.org/shop/internal/catalogue
    function: (*Stock).OnOrderPlaced
    call: db.ExecContext
    effects:
      - update products (add stock; where id)
    handlers:
      - (*Stock).OnOrderPlaced
    answer: fine
    reason: reviewed
  - rule: publishoutsidetx/outbox-outside-tx
    package: example.org/shop/internal/orders
    function: (*Service).Cancel
    call: outbox.Add
    effects:
      - enqueue outbox
    answer: fine
    reason: reviewed
  - rule: assignstate/unguarded
    package: example.org/shop/internal/orders
    function: (*Service).OnShipmentChanged
    call: orders.SetShipping
    effects:
      - update orders (set shipping; where id)
    handlers:
      - (*Service).OnShipmentChanged
    answer: fine
    reason: reviewed
  - rule: publishoutsidetx/after-commit
    package: example.org/shop/internal/orders
    function: (*Service).Place
    call: pub.Publish
    effects:
      - publish shop
    answer: fine
    reason: reviewed
  - rule: publishoutsidetx/inside-tx
    package: example.org/shop/internal/payments
    function: (*Service).Capture
    call: s.tell
    effects:
      - publish shop
    answer: fine
    reason: reviewed
  - rule: earlyack/before-effect
    package: example.org/shop/internal/payments
    function: (*Service).ConsumeReturns
    call: msg.Ack
    effects:
      - update payments (set state; where id, state)
    handlers:
      - (*Service).ConsumeReturns
    answer: fine
    reason: reviewed
  - rule: publishoutsidetx
    package: example.org/shop/internal/shipping
    function: (*Service).ChaseLate
    call: pub.Publish
    effects:
      - "publish {example.org/shop/internal/events.Event.Type}"
      - update Product (set cents; where id)
    answer: fine
    reason: reviewed
  - rule: publishoutsidetx/before-write
    package: example.org/shop/internal/shipping
    function: (*Service).Dispatch
    call: pub.Publish
    effects:
      - "publish {example.org/shop/internal/events.Event.Type}"
    answer: fine
    reason: reviewed
  - rule: checkthenact/record-outside-tx
    package: example.org/shop/internal/shipping
    function: (*Service).OnOrderPaid
    call: inbox.Record
    effects:
      - insert inbox
      - insert shipments
    handlers:
      - (*Service).OnOrderPaid
    answer: fine
    reason: reviewed
  - rule: missinginbox
    package: example.org/shop/internal/shipping
    function: (*Service).OnOrderPaid
    call: insert
    effects:
      - insert shipments
    handlers:
      - (*Service).OnOrderPaid
    answer: fine
    reason: reviewed
