# Answers to the questions of `deliverylint review`. Commit this file.
# Delete an entry to be asked again. Comments are kept.
version: 1
answers:
  - rule: publishoutsidetx/dual-write
    package: example.org/large/crates
    function: Move
    call: send
    effects:
      - publish crates
    config: ci.yml
    answer: accept
    reason: reviewed
  - rule: publishoutsidetx/dual-write
    package: example.org/large/crates
    function: Open
    call: to.Announce
    effects:
      - publish crates
    config: ci.yml
    answer: accept
    reason: reviewed
  - rule: publishoutsidetx/dual-write
    package: example.org/large/crates
    function: Pack
    call: bus.Publish
    effects:
      - publish
    config: ci.yml
    answer: accept
    reason: reviewed
