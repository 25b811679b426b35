functions:
  (example.org/platform.Client).Send: {kind: publish}
