// Package poisonretry reports retries that never end, that reorder messages, or that lose
// or multiply them.
//
// Some messages fail in every attempt. Without a limit on the attempts, one such message
// occupies a consumer forever.
//
//	if err := json.Unmarshal(d.Body, &parcel); err != nil {
//		return d.Reject(true) // it comes back and fails forever
//	}
//
// Instead, let the broker count the deliveries, and move a message that exceeds the limit
// to a dead-letter queue:
//
//	if _, err := ch.QueueDeclare("returns.failed", true, false, false, false, nil); err != nil {
//		return err
//	}
//	_, err := ch.QueueDeclare("returns", true, false, false, false, amqp091.Table{
//		"x-queue-type": "quorum", "x-delivery-limit": 10,
//		"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "returns.failed",
//	})
//
// All categories are off by default. To turn them on, add
// "poisonretry: on" under rules in the settings.
//
// # Categories
//
// unbounded: a message that can never succeed is retried forever. After a failure that the
// message itself can cause, such as a decoding error, it is requeued or retried in a loop,
// and neither the code nor the broker counts the attempts.
//
// A message that cannot be decoded may also be rejected at once, without requeueing it.
//
// loses-place: a failed message is published again to the end of its topic, so newer
// messages overtake it. This is reported if the copy keeps its partition key or the topic
// is declared as ordered.
//
// Instead, retry a fixed number of times before you read the next message.
//
// republish-not-atomic: a message that is retried by publishing a copy can be lost or
// doubled. It can be lost if the original is acknowledged before the broker has confirmed
// the copy. It is doubled if the original is never acknowledged.
//
// Instead, wait for the confirmation, and then acknowledge the original. An AMQP channel
// confirms messages only after a call of ch.Confirm(false).
//
// # How to fix
//
// On a queue with a delivery limit, requeue with d.Reject(true): since RabbitMQ 4.3, a Nack
// does not count toward the limit. A dead-letter exchange alone does not limit retries,
// because a requeued message never goes there.
//
// With -fix -unsafe-fixes, an AMQP or JetStream message that cannot be decoded is rejected
// instead of requeued. The broker discards it unless a dead letter is configured.
//
// # Settings
//
// If a topic is declared with "ordered: true", loses-place is also reported for messages
// without a key, and for copies that go to a retry topic. With "ordered: false" it is not
// reported. If the topic's delivery is "best-effort" or "repaired", the original may be
// acknowledged before its copy is confirmed.
//
// # Limits
//
// A retry is not checked if a limit may be set outside the Go code, as with SQS, Pub/Sub
// and an AMQP queue that the code does not declare, or if only some kinds of error are retried.
//
// Handlers that retry by returning an error or by not acknowledging are not checked. A copy is
// recognized only if it has the unchanged body of the original.
package poisonretry
