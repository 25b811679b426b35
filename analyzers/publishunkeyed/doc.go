// Package publishunkeyed reports events that are published without an effective ordering key.
//
// Kafka, Kinesis, Pulsar, Google Pub/Sub and FIFO queues keep messages in order only if they
// have the same key. Without one, two updates of an entity can reach different partitions,
// and the older one can be applied last.
//
// All categories are off by default. To turn them on, add
// "publishunkeyed: warning" under rules in the settings.
//
// # Categories
//
// no-key: an event about an entity has no partition key, message group or ordering key.
//
//	product, err := repo.Update(ctx, change)
//	...
//	return w.WriteMessages(ctx, kafka.Message{Value: encode(product)})
//
// per-message-key: the key is a new ID, or contains the time or the kind of event, so it
// differs between the events of one entity.
//
//	kafka.Message{Key: []byte(uuid.NewString()), Value: encode(product)}
//	kafka.Message{Key: []byte("product-updated-" + product.ID), Value: encode(product)}
//
// key-ignored: messages have keys, but the producer's balancer does not use them. This is the
// default in kafka-go. The setting is reported once, not at each publish.
//
//	w := &kafka.Writer{Addr: addr, Balancer: &kafka.LeastBytes{}}
//
// # Correct code
//
// Use the entity's ID as the key, and a balancer that hashes it:
//
//	w := &kafka.Writer{Addr: addr, Balancer: &kafka.Hash{}, RequiredAcks: kafka.RequireAll}
//	return w.WriteMessages(ctx, kafka.Message{Key: []byte(product.ID), Value: encode(product)})
//
// Alternatively, make the handlers independent of order, as assignstate describes, and declare
// that the topic is not ordered.
//
// # Fixes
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
// # Not reported
//
// A missing or random key is reported only if there is evidence that order matters:
//
//   - The settings declare it, or the key is missing and the destination ends in .fifo.
//   - The publish follows an update or delete with which it shares data.
//   - It follows an insert into a table whose updates or deletes are published too.
//   - It relays the events of an outbox.
//   - The name of the topic or publishing function suggests a change, such as "updated".
//
// Other such publishes are unknown, as are dead letters, notifications, logs, telemetry, custom
// partitioners and standard SQS queues. A constant key is safe, because it orders the whole topic.
// Publishes to brokers without ordering keys, such as RabbitMQ and NATS, have no verdict.
//
// # Limits
//
// A key that is taken from the program's data is assumed to identify the entity. The rule does
// not know the number of partitions or whether handlers tolerate late messages, and does not
// check order across topics.
//
// Under per-package drivers, the key and the producer must come from the package that
// calls the library.
package publishunkeyed
