functions:
  example.org/service/custom.Post: {kind: publish}
rules:
  earlyack/auto-ack: warning
paths:
  exclude: [legacy]
