library: go-beanstalk
modules: [github.com/beanstalkd/go-beanstalk]
packages: [github.com/beanstalkd/go-beanstalk]
broker: beanstalkd
types:
  Tube: {class: producer}
  Conn: {class: producer}
functions:
  Tube.Put: {kind: publish, confirm: sync, payload: 0}
  TubeSet.Reserve: {kind: receive, result: 1, ack: explicit, on-error: redeliver}
  Conn.ReserveJob: {kind: receive, ack: explicit, on-error: redeliver}
  Conn.Delete: {kind: ack}
  Conn.Release: {kind: requeue, on-error: redeliver}
  Conn.Bury: {kind: nack, on-error: drop}
  Conn.Touch: {kind: ignore}
