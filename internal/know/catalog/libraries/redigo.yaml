library: redigo
modules: [github.com/gomodule/redigo]
packages: [github.com/gomodule/redigo/redis]
broker: redis
types:
  Message: {class: message}
functions:
  # The command is a string: what it does is not looked at.
  Conn.Do: {kind: ignore}
  Conn.Send: {kind: ignore}
  Conn.Flush: {kind: ignore}
  Conn.Receive: {kind: ignore}
  ConnWithContext.DoContext: {kind: ignore}
  ConnWithTimeout.DoWithTimeout: {kind: ignore}
  DoContext: {kind: ignore}
  DoWithTimeout: {kind: ignore}
  Script.Do: {kind: ignore}
  Script.DoContext: {kind: ignore}
  PubSubConn.Receive: {kind: receive, ack: auto, on-error: drop}
  PubSubConn.ReceiveContext: {kind: receive, ack: auto, on-error: drop}
  PubSubConn.ReceiveWithTimeout: {kind: receive, ack: auto, on-error: drop}
