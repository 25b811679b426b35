// Package earlyack reports messages that are acknowledged before their work is durable, or
// after it has failed.
//
// An acknowledgement tells the broker to forget a message. If the work is not done by then, a
// crash or a brief database outage loses the message.
//
//	if err := msg.Ack(); err != nil {
//		return err
//	}
//	if err := p.keep(ctx, string(msg.Data())); err != nil {
//		return err
//	}
//
// Instead, acknowledge last. After a failure, nack or return the error:
//
//	err = p.keep(ctx, string(msg.Data())) // keep is idempotent
//	if err != nil {
//		log.Print(err)
//		if err := msg.NakWithDelay(retryDelay); err != nil {
//			return err
//		}
//		continue
//	}
//	if err := msg.Ack(); err != nil {
//		return err
//	}
//
// # Categories
//
// before-effect: a message is acknowledged before its write or publish, so a crash in between
// loses it. Passing the work to a goroutine or a buffer does not count as finishing it.
//
// auto-ack: the consumer is configured to acknowledge messages before they are handled, so a
// failure or crash loses them. Examples are RabbitMQ's autoAck, kafka-go's ReadMessage with a
// GroupID, and a pop from a Redis list.
//
//	deliveries, err := ch.ConsumeWithContext(ctx, queue, "", true, false, false, false, nil) // autoAck is true
//
// Instead, receive without acknowledging, and acknowledge after the work. With kafka-go, use
// FetchMessage and CommitMessages. With a Redis list, use BLMove and LRem. With RabbitMQ, set
// autoAck to false:
//
//	deliveries, err := ch.ConsumeWithContext(ctx, queue, "", false, false, false, false, nil) // later: d.Ack
//
// on-failure: a message is acknowledged although its work failed, or was skipped because a
// library's limiter, lock or circuit breaker refused it. The rule does not recognize a limiter,
// lock or circuit breaker that you wrote yourself. A handler also acknowledges a message when it
// returns nil to a framework, or answers a webhook with a 2xx status. Work that is interrupted by
// a timeout or a shutdown counts as failed.
//
//	if err := p.keep(ctx, string(data)); err != nil {
//		log.Print(err)
//	}
//	return nil
//
// Instead, return the error, or give the message back to the broker:
//
//	if err := p.keep(ctx, string(data)); err != nil { // keep is idempotent
//		return fmt.Errorf("storing the parcel: %w", err) // the caller is set up to retry after a delay
//	}
//	return nil
//
// given-up: a failed AMQP message is rejected without requeueing, and its queue has no
// dead-letter exchange. The broker then discards the message.
//
//	if err := p.keep(ctx, string(d.Body)); err != nil {
//		if err := d.Reject(false); err != nil {
//			return err
//		}
//		continue
//	}
//
// Instead, give the queue a dead-letter exchange. Use a fanout exchange, because a dead-lettered
// message keeps its original routing key:
//
//	if err := declareFailed(ch, "parcels.failed"); err != nil { // a fanout exchange, and a queue bound to it
//		return err
//	}
//	// RabbitMQ refuses new arguments for a queue that exists. Give that one a policy instead.
//	args := amqp091.Table{"x-dead-letter-exchange": "parcels.failed"}
//	if _, err := ch.QueueDeclare(queue, true, false, false, false, args); err != nil {
//		return err
//	}
//
// out-of-order: messages of one partition commit their offsets concurrently. If a later message
// finishes first, its commit also covers the earlier messages that are still in progress. A crash
// then loses those earlier messages.
//
//	go func() {
//		if err := p.keep(ctx, string(r.Value)); err != nil {
//			log.Print(err)
//			return
//		}
//		if err := client.CommitRecords(ctx, r); err != nil {
//			log.Print(err)
//		}
//	}()
//
// Instead, commit a message only when all earlier ones of its partition are done:
//
//	for _, r := range fetches.Records() {
//		if err := p.keepOrRefuse(ctx, string(r.Value)); err != nil { // waits out an outage, and refuses only invalid data
//			dead := &kgo.Record{Topic: "parcels.dead-letter", Key: r.Key, Value: r.Value, Headers: r.Headers}
//			if err := client.ProduceSync(ctx, dead).FirstErr(); err != nil {
//				return err // do not read on: the next commit would cover this message
//			}
//		}
//		if err := client.CommitRecords(ctx, r); err != nil {
//			return err
//		}
//	}
//
// no-reclaim: a Redis consumer group reads only new entries, so an entry that was read before a
// crash is never delivered again. This category is off by default.
//
// Instead, also take over the entries that have been idle for too long. Call XAutoClaim with the
// name of the consumer, and handle the returned entries in the same way as new entries.
//
// # How to fix
//
// In Kafka, committing an offset also commits all earlier messages of the partition, including
// any that failed. So after a failure, the consumer must not simply read the next message. It
// must stop, retry the failed message, or publish the failed message to a retry topic.
//
// A redelivery repeats the work, so make the work idempotent first. "deliverylint explain
// missinginbox" shows how.
//
// Only the category on-failure has an automatic fix, which needs -fix -unsafe-fixes. It makes the
// handler report the failure, so that the message is delivered again: the handler returns the
// error, nacks the message, or answers the webhook with status 500. The automatic fix is offered
// only if the number of retries is limited and the work is idempotent.
//
// # Settings
//
// If it is acceptable to lose the messages of a topic, put a //deliverylint:notify comment above
// the topic's handler, or declare the topic as best-effort in .deliverylint.yml:
//
//	topics:
//	  positions: {delivery: best-effort, reason: sent every second}
//
// If you declare a topic with "delivery: required", the rule is stricter: it also reports a
// handler that completes its main work but ignores the failure of an additional write.
//
// # Limits
//
// The rule does not report the acknowledgement of a duplicate, of a message that cannot be
// decoded, or of a message that was stored for a later retry. "deliverylint -sites" gives the
// reason for each acknowledgement that is not reported.
//
// A handler is not checked if the rule cannot trace a message from its delivery to its
// acknowledgement. That happens when messages go to a shared worker pool, when a separate loop
// acknowledges them, and when the handler recovers from a panic. The rule can tell whether a
// consumer acknowledges automatically only if the consumer's options are constants.
//
// When a timeout or a shutdown interrupts the work, the rule reports the handler only if it does
// nothing but log the error and acknowledge the message. A handler that does anything else in
// that situation is not checked.
//
// "deliverylint -unknown" lists the code that was not checked. Read that code, and make sure that
// a failed message is redelivered or goes to a dead-letter queue.
//
// If a handler inserts a row before it acknowledges, the rule assumes that the row stores the
// message for later processing. If a handler discards the error of an HTTP request, the rule
// assumes that the request is optional.
package earlyack
