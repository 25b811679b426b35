library: go-queue-dq
modules: [github.com/zeromicro/go-queue]
packages: [github.com/zeromicro/go-queue/dq]
broker: beanstalkd
types:
  Producer: {class: producer}
functions:
  Producer.At: {kind: publish, confirm: sync, payload: 0}
  Producer.Delay: {kind: publish, confirm: sync, payload: 0}
  # The job is deleted before the function gets it.
  Consumer.Consume: {kind: handler, func: 0, ack: auto, on-error: drop}
