// Package earlyack finds deliveries that are acked before their effect is
// durable, or although it has failed.
//
// An ack tells the broker to forget a message. What the process does after it,
// or has not managed to do before it, nobody will ask for again: a crash, a
// deploy or a database that is down for a moment loses the message.
//
// # Categories
//
// before-effect: the ack comes first, and the write or publish that the message
// is for comes next. A crash in between loses it. The same is true where the work
// is only handed on, to a goroutine, a channel or an Async writer of kafka-go, when the ack is sent.
//
//	if err := d.Ack(false); err != nil {
//		return err
//	}
//	return repo.Save(ctx, order) // a crash before this line loses the message
//
// auto-ack: the consumer is made so that the library or the broker acks by
// itself, before the message was handled: autoAck of AMQP, AckNone of JetStream,
// ReadMessage of a kafka-go reader with a GroupID, enable.auto.commit of
// confluent's client, GreedyAutoCommit of franz-go, InstantAck of Watermill.
//
//	msgs, err := ch.Consume(queue, "", true, false, false, false, nil) // autoAck
//	for d := range msgs {
//		if err := repo.Save(ctx, d.Body); err != nil { // too late to ask for it again
//			log.Print(err)
//		}
//	}
//
// on-failure: the effect fails, and the message is acked all the same. The error
// is logged and the code goes on to the ack; a handler whose framework acks on nil
// returns nil; a batch is acked with the failed ones in it; the error of a dead
// letter is dropped; a provider's webhook is answered with a 2xx, or a request with a 201
// or 202 whose only message could not be published. On Kafka an offset acks all that came before it, so leaving
// out the commit and reading on loses the message too. So does AMQP's Ack(true).
//
//	if err := repo.Save(ctx, order); err != nil {
//		log.Print(err)
//	}
//	session.MarkMessage(msg, "")
//
// given-up: the effect fails, and the message is rejected and not requeued. AMQP keeps
// that only where the queue has a dead letter exchange. Here the module declares its
// queues, and nothing in its working tree names one. So a database that is down for a moment
// costs the message. Some code means just that, so it is reported only if the settings give
// it a tier: rules: {earlyack/given-up: warning}.
//
//	if err := repo.Save(ctx, order); err != nil {
//		return d.Reject(false)
//	}
//
// out-of-order: each message of a partition is handled in a goroutine that commits
// its offset. A later message that is done first commits those that are not.
//
//	for msg := range claim.Messages() {
//		go func() {
//			if handle(ctx, msg) == nil {
//				session.MarkMessage(msg, "")
//			}
//		}()
//	}
//
// # Right
//
// Ack last, and only what is durable. What failed is given back, or put where
// somebody finds it, and the ack waits for that too:
//
//	if err := repo.Save(ctx, order); err != nil {
//		return d.Nack(false, true)
//	}
//	return d.Ack(false)
//
// A handler whose framework acks for it returns its error. A Kafka consumer stops
// at a failure, tries again in place, or publishes the message to a retry or dead
// letter topic and commits when that has succeeded. Work on several messages of a
// partition at a time waits for all of them before it commits the last.
//
// What AMQP rejects is kept where the queue says so:
//
//	args := amqp.Table{"x-dead-letter-exchange": "orders.failed"}
//	q, err := ch.QueueDeclare("orders", true, false, false, false, args)
//
// The next delivery then repeats what was done: the effect has to be one that can
// be repeated.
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
//     returns the error.
//   - JetStream: NakWithDelay of one second, and Term at the 60th delivery.
//   - Pub/Sub: Nack after one second. Pulsar: Nack. SQS: the message is not deleted. These
//     assume a dead-letter policy, which is what ends the redeliveries.
//   - Kafka, AMQP, Watermill and the rest, where a redelivery is immediate or holds up other
//     messages: the call is retried in place, once a second. The loop waits while the server
//     cannot be dialed. After three other failures it drops or rejects the message, so a
//     poison message costs two seconds. An AMQP delivery whose call cannot be retried in
//     place is requeued once, after a second.
//
// The retry loop still loses a message if a reachable server fails for longer, and the rule
// does not report that, because the loop classifies its errors. Extend its mayBePermanent
// function with the transient errors of your clients, and publish to a dead-letter queue
// where it gives up.
//
// There is no fix if the error check does more than log, count and leave, if a comment in it
// says that the error is ignored on purpose, if the called code may settle the message
// itself, or if a retry could repeat a relative update made outside a transaction. A call is
// not retried in place if it belongs to an open transaction, calls another service, runs under
// a library's retry helper, or has a deadline set in the same function.
//
// # Not reported
//
// These are right, or lose nothing:
//
//   - An ack of a duplicate, of what can't be decoded and of what nobody handles.
//   - An ack after a dead letter, a retry message or a status such as FAILED was
//     stored or published, if the failure of that is not hidden.
//   - A failure that the code tells from others, by errors.Is, a code or a text:
//     what to do about it was decided.
//   - A failure after which the delivery may also be given back, by how often it was
//     tried or what kind of failure it was; one that is noted in a list, a map or a
//     field, counted where the code asks behind the loop whether there were any, or left out
//     of the list that is acked.
//   - An ack after the message was stored as a row.
//   - A step that failed after which another effect of the same delivery comes
//     about.
//   - A write or publish of a log, an audit entry, telemetry or a cache, that fails
//     or comes after the ack.
//   - What ends the program, such as log.Fatal().Msg of zerolog: the message comes again.
//   - After the work, at the end, a record that the message was handled, a run, a
//     cursor or a job's state, by the name of the table or of the function: it may fail,
//     or come after the ack. So may what is stored once after so many messages, or some time.
//   - A reject or a term of JetStream, and a reject of AMQP where somebody names a dead
//     letter exchange or the queue is declared elsewhere: the delivery doesn't pass for
//     done. It is reported if a dead letter that failed before it is lost.
//   - An ack on a branch that an option for it decides (if opts.AutoAck): who sets that
//     wants each message at most once. It is reported where the handler runs meanwhile, so that
//     what it returns is lost on the way.
//   - A failure of a job that asks its message nothing, as one that runs every hour.
//   - Where an error is known and ends the work, a row that could not be marked.
//   - A delivery whose goroutine or worker acks it, where each is acked on its own
//     (AMQP, SQS, Pub/Sub and the like).
//   - An ack after a wait for what was handed on.
//   - What a type holds that is called memory, noop and the like: it stands in for others.
//   - Brokers that have no ack, such as core NATS.
//   - A handler whose topics the settings declare best-effort or repaired.
//
// # Silencing
//
// For one place, a comment with the reason:
//
//	//deliverylint:ignore earlyack positions come every second, one is no loss
//	_ = d.Ack(false)
//
// For a function wherever it is called, an entry in .deliverylint.yml: notify for
// an effect whose loss loses nothing, ignore for one that means nothing here.
//
//	functions:
//	  (example.com/fleet/live.Board).Show: {kind: notify}
//
// # Limits
//
// What acks is told by the library, by options and constants that can be followed
// to where the consumer is made. Where they can't (a variable decides, or the
// consumer comes from outside the module) only acks in the code count.
// deliverylint handlers lists the functions that take deliveries, and what acks
// them; others are declared under handlers in .deliverylint.yml.
//
// A read that fails counts where an effect hangs on what is read, and the code doesn't ask
// what kind of failure it is.
//
// A policy of the broker may name a dead letter exchange too, which given-up can't see if it
// isn't in the repository.
//
// A step that fails after another has succeeded is not reported, nor is a call
// whose error nobody looks at, unless it puts a dead letter aside.
//
// A row that was inserted before the ack is taken for the message itself: that
// something works it off is not looked at.
//
// Workers that read one channel are not told from one another, so what they commit
// out of order is not seen, and a handler's list of the deliveries that failed is not judged.
//
// A 200 counts only for webhooks, told by the provider's library, by a signature that is
// checked and by their names. Where a provider must not send again, silence it there.
//
// Conditions are not followed: where a failure may be followed by a nack, or is
// written down in a list, a map or a field, the code is trusted to decide by that.
//
// deliverylint effects FILE:LINE says what was seen at a line and why it is
// silent.
package earlyack
