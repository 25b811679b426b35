// Package publishunconfirmed reports publishes whose failure goes unnoticed.
//
// A publish has succeeded only when the broker confirms that it has stored the message.
// Many clients return earlier, some by default. The program then acknowledges its input
// or marks its outbox row although the message was lost.
//
// Only no-acks is on by default. To turn on the others, add
// "publishunconfirmed/*: warning" under rules in the settings.
//
// # Categories
//
// dropped-error: the error of a publish, or of a function that only wraps one, is discarded.
//
//	_ = events.Publish(ctx, e)
//
// logged-error: the error is logged, and the function continues as if the publish had succeeded.
//
//	if err := events.Publish(ctx, batch...); err != nil {
//		log.Print(err)
//	}
//	batch = batch[:0]
//
// no-acks: a Kafka producer waits for no acknowledgement. This is the default for a kafka-go
// Writer literal, though not for NewWriter. The setting is reported once, not at each publish.
//
//	w := &kafka.Writer{Addr: addr, Topic: "orders"} // RequiredAcks is RequireNone
//
// no-confirms: an AMQP channel is not in confirm mode, or its confirms are never read. A nil
// error then means only that the message was written to the socket.
//
//	return ch.PublishWithContext(ctx, "orders", "paid", false, false, msg)
//
// unread-results: the delivery results of an asynchronous producer are turned off or never read.
//
//	return producer.Produce(msg, nil) // and no code reads producer.Events()
//
// unawaited: the future that a publish returns is discarded, or is awaited only by a goroutine
// after the function has reported success.
//
//	topic.Publish(ctx, &pubsub.Message{Data: data})
//
// no-flush: main, or the function that owns a buffering client, returns right after a publish
// without flushing the client.
//
//	nc, _ := nats.Connect(url)
//	return nc.Publish("report.ready", data)
//
// partial-batch: the result of a batch call is not checked. SQS, SNS, Kinesis, Firehose and
// EventBridge return a nil error even if they reject some entries.
//
//	_, err := client.SendMessageBatch(ctx, input)
//
// buffer-full: a message is dropped whenever the producer cannot take it at once.
//
//	select {
//	case producer.Input() <- msg:
//	default:
//	}
//
// # Correct code
//
// Wait for the broker and return its answer. With AMQP, call ch.Confirm(false) once, and then:
//
//	confirm, err := ch.PublishWithDeferredConfirmWithContext(ctx, "orders", "paid", false, false, msg)
//	if err != nil {
//		return err
//	}
//	if !confirm.Wait() {
//		return errRejected
//	}
//
// The publishers that "deliverylint scaffold outbox" generates wait for the broker. A client call
// that stores its message in such an outbox is safe.
//
// # Fixes
//
// For no-acks, the fix makes the producer wait for all in-sync replicas. It is safe if the
// option was left at its default, and unsafe if the code turns acknowledgements off.
// The other categories need a decision about the failed message, so they have no fix.
//
// # Settings
//
//	topics:
//	  presence.*: {delivery: best-effort, reason: clients poll every minute}
//
// A message that is declared best-effort or repaired is safe. So is a producer's setting, if
// that holds for all its messages. With "delivery: required", none of the exceptions below applies.
//
// # Not reported
//
// These sites are unknown rather than safe:
//
//   - Core NATS, Redis Pub/Sub, MQTT with QoS 0 and other sends that cannot be confirmed.
//   - Messages whose names suggest logs or telemetry, and lost errors of notifications.
//   - A lost error after a write that a relay or poller publishes again, or in a loop on a timer.
//   - A lost error of a dead letter, if the failure is also written to the database.
//   - An error that is logged after a database write. That is left to publishoutsidetx.
//
// # Limits
//
// An error is followed up to the first function that uses a database or handles a message or
// request. Results that go to a callback or a shared channel, and options that are not
// constant, make the verdict unknown. An AMQP request with a ReplyTo address is unknown too.
// The rule does not check the broker's own durability, such as replica counts or persistent queues.
//
// Under per-package drivers, no-confirms, unread-results and no-flush are reported at a
// publish only if the same package creates the client.
package publishunconfirmed
