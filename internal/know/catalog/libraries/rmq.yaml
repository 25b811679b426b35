library: rmq
modules: [github.com/adjust/rmq/v5]
packages: [github.com/adjust/rmq/v5]
broker: redis
types:
  Queue: {class: producer}
  Delivery: {class: message}
functions:
  Queue.Publish: {kind: publish, confirm: sync, payload: 0}
  Queue.PublishBytes: {kind: publish, confirm: sync, payload: 0}
  # A delivery that nobody acks comes back once the cleaner finds its consumer
  # gone.
  Queue.AddConsumerFunc: {kind: handler, func: 1, ack: explicit, on-error: redeliver}
  Queue.AddConsumer: {kind: handler, func: 1, ack: explicit, on-error: redeliver}
  Queue.AddBatchConsumerFunc: {kind: handler, func: 3, ack: explicit, on-error: redeliver}
  Queue.AddBatchConsumer: {kind: handler, func: 3, ack: explicit, on-error: redeliver}
  Delivery.Ack: {kind: ack}
  Delivery.Reject: {kind: nack, on-error: drop}
  # The delivery moves to the push queue or, if none is set, to the rejected list.
  Delivery.Push: {kind: nack, on-error: drop}
handlers:
  - {interface: Consumer, method: Consume, ack: explicit, on-error: redeliver}
  - {interface: BatchConsumer, method: Consume, ack: explicit, on-error: redeliver}
