# This category is off by default, because a later write is often unrelated to the publish.
rules:
  publishoutsidetx/before-write: warning
