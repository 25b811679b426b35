// Package publishunkeyed reports events that are published without an effective ordering key.
//
// Kafka, Kinesis, Pulsar, Google Pub/Sub and FIFO queues keep messages in order only if the
// messages have the same key. Without a key, two updates of one entity can reach different
// partitions, and the older update can be applied last.
//
//	return w.WriteMessages(ctx, kafka.Message{Value: price}) // no key
//
// Instead, use the entity's ID as the key, and choose the partition by a hash of the key:
//
//	w := &kafka.Writer{Addr: addr, Topic: "prices", Balancer: &kafka.Hash{}, RequiredAcks: kafka.RequireAll, BatchSize: 1}
//	defer w.Close()
//	return w.WriteMessages(ctx, kafka.Message{Key: []byte(product), Value: price})
//
// All categories are off by default. To turn them on, add "publishunkeyed: on" under "rules" in
// .deliverylint.yml.
//
// # Categories
//
// no-key: an event about an entity has no partition key, message group or ordering key. Two
// events about one entity can then arrive in the wrong order.
//
// per-message-key: the key differs between the events of one entity, so they can arrive in the
// wrong order. The rule reports a key that is a newly generated ID, or that contains the time or
// the event type.
//
//	return w.WriteMessages(ctx, kafka.Message{Key: []byte(uuid.NewString()), Value: price})
//
// key-ignored: messages have keys, but the producer's balancer does not use them, so events with
// one key can arrive in the wrong order. The balancer chooses the partition of each message, and
// the default balancer of kafka-go ignores keys. The rule reports the producer's configuration
// once, not at each publish.
//
//	w := &kafka.Writer{Addr: addr, Topic: "prices", Balancer: &kafka.LeastBytes{}, RequiredAcks: kafka.RequireAll, BatchSize: 1}
//
// # How to fix
//
// A topic needs no keys if its handlers give the same result in any message order. "deliverylint
// explain assignstate" shows how to write such a handler. Declare such a topic with "ordered:
// false" in .deliverylint.yml.
//
// For key-ignored, the automatic fix switches to the library's balancer that hashes the key. It
// needs -fix -unsafe-fixes, because it changes how the load is spread over the partitions. All
// other producers of the topic must use the same hash function.
//
// There is no automatic fix for a missing key, because the code does not show which value
// identifies the entity.
//
// # Settings
//
//	topics:
//	  prices: {ordered: true, reason: handlers keep the last price}
//	  stock: {ordered: false, reason: handlers compare versions}
//
// If you declare a topic with "ordered: true" in .deliverylint.yml, the rule requires a key for
// every publish to that topic. If you declare it with "ordered: false", the rule reports no
// publish to that topic.
//
// # Limits
//
// A missing or random key is reported only if the order of the messages seems to matter. For
// example, the order seems to matter if the topic is declared as ordered, if the publish follows
// a database update, or if an outbox relay makes the publish. The rule does not check brokers
// that have no ordering keys, such as RabbitMQ and NATS.
//
// If the key comes from the program's data, the rule assumes that it identifies the entity. The
// rule does not know how many partitions a topic has, or whether the handlers tolerate
// out-of-order messages.
package publishunkeyed
