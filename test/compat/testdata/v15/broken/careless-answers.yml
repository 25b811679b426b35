# Answers to the questions of `deliverylint review`. Commit this file.
# Delete an entry to be asked again. Comments are kept.
version: 1
answers:
  - rule: outboxrelay/mark-before-confirm
    package: example.org/wired/outbox
    function: (*orderedRelay).sendPage
    call: r.publishOne
    effects:
      - publish booked
      - "publish {example.org/wired/outbox.Message.Topic}"
    answer: accept
    reason: known and tolerated
