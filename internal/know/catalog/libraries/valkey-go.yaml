library: valkey-go
modules: [github.com/valkey-io/valkey-go, github.com/redis/rueidis]
packages: [github.com/valkey-io/valkey-go/internal/cmds, github.com/redis/rueidis/internal/cmds]
broker: redis
functions:
  # A command is a value that is built, and runs where the client is given it at once. A
  # pop takes the element off: a crash after it loses it.
  Builder.Blpop: {kind: receive, ack: auto, on-error: drop}
  Builder.Brpop: {kind: receive, ack: auto, on-error: drop}
  Builder.Blmpop: {kind: receive, ack: auto, on-error: drop}
modes:
  # A pop removes the message.
  Blpop Brpop Blmpop:
    - {early: true}
