# The brokers on which a consumer does not name the topic of the publisher.

# Consumers name a subscription, which is bound to its topic elsewhere.
subscriptions: [pubsub, servicebus]
# Consumers name a queue, which is bound elsewhere to any exchange but the default one.
exchanges: [amqp]
# The topics of a broker can feed the queues of those listed.
sns feeds: [sqs]
