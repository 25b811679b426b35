# The cases cover the optional categories, so make snapshot compares them too.
rules:
  earlyack/given-up: warning
  publishoutsidetx/before-write: warning
