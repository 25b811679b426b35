// Package publishunconfirmed reports publishes whose failure goes unnoticed.
//
// A publish has succeeded only when the broker confirms that it has stored the message. Many
// clients can return before that, and some do so by default. The program may then acknowledge an
// incoming message, or mark an outbox row as sent, although the published message was lost.
//
//	w := &kafka.Writer{Addr: addr, Topic: "parcels", BatchSize: 1} // waits for no acknowledgement
//	defer w.Close()
//	return w.WriteMessages(ctx, kafka.Message{Value: parcel})
//
// Instead, make the client wait for the broker, and return its error:
//
//	w := &kafka.Writer{Addr: addr, Topic: "parcels", RequiredAcks: kafka.RequireAll, BatchSize: 1}
//	defer w.Close()
//	return w.WriteMessages(ctx, kafka.Message{Value: parcel})
//
// Only the category no-acks is on by default. To turn on the others, add "publishunconfirmed/*:
// on" under "rules" in .deliverylint.yml.
//
// # Categories
//
// dropped-error: the error of a publish, or of a function that only wraps one, is
// discarded. Nobody learns that the message was lost.
//
// Instead, return the error.
//
// logged-error: the error of a publish is logged, and the function continues as if it had
// succeeded. Nothing sends the message again.
//
// Instead, keep the unsent messages so that they can be sent again, and return the error.
//
// no-acks: a Kafka producer waits for no acknowledgement, so it reports success for messages that
// the broker never stored. In kafka-go, this is the default when you create a Writer with a
// struct literal, but not when you call NewWriter. The rule reports the producer's configuration
// once, not at each publish.
//
// no-confirms: an AMQP channel is not in confirm mode, or its confirms are never read. A nil
// error then means only that the message was written to the socket.
//
//	return ch.Publish("", queue, false, false, amqp091.Publishing{Body: order})
//
// Instead, call ch.Confirm(false) once, and wait for each confirmation:
//
//	if err := ch.Confirm(false); err != nil {
//		return err
//	}
//	confirm, err := ch.PublishWithDeferredConfirm("", queue, false, false, amqp091.Publishing{Body: order})
//	if err == nil && !confirm.Wait() {
//		return errors.New("the broker rejected the order")
//	}
//	return err
//
// unread-results: the delivery results of an asynchronous producer are turned off or never
// read, so a failed publish goes unnoticed.
//
// Instead, wait for each result. With Confluent's client, pass a channel to Produce, and test
// TopicPartition.Error of the message that arrives there.
//
// unawaited: the future that a publish returns is discarded, or is awaited only by a goroutine
// after the function has reported success.
//
// Instead, wait for the future before you report success. With Google Pub/Sub, for example, call
// the Get method of the publish result.
//
// no-flush: main, or the function that owns a buffering client, returns right after a
// publish without flushing the client. The message may never leave the buffer.
//
// Instead, flush before you return.
//
// partial-batch: the result of a batch call is not checked. SQS, SNS, Kinesis, Firehose and
// EventBridge return a nil error even if they reject some entries.
//
// Instead, check the failed entries, such as Failed in the result of SendMessageBatch.
//
// buffer-full: a message is dropped whenever the producer cannot take it at once.
//
// Instead, wait until the producer's buffer has room. If you stop waiting, return an error.
//
// transient: an AMQP message without a DeliveryMode goes to a classic queue that the module
// declares durable. When the broker restarts, the queue survives but the message is lost, even if
// the broker had confirmed it.
//
// Instead, set DeliveryMode to amqp.Persistent, or to amqp.Transient if the message may be
// lost.
//
// # How to fix
//
// The publishers that "deliverylint scaffold outbox" generates wait for the broker's
// confirmation. So the rule does not report a client call that stores its message in the
// generated outbox.
//
// For no-acks, the automatic fix makes the producer wait for all in-sync replicas. It needs -fix
// -unsafe-fixes, because a publish then takes longer and can return new errors. There is no
// automatic fix for a kafka-go writer that has Async set, because its callers would still get no
// error. For such a writer, set RequiredAcks and turn off Async yourself.
//
// For transient, the automatic fix needs only -fix. It sets DeliveryMode so that the broker
// writes each message to disk.
//
// The other categories have no automatic fix, because you must decide what should happen to a
// message whose publish failed.
//
// # Settings
//
//	topics:
//	  presence.*: {delivery: best-effort, reason: clients poll every minute}
//
// In .deliverylint.yml, you can declare a topic with "delivery: best-effort" (losing a message is
// acceptable) or "delivery: repaired" (another system makes up for a lost message). The rule does
// not report a publish to such a topic. It also does not report the configuration of a producer
// that publishes only to such topics.
//
// If you declare a topic with "delivery: required", the rule reports a publish to that topic even
// in the cases that are listed under Limits.
//
// # Limits
//
// The following publishes are not checked. "deliverylint -unknown" lists them.
//
//   - Publishes that the broker cannot confirm, such as those with core NATS, Redis Pub/Sub, or
//     MQTT with QoS 0.
//   - Messages whose names suggest logs or telemetry.
//   - Messages that a relay or a timer sends again.
//   - A publish that follows a database write, if the error of the publish is logged. The rule
//     publishoutsidetx checks that case.
//
// A publish is also not checked if its result goes to a callback or a shared channel, or if the
// client's options are not constants. The rule does not check the broker's own durability
// settings, such as the number of replicas or whether a queue is durable. The category transient
// is not reported if the name of the exchange or queue is computed at run time.
package publishunconfirmed
