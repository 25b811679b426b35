# The options that govern redelivery, by broker. See "Redelivery" in docs/contributing/catalog.md.
amqp:
  after-nack: immediate
  default: unlimited
  assume-default: true # a classic queue, the default type, cannot have a limit
  declare:
    - github.com/rabbitmq/amqp091-go.Channel.QueueDeclare#0
    - github.com/streadway/amqp.Channel.QueueDeclare#0
    - github.com/wagslane/go-rabbitmq.NewConsumer#1
    - github.com/wagslane/go-rabbitmq.Consumer.StartConsuming#1
  # A quorum queue has a limit by default since RabbitMQ 4. A dead-letter exchange
  # alone sets none, because a requeued message does not go there.
  limit:
    - x-delivery-limit
    - x-queue-type=quorum
    - github.com/wagslane/go-rabbitmq.WithConsumerOptionsQueueQuorum
    - github.com/wagslane/go-rabbitmq.WithConsumeOptionsQuorum
  counted: [Reject] # since RabbitMQ 4.3, a Nack is not a failed delivery
  dead-letter: [x-dead-letter-exchange]
  dead-letter-key: [x-dead-letter-routing-key]
  expiry: [x-message-ttl*1ms]
  attempts:
    - x-delivery-count
    - x-death
    - github.com/rabbitmq/amqp091-go.Delivery.Redelivered
    - github.com/streadway/amqp.Delivery.Redelivered
  requeue: [github.com/wagslane/go-rabbitmq.Action=2] # NackRequeue
  keywords: [delivery-limit, x-queue-type, default_queue_type, QueueTypeQuorum, QueueQuorum]
nats:
  after-nack: immediate
  default: unlimited
  declare:
    - github.com/nats-io/nats.go.JetStreamManager.AddConsumer
    - github.com/nats-io/nats.go.JetStream.Subscribe
    - github.com/nats-io/nats.go.JetStream.QueueSubscribe
    - github.com/nats-io/nats.go.JetStream.PullSubscribe
    - github.com/nats-io/nats.go/jetstream.ConsumerManager.CreateConsumer
    - github.com/nats-io/nats.go/jetstream.ConsumerManager.CreateOrUpdateConsumer
  attach: [github.com/nats-io/nats.go.Bind]
  limit:
    - github.com/nats-io/nats.go.MaxDeliver
    - github.com/nats-io/nats.go.ConsumerConfig.MaxDeliver
    - github.com/nats-io/nats.go/jetstream.ConsumerConfig.MaxDeliver
  expiry:
    - github.com/nats-io/nats.go.StreamConfig.MaxAge*1ns
    - github.com/nats-io/nats.go/jetstream.StreamConfig.MaxAge*1ns
  attempts:
    - github.com/nats-io/nats.go.MsgMetadata.NumDelivered
    - github.com/nats-io/nats.go/jetstream.MsgMetadata.NumDelivered
  keywords: [max_deliver, max-deliver, MaxDeliver]
pulsar:
  default: unlimited
  declare: [github.com/apache/pulsar-client-go/pulsar.Client.Subscribe]
  limit:
    - github.com/apache/pulsar-client-go/pulsar.DLQPolicy.MaxDeliveries
    - github.com/apache/pulsar-client-go/pulsar.ConsumerOptions.RetryEnable=true
  dead-letter: [github.com/apache/pulsar-client-go/pulsar.ConsumerOptions.DLQ]
  attempts: [github.com/apache/pulsar-client-go/pulsar.Message.RedeliveryCount]
  keywords: [DLQPolicy]
pubsub:
  after-nack: immediate
  declare:
    - cloud.google.com/go/pubsub.Client.CreateSubscription#1
    - cloud.google.com/go/pubsub/v2/apiv1.SubscriptionAdminClient.CreateSubscription
  limit:
    - cloud.google.com/go/pubsub.DeadLetterPolicy.MaxDeliveryAttempts
    - cloud.google.com/go/pubsub/v2/apiv1/pubsubpb.DeadLetterPolicy.MaxDeliveryAttempts
  dead-letter:
    - cloud.google.com/go/pubsub.DeadLetterPolicy.DeadLetterTopic
    - cloud.google.com/go/pubsub/v2/apiv1/pubsubpb.DeadLetterPolicy.DeadLetterTopic
  expiry: [cloud.google.com/go/pubsub.SubscriptionConfig.RetentionDuration*1ns]
  attempts: [cloud.google.com/go/internal/pubsub.Message.DeliveryAttempt]
sqs:
  limit: [maxReceiveCount]
  dead-letter: [RedrivePolicy]
  expiry: [MessageRetentionPeriod*1s]
  attempts: [ApproximateReceiveCount]
kafka:
  expiry: [retention.ms*1ms]
watermill:
  after-error: immediate
  after-nack: immediate
  dead-letter:
    - github.com/ThreeDotsLabs/watermill/message/router/middleware.PoisonQueue
    - github.com/ThreeDotsLabs/watermill/message/router/middleware.PoisonQueueWithFilter
servicebus:
  default: dead-letter # after MaxDeliveryCount, which cannot be turned off
river:
  after-error: backoff
  default: dead-letter # the job is kept as discarded after MaxAttempts
nsq:
  after-error: backoff
  default: discard # the client finishes the message after Config.MaxAttempts
  limit: [github.com/nsqio/go-nsq.Config.MaxAttempts]
faktory:
  after-error: backoff
goqite:
  after-error: backoff
gue:
  after-error: backoff
machinery:
  after-error: backoff
neoq:
  after-error: backoff
redis:
  after-error: backoff
  message-key: [github.com/hibiken/asynq.TaskID, github.com/hibiken/asynq.Unique]
taskq:
  after-error: backoff
http:
  idempotency-key: [Idempotency-Key, X-Idempotency-Key, PayPal-Request-Id, Repeatability-Request-ID]
stripe:
  idempotency-key:
    - github.com/stripe/stripe-go/v82.Params.IdempotencyKey
    - github.com/stripe/stripe-go/v82.Params.SetIdempotencyKey
