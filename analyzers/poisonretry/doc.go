// Package poisonretry reports retries that never end, that reorder messages, or that lose
// or multiply them.
//
// Some messages fail in every attempt. Without a limit, one of them occupies a consumer
// forever. Publishing a copy avoids that, but moves the message behind newer ones and
// replaces one step by two.
//
// All categories are off by default. To turn them on, add
// "poisonretry: warning" under rules in the settings.
//
// # Categories
//
// unbounded: a failure that the message itself can cause, such as a decoding error, is
// requeued or retried in a loop, and neither the code nor the broker counts the attempts.
//
//	if err := json.Unmarshal(d.Body, &order); err != nil {
//		d.Nack(false, true)
//		return
//	}
//
// loses-place: a failed message is published again to the tail of a topic whose order
// matters, because the copy keeps its partition key or the topic is declared as ordered.
//
//	if err := apply(ctx, m); err != nil {
//		writer.WriteMessages(ctx, kafka.Message{Topic: m.Topic, Key: m.Key, Value: m.Value})
//	}
//
// republish-not-atomic: the original is acknowledged before the broker has confirmed its
// copy, which can lose the message, or is not acknowledged at all, which doubles it.
//
//	d.Ack(false)
//	ch.PublishWithContext(ctx, "", "orders.retry", false, false, amqp.Publishing{Body: d.Body})
//
// # Correct code
//
// Let the broker count the deliveries and keep the messages that exceed the limit:
//
//	ch.QueueDeclare("orders", true, false, false, false, amqp.Table{
//		"x-queue-type": "quorum", "x-delivery-limit": 10, "x-dead-letter-exchange": "dead",
//	})
//
// Requeue with d.Reject(true): since RabbitMQ 4.3, a Nack does not count toward the limit.
// A dead-letter exchange alone is no limit, because a requeued message never goes there.
// Where order matters, retry in place a fixed number of times. If you publish a copy, wait
// for its confirmation and then acknowledge the original.
//
// # Fixes
//
// With -fix -unsafe-fixes, an AMQP or JetStream message that cannot be decoded is rejected
// instead of requeued. The broker discards it unless a dead letter is configured.
//
// # Settings
//
// Under topics, ordered: true extends loses-place to messages without a key and to retry
// topics, and ordered: false turns it off. A delivery of best-effort or repaired permits
// an early acknowledgement.
//
// # Not reported
//
// The verdict is unknown if the limit may be set out of sight: for SQS, Pub/Sub and libraries
// that hide the broker, for a queue that the program consumes without declaring it, and if a
// configuration file of the repository mentions a limit. It is also unknown if only some kinds
// of error are retried, or only those of a database or another service.
//
// # Limits
//
// An AMQP handler that the module neither subscribes nor links into a program is assumed to
// read a classic queue, which has no limit. Handlers that retry by returning an error or by not
// acknowledging have no site. A copy is recognized only if it has the unchanged body of the
// original.
package poisonretry
