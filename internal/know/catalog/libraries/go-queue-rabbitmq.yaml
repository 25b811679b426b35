library: go-queue-rabbitmq
modules: [github.com/zeromicro/go-queue]
packages: [github.com/zeromicro/go-queue/rabbitmq]
broker: amqp
types:
  Sender: {class: producer}
  RabbitMqSender: {class: producer}
functions:
  Sender.Send: {kind: publish, confirm: none, topic: 0, key: 1, payload: 2}
  RabbitMqSender.Send: {kind: publish, confirm: none, topic: 0, key: 1, payload: 2}
handlers:
  # The listener never acks: AutoAck (the default) does, before the handler.
  - {interface: ConsumeHandler, method: Consume, ack: auto, on-error: drop}
