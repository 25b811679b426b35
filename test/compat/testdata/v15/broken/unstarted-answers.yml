# Answers to the questions of `deliverylint review`. Commit this file.
# Delete an entry to be asked again. Comments are kept.
version: 1
answers:
  - rule: outboxrelay/no-relay
    package: example.org/wired/outbox
    function: Enqueue
    call: tx.ExecContext
    effects:
      - enqueue outbox
    answer: accept
    reason: known and tolerated
