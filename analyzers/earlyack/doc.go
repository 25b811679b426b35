// Package earlyack reports messages that are acknowledged before their work is durable,
// or after it has failed.
//
// An acknowledgement tells the broker to forget a message. If the work is not done by
// then, a crash, a deployment or a brief database outage loses it.
//
// # Categories
//
// before-effect: a message is acknowledged before its write or publish. This includes
// work that was only passed to a goroutine, a channel or an asynchronous kafka-go writer.
//
//	if err := d.Ack(false); err != nil {
//		return err
//	}
//	return repo.Save(ctx, order) // a crash before this line loses the message
//
// auto-ack: the consumer is configured to acknowledge messages before they are handled.
// Examples are AMQP's autoAck, JetStream's AckNone, kafka-go's ReadMessage with a GroupID,
// Confluent's enable.auto.commit, franz-go's GreedyAutoCommit and Watermill's InstantAck.
//
//	msgs, err := ch.Consume(queue, "", true, false, false, false, nil) // autoAck
//	for d := range msgs {
//		if err := repo.Save(ctx, d.Body); err != nil { // already acknowledged
//			log.Print(err)
//		}
//	}
//
// on-failure: a message is acknowledged although its effect failed.
//
//	if err := repo.Save(ctx, order); err != nil {
//		log.Print(err)
//	}
//	session.MarkMessage(msg, "")
//
// Other forms are returning nil to a framework, acknowledging a batch that had failures,
// ignoring a failed retry or dead letter, answering a webhook with 2xx, and answering 201
// or 202 when a request's only message was not published. Kafka offsets and AMQP's
// Ack(true) are cumulative, so skipping one acknowledgement and reading on also loses
// the message.
//
// A write is also reported if its error is only logged or ignored while the delivery's other
// effects succeed, or if a failed lookup is taken for a missing row and skips it. So is a
// commit whose error is ignored. A failed update changes no rows, so code that reads only the row
// count takes it for a duplicate.
//
// Some requests for a redelivery have no effect. Core NATS ignores a Nak. A Redis stream keeps
// an entry that is not acknowledged, but a group that reads only with ">" and claims nothing
// never gets it again.
//
// given-up: a failed AMQP message is rejected without requeueing, and its queue has no
// dead-letter exchange.
//
//	if err := repo.Save(ctx, order); err != nil {
//		return d.Reject(false)
//	}
//
// out-of-order: messages of one partition commit their offsets concurrently. A later
// message that finishes first also commits those still in progress.
//
//	for msg := range claim.Messages() {
//		go func() {
//			if handle(ctx, msg) == nil {
//				session.MarkMessage(msg, "")
//			}
//		}()
//	}
//
// If the receive loop is in another module, the finding is at the work of each handler.
//
// # Correct code
//
// Acknowledge last, and return a failed message to the broker. With a framework that
// acknowledges for you, return the error.
//
//	if err := repo.Save(ctx, order); err != nil {
//		return msg.NakWithDelay(time.Second)
//	}
//	return msg.Ack()
//
// A Kafka consumer must stop, retry in place, or publish the message to a retry topic
// before it commits. If it works concurrently, it must wait for all earlier messages.
// An AMQP queue keeps rejected messages if it has a dead-letter exchange:
//
//	args := amqp.Table{"x-dead-letter-exchange": "orders.failed"}
//	q, err := ch.QueueDeclare("orders", true, false, false, false, args)
//
// A redelivery repeats the work, so make it idempotent; see missinginbox.
//
// # Fixes
//
// All fixes of this rule need -fix -unsafe-fixes: they repeat work that ran at most once,
// and so assume that handling a message twice is harmless.
//
// An early ack moves to the end of its block, or is removed if the same ack follows the
// work. Consume of AMQP loses its autoAck, and ReadMessage of kafka-go becomes FetchMessage
// with CommitMessages. Every early exit then settles the message. One that cannot be decoded
// is dropped, as it was before.
//
// A failed read, write or publish is tried again in the way that suits the library:
//
//   - Job queues that back off (asynq, River, NSQ and others) and webhooks: the handler
//     returns the error, or answers with status 500. So does a function below it, if its
//     callers already report a failure or call NakWithDelay.
//   - JetStream: NakWithDelay of one second, and Term at the 60th delivery.
//   - Pub/Sub: Nack after one second. Pulsar: Nack. SQS: the message is not deleted. These
//     assume a dead-letter policy, which is what ends the redeliveries.
//   - AMQP: the delivery is requeued after one second, and rejected if the redelivery fails
//     too. This assumes that the queue has a dead-letter exchange.
//
// There is no fix if the module declares the queue without the dead-letter queue that the
// fix would assume, nor for GitHub, which sends no webhook again.
//
// Kafka, Watermill and other clients cannot delay one message. Their ack is moved only if a
// failure ends the receive loop. No fix retries in place, because it would have to drop a
// message that keeps failing or block those behind it. Retry a limited number of times, then
// publish to a dead-letter topic before the commit.
//
// A write beside other effects is fixed only if it comes last, and those before it are
// deletes or absolute updates.
//
// There is no fix if the error check does more than log, count and leave, if a comment
// says that the error is ignored on purpose, if the called code may settle the message
// itself, or if a retry could repeat a relative update made outside a transaction.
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
// These lose nothing:
//
//   - Acknowledging a duplicate, or a message that cannot be decoded or has no handler.
//   - Acknowledging after the message, a dead letter, a retry or a failure status was
//     successfully stored or published.
//   - Acknowledging after waiting for a worker, or in the worker itself if the broker
//     acknowledges messages individually.
//   - A failure that ends the process, and stopping because the context is done.
//
// These are assumed to be intended:
//
//   - An error that the code classifies, records in a variable or result, or may still
//     answer with a redelivery. The conditions are not verified.
//   - An ignored error, if a row count of zero is treated as a failure.
//   - A failed step beside another effect that succeeds, if it is a publish, a call to
//     another service or the record of one (but not an amount that is added), a status that a later write replaces, an update
//     before the work, or a delete after it. Recording the message ID does not count as an effect.
//   - A webhook that answers a failure with the body "fail", or withholds the body
//     "success". Payment gateways resend such requests whatever the status. The same holds for
//     the body {"ok": false} of an endpoint that has no known provider and sends no error status.
//   - A failed log, and writes to tables of logs, telemetry and caches, judging by their
//     names, unless storing a log is all that the handler does.
//   - An explicit reject or term, except as given-up or after a failed dead letter.
//   - An early acknowledgement selected by an option (if opts.AutoAck), unless the handler
//     runs concurrently and its result is lost.
//   - A failure in a job that does not use its message, such as an hourly task.
//   - An acknowledgement by the code that flushes a buffer, or beside a goroutine that
//     only reads, or that a helper starts in addition to the work and
//     that adds to no stored amount.
//   - Brokers without acknowledgements, such as core NATS, unless the handler calls Ack or Nak.
//
// # Limits
//
// The acknowledgement mode is known only if the consumer's options can be traced to
// constants. Otherwise only explicit calls count, and their sites are unknown if an option
// may select automatic acknowledgement. The command "deliverylint handlers" shows the mode
// of each handler. GitHub does not resend a webhook by itself, so such a handler is never safe.
//
// An error that is sent on a channel is not followed, so the handler is unknown. So is
// one that recovers from a panic and returns no error.
//
// If one loop writes a batch and another acknowledges it, a failure is followed only within
// their function, through local maps and slices that hold constants or errors. The
// acknowledgement itself stays unknown.
//
// A failed read counts only if an effect depends on it. A publish whose error is never
// tested is not reported, unless it is a retry or dead letter, or the handler checks no
// other effect. Nor is such a write in a transaction, whose commit may fail instead.
//
// Pending Redis entries count as abandoned only if no code in the module can read them.
//
// Asynchronous producers other than kafka-go's, and its RequiredAcks option, are not
// checked before an acknowledgement.
//
// A row inserted before the acknowledgement is assumed to hold the message and to be
// processed later.
//
// Out-of-order commits of a worker pool are not seen if its package selects a channel for
// each message. A handler's list of failed batch items is not checked.
//
// The category given-up applies only to queues that the module declares, and does not
// see a broker policy outside the repository.
//
// Webhooks are recognized by a provider's library, a signature check, or their name or route.
// A client outside the catalog has an effect only if its method is named like a command,
// such as Send or Upload.
package earlyack
