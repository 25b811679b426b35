library: rueidis
modules: [github.com/redis/rueidis]
packages: [github.com/redis/rueidis]
broker: redis
types:
  PubSubMessage: {class: message}
functions:
  # The command is a built value: what it does is not looked at.
  CommandClient.Do: {kind: ignore}
  CommandClient.DoMulti: {kind: ignore}
  Client.DoCache: {kind: ignore}
  Client.DoMultiCache: {kind: ignore}
  CoreClient.Receive: {kind: handler, func: 2, ack: auto, on-error: drop}
handlers:
  - {interface: PubSubHooks, method: OnMessage, ack: auto, on-error: drop}
