// Package earlyack reports messages that are acknowledged before their work is durable,
// or after it has failed.
//
// An acknowledgement tells the broker to forget a message. If the work is not done by
// then, a crash, a deployment or a brief database outage loses it.
//
//	if err := msg.Ack(); err != nil {
//		return err
//	}
//	return repo.Save(ctx, order) // wrong: if this fails, the message is gone
//
// Instead, acknowledge last, and return a failed message to the broker. With a framework
// that acknowledges for you, return the error.
//
//	if err := repo.Save(ctx, order); err != nil {
//		return msg.NakWithDelay(time.Second)
//	}
//	return msg.Ack()
//
// # Categories
//
// before-effect: a message is acknowledged before its write or publish, so a crash in
// between loses it. This includes work that is never committed, or is only passed to a
// goroutine, a channel or an asynchronous kafka-go writer.
//
//	if err := d.Ack(false); err != nil {
//		return err
//	}
//	return repo.Save(ctx, order) // a crash before this line loses the message
//
// auto-ack: the consumer is configured to acknowledge messages before they are handled. A
// failure or crash in the handler then loses the message.
//
//	msgs, err := ch.Consume(queue, "", true, false, false, false, nil) // autoAck
//	for d := range msgs {
//		if err := repo.Save(ctx, d.Body); err != nil { // already acknowledged
//			log.Print(err)
//		}
//	}
//
// Instead, turn the option off, and acknowledge after the work:
//
//	msgs, err := ch.Consume(queue, "", false, false, false, false, nil)
//	for d := range msgs {
//		if err := repo.Save(ctx, d.Body); err != nil {
//			d.Reject(true) // the broker delivers it again
//			continue
//		}
//		d.Ack(false)
//	}
//
// Such options are AMQP's autoAck, JetStream's AckNone, kafka-go's ReadMessage with a
// GroupID, Confluent's enable.auto.commit, franz-go's GreedyAutoCommit and Watermill's
// InstantAck.
//
// on-failure: a message is acknowledged although its work failed. The broker does not
// deliver it again, so the work is never done.
//
//	if err := repo.Save(ctx, order); err != nil {
//		log.Print(err)
//	}
//	session.MarkMessage(msg, "")
//
// Instead, acknowledge only after success. A Kafka consumer must also stop reading, because
// a later commit would cover the failed message:
//
//	if err := repo.Save(ctx, order); err != nil {
//		return err
//	}
//	session.MarkMessage(msg, "")
//
// Returning nil to a framework that acknowledges for you counts as an acknowledgement, and so
// does answering a webhook with a 2xx status. An ignored failure of a secondary write is
// reported only if its topic is declared with "delivery: required".
//
// given-up: a failed AMQP message is rejected without requeueing, and its queue has no
// dead-letter exchange. The broker then discards the message.
//
//	if err := repo.Save(ctx, order); err != nil {
//		return d.Reject(false)
//	}
//
// Instead, declare the queue with a dead-letter exchange, and bind a queue to that exchange
// to keep the rejected messages:
//
//	args := amqp.Table{"x-dead-letter-exchange": "orders.failed"}
//	q, err := ch.QueueDeclare("orders", true, false, false, false, args)
//
// out-of-order: messages of one partition commit their offsets concurrently. A later
// message that finishes first also commits those still in progress, and a crash then loses
// them.
//
//	for msg := range claim.Messages() {
//		go func() {
//			if handle(ctx, msg) == nil {
//				session.MarkMessage(msg, "")
//			}
//		}()
//	}
//
// Instead, commit a message only when all earlier ones of its partition are done:
//
//	for msg := range claim.Messages() {
//		if err := handle(ctx, msg); err != nil {
//			return err
//		}
//		session.MarkMessage(msg, "")
//	}
//
// # Correct code
//
// After a failure, a Kafka consumer must stop, retry the message before it reads the next,
// or publish the message to a retry topic before it commits.
//
// A redelivery repeats the work, so make it idempotent; see missinginbox.
//
// # Fixes
//
// The fixes need -fix -unsafe-fixes, because work that ran at most once can then run again.
//
// The fix moves an early acknowledgement below the work. It turns off AMQP's autoAck, and
// replaces kafka-go's ReadMessage by FetchMessage and CommitMessages, also in a wrapper. If a
// failure is dropped, it passes the error up to the handler, and skips the acknowledgement
// there, also if that is deferred or in a helper. A message that cannot be decoded is still
// dropped. The failure is then retried in the way that suits the library:
//
//   - Job queues that back off (asynq, River, NSQ and others): the handler returns the
//     error.
//   - Webhooks: the handler answers with status 500.
//   - JetStream: the handler calls NakWithDelay with one second, and gives up with Term at
//     the 60th delivery.
//   - Pub/Sub, Pulsar and SQS: the handler calls Nack, or leaves the SQS message undeleted.
//     The fix assumes that a dead-letter policy limits the redeliveries.
//   - AMQP: the delivery is requeued after one second.
//   - Kafka: the handler repeats the call every second, until it succeeds or the context
//     ends. The partition waits meanwhile. Each attempt gets its own deadline.
//
// A lookup that finds no row is not retried. If no error stands for that case, or if retries
// have no limit and the work can also fail for an invalid message, the fix adds a function
// isTemporary, and retries only the errors of a database or a network. It does the same if the
// code has its own reaction to a failure: it rejects an AMQP delivery, skips one item of a
// message, or has a comment on retries. A callee that hides such an error is changed to pass it on.
//
// There is no fix if an earlier record would make the redelivery count as a duplicate, or if
// another attempt would repeat an increment, an insert or a call to another service that is
// not known to be idempotent. Nor is an acknowledgement moved below such work if it has no
// duplicate check, or below a handler whose code is not found. A function gets no new error if
// its caller would lose it.
//
// # Settings
//
// Declare topics whose messages may be lost, and functions whose effect is optional:
//
//	topics:
//	  positions: {delivery: best-effort, reason: sent every second}
//	functions:
//	  (example.com/fleet/live.Board).Show: {kind: notify}
//
// To accept one finding:
//
//	//deliverylint:ignore earlyack the next position replaces a lost one
//	_ = d.Ack(false)
//
// # Not reported
//
// An acknowledgement is right if no retry could help, or if the work has been handed on:
//
//	if err := json.Unmarshal(msg.Data(), &order); err != nil {
//		return msg.Ack() // it would fail again
//	}
//
// Nor is there a finding in these cases:
//
//   - The message is a duplicate, or a dead letter, a retry or a failure status was stored.
//   - The code classifies the error, or rejects the message explicitly.
//   - The failed step is secondary, as a notification is, or is named like a log or a cache.
//   - The work leaves its row waiting, and a timer passes such rows to the same work again.
//   - Only unreachable code creates the Asynq task, or the module enqueues other tasks for its
//     requests but never this one.
//
// # Limits
//
//   - The acknowledgement mode is known only if the consumer's options can be traced to
//     constants; "deliverylint handlers" shows it.
//   - The verdict is unknown if a handler waits for a shared pool of workers, recovers from a
//     panic, or leaves the acknowledgement of a batch to another loop.
//   - A row inserted before the acknowledgement is assumed to hold the message for later.
package earlyack
