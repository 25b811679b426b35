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
// These also count as acknowledging a failure:
//
//   - returning nil to a framework that acknowledges for you
//   - acknowledging a batch in which some messages failed
//   - ignoring the error of a publish to a retry or dead-letter queue
//   - answering a webhook with a 2xx status
//   - answering a request with 201 or 202 when its only message was not published
//   - reading on after a failure, if a later Kafka commit or AMQP Ack(true) covers all
//     earlier messages
//
// An ignored failure is reported for the handler's main work, and for beginning or
// committing a transaction. That includes treating any failed lookup as a missing row, or
// any failed update as a duplicate.
//
// A write is secondary rather than main work if the handler has other work whose error it
// checks. An ignored failure of such a write is reported only if its topic is declared with
// "delivery: required"; otherwise "deliverylint review" asks about it.
//
// Some requests for a redelivery have no effect. Core NATS ignores a Nak. A Redis stream
// keeps an entry that is not acknowledged, but a consumer group that reads only new entries
// (">") and never claims pending ones does not get it again.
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
// replaces kafka-go's ReadMessage by FetchMessage and CommitMessages. If a failure is
// dropped, it passes the error up to the handler, and skips the acknowledgement there, also
// if that is deferred or in a helper. A message that cannot be decoded is still dropped.
// The failure is then retried in the way that suits the library:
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
//     ends. The partition waits meanwhile.
//
// Where retries have no limit and the work can also fail for an invalid message, the fix
// adds a function isTemporary, and retries only the errors of a database or a network.
//
// There is no fix if an earlier record would make the redelivery count as a duplicate, or if
// another attempt would repeat an increment, an insert or a call to another service.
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
// So the rule accepts acknowledging a duplicate, a message that has no handler, and a
// message for which a dead letter, a retry or a failure status was stored. It also accepts
// a failure that ends the process, and an ignored PostgreSQL error that makes the later
// commit fail. A log or audit record of the failure does not keep the message.
//
// In the following cases the loss is assumed to be intended. They are not reported, but
// -unknown lists most of them.
//
//   - The code classifies or records the error, or rejects the message explicitly.
//   - The failed step is secondary to one that succeeds, as a notification is to a write.
//   - A job loses only a step after other work, or one of the rows that it has selected.
//   - The step is in a subscriber of an in-process bus, and the handler publishes another topic.
//   - The write is to a log, a cache or telemetry, judging by its name.
//   - The job does not use its message, so its next run repeats the work.
//   - An option selects the early acknowledgement, or the broker has none, as with core
//     NATS.
//   - A webhook reports the failure in its body, as payment gateways expect.
//
// # Limits
//
// The acknowledgement mode is known only if the consumer's options can be traced to
// constants; "deliverylint handlers" shows it. GitHub does not resend a webhook by itself,
// so its handlers never get the verdict safe. If the receive loop is in another module, the
// finding is placed at the work of each handler.
//
// A failure is followed through results, fields, lists, closures, wrapped errors and the
// goroutines that the handler starts. The verdict is unknown, and nothing is reported, if a
// handler waits for a shared pool of workers, recovers from a panic, acknowledges a failure
// only during a shutdown, or leaves the acknowledgement of a batch to another loop.
//
// If the code retries only some kinds of error, the rule checks what it does in an outage,
// but not what it does with the other kinds.
//
// A row inserted before the acknowledgement is assumed to hold the message and to be
// processed later.
//
// These are not checked: asynchronous producers other than kafka-go's, a handler's list of
// failed batch items, and worker pools that select a channel for each message. The category
// given-up sees only the queues that the module declares.
package earlyack
