functions:
  (example.com/pay.Bus).Put: {kind: publish}
