module example.org/orders

go 1.24

require github.com/rabbitmq/amqp091-go v1.16.0

require example.org/platform v0.0.0

replace example.org/platform => ../platform
