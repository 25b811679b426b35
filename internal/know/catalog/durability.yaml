# The options that decide whether a message outlives a failure, and keeps its place. durability.go defines the keys.
# A comparison reports a declaration that was strong and is now weak. Any other value is undecided.

durable-queue:
  subject: the queue
  before: was durable
  after: it is not
  harm: a restart of the broker deletes its messages
  options:
    - {packages: [github.com/rabbitmq/amqp091-go, github.com/streadway/amqp], funcs: [Channel.QueueDeclare], name: "0", args: [1], strong: ["true"], weak: ["false"], unless-arg: 3} # an exclusive queue ends with its connection

lasting-queue:
  subject: the queue
  before: outlived its consumers
  after: it is auto-delete or exclusive
  harm: a disconnect deletes its messages
  options:
    - {packages: [github.com/rabbitmq/amqp091-go, github.com/streadway/amqp], funcs: [Channel.QueueDeclare], name: "0", args: [2, 3], strong: ["false"], weak: ["true"]}

durable-exchange:
  subject: the exchange
  before: was durable
  after: it is not
  harm: a restart of the broker deletes its bindings
  publishes: true
  options:
    - {packages: [github.com/rabbitmq/amqp091-go, github.com/streadway/amqp], funcs: [Channel.ExchangeDeclare], name: "0", args: [2], strong: ["true"], weak: ["false"]}

persistent-message:
  subject: the message
  before: was persistent
  after: it is transient
  harm: a restart of the broker loses it
  publishes: true
  unless: x-queue-type # a quorum queue stores every message
  options:
    - {packages: [github.com/rabbitmq/amqp091-go, github.com/streadway/amqp], literals: [Publishing], is: weak, default: true}
    - {packages: [github.com/rabbitmq/amqp091-go, github.com/streadway/amqp], fields: [Publishing.DeliveryMode], strong: ["2"], weak: ["0", "1"]}

replicated-message:
  subject: the producer
  before: waited for all replicas
  after: it waits only for the leader
  harm: a failover loses confirmed messages
  publishes: true
  options:
    - {packages: [github.com/segmentio/kafka-go], fields: [Writer.RequiredAcks], strong: ["-1"], weak: ["1"]}
    - {packages: [github.com/segmentio/kafka-go], literals: [WriterConfig], is: strong, default: true}
    - {packages: [github.com/segmentio/kafka-go], fields: [WriterConfig.RequiredAcks], strong: ["-1", "0"], weak: ["1"]}
    - {packages: [github.com/confluentinc/confluent-kafka-go/v2/kafka, github.com/confluentinc/confluent-kafka-go/kafka], literals: [ConfigMap], is: strong, default: true, passed-to: [NewProducer]}
    - {packages: [github.com/confluentinc/confluent-kafka-go/v2/kafka, github.com/confluentinc/confluent-kafka-go/kafka], funcs: [ConfigMap.SetKey, ConfigMap.Set]} # may set any key
    - {packages: [github.com/confluentinc/confluent-kafka-go/v2/kafka, github.com/confluentinc/confluent-kafka-go/kafka], keys: [acks, request.required.acks], strong: [all, "-1"], weak: ["1"]} # in any map
    - {packages: [github.com/IBM/sarama, github.com/Shopify/sarama], funcs: [NewConfig], is: weak, default: true,
      passed-to: [NewSyncProducer, NewAsyncProducer, NewClient]}
    - {packages: [github.com/IBM/sarama, github.com/Shopify/sarama], fields: [Config.Producer.RequiredAcks], strong: ["-1"], weak: ["1"]}
    - {packages: [github.com/twmb/franz-go/pkg/kgo], funcs: [NewClient], is: strong, default: true}
    - {packages: [github.com/twmb/franz-go/pkg/kgo], funcs: [AllISRAcks], is: strong}
    - {packages: [github.com/twmb/franz-go/pkg/kgo], funcs: [LeaderAck], is: weak}
    - {packages: [github.com/twmb/franz-go/pkg/kgo], funcs: [NoAck]} # the publish is then unconfirmed

stored-stream:
  subject: the stream
  before: was stored in files
  after: it is in memory
  harm: a restart of the server deletes its messages
  options:
    - {packages: [github.com/nats-io/nats.go, github.com/nats-io/nats.go/jetstream], literals: [StreamConfig], name: Name, is: strong, default: true}
    - {packages: [github.com/nats-io/nats.go, github.com/nats-io/nats.go/jetstream], fields: [StreamConfig.Storage], name: Name, strong: ["0"], weak: ["1"]}

durable-consumer:
  subject: the consumer
  before: was durable
  after: it is not
  harm: a restart forgets which messages are unhandled
  options:
    - {packages: [github.com/nats-io/nats.go, github.com/nats-io/nats.go/jetstream], literals: [ConsumerConfig], is: weak, default: true}
    - {packages: [github.com/nats-io/nats.go, github.com/nats-io/nats.go/jetstream], fields: [ConsumerConfig.Durable], strong: ["*"], weak: [empty]}
    - {packages: [github.com/nats-io/nats.go], funcs: [JetStream.Subscribe, JetStream.SubscribeSync, JetStream.ChanSubscribe], name: "0", is: weak, default: true}
    - {packages: [github.com/nats-io/nats.go], funcs: [JetStream.PullSubscribe], name: "0", args: [1], strong: ["*"], weak: [empty], default: true}
    # The name of the queue may make these durable.
    - {packages: [github.com/nats-io/nats.go], funcs: [JetStream.QueueSubscribe, JetStream.QueueSubscribeSync, JetStream.ChanQueueSubscribe], name: "0", default: true}
    # A consumer that is not durable outlives its clients for this long.
    - {packages: [github.com/nats-io/nats.go, github.com/nats-io/nats.go/jetstream], fields: [ConsumerConfig.InactiveThreshold]}
    - {packages: [github.com/nats-io/nats.go], funcs: [InactiveThreshold]}
    - {packages: [github.com/nats-io/nats.go], funcs: [Durable, Bind], is: strong}
    - {packages: [github.com/apache/pulsar-client-go/pulsar], literals: [ConsumerOptions], name: SubscriptionName, is: strong, default: true}
    - {packages: [github.com/apache/pulsar-client-go/pulsar], fields: [ConsumerOptions.SubscriptionMode], name: SubscriptionName, strong: ["0"], weak: ["1"]}

oldest-offset:
  subject: the consumer
  before: started at the oldest message
  after: it starts at the newest
  harm: a new group skips the backlog
  options:
    - {packages: [github.com/segmentio/kafka-go], literals: [ReaderConfig], name: GroupID, is: strong, default: true}
    - {packages: [github.com/segmentio/kafka-go], literals: [ConsumerGroupConfig], name: ID, is: strong, default: true}
    - {packages: [github.com/segmentio/kafka-go], fields: [ReaderConfig.StartOffset], name: GroupID, needs-field: GroupID, strong: ["0", "-2"], weak: ["-1"]}
    - {packages: [github.com/segmentio/kafka-go], fields: [ConsumerGroupConfig.StartOffset], name: ID, strong: ["0", "-2"], weak: ["-1"]}
    - {packages: [github.com/IBM/sarama, github.com/Shopify/sarama], funcs: [NewConfig], is: weak, default: true, passed-to: [NewConsumerGroup]}
    - {packages: [github.com/IBM/sarama, github.com/Shopify/sarama], fields: [Config.Consumer.Offsets.Initial], strong: ["-2"], weak: ["-1"]}
    - {packages: [github.com/twmb/franz-go/pkg/kgo], funcs: [NewClient], is: strong, default: true}
    - {packages: [github.com/twmb/franz-go/pkg/kgo], funcs: [Offset.AtStart], is: strong}
    - {packages: [github.com/twmb/franz-go/pkg/kgo], funcs: [Offset.AtEnd], is: weak}
    - {keys: [auto.offset.reset], strong: [earliest, smallest, beginning], weak: [latest, largest, end]} # librdkafka
    - {packages: [github.com/nats-io/nats.go, github.com/nats-io/nats.go/jetstream], literals: [ConsumerConfig], name: Durable, is: strong, default: true}
    - {packages: [github.com/nats-io/nats.go, github.com/nats-io/nats.go/jetstream], fields: [ConsumerConfig.DeliverPolicy], name: Durable, strong: ["0"], weak: ["1", "2"]}
    - {packages: [github.com/nats-io/nats.go], funcs: [JetStream.Subscribe, JetStream.SubscribeSync, JetStream.ChanSubscribe, JetStream.PullSubscribe], name: "0", is: strong, default: true}
    - {packages: [github.com/nats-io/nats.go], funcs: [JetStream.QueueSubscribe, JetStream.QueueSubscribeSync, JetStream.ChanQueueSubscribe], name: "0", is: strong, default: true}
    - {packages: [github.com/nats-io/nats.go], funcs: [DeliverAll], is: strong}
    - {packages: [github.com/nats-io/nats.go], funcs: [DeliverNew, DeliverLast], is: weak}
    - {packages: [github.com/apache/pulsar-client-go/pulsar], literals: [ConsumerOptions], name: SubscriptionName, is: weak, default: true}
    - {packages: [github.com/apache/pulsar-client-go/pulsar], fields: [ConsumerOptions.SubscriptionInitialPosition], name: SubscriptionName, strong: ["1"], weak: ["0"]}
    - {packages: [github.com/redis/go-redis/v9, github.com/go-redis/redis/v8], funcs: ["*.XGroupCreate", "*.XGroupCreateMkStream"], name: "2", args: [3], strong: ["0", "0-0"], weak: [$]}

# The limit of a broker's consumer is in redelivery.yaml, since it belongs to a handler.
retried-job:
  subject: the job
  before: was retried after a failure
  after: it has one attempt
  harm: a short outage leaves its work undone
  options:
    - {packages: [github.com/hibiken/asynq], funcs: [NewTask, NewTaskWithHeaders], name: "0", is: strong, default: true}
    - {packages: [github.com/hibiken/asynq], funcs: [Client.Enqueue, Client.EnqueueContext], is: strong, default: true}
    - {packages: [github.com/hibiken/asynq], funcs: [MaxRetry], args: [0], strong: ["+"], weak: ["0", "-1"]}
    - {packages: [github.com/riverqueue/river], literals: [InsertOpts, Config], is: strong, default: true}
    - {packages: [github.com/riverqueue/river], fields: [InsertOpts.MaxAttempts, Config.MaxAttempts], strong: ["0", "+"], weak: ["1"]}

# Kafka orders the messages of one partition only.
single-partition:
  subject: the topic
  before: had one partition
  after: it has several
  harm: messages without a common key may be reordered
  orders: true
  options:
    - {packages: [github.com/segmentio/kafka-go], fields: [TopicConfig.NumPartitions], name: Topic, strong: ["1"], weak: ["+"]}
    - {packages: [github.com/confluentinc/confluent-kafka-go/v2/kafka, github.com/confluentinc/confluent-kafka-go/kafka], fields: [TopicSpecification.NumPartitions], name: Topic, strong: ["1"], weak: ["+"]}
    - {packages: [github.com/IBM/sarama, github.com/Shopify/sarama], fields: [TopicDetail.NumPartitions], name: "0", strong: ["1"], weak: ["+"]}
    - {packages: [github.com/twmb/franz-go/pkg/kadm], funcs: [Client.CreateTopic, Client.CreateTopics], name: "4", args: [1], strong: ["1"], weak: ["+"]}
