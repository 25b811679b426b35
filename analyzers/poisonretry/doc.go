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
// All categories are off by default. To turn them on, add "poisonretry: on" under "rules" in
// .deliverylint.yml.
//
// # Categories
//
// unbounded: a message that can never succeed is retried forever. The handler requeues the
// message, or retries it in a loop, after a failure that the message itself can cause, such as a
// decoding error. Neither the code nor the broker counts the attempts.
//
// Retrying never helps a message that cannot be decoded. So you do not have to count the attempts
// for such a message: you can reject it on the first failure, without requeueing it.
//
// loses-place: a failed message is published again to the end of its topic, so newer messages
// overtake it. The rule reports this if the republished message keeps its partition key, or if
// the settings declare the topic as ordered.
//
// Instead, retry a fixed number of times before you read the next message.
//
// republish-not-atomic: a message that is retried by publishing a copy can be lost or duplicated.
// The message can be lost if the handler acknowledges the original before the broker has
// confirmed the copy. The message is duplicated if the handler never acknowledges the original.
//
// Instead, wait until the broker confirms the copy, and then acknowledge the original. An AMQP
// channel sends confirmations only after you call ch.Confirm(false).
//
// # How to fix
//
// On a queue with a delivery limit, requeue a message with d.Reject(true) rather than with Nack.
// Since RabbitMQ 4.3, a Nack does not count toward the limit. A dead-letter exchange alone does
// not limit retries, because a requeued message never goes to that exchange.
//
// The automatic fix needs -fix -unsafe-fixes. It changes an AMQP or JetStream handler so that it
// rejects a message that cannot be decoded, instead of requeueing it. The broker discards the
// rejected message unless you have configured a dead-letter queue.
//
// # Settings
//
// You can describe each topic under "topics" in .deliverylint.yml. If a topic has "ordered:
// true", the rule reports loses-place in two more cases: when the message has no key, and when
// the copy goes to a separate retry topic. If a topic has "ordered: false", the rule never
// reports loses-place for it.
//
// You can also declare a topic with "delivery: best-effort" (losing a message is acceptable) or
// "delivery: repaired" (another system makes up for a lost message). The rule then allows a
// handler to acknowledge the original before the broker has confirmed the copy.
//
// # Limits
//
// A retry is not checked if its limit may be configured outside the Go code. That applies to SQS,
// to Pub/Sub, and to any AMQP queue that the code does not declare. A retry is also not checked
// if the handler retries only some kinds of error.
//
// The rule does not check handlers that cause a retry by returning an error or by not
// acknowledging the message. It recognizes a republished message as a copy only if the body is
// the same as in the original.
package poisonretry
