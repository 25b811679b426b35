module example.org/older

go 1.26.0

require github.com/wagslane/go-rabbitmq v0.10.0

require github.com/rabbitmq/amqp091-go v1.3.4 // indirect
