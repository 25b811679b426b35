# Answers to the questions of `deliverylint review`. Commit this file.
# Delete an entry to be asked again. Comments are kept.
version: 1
answers:
  - rule: publishoutsidetx/dual-write
    package: example.org/bays
    function: OnArrival
    call: bus.Send
    effects:
      - publish
    handlers:
      - OnArrival
    answer: accept
    reason: the event is a hint
  - rule: checkthenact/mark-before-effect
    package: example.org/bays
    function: OnMove
    call: db.Exec
    effects:
      - update bays (add pallets; where id)
      - upsert handled_messages (set id)
    handlers:
      - OnMove
    index: 1
    answer: accept
    reason: the event is a hint
  - rule: missinginbox
    package: example.org/bays
    function: OnMove
    call: db.Exec
    effects:
      - update bays (add pallets; where id)
      - upsert handled_messages (set id)
    handlers:
      - OnMove
    answer: accept
    reason: the event is a hint
  - rule: publishoutsidetx/dual-write
    package: example.org/bays
    function: OnMove
    call: unload
    effects:
      - publish
    handlers:
      - OnMove
    answer: accept
    reason: the event is a hint
  - rule: publishoutsidetx/dual-write
    package: example.org/bays
    function: OnUnload
    call: unload
    effects:
      - publish
    handlers:
      - OnUnload
    answer: accept
    reason: the event is a hint
  - rule: missinginbox
    package: example.org/bays
    function: unload
    call: db.Exec
    effects:
      - update bays (add pallets; where id)
      - upsert handled_messages (set id)
    handlers:
      - OnMove
      - OnUnload
    answer: accept
    reason: the event is a hint
