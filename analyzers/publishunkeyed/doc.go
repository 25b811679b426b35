// Package publishunkeyed reports events that are published without an effective ordering key.
//
// Kafka, Kinesis, Pulsar, Google Pub/Sub and FIFO queues keep messages in order only if they
// have the same key. Without one, two updates of an entity can reach different partitions,
// and the older one can be applied last.
//
//	return w.WriteMessages(ctx, kafka.Message{Value: price}) // no key
//
// Instead, use the entity's ID as the key, and a balancer that hashes it:
//
//	w := &kafka.Writer{Addr: addr, Topic: "prices", Balancer: &kafka.Hash{}, RequiredAcks: kafka.RequireAll, BatchSize: 1}
//	defer w.Close()
//	return w.WriteMessages(ctx, kafka.Message{Key: []byte(product), Value: price})
//
// All categories are off by default. To turn them on, add
// "publishunkeyed: on" under rules in the settings.
//
// # Categories
//
// no-key: an event about an entity has no partition key, message group or ordering key. Two
// events about one entity can then arrive in the wrong order.
//
// per-message-key: the key differs between the events of one entity, so they can arrive in
// the wrong order. It is a new ID, or contains the time or the kind of event.
//
//	return w.WriteMessages(ctx, kafka.Message{Key: []byte(uuid.NewString()), Value: price})
//
// key-ignored: messages have keys, but the producer's balancer does not use them, so events
// with one key can arrive in the wrong order. This is the default in kafka-go. The setting
// is reported once, not at each publish.
//
//	w := &kafka.Writer{Addr: addr, Topic: "prices", Balancer: &kafka.LeastBytes{}, RequiredAcks: kafka.RequireAll, BatchSize: 1}
//
// # How to fix
//
// A topic needs no keys if its handlers do not depend on the order, as the page of
// assignstate describes. In that case, declare the topic with "ordered: false".
//
// For key-ignored, an unsafe fix selects the library's hashing balancer. It changes the load on
// the partitions, and other producers of the topic must use the same hash function.
// A missing key has no fix, because the code does not show which value identifies the entity.
//
// # Settings
//
//	topics:
//	  prices: {ordered: true, reason: handlers keep the last price}
//	  stock: {ordered: false, reason: handlers compare versions}
//
// Every publish to an ordered topic needs a key. With "ordered: false", the publish is safe.
//
// # Limits
//
// A missing or random key is reported only if order seems to matter, for example because the
// topic is declared as ordered, or the publish follows an update or relays an outbox. Brokers
// without ordering keys, such as RabbitMQ and NATS, are not checked.
//
// A key that is taken from the program's data is assumed to identify the entity. The rule does
// not know the number of partitions, or whether handlers tolerate out-of-order messages.
package publishunkeyed
