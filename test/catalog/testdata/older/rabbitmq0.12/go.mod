module example.org/older

go 1.26.0

require github.com/wagslane/go-rabbitmq v0.12.4

require github.com/rabbitmq/amqp091-go v1.7.0 // indirect
